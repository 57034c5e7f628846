package io.tenon.runtime.host;

import io.tenon.api.NodeControl;
import io.tenon.api.Slot;
import io.tenon.api.answer.AnswerMemory;
import io.tenon.api.backup.ChangeFeed;
import io.tenon.api.call.ClientCalls;
import io.tenon.api.cluster.Reconfiguration;
import io.tenon.api.config.LogLevels;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.LeaderView;
import io.tenon.api.contract.Contracts;
import io.tenon.api.deploy.Replacements;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.loop.WorkerPool;
import io.tenon.api.maintenance.LocalHealth;
import io.tenon.api.maintenance.Maintenance;
import io.tenon.api.maintenance.StoreChecks;
import io.tenon.api.metrics.MetricSource;
import io.tenon.api.proposal.Proposals;
import io.tenon.api.proposal.SlowRequests;
import io.tenon.api.request.RequestMemory;
import io.tenon.api.status.StatusBoard;
import io.tenon.api.swap.EngineSwaps;
import io.tenon.runtime.host.deploy.NodeHealth;
import io.tenon.runtime.host.deploy.TrialVersions;
import io.tenon.runtime.host.slot.ProxySlots;
import io.tenon.runtime.host.slot.Slots;
import io.tenon.runtime.member.NodeMetrics;
import io.tenon.runtime.member.consensus.ElectionOptions;
import io.tenon.runtime.member.folder.DataDirectory;
import io.tenon.runtime.member.loop.LoopThreads;
import io.tenon.runtime.member.loop.PauseMonitor;
import io.tenon.runtime.member.loop.ReadWorkers;
import io.tenon.runtime.member.loop.ThreadPlan;
import io.tenon.runtime.member.peer.PeerAddresses;
import io.tenon.runtime.member.peer.Transports;
import io.tenon.runtime.member.service.AnswerBudget;
import io.tenon.runtime.member.service.ChangeFeedService;
import io.tenon.runtime.member.service.NodeMaintenance;
import io.tenon.runtime.member.service.ProposalService;
import io.tenon.runtime.member.snapshot.EtcdDatabaseFiles;
import io.tenon.runtime.member.verify.StoreCheckService;
import io.tenon.spi.call.CallFilter;
import io.tenon.spi.call.FilterChain;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerHints;
import io.tenon.spi.transport.PeerLinks;
import java.time.Duration;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.SynchronousBundleListener;

/** The kernel: registers its permanent services, and starts and stops the node that they use. */
public final class Kernel {
    private static final String THREADS_PROPERTY = "tenon.threads";
    private static final int MOST_READ_THREADS = 8;

    private final BundleContext bundles;
    private final ReadWorkers workers;
    private final LoopThreads threads;
    private final Lifecycle lifecycle;
    private final PauseMonitor pauses;
    private final ProxySlots proxies;
    private final SynchronousBundleListener stopListener;
    private final FilterChain chain = new FilterChain();
    private final ProviderTracker filters;

    /** @param trialVersions bundles on trial, whose failures do not end the node */
    public Kernel(BundleContext bundles, NodeConfig config, TrialVersions trialVersions) throws Exception {
        this.bundles = bundles;
        int cores = Runtime.getRuntime().availableProcessors();
        workers = new ReadWorkers(Math.min(MOST_READ_THREADS, Math.max(2, cores)));
        NodeShutdown shutdown = new NodeShutdown(bundles, config);
        ThreadPlan plan = ThreadPlan.of(Optional.ofNullable(bundles.getProperty(THREADS_PROPERTY)).orElse(""), cores);
        threads = new LoopThreads(plan, shutdown::loopFailed);
        ProposalService proposals = new ProposalService();
        Slots slots = new Slots();
        proxies = new ProxySlots(bundles, slots.services().keySet());
        pauses = new PauseMonitor(config.timing().election().toMillis() / 2, () -> {
            slots.expire(System.nanoTime());
            proxies.expire(System.nanoTime());
            chain.expire();
            return threads.look();
        });
        NodeMaintenance maintenance = new NodeMaintenance(config, workers, slots.cluster());
        ElectionOptions options = new ElectionOptions();
        Transports transports = new Transports();
        PeerAddresses peerAddresses = new PeerAddresses();
        Runnable startProgress = offeredByHost(bundles, Runnable.class, "tenon.start.progress").orElse(() -> { });
        EtcdDatabaseFiles databaseFiles = EtcdDatabaseFiles.in(DataDirectory.of(config).snap(), startProgress);
        // The host of an embedded server wraps the loops of the member, to delay its log and to control the time of its elections.
        Optional<UnaryOperator<LoopHost>> wrapper = offeredByHost(bundles, UnaryOperator.class, "tenon.embedded.loops");
        lifecycle = new Lifecycle(bundles, config, new Lifecycle.Services(threads, shutdown, slots, proposals, maintenance, options, transports, peerAddresses,
                databaseFiles, wrapper.orElse(UnaryOperator.identity()).apply(threads)), trialVersions);
        StatusService status = lifecycle.status();
        // Delays the launcher's time limit for a stop. An embedded server has none.
        Optional<Consumer<Duration>> postponeExit = offeredByHost(bundles, Consumer.class, "tenon.stop.postpone");
        stopListener = event -> {
            if (event.getType() == BundleEvent.STOPPING && event.getBundle().getBundleId() == 0) {
                lifecycle.stopMember(postponeExit.orElse(_ -> { }), chain::stop);
            }
        };
        AnswerMemory answers = AnswerBudget.ofHeap();
        register(bundles, AnswerMemory.class, answers);
        RequestMemory requests = RequestMemory.ofHeap(config.limits());
        register(bundles, RequestMemory.class, requests);
        bundles.registerService(MetricSource.class, sink -> requests.report(sink, "tenon_"), new Hashtable<>());
        registerServices(config, slots, proposals, maintenance, shutdown);
        filters = registerClientCalls(trialVersions);
        register(bundles, Replacements.class, (Replacements) trialVersions::isBeingReplaced);
        register(bundles, Contracts.class, proxies);
        register(bundles, StatusBoard.class, status);
        // The copy of a sole voter elects itself, and must not write to the backup of its original.
        register(bundles, ChangeFeed.class, new ChangeFeedService(() -> status.parts().filter(_ -> !peerAddresses.isIsolated())));
        register(bundles, PeerBook.class, peerAddresses);
        register(bundles, PeerHints.class, peerAddresses);
        register(bundles, PeerLinks.class, transports);
        bundles.registerService(MetricSource.class, threads::report, new Hashtable<>());
        bundles.registerService(MetricSource.class, workers::report, new Hashtable<>());
        bundles.registerService(MetricSource.class, new NodeMetrics(status, status::parts), new Hashtable<>());
    }

    private void registerServices(NodeConfig config, Slots slots, ProposalService proposals, NodeMaintenance maintenance, NodeShutdown shutdown) {
        bundles.registerService(NodeConfig.class, config, new Hashtable<>());
        slots.services().forEach((contract, service) -> register(bundles, contract, service));
        register(bundles, LoopHost.class, threads);
        register(bundles, WorkerPool.class, workers);
        register(bundles, Proposals.class, proposals);
        register(bundles, LeaderView.class, proposals);
        register(bundles, SlowRequests.class, proposals);
        register(bundles, LogLevels.class, new LauncherLog(bundles));
        register(bundles, Reconfiguration.class, proposals);
        register(bundles, Maintenance.class, maintenance);
        register(bundles, LocalHealth.class, maintenance);
        register(bundles, EngineSwaps.class, lifecycle.engineSwaps());
        register(bundles, StoreChecks.class, new StoreCheckService(lifecycle.status()::parts));
        register(bundles, NodeControl.class, shutdown);
    }

    private ProviderTracker registerClientCalls(TrialVersions trialVersions) {
        register(bundles, ClientCalls.class, chain);
        return new ProviderTracker(bundles, new ProviderTracker.Listener() {
            @Override
            public void added(Object filter, Bundle bundle) {
                chain.add((CallFilter) filter);
            }

            @Override
            public void removed(Object filter, Bundle bundle) {
                if (trialVersions.isBeingReplaced(bundle.getBundleId())) {
                    chain.removeForUpdate((CallFilter) filter);
                } else {
                    chain.remove((CallFilter) filter);
                }
            }
        }, new SeatClaims(trialVersions));
    }

    /** Registers a permanent service, whose provider is the kernel. */
    public static void register(BundleContext bundles, Class<?> contract, Object service) {
        bundles.registerService(contract.getName(), service, new Hashtable<>(Map.of(Slot.PROPERTY, true)));
    }

    /** A function that the launcher or the host of an embedded server has registered with this property. Its type is one of the JDK, which they share. */
    @SuppressWarnings("unchecked") // The property determines the type arguments of the function.
    public static <T> Optional<T> offeredByHost(BundleContext bundles, Class<? super T> type, String property) {
        try {
            return bundles.getServiceReferences(type, "(" + property + "=true)").stream().findFirst().map(reference -> (T) bundles.getService(reference));
        } catch (InvalidSyntaxException bug) {
            throw new IllegalStateException(bug);
        }
    }

    /** Health of the node behind its slots. */
    public NodeHealth health() {
        return lifecycle.health();
    }

    public void start() throws Exception {
        bundles.addBundleListener(stopListener);
        filters.track(List.of(CallFilter.class));
        lifecycle.start();
    }

    public void stop() {
        lifecycle.stop();
        filters.close();
        proxies.close();
        workers.close();
        pauses.close();
        bundles.removeBundleListener(stopListener);
    }
}
