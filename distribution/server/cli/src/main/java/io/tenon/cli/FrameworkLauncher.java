package io.tenon.cli;

import io.tenon.api.config.NodeConfig;
import io.tenon.api.deploy.BundleName;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.classpath.BundlePackages;
import io.tenon.classpath.ClassPathConnector;
import io.tenon.cli.command.BuildInfo;
import io.tenon.cli.log.LoggingSetup;
import io.tenon.cli.log.RuntimeLogLevels;
import io.tenon.cli.process.Signals;
import io.tenon.cli.process.SystemdNotifier;
import io.tenon.launcher.framework.NodeFramework;
import io.tenon.runtime.plan.BundleJar;
import io.tenon.runtime.plan.Installation;
import io.tenon.runtime.plan.Plan;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.osgi.framework.AllServiceListener;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.startlevel.FrameworkStartLevel;
import org.osgi.framework.wiring.BundleRevision;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The framework with the image's bundles. Levels 1 to 4 are the node and must all start; level 5 are tools, which start after the
 * node has begun to serve, so that they cost it no start time. Owned by the main thread; {@link #stop} may come from the shutdown hook.
 */
record FrameworkLauncher(Framework framework, ClassPathConnector connector, StopTimer stopTimer, StopWatchdog watchdog) {

    /** The service that exists while clients are served; by name, since bundles have their own class of that name. */
    private static final String SERVING = "io.tenon.api.ClientAddresses";
    /** The first requests and the compilation of their code need the processor more. {@code tenon shell} waits for its node. */
    private static final Duration TOOLS_PAUSE = Duration.ofSeconds(2);
    /** A node without a quorum serves late, and its operator needs the tools. */
    private static final Duration TOOLS_WAIT_MAX = Duration.ofSeconds(10);
    private static final long STOP_POLL_MILLIS = 50;

    /**
     * Creates the framework without bundles.
     *
     * @param more     further properties of the framework
     * @param cache    an empty folder that no other process uses
     * @param notifier learns of progress of a long start, and of the stop
     */
    static FrameworkLauncher create(NodeConfig config, Map<String, String> more, Path cache, SystemdNotifier notifier) throws BundleException {
        Image image = Image.current();
        var properties = new HashMap<>(more);
        properties.put("gosh.args", "--nointeractive --noshutdown");
        properties.putAll(image.properties());
        BuildInfo build = BuildInfo.current();
        properties.putAll(Map.of("tenon.build.version", build.version(), "tenon.build.commit", build.gitSha()));
        ClassPathConnector connector = ClassPathConnector.ofThisProcess();
        Framework framework = new NodeFramework(connector, Signals::isEnding).create(config, properties, cache);
        var stopTimer = new StopTimer(System::nanoTime);
        var watchdog = new StopWatchdog(stopTimer, config);
        var launcher = new FrameworkLauncher(framework, connector, stopTimer, watchdog);
        launcher.offer("tenon.log.levels", BiFunction.class, new RuntimeLogLevels());
        launcher.offer("tenon.log.tail", Supplier.class, LoggingSetup.tail());
        launcher.offer("tenon.log.flags", BiConsumer.class, (BiConsumer<Map<String, String>, Set<String>>) LoggingSetup::follow);
        launcher.offer("tenon.start.progress", Runnable.class, notifier::starting);
        // Felix calls the listeners of different bundles in no fixed order. If the kernel's comes first and hangs, the one below never runs.
        launcher.offer("tenon.stop.postpone", Consumer.class, (Consumer<Duration>) delay -> {
            stopTimer.postpone(delay);
            watchdog.start();
        });
        framework.getBundleContext().addBundleListener((SynchronousBundleListener) event -> {
            if (event.getBundle().getBundleId() == 0 && event.getType() == BundleEvent.STOPPING) {
                // systemd never takes back the state "stopping", and would kill the restarted process when its timeout ends.
                if (!ServerMain.isRestarting()) {
                    notifier.stopping();
                }
                watchdog.start();
            }
        });
        return launcher;
    }

    /** Registers a service, which bundles find by the property. Its type is one of the JDK, because bundles do not share the launcher's classes. */
    <S> void offer(String property, Class<S> type, S service) {
        framework.getBundleContext().registerService(type, service, new Hashtable<>(Map.of(property, true)));
    }

    /** Why the replicated state or a temporary flag forbids that the node restarts itself. The kernel offers the answers. */
    Optional<String> restartRefusal() {
        BundleContext context = framework.getBundleContext();
        try {
            return context.getServiceReferences(Supplier.class, "(tenon.restart.refusal=true)").stream().<Supplier<?>>map(context::getService)
                    .filter(Objects::nonNull).flatMap(refusal -> ((Optional<?>) refusal.get()).stream()).findFirst().map(String::valueOf);
        } catch (InvalidSyntaxException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** Tells the delay when a bundle offers or withdraws its guard. Called before {@link #start}. */
    @SuppressWarnings("unchecked")
    void findGuardFor(StopDelay delay) throws InvalidSyntaxException {
        BundleContext context = framework.getBundleContext();
        context.addServiceListener(event -> {
            if (event.getType() == ServiceEvent.UNREGISTERING) {
                delay.remove();
            } else if (context.getService(event.getServiceReference()) instanceof Function<?, ?> guard) {
                delay.add((Function<Duration, CompletableFuture<?>>) guard);
            }
        }, "(" + StopDelay.PROPERTY + "=true)");
    }

    /**
     * Installs the plan's bundles from the installation, and starts the node's.
     *
     * @return a line for each part that did not start; if there is one, the node must be stopped
     */
    List<String> start(Installation installation, Plan plan) throws BundleException {
        var failures = Collections.synchronizedList(new ArrayList<String>());
        framework.getBundleContext().addFrameworkListener(event -> {
            if (event.getType() == FrameworkEvent.ERROR && isOfNode(event.getBundle())) {
                failures.add("bundle " + nameOf(event.getBundle()) + ": " + event.getThrowable().getMessage());
            }
        });
        for (BundleJar jar : installation.jars().stream().filter(each -> plan.state(each.symbolicName()) != RunState.ABSENT).toList()) {
            framework.adapt(FrameworkStartLevel.class).setInitialBundleStartLevel(installation.levels().get(jar.symbolicName()));
            Bundle bundle = framework.getBundleContext().installBundle(connector.location(jar.file()));
            if (bundle.getHeaders().get(Constants.FRAGMENT_HOST) == null && plan.state(jar.symbolicName()) == RunState.RUNNING) {
                // Not yet: the framework is at level 0 and only notes it.
                bundle.start();
            }
        }
        // The runtime installs the added jars before the bundles start that may need them.
        Set<String> deployed = Set.copyOf(plan.bundles().values().stream().map(Plan.Entry::jar).filter(jar -> !jar.isShipped())
                .flatMap(jar -> jar.manifest().mandatory(Constants.EXPORT_PACKAGE).stream()).flatMap(clause -> clause.paths().stream()).toList());
        List<String> missing = missingPackages(framework.getBundleContext().getBundles(), deployed);
        if (!missing.isEmpty()) {
            return missing;
        }
        connector.settle(framework.getBundleContext().getBundles(), deployed);
        // A framework that a signal has stopped meanwhile would be initialized and started again.
        if (!Signals.isEnding()) {
            framework.start();
        }
        return List.copyOf(failures);
    }

    private static boolean isOfNode(Bundle bundle) {
        return bundle.getBundleId() > 0 && bundle.adapt(BundleStartLevel.class).getStartLevel() <= NodeFramework.NODE_LEVEL;
    }

    /** Completes when the node has begun to serve clients. */
    CompletableFuture<Void> serving() throws InvalidSyntaxException {
        var serving = new CompletableFuture<Void>();
        serving.thenRun(watchdog::served);
        BundleContext context = framework.getBundleContext();
        // Listens to all services: by default the framework hides a service whose class is not that of the class path.
        context.addServiceListener((AllServiceListener) _ -> serving.complete(null), "(" + Constants.OBJECTCLASS + "=" + SERVING + ")");
        if (context.getAllServiceReferences(SERVING, null) != null) {
            serving.complete(null);
        }
        return serving;
    }

    /** Starts the tools soon after the node has begun to serve, so that they cost it no start time. Returns at once. */
    void startToolsAfter(CompletableFuture<Void> serving) {
        serving.thenRunAsync(() -> { }, CompletableFuture.delayedExecutor(TOOLS_PAUSE.toMillis(), TimeUnit.MILLISECONDS))
                .completeOnTimeout(null, TOOLS_WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .thenRunAsync(this::resolveTools).exceptionally(this::reportUnresolved).thenRun(this::startTools);
    }

    /**
     * Felix aborts a start that has to resolve its bundle while another thread resolves it, as each reader of the bundle's entries does. This fails if a
     * bundle is removed or the framework stops meanwhile. Each start then resolves its bundle, and reports what is missing.
     */
    private void resolveTools() {
        // A search resolves a bundle. FrameworkWiring would call the listeners of plugins under the global lock, which could deadlock.
        List.of(framework.getBundleContext().getBundles()).stream().filter(bundle -> bundle.getBundleId() > 0 && !isOfNode(bundle))
                .filter(tool -> tool.adapt(BundleStartLevel.class).isPersistentlyStarted()).forEach(tool -> tool.findEntries("/", "META-INF", false));
    }

    /** A framework that stops starts no tools, so the failure has no effect then. */
    private Void reportUnresolved(Throwable failure) {
        LoggerFactory.getLogger(FrameworkLauncher.class).atLevel(framework.getState() == Bundle.ACTIVE ? Level.WARN : Level.DEBUG)
                .log("the tools were not resolved before their start reason=\"{}\"", String.valueOf(failure.getCause()));
        return null;
    }

    /** Not while the framework stops: it would take up the new level after that, and start all bundles again. */
    private void startTools() {
        if (framework.getState() == Bundle.ACTIVE) {
            framework.adapt(FrameworkStartLevel.class).setStartLevel(NodeFramework.TOOLS_LEVEL);
        }
    }

    /** Waits until the framework has stopped, for any reason. */
    void awaitEnd() throws InterruptedException {
        framework.waitForStop(0);
    }

    /**
     * Stops all bundles in reverse order and waits up to the limit, as {@link StopTimer} counts it.
     *
     * @return false when the stop has not even begun: the framework finishes its start first
     */
    boolean stop(Duration limit) throws BundleException, InterruptedException {
        long begunNanos = System.nanoTime();
        framework.stop();
        boolean stopped = false;
        while (!stopped && !stopTimer.isExpired(begunNanos, limit)) {
            stopped = framework.waitForStop(STOP_POLL_MILLIS).getType() != FrameworkEvent.WAIT_TIMEDOUT;
        }
        return framework.getState() != Bundle.STARTING;
    }

    /**
     * A line for each bundle of the node that imports a package whose jar was removed.
     *
     * @param deployed packages that are exported later
     */
    private static List<String> missingPackages(Bundle[] bundles, Set<String> deployed) {
        Set<String> exported = new HashSet<>(deployed);
        List.of(bundles).forEach(bundle -> BundlePackages.exportedBy(bundle, exported));
        List<String> lines = new ArrayList<>();
        for (Bundle bundle : bundles) {
            List<String> missing = lacking(bundle, exported);
            if (!missing.isEmpty() && isOfNode(bundle)) {
                String more = missing.size() > 1 ? " and " + (missing.size() - 1) + " more" : "";
                lines.add(nameOf(bundle) + " needs the package " + missing.getFirst() + more
                        + ", and no bundle of this installation exports it: a jar is missing below bundles/");
            }
        }
        return lines;
    }

    private static List<String> lacking(Bundle bundle, Set<String> exported) {
        return bundle.adapt(BundleRevision.class).getDeclaredRequirements(BundleRevision.PACKAGE_NAMESPACE).stream().filter(BundlePackages::isMandatory)
                .map(BundlePackages::nameOf).filter(name -> !exported.contains(name)).toList();
    }

    /** The name of a bundle for operators. */
    private static String nameOf(Bundle bundle) {
        return BundleName.of(bundle.getHeaders("")::get, bundle.getLocation()).text();
    }
}
