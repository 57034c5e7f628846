package io.tenon.blackbox.update;

import static io.tenon.blackbox.update.OperatedBundle.DELETE_LIMIT;
import static io.tenon.blackbox.update.OperatedBundle.FELIX_LOG;
import static io.tenon.blackbox.update.OperatedBundle.ROCKSDB;
import static io.tenon.blackbox.update.OperatedBundle.RULES;
import static io.tenon.blackbox.update.OperatedBundle.V2;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.update.OperatorJars.JarVariant;
import io.tenon.blackbox.update.OperatorJars.Quality;
import io.tenon.blackbox.update.OperatorStep.FailedStart;
import io.tenon.blackbox.update.OperatorStep.RemoveJar;
import io.tenon.blackbox.update.OperatorStep.StartMember;
import io.tenon.blackbox.update.OperatorStep.WriteJar;
import io.tenon.servers.FileTree;
import io.tenon.testkit.TestEffort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A generated operator changes the bundles, flags and installation of a real member, and restarts and kills it. {@link OperatorGenerator} composes the
 * steps, and {@link OperatorRun} has the checks. The properties {@code tenon.operator.first} and {@code tenon.operator.seeds} select other seeds. A seed
 * determines the steps, but not the exact moment of a kill.
 */
class GeneratedOperatorIT {
    private static final Optional<Long> FIRST = Optional.ofNullable(Long.getLong("tenon.operator.first"));
    private static final String COUNT = "tenon.operator.seeds";
    private static final List<Long> FIXED_SEEDS = List.of(12L, 13L, 20L, 22L, 51L);
    /** A sequence waits for about half of its time, so this many keep two processors busy. */
    private static final int PARALLEL_RUNS = 3;

    /** The situations in which a mistake of the kernel does most harm. */
    enum Hazard {
        START_WITH_JAR_OF_STOPPED_V2, START_WITH_SLOW_PROTECTION, FAILED_START_WITH_FILTER, ENGINE_JAR_REMOVED, ENGINE_NOT_SELECTED, FELIX_LOG_DEPLOYED;

        boolean occursIn(List<OperatorStep> steps) {
            return IntStream.range(steps.indexOf(new StartMember()) + 1, steps.size())
                    .anyMatch(index -> occursAt(steps.get(index), new ExpectedMember(steps.subList(0, index + 1))));
        }

        private boolean occursAt(OperatorStep step, ExpectedMember after) {
            return switch (this) {
                case START_WITH_JAR_OF_STOPPED_V2 -> step instanceof StartMember && comesFromFolder(after.of(V2)) && after.forbids(GuardedWrite.V2_PUT);
                case START_WITH_SLOW_PROTECTION -> step instanceof StartMember && comesFromFolder(after.of(DELETE_LIMIT))
                        && after.forbids(GuardedWrite.PROTECTED_DELETE)
                        && after.of(DELETE_LIMIT).files().containsValue(new JarVariant(DELETE_LIMIT, after.of(DELETE_LIMIT).lastingJar(), Quality.SLOW));
                case FAILED_START_WITH_FILTER -> step == FailedStart.START_WITH_WRONG_WAL_DIR && comesFromFolder(after.of(RULES));
                case ENGINE_JAR_REMOVED -> step instanceof RemoveJar remove && remove.bundle() == after.engine()
                        && after.of(after.engine()).lastingJar().equals(ExpectedBundle.OFF) && isUntouched(after.of(after.engine()));
                case ENGINE_NOT_SELECTED -> step instanceof StartMember && after.engine() == ROCKSDB && isUntouched(after.of(ROCKSDB))
                        && !after.flags().flagged().contains(ROCKSDB) && !after.flags().profile().equals("full");
                case FELIX_LOG_DEPLOYED -> step instanceof WriteJar write && write.bundle() == FELIX_LOG;
            };
        }

        private static boolean comesFromFolder(ExpectedBundle bundle) {
            return bundle.deployedJar().isPresent() && !bundle.hasKeptChoice();
        }

        private static boolean isUntouched(ExpectedBundle bundle) {
            return bundle.files().isEmpty() && !bundle.hasKeptChoice() && !bundle.hasTemporaryChoice();
        }
    }

    private static List<Long> seeds() {
        if (!TestEffort.LONG && FIRST.isEmpty() && System.getProperty(COUNT) == null) {
            return FIXED_SEEDS;
        }
        long first = FIRST.orElse(1L);
        return LongStream.range(first, first + Integer.getInteger(COUNT, TestEffort.of(FIXED_SEEDS.size(), 200))).boxed().toList();
    }

    @ParameterizedTest
    @EnumSource
    void fixedSeedsReachTheHazard(Hazard hazard) {
        assertTrue(FIXED_SEEDS.stream().map(OperatorGenerator::steps).anyMatch(hazard::occursIn), () -> "add one of the seeds "
                + LongStream.rangeClosed(1, 200).filter(seed -> hazard.occursIn(OperatorGenerator.steps(seed))).boxed().toList());
    }

    @Test
    void memberRunsTheBundlesThatItsOperatorChose(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws IOException {
        var jars = new OperatorJars(folder);
        try (ExecutorService threads = Executors.newFixedThreadPool(PARALLEL_RUNS)) {
            List<Future<Long>> runs = seeds().stream().map(seed -> threads.submit(() -> {
                Path own = folder.resolve(seed.toString());
                OperatorRun.run(seed, own, jars);
                FileTree.remove(own);
                return seed;
            })).toList();
            assertAll(runs.stream().map(run -> run::get));
        }
    }
}
