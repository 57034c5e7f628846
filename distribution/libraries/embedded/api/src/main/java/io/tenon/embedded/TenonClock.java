package io.tenon.embedded;

import java.time.Duration;
import java.time.Instant;

/**
 * The time by which a cluster's leases, tokens and old revisions expire. It never goes back. Timeouts of requests, and the clocks of clients, are not affected:
 * a client sends no keep-alives in the time that {@link #advance} skips. Thread-safe.
 */
public final class TenonClock {
    private static final Duration LONGEST = Duration.ofDays(100 * 366);

    private final Tenon cluster;

    TenonClock(Tenon cluster) {
        this.cluster = cluster;
    }

    /**
     * Skips time. Returns when the leases that are due have been revoked in the order of their ends, a compaction that is due was made, and the events were
     * sent to all watchers; their clients get them a moment later. If no member reaches a majority, or its disks are too slow, the time passes and nothing
     * is revoked yet.
     *
     * @param time not negative; a cluster's clock goes 100 years between two resets
     */
    public void advance(Duration time) {
        if (time.isNegative() || time.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException("the clock goes forward, by 100 years at most, and not by " + time);
        }
        cluster.call("advance", time.toNanos());
    }

    /** From now on only {@link #advance} moves the clock. */
    public void pause() {
        cluster.call("pause");
    }

    /** From now on the clock also runs with real time. */
    public void resume() {
        cluster.call("resume");
    }

    /**
     * Reads the clock.
     *
     * @return the time of the cluster's start, and all that has passed or was skipped since
     */
    public Instant now() {
        return Instant.ofEpochMilli(Long.parseLong(cluster.call("now")));
    }
}
