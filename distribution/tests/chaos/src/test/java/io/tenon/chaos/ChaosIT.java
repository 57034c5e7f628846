package io.tenon.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tenon.chaos.machine.Sandbox;
import io.tenon.chaos.machine.TestEnvironment;
import io.tenon.harness.ServerKind;
import io.tenon.servers.ChildProcess;
import io.tenon.testkit.TestEffort;
import io.tenon.testkit.process.TestPrograms;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The short form of {@code distribution/tests/chaos/chaos}: {@code -Dtenon.chaos.members}, {@code .without}, {@code .seconds}, {@code .seed}. It starts the
 * program itself, since members get disks and namespaces of their own where the machine allows it; otherwise a line says why not.
 */
class ChaosIT {
    private static final long SEED = Long.getLong("tenon.chaos.seed", 7);
    private static final int SECONDS = Integer.getInteger("tenon.chaos.seconds", TestEffort.of(25, 120));
    /** For starting, coming to rest and judging. */
    private static final int REST_SECONDS = 600;
    private static final Pattern SUMMARY = Pattern.compile("([\\d,]+) operations judged, ([\\d,]+) of them answered.*");
    private static final Pattern FAULT = Pattern.compile("\\| [A-Z_]+ \\| [\\d,]+ \\|");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    void faultsCauseNoAnomalies() throws Exception {
        String members = System.getProperty("tenon.chaos.members", "tenon,tenon,tenon");
        RequiredPrograms.require(Stream.of(members.split(",")).map(ServerKind::of).toList());
        List<String> arguments = new ArrayList<>(List.of("--members", members, "--minutes", Double.toString(SECONDS / 60.0), "--round-seconds",
                Integer.toString(SECONDS), "--seed", Long.toString(SEED)));
        Stream.of(System.getProperty("tenon.chaos.without", "CHURN").split(",")).filter(kind -> !kind.equals("NONE"))
                .forEach(kind -> arguments.addAll(List.of("--no-fault", kind)));
        System.err.println("again: -Dtenon.chaos.seed=" + SEED);
        List<String> lines = new ArrayList<>();
        assertEquals(0, run(arguments, lines), () -> "seed " + SEED + ": " + String.join("\n", lines));
        assertTrue(answered(lines) > 1_000, () -> "hardly anything was answered: " + answered(lines));
        assertTrue(lines.stream().filter(line -> FAULT.matcher(line).matches()).count() > 1, "hardly anything happened");
    }

    @Test
    void noRequestFailsInMaintenance() throws Exception {
        RequiredPrograms.require(List.of(ServerKind.TENON));
        List<String> lines = new ArrayList<>();
        // With this seed, the first step has both events.
        List<String> arguments = List.of("--maintenance", "--faults", "UPDATE_LEADER,SLOW_SYNCS", "--minutes", "0.05", "--seed", "2");
        assertEquals(0, run(arguments, lines), () -> String.join("\n", lines));
        assertTrue(answered(lines) > 0 && lines.stream().anyMatch(line -> line.startsWith("| UPDATE_LEADER |")), () -> String.join("\n", lines));
    }

    /** One round, and in the long profile about ten. */
    @Test
    void soakPassesAndWritesItsCharts() throws Exception {
        assumeTrue(TestPrograms.find("kube-apiserver").isPresent(), "Kubernetes is missing: run distribution/tests/programs/fetch-kubernetes");
        assumeTrue(TestPrograms.find("minio").isPresent(), "MinIO is missing: run distribution/tests/programs/fetch-s3");
        TestEnvironment machine = Sandbox.choose(Optional.empty(), Optional.empty());
        assumeTrue(machine.network() == TestEnvironment.Network.NAMESPACES && Files.exists(Path.of("/dev/net/tun")), "network namespaces need root");
        Path page = folder.resolve("soak.html");
        List<String> arguments = new ArrayList<>(List.of("soak", "--seed", Long.toString(SEED), "--page", page.toString()));
        arguments.addAll(TestEffort.LONG && machine.disks() == TestEnvironment.Disks.LOOP ? List.of("--duration", "7m", "--round", "15s")
                : List.of("--duration", "1s", "--round", "6s", "--events", "PARTITION"));
        List<String> lines = new ArrayList<>();
        assertEquals(0, run(arguments, lines), () -> String.join("\n", lines));
        String html = Files.readString(page);
        assertTrue(html.contains("recoveries from the backup") && html.contains("<polyline"), html);
    }

    /** Runs the program to its end, or for as long as it may take. */
    private int run(List<String> arguments, List<String> lines) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx1g",
                "-XX:+UseSerialGC", "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow", "-Dslf4j.internal.verbosity=ERROR",
                "-XX:TieredStopAtLevel=" + (TestEffort.LONG ? 4 : 1), "-Djava.io.tmpdir=" + folder));
        System.getProperties().forEach((name, value) -> {
            if (name.toString().startsWith("tenon.")) {
                command.add("-D" + name + "=" + value);
            }
        });
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), ChaosCommand.class.getName()));
        command.addAll(arguments);
        Process process = ChildProcess.builder(command).redirectErrorStream(true).start();
        Thread reader = Thread.ofVirtual().start(() -> read(process, lines));
        try {
            assertTrue(process.waitFor(SECONDS + REST_SECONDS, TimeUnit.SECONDS), "it does not end");
            reader.join();
            return process.exitValue();
        } finally {
            process.destroy();
        }
    }

    private static void read(Process process, List<String> lines) {
        try (BufferedReader reader = process.inputReader()) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                System.err.println(line);
                lines.add(line);
            }
        } catch (IOException ended) {
            lines.add(ended.toString());
        }
    }

    private static long answered(List<String> lines) {
        return lines.stream().map(SUMMARY::matcher).filter(Matcher::matches).mapToLong(summary -> Long.parseLong(summary.group(2).replace(",", ""))).sum();
    }
}
