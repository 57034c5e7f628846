package io.tenon.storage.mvstore;

import io.tenon.spi.storage.RowDigest;
import io.tenon.spi.storage.session.RowTally;
import io.tenon.storage.mvstore.ByteArrayType.CheckedValue;
import io.tenon.storage.mvstore.ByteArrayType.LargeValue;
import io.tenon.storage.mvstore.file.BlockFileStore;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.Page;

/**
 * Writes the keyspace in format 2: small rows and the heads of large ones into the bucket's map, and large rows into a map of their own. One owner.
 *
 * <p>MVStore appends a row by splitting the last leaf, and writes both halves. So that this leaf is not a large row of an earlier commit, each commit ends the
 * map of large rows with an empty value, the end marker. No head refers to it, so readers never see it.
 */
final class LargeRowMap {
    private static final byte[] SAVED_BYTES = "saved_bytes".getBytes(StandardCharsets.US_ASCII);
    /** A stored row has at least one byte. */
    private static final byte[] END_MARKER = {};

    private final MVMap<byte[], byte[]> keyspace;
    private final RowTally tally;
    private final MVMap<byte[], byte[]> largeRows;
    private final MVMap<byte[], byte[]> totals;
    private final BlockFileStore file;
    /** The keys of the large rows that were put or moved since the last commit. */
    private final List<byte[]> uncommitted = new ArrayList<>();
    private final RowCompressor compressor = new RowCompressor();
    /** The lengths of all large rows less their stored lengths: now, and as {@link #totals} has it. */
    private long savedBytes;
    private long recordedSavedBytes;
    /** True if a large row was put since the last commit. The map then has no end marker. */
    private boolean endsWithoutMarker;

    /** @param tally of the keyspace */
    LargeRowMap(MVStore store, BlockFileStore file, MVMap<byte[], byte[]> keyspace, RowTally tally) {
        this.file = file;
        this.keyspace = keyspace;
        this.tally = tally;
        largeRows = MovableMap.open(store, "key.large", LargeValue.INSTANCE, uncommitted::add);
        totals = MovableMap.open(store, "key.totals", CheckedValue.INSTANCE);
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
            putLarge(key, stored);
            uncommitted.add(key);
            savedBytes += row.length - stored.length;
        }
        tally.add(digest);
    }

    private void putLarge(byte[] key, byte[] stored) {
        if (endsWithoutMarker) {
            largeRows.put(key, stored);
            return;
        }
        byte[] lastKey = largeRows.lastKey();
        largeRows.put(key, stored);
        if (lastKey != null && largeRows.get(lastKey).length == 0) {
            largeRows.remove(lastKey);
        }
        endsWithoutMarker = true;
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
            OptionalLong leaf = savedLeaf(key);
            largeRows.remove(key);
            leaf.ifPresent(file::evict);
            savedBytes -= large.rowBytes() - large.storedBytes();
            tally.remove(large.digest());
        } else {
            tally.remove(key, stored);
        }
    }

    /** Called before each commit. The key of the marker is the lowest one above the last row, so that all later rows come behind it. */
    void markEnd() {
        if (endsWithoutMarker && !largeRows.isEmpty()) {
            byte[] lastKey = largeRows.lastKey();
            largeRows.put(Arrays.copyOf(lastKey, lastKey.length + 1), END_MARKER);
        }
        endsWithoutMarker = false;
    }

    /** Called after each commit. Readers take large rows from the file, so in the cache they would only be copied by the collector, during its pauses. */
    void evictCommitted() {
        uncommitted.forEach(key -> savedLeaf(key).ifPresent(file::evict));
        uncommitted.clear();
    }

    /** The position of a key's leaf, without reading that leaf. Empty if it is not in the file yet, or is the root. */
    private OptionalLong savedLeaf(byte[] key) {
        Page<byte[], byte[]> page = root();
        while (!page.isLeaf()) {
            int place = MvStoreView.firstAbove(page, key);
            long position = page.getChildPagePos(place);
            if (DataUtils.isPageSaved(position) && DataUtils.isLeafPosition(position)) {
                return OptionalLong.of(position);
            }
            page = page.getChildPage(place);
        }
        return OptionalLong.empty();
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
