package io.tenon.storage.mvstore;

import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.BucketTally;
import io.tenon.spi.storage.EngineClosedException;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.KeyspaceVisitor;
import io.tenon.spi.storage.RowVisitor;
import io.tenon.spi.storage.session.HeldSnapshot;
import io.tenon.spi.storage.session.HeldView;
import io.tenon.spi.storage.session.RowTally;
import io.tenon.spi.storage.session.SessionGuard;
import io.tenon.storage.mvstore.ByteArrayType.CheckedValue;
import io.tenon.storage.mvstore.ByteArrayType.KeyBlock;
import io.tenon.storage.mvstore.ByteArrayType.LargeValue;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.Page;

/** Reads the B-trees of one commit, whose pages never change. */
final class MvStoreView extends HeldView<BucketStore.Snapshot> {
    /** A reader checks the size of the cache at pages with these bits clear: one in 256. */
    private static final long CACHE_CHECK_MASK = 0xFF << 6;
    /** About 1,500 rows: more than a page of a list that clients request repeatedly. */
    private static final int CACHED_LEAVES = 32;
    private static final byte[] NO_BOUND = {};

    private final SessionGuard guard;
    private final MvStoreFolder folder;

    MvStoreView(HeldSnapshot<BucketStore.Snapshot> snapshot, SessionGuard guard, MvStoreFolder folder) {
        super(snapshot, guard);
        this.guard = guard;
        this.folder = folder;
    }

    @Override
    public Optional<byte[]> get(Bucket bucket, byte[] key) {
        BucketStore.Snapshot snapshot = content();
        Page<byte[], byte[]> page = snapshot.root(bucket);
        while (!page.isLeaf()) {
            page = child(snapshot.store(), page, firstAbove(page, key));
        }
        return valueIn(page, key).map(stored -> hasLargeRows(snapshot, bucket) ? whole(snapshot, key, stored) : stored);
    }

    private static Optional<byte[]> valueIn(Page<byte[], byte[]> leaf, byte[] key) {
        int place = firstAbove(leaf, key) - 1;
        return place >= 0 && Arrays.equals(leaf.getKey(place), key) ? Optional.of(leaf.getValue(place)) : Optional.empty();
    }

    private static boolean hasLargeRows(BucketStore.Snapshot snapshot, Bucket bucket) {
        return bucket == Bucket.KEY && snapshot.largeRows().isPresent();
    }

    /** The row that a value of the keyspace's map is or stands for. */
    private byte[] whole(BucketStore.Snapshot snapshot, byte[] key, byte[] stored) {
        return LargeRow.isMarked(stored) ? whole(key, stored, wanted -> largeRow(snapshot, wanted)) : stored;
    }

    private byte[] whole(byte[] key, byte[] stored, Function<byte[], Optional<ByteBuffer>> largeRows) {
        if (!LargeRow.isMarked(stored)) {
            return stored;
        }
        byte[] row;
        try {
            ByteBuffer compressed = largeRows.apply(key).orElseThrow(() -> ByteArrayType.corrupt("a large row is missing"));
            row = RowCompressor.restore(key, LargeRow.parse(stored), compressed);
        } catch (MVStoreException | BufferUnderflowException | IllegalArgumentException failure) {
            throw readFailed(failure);
        }
        guard.checkOpen();
        return row;
    }

    /** Leaves of large rows bypass the cache, where each would displace fifty small rows. The system's cache has them. */
    private Optional<ByteBuffer> largeRow(BucketStore.Snapshot snapshot, byte[] key) {
        Page<byte[], byte[]> page = snapshot.largeRows().orElseThrow();
        while (!page.isLeaf()) {
            int place = firstAbove(page, key);
            long position = page.getChildPagePos(place);
            if (DataUtils.isPageSaved(position) && DataUtils.isLeafPosition(position)) {
                return UncachedLeaf.largeValue(snapshot.store().file().nextPage(position), key);
            }
            page = child(snapshot.store(), page, place);
        }
        return valueIn(page, key).map(ByteBuffer::wrap);
    }

    @Override
    public void scanStored(Bucket bucket, byte[] from, RowVisitor visitor) {
        BucketStore.Snapshot snapshot = content();
        Optional<StoredTree> rows = storedTree(snapshot, snapshot.root(bucket));
        if (rows.isEmpty()) {
            return;
        }
        Optional<StoredTree> largeRows = snapshot.largeRows().flatMap(root -> storedTree(snapshot, root));
        rows.get().scan(from, (key, stored) -> {
            guard.checkOpen();
            return visitor.row(key, hasLargeRows(snapshot, bucket) ? whole(key, stored, wanted -> largeRows.flatMap(tree -> tree.largeValue(wanted))) : stored);
        });
    }

    /** Empty for a map without rows, whose root is not in the file. */
    private Optional<StoredTree> storedTree(BucketStore.Snapshot snapshot, Page<byte[], byte[]> root) {
        return root.getTotalCount() == 0 ? Optional.empty() : Optional.of(new StoredTree(snapshot.store().file(), root.getPos(), this::readFailed));
    }

    @Override
    public void scanKeyspace(KeyspaceVisitor visitor) {
        BucketStore.Snapshot snapshot = content();
        if (snapshot.largeRows().isEmpty()) {
            scanVerified(Bucket.KEY, visitor);
            return;
        }
        RowTally found = new RowTally(BucketTally.EMPTY);
        byte[][] before = new byte[1][];
        boolean complete = new Scan(snapshot.store(), NO_BOUND, NO_BOUND, (key, stored) -> {
            if (before[0] != null && Arrays.compareUnsigned(before[0], key) >= 0) {
                throw corrupt("rows of bucket key are out of order");
            }
            before[0] = key;
            if (!LargeRow.isMarked(stored)) {
                found.add(key, stored);
                return visitor.row(key, stored);
            }
            LargeRow large = LargeRow.parse(stored);
            found.add(large.digest());
            return visitor.head(key, large.head(), large.rowBytes(), large.checksum());
        }).below(snapshot.root(Bucket.KEY));
        BucketTally recorded = get(Bucket.TENON, BucketTally.key(Bucket.KEY)).map(BucketTally::of).orElse(BucketTally.EMPTY);
        if (complete && !found.value().equals(recorded)) {
            throw corrupt("bucket key has " + found.value() + ", recorded is " + recorded);
        }
    }

    /** The position of the first key above this one. In a branch, it is the child for this key: child {@code i} has the keys below key {@code i}. */
    static int firstAbove(Page<byte[], byte[]> page, byte[] key) {
        int low = 0;
        int high = page.getKeyCount();
        while (low < high) {
            int middle = low + high >>> 1;
            if (Arrays.compareUnsigned(page.getKey(middle), key) <= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** @throws EngineClosedException also if the session was closed during the read: the page may belong to a later state */
    private Page<byte[], byte[]> child(BucketStore store, Page<byte[], byte[]> page, int place) {
        Page<byte[], byte[]> child;
        try {
            child = page.getChildPage(place);
        } catch (RuntimeException | AssertionError failure) {
            throw readFailed(failure);
        }
        if ((child.getPos() & CACHE_CHECK_MASK) == 0) {
            store.boundCache();
        }
        guard.checkOpen();
        return child;
    }

    /** Once the session is closed, every failure counts as a read of a closed session: the file may have been deleted meanwhile. */
    private RuntimeException readFailed(Throwable failure) {
        guard.checkOpen();
        return failure instanceof MVStoreException mv && mv.getErrorCode() == DataUtils.ERROR_CLOSED ? new EngineClosedException() : folder.corrupt(failure);
    }

    @Override
    protected EngineCorruptException corrupt(String damage) {
        return folder.corrupt(ByteArrayType.corrupt(damage));
    }

    @Override
    protected boolean visit(Bucket bucket, byte[] from, byte[] toExclusive, RowVisitor visitor) {
        BucketStore.Snapshot snapshot = content();
        RowVisitor ofStored = hasLargeRows(snapshot, bucket) ? (key, stored) -> visitor.row(key, whole(snapshot, key, stored)) : visitor;
        return new Scan(snapshot.store(), from, toExclusive, ofStored).below(snapshot.root(bucket));
    }

    /** A long scan bypasses the cache: it would evict pages that other readers need, and the garbage collector would have to copy the whole store. */
    private final class Scan {
        private final BucketStore store;
        private final byte[] from;
        private final byte[] toExclusive;
        private final RowVisitor visitor;
        private int leaves;

        Scan(BucketStore store, byte[] from, byte[] toExclusive, RowVisitor visitor) {
            this.store = store;
            this.from = from;
            this.toExclusive = toExclusive;
            this.visitor = visitor;
            // A scan without an end reads everything once.
            leaves = toExclusive.length == 0 ? CACHED_LEAVES : 0;
        }

        /** False if the visitor stopped. */
        private boolean below(Page<byte[], byte[]> page) {
            if (page.isLeaf()) {
                return leaf(page.getKeyCount(), page::getKey, page::getValue);
            }
            int last = page.getKeyCount();
            for (int i = firstAbove(page, from); i <= last; i++) {
                if (i > 0 && isAtEnd(page.getKey(i - 1))) {
                    return true;
                }
                if (!child(page, i)) {
                    return false;
                }
            }
            return true;
        }

        private boolean child(Page<byte[], byte[]> page, int place) {
            long position = page.getChildPagePos(place);
            if (DataUtils.isPageSaved(position) && DataUtils.isLeafPosition(position) && ++leaves > CACHED_LEAVES) {
                UncachedLeaf leaf = uncachedLeaf(position);
                return leaf(leaf.keys.length, i -> leaf.keys[i], i -> leaf.values[i]);
            }
            return below(MvStoreView.this.child(store, page, place));
        }

        private UncachedLeaf uncachedLeaf(long position) {
            UncachedLeaf leaf;
            try {
                leaf = UncachedLeaf.read(store.file().nextPage(position));
            } catch (RuntimeException failure) {
                throw readFailed(failure);
            }
            guard.checkOpen();
            return leaf;
        }

        private boolean leaf(int count, IntFunction<byte[]> keys, IntFunction<byte[]> values) {
            for (int i = firstRow(count, keys); i < count; i++) {
                byte[] key = keys.apply(i);
                if (isAtEnd(key)) {
                    return true;
                }
                if (!visitor.row(key, values.apply(i))) {
                    return false;
                }
            }
            return true;
        }

        private boolean isAtEnd(byte[] key) {
            return toExclusive.length > 0 && Arrays.compareUnsigned(key, toExclusive) >= 0;
        }

        /** The position of the first key that is not below {@link #from}. */
        private int firstRow(int count, IntFunction<byte[]> keys) {
            int low = 0;
            int high = count;
            while (low < high) {
                int middle = low + high >>> 1;
                if (Arrays.compareUnsigned(keys.apply(middle), from) < 0) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        }
    }

    /**
     * The rows of a leaf as MVStore writes it: its length (4 bytes), checksum (2), number, map and count of rows (variable), its type (1), keys, values.
     * Blocks, keys and values have checksums of their own.
     */
    record UncachedLeaf(byte[][] keys, byte[][] values) {
        static UncachedLeaf read(ByteBuffer page) {
            byte[][] keys = keys(page);
            var leaf = new UncachedLeaf(keys, CheckedValue.INSTANCE.createStorage(keys.length));
            CheckedValue.INSTANCE.read(page, leaf.values, keys.length);
            return leaf;
        }

        /** The value of a key in a leaf of large rows, as a part of the page. */
        static Optional<ByteBuffer> largeValue(ByteBuffer page, byte[] key) {
            for (byte[] other : keys(page)) {
                ByteBuffer value = LargeValue.next(page);
                if (Arrays.equals(other, key)) {
                    return Optional.of(value);
                }
            }
            return Optional.empty();
        }

        /** Reads up to the values. */
        private static byte[][] keys(ByteBuffer page) {
            page.position(page.position() + Integer.BYTES + Short.BYTES);
            DataUtils.readVarInt(page);
            DataUtils.readVarInt(page);
            int count = DataUtils.readVarInt(page);
            int type = page.get();
            if (type != DataUtils.PAGE_TYPE_LEAF) {
                throw ByteArrayType.corrupt("a leaf has type " + type);
            }
            byte[][] keys = KeyBlock.INSTANCE.createStorage(count);
            KeyBlock.INSTANCE.read(page, keys, count);
            return keys;
        }
    }
}
