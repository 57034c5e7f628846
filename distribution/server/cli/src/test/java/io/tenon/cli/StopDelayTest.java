package io.tenon.cli;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StopDelayTest {
    private final StopDelay delay = new StopDelay(Duration.ofHours(1));

    private CompletableFuture<Void> signal() {
        return CompletableFuture.runAsync(delay::await, Thread.ofPlatform().daemon()::start);
    }

    /** Adds a guard, and returns its answer when it has been asked. */
    private CompletableFuture<CompletableFuture<Void>> addGuard() {
        CompletableFuture<CompletableFuture<Void>> asked = new CompletableFuture<>();
        delay.add(_ -> {
            CompletableFuture<Void> answer = new CompletableFuture<>();
            asked.complete(answer);
            return answer;
        });
        return asked;
    }

    @Test
    void nodeWithoutGuardStopsAtOnce() {
        signal().join();
    }

    @Test
    void nextVersionOfTheGuardIsAskedAgain() {
        var first = addGuard();
        CompletableFuture<Void> stop = signal();
        first.join();
        delay.remove();
        first.join().cancel(false);
        CompletableFuture<Void> answer = addGuard().join();
        assertFalse(stop.isDone());
        answer.complete(null);
        stop.join();
    }

    @Test
    void guardThatDoesNotComeBackIsGivenUp() {
        StopDelay brief = new StopDelay(Duration.ofMillis(10));
        brief.add(_ -> new CompletableFuture<>());
        brief.remove();
        brief.await();
    }

    @Test
    void endOfTheDelayIsToldToTheGuard() {
        var asked = addGuard();
        CompletableFuture<Void> stop = signal();
        asked.join();
        delay.end();
        stop.join();
        assertTrue(asked.join().isDone());
    }
}
