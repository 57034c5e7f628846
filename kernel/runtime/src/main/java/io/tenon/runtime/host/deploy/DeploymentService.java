package io.tenon.runtime.host.deploy;

import static io.tenon.runtime.plan.ChosenFlags.MODE;
import static io.tenon.runtime.plan.ChosenFlags.RETENTION;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.FlagTable;
import io.tenon.api.config.LiveFlags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.deploy.BundleChoices;
import io.tenon.api.deploy.ChoiceEffect;
import io.tenon.api.deploy.ChoiceStatus;
import io.tenon.api.deploy.ChoiceStatus.Scope;
import io.tenon.api.deploy.ChoiceStatus.Standing;
import io.tenon.api.deploy.ChoiceStatus.Subject;
import io.tenon.api.deploy.DeployOutcome;
import io.tenon.api.deploy.DeployedFile;
import io.tenon.api.deploy.Deployments;
import io.tenon.api.deploy.PlannedBundle;
import io.tenon.api.deploy.PlannedBundle.Importance;
import io.tenon.api.deploy.PlannedBundle.JarSource;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.api.deploy.RolledOutChoice;
import io.tenon.api.status.ProblemSource;
import io.tenon.runtime.host.deploy.RolledOutChanges.Stage;
import io.tenon.runtime.plan.BundleJar;
import io.tenon.runtime.plan.BundleManifest;
import io.tenon.runtime.plan.ChoiceState;
import io.tenon.runtime.plan.Choices;
import io.tenon.runtime.plan.Choices.Choice;
import io.tenon.runtime.plan.Choices.Fact;
import io.tenon.runtime.plan.Choices.Kind;
import io.tenon.runtime.plan.Installation;
import io.tenon.runtime.plan.InvalidJarException;
import io.tenon.runtime.plan.Inventory;
import io.tenon.runtime.plan.Plan;
import io.tenon.runtime.plan.Profiles;
import io.tenon.runtime.plan.RankedChoice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;

/**
 * The operator's commands. Each changes the choices, and has the {@link Supervisor} carry out the new plan. The choices are saved only if that succeeds, and
 * are otherwise restored. Thread-safe.
 */
public final class DeploymentService implements Deployments, BundleChoices, AutoCloseable {
    /** A property of the framework with the folder of the installation. Without it, the host of the framework chooses the bundles. */
    public static final String HOME_PROPERTY = "tenon.installation";

    private final Supervisor supervisor;
    private final PlanState state;
    private final JarStore jars;
    private final FlagChanger changer;
    private final ServiceRegistration<ProblemSource> problems;

    /** Installs the added jars. Called by the thread that starts the kernel, before the bundles of the node start. */
    public DeploymentService(BundleContext bundles, NodeHealth health, TrialVersions trialVersions, NodeFlags flags) throws IOException {
        Function<String, Optional<Path>> paths = name -> Optional.ofNullable(bundles.getProperty(name)).map(Path::of);
        jars = JarStore.of(bundles);
        Optional<Path> home = paths.apply(HOME_PROPERTY);
        state = new PlanState(new Inventory(paths, flags.config().dataDirectory(), jars.self(), jars::take),
                home.isPresent() ? Installation.read(home.get()) : new Installation(List.of(), Map.of(), Profiles.OF_HOST), flags);
        supervisor = new Supervisor(bundles, health, trialVersions, state);
        // A bundle may set a live flag on any thread, also while it starts, so the caller does not wait for the record of that value.
        LiveFlagRegistry live = new LiveFlagRegistry(bundles, (flag, value) -> supervisor.runSoon(() -> Optional.of(flag).filter(FlagTable::isLive)
                .ifPresent(_ -> choose(flags.chosen().choice(flag, value), Origin.TEMPORARY))));
        changer = new FlagChanger(supervisor, state, live, health);
        bundles.registerService(Supplier.class, (Supplier<?>) flags::restartRefusal, new Hashtable<>(Map.of("tenon.restart.refusal", true)));
        problems = bundles.registerService(ProblemSource.class, () -> supervisor.report().problems(), new Hashtable<>());
        supervisor.begin();
    }

    public LiveFlags liveFlags() {
        return changer.live();
    }

    private DeployOutcome change(Object subject, Callable<DeployOutcome> command) {
        return supervisor.run(() -> {
            Choices stored = state.stored;
            ChoiceState lasting = state.choices();
            try {
                DeployOutcome outcome = command.call();
                if (outcome.isDone()) {
                    if (!state.stored.equals(stored)) {
                        state.inventory.save(state.stored);
                    }
                    lasting = state.choices();
                }
                return outcome;
            } catch (IOException failure) {
                return new DeployOutcome.Refused(subject + (state.stored.equals(stored) ? " cannot be read: " : " cannot be kept: ") + failure.getMessage());
            } catch (InvalidJarException invalid) {
                return new DeployOutcome.Refused(subject + " " + invalid.getMessage());
            } catch (BadFlagException invalid) {
                return new DeployOutcome.Refused(invalid.getMessage());
            } finally {
                state.choose(lasting);
                changer.health().followNextStart(state.flags.lasting().config());
            }
        });
    }

    private void choose(Choice choice, Origin origin) {
        state.choose(state.choices().choosing(choice.by(origin.scope(), origin.author())));
    }

    /** @param unchanged the answer if the bundle already is as the plan says */
    private DeployOutcome carryOut(String bundle, String unchanged) {
        Optional<DeployOutcome> outcome = supervisor.executor.carryOut(bundle);
        return Thread.currentThread().isInterrupted() ? new DeployOutcome.Refused("the node stops")
                : outcome.orElse(new DeployOutcome.Done(unchanged, Duration.ZERO));
    }

    @Override
    public DeployOutcome start(String bundle, Origin origin) {
        return change(bundle, () -> set(bundle, RunState.RUNNING, origin));
    }

    @Override
    public DeployOutcome stop(String bundle, Origin origin) {
        return change(bundle, () -> set(bundle, RunState.STOPPED, origin));
    }

    @Override
    public DeployOutcome uninstall(String bundle) {
        return change(bundle, () -> set(bundle, RunState.ABSENT, Origin.TEMPORARY));
    }

    /** Returns the refusal, if there is one. */
    private Optional<DeployOutcome> chooseState(String bundle, RunState wanted, Origin origin) {
        Optional<Plan.Entry> known = state.plan().find(bundle);
        if (known.isEmpty()) {
            return Optional.of(new DeployOutcome.Refused("there is no usable jar of " + bundle));
        }
        Plan.Entry entry = known.get();
        String name = entry.jar().name().text();
        Optional<String> pin = supervisor.framework.find(bundle).flatMap(FrameworkBundles::pin)
                .filter(_ -> wanted == RunState.ABSENT || wanted == RunState.STOPPED && entry.level() == Installation.KERNEL_LEVEL);
        if (pin.isPresent() || wanted == RunState.ABSENT && entry.importance() == Importance.ESSENTIAL) {
            return Optional.of(new DeployOutcome.Refused(name + " " + pin.orElse("is not removed: the member cannot serve without it; update replaces it")));
        }
        choose(Choices.state(entry, wanted), origin);
        Plan next = state.lastingPlan();
        if (origin.isKept() && next.state(bundle) != wanted) {
            return Optional.of(new DeployOutcome.Refused("nothing was changed, because that choice cannot be kept: " + next.find(bundle)
                    .map(then -> "the next start has to run " + name + " (" + then.reason().text() + ")")
                    .orElse("the jar of " + name + " is not kept; first run: update " + name + " --keep")));
        }
        return Optional.empty();
    }

    private DeployOutcome set(String bundle, RunState wanted, Origin origin) {
        Optional<Plan.Entry> known = state.plan().find(bundle);
        Optional<DeployOutcome> refusal = chooseState(bundle, wanted, origin);
        if (refusal.isPresent()) {
            return refusal.get();
        }
        Plan.Entry entry = known.orElseThrow();
        if (wanted == RunState.ABSENT) {
            state.temporary = state.temporary.without(choice -> choice.kind() == Kind.UPDATE && choice.subject().equals(bundle));
        } else if (state.plan().state(bundle) != wanted) {
            // A bundle that runs until the restart needs this one.
            choose(Choices.state(entry, wanted), Origin.TEMPORARY);
        }
        DeployOutcome outcome = carryOut(bundle, entry.jar().text() + (wanted == RunState.RUNNING ? " runs" : " is stopped"));
        if (outcome instanceof DeployOutcome.RolledBack back && state.plan().state(bundle) == wanted
                && !state.plan().digest(bundle).equals(entry.jar().digest())) {
            // The jar was deployed while the bundle was stopped. The plan has another one.
            return carryOut(bundle, back.text());
        }
        return outcome;
    }

    @Override
    public Optional<String> misfit(Path file) throws IOException {
        try (JarFile jar = new JarFile(file.toFile(), false)) {
            return state.installation.misfit(BundleManifest.of(jar, ""));
        }
    }

    @Override
    public DeployOutcome awaitChanges() {
        return supervisor.awaitChanges();
    }

    @Override
    public DeployOutcome update(String bundle) {
        if (awaitChanges() instanceof DeployOutcome.Refused refused) {
            return refused;
        }
        return bundles().stream().filter(planned -> planned.name().symbolicName().equals(bundle)).map(planned -> planned.now().file()).findFirst()
                .or(() -> supervisor.framework.find(bundle).flatMap(FrameworkBundles::imageJar)).map(file -> update(bundle, file))
                .orElseGet(() -> new DeployOutcome.Refused("no bundle " + bundle + " was installed from a file"));
    }

    @Override
    public DeployOutcome update(String bundle, Path jar) {
        return update(bundle, jar, Origin.TEMPORARY);
    }

    @Override
    public DeployOutcome update(String bundle, Path file, Origin origin) {
        return change(file, () -> {
            BundleJar jar = (origin.isKept() ? state.inventory.readToKeep(file.toRealPath()) : jars.take(file.toRealPath()))
                    .from(JarSource.TEMPORARY, file);
            Optional<String> mismatch = supervisor.framework.mismatch(bundle, jar);
            if (mismatch.isPresent()) {
                return new DeployOutcome.Refused(file + " " + mismatch.get());
            }
            Optional<BundleJar> same = supervisor.contents.current(jar.symbolicName()).filter(now -> now.copy().equals(jar.copy()));
            if (same.isPresent() && !origin.isKept()) {
                return supervisor.updater.stuck(jar.symbolicName()).orElseGet(() -> supervisor.updater.replace(same.get())).outcome();
            }
            // This starts a bundle that was not installed. A kept update selects only the version.
            state.plan().find(jar.symbolicName()).filter(entry -> entry.state() == RunState.ABSENT && !origin.isKept())
                    .ifPresent(entry -> choose(Choices.state(entry,
                            entry.jar().manifest().header(BundleManifest.STARTS_WITH).isEmpty() ? RunState.RUNNING : RunState.STOPPED), origin));
            return useJar(jar, origin);
        });
    }

    @Override
    public DeployOutcome restart(String bundle) {
        return supervisor.run(() -> supervisor.updater.restart(bundle));
    }

    @Override
    public DeployOutcome install(Path file) {
        return change(file, () -> {
            BundleJar jar = jars.take(file.toRealPath()).from(JarSource.TEMPORARY, file);
            choose(new Choice(Kind.STATE, jar.symbolicName(), RunState.STOPPED.name(), Map.of(Fact.NAME, jar.name().text())), Origin.TEMPORARY);
            return supervisor.framework.find(jar.symbolicName()).isEmpty() ? useJar(jar, Origin.TEMPORARY)
                    : new DeployOutcome.Refused(jar.name().text() + " is already installed; update replaces it");
        });
    }

    private DeployOutcome useJar(BundleJar jar, Origin origin) throws IOException {
        String name = jar.symbolicName();
        Optional<BundleJar> shipped = state.installation.find(name);
        if (state.installation.isKernelOrLibrary(name) && !origin.isKept() && supervisor.framework.find(name).isEmpty()
                && shipped.orElseThrow().version().equals(jar.version())) {
            return carryOut(name, jar.text() + " runs");
        }
        supervisor.refusalOfJar(jar).ifPresent(reason -> FlagChanger.require(false, reason));
        state.inventory.add(jar);
        state.failed.forget(jar.digest()::equals);
        choose(origin.isKept() ? Choices.keptUpdate(jar, shipped, Files.getOwner(jar.file()).getName())
                : Choices.temporaryUpdate(jar, state.inputs()), origin);
        requireOwnChoicesCount(state.plan().choices(), choice -> choice.value().equals(jar.digest()) && origin.isKept());
        return carryOut(name, jar.text() + " is in place");
    }

    private static void requireOwnChoicesCount(List<RankedChoice> ranked, Predicate<Choice> isNew) {
        ranked.stream().filter(one -> one.isConflict() && !one.choice().scope().isRolledOut() && isNew.test(one.choice()))
                .forEach(one -> FlagChanger.require(false, one.standing() == Standing.UNUSABLE ? one.cause() : "nothing was changed, because " + one.note()));
    }

    @Override
    public DeployOutcome keepSetting(String flag, String value, String author) {
        return change("--" + flag, () -> put(Map.of(flag, value), new Origin(Scope.KEPT, author)));
    }

    /** Runs a query on the deploy thread. */
    private ChoiceEffect query(Callable<ChoiceEffect> question) {
        AtomicReference<ChoiceEffect> effect = new AtomicReference<>();
        DeployOutcome outcome = change("the change", () -> {
            effect.set(question.call());
            return Supervisor.NO_CHANGE;
        });
        return Optional.ofNullable(effect.get()).orElseThrow(() -> BadFlagException.refused(outcome.text()));
    }

    @Override
    public ChoiceEffect checkSettings(Map<String, String> asked) {
        return query(() -> {
            Map<String, String> values = changer.normalized(asked);
            return changer.effect(state.preview(withSettings(values, Origin.TEMPORARY)), values);
        });
    }

    @Override
    public DeployOutcome set(Map<String, String> values, Origin origin) {
        return change("the flags", () -> put(changer.normalized(values), origin));
    }

    private DeployOutcome put(Map<String, String> values, Origin origin) {
        ChoiceState next = withSettings(values, origin);
        changer.effect(state.preview(next), values);
        return changer.change(next, values.keySet());
    }

    /** @throws BadFlagException one of the values would not count */
    private ChoiceState withSettings(Map<String, String> asked, Origin origin) {
        Map<String, String> values = new TreeMap<>(asked);
        NodeConfig now = state.flags.inForce();
        // A retention without a mode has the configured one.
        if (values.containsKey(MODE) || values.containsKey(RETENTION) && state.choices().inForce().find(Kind.SETTING, MODE).isPresent()) {
            List.of(MODE, RETENTION).forEach(flag -> values.putIfAbsent(flag, now.text(flag)));
        }
        List<Choice> made = values.keySet().stream().map(flag -> changer.choice(flag, values.get(flag)).by(origin.scope(), origin.author())).toList();
        ChoiceState next = state.choices();
        for (Choice choice : made) {
            next = next.choosing(choice);
        }
        requireOwnChoicesCount(state.flags.chosen().with(origin.isKept() ? next.stored() : next.inForce()).choices(), made::contains);
        if (made.stream().anyMatch(choice -> choice.kind() == Kind.STATE)) {
            requireOwnChoicesCount(state.preview(next).plan().choices(), made::contains);
        }
        return next;
    }

    @Override
    public ChoiceEffect check(List<RolledOutChoice> change) {
        return query(() -> new RolledOutChanges(changer, change, Stage.TRIAL).effect());
    }

    @Override
    public DeployOutcome tryOut(List<RolledOutChoice> change) {
        return change("the choice", () -> rollOut(new RolledOutChanges(changer, change, Stage.TRIAL)));
    }

    @Override
    public DeployOutcome adopt(List<RolledOutChoice> change) {
        return change("the choice", () -> rollOut(new RolledOutChanges(changer, change, Stage.ADOPTION)));
    }

    private DeployOutcome rollOut(RolledOutChanges change) {
        change.edited.stream().filter(choice -> choice.kind() == Kind.UPDATE && !choice.isRemoval()).forEach(jar -> state.failed.forget(jar.value()::equals));
        change.effect();
        return moveTo(change.result(), change.edited);
    }

    /** Puts choices in force that differ from the present ones in the subjects of the edited ones. */
    private DeployOutcome moveTo(ChoiceState next, List<Choice> edited) {
        Set<String> flags = edited.stream().filter(choice -> choice.kind() == Kind.SETTING).map(Choice::subject).collect(Collectors.toSet());
        if (!flags.isEmpty()) {
            return changer.change(next, flags);
        }
        state.choose(next);
        return edited.stream().map(Choice::subject).distinct().map(bundle -> carryOut(bundle, bundle + " is as chosen"))
                .reduce((first, later) -> first.isDone() ? later : first).orElse(Supervisor.NO_CHANGE);
    }

    @Override
    public DeployOutcome endTrial(Set<Subject> subjects) {
        // Two changes, so that a failure of one does not bring the choices of the other back.
        DeployOutcome ofBundles = endTrial(choice -> choice.kind() != Kind.SETTING && subjects.contains(choice.shownSubject().orElseThrow()));
        DeployOutcome ofFlags = endTrial(choice -> choice.kind() == Kind.SETTING && subjects.contains(choice.shownSubject().orElseThrow()));
        return ofFlags.isDone() ? ofBundles : ofFlags;
    }

    private DeployOutcome endTrial(Predicate<Choice> isMeant) {
        return change("the choices", () -> {
            List<Choice> ended = state.temporary.all().stream().filter(choice -> choice.scope().isRolledOut() && isMeant.test(choice)).toList();
            return moveTo(new ChoiceState(state.stored, state.temporary.without(ended::contains)), ended);
        });
    }

    @Override
    public DeployOutcome reset(String name) {
        return reset(name, _ -> true);
    }

    @Override
    public DeployOutcome reset(Subject subject) {
        return reset(subject.name(), choice -> choice.shownSubject().orElseThrow().kind() == subject.kind());
    }

    private DeployOutcome reset(String name, Predicate<Choice> isMeant) {
        return change(name, () -> {
            List<Choice> named = state.choices().matching(choice -> choice.isCalled(name) && isMeant.test(choice));
            List<Choice> own = named.stream().filter(choice -> !choice.scope().isRolledOut()).toList();
            if (own.isEmpty()) {
                return new DeployOutcome.Refused(named.stream().findFirst().map(choice -> "a rollout has chosen " + name + ", so only '"
                        + RankedChoice.resetCommand(choice) + "' removes that choice").orElse("no choice is kept for " + name));
            }
            ChoiceState rest = state.choices().without(own::contains);
            if (own.stream().anyMatch(choice -> choice.kind() == Kind.SETTING)) {
                DeployOutcome outcome = moveTo(rest, own);
                return outcome.isDone() ? new DeployOutcome.Done(name + " is reset", Duration.ZERO) : outcome;
            }
            state.choose(rest);
            return carryOutReset(own.getFirst().subject(), name);
        });
    }

    /** The operator expects the jar that the choice has hidden. If that fails, the next one may be older or absent, so the operator decides again. */
    private DeployOutcome carryOutReset(String bundle, String name) {
        String uncovered = state.plan().digest(bundle);
        DeployOutcome outcome = carryOut(bundle, name + " is reset");
        return outcome.isDone() || state.plan().digest(bundle).equals(uncovered) ? outcome
                : new DeployOutcome.RolledBack(outcome.text() + "; the choice is still kept: replace that jar, or reset again to go on without it",
                        Duration.ZERO);
    }

    @Override
    public List<DeployedFile> files() {
        return supervisor.report().files();
    }

    @Override
    public List<PlannedBundle> bundles() {
        return supervisor.report().bundles();
    }

    @Override
    public List<String> warnings() {
        return supervisor.report().warnings();
    }

    @Override
    public List<ChoiceStatus> choices() {
        return supervisor.report().choices();
    }

    @Override
    public void close() {
        supervisor.close();
        // The kernel tracks this service, and could not release it after its own bundle has stopped.
        problems.unregister();
    }
}
