package io.tenon.cli;

import io.tenon.api.backup.ChoiceFiles;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.disk.DurableFiles;
import io.tenon.runtime.plan.ChoiceStore;
import io.tenon.runtime.plan.Choices;
import io.tenon.runtime.plan.Installation;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;

/** Creates the data directory, and the folder in it that the framework uses. */
record DataDirectorySetup(Path path) {

    /** Limit of processes that use one data directory. */
    private static final int CACHES_MAX = 16;

    /** Whether a member was started here before. The bootstrap flags are then ignored. */
    static boolean hasLog(NodeConfig config) throws IOException {
        Path walFolder = config.walDirectory().orElse(config.dataDirectory().resolve("member").resolve("wal"));
        return Files.isDirectory(walFolder) && Installation.children(walFolder).stream().anyMatch(file -> file.toString().endsWith(".wal"));
    }

    /**
     * Replaces the data of the stopped applicant with a data directory that a bundle has recovered (ADR 52). The framework runs in the applicant's folder
     * {@code member}, so only the launcher can do that. Durable on return. A crash leaves either the recovered member or an applicant.
     *
     * @param directory in a folder of the node's data directory that has nothing else of value
     */
    static void installRecovered(Path directory, NodeConfig config) throws IOException {
        Path member = config.dataDirectory().resolve("member");
        if (hasLog(config)) {
            throw new IOException("the recovered data in " + directory + " is not used, because " + member + " has a log");
        }
        try {
            ChoiceStore store = ChoiceStore.in(directory);
            Choices recovered = store.read();
            if (!recovered.all().isEmpty()) {
                DurableFiles.deleteTree(store.folder());
            }
            ChoiceStore.ofMember(member).moveTo(store);
            if (Files.exists(ChoiceFiles.restored(directory.resolve("member")))) {
                // The recovery decides the cluster's choices. It may have left one out, such as the target of the original's backup.
                Choices chosen = store.read().without(choice -> choice.scope().isRolledOut());
                for (Choices.Choice choice : recovered.all()) {
                    chosen = chosen.with(choice);
                }
                store.write(chosen);
            }
            // After a stop that has timed out, the framework may still change the files of its cache.
            DurableFiles.rename(member, directory.resolve("applicant"));
            DurableFiles.rename(directory.resolve("member"), member);
            DurableFiles.deleteTree(directory.getParent());
        } catch (IOException failure) {
            throw new IOException("cannot move the recovered data from " + directory + " to " + member + ": " + failure, failure);
        }
    }

    /** Creates the directory for its owner alone, as etcd does. */
    void create() throws IOException {
        try {
            Files.createDirectories(path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        } catch (IOException e) {
            throw new IOException("cannot create data directory " + path + ": " + reason(e), e);
        }
    }

    /**
     * Claims an empty folder for the framework's bundle cache, {@code member/tenon/felix-<n>}. The lock beside it keeps other processes on
     * the same data directory out; files of a killed process are deleted.
     */
    FrameworkCache claimCache() throws IOException {
        Path folder = path.resolve("member").resolve("tenon");
        try {
            Files.createDirectories(folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            for (int number = 0; number < CACHES_MAX; number++) {
                FileChannel channel = FileChannel.open(folder.resolve("felix-" + number + ".lock"), StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
                FileLock lock = channel.tryLock();
                if (lock != null) {
                    var cache = new FrameworkCache(folder.resolve("felix-" + number), channel);
                    DurableFiles.deleteTree(cache.folder());
                    return cache;
                }
                channel.close();
            }
        } catch (IOException e) {
            throw new IOException("cannot write to data directory " + path + ": " + reason(e), e);
        }
        throw new IOException("cannot use data directory " + path + ": " + CACHES_MAX + " other processes use it already");
    }

    /** The operating system's error text, where the JDK's exception has only a path. */
    private static String reason(IOException failure) {
        return switch (failure) {
            case AccessDeniedException denied -> denied.getFile() + ": permission denied";
            case FileAlreadyExistsException file -> file.getFile() + ": not a directory";
            case NotDirectoryException file -> file.getFile() + ": not a directory";
            case NoSuchFileException missing -> missing.getFile() + ": no such file or directory";
            case FileSystemException other when other.getReason() != null -> other.getFile() + ": " + other.getReason();
            default -> String.valueOf(failure.getMessage());
        };
    }

    /** The framework's folder; the lock is held until {@link #close}. */
    record FrameworkCache(Path folder, FileChannel lock) implements AutoCloseable {

        /** Removes the folder and releases the lock. */
        @Override
        public void close() throws IOException {
            DurableFiles.deleteTree(folder);
            lock.close();
        }
    }
}
