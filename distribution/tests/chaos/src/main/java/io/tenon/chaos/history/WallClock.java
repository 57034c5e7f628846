package io.tenon.chaos.history;

import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;

/** Times in the form of members' logs. */
public final class WallClock {

    private WallClock() {
    }

    /** Time of day of a moment of {@link System#nanoTime}, in UTC. */
    public static String at(long nanos) {
        return LocalTime.now(ZoneOffset.UTC).minusNanos(System.nanoTime() - nanos).truncatedTo(ChronoUnit.MILLIS).toString();
    }

    public static String now() {
        return at(System.nanoTime());
    }
}
