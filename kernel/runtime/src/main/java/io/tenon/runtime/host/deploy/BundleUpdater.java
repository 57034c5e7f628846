package io.tenon.runtime.host.deploy;

import static io.tenon.runtime.host.deploy.ChangeResult.done;
import static io.tenon.runtime.host.deploy.ChangeResult.refused;
import static io.tenon.runtime.host.deploy.ChangeResult.rolledBack;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.Secrets;
import io.tenon.api.deploy.DeployOutcome;
import io.tenon.api.deploy.PlannedBundle.JarSource;
import io.tenon.runtime.host.deploy.BundleStarter.StuckException;
import io.tenon.runtime.plan.BundleJar;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Installs, replaces and removes bundles. A new version that does not pass its self-check is rolled back. Calls wait at their slot meanwhile,
 * so clients do not notice. Used by the deploy thread.
 */
final class BundleUpdater {
    private static final Logger LOG = LoggerFactory.getLogger(BundleUpdater.class);
    private static final int MOST_ATTEMPTS = 5;
    private static final int MOMENTS_TO_COLLECT = 10;
    private static final String INTERRUPTED = " was interrupted: the node stops";
    private static final String UNUSABLE_FLAGS = " cannot use its flags: ";
    private static final String STILL_LEADS = " has to wait: this member is the leader, and no other member took leadership over; "
            + "nothing was changed; check the other members";

    private final FrameworkBundles framework;
    private final BundleContents contents;
    private final SelfCheck check;
    private final TrialVersions trialVersions;
    private final BundleStarter starter;
    private final NodeHealth node;
    private final NodeFlags flags;
    private final Set<String> stuck = new LinkedHashSet<>();
    private Optional<String> restartReason = Optional.empty();

    BundleUpdater(FrameworkBundles framework, BundleContents contents, SelfCheck check, TrialVersions trialVersions, BundleStarter starter, NodeHealth node,
                  NodeFlags flags) {
        this.flags = flags;
        this.framework = framework;
        this.contents = contents;
        this.check = check;
        this.trialVersions = trialVersions;
        this.starter = starter;
        this.node = node;
    }

    /**
     * An update of a bundle.
     *
     * @param previous restored if the new version fails; if there is none, the bundle is removed
     * @param goBack   present for a restart with other flags, in which the jar stays; it restores the flags
     */
    private record Update(Bundle bundle, BundleJar next, Optional<BundleJar> previous, SelfCheck.Before before, long begunNanos, Optional<Runnable> goBack) {
        Update(Bundle bundle, BundleJar next, Optional<BundleJar> previous, SelfCheck.Before before, long begunNanos) {
            this(bundle, next, previous, before, begunNanos, Optional.empty());
        }
    }

    /** Replaces an installed bundle. If it runs, the new version is started and checked. */
    ChangeResult replace(BundleJar next) {
        Bundle bundle = framework.find(next.symbolicName()).orElseThrow();
        return withFlags(next, jar -> replace(bundle, jar));
    }

    /** Makes a change if the jar fits, after declaring its flags. */
    private ChangeResult withFlags(BundleJar next, Function<BundleJar, ChangeResult> change) {
        Optional<Bundle> bundle = framework.find(next.symbolicName());
        BundleJar jar = next.isShipped() ? contents.ofImage(next.symbolicName()).orElse(next) : next;
        JdkModules jdk = JdkModules.ofThisJava();
        Optional<ChangeResult> refusal = bundle.flatMap(FrameworkBundles::pin).map(pin -> refused(Cause.Kind.PINNED, jar.text() + " " + pin))
                .or(() -> new ImportCheck(next, framework.offered(bundle, jdk), jdk).complaint(framework.release()).map(misfit -> refused(jar.text() + " " + misfit)));
        if (refusal.isPresent()) {
            return refusal.get();
        }
        NodeFlags.State before;
        try {
            before = flags.declare(jar.flags());
        } catch (IllegalArgumentException unusable) {
            // A start reads the flags of this jar too: a value that does not fit ends it, and the jar may get a flag that a running bundle has now.
            String advice = next.source() == JarSource.FOLDER ? "; correct that or remove the jar before the next start" : "";
            return refused(jar.text() + UNUSABLE_FLAGS + OneLine.of(unusable.getMessage()) + advice);
        }
        ChangeResult outcome = change.apply(jar);
        if (!outcome.isDone()) {
            flags.restore(before);
        }
        return outcome;
    }

    private ChangeResult replace(Bundle bundle, BundleJar next) {
        Optional<BundleJar> previous = contents.current(bundle.getSymbolicName());
        if (previous.isEmpty()) {
            return refused(next.text() + " is not deployed: the running version could not be restored");
        }
        Update update = new Update(bundle, next, previous, check.before(Optional.of(bundle)), System.nanoTime());
        return afterHandover(bundle, next.text(), () -> trialVersions.whileReplacing(bundle.getBundleId(), () -> replace(update)));
    }

    /** Makes a change that stops a bundle, unless a leader needs the bundle and this member cannot hand leadership over (ADR 46). */
    private ChangeResult afterHandover(Bundle bundle, String subject, Supplier<ChangeResult> change) {
        try {
            if (node.leaveForUpdate(bundle)) {
                return change.get();
            }
            return Thread.currentThread().isInterrupted() ? refused(subject + INTERRUPTED) : refused(Cause.Kind.STILL_LEADS, subject + STILL_LEADS);
        } finally {
            node.stayAfterUpdate();
        }
    }

    private ChangeResult replace(Update update) {
        Bundle bundle = update.bundle;
        BundleJar next = update.next;
        boolean ran = bundle.getState() == Bundle.ACTIVE;
        try {
            stop(bundle);
            FrameworkBundles.load(bundle, next);
        } catch (BundleException failure) {
            return failed(update, failure);
        }
        contents.loaded(next);
        if (!ran) {
            return done(next.text() + " replaces " + update.previous.orElseThrow().version() + " and is stopped, as that was",
                    took(update));
        }
        return start(update);
    }

    /**
     * Installs a bundle, or replaces the content of one that does not run. {@link #startLoaded} starts and checks it.
     *
     * @param level for a bundle that is not installed yet
     */
    ChangeResult load(BundleJar next, int level) {
        Optional<Bundle> bundle = framework.find(next.symbolicName());
        Function<BundleJar, ChangeResult> change = jar -> {
            try {
                if (bundle.isPresent()) {
                    contents.current(jar.symbolicName());
                    // The framework must not start it: a start that hangs would block all later ones.
                    bundle.get().stop();
                    FrameworkBundles.load(bundle.get(), jar);
                } else {
                    framework.install(jar, level);
                }
            } catch (BundleException failure) {
                return refused(jar.text() + " cannot be installed: " + failure.getMessage() + (failure.getCause() == null ? "" : ": " + reason(failure)));
            }
            contents.loaded(jar);
            return new ChangeResult(new DeployOutcome.Done(jar.text() + " is installed", Duration.ZERO), Cause.Kind.ONLY_LOADED);
        };
        // The plan has the libraries of a bundle of the installation, and its flags are declared.
        return bundle.isEmpty() && next.isShipped() ? change.apply(next) : withFlags(next, change);
    }

    /** Starts a {@link #load loaded} bundle and checks it. If it fails, it is rolled back to the fallback, or removed. */
    ChangeResult startLoaded(String symbolicName, Optional<BundleJar> fallback) {
        return start(new Update(framework.find(symbolicName).orElseThrow(), contents.current(symbolicName).orElseThrow(), fallback,
                node.engines().isEmpty() ? SelfCheck.Before.STARTING : check.before(Optional.empty()), System.nanoTime()));
    }

    /** Starts a version that is known to work. Its components may wait for services of bundles that the operator has stopped. */
    ChangeResult startKnown(String symbolicName) {
        Bundle bundle = framework.find(symbolicName).orElseThrow();
        long begunNanos = System.nanoTime();
        Optional<String> failure;
        try {
            starter.startKnown(bundle);
            failure = check.failure(bundle);
        } catch (BundleException failed) {
            failure = Optional.of(reason(failed));
            warning(failed).log("a bundle does not start bundle={} reason=\"{}\"", symbolicName, Secrets.message(failure.get(), flags.config()));
            if (failed instanceof StuckException) {
                stuck.add(symbolicName);
            }
        }
        failure.filter(_ -> !stuck.contains(symbolicName)).ifPresent(_ -> stop(bundle));
        Duration took = Duration.ofNanos(System.nanoTime() - begunNanos);
        return failure.isEmpty() ? done(text(bundle) + " runs", took)
                : rolledBack(Cause.Kind.OTHER, text(bundle) + " does not start: " + failure.get(), took);
    }

    /**
     * Runs the check of a bundle, which need not be installed, on flags that are not in force yet.
     *
     * @throws BadFlagException it refuses them, fails or hangs
     */
    void checkFlags(BundleJar jar, BundleFlags declared, NodeConfig next) {
        Optional<Bundle> bundle = framework.find(jar.symbolicName()).filter(installed -> installed.getState() == Bundle.ACTIVE);
        try (URLClassLoader alone = new URLClassLoader(new URL[] {jar.copy().toUri().toURL()}, BundleFlags.class.getClassLoader())) {
            starter.check(() -> declared.checkChange(next, bundle.isPresent() ? bundle.get()::loadClass : alone::loadClass));
        } catch (BundleException | IOException failure) {
            throw BadFlagException.refused(OneLine.of(String.valueOf(failure.getMessage())));
        }
    }

    /**
     * Stops and starts a bundle as an update does, so that it reads its flags again. Calls wait for its slots and protections meanwhile.
     *
     * @param goBack restores the previous flags, before a bundle that has failed starts once more
     */
    DeployOutcome restart(BundleJar jar, Runnable goBack) {
        Bundle bundle = framework.find(jar.symbolicName()).orElseThrow();
        Update update = new Update(bundle, jar, Optional.of(jar), node.engines().isEmpty() ? SelfCheck.Before.STARTING : check.before(Optional.of(bundle)),
                System.nanoTime(), Optional.of(goBack));
        return stuck(jar.symbolicName()).orElseGet(() -> afterHandover(bundle, jar.text(), () -> trialVersions.whileReplacing(bundle.getBundleId(), () -> {
            stop(bundle);
            return start(update);
        }))).outcome();
    }

    /** As {@link #restart(BundleJar, Runnable)}, with the jar and the flags that the bundle has. */
    DeployOutcome restart(String symbolicName) {
        Optional<Bundle> bundle = framework.find(symbolicName);
        String name = bundle.map(installed -> FrameworkBundles.name(installed).text()).orElse(symbolicName);
        if (bundle.filter(installed -> installed.getState() == Bundle.ACTIVE || stuck.contains(symbolicName)).isEmpty()) {
            return new DeployOutcome.Refused(name + " does not run; to start it, run: start " + name);
        }
        if (!framework.replaceable().contains(bundle.get())) {
            return new DeployOutcome.Refused(name + " is part of the kernel or a library, which restarts only with the node");
        }
        return contents.current(symbolicName).map(jar -> restart(jar, () -> { }))
                .orElseGet(() -> new DeployOutcome.Refused(name + " is not restarted: the node has no copy of its jar"));
    }

    ChangeResult stop(String symbolicName) {
        Bundle bundle = framework.find(symbolicName).orElseThrow();
        stop(bundle);
        return done(text(bundle) + " is stopped", Duration.ZERO);
    }

    private static String text(Bundle bundle) {
        return FrameworkBundles.name(bundle).text() + " " + bundle.getVersion();
    }

    /** True if the bundle runs, and no self-check of it is open. */
    boolean hasPassed(Bundle bundle) {
        return bundle.getState() == Bundle.ACTIVE && !trialVersions.provisional.contains(bundle) && !stuck.contains(bundle.getSymbolicName());
    }

    /** The refusal of every change of a bundle whose start does not end. The framework would block that change. */
    Optional<ChangeResult> stuck(String symbolicName) {
        stuck.removeIf(name -> framework.find(name).filter(bundle -> bundle.getState() == Bundle.STARTING).isEmpty());
        return framework.find(symbolicName).filter(_ -> stuck.contains(symbolicName))
                .map(bundle -> refused(Cause.Kind.PINNED, text(bundle) + " " + FrameworkBundles.PINNED + "its start does not end"));
    }

    boolean needsRestart() {
        return restartReason.isPresent() || !stuck.isEmpty();
    }

    private Update fromImage(Bundle bundle) {
        String name = bundle.getSymbolicName();
        return new Update(bundle, contents.current(name).orElseThrow(), contents.ofImage(name), SelfCheck.Before.STARTING, System.nanoTime());
    }

    /** Checks the provisional versions again if the member exists by now. One that fails is rolled back as by {@link #startLoaded}. */
    void checkProvisional(BiConsumer<BundleJar, ChangeResult> onOutcome) {
        for (Bundle bundle : List.copyOf(trialVersions.provisional)) {
            if (bundle.getState() != Bundle.ACTIVE || fromImage(bundle).next.isShipped()) {
                endTrial(bundle);
            } else if (!check.awaitsMember(bundle)) {
                trialVersions.provisional.remove(bundle);
                Update update = fromImage(bundle);
                onOutcome.accept(update.next, checked(update));
            }
        }
    }

    private void endTrial(Bundle bundle) {
        trialVersions.provisional.remove(bundle);
        trialVersions.end(bundle.getBundleId());
    }

    private ChangeResult start(Update update) {
        BundleJar jar = update.next;
        trialVersions.begin(update.bundle.getBundleId());
        try {
            starter.start(update.bundle, () -> jar.flags().ifPresent(declared -> declared.check(flags.config(), update.bundle::loadClass)));
        } catch (BundleException failure) {
            return failed(update, failure);
        }
        return checked(update);
    }

    private ChangeResult checked(Update update) {
        boolean awaitsMember;
        Optional<Complaint> complaint;
        try {
            // Before the check, which may wait for this member to be elected.
            node.stayAfterUpdate();
            awaitsMember = check.awaitsMember(update.bundle);
            complaint = check.complaint(update.bundle, update.before);
            if (update.next.guards() && !awaitsMember) {
                complaint = complaint.or(() -> check.components().lateProtection(update.bundle).map(Complaint::new));
            }
        } catch (RuntimeException gone) {
            // The bundle was stopped or removed meanwhile.
            return failed(update, new BundleException("it cannot be checked", gone));
        }
        if (complaint.isEmpty() && awaitsMember && !update.next.isShipped()) {
            trialVersions.provisional.add(update.bundle);
            return done(update.next.text() + " runs, and is checked again when the member has its identity", took(update));
        }
        return complaint.isPresent() ? failed(update, new BundleException(complaint.get().text()), complaint.get().cause()) : passed(update);
    }

    private ChangeResult passed(Update update) {
        endTrial(update.bundle);
        BundleJar jar = update.next;
        Duration took = took(update);
        LOG.info("bundle {} bundle={} name={} version={} before={} took-ms={}", update.goBack.isEmpty() ? "deployed" : "restarted", jar.symbolicName(),
                jar.name().text(), jar.version(), update.previous.map(previous -> previous.version().toString()).orElse(""), took.toMillis());
        String beside = framework.namesake(jar.name())
                .map(other -> "; it is " + jar.symbolicName() + ", beside " + other.symbolicName() + " of the same name").orElse("");
        return done(jar.text() + " runs" + beside, took);
    }

    private ChangeResult failed(Update update, BundleException failure) {
        return failed(update, failure, Cause.Kind.OTHER);
    }

    private ChangeResult failed(Update update, BundleException failure, Cause cause) {
        BundleJar jar = update.next;
        if (Thread.currentThread().isInterrupted()) {
            return refused(jar.text() + INTERRUPTED);
        }
        String reason = Secrets.message(JdkModules.ofThisJava().explained(reason(failure)), flags.config());
        boolean isStuck = failure instanceof StuckException;
        String result = rollBack(update, isStuck);
        Duration took = took(update);
        warning(failure).log("bundle rolled back bundle={} name={} version={} reason=\"{}\" now=\"{}\" took-ms={}", jar.symbolicName(), jar.name().text(),
                jar.version(), reason, result, took.toMillis());
        return rolledBack(isStuck || restartReason.isPresent() ? Cause.Kind.FORCES_RESTART : cause, jar.text() + " failed: " + reason + "; " + result, took);
    }

    /** @param isStuck the framework refuses every change of the bundle */
    private String rollBack(Update update, boolean isStuck) {
        Bundle bundle = update.bundle;
        if (!isStuck) {
            stop(bundle);
        }
        trialVersions.end(bundle.getBundleId());
        update.goBack.ifPresent(Runnable::run);
        if (isStuck) {
            stuck.add(bundle.getSymbolicName());
            return "it cannot be stopped, so the node needs a restart";
        }
        if (update.previous.isEmpty()) {
            return remove(bundle).map(failure -> "it cannot be removed: " + failure).orElse("this jar is not used");
        }
        BundleJar previous = update.previous.get();
        try {
            if (update.goBack.isEmpty()) {
                FrameworkBundles.load(bundle, previous);
                contents.loaded(previous);
            }
            return previous.version() + startPrevious(bundle, previous, update.before);
        } catch (BundleException failure) {
            trialVersions.end(bundle.getBundleId());
            return previous.version() + " does not start again: " + reason(failure) + "; the node needs a restart";
        }
    }

    /** The failed version may hold the lock of a store or a log until it is garbage-collected; if the lock stays, only a new process helps. */
    private String startPrevious(Bundle bundle, BundleJar previous, SelfCheck.Before before) throws BundleException {
        for (int attempt = 1; ; attempt++) {
            trialVersions.begin(bundle.getBundleId());
            starter.startKnown(bundle);
            node.stayAfterUpdate();
            boolean complete = check.recovers(bundle, before);
            Optional<String> failure = trialVersions.failures(bundle.getBundleId()).stream().findFirst();
            Optional<String> broken = failure.or(() -> check.components().failure(bundle));
            // Calls wait for a protection that is stopped. They would bypass one that is active without its component.
            if (failure.isEmpty() && (broken.isEmpty() || !previous.guards())) {
                if (!trialVersions.provisional.contains(bundle)) {
                    trialVersions.end(bundle.getBundleId());
                }
                return broken.map(" is back, but "::concat).orElse(complete ? " runs again" : " is back, but the node is incomplete");
            }
            stop(bundle);
            trialVersions.end(bundle.getBundleId());
            if (attempt == MOST_ATTEMPTS) {
                if (failure.isEmpty()) {
                    throw new BundleException(broken.orElseThrow());
                }
                restartReason = failure;
                return " does not work again: " + failure.get() + "; the node restarts";
            }
            collectGarbage();
        }
    }

    /** Unreachable objects release their locks a moment later. */
    private void collectGarbage() {
        System.gc();
        for (int moment = 0; moment < MOMENTS_TO_COLLECT; moment++) {
            DeployClock.pause();
        }
    }

    /** Why the process must restart; usually empty. */
    Optional<String> restartReason() {
        return restartReason;
    }

    /** Removes a bundle. One of the installation stays installed if it exports packages: a second installation would have other classes. */
    ChangeResult remove(String symbolicName) {
        Optional<Bundle> bundle = framework.find(symbolicName);
        String name = FrameworkBundles.name(bundle.orElseThrow()).text();
        if (contents.added(symbolicName).isEmpty() && bundle.get().getHeaders("").get(Constants.EXPORT_PACKAGE) != null) {
            return framework.replaceable().contains(bundle.get()) ? stop(symbolicName) : done(name + " stays until a restart", Duration.ZERO);
        }
        Optional<String> pin = FrameworkBundles.pin(bundle.get());
        if (pin.isPresent()) {
            return refused(Cause.Kind.PINNED, name + " " + pin.get());
        }
        long begun = System.nanoTime();
        return afterHandover(bundle.get(), "the removal of " + name, () -> {
            stop(bundle.get());
            return remove(bundle.get()).map(failure -> refused(name + " cannot be removed: " + failure))
                    .orElseGet(() -> done(name + " is removed", Duration.ofNanos(System.nanoTime() - begun)));
        });
    }

    private Optional<String> remove(Bundle bundle) {
        try {
            framework.uninstall(bundle);
            contents.removed(bundle.getSymbolicName());
            return Optional.empty();
        } catch (BundleException failure) {
            return Optional.of(reason(failure));
        }
    }

    private void stop(Bundle bundle) {
        try {
            bundle.stop();
        } catch (BundleException failure) {
            // The bundle is stopped nevertheless.
            warning(failure).log("a bundle reported an error when it was stopped bundle={} name={} reason=\"{}\"", bundle.getSymbolicName(),
                    FrameworkBundles.name(bundle).text(), Secrets.message(reason(failure), flags.config()));
        }
    }

    /** A warning with the stack of the bundle's own error, if it has thrown one. Its messages may quote a secret flag. */
    private LoggingEventBuilder warning(BundleException failure) {
        var trace = new StringWriter();
        Stream.concat(Stream.ofNullable(failure.getCause()), Stream.of(failure.getSuppressed())).forEach(own -> own.printStackTrace(new PrintWriter(trace)));
        return trace.getBuffer().isEmpty() ? LOG.atWarn() : LOG.atWarn().addKeyValue("stacktrace", Secrets.message(trace.toString().strip(), flags.config()));
    }

    /** The bundle's own error, without the framework's wrapper. */
    private static String reason(BundleException failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return OneLine.of(root instanceof BundleException ? String.valueOf(root.getMessage()) : root.toString());
    }

    private Duration took(Update update) {
        return Duration.ofNanos(System.nanoTime() - update.begunNanos);
    }
}
