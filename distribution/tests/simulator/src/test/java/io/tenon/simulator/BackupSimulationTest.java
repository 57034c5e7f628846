package io.tenon.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class BackupSimulationTest {
    /** A check that no run reaches would pass for ever. */
    private static final List<String> CHECKS = List.of("budget of requests", "encrypted upload", "healed", "old bases removed without the uploader",
            "plain upload that the operator has allowed", "recovery by time", "refusal names the nearest revision", "removal by another member",
            "removal by the uploader", "restored with a raised revision", "revisions after the last range", "revisions around damage",
            "revisions between two ranges", "timeline of one history among several", "true state recovered");

    private static SimulationResult run(long seed) {
        return new BackupSimulation(seed, Optional.empty()).run();
    }

    @Test
    void someSeedsReachEveryCheckAndViolateNone() {
        Set<String> counted = new TreeSet<>();
        for (SimulationResult result : LongStream.range(60, 100).mapToObj(BackupSimulationTest::run).toList()) {
            assertEquals(Optional.empty(), result.complaint());
            counted.addAll(result.work().counts().keySet());
        }
        assertEquals(List.of(), Stream.concat(CHECKS.stream().map(check -> "check: " + check), Stream.of("action: MakeRoom", "action failed: Refuse"))
                .filter(name -> !counted.contains(name)).toList());
    }

    /** Few seeds reach these paths, such as a late deletion of a part (11,548), a marker at the end of a full target, and a clock that goes back. */
    @Test
    void seedsThatHaveFoundFaultsViolateNothing() {
        for (long seed : new long[] {347, 1_416, 3_766, 5_048, 7_515, 7_596, 7_890, 8_842, 11_548, 14_056, 14_367, 14_859, 16_286, 18_810}) {
            assertEquals(Optional.empty(), run(seed).complaint(), "seed " + seed);
        }
    }

    @Test
    void runsOfSameSeedAreEqual() {
        for (long seed = 1; seed <= 5; seed++) {
            SimulationResult first = run(seed);
            SimulationResult second = run(seed);
            assertEquals(first.traceHash(), second.traceHash(), "seed " + seed);
            assertEquals(first.work(), second.work(), "seed " + seed);
        }
        assertNotEquals(run(1).traceHash(), run(2).traceHash());
    }
}
