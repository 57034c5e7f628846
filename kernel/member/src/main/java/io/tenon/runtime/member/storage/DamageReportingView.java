package io.tenon.runtime.member.storage;

import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.KeyspaceVisitor;
import io.tenon.spi.storage.RowVisitor;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A view of the serving store that reports damage before its reader gets the exception, so that no reader can lose the finding. The exception is
 * {@link #scanStored}: the checks that call it decide themselves whether the node stops.
 *
 * @param onClosed runs after each call of {@link #close}
 */
record DamageReportingView(EngineView view, BiConsumer<StorePlace, EngineCorruptException> onDamage, Runnable onClosed) implements EngineView {
    private static final byte[] NO_BOUND = {};

    private EngineCorruptException reported(Bucket bucket, byte[] key, EngineCorruptException damage) {
        onDamage.accept(StorePlace.of(bucket, key), damage);
        return damage;
    }

    @Override
    public LogMark applied() {
        return view.applied();
    }

    @Override
    public Optional<byte[]> get(Bucket bucket, byte[] key) {
        try {
            return view.get(bucket, key);
        } catch (EngineCorruptException damage) {
            throw reported(bucket, key, damage);
        }
    }

    @Override
    public void scan(Bucket bucket, byte[] from, byte[] toExclusive, RowVisitor visitor) {
        new Scan(from, visitor).run(bucket, rows -> view.scan(bucket, from, toExclusive, rows));
    }

    @Override
    public void scanVerified(Bucket bucket, RowVisitor visitor) {
        new Scan(NO_BOUND, visitor).run(bucket, rows -> view.scanVerified(bucket, rows));
    }

    @Override
    public void scanKeyspace(KeyspaceVisitor visitor) {
        try {
            view.scanKeyspace(visitor);
        } catch (EngineCorruptException damage) {
            throw reported(Bucket.KEY, NO_BOUND, damage);
        }
    }

    @Override
    public void scanStored(Bucket bucket, byte[] from, RowVisitor visitor) {
        view.scanStored(bucket, from, visitor);
    }

    @Override
    public long count(Bucket bucket) {
        try {
            return view.count(bucket);
        } catch (EngineCorruptException damage) {
            throw reported(Bucket.TENON, NO_BOUND, damage);
        }
    }

    @Override
    public void close() {
        try {
            view.close();
        } finally {
            onClosed.run();
        }
    }

    /** Knows how far a scan has come. */
    private final class Scan implements RowVisitor {
        private final RowVisitor visitor;
        private byte[] lastKey;
        /** An exception of the visitor is no finding of the engine: it may be about another file, or about a row that a compaction has removed. */
        private boolean inVisitor;

        Scan(byte[] from, RowVisitor visitor) {
            this.visitor = visitor;
            lastKey = from;
        }

        void run(Bucket bucket, Consumer<RowVisitor> scan) {
            try {
                scan.accept(this);
            } catch (EngineCorruptException damage) {
                throw inVisitor ? damage : reported(bucket, lastKey, damage);
            }
        }

        @Override
        public boolean row(byte[] key, byte[] value) {
            lastKey = key;
            inVisitor = true;
            boolean more = visitor.row(key, value);
            inVisitor = false;
            return more;
        }
    }
}
