package io.tenon.cli;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.BootstrapCheck;
import io.tenon.api.config.LogChoice;
import io.tenon.api.config.ManagedDirectory;
import io.tenon.api.config.ManagingBundle;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.UrlAddress;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.api.memory.NativeBudget;
import io.tenon.cli.command.BuildInfo;
import io.tenon.cli.command.LateFlags;
import io.tenon.cli.command.StartupAction;
import io.tenon.cli.compat.CompatChoice;
import io.tenon.cli.compat.CompatRestart;
import io.tenon.cli.compat.StoredVersions;
import io.tenon.cli.image.InstalledFlags;
import io.tenon.cli.log.LogLine;
import io.tenon.cli.log.LogLine.Severity;
import io.tenon.cli.log.LoggingSetup;
import io.tenon.cli.process.CompilerPriority;
import io.tenon.cli.process.HeapHeadroom;
import io.tenon.cli.process.Libc;
import io.tenon.cli.process.ProcessRestart;
import io.tenon.cli.process.Signals;
import io.tenon.cli.process.SystemdNotifier;
import io.tenon.runtime.host.deploy.Supervisor;
import io.tenon.runtime.plan.ChosenFlags;
import io.tenon.runtime.plan.Installation;
import io.tenon.runtime.plan.Plan;
import io.tenon.spi.transport.ClusterLookup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.osgi.framework.BundleException;
import org.osgi.framework.InvalidSyntaxException;
import org.slf4j.LoggerFactory;

/**
 * Runs the process. Flags are checked before anything is changed; then the framework runs until it is stopped by a signal, by a bundle
 * ({@code NodeControl.fail} leaves the exit code in the system property {@value #EXIT_CODE}) or by the shell.
 */
public final class ServerMain {

    /** Set by the bundle that ends the node. */
    static final String EXIT_CODE = "tenon.exit.code";
    /** Set when the node has stopped because its cluster or its peers have this version, and not the one that the node followed. */
    private static final String CLUSTER_VERSION = "tenon.cluster.version";
    /** Set when an applicant has stopped to become the recovered member in this directory. */
    private static final String RECOVERED = "tenon.recovered.directory";
    /** Set by {@code bin/tenon} when it was started as {@code etcd}. */
    private static final String PROCESS_NAME = "tenon.process.name";
    /** Time limit for the stop after a signal, once clients are answered. The process then exits at once, without losing data. */
    private static final Duration SIGNAL_STOP_MAX = Duration.ofMillis(1_800);
    private static final Duration CLEANUP_MAX = Duration.ofMillis(1000);
    /** The same for a stop without a signal. */
    static final Duration STOP_MAX = Duration.ofSeconds(5);
    /** How long a stop waits for the next version of the bundle that delays it. */
    private static final Duration GUARD_UPDATE_TIMEOUT = Duration.ofSeconds(10);
    /** Counted down when the main thread has cleaned up and is about to exit. */
    private static final CountDownLatch DONE = new CountDownLatch(1);

    /** The bundles of this start, and their flags. */
    private record Bundles(Installation installation, Plan plan, InstalledFlags flags, LateFlags lateFlags) {
    }

    private ServerMain() {
    }

    public static void main(String[] arguments) {
        Optional<String> noHandlers = Signals.install();
        ProcessRestart.noteInheritedFiles();
        LoggingSetup.install();
        noHandlers.ifPresent(reason -> log(new LogLine(Severity.INFO, "signals will end the process with an exit code, as in any JVM").with("reason", reason)));
        Optional.ofNullable(System.getProperty(PROCESS_NAME)).ifPresent(ServerMain::nameProcess);
        int exitCode = serve(List.of(arguments));
        Optional<String> clusterVersion = nextVersion();
        if (exitCode != 0 && clusterVersion.isPresent()) {
            exitCode = answer(RestartCheck.startWith(List.of(arguments), System.getenv(), clusterVersion.get()), _ -> restartWith(clusterVersion.get()));
        }
        DONE.countDown();
        Signals.exit(exitCode);
    }

    /** Sets the name that pgrep and {@code ps -C} search. Each exec, also that of a restart, makes it "java" again. */
    private static void nameProcess(String name) {
        try {
            Files.writeString(Path.of("/proc/self/comm"), name, StandardOpenOption.WRITE);
        } catch (IOException e) {
            log(new LogLine(Severity.INFO, "cannot set the name of the process").with("reason", e.toString()));
        }
    }

    /** @return the exit code */
    private static int serve(List<String> arguments) {
        try {
            Image image = Image.current();
            Optional<Path> directory = StartupAction.dataDirectory(arguments, System.getenv());
            Optional<Plan.Inputs> inputs = directory.isPresent() ? Optional.of(image.inputs(directory.get())) : Optional.empty();
            InstalledFlags bundles = inputs.isPresent() ? InstalledFlags.declare(image.home(), Plan.jars(inputs.get())) : InstalledFlags.declare(image.home());
            StartupAction checked = checked(invocation(arguments, StoredVersions::of), arguments, bundles);
            if (checked instanceof StartupAction.Start start && start.versionFixedBy().isEmpty() && System.getenv(CompatChoice.CLUSTER_VERSION) == null
                    && !DataDirectorySetup.hasLog(start.config())) {
                checked = start.asFirstStart(ServerMain::lookup, data -> checked(invocation(arguments, data), arguments, bundles));
            }
            return answer(checked, start -> run(start, arguments, bundles, inputs.filter(_ -> directory.equals(Optional.of(start.config().dataDirectory())))));
        } catch (IOException e) {
            log(new LogLine(Severity.FATAL, "cannot start").with("error", e.getMessage()));
            return 1;
        }
    }

    private static NodeConfig withChoices(NodeConfig config, LateFlags flags, Plan.Inputs inputs) {
        return inputs.stored().all().isEmpty() ? config : new ChosenFlags(config.flags(), flags.given()).with(inputs.stored()).config();
    }

    /** Only the values that count have to be usable. A choice may add a missing flag, or replace the name of a removed file. */
    private static StartupAction checked(StartupAction asked, List<String> arguments, InstalledFlags bundles) {
        StartupAction checked = asked.checkedBy(bundles);
        if (!(asked instanceof StartupAction.Start start && checked instanceof StartupAction.Refuse)) {
            return checked;
        }
        try {
            NodeConfig kept = withChoices(start.config(), new LateFlags(arguments, System.getenv()), Image.current().inputs(start.config().dataDirectory()));
            if (kept.flags().equals(start.config().flags())) {
                return checked;
            }
            checkKept(bundles, kept);
            return asked;
        } catch (IOException refused) {
            return new StartupAction.Refuse(start.notices(), start.placement().apply(LogLine.unverified(refused.getMessage())));
        }
    }

    private static String keptHint(NodeConfig config) {
        return ". The value may come from a kept choice. To list or reset those, run: tenon util choices --data-dir " + config.dataDirectory();
    }

    private static StartupAction invocation(List<String> arguments, StoredVersions.VersionSource data) {
        return StartupAction.of(arguments, System.getenv(), BuildInfo.current(), data);
    }

    /** @return the exit code */
    private static int answer(StartupAction asked, ToIntFunction<StartupAction.Start> run) {
        return switch (asked) {
            case StartupAction.Print speak -> {
                System.out.print(speak.out());
                System.err.print(speak.err());
                yield speak.exitCode();
            }
            case StartupAction.Refuse refuse -> {
                refuse.notices().forEach(ServerMain::log);
                log(refuse.reason());
                yield 1;
            }
            case StartupAction.Start start -> run.applyAsInt(start);
        };
    }

    /** True if the process starts again when the node has stopped. */
    static boolean isRestarting() {
        return !Signals.isEnding() && Stream.of(CLUSTER_VERSION, RemovedMember.REMOVED_FROM, RECOVERED, Supervisor.AGAIN_PROPERTY)
                .anyMatch(reason -> System.getProperty(reason) != null);
    }

    /** Stops the node, and leaves the reason for its restart in a property. {@link StopWatchdog} takes over if the stop hangs. */
    private static void stopToRestart(FrameworkLauncher framework, String property, String value) {
        System.setProperty(property, value);
        System.setProperty(EXIT_CODE, "1");
        try {
            framework.stop(STOP_MAX);
        } catch (BundleException | InterruptedException e) {
            LoggerFactory.getLogger(ServerMain.class).error("cannot stop the framework", e);
        }
    }

    /** The version of the cluster, if the node stops to start again with it. */
    static Optional<String> nextVersion() {
        return Optional.ofNullable(System.getProperty(CLUSTER_VERSION)).filter(_ -> !Signals.isEnding());
    }

    /** Restarts the process with this version. Returns the exit code if that is impossible. */
    static int restartWith(String clusterVersion) {
        log(new LogLine(Severity.INFO, "restarting with the version of the cluster").with("cluster-version", clusterVersion));
        try {
            ProcessRestart.begin(Map.of(CompatChoice.CLUSTER_VERSION, clusterVersion, Supervisor.DEFER_VARIABLE, "false"));
        } catch (IOException refused) {
            log(new LogLine(Severity.FATAL, refused.getMessage()));
        }
        return 1;
    }

    /** The node starts all the same: the heap is only a maximum, and a small store may never reach it. */
    private static void warnOfShortfall(NativeBudget.Shortfall shortfall) {
        log(new LogLine(Severity.WARN, "the heap does not fit into the memory limit, so the kernel may kill this node under load")
                .with("limit", shortfall.limitMib() + " MiB").with("needed-limit", shortfall.neededLimitMib() + " MiB")
                .with("hint", "raise the limit, or set TENON_HEAP=" + shortfall.fittingHeapMib() + "m; a node needs less after tenon prepare"));
    }

    /** @param read the inputs of the plan, if they have been read for this data directory */
    private static int run(StartupAction.Start start, List<String> arguments, InstalledFlags bundles, Optional<Plan.Inputs> read) {
        // On a thread of its own, because the first call of a C function takes some milliseconds.
        Thread.ofPlatform().daemon().name("tenon-priority").start(ServerMain::lowerCompiler);
        HeapHeadroom.start();
        NodeConfig config = start.config();
        var directory = new DataDirectorySetup(config.dataDirectory());
        try {
            Plan.Inputs inputs = read.isPresent() ? read.get() : Image.current().inputs(config.dataDirectory());
            var lateFlags = new LateFlags(arguments, System.getenv());
            NodeConfig kept = withChoices(config, lateFlags, inputs);
            openLog(LogChoice.of(kept.flags()), config);
            start.notices().forEach(ServerMain::log);
            Image.current().ignoredFiles().forEach(ServerMain::log);
            NativeBudget.ofProcess().shortfall().ifPresent(ServerMain::warnOfShortfall);
            if (ManagingBundle.of(config.flags()).isPresent()) {
                config = new ManagedDirectory(config.dataDirectory()).withRequests(config);
            } else if (!DataDirectorySetup.hasLog(config)) {
                config = withMembers(config);
                BootstrapCheck.check(config, UrlAddress::lookUp);
            }
            // Before anything is installed, so that an incomplete profile is reported at once.
            Plan plan = Plan.of(inputs, Plan.Request.of(kept, lateFlags.given()));
            if (!check(plan, kept)) {
                return 1;
            }
            if (!kept.flags().equals(start.config().flags())) {
                checkKept(bundles, kept);
            }
            directory.create();
            LoggingSetup.replaceStandardStreams();
            var restartCheck = new RestartCheck(arguments, System.getenv(), start.config(), Image.current());
            int exitCode;
            try (DataDirectorySetup.FrameworkCache cache = directory.claimCache()) {
                exitCode = runFramework(config, cache.folder(), new Bundles(inputs.installation(), plan, bundles, lateFlags),
                        new CompatRestart(start.versionFixedBy(), restartCheck::refusal));
            }
            prepareNextStart(config, exitCode != 0);
            return exitCode;
        } catch (BadFlagException e) {
            log(new LogLine(Severity.FATAL, "discovery failed").with("error", e.getMessage()));
        } catch (IOException e) {
            log(new LogLine(Severity.FATAL, e.getMessage()));
        } catch (BundleException | InvalidSyntaxException e) {
            if (!Signals.isEnding()) {
                log(new LogLine(Severity.FATAL, "cannot start the framework").with("error", e.toString()));
            }
        } catch (RuntimeException e) {
            // After an early signal the JVM no longer accepts a shutdown hook.
            if (!Signals.isEnding()) {
                LoggerFactory.getLogger(ServerMain.class).error("the start failed", e);
            }
        }
        return 1;
    }

    /** Moves the data of a removed or recovered member, and restarts the process if the node asked for that. {@link StopWatchdog} may call it too. */
    static synchronized void prepareNextStart(NodeConfig config, boolean failed) throws IOException {
        if (RemovedMember.setAside(config) && !Signals.isEnding()) {
            ProcessRestart.begin(Map.of(Supervisor.DEFER_VARIABLE, "false"));
        } else if (System.getProperty(RECOVERED) != null && !Signals.isEnding()) {
            DataDirectorySetup.installRecovered(Path.of(System.getProperty(RECOVERED)), config);
            ProcessRestart.begin(Map.of(Supervisor.DEFER_VARIABLE, "false"));
        } else if (failed && System.getProperty(Supervisor.AGAIN_PROPERTY) != null && !Signals.isEnding()) {
            ProcessRestart.begin(Map.of(Supervisor.DEFER_VARIABLE, System.getProperty(Supervisor.AGAIN_PROPERTY)));
        }
    }

    /** Logs the mistakes in the profile and the flags. False if they end the start. */
    private static boolean check(Plan plan, NodeConfig config) {
        plan.errors().forEach(error -> log(new LogLine(Severity.FATAL, "cannot start").with("error", error)));
        InstalledFlags.withoutEffect(config, plan.bundles().values().stream().filter(entry -> entry.state() == RunState.RUNNING || !plan.errors().isEmpty())
                .map(entry -> entry.jar().name()).toList()).forEach((flag, bundle) ->
                log(new LogLine(Severity.WARN, "flag has no effect, because its bundle does not run").with("flag", flag).with("bundle", bundle)));
        return plan.errors().isEmpty();
    }

    /** A kept value that a bundle refuses ends the start, as the flag would: it may ask for a protection. */
    private static void checkKept(InstalledFlags bundles, NodeConfig kept) throws IOException {
        try {
            bundles.check(kept);
        } catch (BadFlagException refused) {
            throw new IOException(refused.getMessage() + keptHint(kept), refused);
        }
    }

    private static void openLog(LogChoice log, NodeConfig configured) throws IOException {
        try {
            LoggingSetup.apply(log);
        } catch (IOException unusable) {
            throw log.equals(LogChoice.of(configured.flags())) ? unusable : new IOException(unusable.getMessage() + keptHint(configured), unusable);
        }
    }

    private static Optional<ClusterLookup> lookup() {
        return ServiceLoader.load(ClusterLookup.class).findFirst();
    }

    private static NodeConfig withMembers(NodeConfig config) {
        if (config.text("discovery-srv").isEmpty()) {
            return config;
        }
        NodeConfig discovered = lookup().orElseThrow(() -> BadFlagException.refused("--discovery-srv needs the installation's transport")).withMembers(config);
        log(new LogLine(Severity.INFO, "discovered the members of the cluster").with("initial-cluster", discovered.flags().get("initial-cluster")));
        return discovered;
    }

    private static int runFramework(NodeConfig config, Path cache, Bundles bundles, CompatRestart restart)
            throws IOException, BundleException, InvalidSyntaxException {
        BuildInfo build = BuildInfo.current();
        log(new LogLine(Severity.INFO, "starting").with("name", config.name()).with("data-dir", config.dataDirectory().toString())
                .with("tenon-version", build.version()).with("git-sha", build.gitSha()).with("compat", config.compat().serverVersion()));
        if (config.isOn("memory-mlock")) {
            Libc.lockMemory();
        }
        SystemdNotifier notifier = SystemdNotifier.at(Optional.ofNullable(System.getenv("NOTIFY_SOCKET")));
        FrameworkLauncher framework = FrameworkLauncher.create(config, bundles.flags.properties(bundles.lateFlags.given()), cache, notifier);
        // The values of flags that a deployed bundle adds.
        framework.offer("tenon.flags.late", Function.class, bundles.lateFlags);
        // The restart with the version of the peers: why it is impossible, and its request, which returns at once.
        framework.offer("tenon.version.restart", Supplier.class, (Supplier<Optional<String>>) restart::obstacle);
        framework.offer("tenon.version.restart", Consumer.class, (Consumer<String>) version -> Thread.ofPlatform().daemon().name("tenon-follow")
                .start(() -> restart.request(version, framework::restartRefusal, () -> stopToRestart(framework, CLUSTER_VERSION, version))));
        // The restart of an applicant as the recovered member in a directory. The call returns at once.
        framework.offer("tenon.recovered.start", Consumer.class, (Consumer<Path>) directory -> Thread.ofPlatform().daemon().name("tenon-recovered")
                .start(() -> stopToRestart(framework, RECOVERED, directory.toString())));
        StopDelay delay = new StopDelay(GUARD_UPDATE_TIMEOUT);
        framework.findGuardFor(delay);
        Signals.delayBy(delay::await);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stopOnSignal(framework, delay), "tenon-stop"));
        try {
            if (!start(framework, bundles, notifier)) {
                return 1;
            }
            framework.awaitEnd();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return 1;
        }
        return Integer.getInteger(EXIT_CODE, 0);
    }

    /** @return false when a part did not start and the node was stopped again */
    private static boolean start(FrameworkLauncher framework, Bundles bundles, SystemdNotifier notifier) throws BundleException,
            InvalidSyntaxException, InterruptedException {
        try {
            List<String> failures = framework.start(bundles.installation, bundles.plan);
            if (!failures.isEmpty() && !Signals.isEnding()) {
                failures.forEach(failure -> log(new LogLine(Severity.FATAL, "cannot start").with("error", failure)));
                framework.stop(STOP_MAX);
                return false;
            }
            CompletableFuture<Void> serving = framework.serving();
            serving.thenRun(notifier::ready);
            // Again, for compiler threads that were added since.
            serving.thenRunAsync(ServerMain::lowerCompiler);
            framework.startToolsAfter(serving);
        } catch (RuntimeException | BundleException e) {
            // A signal, or the node itself, may stop the framework while it starts; the errors that follow are expected.
            if (!Signals.isEnding() && System.getProperty(EXIT_CODE) == null) {
                throw e;
            }
        }
        return true;
    }

    private static void lowerCompiler() {
        try {
            CompilerPriority.lower();
        } catch (IOException e) {
            log(new LogLine(Severity.INFO, "cannot lower the priority of compiler threads").with("reason", e.getMessage()));
        }
    }

    /** The shutdown hook. It also runs when the main thread ends the process, and then has nothing to do. */
    private static void stopOnSignal(FrameworkLauncher framework, StopDelay delay) {
        if (DONE.getCount() == 0) {
            return;
        }
        Instant begun = Instant.now();
        // Ends the process even if the framework cannot begin its stop. A platform that allows days for the guard would not kill it.
        framework.watchdog().start();
        delay.end();
        try {
            if (!framework.stop(SIGNAL_STOP_MAX) || !DONE.await(CLEANUP_MAX.toMillis(), TimeUnit.MILLISECONDS)) {
                framework.watchdog().removeSocketFiles(begun);
                log(new LogLine(Severity.INFO, "the process ends before all bundles have stopped; no data is lost"));
            }
        } catch (BundleException | InterruptedException e) {
            LoggerFactory.getLogger(ServerMain.class).error("cannot stop the framework", e);
        }
    }

    private static void log(LogLine line) {
        LoggingSetup.write(LoggerFactory.getLogger(ServerMain.class), line);
    }
}
