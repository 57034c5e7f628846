package io.tenon.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Each section of {@code docs/internals/tour.md} names one test that {@code distribution/tests/run} finds. {@link LinkTest} checks the links to sources. */
class TourTest {
    private static final Pattern SECTION = Pattern.compile("(?m)^## ");
    private static final Pattern COMMAND = Pattern.compile("`distribution/tests/run '?([^`']+)'?`");

    @Test
    void eachSectionNamesOneExistingTest() throws IOException {
        SourceTree tree = SourceTree.here();
        List<Path> sources = tree.sources();
        List<String> sections = SECTION.splitAsStream(Files.readString(tree.root().resolve("docs/internals/tour.md"))).skip(1).toList();
        List<String> complaints = new ArrayList<>();
        for (String section : sections) {
            List<String> names = COMMAND.matcher(section).results().map(found -> found.group(1)).toList();
            if (names.size() != 1 || !namesOneTest(names.getFirst(), sources)) {
                complaints.add(section.lines().findFirst().orElseThrow() + " needs the unambiguous name of one existing test, but has " + names);
            }
        }
        assertEquals("", String.join("\n", complaints));
        assertTrue(sections.size() >= 10, "sections not found");
    }

    @Test
    void missingClassesAndMethodsAreFound() throws IOException {
        List<Path> sources = SourceTree.here().sources();
        assertTrue(namesOneTest("tidy.TourTest#missingClassesAndMethodsAreFound", sources));
        assertFalse(namesOneTest("wal.TourTest", sources));
        assertFalse(namesOneTest("TourTest#missingClasses", sources));
    }

    /** The name is a class, optionally with the end of its package before it and with {@code #method} after it. */
    private static boolean namesOneTest(String name, List<Path> sources) throws IOException {
        String[] parts = name.split("#", 2);
        String ending = parts[0].replace('.', '/') + ".java";
        List<Path> files = sources.stream().filter(file -> file.endsWith(ending) && file.toString().contains("/src/test/java/")).toList();
        return files.size() == 1 && (parts.length == 1 || Files.readString(files.getFirst()).contains("void " + parts[1] + "("));
    }
}
