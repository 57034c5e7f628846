package io.tenon.runtime.member.service;

import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.cluster.Cluster;
import io.tenon.api.config.Compat;
import io.tenon.api.config.DefragmentChoice;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.Stall;
import io.tenon.api.loop.WorkerPool;
import io.tenon.api.maintenance.DatabaseSnapshot;
import io.tenon.api.maintenance.LocalHealth;
import io.tenon.api.maintenance.Maintenance;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.leader.MoveLeaderCalls;
import io.tenon.runtime.member.snapshot.ClientSnapshots;
import io.tenon.runtime.member.storage.BucketHash;
import io.tenon.runtime.member.storage.StorageCoordinator;
import io.tenon.spi.state.KeyspacePort;
import io.tenon.spi.state.Rows;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineSize;
import io.tenon.wire.etcdserverpb.AlarmMember;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmResponse;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.DefragmentResponse;
import io.tenon.wire.etcdserverpb.HashResponse;
import io.tenon.wire.etcdserverpb.MoveLeaderRequest;
import io.tenon.wire.etcdserverpb.MoveLeaderResponse;
import io.tenon.wire.etcdserverpb.StatusResponse;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** etcd's Maintenance service for this node. */
public final class NodeMaintenance implements Maintenance, LocalHealth {
    private static final Logger LOG = LoggerFactory.getLogger(NodeMaintenance.class);
    /** What etcd shows without a quota. */
    private static final long NO_QUOTA = -1;

    private static final Refusal NO_ENGINE = Refusal.of(StatusCode.UNAVAILABLE, "etcdserver: storage engine is not available");
    private static final Refusal NO_DATABASE_FORM =
            Refusal.of(StatusCode.UNAVAILABLE, "etcdserver: no deployed bundle supports etcd's database file");
    /** Every member keeps the alarms in its heap, and lists them in each answer of {@code Status}. */
    private static final int MAX_ALARMS = 256;
    private static final Refusal TOO_MANY_ALARMS = Refusal.of(StatusCode.RESOURCE_EXHAUSTED,
            "etcdserver: too many alarms are active, remove them with \"etcdctl alarm disarm\"");

    private final NodeConfig config;
    private final WorkerPool workers;
    private final Cluster cluster;
    private volatile Optional<NodeParts> node = Optional.empty();
    private volatile Optional<MoveLeaderCalls> transfers = Optional.empty();

    /** @param cluster the slot */
    public NodeMaintenance(NodeConfig config, WorkerPool workers, Cluster cluster) {
        this.config = config;
        this.workers = workers;
        this.cluster = cluster;
    }

    /** A node was made and does not run yet. */
    public void started(NodeParts parts) {
        MoveLeaderCalls made = new MoveLeaderCalls(parts.consensus()::get, parts.host()::nowNanos, config.timing().requestTimeout().toNanos());
        parts.applyLoop().onTick(made::tick);
        transfers = Optional.of(made);
        node = Optional.of(parts);
        long minFreeBytes = DefragmentChoice.of(config.flags()).bytesAtStart();
        if (minFreeBytes > 0) {
            var atStart = new StartupDefragment(() -> Optional.of(parts.storage().size()).filter(_ -> isComplete(parts)), this::defragment, minFreeBytes);
            parts.applyLoop().onTick(_ -> atStart.tick());
        }
    }

    /** The node no longer takes calls. */
    public void stopping() {
        node = Optional.empty();
    }

    /** The node's loops have stopped. */
    public void stopped() {
        transfers.ifPresent(MoveLeaderCalls::end);
        transfers = Optional.empty();
    }

    private void withNode(Reply<?> reply, Consumer<NodeParts> work) {
        node.ifPresentOrElse(work, () -> reply.refuse(Refusals.SERVER_STOPPED));
    }

    @Override
    public void status(CallContext context, Reply<StatusResponse> reply) {
        withNode(reply, parts -> {
            List<Stall> stalls = parts.stalls().stalls();
            if (stalls.stream().anyMatch(stall -> stall.cause() == Stall.Cause.APPLY_LOOP)) {
                // The loop would not answer, and the operator needs the reason.
                reply.accept(statusOf(parts, stalls));
            } else {
                onApplyLoop(parts, reply, () -> reply.accept(statusOf(parts, stalls)));
            }
        });
    }

    private static void onApplyLoop(NodeParts parts, Reply<?> reply, Runnable work) {
        if (!parts.applyLoop().run(work)) {
            reply.refuse(Refusals.TOO_MANY_REQUESTS);
        }
    }

    /** Thread-safe; the values belong to one entry only on the apply loop. */
    private StatusResponse statusOf(NodeParts parts, List<Stall> stalls) {
        EngineSize size = parts.storage().size().uncompressed();
        long revision = parts.machines().inPlace().stream().filter(KeyspacePort.class::isInstance).map(KeyspacePort.class::cast)
                .mapToLong(KeyspacePort::revision).findFirst().orElse(0);
        StatusResponse.Builder status = StatusResponse.newBuilder().setHeader(parts.headers().of(revision))
                .setVersion(config.compat().serverVersion()).setDbSize(size.allocatedBytes()).setDbSizeInUse(size.inUseBytes())
                .setRaftAppliedIndex(parts.applyLoop().applied().index());
        Optional<ConsensusStatus> consensus = parts.consensus().get().map(Consensus::status);
        consensus.ifPresent(now -> status.setLeader(now.leader()).setRaftIndex(now.commit()).setRaftTerm(now.term())
                .setIsLearner(now.learner()));
        if (consensus.map(ConsensusStatus::leader).orElse(0L) == 0) {
            status.addErrors(Refusals.NO_LEADER.text());
        }
        for (AlarmMember alarm : parts.machines().alarms().alarms()) {
            status.addErrors("memberID:" + Long.toUnsignedString(alarm.getMemberID()) + " alarm:" + alarm.getAlarm() + " ");
        }
        stalls.forEach(stall -> status.addErrors("etcdserver: no progress, " + stall.text()));
        if (config.compat().atLeast(Compat.V3_6)) {
            long quota = config.storage().quotaBytes();
            status.setDbSizeQuota(quota == Long.MAX_VALUE ? NO_QUOTA : quota).setDowngradeInfo(cluster.downgradeInfo())
                    .setStorageVersion(config.compat().storageVersion(cluster.clusterVersion()));
        }
        return status.build();
    }

    @Override
    public void alarm(AlarmRequest request, CallContext context, Reply<AlarmResponse> reply) {
        if (request.getAction() == AlarmRequest.AlarmAction.UNRECOGNIZED) {
            reply.refuse(Refusal.of(StatusCode.INVALID_ARGUMENT, "etcdserver: unknown alarm action " + request.getActionValue()));
        } else if (request.getAction() == AlarmRequest.AlarmAction.ACTIVATE && request.getAlarm() == AlarmType.UNRECOGNIZED) {
            // Once logged, it would crash every etcd.
            reply.refuse(Refusal.of(StatusCode.INVALID_ARGUMENT, "etcdserver: unknown alarm type " + request.getAlarmValue()));
        } else if (exceedsAlarmLimit(request, activeAlarms())) {
            withNode(reply, parts -> onApplyLoop(parts, reply, () -> {
                if (parts.machines().membershipInPlace().stream().flatMap(port -> port.members().stream()).anyMatch(one -> one.id() == request.getMemberID())) {
                    propose(parts, request, context, reply);
                } else {
                    reply.refuse(TOO_MANY_ALARMS);
                }
            }));
        } else {
            // In the log, an unknown type would crash etcd in a downgrade. Disarming the type NONE has the same result: it matches no alarm.
            AlarmRequest logged = request.getAlarm() != AlarmType.UNRECOGNIZED ? request
                    : AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.DEACTIVATE).build();
            withNode(reply, parts -> propose(parts, logged, context, reply));
        }
    }

    /** True if the request would raise an alarm beyond the limit, which only the ID of a member may do. Requests that are under way are not counted. */
    private static boolean exceedsAlarmLimit(AlarmRequest request, List<AlarmMember> active) {
        return request.getAction() == AlarmRequest.AlarmAction.ACTIVATE && active.size() >= MAX_ALARMS
                && !active.contains(AlarmMember.newBuilder().setMemberID(request.getMemberID()).setAlarm(request.getAlarm()).build());
    }

    private static void propose(NodeParts parts, AlarmRequest request, CallContext context, Reply<AlarmResponse> reply) {
        parts.pipeline().propose(context.entry().setAlarm(request).build(), reply.step(answer -> reply.accept((AlarmResponse) answer)));
    }

    @Override
    public List<AlarmMember> activeAlarms() {
        return node.map(parts -> parts.machines().alarms().alarms()).orElse(List.of());
    }

    @Override
    public boolean isLogStalled() {
        return node.flatMap(parts -> parts.consensus().get()).filter(Consensus::isLogStalled).isPresent();
    }

    @Override
    public List<Stall> stalls() {
        return node.map(parts -> parts.stalls().stalls()).orElse(List.of());
    }

    @Override
    public Optional<Stall> hang() {
        return node.flatMap(parts -> parts.stalls().hang());
    }

    @Override
    public void hash(CallContext context, Reply<HashResponse> reply) {
        withNode(reply, parts -> withEngine(parts, reply, () -> {
            long revision = parts.machines().keyspace().revision();
            parts.storage().flush(parts.applyLoop().applied(), parts.host().nowNanos(), new StorageCoordinator.Outcome<>(
                    durable -> parts.applyLoop().mustRun(() -> hashSaved(parts, revision, reply)), () -> reply.refuse(NO_ENGINE)));
        }));
    }

    private void hashSaved(NodeParts parts, long revision, Reply<HashResponse> reply) {
        Rows rows = parts.storage().savedRows();
        if (!rows.acquire()) {
            reply.refuse(NO_ENGINE);
        } else if (!workers.execute(() -> hashIfWanted(parts, rows, revision, reply))) {
            rows.release();
            reply.refuse(Refusals.TOO_MANY_REQUESTS);
        }
    }

    private void hashIfWanted(NodeParts parts, Rows rows, long revision, Reply<HashResponse> reply) {
        if (reply.isWanted()) {
            reply.accept(hashOf(parts, rows, revision));
        } else {
            rows.release();
            reply.refuse(Refusals.REQUEST_CANCELED);
        }
    }

    private static boolean isComplete(NodeParts parts) {
        return parts.storage().attached() && parts.machines().complete();
    }

    /** Runs work on the apply loop while state and engine are in place. */
    private static void withEngine(NodeParts parts, Reply<?> reply, Runnable work) {
        onApplyLoop(parts, reply, () -> {
            if (!isComplete(parts)) {
                reply.refuse(NO_ENGINE);
            } else if (!parts.storage().takesCalls()) {
                reply.refuse(Refusals.TOO_MANY_REQUESTS);
            } else {
                work.run();
            }
        });
    }

    private HashResponse hashOf(NodeParts parts, Rows rows, long revision) {
        long startNanos = parts.host().nowNanos();
        try {
            return HashResponse.newBuilder().setHeader(parts.headers().of(revision))
                    .setHash(BucketHash.of(rows, config.compat().atLeast(Compat.V3_6))).build();
        } finally {
            parts.storage().times().hashes().record(parts.host().nowNanos() - startNanos);
            rows.release();
        }
    }

    @Override
    public void defragment(CallContext context, Reply<DefragmentResponse> reply) {
        defragment(reply);
    }

    private void defragment(Reply<DefragmentResponse> reply) {
        withNode(reply, parts -> withEngine(parts, reply, () -> {
            LOG.info("starting defragment");
            parts.storage().defragment(parts.applyLoop().applied(), parts.host().nowNanos(),
                    new StorageCoordinator.Outcome<>(failure -> defragmented(failure, reply), () -> reply.refuse(NO_ENGINE)));
        }));
    }

    private static void defragmented(Optional<EngineException> failure, Reply<DefragmentResponse> reply) {
        if (failure.isPresent()) {
            LOG.warn("failed to defragment error=\"{}\"", failure.get().getMessage());
            reply.refuse(Refusal.unknown(failure.get().getMessage()));
        } else {
            LOG.info("finished defragment");
            reply.accept(DefragmentResponse.getDefaultInstance());
        }
    }

    @Override
    public void moveLeader(MoveLeaderRequest request, CallContext context, Reply<MoveLeaderResponse> reply) {
        withNode(reply, parts -> onApplyLoop(parts, reply, () -> {
            Optional<MoveLeaderCalls> now = transfers;
            if (now.isPresent() && parts.machines().complete()) {
                now.get().move(request.getTargetID(), parts.machines().membership().members(), reply);
            } else {
                reply.refuse(Refusals.SERVER_STOPPED);
            }
        }));
    }

    @Override
    public void snapshot(CallContext context, Reply<DatabaseSnapshot> reply) {
        withNode(reply, parts -> withEngine(parts, reply, () -> {
            ClientSnapshots snapshots = parts.snapshots().forClients();
            if (!snapshots.available()) {
                reply.refuse(NO_DATABASE_FORM);
            } else if (!snapshots.reserve()) {
                reply.refuse(Refusals.TOO_MANY_REQUESTS);
            } else {
                // Taken when the entry is complete, so that the view shows exactly the mark that is sealed for it.
                parts.storage().whenEntryComplete(() -> take(parts, snapshots, reply));
            }
        }));
    }

    private static void take(NodeParts parts, ClientSnapshots snapshots, Reply<DatabaseSnapshot> reply) {
        Runnable noEngine = () -> {
            snapshots.cancel();
            reply.refuse(NO_ENGINE);
        };
        if (parts.storage().attached()) {
            parts.storage().viewAt(parts.applyLoop().applied(), parts.host().nowNanos(),
                    new StorageCoordinator.Outcome<>(view -> reply.accept(snapshots.of(view)), noEngine));
        } else {
            noEngine.run();
        }
    }
}
