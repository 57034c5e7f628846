package io.tenon.api;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * The answer of a slot, for a thread that may block. Never wait for one on a loop.
 *
 * @param answer fails with a {@link RefusedException} if the request is refused
 */
public record ReplyFuture<T>(CompletableFuture<T> answer) {
    /** Longer than any request of a client may take with default flags. */
    private static final long PATIENCE_SECONDS = 15;

    /** Sends the request and does not wait for the answer. A caller that gives up cancels {@link #answer}, so that the request is not attempted again. */
    public static <T> ReplyFuture<T> begin(Consumer<Reply<T>> question) {
        var answer = new CompletableFuture<T>();
        question.accept(Reply.<T>of(answer::complete, refusal -> answer.completeExceptionally(refusal.asException())).wantedWhile(() -> !answer.isDone()));
        return new ReplyFuture<>(answer);
    }

    /** Sends the request and waits for the answer, as {@link #await()} does. The request is not attempted again after a timeout or an interrupt. */
    public static <T> T of(Consumer<Reply<T>> question) throws InterruptedException {
        ReplyFuture<T> reply = begin(question);
        try {
            return reply.await();
        } finally {
            reply.answer.cancel(false);
        }
    }

    /**
     * Waits for the answer.
     *
     * @throws RefusedException     the request was refused
     * @throws NodeTimeoutException there was no answer in time
     */
    public T await() throws InterruptedException {
        return await(PATIENCE_SECONDS);
    }

    /** As {@link #await()}, for work that may take longer than a request. */
    public T await(long seconds) throws InterruptedException {
        try {
            return answer.get(seconds, TimeUnit.SECONDS);
        } catch (ExecutionException refused) {
            throw refused.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(refused.getCause());
        } catch (TimeoutException late) {
            throw new NodeTimeoutException("the node did not answer within " + seconds + " s", late);
        }
    }
}
