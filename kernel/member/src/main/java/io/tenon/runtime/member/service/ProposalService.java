package io.tenon.runtime.member.service;

import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.Reconfiguration;
import io.tenon.api.consensus.ConfChange;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.LeaderView;
import io.tenon.api.proposal.Precondition;
import io.tenon.api.proposal.Proposals;
import io.tenon.api.proposal.SlowRequest;
import io.tenon.api.proposal.SlowRequests;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.proposal.SlowRequestRecorder;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The proposal slot: refers to the running node, and refuses before there is one. */
public final class ProposalService implements Proposals, LeaderView, Reconfiguration, SlowRequests {
    private volatile Optional<NodeParts> node = Optional.empty();

    /** The node that is running; empty before and after. Thread-safe. */
    public void node(Optional<NodeParts> now) {
        node = now;
    }

    @Override
    public <T> void propose(InternalRaftRequest request, Reply<T> reply) {
        propose(request, Precondition.NONE, reply);
    }

    @Override
    @SuppressWarnings("unchecked") // The answer's type follows from the request's body: the contract of Proposals.
    public <T> void propose(InternalRaftRequest request, Precondition precondition, Reply<T> reply) {
        node.ifPresentOrElse(now -> now.applyLoop().precheck().propose(request, precondition, (Reply<Object>) reply),
                () -> reply.refuse(Refusals.SERVER_STOPPED));
    }

    @Override
    @SuppressWarnings("unchecked") // As above.
    public <T> void proposeWhileLeading(InternalRaftRequest request, Reply<T> reply) {
        Optional<NodeParts> now = node;
        OptionalLong term = now.map(parts -> parts.applyLoop().ledTerm()).orElse(OptionalLong.empty());
        if (term.isPresent()) {
            now.get().pipeline().propose(request, term, (Reply<Object>) reply);
        } else {
            reply.refuse(Refusals.NOT_LEADER);
        }
    }

    @Override
    public void awaitLinearizable(Reply<Long> reply) {
        node.ifPresentOrElse(now -> now.applyLoop().awaitLinearizable(reply), () -> reply.refuse(Refusals.SERVER_STOPPED));
    }

    @Override
    public void confirmLeadership(Reply<Long> reply) {
        node.ifPresentOrElse(now -> now.applyLoop().reads().askReserved(now.consensus().get(), reply), () -> reply.refuse(Refusals.SERVER_STOPPED));
    }

    @Override
    public boolean isCurrent() {
        Optional<NodeParts> now = node;
        return now.isPresent() && now.get().applyLoop().isCurrent();
    }

    @Override
    public boolean onApplyLoop(Runnable work) {
        return node.map(now -> now.applyLoop().run(work)).orElse(false);
    }

    @Override
    public ResponseHeader header(long revision) {
        return parts().headers().of(revision);
    }

    @Override
    public long leader() {
        return status().map(ConsensusStatus::leader).orElse(0L);
    }

    @Override
    public long nextId() {
        return parts().pipeline().nextId();
    }

    @Override
    public boolean hasLeader() {
        return leader() != 0;
    }

    @Override
    public boolean isLearner() {
        return status().map(ConsensusStatus::learner).orElse(false);
    }

    @Override
    public void change(ConfChange.Step step, String context, Reply<List<ClusterMember>> reply) {
        node.ifPresentOrElse(now -> now.pipeline().changes().propose(step, context, reply), () -> reply.refuse(Refusals.SERVER_STOPPED));
    }

    @Override
    public void change(ConfChange.Step step, String context, Precondition precondition, Reply<List<ClusterMember>> reply) {
        node.ifPresentOrElse(now -> now.pipeline().changes().propose(step, context, precondition, reply), () -> reply.refuse(Refusals.SERVER_STOPPED));
    }

    @Override
    public void progress(Reply<LeaderProgress> reply) {
        Optional<Consensus> now = node.flatMap(parts -> parts.consensus().get());
        if (now.isEmpty()) {
            reply.refuse(Refusals.SERVER_STOPPED);
            return;
        }
        now.get().progress(members -> {
            if (members.isEmpty()) {
                reply.refuse(Refusals.NOT_LEADER);
            } else {
                reply.accept(new LeaderProgress(now.get().status().commit(), members));
            }
        });
    }

    @Override
    public void transferLeadership(long target) {
        node.flatMap(parts -> parts.consensus().get()).ifPresent(consensus -> consensus.transferLeadership(target));
    }

    @Override
    public List<SlowRequest> slowest() {
        return node.map(now -> now.pipeline().slow().slowest(now.host().nowNanos(), Instant.now())).orElse(List.of());
    }

    @Override
    public Duration window() {
        return SlowRequestRecorder.window();
    }

    @Override
    public void forget() {
        node.ifPresent(now -> now.pipeline().slow().forget());
    }

    private Optional<ConsensusStatus> status() {
        return node.flatMap(now -> now.consensus().get()).map(Consensus::status);
    }

    private NodeParts parts() {
        return node.orElseThrow(Refusals.SERVER_STOPPED::asException);
    }
}
