package io.tenon.runtime.member.proposal;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.v2.V2Sizes;
import io.tenon.spi.state.RequestKind;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.Request;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ToLongBiFunction;
import java.util.function.ToLongFunction;

/**
 * Refuses requests that would grow the store, or the state in the heap, beyond its quota, and raises the NOSPACE alarm. If the alarm could not be raised, or
 * was disarmed, the next request over the quota raises it again.
 */
public final class QuotaGate implements ProposalCheck {
    private static final long PUT_OVERHEAD_BYTES = 256;
    private static final long LEASE_BYTES = 64;
    /** The heap for a new key, or for its attachment to a lease, beside the bytes of the key. */
    private static final long KEY_HEAP_BYTES = 64;
    private static final int MAX_SMALL_BYTES = 256;
    private static final String IN_ORDER_NAME = "/" + "0".repeat(20);

    private final Quota quota;
    private final BooleanSupplier alarmActive;
    private final Consumer<Runnable> raiseAlarm;
    /** An alarm waits for recent used bytes, or for its answer. */
    private final AtomicBoolean raising = new AtomicBoolean();
    /** The used bytes at the last look. Owned by the apply loop. */
    private long seenBytes = Long.MAX_VALUE;

    /**
     * The space that a gate guards. All parts are called on any thread.
     *
     * @param cost    what a request may add, in bytes; 0 for one that is never refused
     * @param catchUp answers when the used bytes are recent enough for an alarm
     */
    public record Quota(LongSupplier limitBytes, LongSupplier usedBytes, ToLongBiFunction<RequestKind, InternalRaftRequest> cost,
                        Consumer<Reply<Long>> catchUp) {

        /** A space whose used bytes are taken as they are. */
        public Quota(LongSupplier limitBytes, LongSupplier usedBytes, ToLongBiFunction<RequestKind, InternalRaftRequest> cost) {
            this(limitBytes, usedBytes, cost, reply -> reply.accept(0L));
        }
    }

    /**
     * @param alarmActive whether the NOSPACE alarm is raised; called on any thread
     * @param raiseAlarm  proposes the NOSPACE alarm of this member, and runs its argument when that is answered
     */
    public QuotaGate(Quota quota, BooleanSupplier alarmActive, Consumer<Runnable> raiseAlarm) {
        this.quota = quota;
        this.alarmActive = alarmActive;
        this.raiseAlarm = raiseAlarm;
    }

    @Override
    public Optional<Refusal> check(RequestKind kind, InternalRaftRequest request) {
        long cost = quota.cost.applyAsLong(kind, request);
        if (cost == 0 || fits(cost)) {
            return Optional.empty();
        }
        raise(cost);
        return Optional.of(Refusals.NO_SPACE);
    }

    private boolean fits(long cost) {
        return quota.usedBytes.getAsLong() + cost < quota.limitBytes.getAsLong();
    }

    private void raise(long cost) {
        if (!alarmActive.getAsBoolean() && raising.compareAndSet(false, true)) {
            // After a refusal, the next request or growth tries again.
            quota.catchUp.accept(Reply.of(_ -> raiseIfStillFull(cost), _ -> raising.set(false)));
        }
    }

    private void raiseIfStillFull(long cost) {
        if (fits(cost) || alarmActive.getAsBoolean()) {
            raising.set(false);
        } else {
            raiseAlarm.accept(() -> raising.set(false));
        }
    }

    /**
     * Raises the alarm if entries accepted by other members have filled the space: they may have a larger quota. Not again before the used
     * bytes have grown further. Called on the apply loop, now and then.
     */
    public void look() {
        long nowBytes = quota.usedBytes.getAsLong();
        if (nowBytes >= quota.limitBytes.getAsLong() && nowBytes > seenBytes) {
            raise(0);
        }
        seenBytes = nowBytes;
    }

    /** What a request may add to the store, in bytes, as etcd estimates it; 0 for one that adds nothing. */
    public static long cost(RequestKind kind, InternalRaftRequest request) {
        return switch (kind) {
            case PUT -> ofPut(request.getPut());
            case TXN -> ofTxn(request.getTxn(), QuotaGate::ofPut);
            case LEASE_GRANT -> LEASE_BYTES;
            case RANGE, DELETE_RANGE, COMPACTION, LEASE_REVOKE, LEASE_CHECKPOINT, ALARM, AUTH, CLUSTER_VERSION_SET,
                    CLUSTER_MEMBER_ATTR_SET, DOWNGRADE_INFO_SET, V2 -> 0;
        };
    }

    /**
     * The part of {@link #addedHeapBytes} for which a full member refuses a request. As in etcd, the alarm does not stop users, roles and keys of the v2 API,
     * so only the member that gets such a request refuses it.
     *
     * <p>A put of a small key and value without a lease is free, and only the alarm stops it. A compaction keeps the keys that its own revision has deleted,
     * so a full member has to permit a later revision.
     */
    public static long heapCost(RequestKind kind, InternalRaftRequest request) {
        PutRequest put = request.getPut();
        boolean isFree = kind == RequestKind.PUT && put.getLease() == 0 && Math.max(put.getKey().size(), put.getValue().size()) <= MAX_SMALL_BYTES;
        return isFree ? 0 : addedHeapBytes(kind, request);
    }

    /** What a request may add to the state in the heap, in bytes; 0 if the state cannot grow by it beyond what it has reserved. */
    public static long addedHeapBytes(RequestKind kind, InternalRaftRequest request) {
        return switch (kind) {
            case PUT -> ofKey(request.getPut());
            case TXN -> ofTxn(request.getTxn(), QuotaGate::ofKey);
            case LEASE_GRANT -> LEASE_BYTES;
            case AUTH -> request.hasAuthUserAdd() || request.hasAuthUserGrantRole() || request.hasAuthRoleAdd() || request.hasAuthRoleGrantPermission()
                    ? request.getSerializedSize() : 0;
            case V2 -> isV2Write(request.getV2()) ? ofV2(request.getV2()) : 0;
            case RANGE, DELETE_RANGE, COMPACTION, LEASE_REVOKE, LEASE_CHECKPOINT, ALARM, CLUSTER_VERSION_SET, CLUSTER_MEMBER_ATTR_SET, DOWNGRADE_INFO_SET -> 0;
        };
    }

    /** A member cannot start without writing its attributes, so the cluster's part of the tree is free. */
    private static boolean isV2Write(Request request) {
        return (request.getMethod().equals("PUT") || request.getMethod().equals("POST")) && !request.getPath().startsWith(ProposalPipeline.V2_CLUSTER_PREFIX);
    }

    /** A POST creates a node below its path. */
    private static long ofV2(Request write) {
        return V2Sizes.writeBytes(write.getMethod().equals("POST") ? write.getPath() + IN_ORDER_NAME : write.getPath(), write.getVal());
    }

    private static long ofPut(PutRequest put) {
        return PUT_OVERHEAD_BYTES + put.getKey().size() + put.getValue().size();
    }

    private static long ofKey(PutRequest put) {
        return (KEY_HEAP_BYTES + put.getKey().size()) * (put.getLease() == 0 ? 1 : 2);
    }

    private static long ofTxn(TxnRequest txn, ToLongFunction<PutRequest> ofPut) {
        return Math.max(ofOps(txn.getSuccessList(), ofPut), ofOps(txn.getFailureList(), ofPut));
    }

    private static long ofOps(List<RequestOp> ops, ToLongFunction<PutRequest> ofPut) {
        long sum = 0;
        for (RequestOp op : ops) {
            sum += op.hasRequestPut() ? ofPut.applyAsLong(op.getRequestPut()) : op.hasRequestTxn() ? ofTxn(op.getRequestTxn(), ofPut) : 0;
        }
        return sum;
    }
}
