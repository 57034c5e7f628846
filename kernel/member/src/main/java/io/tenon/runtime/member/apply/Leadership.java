package io.tenon.runtime.member.apply;

import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.metrics.MetricSink;
import java.util.OptionalLong;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The leader as the apply loop knows it, with the log and the metrics of its changes. Owned by the apply loop, except for the reports. */
final class Leadership {
    private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);

    private final LongAdder changes = new LongAdder();
    private volatile long sinceNanos;
    private long leader;
    private OptionalLong ledTerm = OptionalLong.empty();

    /** Returns true if the status names a new leader. */
    boolean follow(ConsensusStatus status, long nowNanos) {
        LOG.info("consensus status id={} role={} term={} leader={}", Long.toHexString(status.id()), status.role(), status.term(),
                Long.toHexString(status.leader()));
        logChange(status);
        ledTerm = status.isLeader() ? OptionalLong.of(status.term()) : OptionalLong.empty();
        boolean isNew = status.leader() != 0 && status.leader() != leader;
        if (isNew) {
            changes.increment();
            sinceNanos = nowNanos;
        }
        leader = status.leader();
        return isNew;
    }

    /** Logs a new or a lost leader in the words of etcd, which alerts search for. */
    private void logChange(ConsensusStatus status) {
        if (status.leader() == leader) {
            return;
        }
        String change = leader == 0 ? "elected leader " + Long.toHexString(status.leader())
                : status.leader() == 0 ? "lost leader " + Long.toHexString(leader)
                : "changed leader from " + Long.toHexString(leader) + " to " + Long.toHexString(status.leader());
        LOG.info("raft.node: {} {} at term {}", Long.toHexString(status.id()), change, status.term());
    }

    /** Consensus was closed, so this member does not lead. */
    void resign() {
        ledTerm = OptionalLong.empty();
    }

    /** The term in which this member leads; empty if it does not. */
    OptionalLong ledTerm() {
        return ledTerm;
    }

    void reportChanges(MetricSink sink) {
        sink.counter("etcd_server_leader_changes_seen_total", "Number of leader changes seen.", changes.sum());
    }

    void reportAge(MetricSink sink, long nowNanos) {
        sink.gauge("tenon_leader_seconds", "How long this member has known the present leader.", (nowNanos - sinceNanos) / 1e9);
    }
}
