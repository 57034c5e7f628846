package io.tenon.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.tenon.api.disk.DurableFiles;
import io.tenon.audit.AuditLines.Predecessor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Appends lines to the newest file of the audit log, begins the next file, and deletes the oldest ones. After an error the owner calls {@link #close}, and the
 * next {@link #append} opens and repairs the files. Owned by the writer's thread.
 */
final class AuditFiles {
    static final long MIN_TOTAL_BYTES = 1 << 20;
    private static final long MAX_FILE_BYTES = 16 << 20;
    /** The rotation deletes at most this fraction of the log at once. */
    private static final int MIN_FILES = 8;
    private static final int BUFFER_BYTES = 2 * AuditLines.MAX_LINE_BYTES;
    /** More than a header or a line of the type stop has. */
    private static final int PEEK_BYTES = 4096;

    private final AuditFolder folder;
    private final AuditLines lines;
    private final LongSupplier maxTotalBytes;
    private final Disk disk;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private Optional<FileChannel> lock = Optional.empty();
    private Optional<FileChannel> newest = Optional.empty();
    /** The number of the newest file. It never decreases, even if an operator deletes all files. */
    private long number;
    private long sizeBytes;
    /** The limit of the newest file. */
    private long maxFileBytes;
    private boolean unsynced;
    /** Empty until the files have been seen for the first time, or the previous writer has handed it over. */
    private Optional<Predecessor> predecessor = Optional.empty();
    private boolean startWritten;

    /** Writes some of the bytes. Tests put a disk here that becomes full. */
    @FunctionalInterface
    interface Disk {
        void write(FileChannel file, ByteBuffer bytes) throws IOException;
    }

    AuditFiles(AuditFolder folder, AuditLines lines, LongSupplier maxTotalBytes, Disk disk) {
        this.folder = folder;
        this.lines = lines;
        this.maxTotalBytes = maxTotalBytes;
        this.disk = disk;
    }

    /** Writes the lines, and removes each one that is completely written from the argument, also when it throws. They are durable after {@link #sync}. */
    void append(Deque<byte[]> pending) throws IOException {
        // Lines that are written to a deleted file would be lost without an error.
        if (newest.isEmpty() || !Files.exists(folder.file(number)) || newest.get().size() != sizeBytes) {
            close();
            open();
        }
        if (!startWritten) {
            appendAll(new ArrayDeque<>(List.of(lines.start(predecessor.orElseThrow()))));
            startWritten = true;
        }
        appendAll(pending);
    }

    private void appendAll(Deque<byte[]> pending) throws IOException {
        while (!pending.isEmpty()) {
            if (sizeBytes + pending.getFirst().length > maxFileBytes) {
                beginNextFile();
            }
            writeSome(pending);
        }
    }

    /** Writes the first lines that fit into the buffer and into the file. */
    private void writeSome(Deque<byte[]> pending) throws IOException {
        buffer.clear().limit((int) Math.min(BUFFER_BYTES, maxFileBytes - sizeBytes));
        for (byte[] line : pending) {
            if (line.length > buffer.remaining()) {
                break;
            }
            buffer.put(line);
        }
        buffer.flip();
        unsynced = true;
        try {
            while (buffer.hasRemaining()) {
                disk.write(newest.orElseThrow(), buffer);
            }
        } finally {
            sizeBytes += buffer.position();
            for (int written = buffer.position(); !pending.isEmpty() && pending.getFirst().length <= written;) {
                written -= pending.removeFirst().length;
            }
        }
    }

    private void open() throws IOException {
        Files.createDirectories(folder.path(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        lockFolder();
        number = Math.max(number, recordedNumber());
        List<Path> files = folder.files();
        if (files.isEmpty()) {
            notePredecessor(Predecessor.NOTHING);
            beginNextFile();
            return;
        }
        long lastNumber = AuditFolder.numberOf(files.getLast());
        FileChannel last = openPrivate(files.getLast(), Set.of(READ, WRITE, LinkOption.NOFOLLOW_LINKS));
        newest = Optional.of(last);
        sizeBytes = endOfLastLine(last);
        last.truncate(sizeBytes).position(sizeBytes);
        String tail = read(last, Math.max(0, sizeBytes - PEEK_BYTES));
        byte[] stop = lines.stop();
        notePredecessor(AuditLines.matches(stop, tail, tail.length() - stop.length) ? Predecessor.STOP : Predecessor.CRASH);
        number = Math.max(number, lastNumber);
        // A file has one format and one member. A number that was in use stays unused, because an operator may have moved that file to an archive.
        if (lastNumber < number || (sizeBytes > 0 && !AuditLines.matches(lines.header(), read(last, 0), 0))) {
            beginNextFile();
        } else {
            prepareNewest();
        }
    }

    /** The field {@code after} of the next writer; empty if the files have to tell. An earlier crash that no line reports yet is passed on. */
    Optional<Predecessor> predecessorOfNext() {
        return startWritten ? Optional.of(Predecessor.STOP) : predecessor;
    }

    /** Only the first call has an effect. */
    void notePredecessor(Predecessor found) {
        predecessor = Optional.of(predecessor.orElse(found));
    }

    /** Two members that share a directory would overwrite each other's lines. */
    private void lockFolder() throws IOException {
        FileChannel file = openPrivate(folder.path().resolve("lock"), Set.of(CREATE, READ, WRITE, LinkOption.NOFOLLOW_LINKS));
        lock = Optional.of(file);
        try {
            if (file.tryLock() == null) {
                throw new IOException("another member writes to this directory");
            }
        } catch (OverlappingFileLockException inThisProcess) {
            throw new IOException("another writer of this process uses this directory", inThisProcess);
        }
    }

    /** The number in the lock file, which outlasts files that an operator has moved away. 0 if it is empty or damaged. */
    private long recordedNumber() throws IOException {
        String text = read(lock.orElseThrow(), 0);
        return text.matches("[0-9]{1,9}\n") ? Long.parseLong(text.strip()) : 0;
    }

    private void recordNumber() throws IOException {
        if (recordedNumber() != number) {
            FileChannel file = lock.orElseThrow();
            ByteBuffer line = UTF_8.encode(number + "\n");
            while (line.hasRemaining()) {
                file.write(line, line.position());
            }
            file.truncate(line.limit()).force(false);
        }
    }

    private static FileChannel openPrivate(Path file, Set<OpenOption> options) throws IOException {
        return FileChannel.open(file, options, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    /** A crash or a full disk leaves a part of a line, and a power failure may leave zeros of any length. */
    private static long endOfLastLine(FileChannel file) throws IOException {
        for (long end = file.size(); end > 0; end -= PEEK_BYTES) {
            long from = Math.max(0, end - PEEK_BYTES);
            ByteBuffer bytes = peek(file, from);
            for (int at = bytes.limit() - 1; at >= 0; at--) {
                if (bytes.get(at) == '\n') {
                    return from + at + 1;
                }
            }
        }
        return 0;
    }

    private static ByteBuffer peek(FileChannel file, long from) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(PEEK_BYTES);
        int count = 0;
        while (count >= 0 && bytes.hasRemaining()) {
            count = file.read(bytes, from + bytes.position());
        }
        return bytes.flip();
    }

    private static String read(FileChannel file, long from) throws IOException {
        return UTF_8.decode(peek(file, from)).toString();
    }

    private void beginNextFile() throws IOException {
        sync();
        closeNewest();
        newest = Optional.of(openPrivate(folder.file(number + 1), Set.of(CREATE_NEW, WRITE)));
        number++;
        sizeBytes = 0;
        prepareNewest();
    }

    private void prepareNewest() throws IOException {
        deleteOldest();
        recordNumber();
        if (sizeBytes == 0) {
            writeSome(new ArrayDeque<>(List.of(lines.header())));
            DurableFiles.sync(folder.path());
        }
    }

    /** Leaves room for the newest file to become full, so that the log never exceeds its limit. */
    private void deleteOldest() throws IOException {
        long limitBytes = maxTotalBytes.getAsLong();
        maxFileBytes = Math.min(MAX_FILE_BYTES, limitBytes / MIN_FILES);
        long totalBytes = Math.max(maxFileBytes, sizeBytes);
        for (Path file : folder.files().reversed()) {
            if (AuditFolder.numberOf(file) < number) {
                totalBytes += Files.size(file);
                if (totalBytes > limitBytes) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }

    boolean isUnsynced() {
        return unsynced;
    }

    void sync() throws IOException {
        if (unsynced && newest.isPresent()) {
            newest.get().force(false);
            unsynced = false;
        }
    }

    /** Does not sync. */
    void close() throws IOException {
        Optional<FileChannel> held = lock;
        lock = Optional.empty();
        try {
            closeNewest();
        } finally {
            if (held.isPresent()) {
                held.get().close();
            }
        }
    }

    private void closeNewest() throws IOException {
        Optional<FileChannel> open = newest;
        newest = Optional.empty();
        if (open.isPresent()) {
            open.get().close();
        }
    }
}
