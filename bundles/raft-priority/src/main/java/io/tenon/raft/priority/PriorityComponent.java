package io.tenon.raft.priority;

import io.tenon.api.CallContext;
import io.tenon.api.ClientAddresses;
import io.tenon.api.Reply;
import io.tenon.api.Slot;
import io.tenon.api.cluster.Cluster;
import io.tenon.api.cluster.Reconfiguration;
import io.tenon.api.comparison.MemberComparison;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.contract.Contracts;
import io.tenon.api.loop.LoopHandle;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.loop.LoopRole;
import io.tenon.api.maintenance.LocalHealth;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.proposal.Proposals;
import io.tenon.api.status.Lack;
import io.tenon.api.status.NodeStatus;
import io.tenon.api.status.StatusBoard;
import io.tenon.api.swap.EngineSwaps;
import io.tenon.spi.election.ElectionOption;
import io.tenon.spi.election.ElectionRule;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.spi.transport.PeerLinks;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.Member;
import io.tenon.wire.etcdserverpb.MemberListRequest;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/** Runs the {@link PriorityLoop} of a node. Thread-safe. */
@Component(service = {}, immediate = true)
public final class PriorityComponent implements PriorityLoop.Node {
    private static final CallContext ITSELF = new CallContext(Runnable::run, "");
    /** With 0, the operator wants no comparison that is not asked for. */
    private static final String COMPARE_INTERVAL = "tenon-compare-interval";

    private final StatusBoard board;
    private final LocalHealth health;
    private final Cluster cluster;
    private final EngineSwaps swaps;
    private final MemberComparison comparison;
    private final boolean mayCompare;
    private final LoopHost loops;
    private final TakeoverFile takeoverFile;
    private final LoopHandle handle;
    private final List<ServiceRegistration<?>> services = new ArrayList<>();
    private final Set<Lack> delays = ConcurrentHashMap.newKeySet();
    private volatile boolean serving;

    /** The slots of {@link PriorityLoop.Peers}. */
    @Component(service = PeerSlots.class)
    public static final class PeerSlots {
        private final PriorityLoop.Peers peers;

        @Activate
        public PeerSlots(@Reference(target = Slot.TARGET) PeerBook book, @Reference(target = Slot.TARGET) PeerLinks links,
                         @Reference(target = Slot.TARGET) PeerCalls calls, @Reference(target = Slot.TARGET) Proposals proposals,
                         @Reference(target = Slot.TARGET) Reconfiguration leadership) {
            peers = new PriorityLoop.Peers(book, links, calls, proposals, leadership);
        }
    }

    @Activate
    public PriorityComponent(BundleContext bundles, @Reference NodeConfig config, @Reference PeerSlots slots, @Reference(target = Slot.TARGET) StatusBoard board,
                             @Reference(target = Slot.TARGET) LocalHealth health, @Reference(target = Slot.TARGET) Cluster cluster,
                             @Reference(target = Slot.TARGET) EngineSwaps swaps, @Reference(target = Slot.TARGET) LoopHost loops,
                             @Reference(target = Slot.TARGET) Contracts contracts) {
        this.swaps = swaps;
        this.loops = loops;
        comparison = contracts.slot(MemberComparison.class);
        mayCompare = config.flags().containsKey(COMPARE_INTERVAL) && config.duration(COMPARE_INTERVAL).isPositive();
        takeoverFile = new TakeoverFile(config.dataDirectory().resolve("member").resolve("tenon").resolve("TAKEOVERS"));
        this.board = board;
        this.health = health;
        this.cluster = cluster;
        long priority = config.number("tenon-leader-priority");
        PriorityLoop loop = new PriorityLoop(priority, config.timing().election(), this, slots.peers);
        services.add(bundles.registerService(new String[] {PeerEndpoint.class.getName(), MetricSource.class.getName()}, loop, new Hashtable<>()));
        if (priority != PriorityReport.DEFAULT) {
            services.add(bundles.registerService(ElectionOption.class, new Option(priority), new Hashtable<>()));
        }
        handle = loops.attach(LoopRole.WATCH, "leader-priority", loop);
        handle.wake();
    }

    /** Shows the priority in the node's status. It needs no rule, because elections stay as they are. */
    private record Option(long priority) implements ElectionOption {
        @Override
        public String name() {
            return "priority";
        }

        @Override
        public Set<ElectionRule> rules() {
            return Set.of();
        }

        @Override
        public String documentation() {
            return "This member has the priority " + priority + ", and leadership moves to the healthy member with the highest one; costs a transfer of "
                    + "leadership after an election that another member has won.";
        }
    }

    /** A bundle that delays the client ports registers one, as the warm-up does. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindDelay(Lack delay) {
        delays.add(delay);
        handle.wake();
    }

    void unbindDelay(Lack delay) {
        delays.remove(delay);
    }

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindClientAddresses(ClientAddresses addresses) {
        serving = true;
    }

    void unbindClientAddresses(ClientAddresses addresses) {
        serving = false;
    }

    @Override
    public Optional<ConsensusStatus> consensus() {
        return board.read().running().flatMap(NodeStatus.Running::consensus);
    }

    @Override
    public void voters(Reply<List<Long>> reply) {
        cluster.memberList(MemberListRequest.getDefaultInstance(), ITSELF,
                reply.step(list -> reply.accept(list.getMembersList().stream().filter(member -> !member.getIsLearner()).map(Member::getID).toList())));
    }

    @Override
    public boolean isWarmingUp() {
        return !delays.isEmpty();
    }

    @Override
    public boolean isHealthy() {
        // A member may have handed leadership over for a swap of its engine.
        return serving && swaps.progress().filter(swap -> swap.phase().isUnderWay()).isEmpty()
                && board.lacks().isEmpty() && !health.isLogStalled() && health.stalls().isEmpty();
    }

    @Override
    public boolean hasCorruptAlarm() {
        return health.activeAlarms().stream().anyMatch(alarm -> alarm.getAlarm() == AlarmType.CORRUPT);
    }

    /** A refusal means that no difference is known: the bundle {@code corruption} is absent, or the keyspace is too large to compare unasked. */
    @Override
    public CompletableFuture<Boolean> differs() {
        if (!mayCompare) {
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Boolean> differs = new CompletableFuture<>();
        comparison.latest(Reply.of(result -> differs.complete(result.members().stream()
                .anyMatch(one -> one.member().id() == result.self() && one.verdict().isDifference())), _ -> differs.complete(false)));
        return differs;
    }

    @Override
    public int savedTakeovers() {
        return takeoverFile.read();
    }

    @Override
    public void saveTakeovers(int takeovers) {
        try {
            loops.runBlocking("takeovers", () -> takeoverFile.write(takeovers));
        } catch (RejectedExecutionException stopping) {
            takeoverFile.write(takeovers);
        }
    }

    @Deactivate
    void close() {
        handle.close();
        services.forEach(ServiceRegistration::unregister);
    }
}
