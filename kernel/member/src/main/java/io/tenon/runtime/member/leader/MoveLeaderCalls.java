package io.tenon.runtime.member.leader;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.wire.etcdserverpb.MoveLeaderResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Calls that wait until the chosen voter leads. Consensus silently gives up a transfer after an election timeout. etcd then waits until the client
 * cancels; here the wait ends with the request timeout. Called on the apply loop.
 */
public final class MoveLeaderCalls {
    static final Refusal TOOK_TOO_LONG = Refusal.unknown("etcdserver: request timed out, leader transfer took too long");

    /** Calls that may wait at once. */
    private static final int MOST_WAITING = 256;

    private final Supplier<Optional<Consensus>> consensus;
    private final LongSupplier clockNanos;
    private final long timeoutNanos;
    private final List<Waiting> waiting = new ArrayList<>();
    /** Targets for which a transfer was requested since the last tick: another request would only fill the inbox of consensus. */
    private final Set<Long> asked = new HashSet<>();

    private record Waiting(long target, long deadlineNanos, Reply<MoveLeaderResponse> reply) {
    }

    public MoveLeaderCalls(Supplier<Optional<Consensus>> consensus, LongSupplier clockNanos, long timeoutNanos) {
        this.consensus = consensus;
        this.clockNanos = clockNanos;
        this.timeoutNanos = timeoutNanos;
    }

    public void move(long target, List<ClusterMember> members, Reply<MoveLeaderResponse> reply) {
        Optional<Consensus> now = consensus.get();
        Optional<ConsensusStatus> status = now.map(Consensus::status);
        if (status.filter(ConsensusStatus::isLeader).isEmpty()) {
            reply.refuse(Refusals.NOT_LEADER);
        } else if (members.stream().noneMatch(member -> member.id() == target && !member.learner())) {
            reply.refuse(Refusals.BAD_LEADER_TRANSFEREE);
        } else if (waiting.size() >= MOST_WAITING) {
            reply.refuse(Refusals.TOO_MANY_REQUESTS);
        } else if (target == status.get().id()) {
            reply.accept(MoveLeaderResponse.getDefaultInstance());
        } else {
            if (asked.add(target)) {
                now.orElseThrow().transferLeadership(target);
            }
            waiting.add(new Waiting(target, clockNanos.getAsLong() + timeoutNanos, reply));
        }
    }

    /** Called at every tick, about once a heartbeat. */
    public void tick(long nowNanos) {
        asked.clear();
        if (waiting.isEmpty()) {
            return;
        }
        long leader = consensus.get().map(Consensus::status).map(ConsensusStatus::leader).orElse(0L);
        waiting.removeIf(transfer -> isOver(transfer, leader, nowNanos));
    }

    private static boolean isOver(Waiting transfer, long leader, long nowNanos) {
        if (transfer.target == leader) {
            transfer.reply.accept(MoveLeaderResponse.getDefaultInstance());
        } else if (nowNanos - transfer.deadlineNanos >= 0) {
            transfer.reply.refuse(TOOK_TOO_LONG);
        } else {
            return false;
        }
        return true;
    }

    /** Called by the thread that stopped the loop. */
    public void end() {
        waiting.forEach(transfer -> transfer.reply.refuse(Refusals.SERVER_STOPPED));
        waiting.clear();
    }
}
