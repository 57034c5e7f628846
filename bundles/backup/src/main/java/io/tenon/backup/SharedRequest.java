package io.tenon.backup;

import io.tenon.backup.archive.FailureText;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Work that operators ask a thread to do. All who ask before it begins share one run, so requests do not queue up. Thread-safe. */
final class SharedRequest<T> {
    /** Guarded by this object. */
    private Optional<CompletableFuture<T>> waiting = Optional.empty();
    private boolean isClosed;

    /** The work. */
    @FunctionalInterface
    interface Work<T> {
        T run() throws IOException, InterruptedException;
    }

    synchronized CompletionStage<T> ask() {
        if (isClosed) {
            return CompletableFuture.failedStage(stopped());
        }
        if (waiting.isEmpty()) {
            waiting = Optional.of(new CompletableFuture<>());
        }
        return waiting.get().minimalCompletionStage();
    }

    synchronized boolean isAsked() {
        return waiting.isPresent();
    }

    /** The work begins; the caller completes the result. Empty if it was not asked for. */
    synchronized Optional<CompletableFuture<T>> take() {
        Optional<CompletableFuture<T>> taken = waiting;
        waiting = Optional.empty();
        return taken;
    }

    /** Runs the work if it was asked for. A failure goes to the callers. */
    void serve(Work<T> work) throws InterruptedException {
        Optional<CompletableFuture<T>> answer = take();
        if (answer.isEmpty()) {
            return;
        }
        try {
            answer.get().complete(work.run());
        } catch (IOException | RuntimeException failure) {
            answer.get().completeExceptionally(new IOException(FailureText.of(failure), failure));
        } finally {
            answer.get().completeExceptionally(stopped());
        }
    }

    /** Fails the waiting callers, and all later ones. */
    void close() {
        synchronized (this) {
            isClosed = true;
        }
        take().ifPresent(answer -> answer.completeExceptionally(stopped()));
    }

    private static IOException stopped() {
        return new IOException("the bundle backup has stopped");
    }
}
