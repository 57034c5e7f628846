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

/** The short forms of {@code distribution/tests/chaos/chaos soak} and {@code chaos updates}. */
class SoakIT {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    /** Two rounds with two events each, and in the long profile about ten. */
    @Test
    void soakPassesAndWritesItsCharts() throws Exception {
        assumeTrue(TestPrograms.find("kube-apiserver").isPresent(), "Kubernetes is missing: run distribution/tests/programs/fetch-kubernetes");
        TestEnvironment machine = requireMinioAndNamespaces();
        Path page = folder.resolve("soak.html");
        List<String> arguments = new ArrayList<>(List.of("soak", "--seed", Long.toString(ChaosProgram.SEED), "--page", page.toString()));
        arguments.addAll(TestEffort.LONG && machine.disks() == TestEnvironment.Disks.LOOP ? List.of("--duration", "7m", "--round", "15s", "--per-round", "2")
                : List.of("--duration", "1s", "--round", "6s", "--events", "PARTITION,ROLLOUT,KEPT_CHOICES,TRANSPORT", "--per-round", "2"));
        List<String> lines = new ArrayList<>();
        assertEquals(0, ChaosProgram.run(arguments, folder, lines), () -> String.join("\n", lines));
        String html = Files.readString(page);
        assertTrue(html.contains("recoveries from the backup") && html.contains("<polyline"), html);
    }

    /** A member still warms up in so short a run, so only its growth may fail it. */
    @Test
    void updatesPrintTheMemoryOfAMember() throws Exception {
        assumeTrue(TestEffort.LONG, "only with -Plong");
        requireMinioAndNamespaces();
        List<String> lines = new ArrayList<>();
        ChaosProgram.run(List.of("updates", "--count", "24", "--every", "3"), folder, lines);
        assertEquals(9, lines.stream().filter(line -> line.matches("( +[0-9.]+){18}")).count(), () -> String.join("\n", lines));
        assertTrue(lines.stream().anyMatch(line -> line.contains("for 1,000 updates")), () -> String.join("\n", lines));
    }

    private static TestEnvironment requireMinioAndNamespaces() {
        assumeTrue(TestPrograms.find("minio").isPresent(), "MinIO is missing: run distribution/tests/programs/fetch-s3");
        TestEnvironment machine = Sandbox.choose(Optional.empty(), Optional.empty());
        assumeTrue(machine.network() == TestEnvironment.Network.NAMESPACES && Files.exists(Path.of("/dev/net/tun")), "network namespaces need root");
        return machine;
    }
}
