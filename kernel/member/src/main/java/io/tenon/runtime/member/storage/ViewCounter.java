package io.tenon.runtime.member.storage;

import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.KeyspaceVisitor;
import io.tenon.spi.storage.RowVisitor;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts the views of a session that are read for long, such as a snapshot on its way, so that closing the session can wait for them. */
public final class ViewCounter {
    private final AtomicInteger open = new AtomicInteger();

    EngineView lend(EngineView view) {
        open.incrementAndGet();
        return new Lent(view);
    }

    /** Number of open views. Thread-safe. */
    public int open() {
        return open.get();
    }

    private final class Lent implements EngineView {
        private final EngineView view;
        private final AtomicBoolean closed = new AtomicBoolean();

        Lent(EngineView view) {
            this.view = view;
        }

        @Override
        public LogMark applied() {
            return view.applied();
        }

        @Override
        public Optional<byte[]> get(Bucket bucket, byte[] key) {
            return view.get(bucket, key);
        }

        @Override
        public void scan(Bucket bucket, byte[] from, byte[] toExclusive, RowVisitor visitor) {
            view.scan(bucket, from, toExclusive, visitor);
        }

        @Override
        public void scanVerified(Bucket bucket, RowVisitor visitor) {
            view.scanVerified(bucket, visitor);
        }

        @Override
        public void scanKeyspace(KeyspaceVisitor visitor) {
            view.scanKeyspace(visitor);
        }

        @Override
        public void scanStored(Bucket bucket, byte[] from, RowVisitor visitor) {
            view.scanStored(bucket, from, visitor);
        }

        @Override
        public long count(Bucket bucket) {
            return view.count(bucket);
        }

        @Override
        public void close() {
            if (closed.compareAndSet(false, true)) {
                try {
                    view.close();
                } finally {
                    open.decrementAndGet();
                }
            }
        }
    }
}
