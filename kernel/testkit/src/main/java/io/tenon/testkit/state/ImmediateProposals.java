package io.tenon.testkit.state;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.proposal.Precondition;
import io.tenon.api.proposal.Proposals;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A pipeline without a log: a proposal is applied and published before the call returns, and a linearizable read waits for nothing. Connect
 * it to a node after the machines that need it were made.
 */
public class ImmediateProposals implements Proposals {
    private final List<InternalRaftRequest> proposed = new ArrayList<>();
    private final List<Runnable> lost = new ArrayList<>();
    private boolean losing;
    private StateNode node;
    /** Ids of etcd may be negative, too. */
    private long lastId = Long.MIN_VALUE + 1000;
    private long leader = StateNode.MEMBER_ID;

    public final void connect(StateNode stateNode) {
        node = stateNode;
    }

    /** A view of all that was proposed so far. */
    public final List<InternalRaftRequest> proposed() {
        return Collections.unmodifiableList(proposed);
    }

    /** Applies a proposal to the connected node. */
    protected Object apply(StateNode to, InternalRaftRequest request) {
        return to.apply(request);
    }

    @Override
    public <T> void propose(InternalRaftRequest request, Reply<T> reply) {
        proposed.add(request);
        start(() -> answer(request, reply), reply);
    }

    @Override
    public <T> void propose(InternalRaftRequest request, Precondition precondition, Reply<T> reply) {
        if (losing) {
            lost.add(() -> precondition.check(() -> propose(request, reply), reply::refuse));
        } else {
            propose(request, reply);
        }
    }

    /** Runs calls whose proposals with a precondition are lost, as in a change of leader. Returns the work that makes their next attempts. */
    public final Runnable lose(Runnable calls) {
        losing = true;
        calls.run();
        losing = false;
        List<Runnable> attempts = List.copyOf(lost);
        lost.clear();
        return () -> attempts.forEach(Runnable::run);
    }

    /** Starts a proposal; here at once. */
    protected void start(Runnable proposal, Reply<?> reply) {
        proposal.run();
    }

    @SuppressWarnings("unchecked") // the contract says which answer belongs to which body
    private <T> void answer(InternalRaftRequest request, Reply<T> reply) {
        Object answer;
        try {
            answer = apply(node, request);
        } catch (RefusedException e) {
            reply.refuse(e.refusal());
            return;
        }
        if (answer instanceof Refusal refusal) {
            reply.refuse(refusal);
        } else {
            reply.accept((T) answer);
        }
    }

    /** This member leads until {@link #leader(long)} is called. */
    @Override
    public <T> void proposeWhileLeading(InternalRaftRequest request, Reply<T> reply) {
        if (leader == StateNode.MEMBER_ID) {
            propose(request, reply);
        } else {
            reply.refuse(Refusals.NOT_LEADER);
        }
    }

    @Override
    public void awaitLinearizable(Reply<Long> reply) {
        reply.accept((long) proposed.size());
    }

    @Override
    public boolean onApplyLoop(Runnable work) {
        work.run();
        return true;
    }

    /** Sets the leader that this member knows; 0 for none. At first it is this member itself. */
    public void leader(long memberId) {
        leader = memberId;
    }

    @Override
    public long leader() {
        return leader;
    }

    @Override
    public long nextId() {
        return ++lastId;
    }

    @Override
    public ResponseHeader header(long revision) {
        return node.header(revision);
    }
}
