package io.tenon.offline.snapshot;

import io.tenon.api.config.ManagedDirectory;
import io.tenon.api.disk.DurableFiles;
import io.tenon.api.encryption.KeyRecord;
import io.tenon.offline.store.MemberFolder;
import io.tenon.offline.store.PrivateFiles;
import io.tenon.runtime.member.folder.DataDirectory;
import io.tenon.spi.command.CommandException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The folders in which a data directory is being made. The new member is built in {@code restore.unfinished} and renamed, so it is complete or
 * absent. A lock in that folder tells a restore that runs from one that was killed, whose files the next one removes. One thread.
 */
public final class RestoreTarget implements AutoCloseable {
    private static final String UNFINISHED = DataDirectory.UNFINISHED_RESTORE;
    /** A new ext4 volume has this folder, and only root can read it. */
    private static final String LOST_AND_FOUND = "lost+found";
    /** Scheduled snapshots may be what is restored, and an operator who is told to empty the directory would remove them. */
    private static final Set<String> KEPT_FOLDERS = Set.of(LOST_AND_FOUND, "snapshots", UNFINISHED);
    /** A member with managed membership leaves these beside its folder {@code member}. */
    private static final Set<String> KEPT_FILES = Set.of(ManagedDirectory.SIGHTING_FILE, ManagedDirectory.EXCLUDE_FILE, ManagedDirectory.BOOTSTRAP_FILE);
    private static final String LOCK = "lock";
    /** The files that a node creates in {@code member/tenon} before it opens any data. */
    private static final Pattern START_FILE = Pattern.compile("felix-\\d+(\\.lock)?|shell|" + KeyRecord.FILE);

    private final MemberFolder target;
    private final MemberFolder unfinished;
    private final Predicate<Path> kept;
    private final FileChannel lock;
    private final boolean rootIsNew;
    private final boolean walIsNew;
    private boolean complete;

    private RestoreTarget(MemberFolder target, Predicate<Path> kept) throws IOException {
        this.kept = kept;
        this.target = target;
        unfinished = new MemberFolder(target.root().resolve(UNFINISHED), target.walElsewhere());
        rootIsNew = !Files.exists(target.root());
        walIsNew = !Files.exists(target.wal());
        PrivateFiles.create(unfinished.root());
        lock = FileChannel.open(unfinished.root().resolve(LOCK), Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE), PrivateFiles.OWNER_FILE);
    }

    /** Takes the folders for this process, and removes the files of a restore that was killed. */
    static RestoreTarget claim(MemberFolder given) throws IOException {
        return claim(given, _ -> false);
    }

    /** @param kept further entries that the data directory may have */
    public static RestoreTarget claim(MemberFolder given, Predicate<Path> kept) throws IOException {
        MemberFolder folder = withoutDefaultWal(given);
        requireEmpty(folder, kept);
        RestoreTarget claimed = new RestoreTarget(folder, kept);
        if (!tryLock(claimed.lock)) {
            claimed.lock.close();
            throw new CommandException("data-dir \"" + folder.root() + "\" has a restore that still runs");
        }
        try {
            claimed.prepare();
            return claimed;
        } catch (IOException | RuntimeException failure) {
            claimed.close();
            throw failure;
        }
    }

    /** A {@code --wal-dir} that names the usual place is built and renamed with the member. */
    private static MemberFolder withoutDefaultWal(MemberFolder folder) {
        return new MemberFolder(folder.root(), folder.walElsewhere().filter(wal -> !absolute(wal).equals(absolute(folder.member().resolve("wal")))));
    }

    private void prepare() throws IOException {
        // Another restore may have ended between the first check and the lock.
        requireEmpty(target, kept);
        removeAllBut(unfinished.root(), Set.of(LOCK));
        PrivateFiles.create(unfinished.snap());
        DurableFiles.sync(target.root());
        if (target.walElsewhere().isPresent()) {
            PrivateFiles.create(target.wal());
            removeAllBut(target.wal(), Set.of(LOST_AND_FOUND, UNFINISHED));
            Files.write(walMarker(target), new byte[0]);
            DurableFiles.sync(target.wal());
        }
    }

    /** Refuses folders that have data or files of others. Changes nothing. */
    static void requireEmpty(MemberFolder folder) throws IOException {
        requireEmpty(folder, _ -> false);
    }

    private static void requireEmpty(MemberFolder folder, Predicate<Path> kept) throws IOException {
        if (folder.walElsewhere().isPresent() && absolute(folder.root()).startsWith(absolute(folder.wal()))) {
            throw new CommandException("wal-dir \"" + folder.wal() + "\" contains the data directory; give the log a folder of its own");
        }
        if (!hasOnly(folder.root(), entry -> KEPT_FOLDERS.contains(name(entry)) && Files.isDirectory(entry) || KEPT_FILES.contains(name(entry))
                || kept.test(entry) || entry.equals(folder.member()) && isOfRefusedStart(folder) || absolute(entry).equals(absolute(folder.wal())))) {
            throw new CommandException("data-dir \"" + folder.root() + "\" not empty or could not be read");
        }
        boolean ofKilledRestore = Files.exists(folder.root().resolve(UNFINISHED)) && Files.exists(walMarker(folder));
        if (folder.walElsewhere().isPresent() && !ofKilledRestore && !hasOnly(folder.wal(), entry -> name(entry).equals(LOST_AND_FOUND))) {
            throw new CommandException("wal-dir \"" + folder.wal() + "\" not empty or could not be read");
        }
    }

    /** A log in another folder is written in its place. While this file is beside it, the log belongs to the unfinished restore. */
    private static Path walMarker(MemberFolder folder) {
        return folder.wal().resolve(UNFINISHED);
    }

    /** True if {@code member} has only the folders and locks of a start that was refused, and no node runs on it. */
    public static boolean isOfRefusedStart(MemberFolder folder) throws IOException {
        return hasOnly(folder.member(), entry -> hasOnly(entry, file -> entry.equals(folder.engines()) && START_FILE.matcher(name(file)).matches()
                && !isLocked(file)));
    }

    private static boolean isLocked(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            return false;
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            return !tryLock(channel);
        }
    }

    private static boolean tryLock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException heldByThisProcess) {
            return false;
        }
    }

    /** Where the member is built. */
    public MemberFolder unfinished() {
        return unfinished;
    }

    /** Makes the built member that of the data directory; durable on return. */
    public void putInPlace() throws IOException {
        DurableFiles.sync(unfinished.snap());
        DurableFiles.sync(unfinished.member());
        // A service manager may have tried to start the node meanwhile.
        if (!isOfRefusedStart(target)) {
            throw new CommandException("another process uses " + target.member() + "; stop it and restore again");
        }
        DurableFiles.deleteTree(target.member());
        DurableFiles.renameUnsynced(unfinished.member(), target.member());
        complete = true;
        DurableFiles.sync(target.root());
        DurableFiles.sync(target.root().toAbsolutePath().getParent());
    }

    /** Undoes {@link #putInPlace}, if that has happened, because another member of the same cluster has failed. */
    public void withdraw() throws IOException {
        if (complete) {
            DurableFiles.rename(target.member(), unfinished.member());
            complete = false;
        }
    }

    /** Without {@link #putInPlace}, removes all files and folders that the restore has made. */
    @Override
    public void close() throws IOException {
        try (lock) {
            if (target.walElsewhere().isPresent() && Files.exists(walMarker(target))) {
                releaseWal();
            }
            DurableFiles.deleteTree(unfinished.root());
            DurableFiles.sync(target.root());
            if (!complete && rootIsNew && hasOnly(target.root(), _ -> false)) {
                Files.delete(target.root());
            }
        }
    }

    private void releaseWal() throws IOException {
        if (!complete) {
            removeAllBut(target.wal(), Set.of(LOST_AND_FOUND, UNFINISHED));
        }
        Files.delete(walMarker(target));
        DurableFiles.sync(target.wal());
        if (!complete && walIsNew) {
            Files.delete(target.wal());
        }
    }

    /** A condition on an entry of a folder. */
    @FunctionalInterface
    private interface EntryCheck {
        boolean holds(Path entry) throws IOException;
    }

    /** True also if there is no such folder. */
    private static boolean hasOnly(Path folder, EntryCheck allowed) throws IOException {
        if (!Files.isDirectory(folder)) {
            return !Files.exists(folder);
        }
        for (Path entry : entries(folder)) {
            if (!allowed.holds(entry)) {
                return false;
            }
        }
        return true;
    }

    private static void removeAllBut(Path folder, Set<String> kept) throws IOException {
        for (Path entry : entries(folder)) {
            if (!kept.contains(name(entry))) {
                DurableFiles.deleteTree(entry);
            }
        }
    }

    private static List<Path> entries(Path folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.toList();
        }
    }

    private static Path absolute(Path path) {
        return path.toAbsolutePath().normalize();
    }

    private static String name(Path entry) {
        return entry.getFileName().toString();
    }
}
