package io.tenon.runtime.member.apply;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.loop.Inbox;
import io.tenon.api.proposal.Precondition;
import io.tenon.runtime.member.proposal.ProposalPipeline;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.RequestHeader;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Checks the permissions of requests before they are logged, because they may be applied without another check: up to 3.5, an alarm that is raised meanwhile
 * suspends permissions, and up to 3.6 most members skip the ranges of a transaction. The apply loop checks, since it has the state, in the order of arrival.
 */
public final class PermissionPrecheck {
    private static final int MOST_WAITING = 16_384;
    private static final int LOOKS_A_STEP = 4_096;

    private final StateMachines machines;
    private final ProposalPipeline pipeline;
    private final Inbox<QueuedRequest> waiting = new Inbox<>(MOST_WAITING);

    private record QueuedRequest(InternalRaftRequest request, Runnable permitted, Consumer<Refusal> refuse) {
    }

    /** @param wake called when a request waits */
    PermissionPrecheck(StateMachines machines, ProposalPipeline pipeline, Runnable wake) {
        this.machines = machines;
        this.pipeline = pipeline;
        waiting.onOffer(wake);
    }

    /** Proposes a request, at once or after the check of its user, which is then repeated before each later attempt. Thread-safe. */
    public void propose(InternalRaftRequest given, Precondition precondition, Reply<Object> reply) {
        RequestHeader root = machines.permissions().asRoot();
        InternalRaftRequest request = withCheckedRevision(given, root.getAuthRevision());
        boolean needed = (request.hasTxn() || machines.alarms().mayOverridePermissions()) && !root.getUsername().isEmpty();
        if (!needed) {
            pipeline.propose(request, precondition, reply);
            return;
        }
        Precondition permission = (holds, refuse) -> {
            if (!waiting.offer(new QueuedRequest(request, holds, refuse))) {
                refuse.accept(Refusals.TOO_MANY_REQUESTS);
            }
        };
        permission.check(() -> pipeline.propose(request, permission.andThen(precondition), reply), reply::refuse);
    }

    /**
     * A signed token may name a later auth revision than the store's. Its transaction would then pass a change of permissions that is logged just before it,
     * and only some members would refuse a range that this change denies. With the revision that was checked, all members refuse it (ADR 21).
     *
     * @param checked 0 while authentication is off, when nothing is checked
     */
    private static InternalRaftRequest withCheckedRevision(InternalRaftRequest request, long checked) {
        if (!request.hasTxn() || Long.compareUnsigned(request.getHeader().getAuthRevision(), checked) <= 0 || (checked != 0 && !hasRange(request.getTxn()))) {
            return request;
        }
        return request.toBuilder().setHeader(request.getHeader().toBuilder().setAuthRevision(checked)).build();
    }

    private static boolean hasRange(TxnRequest txn) {
        return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream()).anyMatch(RequestOp::hasRequestRange);
    }

    /**
     * Checks the waiting requests, while all machines are in place. Called on the apply loop.
     *
     * @param check why the user of a request may not have it applied now
     */
    int step(Function<InternalRaftRequest, Optional<Refusal>> check) {
        return waiting.drain(queuedRequest -> check.apply(queuedRequest.request).ifPresentOrElse(queuedRequest.refuse, queuedRequest.permitted), LOOKS_A_STEP);
    }

    boolean isIdle() {
        return waiting.size() == 0;
    }

    void stop() {
        waiting.drain(queuedRequest -> queuedRequest.refuse.accept(Refusals.SERVER_STOPPED), MOST_WAITING);
    }
}
