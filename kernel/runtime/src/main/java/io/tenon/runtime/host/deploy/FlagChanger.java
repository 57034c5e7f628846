package io.tenon.runtime.host.deploy;

import static io.tenon.runtime.plan.ChosenFlags.MODE;
import static io.tenon.runtime.plan.ChosenFlags.RETENTION;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.BundleFlags.Setting;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.FlagTable;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.config.RetentionWait;
import io.tenon.api.config.Secrets;
import io.tenon.api.deploy.ChoiceEffect;
import io.tenon.api.deploy.ChoiceEffect.Step;
import io.tenon.api.deploy.ChoiceStatus.Scope;
import io.tenon.api.deploy.DeployOutcome;
import io.tenon.api.deploy.PlannedBundle.Importance;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.api.request.RequestMemory;
import io.tenon.runtime.plan.BundleJar;
import io.tenon.runtime.plan.ChoiceState;
import io.tenon.runtime.plan.Choices;
import io.tenon.runtime.plan.Choices.Choice;
import io.tenon.runtime.plan.ChosenFlags;
import io.tenon.runtime.plan.Plan;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes flags while the node runs (ADR 97). A reader either follows a flag in place, or its bundle restarts under supervision. If a reader fails, all
 * flags go back. Used by the deploy thread.
 */
record FlagChanger(Supervisor supervisor, PlanState state, LiveFlagRegistry live, NodeHealth health) {
    private static final Logger LOG = LoggerFactory.getLogger(FlagChanger.class);

    /**
     * The values in the notation of the configuration.
     *
     * @throws BadFlagException a flag cannot change, or a value is malformed
     */
    Map<String, String> normalized(Map<String, String> asked) {
        NodeConfig now = state.flags.config();
        Map<String, String> values = new TreeMap<>();
        asked.forEach((flag, value) -> {
            require(now.flags().containsKey(flag), "there is no flag " + flag);
            require(FlagTable.isLive(flag), "--" + flag + " is read only at start");
            values.put(flag, FlagTable.find(flag).orElseThrow().normalized(value));
            if (DeclaredFlags.switchedBy(flag).isPresent()) {
                // A switch becomes the state of its bundle, so no later step parses its value.
                values.put(flag, String.valueOf(ChosenFlags.parse(now.flags(), Map.of(flag, values.get(flag))).isOn(flag)));
            }
        });
        require(values.containsKey(RETENTION) || now.text(RETENTION).equals("0") || values.getOrDefault(MODE, now.text(MODE)).equals(now.text(MODE)),
                "--" + MODE + " changes the unit of --" + RETENTION + ", so set both together");
        return values;
    }

    /** The choice of a normalized value: that for its bundle, if the flag is a switch. */
    Choice choice(String flag, String value) {
        return DeclaredFlags.switchedBy(flag).flatMap(state.plan()::named)
                .map(bundle -> Choices.state(bundle, Boolean.parseBoolean(value) ? RunState.RUNNING : RunState.STOPPED))
                .orElseGet(() -> state.flags.chosen().choice(flag, value));
    }

    /**
     * Validates the flags and the plan of other choices, and tells how they differ from the present ones.
     *
     * @param values the settings that the operator has asked for
     * @throws BadFlagException the member cannot have these flags
     */
    ChoiceEffect effect(PlanState.Preview preview, Map<String, String> values) {
        NodeConfig now = state.flags.inForce();
        NodeConfig next = preview.flags().config();
        require(RequestMemory.ofHeap(next.limits()).limitBytes() <= state.flags.requestMemoryBytes,
                "--max-request-bytes needs more memory for requests than this start has reserved; raise TENON_HEAP or the flag itself, and restart");
        Plan was = state.plan();
        preview.plan().errors().stream().filter(error -> !was.errors().contains(error)).forEach(error -> require(false, error));
        Set<String> changed = differences(now.flags(), next.flags());
        changed.forEach(flag -> FlagTable.liveRefusal(flag, next).ifPresent(refusal -> require(false, refusal)));
        List<Step> steps = new ArrayList<>(ChangeSteps.ofFlags(changed, now, next));
        steps.addAll(ChangeSteps.ofBundles(was, preview.plan()));
        List<String> notes = new ArrayList<>();
        List<String> refusals = new ArrayList<>();
        for (Plan.Entry entry : preview.plan().bundles().values()) {
            String name = entry.jar().name().text();
            boolean runs = entry.state() == RunState.RUNNING;
            boolean ran = was.state(entry.jar().symbolicName()) == RunState.RUNNING;
            // The flags of a new jar are checked when it starts.
            boolean isLoaded = was.find(entry.jar().symbolicName()).filter(old -> old.jar().digest().equals(entry.jar().digest())).isPresent();
            if (isLoaded && !changed.isEmpty() && (changed.stream().anyMatch(flag -> DeclaredFlags.reads(name, flag)) || runs && !ran)) {
                declaration(entry).ifPresent(declared -> supervisor.updater.checkFlags(entry.jar(), declared, next));
            }
            if (needsRestart(entry, changed)) {
                steps.add(new Step(ChoiceEffect.Action.RESTART, name, "restarts " + name));
            }
            for (String flag : values.keySet().stream().filter(one -> !runs && !ran && DeclaredFlags.owner(one).equals(Optional.of(name))).toList()) {
                // The flags ask for the protection, or it needs no flag. So a value that turns it off is accepted.
                declaration(entry).filter(declared -> declared.startedBy(next).isPresent() || entry.jar().guards() && !declared.isOnDemand())
                        .filter(declared -> changed.contains(flag) && (entry.importance() == Importance.PROTECTION
                                || declared.setting(Setting.ENCRYPTS_WITH).isPresent()))
                        .ifPresent(_ -> refusals.add("--" + flag + " belongs to the bundle " + name + ", which is stopped; 'start " + name + "' starts it"));
                if (DeclaredFlags.switchedBy(flag).isEmpty()) {
                    notes.add("--" + flag + " has no effect while the bundle " + name + " does not run (" + entry.reason().text() + ")");
                }
            }
        }
        values.keySet().stream().filter(flag -> DeclaredFlags.isListed(Setting.LEADER_ONLY, flag) && health.isFollower())
                .forEach(flag -> notes.add("only the leader uses --" + flag + ", and this member is a follower, so all members need it"));
        notes.addAll(RetentionWait.notes(now, next));
        return new ChoiceEffect(values, steps, notes, refusals, Map.of());
    }

    static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw BadFlagException.refused(otherwise);
        }
    }

    static Set<String> differences(Map<String, String> before, Map<String, String> after) {
        return new TreeSet<>(after.keySet().stream().filter(flag -> !after.get(flag).equals(before.get(flag))).toList());
    }

    /** That of the version which runs. A deployed one may have none, although the installation's version has one. */
    private Optional<BundleFlags> declaration(Plan.Entry entry) {
        return supervisor.contents.current(entry.jar().symbolicName()).map(BundleJar::flags)
                .orElseGet(() -> DeclaredFlags.bundles().stream().filter(flags -> flags.bundle().equals(entry.jar().name().text())).findFirst());
    }

    private boolean needsRestart(Plan.Entry entry, Set<String> changed) {
        return entry.state() == RunState.RUNNING && supervisor.framework.find(entry.jar().symbolicName())
                .filter(bundle -> bundle.getState() == Bundle.ACTIVE || bundle.getState() == Bundle.STARTING)
                .filter(bundle -> changed.stream().anyMatch(flag -> DeclaredFlags.reads(entry.jar().name().text(), flag) && !live.isOfferedBy(bundle, flag)
                        && declaration(entry).filter(declared -> declared.listed(Setting.FOLLOWS).contains(flag)).isEmpty())).isPresent();
    }

    /**
     * Puts these choices in force, and saves the kept ones. They differ from the present ones only in settings and switches.
     *
     * @param named get their value even if it stays the same, because the command {@code log} also changes the level
     */
    DeployOutcome change(ChoiceState choices, Set<String> named) {
        Choices stored = choices.stored();
        long begunNanos = System.nanoTime();
        Plan was = state.plan();
        NodeConfig former = state.flags.inForce();
        Map<String, String> before = former.flags();
        boolean changesKept = !stored.equals(state.stored);
        Runnable goBack = state.choose(choices);
        Plan plan = state.plan();
        NodeConfig next = state.flags.inForce();
        Set<String> changed = differences(before, next.flags());
        Set<String> told = new TreeSet<>(Stream.concat(changed.stream(), named.stream()).toList());
        List<String> starting = plan.bundles().keySet().stream().filter(name -> plan.state(name) == RunState.RUNNING && was.state(name) != RunState.RUNNING)
                .toList();
        List<BundleJar> restarted = new ArrayList<>();
        try {
            NodeConfig atNextStart = state.flags.chosen().with(stored).config();
            plan.bundles().values().stream().filter(entry -> changesKept && told.stream().anyMatch(flag -> DeclaredFlags.reads(entry.jar().name().text(), flag)))
                    .forEach(entry -> declaration(entry).ifPresent(declared -> supervisor.updater.checkFlags(entry.jar(), declared, atNextStart)));
            recordRetentions(former, next, stored);
            tell(told);
            for (Plan.Entry entry : plan.bundles().values().stream().filter(one -> needsRestart(one, changed)).toList()) {
                BundleJar jar = supervisor.contents.current(entry.jar().symbolicName()).orElse(entry.jar());
                DeployOutcome outcome = supervisor.updater.restart(jar, goBack);
                require(outcome.isDone(), outcome.text());
                restarted.add(jar);
            }
            // The bundles that no flag asks for any more stop only when nothing can fail, so that the way back leaves no gap in a protection.
            was.bundles().values().stream().filter(entry -> entry.state() == RunState.RUNNING && plan.state(entry.jar().symbolicName()) != RunState.RUNNING)
                    .forEach(entry -> state.choose(state.choices().choosing(Choices.state(entry, RunState.RUNNING).by(Scope.UNTIL_RESTART, ""))));
            for (String name : starting) {
                supervisor.executor.carryOut(name).or(() -> state.failed.outcome(plan.digest(name))).ifPresent(start -> require(start.isDone(), start.text()));
            }
            state.inventory.save(stored);
            state.choose(choices);
        } catch (IOException | RuntimeException failure) {
            String reason = Secrets.message(failure instanceof BadFlagException ? failure.getMessage() : failure.toString(), next);
            goBack.run();
            // The value is at fault, and not the jar.
            state.failed.forget(starting.stream().map(plan::digest).toList()::contains);
            return new DeployOutcome.RolledBack(reason + takeBack(told, restarted), Duration.ofNanos(System.nanoTime() - begunNanos));
        }
        changed.forEach(flag -> LOG.info("flag changed while the node runs flag={} from=\"{}\" to=\"{}\"", flag,
                Secrets.shown(flag, before.get(flag)), Secrets.shown(flag, next.text(flag))));
        return new DeployOutcome.Done(told.isEmpty() ? "no flag has changed" : "in force: --" + String.join(", --", told),
                Duration.ofNanos(System.nanoTime() - begunNanos));
    }

    /** A temporary change and the end of a trial have to work on a full disk too. */
    private void recordRetentions(NodeConfig former, NodeConfig next, Choices stored) throws IOException {
        try {
            RetentionWait.record(former, next, Instant.now());
        } catch (IOException unwritable) {
            if (!stored.equals(state.inventory.saved())) {
                throw unwritable;
            }
            LOG.warn("the former retention cannot be recorded, so the shorter one applies at once reason=\"{}\"", unwritable.toString());
        }
    }

    /** Gives the values in force to the readers that follow them in place. */
    private void tell(Set<String> flags) {
        Map<String, String> values = state.flags.config().flags();
        health.followFlags(flags);
        flags.stream().filter(values::containsKey).forEach(flag -> live.offer(flag, values.get(flag)));
    }

    /** Gives the previous values to the readers that have taken the new ones. Returns the end of the message. */
    private String takeBack(Set<String> told, List<BundleJar> restarted) {
        List<String> failures = new ArrayList<>();
        for (String flag : told) {
            try {
                tell(Set.of(flag));
            } catch (RuntimeException failure) {
                failures.add("; --" + flag + " cannot go back: " + failure);
            }
        }
        restarted.stream().map(jar -> supervisor.updater.restart(jar, () -> { })).filter(again -> !again.isDone())
                .forEach(again -> failures.add("; " + again.text()));
        return failures.isEmpty() ? "; no flag was changed" : String.join("", failures);
    }
}
