package io.tenon.history;

import io.tenon.api.disk.DurableFiles;
import io.tenon.api.encryption.Keyring;
import io.tenon.spi.encryption.BrokenSealException;
import io.tenon.spi.encryption.DataKey;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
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
 * A file to which records are appended, each with its length and a checksum ({@code docs/formats/history.md}). Only the node's user can read it. A file with
 * clients' data is written with the current key, if there is one, and has no other key. Files that have only numbers stay plain. Used by one thread at a time.
 */
final class RecordFile implements Closeable {
    static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
    private static final byte[] MAGIC = "tenon history 1\n".getBytes(StandardCharsets.US_ASCII);
    private static final int HEAD_BYTES = 2 * Integer.BYTES;
    private static final int BUFFER_BYTES = 64 << 10;
    /** The bit in the length of a record that marks its content as sealed. */
    private static final int SEALED = Integer.MIN_VALUE;

    private final FileChannel file;
    private final Optional<DataKey> key;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    /** Of complete records. */
    private long writtenBytes;

    /** @param file is at the end of its valid bytes */
    RecordFile(FileChannel file, long validBytes, Optional<DataKey> key) {
        this.file = file;
        this.key = key;
        writtenBytes = validBytes;
        clearBuffer();
    }

    private void clearBuffer() {
        buffer.clear();
        if (writtenBytes == 0) {
            buffer.put(MAGIC);
        }
    }

    /** Begins a new file of numbers, in the place of one that is there. */
    static RecordFile create(Path path) throws IOException {
        return create(path, Optional.empty());
    }

    /** Begins a new file whose records are sealed with this key, in the place of one that is there. */
    static RecordFile create(Path path, Optional<DataKey> key) throws IOException {
        Files.deleteIfExists(path);
        return new RecordFile(FileChannel.open(path, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), OWNER_ONLY), 0, key);
    }

    /** Replaces a file of numbers as a whole. The new one is durable on return. */
    static void replace(Path path, List<byte[]> records) throws IOException {
        replace(path, records, Optional.empty());
    }

    /** As {@link #replace(Path, List)}, and seals the records with this key. */
    static void replace(Path path, List<byte[]> records, Optional<DataKey> key) throws IOException {
        Path unfinished = path.resolveSibling(path.getFileName() + ".tmp");
        try (RecordFile file = create(unfinished, key)) {
            for (byte[] record : records) {
                file.add(record);
            }
            file.sync();
        }
        DurableFiles.rename(unfinished, path);
    }

    /** Continues a file of numbers behind its last valid record. */
    static RecordFile append(Path path, long validBytes) throws IOException {
        if (validBytes < MAGIC.length) {
            return create(path);
        }
        FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE);
        file.truncate(validBytes);
        file.position(validBytes);
        return new RecordFile(file, validBytes, Optional.empty());
    }

    /** Adds a record, which readers may see only after {@link #flush}. */
    void add(byte[] record) throws IOException {
        if (key.isPresent()) {
            add(key.get().compressAndSeal(ByteBuffer.wrap(record), context(sizeBytes())), SEALED);
        } else {
            addPlain(record);
        }
    }

    /** As {@link #add(byte[])}, for numbers that {@link #last} has to find without a key. */
    void addPlain(byte[] record) throws IOException {
        add(record, 0);
    }

    private void add(byte[] record, int mark) throws IOException {
        int markedLength = record.length | mark;
        int recordBytes = HEAD_BYTES + record.length;
        if (recordBytes > buffer.remaining()) {
            flush();
        }
        int checksum = checksum(sizeBytes(), markedLength, record);
        if (recordBytes > buffer.remaining()) {
            write(ByteBuffer.allocate(recordBytes).putInt(markedLength).putInt(checksum).put(record).flip());
        } else {
            buffer.putInt(markedLength).putInt(checksum).put(record);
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

    /** The id of the key that seals the records; empty if they are plain. */
    Optional<String> keyId() {
        return key.map(DataKey::id);
    }

    /** Drops records that were not flushed. */
    @Override
    public void close() throws IOException {
        file.close();
    }

    /** The place of a record is part of its checksum, so a record that was copied or moved is damaged, too. */
    private static int checksum(long atBytes, int markedLength, byte[] record) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Long.BYTES + Integer.BYTES).putLong(atBytes).putInt(markedLength).flip());
        crc.update(record);
        return (int) crc.getValue();
    }

    /** A sealed record opens only at its place, and only in a file of this bundle. */
    private static byte[] context(long atBytes) {
        return ByteBuffer.allocate(MAGIC.length + Long.BYTES).put(MAGIC).putLong(atBytes).array();
    }

    /** The last record, if it is valid, is plain and has this length. */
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
            return checksum(atBytes, length, record) == expected ? Optional.of(record) : Optional.empty();
        }
    }

    /** Reads records until the end of the file or the first damaged one. */
    static final class Reader implements Closeable {
        private final DataInputStream file;
        private final long fileBytes;
        private final Keyring keyring;
        /** Kept, because the keyring may drop it when the file has been replaced. */
        private Optional<DataKey> key = Optional.empty();
        private long validBytes;
        private boolean damaged;

        /** Reads a file of numbers. */
        Reader(Path path) throws IOException {
            this(path, new Keyring());
        }

        Reader(Path path, Keyring keyring) throws IOException {
            this.keyring = keyring;
            // The size is that of the open file, because another thread may replace the file under this name.
            SeekableByteChannel channel = Files.newByteChannel(path);
            fileBytes = channel.size();
            file = new DataInputStream(new BufferedInputStream(Channels.newInputStream(channel), BUFFER_BYTES));
            damaged = !Arrays.equals(file.readNBytes(MAGIC.length), MAGIC);
            validBytes = damaged ? 0 : MAGIC.length;
        }

        /**
         * Empty at the end, and where {@link #isDamaged}.
         *
         * @throws io.tenon.api.encryption.MissingKeyException the record is intact, but the keyring lacks its key
         */
        Optional<byte[]> next() throws IOException {
            if (damaged || validBytes == fileBytes) {
                return Optional.empty();
            }
            Optional<byte[]> record = read();
            damaged = record.isEmpty();
            return record;
        }

        private Optional<byte[]> read() throws IOException {
            try {
                int markedLength = file.readInt();
                int length = markedLength & ~SEALED;
                int expected = file.readInt();
                if (length > fileBytes - validBytes - HEAD_BYTES) {
                    return Optional.empty();
                }
                byte[] record = new byte[length];
                file.readFully(record);
                if (checksum(validBytes, markedLength, record) != expected) {
                    return Optional.empty();
                }
                byte[] content = markedLength == length ? record : open(ByteBuffer.wrap(record));
                validBytes += HEAD_BYTES + length;
                return Optional.of(content);
            } catch (EOFException | BrokenSealException cutOrChanged) {
                return Optional.empty();
            }
        }

        private byte[] open(ByteBuffer sealed) throws IOException {
            if (key.isEmpty()) {
                key = Optional.of(keyring.find(Keyring.idOf(sealed)));
            }
            return key.get().open(sealed, context(validBytes));
        }

        /** True if the first record is intact, and has the current key or is plain without one. Called before {@link #next}. */
        boolean hasCurrentKey() throws IOException {
            return next().isPresent() && key.map(DataKey::id).equals(keyring.current().map(DataKey::id));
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
