package io.tenon.blackbox.update;

import static io.tenon.blackbox.update.OperatedBundle.CHECK_QUORUM;
import static io.tenon.blackbox.update.OperatedBundle.DELETE_LIMIT;
import static io.tenon.blackbox.update.OperatedBundle.EXAMPLE;
import static io.tenon.blackbox.update.OperatedBundle.FELIX_LOG;
import static io.tenon.blackbox.update.OperatedBundle.LEASE;
import static io.tenon.blackbox.update.OperatedBundle.MVSTORE;
import static io.tenon.blackbox.update.OperatedBundle.ROCKSDB;
import static io.tenon.blackbox.update.OperatedBundle.RULES;
import static io.tenon.blackbox.update.OperatedBundle.TOP;
import static io.tenon.blackbox.update.OperatedBundle.V2;
import static io.tenon.blackbox.update.OperatedBundle.WAL;

import io.tenon.api.deploy.ChoiceStatus.Scope;
import io.tenon.blackbox.update.OperatorJars.JarVariant;
import io.tenon.blackbox.update.OperatorJars.Quality;
import io.tenon.blackbox.update.OperatorStep.BundleStep;
import io.tenon.blackbox.update.OperatorStep.FailedStart;
import io.tenon.blackbox.update.OperatorStep.KillDuring;
import io.tenon.blackbox.update.OperatorStep.RemoveJar;
import io.tenon.blackbox.update.OperatorStep.RenameJar;
import io.tenon.blackbox.update.OperatorStep.ResetBundle;
import io.tenon.blackbox.update.OperatorStep.ResetSetting;
import io.tenon.blackbox.update.OperatorStep.SetSetting;
import io.tenon.blackbox.update.OperatorStep.ShellStep;
import io.tenon.blackbox.update.OperatorStep.StartBundle;
import io.tenon.blackbox.update.OperatorStep.StartMember;
import io.tenon.blackbox.update.OperatorStep.StopBundle;
import io.tenon.blackbox.update.OperatorStep.StopMember;
import io.tenon.blackbox.update.OperatorStep.SwapEngine;
import io.tenon.blackbox.update.OperatorStep.UpdateBundle;
import io.tenon.blackbox.update.OperatorStep.UpgradeInstallation;
import io.tenon.blackbox.update.OperatorStep.UseFlags;
import io.tenon.blackbox.update.OperatorStep.WriteJar;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.osgi.framework.Version;

/**
 * Composes the steps of a seed, without a server. A start costs as much as twenty other steps, so a sequence has one or two restarts, with many steps
 * before them. It concentrates on a few bundles, so that its steps interact.
 */
final class OperatorGenerator {
    private static final List<String> PROFILES = List.of("full", "kubernetes", "minimal");
    private static final List<OperatedBundle> WITH_FLAG = List.of(V2, DELETE_LIMIT, ROCKSDB, CHECK_QUORUM);
    private static final List<Quality> DEFECTS = List.of(Quality.THROWING, Quality.CLASS_MISSING, Quality.UNRESOLVABLE, Quality.TRUNCATED);

    private final SplittableRandom random;
    private final List<OperatedBundle> focus = new ArrayList<>();
    private final List<OperatorStep> steps = new ArrayList<>();
    private ExpectedMember expected;

    private OperatorGenerator(long seed) {
        random = new SplittableRandom(seed);
        focus.add(pick(List.of(V2, DELETE_LIMIT)));
        focus.add(pick(List.of(EXAMPLE, EXAMPLE, ROCKSDB)));
        focus.add(pick(List.of(RULES, RULES, LEASE, WAL)));
        focus.add(pick(List.of(LEASE, WAL, MVSTORE, TOP, CHECK_QUORUM, FELIX_LOG)));
        add(new UseFlags(pick(PROFILES), WITH_FLAG.stream().filter(bundle -> chance(bundle == DELETE_LIMIT ? 75 : 15)).toList(), "100h"));
    }

    static List<OperatorStep> steps(long seed) {
        return new OperatorGenerator(seed).compose();
    }

    private List<OperatorStep> compose() {
        repeat(random.nextInt(3), () -> folderStep().filter(this::cannotHoldStart));
        add(new StartMember());
        repeat(random.nextInt(6, 14), this::liveStep);
        if (chance(60)) {
            patchAll();
        }
        if (chance(50)) {
            swapAndCleanUp();
        }
        for (int restarts = chance(30) ? 2 : 1; restarts > 0; restarts--) {
            restart();
            repeat(random.nextInt(3, 7), this::liveStep);
        }
        return List.copyOf(steps);
    }

    /** Deploys a fix of each bundle in the focus. */
    private void patchAll() {
        focus.forEach(bundle -> add(new WriteJar("fix-" + bundle.shortName + ".jar", workingJar(bundle, 60))));
    }

    /** Moves the data to an additional engine, and then takes away the jars and choices that brought that engine. Single steps rarely get this far. */
    private void swapAndCleanUp() {
        OperatedBundle engine = focus.contains(EXAMPLE) ? EXAMPLE : ROCKSDB;
        if (expected.of(engine).mustRun() && expected.engine() != engine) {
            add(new SwapEngine(engine));
        }
        if (expected.of(engine).hasKeptChoice()) {
            add(new ResetBundle(engine));
        }
        expected.of(engine).files().keySet().forEach(file -> add(new RemoveJar(engine, file)));
    }

    private void restart() {
        if (chance(50)) {
            add(new StopMember());
        } else {
            OperatorStep interrupted = first(() -> liveStep().filter(this::cannotHoldStart).filter(this::survivesKill));
            add(new KillDuring(interrupted, random.nextInt(interrupted instanceof ShellStep && chance(60) ? 25 : 250)));
            if (interrupted instanceof ShellStep) {
                // The repetition ends the doubt about whether the command was done.
                add(new StartMember());
                add(interrupted);
                return;
            }
        }
        repeat(chance(35) ? 2 : 0, () -> folderStep().filter(this::cannotHoldStart));
        if (chance(40)) {
            UseFlags old = expected.flags();
            add(new UseFlags(chance(50) ? old.profile() : pick(PROFILES),
                    WITH_FLAG.stream().filter(bundle -> old.flagged().contains(bundle) != chance(focus.contains(bundle) ? 50 : 15)).toList(),
                    chance(50) ? old.setting() : steps.size() + "h"));
        }
        if (chance(focus.contains(ROCKSDB) ? 50 : 10)) {
            // A change of any other bundle than RocksDB outdates the JVM's class cache, which makes the following starts expensive.
            add(new UpgradeInstallation(focus.contains(ROCKSDB) ? List.of(ROCKSDB)
                    : Stream.of(OperatedBundle.values()).filter(OperatedBundle::isShipped).toList(), new Version(55, 0, steps.size())));
        }
        if (chance(expected.of(RULES).mustRun() ? 60 : 20)) {
            add(chance(75) ? FailedStart.START_WITH_WRONG_WAL_DIR : FailedStart.START_WITH_PORT_IN_USE);
        }
        if (chance(20)) {
            add(new KillDuring(new StartMember(), random.nextInt(300, 2_500)));
        }
        add(new StartMember());
    }

    /** A broken filter without a version to fall back to may hold the member, which {@link LastingBundlesIT} tests. */
    private boolean cannotHoldStart(OperatorStep step) {
        return !(step instanceof BundleStep change && change.bundle() == RULES
                && (expected.of(RULES).hasBrokenFile() || (step instanceof WriteJar write && !write.jar().works())));
    }

    /** False for a command that cannot be repeated after a restart, because it may rely on a temporary choice. */
    private boolean survivesKill(OperatorStep step) {
        return !(step instanceof SwapEngine swap && expected.of(swap.engine()).hasTemporaryChoice())
                && !(step instanceof ShellStep && step instanceof BundleStep change && expected.of(change.bundle()).hasTemporaryChoice());
    }

    /** Empty if the chosen step is impossible now. */
    private Optional<OperatorStep> liveStep() {
        Scope lifetime = chance(60) ? Scope.KEPT : Scope.UNTIL_RESTART;
        if (chance(45)) {
            return folderStep();
        }
        if (chance(25)) {
            OperatedBundle engine = chance(20) ? MVSTORE : pick(focus.stream().filter(OperatedBundle::isEngine).toList());
            return engine != expected.engine() && expected.of(engine).mustRun() ? Optional.of(new SwapEngine(engine)) : Optional.empty();
        }
        if (chance(12)) {
            return Optional.of(expected.hasKeptSetting() && chance(40) ? new ResetSetting() : new SetSetting(steps.size() + "h", lifetime));
        }
        OperatedBundle bundle = pick(focus);
        return bundle == FELIX_LOG ? Optional.empty() : command(bundle, lifetime);
    }

    private Optional<OperatorStep> command(OperatedBundle bundle, Scope lifetime) {
        ExpectedBundle state = expected.of(bundle);
        if (state.hasKeptChoice() && chance(35)) {
            return Optional.of(new ResetBundle(bundle));
        }
        if (chance(40)) {
            JarVariant jar = jar(bundle);
            return jar.works() || state.mustRun() ? Optional.of(new UpdateBundle(jar, lifetime)) : Optional.empty();
        }
        if (state.lastingJar().equals(ExpectedBundle.OFF)) {
            return Optional.empty();
        }
        if (!state.mustRun() || chance(20)) {
            return Optional.of(new StartBundle(bundle, lifetime));
        }
        // A temporary stop of an essential bundle would be made, and end the service.
        return Optional.of(new StopBundle(bundle, state.isEssential() ? Scope.KEPT : lifetime));
    }

    private Optional<OperatorStep> folderStep() {
        OperatedBundle bundle = pick(focus);
        ExpectedBundle state = expected.of(bundle);
        String fresh = pick(List.of("a", "m", "y")) + steps.size() + "-" + bundle.shortName + ".jar";
        String file = state.files().isEmpty() || chance(20) ? fresh : pick(List.copyOf(state.files().keySet()));
        if (!file.equals(fresh) && chance(60)) {
            if (chance(55)) {
                return Optional.of(new RemoveJar(bundle, file));
            }
            return Optional.of(chance(50) ? new RenameJar(bundle, file, fresh) : new WriteJar(fresh, state.files().get(file)));
        }
        JarVariant jar = jar(bundle);
        boolean triedAtOnce = !state.hasKeptChoice() && !state.hasTemporaryChoice();
        return bundle == RULES && !jar.works() && !triedAtOnce ? Optional.empty() : Optional.of(new WriteJar(file, jar));
    }

    /** Every jar has its own version. That of a working one is older than the installation's, newer, or also newer than an upgrade's. */
    private JarVariant jar(OperatedBundle bundle) {
        if (bundle == FELIX_LOG || chance(72)) {
            return workingJar(bundle, pick(List.of(0, 50, 50, 60)));
        }
        return new JarVariant(bundle, new Version(60, 0, steps.size()), chance(5) ? Quality.HANGING : pick(DEFECTS));
    }

    /** A protection is often slow, so that a member that does not wait for it loses the race against the client. */
    private JarVariant workingJar(OperatedBundle bundle, int major) {
        boolean slow = bundle != FELIX_LOG && chance(bundle == DELETE_LIMIT || bundle == RULES ? 70 : 10);
        return new JarVariant(bundle, new Version(major, 0, steps.size()), slow ? Quality.SLOW : Quality.GOOD);
    }

    private void repeat(int count, Supplier<Optional<OperatorStep>> attempt) {
        for (int done = 0; done < count; done++) {
            add(first(attempt));
        }
    }

    private static OperatorStep first(Supplier<Optional<OperatorStep>> attempt) {
        return Stream.generate(attempt).flatMap(Optional::stream).findFirst().orElseThrow();
    }

    private void add(OperatorStep step) {
        steps.add(step);
        expected = new ExpectedMember(steps);
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
