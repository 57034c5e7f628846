package io.tenon.simulator.bug;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the simulator itself: it has to find planted bugs. */
class PlantedBugsIT {
    private static final Path HOUSE = Path.of("../../..").toAbsolutePath().normalize();
    /** Bugs that take longer than all others together, because few seeds reach them. {@code bugs/run} includes them. */
    private static final Set<String> RARE = Set.of("03", "04", "07", "08", "09", "28", "44", "64");

    @Test
    void everyCommonBugIsFound() throws IOException, InterruptedException {
        int atOnce = Math.min(2, Runtime.getRuntime().availableProcessors());
        System.out.println(BugHunt.heading());
        List<BugHunt.Outcome> outcomes = new BugHunt(HOUSE).all(bugs(false), atOnce);
        List<String> missed = outcomes.stream().filter(outcome -> outcome.found().isEmpty()).map(outcome -> outcome.line() + "\n" + outcome.printed()).toList();
        assertEquals(List.of(), missed, "not found within " + BugHunt.MOST_SEEDS + " seeds");
    }

    @Test
    void everyBugCompiles() throws IOException {
        assertEquals(RARE.size(), bugs(true).size());
        for (PlantedBug bug : PlantedBug.in(HOUSE.resolve("distribution/tests/simulator/bugs"))) {
            PatchedSources.of(bug, HOUSE).close();
        }
    }

    @Test
    void readmeListsEveryBugAndMarksTheRareOnes() throws IOException {
        List<String> files = PlantedBug.in(HOUSE.resolve("distribution/tests/simulator/bugs")).stream().map(bug -> bug.name().substring(0, 2))
                .map(number -> RARE.contains(number) ? number + " rare" : number).sorted().toList();
        List<String> rows = Files.readAllLines(HOUSE.resolve("distribution/tests/simulator/bugs/README.md")).stream()
                .filter(line -> line.matches("\\| \\d\\d .*"))
                .map(row -> row.substring(2, 4) + (row.endsWith("| rare |") ? " rare" : "")).toList();
        assertEquals(files, rows);
    }

    private static List<PlantedBug> bugs(boolean rare) throws IOException {
        return PlantedBug.in(HOUSE.resolve("distribution/tests/simulator/bugs")).stream()
                .filter(bug -> RARE.contains(bug.name().substring(0, 2)) == rare).toList();
    }
}
