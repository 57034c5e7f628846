package io.tenon.runtime.member;

import io.tenon.api.Reply;
import io.tenon.api.backup.ChangeFeedLimit;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.NodeIdentity;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.SlowWarnings;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.memory.HeapAccount;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.memory.NativeBudget;
import io.tenon.runtime.member.apply.ApplyLoop;
import io.tenon.runtime.member.apply.StateMachines;
import io.tenon.runtime.member.apply.StateMemory;
import io.tenon.runtime.member.consensus.CurrentConsensus;
import io.tenon.runtime.member.consensus.CurrentLog;
import io.tenon.runtime.member.folder.DataDirectory;
import io.tenon.runtime.member.peer.MessageRouter;
import io.tenon.runtime.member.peer.PeerAddresses;
import io.tenon.runtime.member.peer.PeerCompatibility;
import io.tenon.runtime.member.proposal.ProposalCheck;
import io.tenon.runtime.member.proposal.ProposalPipeline;
import io.tenon.runtime.member.proposal.QuotaGate;
import io.tenon.runtime.member.proposal.RequestCodec;
import io.tenon.runtime.member.proposal.RequestIds;
import io.tenon.runtime.member.proposal.TimeoutCause;
import io.tenon.runtime.member.snapshot.Snapshots;
import io.tenon.runtime.member.storage.ChangeBuffer;
import io.tenon.runtime.member.storage.DamageRecorder;
import io.tenon.runtime.member.storage.EngineGenerations;
import io.tenon.runtime.member.storage.StorageCoordinator;
import io.tenon.spi.log.LogSession;
import io.tenon.spi.state.MembershipPort;
import io.tenon.spi.state.RequestKind;
import io.tenon.spi.storage.EngineSession;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of a running node, made in the order in which they need one another. Parts that call a later one do so by the private methods below.
 * {@link MessageRouter#transports} sets the transports; {@link Snapshots#inbox()} takes what they receive.
 */
public final class NodeParts {
    private static final Logger LOG = LoggerFactory.getLogger(NodeParts.class);
    /** An engine in native code has a commit in memory twice, beside its cache and the rows of earlier commits. */
    private static final long BATCH_BYTES = Math.min(16L << 20, NativeBudget.ofProcess().bytes(NativeBudget.Share.ENGINE) / 4);
    /** After a stall of the engine, all unsaved rows are written at once. They need up to twice their size on the disk. */
    private static final long MAX_TAIL_BYTES = 256L << 20;
    /** The reader of the change feed stops after its flag was unset, and uploads the last changes meanwhile. */
    private static final long FEED_END_DELAY_NANOS = 60_000_000_000L;

    private final NodeConfig config;
    private final NodeIdentity identity;
    private final LoopHost host;
    private final Consumer<String> onFailure;
    private final CurrentLog log;
    private final Path logFolder;
    private final EngineGenerations generations;
    private final StateMachines machines = new StateMachines();
    private final ResponseHeaders headers;
    private final StorageCoordinator storage;
    private final DamageRecorder damage;
    private final MessageRouter messageRouter;
    private final ProposalPipeline pipeline;
    private final ApplyLoop applyLoop;
    private final Snapshots snapshots;
    private final StallDetector stalls;
    private final HeapAccount heapAccount;
    private final HeapAccount feedAccount;
    private volatile BooleanSupplier serves = () -> true;
    private volatile long changeFeedBytes;
    private volatile long flagsChangedNanos;

    /** @param session of the engine, as it was opened beside the log */
    NodeParts(NodeConfig config, Node.Environment environment, LogSession openLog, EngineGenerations generations, EngineSession session) {
        this.config = config;
        host = environment.host();
        onFailure = environment.onFailure();
        identity = new NodeIdentity(openLog.identity().memberId(), openLog.identity().clusterId());
        log = new CurrentLog(openLog);
        this.generations = generations;
        headers = new ResponseHeaders(identity);
        long requestTimeoutNanos = config.timing().requestTimeout().toNanos();
        changeFeedBytes = changeFeedBytes(config);
        logFolder = DataDirectory.of(config).wal();
        storage = new StorageCoordinator(host, new StorageCoordinator.BatchLimits(config.storage().batchInterval().toNanos(), config.storage().batchLimit(),
                BATCH_BYTES, environment.maxUnsavedBytes()), work -> applyLoop().mustRun(work),
                new ChangeBuffer(identity, changeFeedBytes, environment.wallMillis()));
        damage = new DamageRecorder(environment.engines(), environment.wallMillis(), onFailure);
        storage.onDamage(damage::recordAndStop);
        messageRouter = new MessageRouter(message -> snapshots().sender().send(message), (append, entry) -> snapshots().sender().sendInstead(append, entry),
                member -> snapshots().inbox().unreachable(member), environment.peerAddresses()::admits);
        PeerCompatibility peers = new PeerCompatibility(identity.memberId(), environment.peerAddresses(), messageRouter::version);
        // The rows count against the quota, not the space that the engine will reuse.
        QuotaGate quota = gate(new QuotaGate.Quota(() -> config.storage().quotaBytes(), () -> storage.size().uncompressed().inUseBytes(), QuotaGate::cost),
                "backend quota", () -> "compact and defragment, or raise the quota");
        QuotaGate heapQuota = heapGate();
        ProposalCheck check = ProposalCheck.unlessBusy(this::isHeapBusy,
                (kind, request) -> peers.check(kind, request).or(() -> quota.check(kind, request)).or(() -> heapQuota.check(kind, request)));
        pipeline = new ProposalPipeline(new RequestCodec(config.compat()), new RequestIds(identity.memberId(), environment.wallMillis().getAsLong()),
                new ProposalPipeline.Bounds(config.limits().maxRequestBytes(), requestTimeoutNanos, ProposalPipeline.Bounds.MOST_WAITING,
                        HeapBudget.PROPOSALS.bytes(), SlowWarnings.of(config.flags()).apply()),
                new ProposalPipeline.Environment(ProposalCheck.unlessBehind(() -> applyLoop().entriesBehind(), check),
                        new TimeoutCause(config.timing().election().toNanos(), this::consensusStatus, this::members, messageRouter::connectedForNanos),
                        host::nowNanos, () -> applyLoop().wake()));
        PeerAddresses peerAddresses = environment.peerAddresses();
        applyLoop = new ApplyLoop(machines, storage, pipeline, new ApplyLoop.Environment(session.applied(), requestTimeoutNanos, host, headers::of,
                members -> peerAddresses.applied(members.members(), members.removed()), snapshot -> snapshots().install(snapshot)));
        applyLoop.onTick(_ -> quota.look());
        // Between two ticks, long keys could fill much of a small heap.
        applyLoop.onPublish(heapQuota::look);
        applyLoop.onTick(storage.changes()::tick);
        applyLoop.onTick(this::resizeChangeFeed);
        storage.attach(session);
        snapshots = new Snapshots(new Snapshots.Dependencies(host, log::release, storage, machines, applyLoop, messageRouter, pipeline.consensus(),
                environment.databaseFiles(), generations, stateMemory(), onFailure));
        stalls = new StallDetector(new StallDetector.Parts(host, applyLoop, storage, pipeline.consensus()), config.timing());
        heapAccount = HeapAccount.open(HeapBudget.STATE, stateMemory()::usedBytes);
        feedAccount = HeapAccount.open(HeapBudget.CHANGE_FEED, storage.changes()::sizeBytes);
        applyLoop.onTick(_ -> HeapAccount.reclaim());
    }

    /**
     * Lets this member raise the alarm NOSPACE only once it serves clients. A new member fills its store before a start check gives it the cluster's quota.
     *
     * @param condition called on any thread
     */
    public void delayAlarmUntil(BooleanSupplier condition) {
        serves = condition;
    }

    /** Gives the values of live flags to the parts that do not read them at each use. Called by one thread at a time. */
    public void followFlags() {
        pipeline.limit(config.limits().maxRequestBytes(), SlowWarnings.of(config.flags()).apply());
        storage.limitBatches(config.storage().batchInterval().toNanos(), config.storage().batchLimit());
        flagsChangedNanos = host.nowNanos();
        changeFeedBytes = changeFeedBytes(config);
    }

    private void resizeChangeFeed(long nowNanos) {
        // The feed yields only to the state, because its reader may lose the entries that do not fit.
        long bytes = Math.min(changeFeedBytes, feedAccount.lastingLimitBytes());
        if ((bytes > 0 || nowNanos - flagsChangedNanos > FEED_END_DELAY_NANOS) && !storage.isInEntry()) {
            storage.changes().resize(bytes, applyLoop.applied(), () -> machines.keyspace().revision());
        }
    }

    /** The limit of unsaved rows that suits the heap of this process. */
    static long defaultMaxUnsavedBytes() {
        return Math.min(HeapBudget.UNSAVED_ROWS.bytes(), MAX_TAIL_BYTES);
    }

    /** 0 if no bundle reads the feed. A flag may give it half of the heap at most. */
    private static long changeFeedBytes(NodeConfig config) {
        long heapBytes = HeapBudget.heapBytes();
        return ChangeFeedLimit.of(config).map(asked -> {
            if (asked.bytes() > heapBytes / 2) {
                LOG.warn("--{} is limited to half of the heap bytes={} hint=\"raise TENON_HEAP\"", asked.flag(), heapBytes / 2);
            }
            return asked.bytes() > 0 ? Math.min(asked.bytes(), heapBytes / 2) : Math.min(HeapBudget.CHANGE_FEED.bytes(), MAX_TAIL_BYTES);
        }).orElse(0L);
    }

    private Optional<ConsensusStatus> consensusStatus() {
        return consensus().get().map(Consensus::status);
    }

    private List<ClusterMember> members() {
        return machines.membershipInPlace().map(MembershipPort::members).orElse(List.of());
    }

    private QuotaGate heapGate() {
        return gate(new QuotaGate.Quota(() -> stateMemory().limitBytes(), () -> stateMemory().usedBytes(), this::heapCost, this::awaitCurrentState),
                "the heap for keys, leases and users", () -> stateMemory().remedy());
    }

    /** A member does not log an entry before which it would stop. During a compaction its used bytes are too high for an alarm. */
    private long heapCost(RequestKind kind, InternalRaftRequest request) {
        if (stateMemory().isAboveMaximum()) {
            return QuotaGate.addedHeapBytes(kind, request);
        }
        return stateMemory().isCompacting() ? 0 : QuotaGate.heapCost(kind, request);
    }

    /** A member may pass through a full state that the cluster has left. So it applies all committed entries, and compacts, before it raises the alarm. */
    private void awaitCurrentState(Reply<Long> reply) {
        applyLoop.reads().askReserved(consensus().get(),
                reply.step(index -> applyLoop.mustRun(() -> stateMemory().whenSettled(() -> reply.accept(index)))));
    }

    private boolean isHeapBusy(RequestKind kind, InternalRaftRequest request) {
        StateMemory memory = stateMemory();
        long waitingBytes = pipeline.uncountedStateBytes() + (storage.engineHeapBytes() > 0 ? pipeline.uncountedRowBytes() : 0);
        // While the alarm waits for a compaction, nothing else would stop small puts.
        return applyLoop.awaitsHeap()
                || (memory.awaitsCompaction() || waitingBytes > memory.maxWaitingBytes(members().size())) && QuotaGate.addedHeapBytes(kind, request) > 0;
    }

    /** A learner raises no alarm, which would stop the cluster. */
    private QuotaGate gate(QuotaGate.Quota quota, String name, Supplier<String> remedy) {
        return new QuotaGate(quota, () -> machines.alarms().active(AlarmType.NOSPACE) || !serves.getAsBoolean()
                || members().stream().noneMatch(member -> member.id() == identity.memberId() && !member.learner()),
                onAnswer -> raiseNoSpaceAlarm(name, remedy, onAnswer));
    }

    /** @param onAnswer run whether the alarm is raised or not */
    private void raiseNoSpaceAlarm(String quotaName, Supplier<String> remedy, Runnable onAnswer) {
        AlarmRequest alarm = AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.ACTIVATE).setMemberID(identity.memberId())
                .setAlarm(AlarmType.NOSPACE).build();
        pipeline.propose(InternalRaftRequest.newBuilder().setAlarm(alarm).build(), Reply.of(answer -> {
            onAnswer.run();
            LOG.warn("message exceeded {}; raising alarm alarm=NOSPACE hint=\"{}; then disarm\"", quotaName, remedy.get());
        }, refusal -> {
            onAnswer.run();
            LOG.error("alarm not raised alarm=NOSPACE error=\"{}\"", refusal.text());
        }));
    }

    /** Answers all calls that wait, and leaves the heap's pool to the other members of this process. Called once the apply loop has stopped. */
    public void stop() {
        applyLoop.stop();
        heapAccount.close();
        feedAccount.close();
    }

    /** The quota of the store at this moment. Thread-safe. */
    public long quotaBytes() {
        return config.storage().quotaBytes();
    }

    public NodeIdentity identity() {
        return identity;
    }

    public LoopHost host() {
        return host;
    }

    public Path logFolder() {
        return logFolder;
    }

    public CurrentLog log() {
        return log;
    }

    /** The engine's folders; they also know the engine that keeps the data. */
    public EngineGenerations generations() {
        return generations;
    }

    public StateMachines machines() {
        return machines;
    }

    public StateMemory stateMemory() {
        return applyLoop.memory();
    }

    public ResponseHeaders headers() {
        return headers;
    }

    public StorageCoordinator storage() {
        return storage;
    }

    public DamageRecorder damage() {
        return damage;
    }

    public MessageRouter messageRouter() {
        return messageRouter;
    }

    public ProposalPipeline pipeline() {
        return pipeline;
    }

    /** The consensus at the moment; empty while it is replaced. */
    public CurrentConsensus consensus() {
        return pipeline.consensus();
    }

    public ApplyLoop applyLoop() {
        return applyLoop;
    }

    public Snapshots snapshots() {
        return snapshots;
    }

    public StallDetector stalls() {
        return stalls;
    }

    /** Stops the node after a fatal error. Thread-safe. */
    public void fail(String reason) {
        onFailure.accept(reason);
    }
}
