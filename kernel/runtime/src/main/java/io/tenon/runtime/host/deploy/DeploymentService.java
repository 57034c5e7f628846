package io.tenon.runtime.host.deploy;

import static io.tenon.runtime.plan.ChosenFlags.MODE;
import static io.tenon.runtime.plan.ChosenFlags.RETENTION;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.FlagTable;
import io.tenon.api.config.LiveFlags;
import io.tenon.api.deploy.BundleChoices;
import io.tenon.api.deploy.DeployOutcome;
import io.tenon.api.deploy.DeployedFile;
import io.tenon.api.deploy.Deployments;
import io.tenon.api.deploy.PlannedBundle;
import io.tenon.api.deploy.PlannedBundle.Importance;
import io.tenon.api.deploy.PlannedBundle.JarSource;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.runtime.plan.BundleJar;
import io.tenon.runtime.plan.BundleManifest;
import io.tenon.runtime.plan.Choices;
import io.tenon.runtime.plan.Choices.Choice;
import io.tenon.runtime.plan.Choices.Fact;
import io.tenon.runtime.plan.Choices.Kind;
import io.tenon.runtime.plan.ChosenFlags;
import io.tenon.runtime.plan.Installation;
import io.tenon.runtime.plan.InvalidJarException;
import io.tenon.runtime.plan.Inventory;
import io.tenon.runtime.plan.Plan;
import io.tenon.runtime.plan.Profiles;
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
import org.osgi.framework.BundleContext;

/**
 * The operator's commands. Each changes the choices, and has the {@link Supervisor} carry out the new plan. The choices are saved only if that succeeds, and
 * are otherwise restored. Thread-safe.
 */
public final class DeploymentService implements Deployments, BundleChoices, AutoCloseable {
    /** A property of the framework with the folder of the installation. Without it, the host of the framework chooses the bundles. */
    public static final String HOME_PROPERTY = "tenon.installation";
    private static final DeployOutcome NO_CHANGE = new DeployOutcome.Done("no change is under way", Duration.ZERO);

    private final Supervisor supervisor;
    private final PlanState state;
    private final JarStore jars;
    private final FlagChanger changer;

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
                .ifPresent(_ -> state.choose(state.stored, state.temporary.with(setting(flag, value))))));
        changer = new FlagChanger(supervisor, state, live, health);
        bundles.registerService(Supplier.class, (Supplier<?>) flags::restartRefusal, new Hashtable<>(Map.of("tenon.restart.refusal", true)));
        supervisor.begin();
    }

    public LiveFlags liveFlags() {
        return changer.live();
    }

    private DeployOutcome change(Object subject, Callable<DeployOutcome> command) {
        return supervisor.run(() -> {
            Choices stored = state.stored;
            Choices temporary = state.temporary;
            try {
                DeployOutcome outcome = command.call();
                if (outcome.isDone()) {
                    if (!state.stored.equals(stored)) {
                        state.inventory.save(state.stored);
                    }
                    stored = state.stored;
                    temporary = state.temporary;
                }
                return outcome;
            } catch (IOException failure) {
                return new DeployOutcome.Refused(subject + (state.stored.equals(stored) ? " cannot be read: " : " cannot be kept: ") + failure.getMessage());
            } catch (InvalidJarException invalid) {
                return new DeployOutcome.Refused(subject + " " + invalid.getMessage());
            } catch (BadFlagException invalid) {
                return new DeployOutcome.Refused(invalid.getMessage());
            } finally {
                state.choose(stored, temporary);
            }
        });
    }

    private void choose(Choice choice, Lifetime lifetime) {
        state.temporary = lifetime == Lifetime.KEPT ? state.temporary.without(choice.kind(), choice.subject()) : state.temporary.with(choice);
        state.stored = lifetime == Lifetime.KEPT ? state.stored.with(choice) : state.stored;
    }

    /** @param unchanged the answer if the bundle already is as the plan says */
    private DeployOutcome carryOut(String bundle, String unchanged) {
        Optional<DeployOutcome> outcome = supervisor.executor.carryOut(bundle);
        return Thread.currentThread().isInterrupted() ? new DeployOutcome.Refused("the node stops")
                : outcome.orElse(new DeployOutcome.Done(unchanged, Duration.ZERO));
    }

    @Override
    public DeployOutcome start(String bundle, Lifetime lifetime) {
        return change(bundle, () -> set(bundle, RunState.RUNNING, lifetime));
    }

    @Override
    public DeployOutcome stop(String bundle, Lifetime lifetime) {
        return change(bundle, () -> set(bundle, RunState.STOPPED, lifetime));
    }

    @Override
    public DeployOutcome uninstall(String bundle) {
        return change(bundle, () -> set(bundle, RunState.ABSENT, Lifetime.UNTIL_RESTART));
    }

    @Override
    public DeployOutcome checkState(String bundle, RunState wanted) {
        return change(bundle, () -> {
            Runnable goBack = state.choose(state.stored, state.temporary);
            Optional<DeployOutcome> refusal = chooseState(bundle, wanted, Lifetime.KEPT);
            goBack.run();
            return refusal.orElse(new DeployOutcome.Done("that choice can be kept", Duration.ZERO));
        });
    }

    /** Returns the refusal, if there is one. */
    private Optional<DeployOutcome> chooseState(String bundle, RunState wanted, Lifetime lifetime) {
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
        choose(Choices.state(entry, wanted), lifetime);
        Plan next = state.lastingPlan();
        if (lifetime == Lifetime.KEPT && next.state(bundle) != wanted) {
            return Optional.of(new DeployOutcome.Refused("nothing was changed, because that choice cannot be kept: " + next.find(bundle)
                    .map(then -> "the next start has to run " + name + " (" + then.reason() + ")")
                    .orElse("the jar of " + name + " is not kept; first run: update " + name + " --keep")));
        }
        return Optional.empty();
    }

    private DeployOutcome set(String bundle, RunState wanted, Lifetime lifetime) {
        Optional<Plan.Entry> known = state.plan().find(bundle);
        Optional<DeployOutcome> refusal = chooseState(bundle, wanted, lifetime);
        if (refusal.isPresent()) {
            return refusal.get();
        }
        Plan.Entry entry = known.orElseThrow();
        if (wanted == RunState.ABSENT) {
            state.temporary = state.temporary.without(Kind.UPDATE, bundle);
        } else if (state.plan().state(bundle) != wanted) {
            // A bundle that runs until the restart needs this one.
            choose(Choices.state(entry, wanted), Lifetime.UNTIL_RESTART);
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
        return supervisor.run(() -> NO_CHANGE);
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
        return update(bundle, jar, Lifetime.UNTIL_RESTART);
    }

    @Override
    public DeployOutcome update(String bundle, Path file, Lifetime lifetime) {
        return change(file, () -> {
            BundleJar jar = (lifetime == Lifetime.KEPT ? state.inventory.readToKeep(file.toRealPath()) : jars.take(file.toRealPath()))
                    .from(JarSource.TEMPORARY, file);
            Optional<String> mismatch = supervisor.framework.mismatch(bundle, jar);
            if (mismatch.isPresent()) {
                return new DeployOutcome.Refused(file + " " + mismatch.get());
            }
            Optional<BundleJar> same = supervisor.contents.current(jar.symbolicName()).filter(now -> now.copy().equals(jar.copy()));
            if (same.isPresent() && lifetime == Lifetime.UNTIL_RESTART) {
                return supervisor.updater.stuck(jar.symbolicName()).orElseGet(() -> supervisor.updater.replace(same.get())).outcome();
            }
            // This starts a bundle that was not installed. A kept update selects only the version.
            state.plan().find(jar.symbolicName()).filter(entry -> entry.state() == RunState.ABSENT && lifetime == Lifetime.UNTIL_RESTART)
                    .ifPresent(entry -> choose(Choices.state(entry,
                            entry.jar().manifest().header(BundleManifest.STARTS_WITH).isEmpty() ? RunState.RUNNING : RunState.STOPPED), lifetime));
            return useJar(jar, lifetime);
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
            choose(new Choice(Kind.STATE, jar.symbolicName(), RunState.STOPPED.name(), Map.of()), Lifetime.UNTIL_RESTART);
            return supervisor.framework.find(jar.symbolicName()).isEmpty() ? useJar(jar, Lifetime.UNTIL_RESTART)
                    : new DeployOutcome.Refused(jar.name().text() + " is already installed; update replaces it");
        });
    }

    private DeployOutcome useJar(BundleJar jar, Lifetime lifetime) throws IOException {
        String name = jar.symbolicName();
        Optional<BundleJar> shipped = state.installation.find(name);
        if (state.installation.isKernelOrLibrary(name)) {
            return lifetime == Lifetime.UNTIL_RESTART && supervisor.framework.find(name).isEmpty() && shipped.orElseThrow().version().equals(jar.version())
                    ? carryOut(name, jar.text() + " runs")
                    : new DeployOutcome.Refused(jar.text() + " " + FrameworkBundles.pinOfKernel(shipped.orElseThrow().file()));
        }
        Optional<String> misfit = state.installation.misfit(jar.manifest());
        if (misfit.isPresent()) {
            return new DeployOutcome.Refused(jar.text() + " " + misfit.get());
        }
        state.inventory.add(jar);
        state.failed.forget(jar.digest()::equals);
        choose(lifetime == Lifetime.KEPT ? Choices.keptUpdate(jar, shipped, Files.getOwner(jar.file()).getName())
                : Choices.temporaryUpdate(jar, state.inputs()), lifetime);
        return carryOut(name, jar.text() + " is in place");
    }

    @Override
    public DeployOutcome keepSetting(String flag, String value) {
        return change("--" + flag, () -> put(Map.of(flag, value), Lifetime.KEPT));
    }

    private Choice setting(String flag, String value) {
        return new Choice(Kind.SETTING, flag, value, Map.of(Fact.NAME, flag, Fact.BASE, state.flags.chosen().base(flag)));
    }

    @Override
    public SettingsEffect checkSettings(Map<String, String> values) {
        AtomicReference<SettingsEffect> effect = new AtomicReference<>();
        DeployOutcome outcome = change("the flags", () -> {
            effect.set(changer.check(values));
            return NO_CHANGE;
        });
        return Optional.ofNullable(effect.get()).orElseThrow(() -> BadFlagException.refused(outcome.text()));
    }

    @Override
    public DeployOutcome set(Map<String, String> values, Lifetime lifetime) {
        // A member has to be able to return to its former values, and to adopt those of its cluster, also while a protection is stopped.
        return change("the flags", () -> put(changer.check(values).values(), lifetime));
    }

    private DeployOutcome put(Map<String, String> asked, Lifetime lifetime) {
        Map<String, String> values = new TreeMap<>(asked);
        if (values.containsKey(MODE) || values.containsKey(RETENTION) && state.temporary.find(Kind.SETTING, MODE).isPresent()) {
            List.of(MODE, RETENTION).forEach(flag -> values.putIfAbsent(flag, state.flags.config().text(flag)));
        }
        Choices chosen = lifetime == Lifetime.KEPT ? state.stored : state.temporary;
        for (String flag : values.keySet()) {
            chosen = chosen.with(setting(flag, values.get(flag)));
        }
        if (lifetime == Lifetime.UNTIL_RESTART) {
            return changer.change(state.stored, chosen, values.keySet());
        }
        ChosenFlags.Result next = state.flags.chosen().with(chosen);
        Optional<String> unused = values.keySet().stream().filter(flag -> !next.used().containsKey(flag)).findFirst();
        return unused.isPresent() ? new DeployOutcome.Refused(next.conflicts().get(unused.get()))
                : changer.change(chosen, state.temporary.withoutSettings(values.keySet()), values.keySet());
    }

    @Override
    public DeployOutcome revert(Set<String> names) {
        // Two changes, so that a failure of one does not bring the choices of the other back.
        DeployOutcome ofBundles = change("the choices", () -> {
            List<String> bundles = state.temporary.all().stream().filter(choice -> choice.kind() != Kind.SETTING).map(Choice::subject).filter(names::contains)
                    .distinct().toList();
            state.temporary = state.temporary.without(choice -> bundles.contains(choice.subject()));
            return bundles.stream().map(bundle -> carryOut(bundle, bundle + " is as before")).reduce((first, next) -> first.isDone() ? next : first)
                    .orElse(new DeployOutcome.Done("the temporary choices have ended", Duration.ZERO));
        });
        DeployOutcome ofFlags = change("the flags", () -> changer.change(state.stored, state.temporary.withoutSettings(names), Set.of()));
        return ofFlags.isDone() ? ofBundles : ofFlags;
    }

    @Override
    public DeployOutcome reset(String name) {
        return reset(name, _ -> true);
    }

    @Override
    public DeployOutcome reset(KeptChoice choice) {
        return reset(choice.name(), choice.choice()::equals);
    }

    /** @param isMeant gets the text of a bundle's choice */
    private DeployOutcome reset(String name, Predicate<String> isMeant) {
        return change(name, () -> {
            Choices rest = state.stored.reset(name);
            List<Choice> removed = state.stored.all().stream().filter(choice -> !rest.all().contains(choice))
                    .filter(choice -> choice.kind() == Kind.SETTING || isMeant.test(choice.shown("").orElseThrow().choice())).toList();
            if (state.stored.find(Kind.SETTING, name).isPresent()) {
                Set<String> flags = Set.copyOf(removed.stream().map(Choice::subject).toList());
                DeployOutcome outcome = changer.change(rest, state.temporary.withoutSettings(flags), flags);
                return outcome.isDone() ? new DeployOutcome.Done(name + " is reset", Duration.ZERO) : outcome;
            }
            state.stored = state.stored.without(removed::contains);
            // A refresh, or a stop and a start, has repeated the kept state as a temporary one.
            state.temporary = state.temporary.without(choice -> choice.kind() == Kind.STATE
                    && removed.stream().anyMatch(kept -> kept.subject().equals(choice.subject()) && kept.value().equals(choice.value())));
            return removed.stream().findFirst()
                    .map(choice -> carryOutReset(choice.subject(), name)).orElseGet(() -> new DeployOutcome.Refused("no choice is kept for " + name));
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
    public List<KeptChoice> kept() {
        return supervisor.report().kept();
    }

    @Override
    public void close() {
        supervisor.close();
    }
}
