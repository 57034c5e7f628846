package io.tenon.simulator.bug;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class PlantedBugTest {
    private static final Path HOUSE = Path.of("../../..").toAbsolutePath().normalize();

    /** Fails fast when a changed source no longer fits a bug. */
    @Test
    void everyBugAppliesToSources() throws IOException {
        List<PlantedBug> bugs = PlantedBug.in(HOUSE.resolve("distribution/tests/simulator/bugs"));
        assertFalse(bugs.isEmpty());
        for (PlantedBug bug : bugs) {
            for (PlantedBug.Edit edit : bug.edits()) {
                edit.applyTo(Files.readString(HOUSE.resolve(edit.source())));
            }
        }
    }

    @Test
    void linesAreReplaced() {
        PlantedBug bug = PlantedBug.parse("01-example",
                List.of("# What it is.", "# More.", "", "in a/B.java", "", "find", "    one", "    two", "put", "    three", "", "find",
                "    four", "put", ""));
        assertEquals("What it is.", bug.title());
        assertEquals(List.of(new PlantedBug.Edit("a/B.java", "    one\n    two\n", "    three\n"), new PlantedBug.Edit("a/B.java", "    four\n", "")),
                bug.edits());
        assertEquals("zero\n    three\nend\n", bug.edits().getFirst().applyTo("zero\n    one\n    two\nend\n"));
    }

    @Test
    void missingAndAmbiguousLinesAreRefused() {
        PlantedBug.Edit edit = new PlantedBug.Edit("a/B.java", "    one\n", "");
        assertThrows(IllegalStateException.class, () -> edit.applyTo("    two\n"));
        assertThrows(IllegalStateException.class, () -> edit.applyTo("    one\n    one\n"));
    }

    @Test
    void malformedFileIsRefused() {
        assertThrows(IllegalStateException.class, () -> PlantedBug.parse("01-example", List.of("# What it is.")));
        assertThrows(IllegalStateException.class, () -> PlantedBug.parse("01-example", List.of("# What it is.", "in a/B.java", "replace", "    one")));
    }
}
