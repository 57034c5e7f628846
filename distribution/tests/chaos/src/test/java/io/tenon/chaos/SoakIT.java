package io.tenon.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenon.chaos.machine.Sandbox;
import io.tenon.chaos.machine.TestEnvironment;
import io.tenon.testkit.TestEffort;
import io.tenon.testkit.process.TestPrograms;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The short form of {@code distribution/tests/chaos/chaos soak}. */
class SoakIT {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    /** One round, and in the long profile about ten. */
    @Test
    void soakPassesAndWritesItsCharts() throws Exception {
        assumeTrue(TestPrograms.find("kube-apiserver").isPresent(), "Kubernetes is missing: run distribution/tests/programs/fetch-kubernetes");
        assumeTrue(TestPrograms.find("minio").isPresent(), "MinIO is missing: run distribution/tests/programs/fetch-s3");
        TestEnvironment machine = Sandbox.choose(Optional.empty(), Optional.empty());
        assumeTrue(machine.network() == TestEnvironment.Network.NAMESPACES && Files.exists(Path.of("/dev/net/tun")), "network namespaces need root");
        Path page = folder.resolve("soak.html");
        List<String> arguments = new ArrayList<>(List.of("soak", "--seed", Long.toString(ChaosProgram.SEED), "--page", page.toString()));
        arguments.addAll(TestEffort.LONG && machine.disks() == TestEnvironment.Disks.LOOP ? List.of("--duration", "7m", "--round", "15s")
                : List.of("--duration", "1s", "--round", "6s", "--events", "PARTITION"));
        List<String> lines = new ArrayList<>();
        assertEquals(0, ChaosProgram.run(arguments, folder, lines), () -> String.join("\n", lines));
        String html = Files.readString(page);
        assertTrue(html.contains("recoveries from the backup") && html.contains("<polyline"), html);
    }
}
