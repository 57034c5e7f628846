package io.tenon.runtime.member.storage;

import io.tenon.api.consensus.LogMark;
import io.tenon.api.encryption.Keyring;
import io.tenon.spi.encryption.DataKey;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.SealedBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The batches that were committed to the serving engine since its copy began, in a file, in order. The engine's thread appends, the thread
 * that fills the copy reads; each record is {@code length crc32c sealed term index changes}, numbers big-endian. It is never read after a crash, so
 * nothing is synced. A full spool or disk only fails the swap.
 */
public final class Spool implements AutoCloseable {
    private static final String FILE = "batches";
    /** The last byte is 1 if the rest of the record is sealed. */
    private static final int HEAD_BYTES = 2 * Integer.BYTES + 1;
    private static final byte[] CONTEXT = FILE.getBytes(StandardCharsets.US_ASCII);
    private static final int MARK_BYTES = 2 * Long.BYTES;
    /** The kind, the bucket and two lengths. */
    private static final long MAX_CHANGE_HEAD_BYTES = 2 + 2 * Integer.BYTES;
    private static final byte PUT = 1;
    private static final byte DELETE = 2;

    private final Path file;
    private final FileChannel channel;
    private final long mostBytes;
    private final Keyring keys;
    private volatile long writtenBytes;
    private volatile Optional<String> failure = Optional.empty();
    /** Written by the reader alone. */
    private volatile long readBytes;

    /** One batch, as it was committed. */
    public record Record(LogMark mark, SealedBatch batch) {
    }

    private Spool(Path file, FileChannel channel, long mostBytes, Keyring keys) {
        this.keys = keys;
        this.file = file;
        this.channel = channel;
        this.mostBytes = mostBytes;
    }

    /**
     * @param folder    an empty folder for the spool alone
     * @param mostBytes limit of the file, including what was already read
     */
    public static Spool in(Path folder, long mostBytes, Keyring keys) throws IOException {
        Path file = folder.resolve(FILE);
        return new Spool(file, FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE), mostBytes, keys);
    }

    /** The engine's thread. A failure is kept for the reader. */
    void append(LogMark mark, SealedBatch batch) {
        if (failure.isPresent()) {
            return;
        }
        long changesBytes = batch.sizeBytes() + batch.operations() * MAX_CHANGE_HEAD_BYTES;
        if (writtenBytes + changesBytes > mostBytes) {
            failure = Optional.of("more than " + (mostBytes >> 20) + " MiB were written while the copy was made; try again with a higher rate, or "
                    + "when less is written");
            return;
        }
        ByteBuffer record = encode(mark, batch, changesBytes);
        try {
            long at = writtenBytes;
            while (record.hasRemaining()) {
                at += channel.write(record, at);
            }
            writtenBytes = at;
        } catch (IOException full) {
            failure = Optional.of("cannot write what was committed meanwhile to " + file + ": " + full.getMessage());
        }
    }

    private ByteBuffer encode(LogMark mark, SealedBatch batch, long changesBytes) {
        ByteBuffer record = ByteBuffer.allocate(Math.toIntExact(HEAD_BYTES + MARK_BYTES + changesBytes + DataKey.MAX_OVERHEAD_BYTES));
        record.position(HEAD_BYTES).putLong(mark.term()).putLong(mark.index());
        batch.replay(new SealedBatch.Visitor() {
            @Override
            public void put(Bucket bucket, byte[] key, byte[] value) {
                record.put(PUT).put((byte) bucket.ordinal()).putInt(key.length).put(key).putInt(value.length).put(value);
            }

            @Override
            public void delete(Bucket bucket, byte[] key) {
                record.put(DELETE).put((byte) bucket.ordinal()).putInt(key.length).put(key);
            }
        });
        keys.current().map(key -> key.seal(record.slice(HEAD_BYTES, record.position() - HEAD_BYTES), CONTEXT))
                .ifPresent(sealed -> record.position(HEAD_BYTES - 1).put((byte) 1).put(sealed));
        record.putInt(0, record.position() - HEAD_BYTES).putInt(Integer.BYTES, crc(record.array(), HEAD_BYTES, record.position() - HEAD_BYTES));
        return record.flip();
    }

    private static int crc(byte[] bytes, int from, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, length);
        return (int) crc.getValue();
    }

    /** Bytes that were appended and not read yet. Thread-safe. */
    public long waitingBytes() {
        return Math.max(0, writtenBytes - readBytes);
    }

    /** @throws EngineException as {@link #next} */
    public void requireWhole() throws EngineException {
        if (failure.isPresent()) {
            throw new EngineException(failure.get());
        }
    }

    /**
     * The next batch, if there is one; the reader alone.
     *
     * @throws EngineException batches are missing, because the limit was reached or the disk failed
     */
    public Optional<Record> next() throws IOException {
        requireWhole();
        if (readBytes == writtenBytes) {
            return Optional.empty();
        }
        ByteBuffer head = read(HEAD_BYTES);
        int length = head.getInt();
        int expected = head.getInt();
        ByteBuffer body = read(length);
        if (crc(body.array(), 0, length) != expected) {
            throw new EngineCorruptException(file + " has changed on disk");
        }
        body = head.get() == 0 ? body : ByteBuffer.wrap(keys.open(body, CONTEXT));
        LogMark mark = new LogMark(body.getLong(), body.getLong());
        return Optional.of(new Record(mark, decode(body)));
    }

    private static SealedBatch decode(ByteBuffer body) {
        ImportBatch batch = new ImportBatch();
        while (body.hasRemaining()) {
            boolean put = body.get() == PUT;
            Bucket bucket = Bucket.values()[body.get()];
            byte[] key = bytes(body);
            batch.change(bucket, key, put ? Optional.of(bytes(body)) : Optional.empty());
        }
        return batch;
    }

    private static byte[] bytes(ByteBuffer from) {
        byte[] bytes = new byte[from.getInt()];
        from.get(bytes);
        return bytes;
    }

    private ByteBuffer read(int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        while (bytes.hasRemaining()) {
            if (channel.read(bytes, readBytes + bytes.position()) < 0) {
                throw new EngineCorruptException(file + " is shorter than it was");
            }
        }
        readBytes += length;
        return bytes.flip();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
