package io.tenon.storage.bolt;

import io.tenon.bolt.BoltBucket;
import io.tenon.bolt.Tree;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.BucketTally;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.RowVisitor;
import io.tenon.spi.storage.session.HeldSnapshot;
import io.tenon.spi.storage.session.HeldView;
import io.tenon.spi.storage.session.SessionGuard;
import io.tenon.spi.storage.session.StoreErrors;
import io.tenon.storage.bolt.file.PageReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reads the trees of one commit, whose pages never change. */
final class BoltView extends HeldView<BoltStore.Snapshot> {
    private final SessionGuard guard;
    private final BoltFolder folder;

    BoltView(HeldSnapshot<BoltStore.Snapshot> snapshot, SessionGuard guard, BoltFolder folder) {
        super(snapshot, guard);
        this.guard = guard;
        this.folder = folder;
    }

    @Override
    public Optional<byte[]> get(Bucket bucket, byte[] key) {
        BoltState state = content().state();
        if (bucket == Bucket.TENON) {
            return Bucket.of(new String(key, StandardCharsets.UTF_8)).map(state.tallies()::get).map(BucketTally::toBytes);
        }
        try {
            Optional<byte[]> found = state.bucket(bucket).get(state.pages(), key);
            guard.checkOpen();
            return found;
        } catch (IOException failure) {
            throw readFailed(failure);
        }
    }

    /** Once the session is closed, every failure counts as a read of a closed session: pages may have been overwritten meanwhile. */
    private EngineCorruptException readFailed(IOException failure) {
        guard.checkOpen();
        return folder.corrupt(failure);
    }

    @Override
    protected EngineCorruptException corrupt(String damage) {
        return StoreErrors.corrupt(damage, folder.database());
    }

    @Override
    protected boolean visit(Bucket bucket, byte[] from, byte[] toExclusive, RowVisitor visitor) {
        BoltState state = content().state();
        if (bucket == Bucket.TENON) {
            return visitTallies(state, from, toExclusive, visitor);
        }
        boolean everything = from.length == 0 || toExclusive.length == 0;
        try {
            return state.bucket(bucket).scan(everything ? state.pages().forOnePass() : state.pages(), from, toExclusive, (key, value) -> {
                // After the session was closed, pages may belong to a later state.
                guard.checkOpen();
                return visitor.row(key, value);
            });
        } catch (IOException failure) {
            throw readFailed(failure);
        }
    }

    /** The bucket is looked up in the file, too: a small one is stored within the tree of buckets. */
    @Override
    public void scanStored(Bucket bucket, byte[] from, RowVisitor visitor) {
        BoltState state = content().state();
        if (bucket == Bucket.TENON || state.root() == BoltState.NO_ROOT) {
            scan(bucket, from, new byte[0], visitor);
            return;
        }
        PageReader pages = state.pages().withoutCache();
        try {
            BoltBucket stored = Tree.bucket(pages, state.root(), bucket.bucketName().getBytes(StandardCharsets.ISO_8859_1)).orElse(BoltBucket.empty());
            stored.scan(pages, from, new byte[0], (key, value) -> {
                guard.checkOpen();
                return visitor.row(key, value);
            });
        } catch (IOException failure) {
            throw readFailed(failure);
        }
    }

    /** The rows of {@link Bucket#TENON} are stored beside etcd's file, not in it. */
    private static boolean visitTallies(BoltState state, byte[] from, byte[] toExclusive, RowVisitor visitor) {
        TreeMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
        state.tallies().forEach((bucket, tally) -> rows.put(BucketTally.key(bucket), tally.toBytes()));
        for (Map.Entry<byte[], byte[]> row : rows.tailMap(from).entrySet()) {
            if (toExclusive.length > 0 && Arrays.compareUnsigned(row.getKey(), toExclusive) >= 0) {
                return true;
            }
            if (!visitor.row(row.getKey(), row.getValue())) {
                return false;
            }
        }
        return true;
    }
}
