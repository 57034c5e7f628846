package io.tenon.runtime.host.deploy;

import io.tenon.api.config.SmallTextFile;
import io.tenon.api.deploy.BundleChoices;
import io.tenon.api.deploy.ChoiceStatus.Scope;
import io.tenon.api.deploy.DeployOutcome;
import io.tenon.api.deploy.PlannedBundle;
import io.tenon.api.deploy.PlannedBundle.Importance;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.api.status.Lack;
import io.tenon.runtime.plan.BundleJar;
import io.tenon.runtime.plan.BundleManifest;
import io.tenon.runtime.plan.Choices.Choice;
import io.tenon.runtime.plan.Choices.Kind;
import io.tenon.runtime.plan.Plan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.FrameworkListener;
import org.osgi.framework.SynchronousBundleListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Keeps the bundles in line with the plan, one change after the other on one thread. Added jars are installed before the node's bundles start; this thread
 * starts and checks them after those of the installation. Clients wait for that.
 */
public final class Supervisor implements NodeHealth.StartListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);
    /** If this system property is set, the launcher restarts the process after the node's end, with its value in {@link #DEFER_VARIABLE}. */
    public static final String AGAIN_PROPERTY = "tenon.deploy.again";
    /** If this is true, the member boots without the added jars that take part in a boot. They are then deployed one by one, before clients are served. */
    public static final String DEFER_VARIABLE = "TENON_DEFER_JARS";
    static final DeployOutcome NO_CHANGE = new DeployOutcome.Done("no change is under way", Duration.ZERO);
    private static final Duration END_TIMEOUT = Duration.ofSeconds(1);

    final PlanState state;
    final PlanExecutor executor;
    final BundleUpdater updater;
    final FrameworkBundles framework;
    final BundleContents contents;
    private final BundleContext bundles;
    private final NodeHealth health;
    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(1, Thread.ofPlatform().daemon().name("tenon-deploy").factory());
    private final FrameworkListener frameworkListener = _ -> stepSoon();
    private final SynchronousBundleListener bundleListener = this::onBundleEvent;
    /** True if a bundle or the member has changed since the last step. Written by any thread. */
    private final AtomicBoolean changed = new AtomicBoolean(true);
    /** The added jars that may be the cause of a failed boot. */
    private final List<BundleJar> suspects;
    /** Once it is empty, it stays so. */
    private volatile List<Lack> lacks = List.of(new Lack("the start of the bundles", "clients", "each added jar is started and checked first"));
    private volatile PlanReport report = PlanReport.EMPTY;
    private Optional<String> unsaved = Optional.empty();

    Supervisor(BundleContext bundles, NodeHealth health, TrialVersions trialVersions, PlanState state) throws IOException {
        this.bundles = bundles;
        this.health = health;
        this.state = state;
        framework = new FrameworkBundles(bundles);
        contents = new BundleContents(framework, JarStore.of(bundles));
        Duration limit = state.inventory.settings().selfCheck();
        SelfCheck check = new SelfCheck(new ComponentCheck(bundles), health, trialVersions, DeployClock.SYSTEM, limit);
        updater = new BundleUpdater(framework, contents, check, trialVersions, new BundleStarter(limit, DeployClock.SYSTEM), health, state.flags);
        executor = new PlanExecutor(state, framework, contents, updater);
        suspects = state.addedJars().stream().filter(jar -> state.failed.outcome(jar.digest()).isEmpty() && takesPartInBoot(jar)).toList();
        if (Boolean.parseBoolean(System.getenv(DEFER_VARIABLE))) {
            suspects.forEach(jar -> state.deferred.put(jar.digest(), jar.text() + " is deployed when the member has booted"));
        }
    }

    /** An additional engine does not count, because it is either unused or has the data. */
    private boolean takesPartInBoot(BundleJar jar) {
        Set<String> needs = jar.manifest().needs();
        return state.installation.find(jar.symbolicName()).isPresent() || !needs.contains(BundleManifest.PACKAGE + "io.tenon.spi.storage")
                && needs.stream().anyMatch(need -> need.matches(".* io\\.tenon\\.spi\\.(state|log|consensus|election)"));
    }

    /** Installs the added jars before the bundles of the node start. Called by the thread that starts the kernel. */
    void begin() throws IOException {
        Files.deleteIfExists(startRequest());
        health.supervise(this);
        if (!state.stored.all().isEmpty() || !state.inventory.files().isEmpty()) {
            settle();
        }
        bundles.addFrameworkListener(frameworkListener);
        bundles.addBundleListener(bundleListener);
        long pollMillis = state.inventory.settings().poll().toMillis();
        thread.scheduleWithFixedDelay(this::step, pollMillis, pollMillis, TimeUnit.MILLISECONDS);
    }

    private Path startRequest() {
        return state.flags.config().dataDirectory().resolve(BundleChoices.START_REQUEST);
    }

    private void stepSoon() {
        changed.set(true);
        try {
            thread.execute(this::step);
        } catch (RejectedExecutionException rejected) {
            LOG.debug("the framework stops", rejected);
        }
    }

    /** Scans the folder, and carries out the plan if its inputs have changed. */
    void step() {
        try {
            if (!framework.hasReached(0)) {
                return;
            }
            boolean isDue = state.inventory.step(jar -> state.failed.forget(jar.digest()::equals));
            isDue |= readMember();
            isDue |= unsaved.isPresent() || !lacks.isEmpty() && state.inventory.readCopies();
            isDue |= executor.step();
            if (Files.exists(startRequest())) {
                startRequested();
            }
            if (changed.getAndSet(false) || isDue || !lacks.isEmpty() && !health.engines().isEmpty()) {
                settle();
            } else {
                contents.copyNext();
            }
        } catch (IOException | RuntimeException | Error failure) {
            // A bug in here must not end the supervision.
            LOG.atLevel(thread.isShutdown() ? Level.DEBUG : Level.ERROR).setCause(failure).log("a step of the deployment failed");
        }
    }

    /** True if the member has booted or uses other engines since the last call. */
    private boolean readMember() {
        Set<String> engines = health.engines();
        boolean isNew = !engines.isEmpty() && !(state.isBooted && engines.equals(state.engines));
        if (isNew) {
            state.isBooted = true;
            state.engines = engines;
            state.deferred.clear();
        }
        return isNew;
    }

    private void startRequested() throws IOException {
        try {
            String name = SmallTextFile.read(startRequest()).strip();
            if (framework.find(name).filter(bundle -> bundle.getState() != Bundle.ACTIVE).isPresent()) {
                state.choose(state.choices().choosing(new Choice(Kind.STATE, name, RunState.RUNNING.name(), Map.of(), Scope.UNTIL_RESTART)));
                executor.carryOut(name).ifPresent(outcome -> LOG.info("a file has requested the start of a bundle now=\"{}\"", outcome.text()));
            }
        } finally {
            Files.delete(startRequest());
        }
    }

    /** Carries out the plan, saves what the next start has to know, and then reports. */
    private void settle() throws IOException {
        executor.carryOut("");
        if (thread.isShutdown()) {
            return;
        }
        Plan plan = state.plan();
        List<Lack> missing = lacks.isEmpty() || !state.isBooted ? lacks : missingProtections(plan);
        save(plan, missing);
        PlanReport before = report;
        report = PlanReport.of(state, executor, unsaved);
        report.logChangesSince(before);
        updater.restartReason().ifPresentOrElse(reason -> {
            if (unsaved.isEmpty()) {
                System.setProperty(AGAIN_PROPERTY, "false");
            }
            health.fail(reason);
        }, () -> lacks = missing);
        contents.retainCopies(state.addedJars());
    }

    /** A start that does not boot, or lacks a protection, bans no jar. A process that has not booted may be a second one on the same data directory. */
    private void save(Plan plan, List<Lack> missing) {
        try {
            if (state.isBooted) {
                executor.record(plan, health);
                if (missing.isEmpty()) {
                    state.recordRejected();
                }
                state.inventory.save(state.stored);
            }
            if (missing.isEmpty() || updater.needsRestart()) {
                state.failed.save();
            }
            unsaved = Optional.empty();
        } catch (IOException failure) {
            unsaved = Optional.of("the next start may run other jars, because their state cannot be saved: " + failure);
        }
    }

    private List<Lack> missingProtections(Plan plan) {
        List<Lack> missing = new ArrayList<>(plan.obstacles());
        plan.bundles().values().stream().filter(entry -> entry.importance() == Importance.PROTECTION && entry.state() == RunState.RUNNING)
                .forEach(entry -> framework.find(entry.jar().symbolicName()).filter(bundle -> bundle.getState() == Bundle.ACTIVE)
                        .map(bundle -> new ComponentCheck(bundles).failure(bundle)).orElse(Optional.of("its bundle has not started"))
                        .ifPresent(reason -> missing.add(new Lack("the protection " + entry.jar().name().text(), "clients", reason))));
        return List.copyOf(missing);
    }

    /** Runs a command of the operator on the deploy thread, and waits for it. */
    DeployOutcome run(Callable<DeployOutcome> command) {
        try {
            return thread.submit(() -> {
                readMember();
                executor.carryOut("");
                DeployOutcome outcome = command.call();
                settle();
                return outcome;
            }).get();
        } catch (ExecutionException failure) {
            throw new IllegalStateException("a change of bundles failed: " + failure.getCause(), failure.getCause());
        } catch (RejectedExecutionException | CancellationException rejected) {
            return new DeployOutcome.Refused("the node stops");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return new DeployOutcome.Refused("interrupted; the change goes on");
        }
    }

    /** Why no choice can select this jar. */
    Optional<String> refusalOfJar(BundleJar jar) {
        return state.installation.find(jar.symbolicName()).filter(_ -> state.installation.isKernelOrLibrary(jar.symbolicName()))
                .map(shipped -> FrameworkBundles.pinOfKernel(shipped.file())).or(() -> state.installation.misfit(jar.manifest()))
                .map(reason -> jar.text() + " " + reason);
    }

    /** As {@link #run}, without waiting. */
    void runSoon(Runnable command) {
        thread.execute(command);
        stepSoon();
    }

    PlanReport report() {
        return report;
    }

    @Override
    public List<Lack> lacks() {
        return lacks;
    }

    @Override
    public Optional<String> failedProtection() {
        return report.bundles().stream().filter(planned -> planned.importance() == Importance.PROTECTION).map(PlannedBundle::name)
                .flatMap(name -> framework.find(name.symbolicName()).flatMap(new ComponentCheck(bundles)::failureBeforeClients)
                        .map(failure -> "the protection " + name.text() + " cannot run: " + failure
                                + "; replace or remove its jar, or reset its kept choice with: tenon util choices").stream()).findFirst();
    }

    @Override
    public DeployOutcome awaitChanges() {
        return run(() -> NO_CHANGE);
    }

    @Override
    public void onBoot() {
        stepSoon();
    }

    @Override
    public void onBootFailure(Throwable failure) {
        if (!suspects.isEmpty() && !Boolean.parseBoolean(System.getenv(DEFER_VARIABLE))) {
            LOG.warn("the start is repeated without the added jars, to find out whether one of them is the cause reason=\"{}\"",
                    OneLine.of(String.valueOf(failure.getMessage())));
            System.setProperty(AGAIN_PROPERTY, "true");
        }
    }

    /** No deployments while all bundles stop. */
    private void onBundleEvent(BundleEvent event) {
        changed.set(true);
        if (event.getType() == BundleEvent.STOPPING && event.getBundle().getBundleId() == 0) {
            cancelChanges();
        }
    }

    /** Also ends the wait of the commands in the queue. */
    private void cancelChanges() {
        thread.shutdownNow().forEach(waiting -> ((Future<?>) waiting).cancel(false));
    }

    /** Starts no more deployments and interrupts the running one, because the node or the kernel's bundle stops. */
    @Override
    public void close() {
        bundles.removeFrameworkListener(frameworkListener);
        bundles.removeBundleListener(bundleListener);
        cancelChanges();
        try {
            if (!thread.awaitTermination(END_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("a deployment does not end");
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
