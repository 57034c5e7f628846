package io.tenon.chaos.soak;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The settings of a run, and the timers that follow from its duration.
 *
 * @param round       the minimum time from the start of one round to the next
 * @param perRound    the maximum number of events in a round
 * @param delay       of each packet between members
 * @param upgradeFrom the installation with which the members begin
 */
record SoakPlan(Duration duration, Duration round, List<SoakEvent> events, int perRound, long seed, Duration delay, Optional<Path> upgradeFrom) {
    /** In a shorter run, caches and logs are still filling, and timers have not fired often. */
    static final Duration MIN_JUDGED_DURATION = Duration.ofHours(1);
    static final int MIN_TIMER_EFFECTS = 10;

    /** The time after which tokens expire and certificates are renewed, and between bases, verifications and compactions. */
    Duration period() {
        return Duration.ofSeconds(Math.clamp(duration.toSeconds() / 40, 60, 180));
    }

    /** For how long the backup and the recycle bin keep data. It covers the longest round. */
    Duration retention() {
        return round.plusMinutes(4);
    }

    /** A duration as the flags of Tenon and Kubernetes take it. */
    static String flag(Duration time) {
        return time.toSeconds() + "s";
    }
}
