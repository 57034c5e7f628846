package io.tenon.chaos.swap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.chaos.RequiredPrograms;
import io.tenon.chaos.load.LoadSettings;
import io.tenon.chaos.network.DirectNetwork;
import io.tenon.harness.ServerKind;
import io.tenon.harness.StrictRun;
import io.tenon.testkit.TestEffort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The short form of {@code distribution/tests/chaos/chaos swap}: fewer keys and requests, and one engine. */
class SwapUnderLoadIT {
    private static final List<String> ENGINES = List.of("rocksdb");
    private static final SwapUnderLoad.Times TIMES = new SwapUnderLoad.Times(Duration.ofSeconds(3), Duration.ofSeconds(3), Duration.ofSeconds(2));

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    void engineSwapsDoNotAffectClients() throws Exception {
        RequiredPrograms.require(List.of(ServerKind.TENON));
        LoadSettings settings = new LoadSettings(3, 180, 100, 3, 4, 4, 1);
        ConstantKeys keys = new ConstantKeys(TestEffort.of(10_000, 100_000), 256);
        SwapUnderLoad.Plan plan = new SwapUnderLoad.Plan(3, List.of(), ENGINES, settings, keys, 60, 16, TIMES);
        SwapUnderLoad.Report report = new SwapUnderLoad(plan, folder, System.err).run(new DirectNetwork());
        report.print(System.err);
        assertEquals(List.of(), report.anomalies());
        assertTrue(report.isClean(), () -> report.failures().toString());
        assertEquals(1 + 3 * ENGINES.size(), report.lines().size());
        report.lines().forEach(line -> assertTrue(line.summary().requests() > 100, line.toString()));
        report.lines().forEach(line -> StrictRun.assertPause(line.name(), line.summary().longestMicros() / 1_000));
    }
}
