package io.tenon.spi.storage.session;

import io.tenon.spi.storage.EngineClosedException;
import io.tenon.spi.storage.EngineException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;

/**
 * Decides who may use an open store. One thread at a time writes: the engine's loop, and at a swap or at the end another one. None writes after a write has
 * failed: what the session knows and what the disk has may differ then. Readers end with the session. Thread-safe.
 */
public final class SessionGuard {
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(5);

    private final Path folder;
    private final UnaryOperator<Throwable> translation;
    private final ReentrantLock writing = new ReentrantLock();
    private Optional<EngineException> failure = Optional.empty();
    private volatile boolean closed;

    /** A piece of work on the store. */
    @FunctionalInterface
    public interface Work {
        void run() throws Exception;
    }

    /** @param translation converts exceptions of the engine's library for {@link StoreErrors#of}, and returns all others as they are */
    public SessionGuard(Path folder, UnaryOperator<Throwable> translation) {
        this.folder = folder;
        this.translation = translation;
    }

    /** @throws EngineClosedException if the session is closed. A reader calls it after a read, too: the bytes may belong to a later state */
    public void checkOpen() {
        if (closed) {
            throw new EngineClosedException();
        }
    }

    /**
     * Runs work that changes the store. If it fails, the store takes no more writes. May be called within other work.
     *
     * @param what the work in messages, after "cannot": "commit to", "flush"
     * @throws EngineException as {@link StoreErrors#of} says, or if a write has failed before
     */
    public void write(String what, Work work) throws EngineException {
        attempt(what, () -> {
            try {
                work.run();
            } catch (Exception | Error thrown) {
                failure = Optional.of(StoreErrors.failed(what, folder, thrown));
                throw thrown;
            }
        });
    }

    /** As {@link #write}, for work that leaves the store as it was if it fails: writing continues. */
    public void attempt(String what, Work work) throws EngineException {
        writing.lock();
        try {
            checkOpen();
            if (failure.isPresent()) {
                throw new EngineException("the store takes no more writes since: " + failure.get().getMessage(), failure.get());
            }
            run(what, work);
        } finally {
            writing.unlock();
        }
    }

    private void run(String what, Work work) throws EngineException {
        try {
            work.run();
        } catch (Exception | Error thrown) {
            throw StoreErrors.of(what, folder, translation.apply(thrown));
        }
    }

    /** True if a write has failed. Called by the writer. */
    public boolean hasFailed() {
        return failure.isPresent();
    }

    /**
     * Closes the session, unless it is closed: refuses new views, waits some seconds for the open ones, and ends all reading. Writers wait meanwhile.
     *
     * @param files closes the store's files; called once, so it releases all of them even if it fails
     */
    public void close(HeldSnapshots<?> snapshots, Work files) throws EngineException {
        writing.lock();
        try {
            if (!closed) {
                snapshots.awaitFreed(CLOSE_WAIT);
                closed = true;
                run("close", files);
            }
        } finally {
            writing.unlock();
        }
    }
}
