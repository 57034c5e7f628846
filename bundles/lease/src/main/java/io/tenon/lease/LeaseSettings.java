package io.tenon.lease;

import io.tenon.api.config.NodeConfig;
import io.tenon.api.loop.ExpiryClock;
import java.time.Duration;

/**
 * The settings of all leases, from the configuration.
 *
 * @param minTtlSeconds           a shorter lease is granted this long: an election must fit into it
 * @param electionNanos           every lease is extended by this when another member becomes leader
 * @param checkpointIntervalNanos how often the remaining time of a long lease is logged; {@link #NO_CHECKPOINTS} for never
 * @param checkpointPersist       whether checkpoints survive a restart in clusters older than 3.6, too
 * @param clock                   all times of the {@link Lessor} are of this clock; those of calls and ticks are of the loops'
 */
record LeaseSettings(long minTtlSeconds, long electionNanos, long checkpointIntervalNanos, boolean checkpointPersist, ExpiryClock clock) {
    /** etcd's limit; in nanoseconds it just fits into a long. */
    static final long MAX_TTL_SECONDS = 9_000_000_000L;
    static final long NO_CHECKPOINTS = Long.MAX_VALUE;
    static final long SECOND_NANOS = 1_000_000_000L;

    LeaseSettings(long minTtlSeconds, long electionNanos, long checkpointIntervalNanos, boolean checkpointPersist) {
        this(minTtlSeconds, electionNanos, checkpointIntervalNanos, checkpointPersist, ExpiryClock.REAL);
    }

    static LeaseSettings of(NodeConfig config) {
        return of(config, ExpiryClock.REAL);
    }

    static LeaseSettings of(NodeConfig config, ExpiryClock clock) {
        Duration shortest = Duration.ofMillis(config.timing().heartbeat().toMillis() * (3L * config.timing().electionTicks() / 2));
        long minTtlSeconds = Math.ceilDiv(shortest.toNanos(), SECOND_NANOS);
        NodeConfig.LeaseOptions options = config.leases();
        return new LeaseSettings(Math.max(1, minTtlSeconds), config.timing().election().toNanos(),
                options.checkpoint() ? options.checkpointInterval().toNanos() : NO_CHECKPOINTS, options.checkpointPersist(), clock);
    }

    boolean checkpoints() {
        return checkpointIntervalNanos != NO_CHECKPOINTS;
    }
}
