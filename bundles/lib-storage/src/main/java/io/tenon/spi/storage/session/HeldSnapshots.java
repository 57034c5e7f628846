package io.tenon.spi.storage.session;

import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.EngineClosedException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The newest snapshot of a session, and all older ones that views still hold. Published by the session's writer, acquired by any thread.
 *
 * @param <S> what the engine keeps of a commit
 */
public final class HeldSnapshots<S> {
    private final Consumer<S> free;
    private final Set<HeldSnapshot<S>> held = ConcurrentHashMap.newKeySet();
    /** Threads that are about to free a snapshot, or do so: its files have to stay open. */
    private final AtomicInteger freeing = new AtomicInteger();
    private volatile HeldSnapshot<S> newest;
    private volatile boolean closing;

    /**
     * @param applied position of the store in the log when it is opened
     * @param first   its content then
     * @param free    frees a snapshot that has no holder any more; called once for each, on any thread. If a view stays open for longer than the end of
     *                the session waits, that is after its files were closed
     */
    public HeldSnapshots(LogMark applied, S first, Consumer<S> free) {
        this.free = free;
        newest = hold(applied, first);
    }

    private HeldSnapshot<S> hold(LogMark applied, S content) {
        HeldSnapshot<S> snapshot = new HeldSnapshot<>(applied, content, this::free);
        held.add(snapshot);
        return snapshot;
    }

    private void free(HeldSnapshot<S> snapshot) {
        freeing.incrementAndGet();
        try {
            if (held.remove(snapshot)) {
                free.accept(snapshot.content());
            }
        } finally {
            freeing.decrementAndGet();
            synchronized (held) {
                held.notifyAll();
            }
        }
    }

    /** The position of the newest commit in the log. */
    public LogMark applied() {
        return newest.applied();
    }

    public S newest() {
        return newest.content();
    }

    /** All that are not freed. */
    public Stream<S> held() {
        return held.stream().map(HeldSnapshot::content);
    }

    /** Replaces the newest snapshot, which new views show. Called between two commits. */
    public void publish(LogMark applied, S next) {
        HeldSnapshot<S> before = newest;
        newest = hold(applied, next);
        before.release();
    }

    /** Returns the newest snapshot, held for the caller, who releases it. @throws EngineClosedException if the session closes */
    public HeldSnapshot<S> acquire() {
        while (true) {
            if (closing) {
                throw new EngineClosedException();
            }
            HeldSnapshot<S> snapshot = newest;
            if (snapshot.acquire()) {
                return snapshot;
            }
        }
    }

    /** Refuses new views, and waits at most this long until all are closed. */
    void awaitFreed(Duration most) {
        long beganNanos = System.nanoTime();
        closing = true;
        newest.release();
        synchronized (held) {
            try {
                long leftNanos = most.toNanos();
                while ((!held.isEmpty() || freeing.get() > 0) && leftNanos > 0) {
                    TimeUnit.NANOSECONDS.timedWait(held, leftNanos);
                    leftNanos = most.toNanos() - (System.nanoTime() - beganNanos);
                }
            } catch (InterruptedException stop) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Frees snapshots that views still hold. Called when the session is closed: its views refuse reads, but one that has begun may still go on. */
    public void freeAll() {
        held.forEach(this::free);
    }
}
