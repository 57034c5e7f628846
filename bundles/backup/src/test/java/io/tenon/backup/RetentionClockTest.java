package io.tenon.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.backup.ChangeFeed.Position;
import io.tenon.backup.archive.BackupFile;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RetentionClockTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final Duration EVERY = Duration.ofHours(6);

    private final RetentionClock clock = new RetentionClock();

    private static BackupFile base(Instant time) {
        return BackupFile.draft(BackupFile.Kind.BASE, 1, new BackupFile.State(new Position(1, 1, 1, 0), time.toEpochMilli()), 1);
    }

    @Test
    void jumpIsTrustedOnlyAfterAnHour() {
        Instant jumped = START.plus(Duration.ofDays(400));
        assertEquals(START, clock.trustedTime(START, 0, List.of(base(START.minus(EVERY)), base(START)), EVERY));
        List<BackupFile> bases = List.of(base(START), base(jumped));
        long jumpNanos = TimeUnit.HOURS.toNanos(5);
        assertEquals(START.plus(Duration.ofHours(13)), clock.trustedTime(jumped, jumpNanos, bases, EVERY));
        assertEquals(jumped.plusSeconds(3_600), clock.trustedTime(jumped.plusSeconds(3_600), jumpNanos + TimeUnit.HOURS.toNanos(1), bases, EVERY));
    }
}
