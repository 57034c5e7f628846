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

    /** Sends the request and does not wait for the answer. */
    public static <T> ReplyFuture<T> begin(Consumer<Reply<T>> question) {
        var answer = new CompletableFuture<T>();
        question.accept(Reply.of(answer::complete, refusal -> answer.completeExceptionally(refusal.asException())));
        return new ReplyFuture<>(answer);
    }

    /** Sends the request and waits for the answer, as {@link #await()} does. */
    public static <T> T of(Consumer<Reply<T>> question) throws InterruptedException {
        return begin(question).await();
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
