package io.tenon.storage.mvstore;

import io.tenon.spi.storage.RowDigest;
import io.tenon.spi.storage.session.RowTally;
import io.tenon.storage.mvstore.ByteArrayType.CheckedValue;
import io.tenon.storage.mvstore.ByteArrayType.KeyBlock;
import io.tenon.storage.mvstore.ByteArrayType.LargeValue;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.Page;

/** Writes the keyspace in format 2: small rows and the heads of large ones into the bucket's map, and large rows into a map of their own. One owner. */
final class LargeRowMap {
    private static final byte[] SAVED_BYTES = "saved_bytes".getBytes(StandardCharsets.US_ASCII);

    private final MVMap<byte[], byte[]> keyspace;
    private final RowTally tally;
    private final MVMap<byte[], byte[]> largeRows;
    private final MVMap<byte[], byte[]> totals;
    private final RowCompressor compressor = new RowCompressor();
    /** The lengths of all large rows less their stored lengths: now, and as {@link #totals} has it. */
    private long savedBytes;
    private long recordedSavedBytes;

    /** @param tally of the keyspace */
    LargeRowMap(MVStore store, MVMap<byte[], byte[]> keyspace, RowTally tally) {
        this.keyspace = keyspace;
        this.tally = tally;
        largeRows = store.openMap("key.large", new MVMap.Builder<byte[], byte[]>().keyType(KeyBlock.INSTANCE).valueType(LargeValue.INSTANCE));
        totals = store.openMap("key.totals", new MVMap.Builder<byte[], byte[]>().keyType(KeyBlock.INSTANCE).valueType(CheckedValue.INSTANCE));
        byte[] stored = totals.get(SAVED_BYTES);
        savedBytes = stored == null ? 0 : ByteBuffer.wrap(stored).getLong();
        recordedSavedBytes = savedBytes;
    }

    void put(byte[] key, byte[] row) {
        long digest = RowDigest.of(key, row);
        Optional<byte[]> head = LargeRow.headOf(row);
        byte[] stored = head.isPresent() ? compressor.compress(row) : row;
        byte[] before = keyspace.put(key, head.map(bytes -> new LargeRow(row.length, stored.length, LargeRow.checksumOf(key, row), digest, bytes).toBytes())
                .orElse(row));
        if (before != null) {
            forget(key, before);
        }
        if (head.isPresent()) {
            largeRows.put(key, stored);
            savedBytes += row.length - stored.length;
        }
        tally.add(digest);
    }

    void delete(byte[] key) {
        byte[] before = keyspace.remove(key);
        if (before != null) {
            forget(key, before);
        }
    }

    private void forget(byte[] key, byte[] stored) {
        if (LargeRow.isMarked(stored)) {
            LargeRow large = LargeRow.parse(stored);
            largeRows.remove(key);
            savedBytes -= large.rowBytes() - large.storedBytes();
            tally.remove(large.digest());
        } else {
            tally.remove(key, stored);
        }
    }

    /** Called before each commit that has changed rows. */
    void saveTotals() {
        if (savedBytes != recordedSavedBytes) {
            totals.put(SAVED_BYTES, ByteBuffer.allocate(Long.BYTES).putLong(savedBytes).array());
            recordedSavedBytes = savedBytes;
        }
    }

    long savedBytes() {
        return savedBytes;
    }

    Page<byte[], byte[]> root() {
        return largeRows.getRootPage();
    }
}
