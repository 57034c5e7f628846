package io.tenon.runtime.host.deploy;

import io.tenon.api.deploy.ChoiceStatus;
import io.tenon.api.deploy.DeployOutcome;
import io.tenon.api.deploy.DeployedFile;
import io.tenon.api.deploy.DeployedFile.State;
import io.tenon.api.deploy.PlannedBundle;
import io.tenon.api.deploy.PlannedBundle.Decision;
import io.tenon.api.deploy.PlannedBundle.JarSource;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.api.encryption.KeyFlags;
import io.tenon.api.status.Problem;
import io.tenon.runtime.plan.BundleJar;
import io.tenon.runtime.plan.BundleManifest;
import io.tenon.runtime.plan.Choices;
import io.tenon.runtime.plan.Plan;
import io.tenon.runtime.plan.RankedChoice;
import io.tenon.spi.encryption.KeyProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The plan and its results as operators read them. Immutable: the deploy thread makes one after each change, and any thread reads it. */
record PlanReport(List<PlannedBundle> bundles, List<DeployedFile> files, List<Problem> problems, List<ChoiceStatus> choices) {
    static final PlanReport EMPTY = new PlanReport(List.of(), List.of(), List.of(), List.of());
    private static final Logger LOG = LoggerFactory.getLogger(PlanReport.class);

    /** @param unsaved why the next start cannot know the present state */
    static PlanReport of(PlanState state, PlanExecutor executor, Optional<String> unsaved) {
        Plan now = state.plan();
        Plan next = state.nextPlan();
        Map<String, String> conflicts = new TreeMap<>(now.warnings());
        conflicts.putAll(next.warnings());
        state.flags.choices().stream().filter(RankedChoice::isConflict)
                .forEach(setting -> conflicts.merge("--" + setting.choice().subject(), setting.note(), (first, second) -> first + "; " + second));
        Stream.concat(now.choices().stream(), state.flags.choices().stream()).filter(ranked -> ranked.standing() == ChoiceStatus.Standing.FLAG_CHANGED)
                .map(RankedChoice::choice).forEach(choice -> conflicts.computeIfPresent((choice.kind() == Choices.Kind.SETTING ? "--" : "") + choice.subject(),
                        (_, text) -> text + "; make the choice again, or remove it with '" + RankedChoice.resetCommand(choice) + "'"));
        KeyFlags.scheme(KeyFlags.source(state.flags.lasting().config())).filter(_ -> next.bundles().values().stream().noneMatch(PlanReport::mayProvideKeys))
                .ifPresent(scheme -> conflicts.put("provider of keys", "each start waits for the provider of keys for " + scheme
                        + "; put its jar into deploy/, or deploy it with --keep or by a rollout"));
        executor.blocked().forEach((bundle, reason) -> conflicts.put("change of " + bundle, reason));
        state.inventory.problem().ifPresent(problem -> conflicts.put("deploy", "deploy folder is not used, running bundles stay: " + problem));
        next.errors().forEach(error -> conflicts.merge("next start", "the next start will fail: " + error, (first, _) -> first + "; " + error));
        List<Problem> problems = new ArrayList<>();
        conflicts.forEach((subject, text) -> problems.add(new Problem(Problem.Kind.CONFIGURATION, subject, text)));
        unsaved.ifPresent(text -> problems.add(new Problem(Problem.Kind.DISK, "choices", text)));
        now.bundles().values().stream().filter(entry -> entry.reason().ground() == Plan.Ground.SUSPENDED_PROTECTION).map(entry -> entry.jar().name().text())
                .forEach(name -> problems.add(new Problem(Problem.Kind.PROTECTION, name, "the protection " + name + " does not run; 'start " + name + "' starts it")));
        return new PlanReport(now.bundles().values().stream().map(entry -> planned(entry, next)).toList(),
                state.inventory.files().values().stream().map(file -> file.refusal().orElseGet(() -> fate(file.jar().orElseThrow(), next, state, executor)))
                .toList(), List.copyOf(problems), Stream.concat(now.choices().stream(), state.flags.choices().stream()).map(RankedChoice::status).toList());
    }

    List<String> warnings() {
        return problems.stream().map(Problem::text).toList();
    }

    private static PlannedBundle planned(Plan.Entry entry, Plan next) {
        return new PlannedBundle(entry.jar().name(), entry.jar().manifest().headers(), entry.importance(),
                decision(entry.jar(), entry.state(), entry.reason().text()),
                next.find(entry.jar().symbolicName()).map(then -> decision(then.jar(), then.state(), then.reason().text()))
                        .orElseGet(() -> decision(entry.jar(), RunState.ABSENT, "its jar is not kept")));
    }

    private static Decision decision(BundleJar jar, RunState state, String reason) {
        return new Decision(jar.version().toString(), jar.source(), jar.file(), state, reason);
    }

    private static DeployedFile fate(BundleJar jar, Plan next, PlanState state, PlanExecutor executor) {
        String file = jar.file().getFileName().toString();
        String name = jar.symbolicName();
        Optional<DeployOutcome> failure = state.failed.outcome(jar.digest());
        if (failure.isPresent()) {
            return new DeployedFile(file, failure.get() instanceof DeployOutcome.Refused ? State.REFUSED : State.FAILED, failure.get().text());
        }
        Plan.Entry used = next.bundles().get(name);
        Optional<String> misfit = state.installation.misfit(jar.manifest());
        if (misfit.isPresent()) {
            return new DeployedFile(file, State.REFUSED, jar.text() + " " + misfit.get());
        } else if (used.jar().isShipped()) {
            return used.jar().manifest().headers().equals(jar.manifest().headers())
                    ? new DeployedFile(file, State.DEPLOYED, jar.text() + " is part of the installation, whose jar is used")
                    : new DeployedFile(file, State.REFUSED, jar.text() + " " + FrameworkBundles.pinOfKernel(used.jar().file()));
        } else if (!used.jar().equals(jar)) {
            return new DeployedFile(file, State.REFUSED,
                    "is not deployed: " + (used.jar().source() == JarSource.KEPT ? "a kept update" : used.jar().file().getFileName()) + " has "
                    + used.jar().text());
        } else if (!executor.isLoaded(name, next)) {
            Optional<String> waits = Optional.ofNullable(executor.blocked().getOrDefault(name, state.deferred.get(jar.digest())));
            return new DeployedFile(file, waits.isPresent() ? State.WAITING : State.DEPLOYED, waits.orElse(jar.text() + " is used again after a restart"));
        }
        Optional<ChangeResult> last = executor.lastResult(name);
        boolean isPlannedToRun = used.state() == RunState.RUNNING;
        boolean isOnlyLoaded = last.map(result -> result.cause() == Cause.Kind.ONLY_LOADED).orElse(!isPlannedToRun);
        String text = last.map(ChangeResult::text).orElse(jar.text() + (isPlannedToRun ? " runs" : " is installed"));
        return new DeployedFile(file, State.DEPLOYED, !isOnlyLoaded ? text : isPlannedToRun
                ? jar.text() + " is in place and starts with the node"
                : text + (used.reason().ground() == Plan.Ground.AWAITS_FLAG ? ", and " : ", and stopped: ") + used.reason().text());
    }

    /** Logs what is new, once. */
    void logChangesSince(PlanReport before) {
        for (DeployedFile file : files.stream().filter(each -> !before.files.contains(each)).toList()) {
            if (file.state() == State.DEPLOYED) {
                LOG.info("deploy file={} state=deployed text=\"{}\"", file.name(), OneLine.of(file.text()));
            } else {
                LOG.warn("deploy file={} state={} reason=\"{}\"", file.name(), file.state().name().toLowerCase(Locale.ROOT), OneLine.of(file.text()));
            }
        }
        problems.stream().filter(problem -> !before.problems.contains(problem)).map(Problem::text)
                .forEach(text -> LOG.warn("the choice of bundles and settings needs attention reason=\"{}\"", OneLine.of(text)));
        choices.stream().filter(choice -> choice.scope() != ChoiceStatus.Scope.UNTIL_RESTART && !before.choices.contains(choice))
                .forEach(choice -> LOG.info("kept choice name={} choice=\"{}\" scope=\"{}\" note=\"{}\"", choice.subject().name(), OneLine.of(choice.command()),
                        choice.scope().text(), OneLine.of(choice.note())));
    }

    private static boolean mayProvideKeys(Plan.Entry entry) {
        return entry.state() == RunState.RUNNING && entry.jar().source() != JarSource.INSTALLATION
                && entry.jar().manifest().needs().contains(BundleManifest.PACKAGE + KeyProvider.class.getPackageName());
    }
}
