package io.tenon.cluster;

import com.google.protobuf.ByteString;
import io.tenon.api.CallContext;
import io.tenon.api.NodeControl;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.cluster.Cluster;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.config.Compat;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.ConfChange;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.proposal.Proposals;
import io.tenon.cluster.AlarmStore.LiftedAlarms;
import io.tenon.cluster.ClusterState.ConfChangeRules;
import io.tenon.spi.state.AlarmPort;
import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.state.Handover;
import io.tenon.spi.state.MemberReplay;
import io.tenon.spi.state.MembershipPort;
import io.tenon.spi.state.Ports;
import io.tenon.spi.state.RequestKind;
import io.tenon.spi.state.StateMachine;
import io.tenon.spi.state.UncertainEntryListener;
import io.tenon.spi.state.V2Port;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.wire.etcdserverpb.AlarmMember;
import io.tenon.wire.etcdserverpb.AlarmResponse;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.DowngradeInfo;
import io.tenon.wire.etcdserverpb.DowngradeRequest;
import io.tenon.wire.etcdserverpb.DowngradeResponse;
import io.tenon.wire.etcdserverpb.EmptyResponse;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.Request;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of the replicated state that is about the cluster itself: members, versions, alarms. {@link StateMachine} and the ports are called
 * on the apply loop; {@link Cluster} and the checks of {@link AlarmPort} on any thread.
 */
@Component(service = {StateMachine.class, Cluster.class, MetricSource.class}, immediate = true)
public final class ClusterMachine extends MemberCalls implements StateMachine, AlarmPort, MembershipPort, MetricSource {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterMachine.class);
    private static final int HANDOVER_FORMAT = 1;
    private static final List<Bucket> STORED = List.of(Bucket.ALARM, Bucket.CLUSTER, Bucket.MEMBERS, Bucket.MEMBERS_REMOVED);

    private final ClusterProposer clusterProposer;
    private final VersionFollower follower;
    private final VersionRestart restart;
    private final RemovalShutdown shutdown;
    private final DowngradeCalls downgrades;
    private final PeerRules peerRules;
    private final LearnerAdditions learnerAdditions;
    /** Of the machines beside this one; set before the first entry is applied. */
    private Optional<Ports> ports = Optional.empty();

    @Activate
    public ClusterMachine(@Reference(target = Slot.TARGET) Proposals proposals, @Reference NodeConfig config,
                          @Reference ClusterServices services) {
        super(proposals, config, services);
        clusterProposer = new ClusterProposer(proposals, services.calls(), services.links(), config);
        follower = new VersionFollower(proposals, services, config.compat());
        restart = services.restart();
        shutdown = new RemovalShutdown(services.control());
        downgrades = new DowngradeCalls(proposals, config, state::membership, () -> ports.orElseThrow().keyspace().revision());
        peerRules = new PeerRules(services.links(), state::membership);
        learnerAdditions = new LearnerAdditions(services.calls(), peerRules, MembershipChoice.of(config.flags()).maxLearners());
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindListener(UncertainEntryListener listener) {
        peerRules.add(listener);
    }

    void unbindListener(UncertainEntryListener listener) {
        peerRules.remove(listener);
    }

    /** Refuses the calls that wait for this version of the bundle; only calls whose entry is logged continue. */
    @Deactivate
    public void end() {
        if (!proposals.onApplyLoop(this::refuseWaiting)) {
            // No node runs, so no other thread is in here.
            refuseWaiting();
        }
    }

    private void refuseWaiting() {
        retired = true;
        promotions.end(Refusals.SERVER_STOPPED);
        downgrades.end(Refusals.SERVER_STOPPED);
    }

    @Override
    public String id() {
        return "cluster";
    }

    @Override
    public int order() {
        return 10;
    }

    @Override
    public Set<RequestKind> kinds() {
        return Set.of(RequestKind.ALARM, RequestKind.CLUSTER_VERSION_SET, RequestKind.CLUSTER_MEMBER_ATTR_SET,
                RequestKind.DOWNGRADE_INFO_SET);
    }

    /** It also writes two rows of the bucket {@code meta} and one of {@code tenon_v2}, and one of {@code auth} until the bundle that owns it exists. */
    @Override
    public Set<Bucket> buckets() {
        return Set.of(Bucket.ALARM, Bucket.CLUSTER, Bucket.MEMBERS, Bucket.MEMBERS_REMOVED, Bucket.AUTH);
    }

    @Override
    public void restore(EngineView view, Ports others) {
        ports = Optional.of(others);
        shutdown.restored();
        state.clear();
        for (Bucket bucket : STORED) {
            view.scanVerified(bucket, (key, value) -> {
                state.load(new ClusterRow(bucket, key, value));
                return true;
            });
        }
        load(view, Bucket.META, ClusterRow.CONF_STATE_KEY);
        load(view, Bucket.AUTH, ClusterRow.FIRST_AUTH_REVISION.key());
        load(view, Bucket.TENON_V2, LiftedAlarms.KEY);
        state.checkVersion();
    }

    private void load(EngineView view, Bucket bucket, byte[] key) {
        view.get(bucket, key).ifPresent(value -> state.load(new ClusterRow(bucket, key, value)));
    }

    @Override
    public Object apply(ApplyContext context, RequestKind kind, InternalRaftRequest request) {
        return switch (kind) {
            case ALARM -> AlarmResponse.newBuilder().setHeader(context.header(context.ports().keyspace().revision()))
                    .addAllAlarms(state.alarms().apply(context, request.getAlarm(), peerRules.releaseOfAlarms(release()))).build();
            case CLUSTER_VERSION_SET -> apply(context, ClusterEntry.of(request.getClusterVersionSet()));
            case CLUSTER_MEMBER_ATTR_SET -> apply(context, Optional.of(ClusterEntry.of(request.getClusterMemberAttrSet())));
            case DOWNGRADE_INFO_SET -> apply(context, Optional.of(ClusterEntry.of(request.getDowngradeInfoSet())));
            case RANGE, PUT, DELETE_RANGE, TXN, COMPACTION, LEASE_GRANT, LEASE_REVOKE, LEASE_CHECKPOINT, AUTH, V2 ->
                    throw new IllegalStateException("entry of kind " + kind + " given to cluster");
        };
    }

    private EmptyResponse apply(ApplyContext context, Optional<ClusterEntry> entry) {
        entry.ifPresentOrElse(parsed -> state.apply(context, parsed),
                () -> LOG.warn("entry about the cluster is unreadable and has no effect index={}", context.mark().index()));
        return EmptyResponse.getDefaultInstance();
    }

    @Override
    public EmptyResponse applyV2(ApplyContext context, Request request) {
        return apply(context, ClusterEntry.of(request));
    }

    @Override
    public void tick(ApplyContext context, long nowNanos) {
        ResponseHeader header = context.header(0);
        clusterProposer.tick(state.membership(), context.mark(), header, nowNanos);
        follower.tick(state.membership(), header.getMemberId(), nowNanos);
        shutdown.tick(state.membership(), header.getMemberId(), nowNanos);
        promotions.tick(header.getMemberId(), context.mark().index(), nowNanos);
        downgrades.tick(nowNanos);
    }

    @Override
    public boolean isAtRest() {
        return clusterProposer.published() && promotions.isIdle() && downgrades.isIdle();
    }

    /** The rows, and whether this start has published: few enough to be loaded like those of a store. */
    @Override
    public Optional<Handover> handOver() {
        List<List<Object>> rows = state.rows().stream()
                .map(row -> List.<Object>of(row.bucket().bucketName(), row.key(), row.value())).toList();
        return Optional.of(new Handover(id(), HANDOVER_FORMAT, List.of(clusterProposer.published(), rows, state.alarms().lifted().value())));
    }

    @Override
    public boolean takeOver(Handover handover, Ports others) {
        ports = Optional.of(others);
        if (handover.format() != HANDOVER_FORMAT || !(handover.content() instanceof List<?> content)
                || !(content.get(1) instanceof List<?> rows)) {
            return false;
        }
        state.clear();
        for (Object row : rows) {
            List<?> columns = (List<?>) row;
            Bucket bucket = Bucket.of((String) columns.get(0)).orElseThrow();
            state.load(new ClusterRow(bucket, (byte[]) columns.get(1), (byte[]) columns.get(2)));
        }
        if (content.size() > 2) {
            state.alarms().load(LiftedAlarms.read((byte[]) content.get(2)));
        }
        if (Boolean.TRUE.equals(content.get(0))) {
            clusterProposer.alreadyPublished();
        }
        return true;
    }

    @Override
    public boolean active(AlarmType type) {
        return state.alarms().active(type);
    }

    @Override
    public List<AlarmMember> alarms() {
        return state.alarms().all();
    }

    @Override
    public void report(MetricSink sink) {
        promotions.metrics().report(sink);
        sink.gauge("tenon_version_held_back", "1 while the other members have moved to another version of etcd, and this member has not.",
                follower.hold().isPresent() ? 1 : 0);
        for (AlarmMember alarm : alarms()) {
            sink.gauge("etcd_debugging_server_alarms", "1 for each alarm that is raised.", 1,
                    "alarm_type", alarm.getAlarm().name(), "server_id", MemberIds.hex(alarm.getMemberID()));
        }
    }

    @Override
    public boolean inForce(AlarmType type) {
        return active(type) && state.alarms().inForce(type, peerRules.releaseOfAlarms(release()));
    }

    @Override
    public boolean overridesPermissions() {
        if (state.alarms().all().isEmpty() || !mayOverridePermissions()) {
            return false;
        }
        if (peerRules.hasEtcdFrom(Compat.V3_6)) {
            peerRules.report(ports.orElseThrow().keyspace().revision(), List.of());
        }
        return !peerRules.releaseOfAlarms(release()).atLeast(Compat.V3_6) && (inForce(AlarmType.NOSPACE) || inForce(AlarmType.CORRUPT));
    }

    /** While an alarm is in force, 3.5 applies entries without checking permissions; fixed in 3.6. */
    @Override
    public boolean mayOverridePermissions() {
        return !release().atLeast(Compat.V3_6);
    }

    @Override
    public Compat release() {
        return state.membership().clusterVersion().map(ClusterVersion::release).orElse(Compat.V3_5);
    }

    @Override
    public boolean peersFollow(PeerRule rule, ApplyContext context, InternalRaftRequest request) {
        return peerRules.follow(rule, context, request, release());
    }

    @Override
    public Outcome applyConfChange(ApplyContext context, ConfChange change) {
        if (change.steps().isEmpty()) {
            return new Outcome(change, Optional.empty());
        }
        ConfChange.Step step = change.steps().getFirst();
        // No member has the id 0, and consensus ignores such a step. The second form crashes every Go etcd, which never proposes it.
        Optional<Refusal> refusal = step.nodeId() == 0 || !change.v1() ? Optional.of(Refusals.MEMBER_NOT_FOUND)
                : apply(context, step, change.context());
        return new Outcome(refusal.isEmpty() ? change : new ConfChange(true, change.id(), ConfChange.Transition.AUTO,
                List.of(new ConfChange.Step(step.kind(), 0)), change.context()), refusal);
    }

    private Optional<Refusal> apply(ApplyContext context, ConfChange.Step step, ByteString json) {
        OptionalLong maxLearners = learnerAdditions.limit(context, state.membership(), step);
        return maxLearners.isEmpty() ? Optional.of(UNDECIDED) : state.apply(context, step, json, new ConfChangeRules(maxLearners.getAsLong()));
    }

    @Override
    public void storeConfState(ApplyContext context, ConfState confState) {
        state.store(context, confState);
    }

    @Override
    public ConfState confState() {
        return state.membership().confState();
    }

    @Override
    public List<ClusterMember> members() {
        return state.membership().members();
    }

    @Override
    public Set<Long> removed() {
        return state.membership().removed();
    }

    @Override
    public MemberReplay replay(Map<String, String> files) {
        return new MembershipReplay(rules, files);
    }

    @Override
    public ByteString snapshotData() {
        V2Port tree = ports.orElseThrow().v2();
        return tree.isSnapshotComplete() ? V2StoreJson.write(state.membership(), tree.index(), tree.snapshotNodes())
                : V2StoreJson.writeIncomplete(state.membership(), tree.index(), tree.snapshotNodes());
    }

    @Override
    public ByteString snapshotDataWithoutV2Keys() {
        V2Port tree = ports.orElseThrow().v2();
        boolean isEmpty = tree.isSnapshotComplete() && tree.snapshotBytes() == 0;
        return isEmpty ? snapshotData() : V2StoreJson.writeIncomplete(state.membership(), tree.index(), new TreeMap<>());
    }

    @Override
    public void downgrade(DowngradeRequest request, CallContext context, Reply<DowngradeResponse> reply) {
        downgrades.call(request, reply);
    }

    @Override
    public Optional<String> clusterVersion() {
        return state.membership().clusterVersion().map(ClusterVersion::toString);
    }

    @Override
    public DowngradeInfo downgradeInfo() {
        Membership.Downgrade downgrade = state.membership().downgrade();
        return DowngradeInfo.newBuilder().setEnabled(downgrade.enabled()).setTargetVersion(downgrade.targetVersion()).build();
    }

    @Override
    public boolean followsPeers() {
        return restart.obstacle().isEmpty();
    }

    @Override
    public Optional<String> versionHold() {
        return follower.hold();
    }

    /** Ends the node of a member that was removed: a second after it applied the removal, so that the others learn of the commit. Called on the apply loop. */
    private static final class RemovalShutdown {
        static final String REMOVED = "the member has been permanently removed from the cluster";
        private static final long REST_NANOS = Duration.ofSeconds(1).toNanos();

        private final NodeControl control;
        /** False if the restored state already has the removal: such data is not served again. */
        private boolean served;
        private Optional<Long> endAtNanos = Optional.empty();
        private boolean ended;

        RemovalShutdown(NodeControl control) {
            this.control = control;
        }

        /** Other state was restored: it may be that of a removed member. */
        void restored() {
            served = false;
        }

        void tick(Membership membership, long self, long nowNanos) {
            if (!membership.removed().contains(self)) {
                served = true;
                return;
            }
            if (endAtNanos.isEmpty()) {
                endAtNanos = Optional.of(served ? nowNanos + REST_NANOS : nowNanos);
            }
            if (!ended && nowNanos - endAtNanos.get() >= 0) {
                ended = true;
                control.finish(REMOVED);
            }
        }
    }
}
