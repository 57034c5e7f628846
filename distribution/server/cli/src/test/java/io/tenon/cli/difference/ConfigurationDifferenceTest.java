package io.tenon.cli.difference;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.testkit.process.TestPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Gives random configurations to etcd 3.5 and to Tenon, and compares the settings that come out. {@code -Dtenon.config.cases} is their number, and
 * {@code -Dtenon.config.seed} the first; each case has a seed of its own.
 */
@Tag("full")
class ConfigurationDifferenceTest {
    private static final long FIRST = Long.getLong("tenon.config.seed", 1);
    private static final int CASES = Integer.getInteger("tenon.config.cases", 0);
    private static final int USUAL_CASES = 100;
    /** Ends the usual run on a slow machine; a run with a given number of cases has no limit. */
    private static final long USUAL_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final int MOST_REPORTED = 10;

    @TempDir
    private Path folder;

    @Test
    void settingsMatchThoseOfEtcd() throws IOException {
        Path program = TestPrograms.find("etcd").orElseGet(() -> Assumptions.abort(TestPrograms.missing()));
        List<String> differences = new ArrayList<>();
        long begin = System.nanoTime();
        long seed = FIRST;
        while (seed < FIRST + (CASES > 0 ? CASES : USUAL_CASES) && (CASES > 0 || System.nanoTime() - begin < USUAL_NANOS)
                && differences.size() < MOST_REPORTED) {
            ConfigurationCase one = ConfigurationCase.random(seed);
            Path place = Files.createDirectory(folder.resolve(Long.toString(seed)));
            String which = "-Dtenon.config.seed=" + seed + " -Dtenon.config.cases=1: ";
            try {
                new Comparison(new EtcdStart(program, place), new Comparison.TenonStart(place)).difference(one)
                        .ifPresent(difference -> differences.add(which + difference + "\n" + one.spelled()));
            } catch (RuntimeException crash) {
                throw new AssertionError(which + one.spelled(), crash);
            }
            remove(place);
            seed++;
        }
        assertTrue(seed > FIRST);
        assertEquals(List.of(), differences, () -> String.join("\n", differences));
    }

    /** A log of etcd has 64 MB. */
    private static void remove(Path place) throws IOException {
        try (Stream<Path> files = Files.walk(place)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
