package io.tenon.backup.rules;

import java.time.Duration;
import java.time.Instant;

/**
 * A reading of both clocks. Delays and ages use the monotonic one.
 *
 * @param wall may be wrong by any amount, and may jump
 */
public record Moment(Instant wall, long nanos) {

    Duration since(Moment earlier) {
        return Duration.ofNanos(nanos - earlier.nanos);
    }

    boolean hasPassed(Duration time, Moment earlier) {
        return since(earlier).compareTo(time) >= 0;
    }

    Moment minus(Duration time) {
        return new Moment(wall.minus(time), nanos - time.toNanos());
    }
}
