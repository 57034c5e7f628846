package io.tenon.raft.driver;

import io.tenon.api.consensus.ConsensusStatus;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns again and again while this member knows no leader. It counts ticks, which are lost while the process is paused. Called on the raft loop. */
final class NoLeaderWarning {
    private static final Logger LOG = LoggerFactory.getLogger(NoLeaderWarning.class);
    /** Longer than the members of a new cluster need to start. */
    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(15);
    /** Longer than an election with split votes. */
    private static final int MIN_ELECTIONS = 5;
    private static final Duration INTERVAL = Duration.ofMinutes(1);

    private final Duration tickInterval;
    private final long firstTicks;
    private final long intervalTicks;
    private long ticksWithoutLeader;

    NoLeaderWarning(Duration tickInterval, int electionTicks) {
        this.tickInterval = tickInterval;
        firstTicks = Math.max(FIRST_TIMEOUT.dividedBy(tickInterval), (long) MIN_ELECTIONS * electionTicks);
        intervalTicks = Math.max(1, INTERVAL.dividedBy(tickInterval));
    }

    void tick(ConsensusStatus status) {
        if (status.leader() != 0) {
            if (ticksWithoutLeader >= firstTicks) {
                LOG.info("this member has a leader again member={} term={} leader={} after-seconds={}", Long.toHexString(status.id()), status.term(),
                        Long.toHexString(status.leader()), seconds());
            }
            ticksWithoutLeader = 0;
        } else if (++ticksWithoutLeader >= firstTicks && (ticksWithoutLeader - firstTicks) % intervalTicks == 0) {
            LOG.warn("this member has no leader member={} term={} for-seconds={} hint=\"a quorum of the voters has to run and reach one another\"",
                    Long.toHexString(status.id()), status.term(), seconds());
        }
    }

    private long seconds() {
        return tickInterval.multipliedBy(ticksWithoutLeader).toSeconds();
    }
}
