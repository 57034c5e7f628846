package io.tenon.spi.storage.session;

import io.tenon.api.consensus.LogMark;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * The store at one commit, with the number of its holders: the session, while it is the newest, and its views. Thread-safe.
 *
 * @param <S> what the engine keeps of a commit
 */
public final class HeldSnapshot<S> {
    private final LogMark applied;
    private final S content;
    private final Consumer<HeldSnapshot<S>> onReleased;
    /** 0 is final. */
    private final AtomicInteger holders = new AtomicInteger(1);

    HeldSnapshot(LogMark applied, S content, Consumer<HeldSnapshot<S>> onReleased) {
        this.applied = applied;
        this.content = content;
        this.onReleased = onReleased;
    }

    /** The position of the commit in the log. */
    public LogMark applied() {
        return applied;
    }

    public S content() {
        return content;
    }

    /** Adds a holder. False if the last one has released it. */
    public boolean acquire() {
        return holders.getAndUpdate(now -> now > 0 ? now + 1 : now) > 0;
    }

    /** Removes a holder. */
    public void release() {
        if (holders.decrementAndGet() == 0) {
            onReleased.accept(this);
        }
    }
}
