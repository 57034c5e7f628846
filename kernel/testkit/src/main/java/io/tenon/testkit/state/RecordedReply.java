package io.tenon.testkit.state;

import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** Keeps the one answer, and fails when there is a second. */
public final class RecordedReply<T> implements Reply<T> {
    private static final Duration DEADLINE = Duration.ofSeconds(30);
    private final CompletableFuture<Outcome<T>> outcome = new CompletableFuture<>();
    private volatile boolean cancelled;

    /** @param answer has no meaning beside a refusal */
    private record Outcome<T>(T answer, Optional<Refusal> refusal) {
    }

    /** The reply of a call. */
    public static <T> RecordedReply<T> of(Consumer<RecordedReply<T>> call) {
        RecordedReply<T> reply = new RecordedReply<>();
        call.accept(reply);
        return reply;
    }

    @Override
    public void accept(T answer) {
        end(new Outcome<>(answer, Optional.empty()));
    }

    @Override
    public void refuse(Refusal refusal) {
        end(new Outcome<>(null, Optional.of(refusal)));
    }

    /** The caller gives up. */
    public void cancel() {
        cancelled = true;
    }

    @Override
    public boolean isWanted() {
        return !cancelled;
    }

    private void end(Outcome<T> now) {
        if (!outcome.complete(now)) {
            throw new IllegalStateException("answered twice, then with " + now);
        }
    }

    public boolean done() {
        return outcome.isDone();
    }

    /** The answer; waits for another thread to give it. */
    public T answer() {
        Outcome<T> now = awaited();
        now.refusal.ifPresent(refusal -> {
            throw new AssertionError("refused: " + refusal);
        });
        return now.answer;
    }

    /** The refusal; waits for another thread to give it. */
    public Refusal refusal() {
        Outcome<T> now = awaited();
        return now.refusal.orElseThrow(() -> new AssertionError("not refused but answered: " + now.answer));
    }

    private Outcome<T> awaited() {
        try {
            return outcome.get(DEADLINE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new AssertionError("no answer within " + DEADLINE, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }
}
