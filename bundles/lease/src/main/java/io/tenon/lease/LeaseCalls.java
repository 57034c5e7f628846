package io.tenon.lease;

import io.tenon.api.CallContext;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.lease.Leases;
import io.tenon.api.proposal.Proposals;
import io.tenon.lease.LeaseForwarder.ForwardedCall;
import io.tenon.spi.state.Ports;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.LeaseCheckpoint;
import io.tenon.wire.etcdserverpb.LeaseCheckpointRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantResponse;
import io.tenon.wire.etcdserverpb.LeaseKeepAliveRequest;
import io.tenon.wire.etcdserverpb.LeaseKeepAliveResponse;
import io.tenon.wire.etcdserverpb.LeaseLeasesResponse;
import io.tenon.wire.etcdserverpb.LeaseRevokeRequest;
import io.tenon.wire.etcdserverpb.LeaseRevokeResponse;
import io.tenon.wire.etcdserverpb.LeaseTimeToLiveRequest;
import io.tenon.wire.etcdserverpb.LeaseTimeToLiveResponse;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The calls of the Lease service. Thread-safe: code that uses leases runs on the apply loop, between entries, so it sees all that was applied before.
 * {@link LeaseMachine} extends this by the state machine: both are one registered object, so that no call arrives once the leases are handed over.
 */
abstract class LeaseCalls implements Leases {
    /** Calls that may wait for the state to be put in place. */
    private static final int MOST_EARLY = 65_536;
    /** Renewals that may wait for a revocation. */
    private static final int MOST_LATE = 65_536;
    /** How long the call of another member waits for committed entries to be applied. */
    private static final long PEER_PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    final Lessor lessor;
    final LeaseSettings settings;
    final Services services;
    private final LeadershipCheck leadership;
    /** Renewals of leases that ended and are being revoked, oldest first; answered when they are gone. */
    private final ArrayDeque<LateRenewal> late = new ArrayDeque<>();
    /** Calls of other members for unknown leases, oldest first; limited by the reads that may wait. */
    private final ArrayDeque<Unknown> unknowns = new ArrayDeque<>();
    /** Removals when {@link #late} was last looked through. */
    private long removalsSeen;
    /** Calls that came before the state was in place: this version of the bundle is known to others before it is restored. */
    private final ArrayDeque<Runnable> early = new ArrayDeque<>();
    /** The other state machines; empty until the state is in place. Owned by the apply loop. */
    Optional<Ports> ports = Optional.empty();
    private boolean retired;
    /** The header of the last keep-alive answer; valid as long as revision and term stay the same. */
    private ResponseHeader header = ResponseHeader.getDefaultInstance();
    private boolean headerIsOld = true;

    /**
     * The services of the kernel that the calls use.
     *
     * @param slot       gets calls that reach this version of the bundle after it handed over its state
     * @param nanoClock  the monotonic clock that the loops are stepped by: a renewal counts from when it arrived, not from when it was handled
     * @param waitNanos  how long a call may wait for a revocation, or for a leader
     * @param leaseForwarder forwards calls that only the leader can answer
     */
    record Services(Proposals proposals, LeaseLists lists, Leases slot, LongSupplier nanoClock, long waitNanos,
                    LeaseForwarder leaseForwarder) {
    }

    /** The caller: a client's call is forwarded to the leader, a peer is told that this member does not lead. */
    enum Origin { CLIENT, PEER }

    /** @param askedNanos when the call came, which may be long before it is answered: this member may not have led then */
    private record Call<Q, A>(Q request, CallContext context, Reply<A> reply, Origin origin, long askedNanos) {
    }

    private record LateRenewal(Call<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call, ResponseHeader header, long deadlineNanos) {
    }

    LeaseCalls(LeaseSettings settings, Services services) {
        lessor = new Lessor(settings);
        this.settings = settings;
        this.services = services;
        leadership = new LeadershipCheck(services.proposals, services.nanoClock);
    }

    // Called on the apply loop, down to retire.

    /** Runs the early calls: the state is in place, and the leader is known. */
    void runEarly() {
        for (Runnable call = early.poll(); call != null; call = early.poll()) {
            call.run();
        }
    }

    /** Restarts the measurement of pauses. */
    void runsAt(long atNanos) {
        leadership.runsAt(atNanos);
    }

    /** This member now leads, and may not have applied all that its predecessor confirmed to clients: a lease may be revoked already. */
    void mayBeBehind() {
        leadership.require();
    }

    /** The term may have changed, and renewals that wait for a revocation by this member may wait in vain. */
    void leadershipChanged() {
        headerIsOld = true;
        if (!lessor.leads()) {
            leadership.runAll();
            for (LateRenewal waiting = late.poll(); waiting != null; waiting = late.poll()) {
                keepAlive(waiting.call);
            }
        }
    }

    /** Answers renewals whose lease is gone, once readers see that its keys are gone, too; and those that waited too long. */
    void answerLate(long nowNanos) {
        if (late.isEmpty() || removalsSeen == lessor.table().removals() && nowNanos - late.peek().deadlineNanos < 0) {
            return;
        }
        removalsSeen = lessor.table().removals();
        for (int left = late.size(); left > 0; left--) {
            LateRenewal waiting = late.poll();
            if (lessor.table().find(waiting.call.request.getID()) == LeaseTable.NONE) {
                waiting.call.reply.accept(keepAliveResponse(waiting.header, waiting.call.request.getID(), 0));
            } else if (nowNanos - waiting.deadlineNanos >= 0) {
                waiting.call.reply.refuse(Refusals.REQUEST_TIMED_OUT);
            } else {
                late.add(waiting);
            }
        }
    }

    /** The state belongs to another version of the bundle from now on: waiting and later calls go to it. */
    void retire() {
        retired = true;
        leadership.runAll();
        for (LateRenewal waiting = late.poll(); waiting != null; waiting = late.poll()) {
            services.slot.keepAlive(waiting.call.request, waiting.call.context, waiting.call.reply);
        }
    }

    @Override
    public void grant(LeaseGrantRequest request, CallContext context, Reply<LeaseGrantResponse> reply) {
        LeaseGrantRequest named = request.getID() != 0 ? request : request.toBuilder().setID(newLeaseId()).build();
        services.proposals.propose(context.entry().setLeaseGrant(named).build(), reply);
    }

    @Override
    public void revoke(LeaseRevokeRequest request, CallContext context, Reply<LeaseRevokeResponse> reply) {
        revokeWithEffect(request, context, reply.step(revocation -> reply.accept(revocation.response())));
    }

    @Override
    public void revokeWithEffect(LeaseRevokeRequest request, CallContext context, Reply<Revocation> reply) {
        services.proposals.propose(context.entry().setLeaseRevoke(request).build(), reply);
    }

    @Override
    public void keepAlive(LeaseKeepAliveRequest request, CallContext context, Reply<LeaseKeepAliveResponse> reply) {
        keepAlive(request, context, reply, Origin.CLIENT);
    }

    void keepAlive(LeaseKeepAliveRequest request, CallContext context, Reply<LeaseKeepAliveResponse> reply, Origin origin) {
        Call<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call =
                new Call<>(request, context, reply, origin, services.nanoClock.getAsLong());
        onApplyLoop(() -> keepAlive(call), reply);
    }

    private void keepAlive(Call<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call) {
        LeaseKeepAliveRequest request = call.request;
        if (!call.reply.isWanted()) {
            // The call may have waited for a leader. A late renewal would keep the keys of a client that is gone.
            call.reply.refuse(Refusals.REQUEST_CANCELED);
            return;
        }
        if (retired) {
            services.slot.keepAlive(request, call.context, call.reply);
            return;
        }
        if (ports.isEmpty()) {
            waitForState(() -> keepAlive(call), call.reply);
            return;
        }
        // etcd takes the header before the renewal.
        ResponseHeader before = header();
        long ttlSeconds = renewAtOnce(request.getID(), call.askedNanos);
        if (ttlSeconds > 0) {
            call.reply.accept(keepAliveResponse(before, request.getID(), ttlSeconds));
            return;
        }
        if (!lessor.leads()) {
            askLeader(call, here -> new ForwardedCall.KeepAlive(request.getID(), before, call.reply, here), () -> keepAlive(call));
            return;
        }
        if (leadership.mustBeConfirmed()) {
            leadership.await(new LeadershipCheck.Waiting(() -> keepAlive(call), call.reply, call.askedNanos + services.waitNanos));
            return;
        }
        int place = lessor.table().find(request.getID());
        if (place == LeaseTable.NONE) {
            ifStillUnknown(request.getID(), call, () -> keepAlive(call), () -> keepAliveResponse(before, request.getID(), 0));
        } else if (!lessor.canRenew(place, settings.clock().nanos(call.askedNanos))) {
            waitForEnd(new LateRenewal(call, before, call.askedNanos + services.waitNanos));
        } else {
            clearCheckpoint(request.getID(), call.reply, () -> keepAlive(call));
        }
    }

    /** Renews a lease if nothing has to happen before. Returns its TTL in seconds, or 0 if it was not renewed. */
    private long renewAtOnce(long id, long askedNanos) {
        if (retired || ports.isEmpty() || !lessor.leads() || leadership.mustBeConfirmed()) {
            return 0;
        }
        int place = lessor.table().find(id);
        if (place == LeaseTable.NONE || !lessor.canRenew(place, settings.clock().nanos(askedNanos))
                || settings.checkpoints() && lessor.table().checkpointSeconds(place) > 0) {
            return 0;
        }
        lessor.renew(place, expiryTimeNanos());
        return lessor.table().ttlSeconds(place);
    }

    /** Answers a {@link RenewalBatch}. */
    void renewAtOnce(long[] ids, Reply<long[]> ttlsSeconds) {
        long askedNanos = services.nanoClock.getAsLong();
        onApplyLoop(() -> ttlsSeconds.accept(Arrays.stream(ids).map(id -> renewAtOnce(id, askedNanos)).toArray()), ttlsSeconds);
    }

    private long expiryTimeNanos() {
        return settings.clock().nanos(services.nanoClock.getAsLong());
    }

    /** @param here repeats the call on this member, on the apply loop */
    private void askLeader(Call<?, ?> call, Function<Runnable, ForwardedCall> forwarded, Runnable here) {
        switch (call.origin) {
            case CLIENT -> services.leaseForwarder.forward(forwarded.apply(() -> onApplyLoop(here, call.reply)), call.askedNanos + services.waitNanos);
            case PEER -> call.reply.refuse(Refusals.NOT_LEADER);
        }
    }

    private void waitForEnd(LateRenewal renewal) {
        if (late.size() == MOST_LATE) {
            renewal.call.reply.refuse(Refusals.TOO_MANY_REQUESTS);
        } else {
            late.add(renewal);
        }
    }

    /** Renewing in memory alone would let the next leader count from the checkpoint. */
    private void clearCheckpoint(long id, Reply<?> reply, Runnable then) {
        LeaseCheckpointRequest clear = LeaseCheckpointRequest.newBuilder().addCheckpoints(LeaseCheckpoint.newBuilder().setID(id)).build();
        services.proposals.propose(InternalRaftRequest.newBuilder().setLeaseCheckpoint(clear).build(), reply.step(cleared -> then.run()));
    }

    @Override
    public void timeToLive(LeaseTimeToLiveRequest request, CallContext context, Reply<LeaseTimeToLiveResponse> reply) {
        timeToLive(request, context, reply, Origin.CLIENT);
    }

    void timeToLive(LeaseTimeToLiveRequest request, CallContext context, Reply<LeaseTimeToLiveResponse> reply, Origin origin) {
        Call<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse> call =
                new Call<>(request, context, reply, origin, services.nanoClock.getAsLong());
        onApplyLoop(() -> timeToLive(call), reply);
    }

    private void timeToLive(Call<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse> call) {
        LeaseTimeToLiveRequest request = call.request;
        if (retired) {
            services.slot.timeToLive(request, call.context, call.reply);
            return;
        }
        if (ports.isEmpty()) {
            waitForState(() -> timeToLive(call), call.reply);
            return;
        }
        int place = lessor.table().find(request.getID());
        ResponseHeader now = header();
        LeaseTimeToLiveResponse.Builder response = LeaseTimeToLiveResponse.newBuilder().setHeader(now).setID(request.getID());
        // For a peer, "no such lease" comes before "not the leader".
        if (place == LeaseTable.NONE && (lessor.leads() || call.origin == Origin.PEER)) {
            ifStillUnknown(request.getID(), call, () -> timeToLive(call), () -> response.setTTL(-1).build());
        } else if (!lessor.leads()) {
            // Each member has the keys. A list from the leader would arrive before its memory is reserved.
            Reply<LeaseTimeToLiveResponse> reply = !request.getKeys() ? call.reply : call.reply.step(left -> addOwnKeys(left, call));
            askLeader(call, here -> new ForwardedCall.TimeToLive(request.toBuilder().clearKeys().build(), now, reply, here), () -> timeToLive(call));
        } else {
            response.setTTL((lessor.table().expiryNanos(place) - expiryTimeNanos()) / LeaseSettings.SECOND_NANOS);
            response.setGrantedTTL(lessor.table().ttlSeconds(place));
            if (request.getKeys()) {
                addKeys(response.build(), call, call.reply);
            } else {
                call.reply.accept(response.build());
            }
        }
    }

    /** Waits until this member has all keys that the leader had. Called on any thread. */
    private void addOwnKeys(LeaseTimeToLiveResponse left, Call<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse> call) {
        if (left.getGrantedTTL() == 0) {
            call.reply.accept(left);
        } else {
            services.proposals.awaitLinearizable(call.reply.step(_ -> addKeys(left, call, call.reply)));
        }
    }

    /** @param reply that of the call, or one that holds the memory for the list */
    private void addKeys(LeaseTimeToLiveResponse left, Call<LeaseTimeToLiveRequest, ?> call, Reply<LeaseTimeToLiveResponse> reply) {
        if (retired) {
            services.slot.timeToLive(call.request, call.context, services.lists.unreserved(reply));
            return;
        }
        int place = lessor.table().find(left.getID());
        if (place == LeaseTable.NONE) {
            reply.accept(left.toBuilder().setTTL(-1).clearGrantedTTL().build());
            return;
        }
        // The answer for a peer is encoded in the heap.
        long encodedBytes = call.origin == Origin.PEER ? lessor.attachments().keyBytesOf(place) : 0;
        long bytes = (long) LeaseLists.KEY_BYTES * lessor.attachments().count(place) + encodedBytes;
        if (services.lists.reserve(bytes, reply, reserved -> onApplyLoop(() -> addKeys(left, call, reserved), reserved))) {
            services.lists.answer(left.toBuilder(), lessor.attachments().unsortedKeysOf(place), reply);
        }
    }

    /**
     * An unknown lease may be in an entry that is committed and not applied yet. etcd waits for such entries before every lookup; here only calls
     * for an unknown lease wait. A peer's call does not wait long: the peer retries.
     */
    private <T> void ifStillUnknown(long id, Call<?, T> call, Runnable known, Supplier<T> unknown) {
        Unknown waiting = new Unknown(call.reply, services.nanoClock.getAsLong() + PEER_PATIENCE_NANOS);
        if (call.origin == Origin.PEER) {
            unknowns.add(waiting);
        }
        services.proposals.awaitLinearizable(Reply.of(index -> {
            if (!waiting.end()) {
                return;
            }
            if (retired || lessor.table().find(id) != LeaseTable.NONE) {
                known.run();
            } else {
                call.reply.accept(unknown.get());
            }
        }, refusal -> {
            if (waiting.end()) {
                call.reply.refuse(refusal);
            }
        }));
    }

    /** Makes peers retry if the lease of their call did not appear in time. Called on the apply loop. */
    void tick(long nowNanos) {
        leadership.tick(nowNanos);
        while (!unknowns.isEmpty() && (unknowns.peek().ended.get() || nowNanos - unknowns.peek().deadlineNanos >= 0)) {
            Unknown waiting = unknowns.poll();
            if (waiting.end()) {
                waiting.reply.refuse(Refusals.REQUEST_TIMED_OUT_WAITING_FOR_THE_APPLIED_INDEX_TOOK_TOO_LONG);
            }
        }
    }

    /** A call for an unknown lease that waits for committed entries. A refusal may come from any thread. */
    private static final class Unknown {
        final Reply<?> reply;
        final long deadlineNanos;
        final AtomicBoolean ended = new AtomicBoolean();

        Unknown(Reply<?> reply, long deadlineNanos) {
            this.reply = reply;
            this.deadlineNanos = deadlineNanos;
        }

        /** True for the one that may answer. */
        boolean end() {
            return ended.compareAndSet(false, true);
        }
    }

    @Override
    public void leases(CallContext context, Reply<LeaseLeasesResponse> reply) {
        onApplyLoop(() -> list(context, reply), reply);
    }

    private void list(CallContext context, Reply<LeaseLeasesResponse> reply) {
        if (retired) {
            services.slot.leases(context, services.lists.unreserved(reply));
            return;
        }
        if (ports.isEmpty()) {
            waitForState(() -> list(context, reply), reply);
            return;
        }
        if (!services.lists.reserve((long) LeaseLists.LEASE_BYTES * lessor.table().size(), reply, reserved -> leases(context, reserved))) {
            return;
        }
        List<LeaseLists.Ending> endings = new ArrayList<>(lessor.table().size());
        long nowNanos = expiryTimeNanos();
        lessor.forEach(place -> endings.add(new LeaseLists.Ending(lessor.table().id(place),
                lessor.leads() ? lessor.table().expiryNanos(place) - nowNanos : 0)));
        services.lists.answer(header(), endings, reply);
    }

    private void onApplyLoop(Runnable work, Reply<?> reply) {
        if (!services.proposals.onApplyLoop(work)) {
            reply.refuse(Refusals.TOO_MANY_REQUESTS);
        }
    }

    private void waitForState(Runnable call, Reply<?> reply) {
        if (early.size() == MOST_EARLY) {
            reply.refuse(Refusals.TOO_MANY_REQUESTS);
        } else {
            early.add(call);
        }
    }

    /** Ten thousand keep-alives of a quiet second share one header. */
    private ResponseHeader header() {
        long revision = ports.orElseThrow().keyspace().revision();
        if (headerIsOld || header.getRevision() != revision) {
            header = services.proposals.header(revision);
            headerIsOld = false;
        }
        return header;
    }

    private long newLeaseId() {
        long id = 0;
        while (id == 0) {
            id = services.proposals.nextId() & Long.MAX_VALUE;
        }
        return id;
    }

    private static LeaseKeepAliveResponse keepAliveResponse(ResponseHeader header, long id, long ttlSeconds) {
        return LeaseKeepAliveResponse.newBuilder().setHeader(header).setID(id).setTTL(ttlSeconds).build();
    }
}
