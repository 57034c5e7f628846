package io.tenon.shell.command;

import io.tenon.api.CallContext;
import io.tenon.api.Reply;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** The answer of a slot, which a command may wait for: commands have threads of their own. */
record ReplyFuture<T>(CompletableFuture<T> answer) {
    /** Calls are made as the node itself: users of the shell have all permissions. */
    static final CallContext OPERATOR = new CallContext(Runnable::run, "");
    /** Longer than any request of a client may take with default flags. */
    private static final long PATIENCE_SECONDS = 15;

    /** Sends the request and does not wait for the answer. */
    static <T> ReplyFuture<T> begin(Consumer<Reply<T>> question) {
        var answer = new CompletableFuture<T>();
        question.accept(Reply.of(answer::complete, refusal -> answer.completeExceptionally(refusal.asException())));
        return new ReplyFuture<>(answer);
    }

    /** Sends the request and waits for the answer. */
    static <T> T of(Consumer<Reply<T>> question) throws InterruptedException {
        return begin(question).await();
    }

    /** @throws io.tenon.api.RefusedException if the request was refused */
    T await() throws InterruptedException {
        return await(PATIENCE_SECONDS);
    }

    /** As {@link #await()}, for work that may take longer than a request. */
    T await(long seconds) throws InterruptedException {
        try {
            return answer.get(seconds, TimeUnit.SECONDS);
        } catch (ExecutionException refused) {
            throw refused.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(refused.getCause());
        } catch (TimeoutException late) {
            throw new IllegalStateException("the node did not answer within " + seconds + " s", late);
        }
    }
}
