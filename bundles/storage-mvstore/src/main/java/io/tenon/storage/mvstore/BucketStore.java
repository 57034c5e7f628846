package io.tenon.storage.mvstore;

import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.BucketTally;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.SealedBatch;
import io.tenon.spi.storage.session.AppliedRows;
import io.tenon.spi.storage.session.RowTally;
import io.tenon.spi.storage.session.StoreDisk;
import io.tenon.storage.mvstore.ByteArrayType.CheckedValue;
import io.tenon.storage.mvstore.file.BlockFileStore;
import io.tenon.storage.mvstore.file.FileFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.Page;

/**
 * An open file with one map per bucket, and the tallies of their rows. Written by the session's owner. Readers use {@link Snapshot}s, so they never see the
 * maps between two commits, and a batch that failed half-way needs no undo: it is never committed.
 */
final class BucketStore implements SealedBatch.Visitor {
    /** Rows per page. More make a put more expensive, since it copies the page's arrays; fewer make the tree higher. */
    private static final int KEYS_PER_PAGE = 48;
    /** Heap size at which a page is split. */
    static final int PAGE_BYTES = 16 << 10;
    /**
     * Limit of the default. A page that is not cached here comes from the system's cache in some microseconds. Cached pages are expensive for the garbage
     * collector: they live long enough to be copied and are soon replaced, and these collections pause the node.
     */
    private static final long MAX_DEFAULT_CACHE_BYTES = 32L << 20;
    private static final int FILLING_CACHE_MIB = 1;

    private final BlockFileStore file;
    private final int cacheMiB;
    private final MVStore store;
    private final Map<Bucket, MVMap<byte[], byte[]>> maps = new EnumMap<>(Bucket.class);
    private final Map<Bucket, RowTally> tallies = new EnumMap<>(Bucket.class);
    /** Empty in format 1. */
    private final Optional<LargeRowMap> largeRows;
    /** Protects the last durable state from being overwritten, since a power failure leads back to it. */
    private MVStore.TxCounter durableState;
    private boolean filling;

    private BucketStore(BlockFileStore file, int cacheMiB, MVStore store) {
        this.file = file;
        this.cacheMiB = cacheMiB;
        this.store = store;
        store.setVersionsToKeep(0);
        for (Bucket bucket : Bucket.values()) {
            maps.put(bucket, MovableMap.open(store, bucket.bucketName(), CheckedValue.INSTANCE));
        }
        for (Bucket bucket : Bucket.values()) {
            if (bucket != Bucket.TENON) {
                byte[] stored = maps.get(Bucket.TENON).get(BucketTally.key(bucket));
                tallies.put(bucket, new RowTally(stored == null ? BucketTally.EMPTY : BucketTally.of(stored)));
            }
        }
        largeRows = file.format() == FileFormat.V1 ? Optional.empty()
                : Optional.of(new LargeRowMap(store, file, maps.get(Bucket.KEY), rowTally(Bucket.KEY)));
        durableState = store.registerVersionUsage();
    }

    /** Opens the store on the disk, or starts an empty one if there are no bytes; closes the disk if that fails. */
    static BucketStore open(StoreDisk disk, EngineOptions options, BlockFileStore.Mode mode) throws IOException {
        long cacheBytes = options.cacheBytes() > 0 ? options.cacheBytes() : Math.min(options.heapCacheBytes(), MAX_DEFAULT_CACHE_BYTES);
        int cacheMiB = Math.clamp(cacheBytes >> 20, 1, Integer.MAX_VALUE);
        try {
            BlockFileStore file = new BlockFileStore(disk, Map.of("cacheSize", cacheMiB, "pageSplitSize", PAGE_BYTES), mode);
            return new BucketStore(file, cacheMiB, file.openStore(new MVStore.Builder().keysPerPage(KEYS_PER_PAGE)));
        } catch (IOException | RuntimeException | Error failure) {
            disk.close();
            throw failure;
        }
    }

    BlockFileStore file() {
        return file;
    }

    /** The position of the last commit in the log. The path of the file is for messages. */
    LogMark applied(Path data) {
        return AppliedRows.read(data, key -> Optional.ofNullable(maps.get(Bucket.META).get(key)));
    }

    /** Writes everything that belongs to one commit. */
    void apply(SealedBatch batch, LogMark applied) {
        batch.replay(this);
        AppliedRows.put(applied, this);
        saveTallies();
    }

    @Override
    public void put(Bucket bucket, byte[] key, byte[] value) {
        if (bucket == Bucket.KEY && largeRows.isPresent()) {
            largeRows.get().put(key, value);
            return;
        }
        RowTally tally = rowTally(bucket);
        byte[] before = maps.get(bucket).put(key, value);
        if (before != null) {
            tally.remove(key, before);
        }
        tally.add(key, value);
    }

    @Override
    public void delete(Bucket bucket, byte[] key) {
        if (bucket == Bucket.KEY && largeRows.isPresent()) {
            largeRows.get().delete(key);
            return;
        }
        RowTally tally = rowTally(bucket);
        byte[] before = maps.get(bucket).remove(key);
        if (before != null) {
            tally.remove(key, before);
        }
    }

    private RowTally rowTally(Bucket bucket) {
        RowTally tally = tallies.get(bucket);
        if (tally == null) {
            throw new IllegalArgumentException("bucket " + bucket.bucketName() + " belongs to the engine");
        }
        return tally;
    }

    BucketTally tally(Bucket bucket) {
        return rowTally(bucket).value();
    }

    /** Size of the bucket's last leaf in the heap. An append after a commit writes that leaf again. */
    int lastLeafBytes(Bucket bucket) {
        return maps.get(bucket).getRootPage().getAppendCursorPos(null).page.getMemory();
    }

    void saveTallies() {
        largeRows.ifPresent(LargeRowMap::saveTotals);
        tallies.forEach((bucket, tally) -> {
            if (tally.takeChanged()) {
                maps.get(Bucket.TENON).put(BucketTally.key(bucket), tally.value().toBytes());
            }
        });
    }

    /** Publishes the changes of the maps as one new state. Does not sync. */
    void commit() {
        largeRows.ifPresent(LargeRowMap::markEnd);
        file.beforeCommit();
        store.commit();
        file.afterCommit();
        file.evictReplaced();
        largeRows.ifPresent(LargeRowMap::evictCommitted);
    }

    /** Makes the last commit durable; afterwards, space that only older states need may be overwritten. */
    void sync() {
        file.sync();
        MVStore.TxCounter before = durableState;
        durableState = store.registerVersionUsage();
        store.deregisterVersionUsage(before);
    }

    /**
     * Removes excess pages from the cache. MVStore takes back evicted pages that the collector has not cleared yet, and evicts others only at the next miss:
     * with a large heap, the cache would grow to the whole store. Called now and then by readers.
     */
    void boundCache() {
        if (cachedMiB() > cacheMiB + cacheMiB / 4) {
            file.setCacheSize(cacheMiB);
        }
    }

    /**
     * Keeps written pages out of the cache while a store is being filled: they are not read soon, and the garbage collector would have to copy all that is
     * written.
     */
    void cacheForFilling(boolean filling) {
        if (filling != this.filling) {
            this.filling = filling;
            file.setCacheSize(filling ? FILLING_CACHE_MIB : cacheMiB);
        }
    }

    int cachedMiB() {
        return file.getCacheSizeUsed();
    }

    /**
     * The store at one commit: the roots of its maps, and a reference that keeps their pages.
     *
     * @param largeRows empty in format 1
     */
    record Snapshot(BucketStore store, MVStore.TxCounter state, Map<Bucket, Page<byte[], byte[]>> roots, Optional<Page<byte[], byte[]>> largeRows) {

        Page<byte[], byte[]> root(Bucket bucket) {
            return roots.get(bucket);
        }

        /** Lets the store reuse the pages. */
        void free() {
            store.store.deregisterVersionUsage(state);
        }
    }

    /** Called between two commits. */
    Snapshot snapshot() {
        MVStore.TxCounter state = store.registerVersionUsage();
        Map<Bucket, Page<byte[], byte[]>> roots = new EnumMap<>(Bucket.class);
        maps.forEach((bucket, map) -> roots.put(bucket, map.getRootPage()));
        return new Snapshot(this, state, roots, largeRows.map(LargeRowMap::root));
    }

    /** An estimate in steps of one percent: the size of the file without the gaps between chunks and within them. */
    long inUseBytes() {
        return file.storedBytes() / 100 * file.getFillRate() / 100 * file.getChunksFillRate();
    }

    /** Bytes that compression saves. */
    long savedBytes() {
        return largeRows.map(LargeRowMap::savedBytes).orElse(0L);
    }

    /** Marks the file as complete, syncs and closes it. All references to its states must have been released. */
    void close() {
        store.deregisterVersionUsage(durableState);
        try {
            store.close();
        } finally {
            file.close();
        }
    }

    /** Closes without writing; committed states stay. */
    void abandon() {
        store.closeImmediately();
        file.close();
    }
}
