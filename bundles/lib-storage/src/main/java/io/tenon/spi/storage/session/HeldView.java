package io.tenon.spi.storage.session;

import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.BucketTally;
import io.tenon.spi.storage.EngineClosedException;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowVisitor;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A view that holds a snapshot until it is closed. An engine adds how it reads rows, and gets scans that are verified.
 *
 * @param <S> what the engine keeps of a commit
 */
public abstract class HeldView<S> implements EngineView {
    private static final byte[] NO_BOUND = {};

    private final HeldSnapshot<S> snapshot;
    private final SessionGuard guard;
    private final AtomicBoolean open = new AtomicBoolean(true);

    /** @param snapshot acquired for this view, which releases it */
    protected HeldView(HeldSnapshot<S> snapshot, SessionGuard guard) {
        this.snapshot = snapshot;
        this.guard = guard;
    }

    /**
     * The content of the snapshot, for one read. The view does not hold it during the read: if another thread may close the view meanwhile, and freeing the
     * content would harm the read, the engine has to hold it itself.
     *
     * @throws IllegalStateException if the view is closed
     * @throws EngineClosedException if the session is closed
     */
    protected final S content() {
        if (!open.get()) {
            throw new IllegalStateException("view of commit " + applied() + " is closed");
        }
        guard.checkOpen();
        return snapshot.content();
    }

    /** Visits rows as {@link #scan} does. Returns false if the visitor stopped. */
    protected abstract boolean visit(Bucket bucket, byte[] from, byte[] toExclusive, RowVisitor visitor);

    /** Returns the exception for damaged rows, with what the operator can do. */
    protected abstract EngineCorruptException corrupt(String damage);

    @Override
    public final LogMark applied() {
        return snapshot.applied();
    }

    @Override
    public final void scan(Bucket bucket, byte[] from, byte[] toExclusive, RowVisitor visitor) {
        visit(bucket, from, toExclusive, visitor);
    }

    @Override
    public final void scanVerified(Bucket bucket, RowVisitor visitor) {
        RowTally found = new RowTally(BucketTally.EMPTY);
        byte[][] before = new byte[1][];
        boolean complete = visit(bucket, NO_BOUND, NO_BOUND, (key, value) -> {
            if (before[0] != null && Arrays.compareUnsigned(before[0], key) >= 0) {
                throw corrupt("rows of bucket " + bucket.bucketName() + " are out of order");
            }
            before[0] = key;
            found.add(key, value);
            return visitor.row(key, value);
        });
        if (complete && bucket != Bucket.TENON && !found.value().equals(tally(bucket))) {
            throw corrupt("bucket " + bucket.bucketName() + " has " + found.value() + ", recorded is " + tally(bucket));
        }
    }

    @Override
    public final long count(Bucket bucket) {
        if (bucket != Bucket.TENON) {
            return tally(bucket).rows();
        }
        long[] rows = new long[1];
        visit(bucket, NO_BOUND, NO_BOUND, (key, value) -> ++rows[0] > 0);
        return rows[0];
    }

    private BucketTally tally(Bucket bucket) {
        return get(Bucket.TENON, BucketTally.key(bucket)).map(BucketTally::of).orElse(BucketTally.EMPTY);
    }

    @Override
    public final void close() {
        if (open.compareAndSet(true, false)) {
            snapshot.release();
        }
    }
}
