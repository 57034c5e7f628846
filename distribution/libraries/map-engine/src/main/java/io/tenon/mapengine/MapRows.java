package io.tenon.mapengine;

import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.BucketTally;
import io.tenon.spi.storage.EngineClosedException;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.RowVisitor;
import io.tenon.spi.storage.session.StoreErrors;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;

/** The encoding of rows in the map, and the reading of their newest state. Thread-safe. */
final class MapRows {
    private static final int MAX_PAGE_BYTES = 256 << 10;

    private final OrderedMap map;
    private final Path folder;
    private final UnaryOperator<Throwable> translation;
    /** Scans share it. A native library may crash the process if it is closed during a scan. */
    private final ReadWriteLock closing = new ReentrantReadWriteLock();
    private boolean closed;

    /** A key and a value as the map has them. */
    record Row(byte[] key, byte[] value) {
    }

    /** @param isLast whether the range has no further rows */
    record Page(List<Row> rows, boolean isLast) {
    }

    MapRows(OrderedMap map, Path folder, UnaryOperator<Throwable> translation) {
        this.map = map;
        this.folder = folder;
        this.translation = translation;
    }

    /** Uses the bucket's name, because a new bucket changes the ordinals of others. */
    static byte[] key(Bucket bucket, byte[] key) {
        byte[] name = BucketTally.key(bucket);
        return ByteBuffer.allocate(name.length + 1 + key.length).put(name).put((byte) 0).put(key).array();
    }

    static byte[] keyInBucket(Bucket bucket, byte[] stored) {
        return Arrays.copyOfRange(stored, bucket.bucketName().length() + 1, stored.length);
    }

    /** The first key behind all keys of the bucket. */
    static byte[] end(Bucket bucket) {
        byte[] end = key(bucket, new byte[0]);
        end[end.length - 1] = 1;
        return end;
    }

    static byte[] successor(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    static byte[] withChecksum(byte[] key, byte[] value) {
        return ByteBuffer.allocate(value.length + Integer.BYTES).put(value).putInt(checksum(key, value)).array();
    }

    /** Returns the value without its checksum. */
    byte[] verify(byte[] key, byte[] stored) {
        byte[] value = Arrays.copyOf(stored, Math.max(0, stored.length - Integer.BYTES));
        if (stored.length < Integer.BYTES || ByteBuffer.wrap(stored).getInt(value.length) != checksum(key, value)) {
            throw corrupt("a row does not match its checksum");
        }
        return value;
    }

    private static int checksum(byte[] key, byte[] value) {
        CRC32C crc = new CRC32C();
        crc.update(key);
        crc.update(value);
        return (int) crc.getValue();
    }

    EngineCorruptException corrupt(String damage) {
        return StoreErrors.corrupt(damage, folder);
    }

    /** The stored value, with its checksum. */
    Optional<byte[]> stored(byte[] key) {
        return page(key, successor(key), 1).rows().stream().findFirst().map(Row::value);
    }

    Optional<byte[]> verified(byte[] key) {
        return stored(key).map(value -> verify(key, value));
    }

    /** Reads the first rows of a range. Visitors get them afterwards, so that a slow one holds no lock or transaction of the map. */
    Page page(byte[] from, byte[] toExclusive, int maxRows) {
        List<Row> rows = new ArrayList<>();
        long[] sizeBytes = {0};
        boolean isLast = false;
        try {
            scan(from, toExclusive, (key, value) -> {
                rows.add(new Row(key, value));
                sizeBytes[0] += value.length;
                return rows.size() < maxRows && sizeBytes[0] < MAX_PAGE_BYTES;
            });
            isLast = rows.size() < maxRows && sizeBytes[0] < MAX_PAGE_BYTES;
        } catch (EngineCorruptException damage) {
            // A rescue needs the rows before the damage. The next page begins at the damage, and reports it.
            if (rows.isEmpty()) {
                throw damage;
            }
        }
        byte[] lowest = from;
        for (Row row : rows) {
            if (Arrays.compareUnsigned(row.key, lowest) < 0 || Arrays.compareUnsigned(row.key, toExclusive) >= 0) {
                throw corrupt("the map has returned a key outside of the range, or not in ascending unsigned order");
            }
            lowest = successor(row.key);
        }
        return new Page(rows, isLast);
    }

    private void scan(byte[] from, byte[] toExclusive, RowVisitor visitor) {
        closing.readLock().lock();
        try {
            if (closed) {
                throw new EngineClosedException();
            }
            if (Arrays.compareUnsigned(from, toExclusive) < 0) {
                map.scan(from, toExclusive, visitor);
            }
        } catch (Exception failure) {
            throw new UncheckedIOException(StoreErrors.of("read", folder, translation.apply(failure)));
        } finally {
            closing.readLock().unlock();
        }
    }

    /** Waits for the running scans, and closes the map. */
    void close() throws Exception {
        closing.writeLock().lock();
        try {
            closed = true;
            map.close();
        } finally {
            closing.writeLock().unlock();
        }
    }
}
