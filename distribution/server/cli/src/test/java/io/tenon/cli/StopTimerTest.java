package io.tenon.cli;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class StopTimerTest {
    private static final Duration LIMIT = Duration.ofNanos(10);
    private static final long BEGUN_NANOS = 100;

    private long nowNanos;
    private final StopTimer timer = new StopTimer(() -> nowNanos);

    private void assertExpiresAt(long nanos) {
        nowNanos = nanos - 1;
        assertFalse(timer.isExpired(BEGUN_NANOS, LIMIT));
        nowNanos = nanos;
        assertTrue(timer.isExpired(BEGUN_NANOS, LIMIT));
    }

    @Test
    void limitBeginsWithStop() {
        assertExpiresAt(110);
    }

    @Test
    void limitBeginsAfterLatestDelay() {
        nowNanos = BEGUN_NANOS;
        timer.postpone(Duration.ofNanos(70));
        assertExpiresAt(180);
        nowNanos = 120;
        timer.postpone(Duration.ZERO);
        assertExpiresAt(130);
    }
}
