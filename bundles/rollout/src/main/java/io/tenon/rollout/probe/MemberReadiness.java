package io.tenon.rollout.probe;

import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.Stall;
import io.tenon.api.maintenance.LocalHealth;
import io.tenon.api.status.NodeStatus;
import io.tenon.api.status.StatusBoard;
import io.tenon.api.swap.EngineSwaps;
import io.tenon.wire.etcdserverpb.AlarmMember;
import io.tenon.wire.etcdserverpb.AlarmType;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Tells why a member is not ready for a change. Thread-safe; never blocks. */
record MemberReadiness(StatusBoard status, LocalHealth health, EngineSwaps swaps, NodeConfig config, BooleanSupplier serves) {
    /** From this gap on, the member refuses writes, as etcd does. */
    static final long MAX_UNAPPLIED_ENTRIES = 5000;

    /** An alarm or another problem is no obstacle, because a rollout may be its remedy. */
    Optional<String> obstacle() {
        return status.lacks().stream().findFirst().map(lack -> "it lacks " + lack.missing())
                .or(() -> serves.getAsBoolean() ? Optional.empty() : Optional.of("it does not serve clients yet"))
                .or(() -> health.stalls().stream().findFirst().map(Stall::cause).map(Stall.Cause::text))
                .or(this::lag)
                .or(() -> swaps.progress().filter(swap -> swap.phase().isUnderWay()).map(swap -> "it swaps its storage engine to " + swap.to()));
    }

    /** The alarm NOSPACE that this member has raised. */
    Optional<AlarmMember> ownNoSpace() {
        long self = status.read().running().map(running -> running.identity().memberId()).orElse(0L);
        return health.activeAlarms().stream().filter(alarm -> alarm.getAlarm() == AlarmType.NOSPACE && alarm.getMemberID() == self).findFirst();
    }

    /** Negative if the store exceeds its quota. */
    long freeQuotaBytes() {
        return config.storage().quotaBytes() - status.read().running().map(running -> running.storage().inUseBytes()).orElse(0L);
    }

    boolean isLearner() {
        return status.read().running().flatMap(NodeStatus.Running::consensus).filter(ConsensusStatus::learner).isPresent();
    }

    /** 0 while the member does not run. */
    long revision() {
        return status.read().running().map(NodeStatus.Running::revision).orElse(0L);
    }

    /** 0 while no consensus runs. */
    long term() {
        return status.read().running().flatMap(NodeStatus.Running::consensus).map(ConsensusStatus::term).orElse(0L);
    }

    /** The texts have no numbers, so that the member's report does not change with each entry. */
    private Optional<String> lag() {
        Optional<NodeStatus.Running> running = status.read().running();
        Optional<ConsensusStatus> consensus = running.flatMap(NodeStatus.Running::consensus);
        if (consensus.isEmpty() || consensus.get().leader() == 0) {
            return Optional.of("it lacks a leader");
        }
        return consensus.get().commit() - running.get().appliedIndex() > MAX_UNAPPLIED_ENTRIES
                ? Optional.of("it is more than " + MAX_UNAPPLIED_ENTRIES + " entries behind") : Optional.empty();
    }
}
