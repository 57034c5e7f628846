package io.tenon.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.harness.ServerKind;
import io.tenon.testkit.TestEffort;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A few loads of {@code chaos shapes}. The fixed seeds use gRPC, JSON and v2. */
class ShapesIT {
    private static final String SEEDS = System.getProperty("tenon.chaos.seed", "4,7,3");
    private static final int LOADS_PER_SEED = TestEffort.of(1, 6);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    /** Other tests share the processors, so a probe gets more time. */
    @Test
    void noGeneratedLoadEndsAMember() throws Exception {
        RequiredPrograms.require(List.of(ServerKind.TENON));
        List<String> lines = new ArrayList<>();
        int exitCode = ChaosProgram.run(List.of("shapes", "--seed=" + SEEDS, "--loads=" + LOADS_PER_SEED, "--probe-seconds=60"), folder, lines);
        String output = String.join("\n", lines);
        assertEquals(0, exitCode, output);
        assertTrue(output.contains("0 of " + SEEDS.split(",", -1).length * LOADS_PER_SEED + " loads have failed"), output);
    }
}
