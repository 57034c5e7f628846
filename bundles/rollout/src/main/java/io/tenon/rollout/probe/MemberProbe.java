package io.tenon.rollout.probe;

import io.netty.channel.DefaultEventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.tenon.api.ClientAddresses;
import io.tenon.api.NodeTimeoutException;
import io.tenon.api.RefusedException;
import io.tenon.api.ReplyFuture;
import io.tenon.api.Slot;
import io.tenon.api.auth.Gate;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.cluster.NodeIdentity;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.contract.Contracts;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.lease.Leases;
import io.tenon.api.maintenance.LocalHealth;
import io.tenon.api.maintenance.Maintenance;
import io.tenon.api.maintenance.StoreChecks;
import io.tenon.api.proposal.Proposals;
import io.tenon.api.status.BundleFaults;
import io.tenon.api.status.StatusBoard;
import io.tenon.api.swap.EngineSwaps;
import io.tenon.api.watch.Watches;
import io.tenon.grpc.call.NodeCalls;
import io.tenon.rollout.probe.OwnCalls.Call;
import io.tenon.rollout.rules.DataComparison;
import io.tenon.rollout.rules.ProbeResult;
import io.tenon.spi.call.CallFilter;
import io.tenon.wire.etcdserverpb.AlarmMember;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmResponse;
import io.tenon.wire.etcdserverpb.AlarmType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How a member observes itself during a trial. Between trials it has no thread and no filter. Thread-safe, but one thread at a time probes. */
@Component(service = MemberProbe.class)
public final class MemberProbe {
    private static final Logger LOG = LoggerFactory.getLogger(MemberProbe.class);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(10);

    private final BundleContext context;
    private final Maintenance maintenance;
    private final OwnCalls calls;
    private final MemberReadiness readiness;
    private final DataComparator data;
    // These services come and go with their bundles.
    private final List<NodeCalls> edges = new CopyOnWriteArrayList<>();
    private final List<ClientAddresses> ports = new CopyOnWriteArrayList<>();
    private final List<NodeIdentity> identities = new CopyOnWriteArrayList<>();
    /** Guarded by this. */
    private Optional<Observation> running = Optional.empty();

    @Activate
    public MemberProbe(BundleContext context, @Reference(target = Slot.TARGET) KeyValues keys, @Reference(target = Slot.TARGET) Leases leases,
                       @Reference(target = Slot.TARGET) Watches watches, @Reference(target = Slot.TARGET) Maintenance maintenance,
                       @Reference(target = Slot.TARGET) Gate gate, @Reference(target = Slot.TARGET) StatusBoard status,
                       @Reference(target = Slot.TARGET) LocalHealth health, @Reference(target = Slot.TARGET) EngineSwaps swaps,
                       @Reference(target = Slot.TARGET) Contracts contracts, @Reference(target = Slot.TARGET) Proposals proposals,
                       @Reference(target = Slot.TARGET) StoreChecks checks, @Reference NodeConfig config) {
        this.context = context;
        this.maintenance = maintenance;
        calls = new OwnCalls(keys, leases, watches, maintenance, gate);
        readiness = new MemberReadiness(status, health, swaps, config, () -> !identities.isEmpty() && (edges.isEmpty() || !ports.isEmpty()));
        data = new DataComparator(contracts, proposals, checks, status);
    }

    /**
     * Learns which problems the member has, and which writes and HTTP probes pass, and begins to watch the calls of clients and the bundles. It has to be
     * called before the change is applied. Failures count only from the first {@link #probe} on. Blocks.
     */
    public void begin() throws InterruptedException {
        boolean hadSpace = readiness.ownNoSpace().isEmpty();
        KnownProblems problems = KnownProblems.of(readiness.status(), System.nanoTime() + PROBE_TIMEOUT.toNanos());
        HttpProbes http = HttpProbes.thatAnswer(readiness.config(), ports.stream().flatMap(open -> open.addresses().stream()).toList());
        try (ProbedStore store = store(PROBE_TIMEOUT)) {
            watch(new Baseline(problems, http, new WriteProbe(store, System.nanoTime() + PROBE_TIMEOUT.toNanos()), hadSpace));
        }
    }

    private synchronized void watch(Baseline before) {
        end();
        running = Optional.of(new Observation(before));
    }

    private synchronized Observation observation() {
        return running.orElseThrow(() -> new IllegalStateException("no trial is observed"));
    }

    private ProbedStore store(Duration timeout) {
        return new ProbedStore(calls, readiness, edges.stream().findFirst(), timeout);
    }

    /** Checks that the member is ready, answers its own calls and those of its clients, and is no worse than at the {@linkplain #begin beginning}. Blocks. */
    public ProbeResult probe() throws InterruptedException {
        return observation().probe();
    }

    /** Stops watching. Idempotent. */
    @Deactivate
    public synchronized void end() {
        running.ifPresent(Observation::close);
        running = Optional.empty();
    }

    /** True during a trial before which this member had not raised NOSPACE. */
    public synchronized boolean hadSpace() {
        return running.filter(observation -> observation.before.hadSpace).isPresent();
    }

    /** Disarms this member's alarm NOSPACE if its store fits the quota, because the alarm would outlast the change that has raised it. Blocks. */
    public void disarmNoSpace() throws InterruptedException {
        Optional<AlarmMember> alarm = readiness.ownNoSpace().filter(_ -> readiness.freeQuotaBytes() > 0);
        if (alarm.isEmpty()) {
            return;
        }
        AlarmRequest request = AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.DEACTIVATE).setAlarm(AlarmType.NOSPACE)
                .setMemberID(alarm.get().getMemberID()).build();
        try {
            ReplyFuture.<AlarmResponse>of(reply -> maintenance.alarm(request, NodeOwner.READER, reply));
            LOG.info("the alarm that the trial of a rollout has raised is disarmed alarm=NOSPACE");
        } catch (RefusedException | NodeTimeoutException failure) {
            LOG.warn("the alarm that the trial of a rollout has raised stays; run etcdctl alarm disarm alarm=NOSPACE reason=\"{}\"", failure.getMessage());
        }
    }

    /** Compares the hashes of all members. Blocks, for a time that grows with the store. It also works before clients are served. */
    public DataComparison compare() throws InterruptedException {
        return data.compare();
    }

    /** As {@link #compare}, after a check of all rows of the store. A hash may come from summaries, and then misses a wrong row of an engine. */
    public DataComparison verifyAndCompare() throws InterruptedException {
        Optional<DataComparison> unsound = data.verify();
        return unsound.isPresent() ? unsound.get() : data.compare();
    }

    /** Why this member is not ready now, as a sentence without a full stop. Never blocks. */
    public Optional<String> obstacle() {
        return readiness.obstacle();
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindEdge(NodeCalls edge) {
        edges.add(edge);
    }

    void unbindEdge(NodeCalls edge) {
        edges.remove(edge);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindPorts(ClientAddresses open) {
        ports.add(open);
    }

    void unbindPorts(ClientAddresses open) {
        ports.remove(open);
    }

    /** The member has booted, and its start checks have passed. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC, target = "(!(tenon.clients.wait=true))")
    void bindIdentity(NodeIdentity identity) {
        identities.add(identity);
    }

    void unbindIdentity(NodeIdentity identity) {
        identities.remove(identity);
    }

    /** The member before the change. */
    private record Baseline(KnownProblems problems, HttpProbes http, WriteProbe writes, boolean hadSpace) {
    }

    /** The state of one trial. */
    private final class Observation implements ProbeRound.Subject {
        private final Baseline before;
        private final ClientObserver clients = new ClientObserver(System::nanoTime);
        private final BundleObserver bundles = new BundleObserver();
        /** The gRPC methods need a loop of Netty's. Its thread starts with the first call. */
        private final EventExecutor loop = new DefaultEventLoop(new DefaultThreadFactory("tenon-rollout-probe", true));
        private final boolean hadPorts = !edges.isEmpty();
        private final Runnable unsubscribe = BundleFaults.subscribe(bundles);
        private final List<ServiceRegistration<CallFilter>> filters =
                clients.filters().stream().map(filter -> context.registerService(CallFilter.class, filter, new Hashtable<>())).toList();
        private long term = readiness.term();
        /** The newest revision whose events a probe has received, or that existed before the trial. */
        private final AtomicLong watchedRevision = new AtomicLong(readiness.revision());

        Observation(Baseline before) {
            this.before = before;
            context.addBundleListener(bundles);
        }

        ProbeResult probe() throws InterruptedException {
            clients.beginJudging();
            bundles.beginJudging();
            if (term != readiness.term()) {
                term = readiness.term();
                clients.excuseFailures();
            }
            return new ProbeRound(this, clients, System.nanoTime() + PROBE_TIMEOUT.toNanos()).run();
        }

        @Override
        public Optional<String> fault() {
            return bundles.fault();
        }

        @Override
        public Optional<String> obstacle() {
            return bundles.stopped().or(readiness::obstacle)
                    .or(() -> hadPorts && edges.isEmpty() ? Optional.of("it has no client ports any more") : Optional.empty());
        }

        @Override
        public List<Call> beginCalls() {
            List<Call> begun = new ArrayList<>(calls.ofSlots(loop));
            long revision = readiness.revision();
            if (revision > watchedRevision.get()) {
                Call events = calls.ofEvents(revision, loop);
                var _ = events.answer().thenRun(() -> watchedRevision.set(revision));
                begun.add(events);
            }
            edges.forEach(edge -> begun.addAll(calls.ofEdge(edge, loop)));
            clients.eventLoops().forEach(clientLoop -> OwnCalls.ofEventLoop(clientLoop).ifPresent(begun::add));
            return begun;
        }

        @Override
        public ProbeResult write(Duration timeout) throws InterruptedException {
            try (ProbedStore store = store(timeout)) {
                return before.writes.check(store);
            }
        }

        @Override
        public ProbeResult compare() {
            ProbeResult problems = before.problems.compare(readiness.status());
            return problems.kind() == ProbeResult.Kind.PROBLEM ? problems
                    : before.http.failure().map(text -> new ProbeResult(ProbeResult.Kind.PROBLEM, text)).orElse(problems);
        }

        void close() {
            filters.forEach(ServiceRegistration::unregister);
            unsubscribe.run();
            context.removeBundleListener(bundles);
            // The quiet period lets the cancelled calls end.
            var _ = loop.shutdownGracefully(1, PROBE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }
}
