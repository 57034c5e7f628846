package io.tenon.backup.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the files in {@code src/test/resources/scenarios}; its {@code README.md} describes them. */
@Tag("full")
class BackupScenarioTest {
    private static final Path SCENARIOS = Path.of("src/test/resources/scenarios");
    private static final String OUTPUT = "    ";
    private static final long MAX_MONTHLY_REQUESTS = 1_500_000;

    @TempDir
    private Path folder;

    static List<String> files() throws IOException {
        try (Stream<Path> files = Files.list(SCENARIOS)) {
            return files.map(file -> file.getFileName().toString()).filter(name -> name.endsWith(".txt")).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("files")
    void scenarioHasItsTranscript(String file) throws IOException, InterruptedException {
        String expected = Files.readString(SCENARIOS.resolve(file));
        ScenarioWorld world = new ScenarioWorld(folder);
        StringBuilder actual = new StringBuilder();
        for (String line : expected.lines().filter(line -> !line.startsWith(OUTPUT)).toList()) {
            actual.append(line).append('\n');
            if (!line.isBlank() && !line.startsWith("#")) {
                world.run(line).forEach(result -> actual.append(OUTPUT).append(result).append('\n'));
            }
        }
        if (Boolean.getBoolean("tenon.scenarios.rewrite")) {
            Files.writeString(SCENARIOS.resolve(file), actual);
        } else {
            assertEquals(expected, actual.toString());
        }
    }

    /** Counts uploads and listings; downloads cost a twelfth of them, and deletions nothing. Bases and removals are 36 times as frequent as by default. */
    @Test
    void threeBusyMembersStayWithinTheBudgetOfRequests() throws IOException, InterruptedException {
        ScenarioWorld world = new ScenarioWorld(folder);
        for (String member : List.of("a1", "a2", "a3")) {
            world.run("start " + member + " s3 base-every=10m keep=5m");
        }
        world.run("run 1m every=100ms quiet");
        world.takeRequests();
        Duration time = Duration.ofMinutes(20);
        world.run("run " + time.toSeconds() + "s every=100ms quiet");
        Map<String, Integer> requests = world.takeRequests();
        long monthly = Duration.ofDays(30).dividedBy(time) * (requests.get("put") + requests.get("list"));
        assertTrue(requests.get("put") >= time.toMillis() / 2_200, requests.toString());
        assertTrue(monthly <= MAX_MONTHLY_REQUESTS, monthly + " from " + requests);
    }
}
