package io.tenon.backup;

import io.tenon.backup.archive.BackupFile;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The time by which old files are removed. A clock that is days ahead for a while would make all of them old. Used by one thread. */
final class RetentionClock {
    private static final Duration SETTLING_TIME = Duration.ofHours(1);
    private static final Duration MAX_DRIFT = Duration.ofMinutes(1);

    private Optional<Instant> lastTime = Optional.empty();
    private long lastNanos;
    private long steadySinceNanos;

    /**
     * For an hour after a start or a jump, the time is at most that which the last but one base suggests. The last one may have been saved after the jump.
     *
     * @param bases oldest first
     */
    Instant trustedTime(Instant now, long nowNanos, List<BackupFile> bases, Duration baseEvery) {
        if (lastTime.filter(last -> Duration.between(last.plusNanos(nowNanos - lastNanos), now).abs().compareTo(MAX_DRIFT) <= 0).isEmpty()) {
            steadySinceNanos = nowNanos;
        }
        lastTime = Optional.of(now);
        lastNanos = nowNanos;
        if (bases.size() < 2 || nowNanos - steadySinceNanos >= SETTLING_TIME.toNanos()) {
            return now;
        }
        Instant latest = bases.get(bases.size() - 2).point().time().plus(baseEvery.multipliedBy(2)).plus(SETTLING_TIME);
        return now.isBefore(latest) ? now : latest;
    }
}
