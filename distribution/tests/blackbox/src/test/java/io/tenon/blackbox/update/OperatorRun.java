package io.tenon.blackbox.update;

import static io.tenon.blackbox.update.OperatedBundle.DELETE_LIMIT;
import static io.tenon.blackbox.update.OperatedBundle.RULES;
import static io.tenon.blackbox.update.OperatedBundle.V2;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.update.OperatorJars.JarVariant;
import io.tenon.blackbox.update.OperatorJars.Quality;
import io.tenon.blackbox.update.OperatorStep.BundleStep;
import io.tenon.blackbox.update.OperatorStep.FailedStart;
import io.tenon.blackbox.update.OperatorStep.FolderStep;
import io.tenon.blackbox.update.OperatorStep.KillDuring;
import io.tenon.blackbox.update.OperatorStep.RemoveJar;
import io.tenon.blackbox.update.OperatorStep.RenameJar;
import io.tenon.blackbox.update.OperatorStep.ResetBundle;
import io.tenon.blackbox.update.OperatorStep.ResetSetting;
import io.tenon.blackbox.update.OperatorStep.SetSetting;
import io.tenon.blackbox.update.OperatorStep.ShellStep;
import io.tenon.blackbox.update.OperatorStep.StartMember;
import io.tenon.blackbox.update.OperatorStep.StopMember;
import io.tenon.blackbox.update.OperatorStep.SwapEngine;
import io.tenon.blackbox.update.OperatorStep.UpdateBundle;
import io.tenon.blackbox.update.OperatorStep.UpgradeInstallation;
import io.tenon.blackbox.update.OperatorStep.UseFlags;
import io.tenon.blackbox.update.OperatorStep.WriteJar;
import io.tenon.harness.OperatorShell;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Version;

/**
 * Carries out the steps of one seed on a real server. After each step it checks that
 * <ul>
 *   <li>the member has its data, and answers {@code status} and {@code diag};
 *   <li>Felix runs the versions that {@link ExpectedMember} allows, and a client sees their effect;
 *   <li>all bundles that the step does not concern are as before. A restart concerns only temporary choices, and changes since the last check.
 * </ul>
 * It never reads the node's plan, or the commands {@code bundles} and {@code choices} that report it.
 */
final class OperatorRun {
    /** The engine that a swap has left is removed a moment after the swap. */
    private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(10);
    private static final String LIBRARY = "io.tenon.lib.";

    private final OperatedMember member;
    private final OperatorJars jars;
    private final List<OperatorStep> begun = new ArrayList<>();
    /** The symbolic names of the bundles that may differ from {@link #seen}. */
    private final Set<String> concerned = new HashSet<>();
    /** Felix's bundles at the last check; empty before the first start and after a change of the profile. */
    private Map<String, String> seen = Map.of();
    /** The writes that were refused at the last check. */
    private final Set<GuardedWrite> refused = EnumSet.noneOf(GuardedWrite.class);
    /** The state without a step that a kill has interrupted, as long as the next start may have it. */
    private Optional<ExpectedMember> undone = Optional.empty();
    private boolean repeatsCommand;
    private boolean hasKeys;
    private boolean up;

    private OperatorRun(OperatedMember member, OperatorJars jars) {
        this.member = member;
        this.jars = jars;
    }

    /** @throws AssertionError with the seed, and the steps up to the one that has failed */
    static void run(long seed, Path folder, OperatorJars jars) throws IOException {
        try (OperatedMember member = new OperatedMember(folder, jars)) {
            var run = new OperatorRun(member, jars);
            try {
                for (OperatorStep step : OperatorGenerator.steps(seed)) {
                    run.perform(step);
                }
            } catch (AssertionError | IOException | RuntimeException failure) {
                throw new AssertionError("seed " + seed + ", " + run.begun.getLast() + ": " + failure.toString().lines().findFirst().orElseThrow()
                        + run.begun.stream().map(step -> "\n    " + step).collect(Collectors.joining()) + "\n  log: " + member.process().logFile()
                        + "\n  to repeat: distribution/tests/run GeneratedOperatorIT -Dtenon.operator.first=" + seed + " -Dtenon.operator.seeds=1", failure);
            }
        }
    }

    private void perform(OperatorStep step) throws IOException {
        var before = new ExpectedMember(begun.isEmpty() ? List.of(step) : begun);
        begun.add(step);
        var after = new ExpectedMember(begun);
        concernedBy(step, before).forEach(bundle -> concerned.add(bundle.symbolicName));
        switch (step) {
            case FolderStep change when up -> member.forbidding(forbiddenDuring(step, after), () -> {
                changeFolder(change);
                member.awaitFolder();
            });
            case FolderStep change -> changeFolder(change);
            case ShellStep command -> {
                String line = prepare(command);
                member.forbidding(forbiddenDuring(step, after), () -> send(command, line, before));
            }
            case StartMember _ -> member.start(after.flags().arguments(), forbiddenAtStart(after));
            case FailedStart mistake -> member.forbidding(forbiddenAtStart(after), () -> member.failStart(after.flags().arguments(), mistake));
            case StopMember _ -> member.forbidding(refused, () -> member.process().stop());
            case KillDuring kill -> kill(kill, after);
            case UseFlags flags -> seen = flags.profile().equals(before.flags().profile()) ? seen : Map.of();
            case UpgradeInstallation upgrade -> {
                for (OperatedBundle bundle : upgrade.bundles()) {
                    member.image().upgrade(bundle.shortName, jars.bytes(new JarVariant(bundle, upgrade.version(), Quality.GOOD)));
                }
            }
        }
        up = step instanceof StartMember || (up && !(step instanceof StopMember || step instanceof KillDuring));
        if (up) {
            check(after);
        }
    }

    private Stream<OperatedBundle> concernedBy(OperatorStep step, ExpectedMember before) {
        Stream<OperatedBundle> all = Stream.of(OperatedBundle.values());
        return switch (step) {
            case WriteJar write when !write.jar().works() && runs(write.bundle()) -> Stream.empty();
            case RenameJar rename when !before.of(rename.bundle()).hasBrokenFile() -> Stream.empty();
            case BundleStep change -> before.of(change.bundle()).refuses(change) ? Stream.empty() : Stream.of(change.bundle());
            case SwapEngine _ -> repeatsCommand ? all.filter(OperatedBundle::isEngine) : Stream.of(before.engine());
            case StopMember _ -> all.filter(bundle -> before.of(bundle).hasTemporaryChoice());
            case KillDuring kill -> Stream.concat(concernedBy(kill.step(), before), concernedBy(new StopMember(), before));
            case UseFlags flags -> all.filter(bundle -> flags.flagged().contains(bundle) != before.flags().flagged().contains(bundle));
            case UpgradeInstallation upgrade -> upgrade.bundles().stream();
            case SetSetting _, ResetSetting _, StartMember _, FailedStart _ -> Stream.empty();
        };
    }

    private void changeFolder(FolderStep step) {
        ImageCopy image = member.image();
        try {
            switch (step) {
                case WriteJar write -> image.deploy(write.file(), jars.bytes(write.jar()));
                case RenameJar rename -> Files.move(image.deployed(rename.file()), image.deployed(rename.to()));
                case RemoveJar remove -> Files.delete(image.deployed(remove.file()));
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private String prepare(ShellStep step) throws IOException {
        return step.command(step instanceof UpdateBundle update ? member.offer(update.jar()) : member.offered());
    }

    private void send(ShellStep step, String line, ExpectedMember before) {
        if (step instanceof SwapEngine swap) {
            if (!member.engine().equals(swap.engine().engineName())) {
                member.swap(swap.engine());
            }
        } else if (step instanceof BundleStep change && before.of(change.bundle()).refuses(change)) {
            assertEquals(1, member.shell().run(line).exitCode(), "the exit code of " + line);
        } else if (step instanceof ResetBundle reset && before.of(reset.bundle()).hasBrokenFile()) {
            resetPastBrokenJars(line, before.of(reset.bundle()).files().values().stream().filter(jar -> !jar.works()).count());
        } else if (repeatsCommand) {
            // A second reset finds no choice.
            member.shell().run(line);
        } else {
            member.ok(line);
        }
        repeatsCommand = false;
    }

    /** A reset fails once for each broken jar that it uncovers, and must then change nothing. */
    private void resetPastBrokenJars(String line, long brokenJars) {
        Map<String, String> before = member.bundles();
        before.keySet().removeIf(name -> name.startsWith(LIBRARY));
        CommandResult answer = member.shell().run(line);
        for (int failed = 0; failed < brokenJars && answer.output().contains("the choice is still kept"); failed++) {
            assertEquals(1, answer.exitCode());
            Map<String, String> after = member.bundles();
            after.keySet().removeIf(name -> name.startsWith(LIBRARY));
            assertEquals(before, after, "the bundles after a failed reset");
            answer = member.shell().run(line);
        }
        assertTrue(answer.exitCode() == 0 || (repeatsCommand && answer.output().contains("no choice is kept")), answer.output());
    }

    private void kill(KillDuring kill, ExpectedMember after) throws IOException {
        Runnable killLater = () -> {
            OperatedMember.pause(kill.delayMillis());
            member.process().kill();
        };
        if (kill.step() instanceof ShellStep command) {
            String line = prepare(command);
            OperatorShell shell = member.shell();
            var answer = CompletableFuture.supplyAsync(() -> shell.run(line), Thread::startVirtualThread);
            killLater.run();
            repeatsCommand = true;
            if (answer.join().exitCode() != 0) {
                List<OperatorStep> without = new ArrayList<>(begun);
                without.set(without.size() - 1, new StopMember());
                undone = Optional.of(new ExpectedMember(without));
            }
        } else if (kill.step() instanceof FolderStep change) {
            changeFolder(change);
            killLater.run();
        } else {
            member.process().launch(after.flags().arguments());
            member.forbidding(forbiddenAtStart(after), killLater);
        }
    }

    private Set<GuardedWrite> forbiddenAtStart(ExpectedMember expected) {
        return Stream.of(GuardedWrite.values()).filter(write -> hasKeys || write != GuardedWrite.PROTECTED_DELETE)
                .filter(write -> (expected.forbids(write) && undone.orElse(expected).forbids(write))
                        || (refused.contains(write) && !seen.isEmpty() && !concerned.contains(write.bundle.symbolicName)))
                .collect(Collectors.toSet());
    }

    /** The write that the changed bundle decides about, if it is forbidden both before and after the change. */
    private Set<GuardedWrite> forbiddenDuring(OperatorStep step, ExpectedMember after) {
        return refused.stream().filter(write -> step instanceof BundleStep change && change.bundle() == write.bundle && after.forbids(write))
                .collect(Collectors.toSet());
    }

    private void check(ExpectedMember expected) {
        member.endTrial();
        member.assertKeepsData();
        if (!hasKeys) {
            member.putProtectedKeys();
            hasKeys = true;
        }
        member.ok("diag");
        Map<String, String> before = seen;
        Await.value(SETTLE_TIMEOUT, "the expected state", () -> {
            seen = member.bundles();
            return undone.map(this::differences).filter(List::isEmpty).orElseGet(() -> differences(expected));
        }, List::isEmpty);
        if (!before.isEmpty()) {
            // A library comes with the first bundle that needs it, and may stay until the restart.
            Stream.concat(before.keySet().stream(), seen.keySet().stream())
                    .filter(name -> !concerned.contains(name) && !name.equals(OperatorJars.MARKER) && !name.startsWith(LIBRARY))
                    .forEach(name -> assertEquals(before.get(name), seen.get(name), () -> name + " has changed"));
        }
        concerned.clear();
        undone = Optional.empty();
        checkGuardedWrites(expected);
    }

    private List<String> differences(ExpectedMember expected) {
        List<String> differences = new ArrayList<>();
        for (OperatedBundle bundle : OperatedBundle.values()) {
            String state = seen.getOrDefault(bundle.symbolicName, "absent");
            Set<Version> allowed = expected.of(bundle).outcomes();
            if (!allowed.contains(runs(bundle) ? new Version(state.substring(OperatedMember.ACTIVE.length())) : ExpectedBundle.OFF)) {
                differences.add(bundle.shortName + " is " + state + " instead of "
                        + allowed.stream().map(version -> version.equals(ExpectedBundle.OFF) ? "off" : version.toString()).toList());
            }
        }
        String engine = member.engine();
        if (!engine.equals(expected.engine().engineName())) {
            differences.add("the engine is " + engine);
        }
        String setting = OperatorShell.line(member.ok("config"), OperatorStep.SETTING);
        if (!setting.startsWith(expected.setting() + " ")) {
            differences.add("the setting is not " + expected.setting() + ": " + setting);
        }
        return differences;
    }

    private void checkGuardedWrites(ExpectedMember expected) {
        refused.clear();
        for (GuardedWrite write : GuardedWrite.values()) {
            boolean allowed = switch (write) {
                case FILTERED_PUT -> !runs(RULES);
                case PROTECTED_DELETE -> !runs(DELETE_LIMIT) || !expected.flags().flagged().contains(DELETE_LIMIT);
                case V2_PUT -> runs(V2);
            };
            assertEquals(allowed, member.accepts(write), () -> "whether " + write + " is accepted, with its bundle " + seen.get(write.bundle.symbolicName));
            if (!allowed) {
                refused.add(write);
            }
        }
    }

    private boolean runs(OperatedBundle bundle) {
        return seen.getOrDefault(bundle.symbolicName, "").startsWith(OperatedMember.ACTIVE);
    }
}
