package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.kv.KeyHistory;
import io.tenon.spi.storage.EngineClosedException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Repeats a read that meets an update of the keyspace or of the storage engine. The saving before a compaction has only one chance, and an undo should not
 * fail halfway. Thread-safe; the reads block.
 */
final class RetryingHistory implements KeyHistory {
    /** As long as a compaction waits. */
    private static final Duration ENGINE_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(50);
    /** An attempt that starts later than this after the last failure belongs to another outage. */
    private static final Duration MAX_FAILURE_GAP = Duration.ofSeconds(5);

    private final KeyHistory history;
    private final LongSupplier nanoClock;
    /** Empty after a success. All reads share the timeout, so that a queue of them does not wait many times. */
    private volatile Optional<Outage> outage = Optional.empty();
    private volatile boolean isStopped;

    private record Outage(long firstFailureNanos, long lastFailureNanos) {
    }

    RetryingHistory(KeyHistory history) {
        this(history, System::nanoTime);
    }

    RetryingHistory(KeyHistory history, LongSupplier nanoClock) {
        this.history = history;
        this.nanoClock = nanoClock;
    }

    /** Ends all waiting, so that the bundle stops without a delay. */
    void stopRetrying() {
        isStopped = true;
    }

    private <T> T retry(Supplier<T> read) {
        while (true) {
            long attemptNanos = nanoClock.getAsLong();
            try {
                T result = read.get();
                outage = Optional.empty();
                return result;
            } catch (EngineClosedException away) {
                long nowNanos = nanoClock.getAsLong();
                long sinceNanos = outage.filter(last -> attemptNanos - last.lastFailureNanos <= MAX_FAILURE_GAP.toNanos())
                        .map(Outage::firstFailureNanos).orElse(nowNanos);
                outage = Optional.of(new Outage(sinceNanos, nowNanos));
                if (isStopped || nowNanos - sinceNanos > ENGINE_TIMEOUT.toNanos() || Thread.currentThread().isInterrupted()) {
                    throw away;
                }
                LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
            }
        }
    }

    @Override
    public long revision() {
        return history.revision();
    }

    @Override
    public long compactRevision() {
        return history.compactRevision();
    }

    @Override
    public long deletedFrom() {
        return history.deletedFrom();
    }

    @Override
    public Page read(Place from, int maxRevisions, long maxBytes) {
        return retry(() -> history.read(from, maxRevisions, maxBytes));
    }

    @Override
    public Optional<ByteString> valueBefore(ByteString key, long revision) {
        return retry(() -> history.valueBefore(key, revision));
    }

    @Override
    public Page readNow(Place from, int maxRevisions, long maxBytes) {
        return history.readNow(from, maxRevisions, maxBytes);
    }

    @Override
    public Optional<ByteString> retainedBeforeNow(ByteString key, long revision) {
        return history.retainedBeforeNow(key, revision);
    }

    @Override
    public Optional<ByteString> retainedBefore(ByteString key, long revision) {
        return retry(() -> history.retainedBefore(key, revision));
    }

    @Override
    public DeletedPage deleted(Place from, long toRevision) {
        return retry(() -> history.deleted(from, toRevision));
    }

    @Override
    public List<KeyRevision> revisions(ByteString key) {
        return retry(() -> history.revisions(key));
    }
}
