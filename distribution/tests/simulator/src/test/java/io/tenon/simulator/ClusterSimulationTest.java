package io.tenon.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.tenon.servers.ChildProcess;
import io.tenon.simulator.disk.EngineKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class ClusterSimulationTest {

    private static SimulationResult run(long seed) {
        return new ClusterSimulation(seed, EngineKind.STRICT, Optional.empty()).run();
    }

    @Test
    void upgradesAndDowngradesViolateNoInvariant() {
        for (long seed : FirstSeedsTest.seeds()) {
            assertEquals(Optional.empty(), new VersionSimulation(seed, EngineKind.STRICT, Optional.empty()).run().complaint());
        }
    }

    @Test
    void defaultEngineViolatesNoInvariant() {
        for (long seed = 1000; seed < 1010; seed++) {
            assertEquals(Optional.empty(), new ClusterSimulation(seed, EngineKind.MVSTORE, Optional.empty()).run().complaint());
        }
    }

    @Test
    void changingKeysViolateNoInvariant() {
        for (long seed = 2000; seed < 2010; seed++) {
            assertEquals(Optional.empty(), new ClusterSimulation(seed, EngineKind.ENCRYPTED, Optional.empty()).run().complaint());
        }
    }

    /** In these runs one member has each kind of trouble. In the last one, a slow member has caught up between writes. */
    @ParameterizedTest
    @ValueSource(longs = {99, 399, 599, 16_899})
    void prioritiesMoveLeadershipWithoutHarm(long seed) {
        assertEquals(Optional.empty(), run(seed).complaint());
    }

    /** In this run a leader gives a transfer up, logs an entry and stops, while the only other member has begun to campaign. */
    @Test
    void stoppingMemberWithTheLongestLogIsElected() {
        assertEquals(Optional.empty(), run(42_006_097).complaint());
    }

    /** In this run the disk of the only voter is stalled when a learner starts. */
    @Test
    void newLearnerAloneNeedNotElectALeader() {
        assertEquals(Optional.empty(), run(226_480_861_455L).complaint());
    }

    @Test
    void runsOfSameSeedAreEqual() {
        for (long seed = 100; seed < 110; seed++) {
            SimulationResult first = run(seed);
            SimulationResult second = run(seed);
            assertEquals(first.traceHash(), second.traceHash(), "seed " + seed);
            assertEquals(first.work(), second.work(), "seed " + seed);
        }
        assertNotEquals(run(100).traceHash(), run(101).traceHash());
    }

    @Test
    void managedRunsOfSameSeedAreEqual() {
        for (long seed = 1; seed <= 5; seed++) {
            assertEquals(new ManagedSimulation(seed, EngineKind.STRICT, Optional.empty()).run().traceHash(),
                    new ManagedSimulation(seed, EngineKind.STRICT, Optional.empty()).run().traceHash(), "seed " + seed);
        }
    }

    /** Two processes differ in the addresses of objects, and in the order of collections that are hashed by identity. */
    @Test
    void runsInTwoProcessesAreEqual() throws IOException, InterruptedException {
        List<String> here = LongStream.range(200, 210).mapToObj(seed -> run(seed).text()).toList();
        Process there = ChildProcess.builder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx512m", "-XX:TieredStopAtLevel=1",
                "-cp", System.getProperty("java.class.path"), Lines.class.getName(), "200", "210").redirectErrorStream(true).start();
        List<String> lines = there.inputReader().readAllLines();
        assertEquals(0, there.waitFor(), () -> String.join("\n", lines));
        assertEquals(here, lines.stream().filter(line -> line.startsWith("seed ")).toList(), "between them are warnings of members");
    }

    /** Prints how seeds end. */
    static final class Lines {

        private Lines() {
        }

        public static void main(String[] arguments) {
            LongStream.range(Long.parseLong(arguments[0]), Long.parseLong(arguments[1])).forEach(seed -> System.out.println(run(seed).text()));
        }
    }
}
