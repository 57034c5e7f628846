package io.tenon.backup;

import io.tenon.api.backup.ChoiceFiles;
import io.tenon.api.disk.DurableFiles;
import io.tenon.api.encryption.EncryptableFile;
import io.tenon.api.maintenance.DatabaseSnapshot;
import io.tenon.api.maintenance.SnapshotTrailer;
import io.tenon.bolt.BoltFile;
import io.tenon.spi.encryption.MasterKey;
import io.tenon.spi.storage.session.DiskSpace;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The snapshots of one member in a folder, which other members and other files may share: {@code NAME-20260102T030405Z.db}, each etcd's database with its
 * SHA-256 behind it, and encrypted if it was saved with a key. A file has that name only when it is durable and was read back.
 *
 * <p>Members of two clusters may have the same name, and with default flags also the same ids. So a member records the files that it saves, and neither lists nor
 * removes any other. Thread-safe: the methods that write take turns, and a listing does not wait for them.
 */
final class SnapshotFolder {
    /** The disk may be the member's own, which needs space for its log, and twice its state for a snapshot from the leader. */
    private static final long SPARE_BYTES = 256L << 20;
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final String ENDING = ".db";
    private static final String PART = ".part";
    private static final String MEMORY_NAME = "snapshots";
    private static final int PIECE_BYTES = 256 << 10;
    /** The log's syncs wait for all that is unwritten on some file systems, so this much at most is. */
    private static final long SYNC_BYTES = 8L << 20;

    private final Path folder;
    private final String prefix;
    private final Optional<Surroundings.Memory> memory;
    private final BooleanSupplier cancelled;

    /** A complete snapshot, with the time at which it was begun. */
    record Saved(Path file, Instant time) {
    }

    /** This number of the newest snapshots up to a time. */
    record Newest(long count, Instant until) {
    }

    /** Fixes the state that a snapshot has. */
    interface Opener {
        DatabaseSnapshot open() throws IOException, InterruptedException;
    }

    /**
     * @param memory    keeps the record; empty for a folder in the data directory, which no other member uses
     * @param cancelled once it is true, {@link #save} fails soon
     */
    SnapshotFolder(Path folder, String memberName, Optional<Surroundings.Memory> memory, BooleanSupplier cancelled) {
        this.folder = folder;
        this.memory = memory;
        this.prefix = URLEncoder.encode(memberName, StandardCharsets.UTF_8) + "-";
        this.cancelled = cancelled;
    }

    Path path() {
        return folder;
    }

    boolean isInDataDirectory() {
        return memory.isEmpty();
    }

    /** This member's snapshots, the newest first. */
    List<Saved> list() throws IOException {
        return own(ENDING).stream().flatMap(name -> saved(name).stream()).sorted(Comparator.comparing(Saved::time).reversed()).toList();
    }

    private Optional<Saved> saved(String name) {
        try {
            return Optional.of(new Saved(folder.resolve(name), TIME.parse(name.substring(prefix.length(), name.length() - ENDING.length()), Instant::from)));
        } catch (DateTimeParseException ofAnotherMember) {
            return Optional.empty();
        }
    }

    /**
     * Writes and verifies a snapshot; durable on return. After an error no file of it is left. It gets a later second if another member has this one. Its
     * unfinished file exists before its state is fixed, so that a purge finds every snapshot that may get a purged value.
     */
    synchronized Saved save(Opener opener, Instant time, Optional<MasterKey> key) throws IOException, InterruptedException {
        Files.createDirectories(folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        removeUnfinished();
        List<String> earlier = own(ENDING);
        Saved saved = claim(time, earlier);
        var part = new EncryptableFile(partOf(saved.file), key);
        try {
            record(Stream.concat(earlier.stream(), Stream.of(saved.file, part.path()).map(file -> file.getFileName().toString())));
            long sizeBytes;
            // The storage engine need not keep its old state while the file is read.
            try (DatabaseSnapshot snapshot = opener.open()) {
                sizeBytes = snapshot.sizeBytes();
                requireSpace(sizeBytes);
                write(part, content -> SnapshotTrailer.write(snapshot::writeTo, content));
            }
            verify(part, sizeBytes);
            DurableFiles.rename(part.path(), saved.file);
            return saved;
        } catch (IOException | InterruptedException | RuntimeException failure) {
            Files.deleteIfExists(part.path());
            // Another member may take the name now.
            record(earlier.stream());
            throw failure;
        }
    }

    /** Removes the files that a crash has left. */
    synchronized void removeUnfinished() throws IOException {
        for (String left : own(ENDING + PART)) {
            Files.deleteIfExists(folder.resolve(left));
        }
    }

    /** Replaces a plain snapshot by its encrypted copy, once that is durable and was read back. Damage in the file is copied too. */
    synchronized void encrypt(Path plain, MasterKey key) throws IOException {
        requireSpace(Files.size(plain));
        List<String> earlier = own(ENDING);
        var part = new EncryptableFile(partOf(claim(Instant.now(), earlier).file), Optional.of(key));
        try {
            record(Stream.concat(earlier.stream(), Stream.of(part.path().getFileName().toString())));
            write(part, content -> Files.copy(plain, content));
            SnapshotTrailer.readUnchecked(part, Files.size(plain), (_, _) -> requireWanted());
            // A rescue orders snapshots by this time. The call fails if the operator has removed the file meanwhile.
            Files.setLastModifiedTime(part.path(), Files.getLastModifiedTime(plain));
            DurableFiles.rename(part.path(), plain);
        } finally {
            Files.deleteIfExists(part.path());
            record(earlier.stream());
        }
    }

    /** The snapshots without encryption, also unfinished and unrecorded ones. In a shared folder, only those with the member's name count. */
    List<Path> plainFiles() throws IOException {
        Pattern snapshot = Pattern.compile((isInDataDirectory() ? ".*" : Pattern.quote(prefix) + "\\d{8}T\\d{6}Z") + "\\.db(\\.part)?");
        List<Path> plain = new ArrayList<>();
        for (Path file : names().stream().filter(snapshot.asMatchPredicate()).sorted().map(folder::resolve).toList()) {
            if (Files.isRegularFile(file) && EncryptableFile.hasPlainContent(file)) {
                plain.add(file);
            }
        }
        return plain;
    }

    private void requireSpace(long sizeBytes) throws IOException {
        long freeBytes = DiskSpace.of(folder).usableBytes();
        long spareBytes = SPARE_BYTES + 2 * sizeBytes;
        if (freeBytes - spareBytes < sizeBytes) {
            throw new IOException(folder + " has " + freeBytes + " bytes free; the snapshot needs " + sizeBytes + " and leaves " + spareBytes + " free");
        }
    }

    /** Creates the empty part of the first name that no other member has taken. */
    private Saved claim(Instant earliest, List<String> own) throws IOException {
        for (Instant time = earliest; ; time = time.plusSeconds(1)) {
            requireWanted();
            Path file = folder.resolve(prefix + TIME.format(time) + ENDING);
            try {
                Files.createFile(partOf(file), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            } catch (FileAlreadyExistsException claimed) {
                continue;
            }
            if (!Files.exists(file) || own.contains(file.getFileName().toString())) {
                return new Saved(file, time);
            }
            Files.delete(partOf(file));
        }
    }

    private static Path partOf(Path file) {
        return file.resolveSibling(file.getFileName() + PART);
    }

    /** The names of this member's files that have an ending. */
    private List<String> own(String ending) throws IOException {
        List<String> named = names().stream().filter(name -> name.startsWith(prefix) && name.endsWith(ending)).toList();
        return named.isEmpty() ? named : named.stream().filter(recorded()).toList();
    }

    private List<String> names() throws IOException {
        if (Files.notExists(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString()).toList();
        } catch (UncheckedIOException unreadable) {
            throw unreadable.getCause();
        }
    }

    /** The record on a copied disk names the files of the original. */
    private Predicate<String> recorded() throws IOException {
        if (memory.isEmpty()) {
            return _ -> true;
        }
        List<String> lines = memory.get().read(MEMORY_NAME).orElse("").lines().toList();
        return lines.isEmpty() || !lines.getFirst().equals(memory.get().place()) ? _ -> false : Set.copyOf(lines)::contains;
    }

    private void record(Stream<String> names) throws IOException {
        if (memory.isPresent()) {
            memory.get().write(MEMORY_NAME, names.distinct().collect(Collectors.joining("\n", memory.get().place() + "\n", "\n")));
        }
    }

    private void write(EncryptableFile part, SnapshotTrailer.Database source) throws IOException {
        try (FileChannel file = FileChannel.open(part.path(), StandardOpenOption.WRITE)) {
            try (OutputStream content = part.writer(new BufferedOutputStream(new SyncedFile(file), PIECE_BYTES))) {
                source.writeTo(content);
            }
            file.force(true);
        }
    }

    private void verify(EncryptableFile part, long databaseBytes) throws IOException {
        try {
            SnapshotTrailer.readChecked(part, databaseBytes, (_, _) -> requireWanted());
        } catch (SnapshotTrailer.MismatchException | EOFException changed) {
            throw new IOException(part + " differs from the snapshot that was written", changed);
        }
        try (BoltFile database = BoltFile.open(part.open())) {
            database.check();
        }
    }

    /** Removes the snapshots that none of these selects. Files from the future, which a wrong clock has named, stay and displace none. */
    synchronized void keep(List<Newest> kept, Instant now) throws IOException {
        List<Saved> all = list();
        Set<Saved> staying = kept.stream().flatMap(newest -> all.stream().filter(saved -> !saved.time.isAfter(newest.until)).limit(newest.count))
                .collect(Collectors.toSet());
        for (Saved old : all.stream().filter(saved -> !saved.time.isAfter(now) && !staying.contains(saved)).toList()) {
            Files.deleteIfExists(ChoiceFiles.laterBeside(old.file));
            Files.deleteIfExists(ChoiceFiles.beside(old.file));
            Files.deleteIfExists(old.file);
        }
    }

    private void requireWanted() throws IOException {
        if (cancelled.getAsBoolean()) {
            throw new IOException("the snapshot was cancelled");
        }
    }

    /** Writes a file with regular syncs, and leaves it open. */
    private final class SyncedFile extends OutputStream {
        private final FileChannel file;
        private long unsyncedBytes;

        SyncedFile(FileChannel file) {
            this.file = file;
        }

        @Override
        public void write(int one) throws IOException {
            write(new byte[] {(byte) one});
        }

        @Override
        public void write(byte[] bytes, int from, int count) throws IOException {
            requireWanted();
            for (ByteBuffer left = ByteBuffer.wrap(bytes, from, count); left.hasRemaining();) {
                unsyncedBytes += file.write(left);
            }
            if (unsyncedBytes >= SYNC_BYTES) {
                file.force(false);
                unsyncedBytes = 0;
            }
        }
    }
}
