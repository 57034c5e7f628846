package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.tenon.harness.BackgroundLoad;
import io.tenon.servers.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A load that dropped the failures of its clients would let every test that uses it pass. */
class BackgroundLoadTest {
    private final BackgroundLoad load = new BackgroundLoad();
    private final AtomicInteger steps = new AtomicInteger();

    @Test
    void exceptionEndsItsClientAndFailsTheClose() {
        load.repeat("writer", () -> {
            if (steps.incrementAndGet() == 3) {
                throw new IOException("refused");
            }
        });
        Await.until("the failure", load::hasFailed);
        assertEquals("writer: java.io.IOException: refused", assertThrows(AssertionError.class, load::close).getMessage());
        assertEquals(3, steps.get());
    }

    @Test
    void closeWaitsForTheLastStepAndReportsItsFailure() throws InterruptedException {
        Thread closing = Thread.currentThread();
        CountDownLatch begun = new CountDownLatch(1);
        load.repeat("reader", () -> {
            begun.countDown();
            Await.until("the close", () -> steps.get() == 1 && closing.getState() != Thread.State.RUNNABLE);
            fail("stale read");
        });
        begun.await();
        steps.set(1);
        assertTrue(assertThrows(AssertionError.class, load::close).getMessage().contains("stale read"));
    }

    @Test
    void closeEndsAPause() {
        load.repeat("writer", Duration.ofDays(1), steps::incrementAndGet);
        Await.until("the first step", () -> steps.get() == 1);
        load.close();
        assertEquals(1, steps.get());
    }
}
