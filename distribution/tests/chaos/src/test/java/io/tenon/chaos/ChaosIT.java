package io.tenon.chaos;

import static io.tenon.chaos.ChaosProgram.SECONDS;
import static io.tenon.chaos.ChaosProgram.SEED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.harness.ServerKind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
    private static final int MAX_RUNS = 3;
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
        // A slow machine needs more than one run for enough answers. Each run has to be free of anomalies.
        for (int run = 0; run < MAX_RUNS && answered(lines) <= 1_000; run++) {
            assertEquals(0, ChaosProgram.run(arguments, folder, lines), () -> "seed " + SEED + ": " + String.join("\n", lines));
        }
        assertTrue(answered(lines) > 1_000, () -> "hardly anything was answered: " + answered(lines));
        assertTrue(lines.stream().filter(line -> FAULT.matcher(line).matches()).map(line -> line.split(" ")[1]).distinct().count() > 1,
                "hardly anything happened");
    }

    @Test
    void noRequestFailsInMaintenance() throws Exception {
        RequiredPrograms.require(List.of(ServerKind.TENON));
        List<String> lines = new ArrayList<>();
        // With this seed, the first step has both events.
        List<String> arguments = List.of("--maintenance", "--faults", "UPDATE_LEADER,SLOW_SYNCS", "--minutes", "0.05", "--seed", "2");
        assertEquals(0, ChaosProgram.run(arguments, folder, lines), () -> String.join("\n", lines));
        assertTrue(answered(lines) > 0 && lines.stream().anyMatch(line -> line.startsWith("| UPDATE_LEADER |")), () -> String.join("\n", lines));
    }

    private static long answered(List<String> lines) {
        return lines.stream().map(SUMMARY::matcher).filter(Matcher::matches).mapToLong(summary -> Long.parseLong(summary.group(2).replace(",", ""))).sum();
    }
}
