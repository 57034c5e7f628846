package io.tenon.mvcc;

import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.mvcc.read.Reads;
import io.tenon.mvcc.read.RowKeys;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowVisitor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the values that a start has left unread, so that the engine checks them (ADR 48). The start reads the first ones, which are all of a small store. The
 * others follow in slices while the member serves. Each slice has the newest rows, so the check keeps no old pages. Damage stops the node, as in any read.
 *
 * <p>Owned by the apply loop; a slice runs on a read worker, one at a time.
 */
final class ValueCheck {
    static final long MAX_BYTES_AT_START = 8 << 20;
    /** One slice in each tick makes 10 MiB a second, which takes about 1 % of a core. */
    static final long SLICE_BYTES = 1 << 20;
    private static final Logger LOG = LoggerFactory.getLogger(ValueCheck.class);
    private static final byte[] NO_BOUND = {};

    private final long lastRevision;
    /** The revisions {@code [nextRevision, lastRevision]} are not checked yet. Written by the worker of a slice. */
    private volatile long nextRevision;
    private volatile boolean running;

    private ValueCheck(long nextRevision, long lastRevision) {
        this.nextRevision = nextRevision;
        this.lastRevision = lastRevision;
    }

    /** For a keyspace whose values are all checked. */
    static ValueCheck none() {
        return new ValueCheck(1, 0);
    }

    /**
     * Checks the first values.
     *
     * @throws io.tenon.spi.storage.EngineCorruptException one of them is damaged
     */
    static ValueCheck begin(EngineView view, long lastRevision) {
        Slice first = new Slice(MAX_BYTES_AT_START, lastRevision);
        view.scan(Bucket.KEY, NO_BOUND, NO_BOUND, first);
        return new ValueCheck(first.nextRevision, lastRevision);
    }

    /** The state in a type of the JDK, for the next version of this bundle. */
    long[] park() {
        return new long[] {nextRevision, lastRevision};
    }

    static ValueCheck unpark(long[] parked) {
        return new ValueCheck(parked[0], parked[1]);
    }

    boolean isFinished() {
        return nextRevision > lastRevision;
    }

    /** Starts the next slice, unless one is running. */
    void tick(Reads reads) {
        if (running || isFinished()) {
            return;
        }
        running = true;
        reads.runOnWorker(new Reads.Request<>(view -> {
            Slice slice = new Slice(SLICE_BYTES, lastRevision);
            view.rows().scan(Bucket.KEY, RowKeys.first(nextRevision), NO_BOUND, slice);
            return slice.nextRevision;
        }, new Reply<Long>() {
            @Override
            public void accept(Long next) {
                nextRevision = next;
                running = false;
                if (next > lastRevision) {
                    LOG.info("checked the stored values up to revision={}", lastRevision);
                }
            }

            @Override
            public void refuse(Refusal refusal) {
                // Reads has stopped the node if the store is damaged. Any other cause passes, and a later tick repeats the slice.
                running = false;
            }
        }, () -> running = false));
    }

    /** Takes whole revisions until it has enough bytes. */
    private static final class Slice implements RowVisitor {
        private final long lastRevision;
        private long bytesLeft;
        private long revision;
        private long nextRevision;

        Slice(long bytes, long lastRevision) {
            this.lastRevision = lastRevision;
            bytesLeft = bytes;
            nextRevision = lastRevision + 1;
        }

        @Override
        public boolean row(byte[] key, byte[] value) {
            long main = RowKeys.main(key);
            if (main > lastRevision || bytesLeft <= 0 && main > revision) {
                nextRevision = main;
                return false;
            }
            revision = main;
            bytesLeft -= key.length + value.length;
            return true;
        }
    }
}
