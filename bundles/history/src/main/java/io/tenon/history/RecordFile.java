package io.tenon.history;

import io.tenon.api.disk.DurableFiles;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * A file to which records are appended, each with its length and a checksum ({@code docs/formats/history.md}). Only the node's user can read it. Used by one
 * thread at a time.
 */
final class RecordFile implements Closeable {
    static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
    private static final byte[] MAGIC = "tenon history 1\n".getBytes(StandardCharsets.US_ASCII);
    private static final int HEAD_BYTES = 2 * Integer.BYTES;
    private static final int BUFFER_BYTES = 64 << 10;

    private final FileChannel file;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    /** Of complete records. */
    private long writtenBytes;

    /** @param file is at the end of its valid bytes */
    RecordFile(FileChannel file, long validBytes) {
        this.file = file;
        writtenBytes = validBytes;
        clearBuffer();
    }

    private void clearBuffer() {
        buffer.clear();
        if (writtenBytes == 0) {
            buffer.put(MAGIC);
        }
    }

    /** Begins a new file, in the place of one that is there. */
    static RecordFile create(Path path) throws IOException {
        Files.deleteIfExists(path);
        return new RecordFile(FileChannel.open(path, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), OWNER_ONLY), 0);
    }

    /** Replaces a file as a whole. The new one is durable on return. */
    static void replace(Path path, List<byte[]> records) throws IOException {
        Path unfinished = path.resolveSibling(path.getFileName() + ".tmp");
        try (RecordFile file = create(unfinished)) {
            for (byte[] record : records) {
                file.add(record);
            }
            file.sync();
        }
        DurableFiles.rename(unfinished, path);
    }

    /** Continues a file behind its last valid record. */
    static RecordFile append(Path path, long validBytes) throws IOException {
        if (validBytes < MAGIC.length) {
            return create(path);
        }
        FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE);
        file.truncate(validBytes);
        file.position(validBytes);
        return new RecordFile(file, validBytes);
    }

    /** Adds a record, which readers may see only after {@link #flush}. */
    void add(byte[] record) throws IOException {
        int recordBytes = HEAD_BYTES + record.length;
        if (recordBytes > buffer.remaining()) {
            flush();
        }
        int checksum = checksum(sizeBytes(), record);
        if (recordBytes > buffer.remaining()) {
            write(ByteBuffer.allocate(recordBytes).putInt(record.length).putInt(checksum).put(record).flip());
        } else {
            buffer.putInt(record.length).putInt(checksum).put(record);
        }
    }

    /** Writes the buffered records; they survive the end of this process. After an error they are lost, and later ones can be added. */
    void flush() throws IOException {
        write(buffer.flip());
    }

    private void write(ByteBuffer records) throws IOException {
        long endBytes = writtenBytes + records.remaining();
        try {
            file.truncate(writtenBytes); // a failed write may have left a part of a record, behind which readers find nothing
            while (records.hasRemaining()) {
                file.write(records);
            }
            writtenBytes = endBytes;
        } finally {
            clearBuffer();
        }
    }

    /** All records are durable on return. */
    void sync() throws IOException {
        flush();
        file.force(true);
    }

    long sizeBytes() {
        return writtenBytes + buffer.position();
    }

    /** Drops records that were not flushed. */
    @Override
    public void close() throws IOException {
        file.close();
    }

    /** The place of a record is part of its checksum, so a record that was copied or moved is damaged, too. */
    private static int checksum(long atBytes, byte[] record) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Long.BYTES + Integer.BYTES).putLong(atBytes).putInt(record.length).flip());
        crc.update(record);
        return (int) crc.getValue();
    }

    /** The last record, if it is valid and has this length. */
    static Optional<byte[]> last(Path path, int length) throws IOException {
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
            long atBytes = file.size() - HEAD_BYTES - length;
            ByteBuffer end = ByteBuffer.allocate(HEAD_BYTES + length);
            while (atBytes > 0 && end.hasRemaining() && file.read(end, atBytes + end.position()) >= 0) {
                // A read may return less than is asked for.
            }
            if (end.hasRemaining() || end.flip().getInt() != length) {
                return Optional.empty();
            }
            int expected = end.getInt();
            byte[] record = new byte[length];
            end.get(record);
            return checksum(atBytes, record) == expected ? Optional.of(record) : Optional.empty();
        }
    }

    /** Reads records until the end of the file or the first damaged one. */
    static final class Reader implements Closeable {
        private final DataInputStream file;
        private final long fileBytes;
        private long validBytes;
        private boolean damaged;

        Reader(Path path) throws IOException {
            fileBytes = Files.size(path);
            file = new DataInputStream(new BufferedInputStream(Files.newInputStream(path), BUFFER_BYTES));
            damaged = !Arrays.equals(file.readNBytes(MAGIC.length), MAGIC);
            validBytes = damaged ? 0 : MAGIC.length;
        }

        /** Empty at the end, and where {@link #isDamaged}. */
        Optional<byte[]> next() throws IOException {
            if (damaged || validBytes == fileBytes) {
                return Optional.empty();
            }
            Optional<byte[]> record = read();
            damaged = record.isEmpty();
            record.ifPresent(valid -> validBytes += HEAD_BYTES + valid.length);
            return record;
        }

        private Optional<byte[]> read() throws IOException {
            try {
                int length = file.readInt();
                int expected = file.readInt();
                if (length < 0 || length > fileBytes - validBytes - HEAD_BYTES) {
                    return Optional.empty();
                }
                byte[] record = new byte[length];
                file.readFully(record);
                return checksum(validBytes, record) == expected ? Optional.of(record) : Optional.empty();
            } catch (EOFException cut) {
                return Optional.empty();
            }
        }

        /** The file continues with bytes that are no valid record: it was cut off or changed. */
        boolean isDamaged() {
            return damaged;
        }

        /** The length of the file up to the last valid record. */
        long validBytes() {
            return validBytes;
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
