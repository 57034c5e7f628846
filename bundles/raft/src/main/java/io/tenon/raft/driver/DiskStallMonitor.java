package io.tenon.raft.driver;

import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.raft.core.Input;
import io.tenon.raft.core.RaftCore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the leadership of a member whose disk is blocked: its heartbeats would keep the others following, although it commits nothing. When the log
 * was not written for an election timeout, the leader transfers leadership to the voter that has most of the log; if that has not happened one election
 * timeout later, it steps down. Without another live voter it waits for its disk. Called on the raft loop, at every tick.
 */
final class DiskStallMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(DiskStallMonitor.class);
    /** Less than the request timeout, so that a member whose writes time out is reported. */
    private static final int STALLED_ELECTIONS = 5;

    private final RaftCore core;
    private final OutboxWriter writer;
    private final int patienceTicks;
    private Object waitedFor = this;
    /** Written by the raft loop. */
    private volatile int ticks;
    /** At how many ticks it acts next. */
    private int dueTicks;
    private boolean handedOver;

    /** @param patienceTicks an election timeout */
    DiskStallMonitor(RaftCore core, OutboxWriter writer, int patienceTicks) {
        this.core = core;
        this.writer = writer;
        this.patienceTicks = patienceTicks;
    }

    void tick() {
        Object oldest = writer.oldestInFlight().orElse(this);
        // A different store than at the last tick: the disk works.
        if (oldest == this || oldest != waitedFor) {
            ticks = 0;
            dueTicks = patienceTicks;
            handedOver = false;
        } else {
            ticks++;
        }
        waitedFor = oldest;
        if (ticks >= dueTicks && core.status().isLeader()) {
            giveUpLeading();
        }
    }

    /** Thread-safe. */
    boolean isStalled() {
        return ticks >= (long) STALLED_ELECTIONS * patienceTicks;
    }

    private void giveUpLeading() {
        ConsensusStatus status = core.status();
        long successor = mostAdvanced(status.id());
        if (successor == 0) {
            // No other voter could lead, or a new span of CheckQuorum has begun with this tick, and none was heard of in it yet. The next tick tells.
            return;
        }
        dueTicks = ticks + patienceTicks;
        if (handedOver) {
            LOG.warn("stepped down: the log was not written for {} ticks member={} term={}", ticks, Long.toHexString(status.id()), status.term());
            core.step(new Input.StepDown());
        } else {
            handedOver = true;
            LOG.warn("leadership is handed over: the log was not written for {} ticks member={} term={} to={}", ticks,
                    Long.toHexString(status.id()), status.term(), Long.toHexString(successor));
            core.step(new Input.TransferLeader(successor));
        }
    }

    /** The other voter that has acknowledged most, 0 if none was heard of lately. */
    private long mostAdvanced(long self) {
        long[] best = new long[2];
        core.progress().forEachBut(self, (id, progress) -> {
            if (core.configuration().isVoter(id) && progress.isRecentlyActive() && progress.match() > best[1]) {
                best[0] = id;
                best[1] = progress.match();
            }
        });
        return best[0];
    }
}
