package io.tenon.runtime.host.deploy;

import io.tenon.api.deploy.DeployOutcome;
import io.tenon.api.deploy.PlannedBundle.JarSource;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.runtime.plan.BundleJar;
import io.tenon.runtime.plan.Choices.Kind;
import io.tenon.runtime.plan.Installation;
import io.tenon.runtime.plan.Plan;
import io.tenon.runtime.plan.Profiles;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the plan, at a start and after each change of its inputs. It makes one change, and then asks for the plan again, because a jar that has failed
 * changes the plan. Bundles have their symbolic names. Used by the deploy thread.
 */
final class PlanExecutor {
    private static final Logger LOG = LoggerFactory.getLogger(PlanExecutor.class);
    /** Writes wait during each attempt to hand leadership over, so the interval between two attempts doubles. */
    private static final int MIN_RETRY_STEPS = 10;
    private static final int MAX_RETRY_STEPS = 640;

    private final PlanState state;
    private final FrameworkBundles framework;
    private final BundleContents contents;
    private final BundleUpdater updater;
    /** The states that were carried out. Only a difference to these causes a change, so a bundle that other code has stopped or started is left alone. */
    private final Map<String, RunState> applied = new TreeMap<>();
    private final Map<String, Blocked> blocked = new TreeMap<>();
    /** The digests of the jars that have passed their self-check in this process. */
    private final Set<String> checked = new HashSet<>();
    private final Map<String, ChangeResult> lastResults = new TreeMap<>();
    private long steps;

    /**
     * In the order in which changes are made. A bundle that lacks a service starts after those that may provide it. An additional bundle leaves before its
     * successor comes, which may need its flags or its port, but a protection leaves last.
     */
    private enum Action { MAKE_WAY, INSTALL, LOAD, START, REPLACE, START_DEPENDENT, STOP, REMOVE }

    /** @param rank orders the changes with the same action */
    private record Change(Action action, int rank, String name, String digest) {
    }

    /** A change that could not be made, and for which the plan has no alternative. */
    private record Blocked(Change change, ChangeResult outcome, long retryStep, int intervalSteps) {
    }

    PlanExecutor(PlanState state, FrameworkBundles framework, BundleContents contents, BundleUpdater updater) {
        this.state = state;
        this.framework = framework;
        this.contents = contents;
        this.updater = updater;
    }

    /** Counts one interval between two scans of the folder. True if a change is due again, or a second self-check has had a result. */
    boolean step() {
        steps++;
        Map<BundleJar, ChangeResult> outcomes = new HashMap<>();
        updater.checkProvisional(outcomes::put);
        outcomes.forEach((jar, outcome) -> conclude(new Change(Action.START, 0, jar.symbolicName(), jar.digest()), outcome));
        return !outcomes.isEmpty() || blocked.values().stream().anyMatch(change -> change.retryStep == steps);
    }

    /**
     * Makes all changes that are possible now.
     *
     * @param subject the bundle that the operator changes, or an empty text. The first failure of that bundle ends the work
     * @return the last outcome for that bundle
     */
    Optional<DeployOutcome> carryOut(String subject) {
        state.installation = framework.withBundlesOfHost(state.installation);
        state.installation.jars().forEach(jar -> framework.find(jar.symbolicName()).ifPresent(bundle -> applied.putIfAbsent(jar.symbolicName(),
                state.installation.profiles().equals(Profiles.OF_HOST) ? RunState.RUNNING : FrameworkBundles.state(bundle))));
        applied.computeIfPresent(subject, (_, _) -> actualState(subject));
        blocked.remove(subject);
        Set<Change> made = new HashSet<>();
        Optional<DeployOutcome> result = Optional.empty();
        while (result.stream().allMatch(DeployOutcome::isDone) && !Thread.currentThread().isInterrupted() && updater.restartReason().isEmpty()) {
            Plan plan = state.plan();
            List<Change> changes = Stream.concat(plan.bundles().keySet().stream(), applied.keySet().stream()).distinct()
                    .flatMap(name -> change(name, plan).stream()).sorted(Comparator.comparing(Change::action).thenComparingInt(Change::rank)).toList();
            blocked.values().removeIf(old -> !changes.contains(old.change));
            Optional<Change> next = changes.stream().filter(one -> !blocked.containsKey(one.name) || blocked.get(one.name).retryStep <= steps).findFirst();
            if (next.isEmpty()) {
                break;
            }
            Change change = next.get();
            Optional<BundleJar> before = contents.added(change.name);
            ChangeResult outcome = make(change, plan);
            conclude(change, outcome);
            before.filter(jar -> contents.added(change.name).isEmpty()).ifPresent(jar -> withdrawn(jar, outcome));
            // Only once for each change, so that there is no endless loop. An old failure of the subject must not become the command's result.
            if (outcome.isDone() && made.add(change)) {
                plan.find(change.name).map(Plan.Entry::jar).or(() -> before).ifPresent(jar -> state.failed.retryAfter(jar.manifest(),
                        state.addedJars().stream().filter(other -> !other.symbolicName().equals(subject)).map(BundleJar::digest).toList()));
            }
            result = change.name.equals(subject) ? Optional.of(outcome.outcome()) : result;
        }
        return result;
    }

    private Optional<Change> change(String name, Plan plan) {
        Optional<Bundle> bundle = framework.find(name);
        RunState now = bundle.isEmpty() ? RunState.ABSENT : applied.getOrDefault(name, RunState.STOPPED);
        RunState next = plan.state(name);
        int level = plan.find(name).map(Plan.Entry::level).orElse(Installation.NODE_LEVEL);
        Action action;
        if (bundle.isEmpty() && applied.get(name) == RunState.RUNNING) {
            // Other code has uninstalled it, and may be about to install it again.
            return Optional.empty();
        } else if (next == RunState.ABSENT && now != next) {
            boolean makesWay = contents.added(name).filter(jar -> !jar.guards()).isPresent() && bundle.flatMap(FrameworkBundles::pin).isEmpty();
            action = makesWay ? Action.MAKE_WAY : Action.REMOVE;
        } else if (next == RunState.STOPPED && now == RunState.RUNNING) {
            action = Action.STOP;
        } else if (next != RunState.ABSENT && bundle.isEmpty()) {
            action = state.installation.find(name).isPresent() ? Action.INSTALL : Action.LOAD;
        } else if (next != RunState.ABSENT && !isLoaded(name, plan)) {
            action = bundle.get().getState() == Bundle.ACTIVE || framework.hasReached(level) && now == next ? Action.REPLACE : Action.LOAD;
        } else if (next == RunState.RUNNING && now != next && framework.hasReached(level)) {
            action = framework.lacksService(bundle.get()) ? Action.START_DEPENDENT : Action.START;
        } else {
            return Optional.empty();
        }
        return Optional.of(new Change(action, next == RunState.RUNNING ? 2 * level + (isNewcomer(name) ? 1 : 0) : -2 * level, name, plan.digest(name)));
    }

    /** A bundle that has never worked starts after the others of its level, so that it cannot take a seat from one of them at a start of the node. */
    private boolean isNewcomer(String name) {
        return state.installation.find(name).isEmpty()
                && Stream.of(Kind.DEPLOYED, Kind.PROVIDER).allMatch(kind -> state.stored.find(kind, name).isEmpty());
    }

    private ChangeResult make(Change change, Plan plan) {
        String name = change.name;
        return updater.stuck(name).orElseGet(() -> switch (change.action) {
            case INSTALL -> updater.load(state.installation.find(name).orElseThrow(), state.installation.levels().get(name));
            case LOAD -> updater.load(plan.bundles().get(name).jar(), Installation.NODE_LEVEL);
            case REPLACE -> updater.replace(plan.bundles().get(name).jar());
            case START, START_DEPENDENT -> isUnchecked(change) ? updater.startLoaded(name, fallback(change)) : updater.startKnown(name);
            case STOP -> updater.stop(name);
            case MAKE_WAY, REMOVE -> updater.remove(name);
        });
    }

    private boolean isUnchecked(Change change) {
        return !change.digest.isEmpty() && !checked.contains(change.digest);
    }

    /** The installation's version, if the plan would run it next. Any other version needs a self-check of its own. */
    private Optional<BundleJar> fallback(Change change) {
        return state.planWithout(Map.of(change.digest, "")).find(change.name).filter(entry -> entry.state() == RunState.RUNNING && entry.jar().isShipped())
                .flatMap(_ -> contents.ofImage(change.name));
    }

    private void conclude(Change change, ChangeResult outcome) {
        if (Thread.currentThread().isInterrupted()) {
            return; // The node stops, which says nothing about the jar.
        }
        boolean loads = change.action == Action.LOAD || change.action == Action.REPLACE;
        boolean starts = change.action == Action.START || change.action == Action.START_DEPENDENT;
        if (outcome.isDone() && Set.of(Action.STOP, Action.REMOVE, Action.MAKE_WAY).contains(change.action)) {
            applied.put(change.name, change.action == Action.STOP ? RunState.STOPPED : RunState.ABSENT);
        } else if (change.action != Action.REPLACE && !outcome.isRefused()) {
            applied.put(change.name, outcome.isDone() && starts ? RunState.RUNNING : actualState(change.name));
        }
        if (outcome.isDone()) {
            lastResults.put(change.name, outcome);
            framework.find(change.name).filter(bundle -> (loads || starts) && updater.hasPassed(bundle)).ifPresent(_ -> checked.add(change.digest));
        } else if ((loads && !change.digest.isEmpty() || starts && isUnchecked(change)) && outcome.cause() != Cause.Kind.STILL_LEADS) {
            state.failed.add(change.digest, outcome, state.stored);
            lastResults.remove(change.name);
        } else {
            int interval = blocked.containsKey(change.name) ? Math.min(2 * blocked.get(change.name).intervalSteps, MAX_RETRY_STEPS) : MIN_RETRY_STEPS;
            blocked.put(change.name, new Blocked(change, outcome, outcome.isRefused() ? steps + interval : Long.MAX_VALUE, interval));
        }
    }

    private void withdrawn(BundleJar jar, ChangeResult outcome) {
        // The flags of a jar that has failed stay valid while it is in the folder, as they do at a start.
        if (state.addedJars().stream().noneMatch(other -> other.source() == JarSource.FOLDER && other.symbolicName().equals(jar.symbolicName()))) {
            state.flags.withdraw(jar.name().text());
            if (jar.source() == JarSource.FOLDER || jar.source() == JarSource.COPY) {
                LOG.info("bundle removed from the deploy folder bundle={} now=\"{}\"", jar.symbolicName(), outcome.text());
            }
        }
    }

    private RunState actualState(String name) {
        return framework.find(name).map(FrameworkBundles::state).orElse(RunState.ABSENT);
    }

    /** Records the jars that work, and forgets what no longer has a subject. */
    void record(Plan plan, NodeHealth node) {
        plan.bundles().forEach((name, entry) -> framework.find(name)
                .filter(bundle -> !entry.jar().isShipped() && isLoaded(name, plan) && updater.hasPassed(bundle))
                .ifPresent(bundle -> state.recordWorking(entry, node.enginesOf(bundle))));
        state.prune(plan);
        checked.retainAll(state.addedJars().stream().map(BundleJar::digest).toList());
    }

    /** True if the framework has the jar of the plan. */
    boolean isLoaded(String name, Plan plan) {
        return plan.digest(name).equals(contents.added(name).map(BundleJar::digest).orElse(""));
    }

    /** Why the plan is not carried out, by bundle. */
    Map<String, String> blocked() {
        Map<String, String> reasons = new TreeMap<>();
        blocked.forEach((name, change) -> reasons.put(name, change.outcome.text() + (change.retryStep < Long.MAX_VALUE ? "; it is tried again later" : "")));
        return reasons;
    }

    Optional<ChangeResult> lastResult(String name) {
        return Optional.ofNullable(lastResults.get(name));
    }
}
