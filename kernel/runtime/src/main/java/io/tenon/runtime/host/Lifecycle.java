package io.tenon.runtime.host;

import io.tenon.api.Refusals;
import io.tenon.api.auth.Gate;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.NodeIdentity;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.status.Lack;
import io.tenon.api.status.ProblemSource;
import io.tenon.api.swap.EngineSwaps;
import io.tenon.runtime.host.deploy.NodeHealth;
import io.tenon.runtime.host.deploy.TrialVersions;
import io.tenon.runtime.host.slot.Slots;
import io.tenon.runtime.member.LifecycleExecutor;
import io.tenon.runtime.member.Node;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.bootstrap.MembershipAdvice;
import io.tenon.runtime.member.bootstrap.StartKind;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import io.tenon.runtime.member.consensus.ElectionOptions;
import io.tenon.runtime.member.encryption.KeyChange;
import io.tenon.runtime.member.folder.DataDirectory;
import io.tenon.runtime.member.folder.LocalEngineDirectory;
import io.tenon.runtime.member.leader.LeadershipHandover;
import io.tenon.runtime.member.loop.BlockingWaitStrategy;
import io.tenon.runtime.member.loop.LoopThreads;
import io.tenon.runtime.member.peer.PeerAddresses;
import io.tenon.runtime.member.peer.Transports;
import io.tenon.runtime.member.seat.MemberSeats;
import io.tenon.runtime.member.seat.Seat;
import io.tenon.runtime.member.seat.Seats;
import io.tenon.runtime.member.service.NodeMaintenance;
import io.tenon.runtime.member.service.ProposalService;
import io.tenon.runtime.member.snapshot.EtcdDatabaseFiles;
import io.tenon.runtime.member.start.AuthRequirement;
import io.tenon.runtime.member.start.Readiness;
import io.tenon.runtime.member.start.StartChecks;
import io.tenon.runtime.member.start.StartupElection;
import io.tenon.runtime.member.start.VersionsFile;
import io.tenon.runtime.member.swap.EngineSwapService;
import io.tenon.runtime.member.verify.ContinuousCheck;
import io.tenon.spi.discovery.Applicant;
import io.tenon.spi.discovery.ClusterDiscovery;
import io.tenon.spi.election.ElectionOption;
import io.tenon.spi.node.ClientDrain;
import io.tenon.spi.node.JoinStep;
import io.tenon.spi.node.StartCheck;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.spi.storage.export.DatabaseForm;
import io.tenon.spi.transport.LocalMember;
import io.tenon.spi.transport.PeerTransport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the member when its parts are deployed, hands providers that come and go to its seats, and stops it. Everything happens on one
 * thread; a bundle that stops waits until the member no longer uses it.
 */
final class Lifecycle implements ProviderTracker.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(Lifecycle.class);
    private static final long WARNING_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();
    /** How long a member that is not ready waits before it compares its peer URLs; the cluster may be about to tell it of an update. */
    private static final long PEER_URLS_TIMEOUT_NANOS = Duration.ofSeconds(5).toNanos();

    private final BundleContext bundles;
    private final NodeConfig config;
    private final Services services;
    private final NodeShutdown shutdown;
    private final LifecycleExecutor thread;
    private final ProviderTracker providerTracker;
    private final StartKind startKind;
    private final Node node;
    private final KeyServices keys;
    private final JoinSteps joinSteps;
    private final StartGate gate;
    private final ProblemSources problemSources;
    private final StatusService status;
    private final Readiness readiness;
    private final StartChecks startChecks;
    private final AuthRequirement authRequirement;
    private final VersionsFile versions;
    private final EngineSwapService engineSwaps;
    private final TrialVersions trialVersions;
    private final AtomicBoolean stopping = new AtomicBoolean();
    /** Seats that are filled even while no member runs. */
    private final List<Seat<?>> registries;
    /** The most start checks that each bundle has had at once. Used by the lifecycle thread. */
    private final Map<Bundle, Long> mostChecks = new HashMap<>();
    /** Written only by the lifecycle thread. */
    private volatile NodeState state;
    /** True once the peer URLs have been compared, or if the start updates them itself. */
    private boolean peerUrlsChecked;
    private volatile boolean isReady;
    private volatile Optional<NodeHealth.StartListener> supervisor = Optional.empty();

    /** The kernel's own services that the lifecycle fills. */
    record Services(LoopThreads threads, NodeShutdown shutdown, Slots slots, ProposalService proposals, NodeMaintenance maintenance, ElectionOptions options,
                    Transports transports, PeerAddresses peerAddresses, EtcdDatabaseFiles databaseFiles, LoopHost loopsOfMember) {
    }

    /** @param trialVersions bundles on trial; a failure to use one of them does not end the node */
    Lifecycle(BundleContext bundles, NodeConfig config, Services services, TrialVersions trialVersions) {
        this.trialVersions = trialVersions;
        this.bundles = bundles;
        this.config = config;
        this.services = services;
        shutdown = services.shutdown();
        thread = new LifecycleExecutor(shutdown::fail);
        var claims = new SeatClaims(trialVersions);
        bundles.registerService(ProblemSource.class, claims, new Hashtable<>());
        providerTracker = new ProviderTracker(bundles, this, claims);
        startKind = StartKind.of(config, new StartKind.Host(thread, providerTracker, services.peerAddresses(),
                applicant -> bundles.registerService(Applicant.class, applicant, new Hashtable<>())::unregister, this::bootIfWaiting));
        peerUrlsChecked = startKind.updatesPeerUrls();
        engineSwaps = new EngineSwapService(thread, () -> providerTracker.all(StorageEngine.class), this::handOver, shutdown::restart);
        keys = new KeyServices(bundles, config, providerTracker, engineSwaps);
        node = new Node(config, new Node.Environment(services.loopsOfMember(), new LocalEngineDirectory(DataDirectory.of(config), keys.keyring()),
                System::currentTimeMillis, new Random()::nextLong, startKind, services.peerAddresses(), services.databaseFiles(), shutdown::fail));
        shutdown.adviseOnFailure(node::trialAdvice);
        joinSteps = new JoinSteps(providerTracker, this::bundlesStart, () -> supervisor.ifPresent(NodeHealth.StartListener::awaitChanges),
                () -> thread.execute(this::bootIfWaiting));
        gate = new StartGate(node, providerTracker, new StartGate.Inputs(startKind, services.databaseFiles(), services.options(), keys::load, joinSteps));
        problemSources = new ProblemSources(bundles);
        status = new StatusService(config, services, this::startLacks, problemSources);
        authRequirement = new AuthRequirement(config, services.slots().service(Gate.class));
        var progress = new StartChecks.Progress(() -> services.slots().isProvided(Gate.class), this::bundlesStart, this::expectsCheckBack);
        startChecks = new StartChecks(config, () -> providerTracker.withBundleNames(StartCheck.class), progress, shutdown::fail);
        readiness = new Readiness(thread, this::mayServe, services.slots().cluster()::clusterVersion, this::isEnding);
        versions = new VersionsFile(config, services.slots().cluster(), thread);
        registries = List.of(Seat.of(ElectionOption.class, read -> { }, services.options()::remove),
                Seat.of(PeerTransport.class, services.transports()::add, services.transports()::remove),
                services.slots().peerCallsSeat(), keys.seat(),
                Seat.of(DatabaseForm.class, form -> services.databaseFiles().form(Optional.of(form)),
                        gone -> services.databaseFiles().form(providerTracker.first(DatabaseForm.class))),
                Seat.of(ClusterDiscovery.class, asked -> { }, startKind::left));
        state = new NodeState.Waiting(new Seats(registries));
    }

    /** The status of the node, also before it has started. */
    StatusService status() {
        return status;
    }

    /** Replaces the storage engine of the running member. */
    EngineSwaps engineSwaps() {
        return engineSwaps;
    }

    /** Changes the key of the member's files. */
    KeyChange keyChange() {
        return keys.change();
    }

    void start() throws InvalidSyntaxException {
        Stream<Class<?>> registered = registries.stream().map(Seat::contract);
        providerTracker.track(Stream.of(registered, services.slots().contracts().stream(), MemberSeats.CONTRACTS.stream(), KeyServices.CONTRACTS.stream(),
                        Stream.of(JoinStep.class, StartCheck.class, ClientDrain.class, Lack.class))
                .flatMap(contracts -> contracts).distinct().toList());
        thread.executeIn(WARNING_INTERVAL_NANOS, this::warnWhileWaiting);
    }

    void supervise(NodeHealth.StartListener listener) {
        supervisor = Optional.of(listener);
    }

    private boolean bundlesStart() {
        return bundles.getBundle(0).getState() == Bundle.STARTING || trialVersions.isStarting();
    }

    private List<Lack> startLacks() {
        return state instanceof NodeState.Running ? supervisor.map(NodeHealth.StartListener::lacks).orElse(List.of()) : gate.lacks();
    }

    /** The bundles are asked first, because one that starts may bring a check. The checks are asked in any case, because a missing one ends the start. */
    private boolean mayServe(long nowNanos) {
        boolean bundlesRun = startLacks().isEmpty();
        return !services.peerAddresses().isIsolated() && startChecks.passed(nowNanos) && bundlesRun;
    }

    /** A check is away while its bundle is replaced, and while a bundle restarts whose service it needs. */
    private boolean expectsCheckBack() {
        return mostChecks.entrySet().stream().anyMatch(most -> trialVersions.isBeingReplaced(most.getKey().getBundleId())
                || (checksOf(most.getKey()) < most.getValue() && trialVersions.isStarting()));
    }

    private long checksOf(Bundle bundle) {
        return providerTracker.of(bundle).stream().filter(StartCheck.class::isInstance).count();
    }

    private void warnWhileWaiting() {
        if (!isReady && !isEnding()) {
            List<Lack> lacks = Stream.concat(status.lacks().stream(), providerTracker.all(Lack.class).stream()).toList();
            (lacks.isEmpty() ? List.of(new Lack("the end of its start", "clients", "it catches up with the cluster, or a start check runs")) : lacks).forEach(
                    lack -> LOG.warn("the start waits, and no client is served missing=\"{}\" reason=\"{}\"",
                            String.valueOf(lack.missing()).replace('"', '\''), String.valueOf(lack.reason()).replace('"', '\'')));
            thread.executeIn(WARNING_INTERVAL_NANOS, this::warnWhileWaiting);
        }
    }

    /** Health of the member, for the supervisor of deployments. */
    NodeHealth health() {
        return new LifecycleHealth(this, providerTracker, services, config, new LauncherLog(bundles));
    }

    NodeState state() {
        return state;
    }

    /** Queues a step for the lifecycle thread. */
    void execute(LifecycleExecutor.Step step) {
        thread.execute(step);
    }

    private boolean isEnding() {
        return shutdown.isFailure() || stopping.get();
    }

    @Override
    public void added(Object provider, Bundle bundle) {
        // Read on the thread that starts the bundle: the bundle may be gone before the lifecycle thread gets to it.
        if (provider instanceof ElectionOption option) {
            services.options().add(option);
        }
        if (!stopping.get()) {
            thread.execute(() -> arrived(provider, bundle));
        }
    }

    @Override
    public void removed(Object provider, Bundle bundle) {
        thread.inTurn(() -> left(provider, bundle));
    }

    private void arrived(Object provider, Bundle bundle) throws IOException, StartRefusedException {
        if (provider instanceof StartCheck) {
            mostChecks.merge(bundle, Math.max(1, checksOf(bundle)), Math::max);
        }
        boolean started = state instanceof NodeState.Running;
        try {
            state.seats().arrive(provider);
            bootIfWaiting();
        } catch (IOException | StartRefusedException | RuntimeException | LinkageError failure) {
            // A version on trial may be half in use; stopping it undoes that.
            if (!started || !trialVersions.recordFailure(bundle.getBundleId(), failure)) {
                throw failure;
            }
            LOG.warn("cannot use a new version bundle={} reason=\"{}\"", bundle.getSymbolicName(), failure.getMessage(), failure);
        }
    }

    private void left(Object provider, Bundle bundle) throws IOException {
        if (provider instanceof JoinStep || provider instanceof StartCheck || provider instanceof ClientDrain || provider instanceof Lack) {
            return; // These have no seat: they are looked up when they are needed.
        }
        try {
            state.seats().leave(provider);
        } catch (RuntimeException | LinkageError failure) {
            // A version on trial may also fail when it stops; its successor then starts from the saved state.
            if (!trialVersions.recordFailure(bundle.getBundleId(), failure)) {
                throw failure;
            }
            LOG.warn("a new version failed to stop bundle={} reason=\"{}\"", bundle.getSymbolicName(), failure.getMessage(), failure);
        }
    }

    private void bootIfWaiting() throws IOException, StartRefusedException {
        Optional<Node.Providers> ingredients = state instanceof NodeState.Waiting && !isEnding() ? gate.open() : Optional.empty();
        if (ingredients.isPresent()) {
            boot(ingredients.get());
        }
    }

    private void boot(Node.Providers from) throws IOException, StartRefusedException {
        NodeState.Running running;
        try {
            running = node.start(from, this::wire);
        } catch (StartRefusedException | IOException | RuntimeException | LinkageError failure) {
            if (stopping.get() && failure instanceof StartRefusedException) {
                LOG.info("start aborted reason=\"{}\"", failure.getMessage());
                return;
            }
            if (shutdown.outgrown(failure)) {
                return;
            }
            keys.onStartFailed(failure);
            supervisor.ifPresent(listener -> listener.onBootFailure(failure));
            throw failure;
        }
        state = running;
        running.seats().settle();
        keys.change().started(running.parts());
        supervisor.ifPresent(NodeHealth.StartListener::onBoot);
        readiness.await(running.parts(), () -> ready(running.parts()));
        thread.executeIn(PEER_URLS_TIMEOUT_NANOS, () -> checkPeerUrls(running.parts()));
    }

    /**
     * Warns once if the member has restarted with other peer URLs than its cluster knows. It only warns: the member can serve, and the command that updates
     * the URLs needs a cluster that serves.
     */
    private void checkPeerUrls(NodeParts now) {
        if (isEnding() || peerUrlsChecked) {
            return;
        }
        Optional<ClusterMember> self = now.machines().membershipInPlace().stream().flatMap(membership -> membership.members().stream())
                .filter(member -> member.id() == now.identity().memberId()).findFirst();
        peerUrlsChecked = self.isPresent();
        self.flatMap(new MembershipAdvice(config)::changedPeerUrls).ifPresent(hint -> LOG.warn("the peer URLs of this member have changed hint=\"{}\"", hint));
    }

    private NodeState.Running wire(NodeParts now) {
        shutdown.memberOf(now.identity().clusterId());
        MemberSeats member = MemberSeats.of(node, now, config.timing(),
                new MemberSeats.Host(providerTracker, services.options(), services.transports(), BlockingWaitStrategy.INSTANCE, engineSwaps::leaves));
        List<Seat<?>> inOrder = new ArrayList<>(registries);
        inOrder.addAll(member.with(services.slots().seats(providerTracker, provider -> providerTracker.isBesideMachine(provider, member.machines()::isInUse))));
        var running = new NodeState.Running(now, member, new Seats(inOrder));
        now.messageRouter().transports(services.transports().inOrder());
        services.proposals().node(Optional.of(now));
        now.delayAlarmUntil(() -> isReady);
        services.maintenance().started(now);
        services.slots().inbox(Optional.of(now.snapshots().inbox()));
        status.started(running);
        engineSwaps.started(now, () -> state.seats(), this::isEnding);
        now.applyLoop().onTick(time -> versions.look());
        if (config.isOn("initial-election-tick-advance")) {
            now.applyLoop().onTick(new StartupElection(now, services.transports())::look);
        }
        bundles.registerService(MetricSource.class, ContinuousCheck.start(now, ContinuousCheck.Schedule.of(config), System::currentTimeMillis,
                () -> !providerTracker.all(Lack.class).isEmpty()), new Hashtable<>());
        // Transports connect to peers while the state is restored; consensus takes their messages once it runs.
        bundles.registerService(LocalMember.class, new LocalMember(now.identity().memberId(), now.identity().clusterId()), new Hashtable<>());
        return running;
    }

    private void ready(NodeParts now) throws StartRefusedException {
        authRequirement.check();
        checkPeerUrls(now);
        shutdown.serving();
        isReady = true;
        // For the launcher, which does not share the kernel's classes.
        Supplier<Optional<String>> restartRefusal = () -> startChecks.restartRefusal().or(authRequirement::restartRefusal);
        bundles.registerService(Supplier.class, restartRefusal, new Hashtable<>(Map.of("tenon.restart.refusal", true)));
        // This starts the components that need the identity, which may be protections. The listener ignores it as long as it has the property.
        var identity = bundles.registerService(NodeIdentity.class, now.identity(), new Hashtable<>(Map.of(NodeHealth.CLIENTS_WAIT, true)));
        Optional<String> unprotected = supervisor.flatMap(NodeHealth.StartListener::failedProtection);
        if (unprotected.isPresent()) {
            throw new StartRefusedException(unprotected.get());
        }
        identity.setProperties(new Hashtable<>());
        LOG.info("the node has booted name={} member={} cluster={} listen-client-urls={}", config.name(),
                Long.toHexString(now.identity().memberId()), Long.toHexString(now.identity().clusterId()),
                config.urls().listenClient().stream().map(Object::toString).collect(Collectors.joining(",")));
    }

    /**
     * Stops the member before the framework stops any bundle: hands leadership over, answers the calls that have begun, and closes (ADR 46). After a fatal
     * error it only closes. Idempotent.
     *
     * @param postponeExit is told how long the next step may take, before the process's own time limit begins
     * @param stopFilters  lets the filters of calls save their data until a deadline
     */
    void stopMember(Consumer<Duration> postponeExit, LongConsumer stopFilters) {
        boolean first = !stopping.getAndSet(true);
        startKind.giveUp();
        joinSteps.stop();
        keys.change().stopping();
        if (first && !shutdown.isFailure() && state instanceof NodeState.Running running) {
            Duration timeout = config.timing().requestTimeout();
            LeadershipHandover leadership = running.member().leadership();
            postponeExit.accept(timeout);
            thread.inTurn(() -> leadership.leave(LeadershipHandover.Reason.STOP));
            postponeExit.accept(timeout);
            drainClients(leadership, System.nanoTime() + timeout.toNanos());
            postponeExit.accept(timeout);
            stopFilters.accept(System.nanoTime() + timeout.toNanos());
        }
        postponeExit.accept(Duration.ZERO);
        thread.inTurn(() -> {
            startKind.close();
            if (state instanceof NodeState.Running running) {
                stop(running);
            }
        });
    }

    /** Not on the lifecycle thread, which calls may need for their answers. */
    private void drainClients(LeadershipHandover leadership, long deadlineNanos) {
        for (ClientDrain clients : providerTracker.all(ClientDrain.class)) {
            try {
                clients.drain(() -> System.nanoTime() - deadlineNanos < 0 && !shutdown.isFailure() && ask(leadership::canCommit).orElse(false));
            } catch (RuntimeException | LinkageError failure) {
                LOG.error("open calls cannot be answered before the stop", failure);
            }
        }
    }

    /** Asks on the lifecycle thread. Empty if the node stops meanwhile. */
    <T> Optional<T> ask(Supplier<T> question) {
        try {
            return Optional.of(thread.call(question::get));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (RejectedExecutionException ended) {
            return Optional.empty();
        } catch (Exception bug) {
            throw new IllegalStateException("a step on the lifecycle thread failed: " + bug, bug);
        }
    }

    private void handOver() {
        if (state instanceof NodeState.Running running) {
            running.member().leadership().handOver();
        }
    }

    private void stop(NodeState.Running running) throws IOException {
        NodeParts now = running.parts();
        state = new NodeState.Stopped(new Seats(registries));
        versions.keep();
        services.slots().inbox(Optional.empty());
        services.slots().end(Refusals.SERVER_STOPPED);
        try {
            engineSwaps.stopping();
            // From now on no snapshot is installed, and no session is opened that nothing would close.
            now.generations().engine(Optional.empty());
            if (!shutdown.isFailure()) {
                running.member().engine().detach();
            }
        } finally {
            now.consensus().get().ifPresent(Consensus::close);
            services.proposals().node(Optional.empty());
            services.maintenance().stopping();
            status.stopped();
            now.log().close();
            services.threads().close();
            services.maintenance().stopped();
            now.stop();
            LOG.info("stopped applied-index={}", now.applyLoop().applied().index());
        }
    }

    void stop() {
        stopMember(delay -> { }, deadlineNanos -> { });
        providerTracker.close();
        problemSources.close();
        thread.close();
        services.threads().close();
    }
}
