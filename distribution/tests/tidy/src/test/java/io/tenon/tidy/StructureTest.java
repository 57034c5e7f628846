package io.tenon.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Names of tests state a subject, a condition and a result; a small class is in the file of its only user; processes that tests and tools start end with
 * them, because one class starts them all.
 */
@Tag("full")
class StructureTest {
    private static final int TEST_NAME_MAX = 60;
    private static final int SMALL_LINES = 15;
    private static final Pattern TEST = Pattern.compile("@(?:\\w*Test|TestFactory)\\b.*?\\b(?:void|Stream<\\w+>) (\\w+)\\(", Pattern.DOTALL);
    private static final String STARTER = "kernel/servers/src/main/java/io/tenon/servers/ChildProcess.java";
    private static final Pattern START = Pattern.compile("new\\s+ProcessBuilder\\s*\\(|getRuntime\\(\\)\\s*\\.exec\\(|ProcessBuilder::new");
    private static final Pattern QUESTION = Pattern.compile("(?:what|who|whose|which|where)[A-Z].*");
    private static final Pattern TYPE_NAME = Pattern.compile("\\b[A-Z]\\w*");
    /** A class that no other package sees, without annotations and supertypes: those have users that no source names. */
    private static final Pattern PLAIN_CLASS = Pattern.compile("(?:final |abstract )?(?:class|record|interface|enum) \\w+(?:\\([^{]*\\))? \\{.*");

    /** The sources by their path from the root. */
    private static Map<String, String> sources() throws IOException {
        SourceTree tree = SourceTree.here();
        Map<String, String> sources = new TreeMap<>();
        for (Path file : tree.sources()) {
            if (!file.endsWith("package-info.java")) {
                sources.put(tree.root().relativize(file).toString(), Files.readString(file));
            }
        }
        return sources;
    }

    @Test
    void onlyChildProcessStartsProcesses() throws IOException {
        Map<String, String> sources = sources();
        sources.remove("distribution/tests/tidy/src/test/java/io/tenon/tidy/StructureTest.java");
        // These are shipped without the testkit, and their processes end with their input.
        sources.remove("bundles/membership/src/main/java/io/tenon/membership/RecoverProcess.java");
        sources.remove("distribution/libraries/embedded/api/src/main/java/io/tenon/embedded/HostConnection.java");
        sources.values().removeIf(source -> !START.matcher(source).find());
        assertEquals(Set.of(STARTER), sources.keySet(), "use ChildProcess.builder instead");
    }

    /** The JDK looks for a file store in the table of mounts, and fails in a chroot whose root is not a mount point. */
    @Test
    void freeSpaceIsReadWithoutTheTableOfMounts() throws IOException {
        Map<String, String> sources = sources();
        // A file system provider has to declare the method, but must not call it either.
        sources.values().removeIf(Pattern.compile("(?<!public FileStore )\\bgetFileStore\\(").asPredicate().negate());
        assertEquals(Set.of(), sources.keySet(), "use DiskSpace instead");
    }

    /** {@code .ci/run} does not repeat a class that has run in {@code mvn verify}, so it would lose the other methods of a class with both levels. */
    @ParameterizedTest
    @CsvSource({"smoke, IT.java", "full, Test.java"})
    void onlyWholeClassesChangeTheirLevel(String tag, String suffix) throws IOException {
        Map<String, String> sources = sources();
        String annotation = "@Tag(\"" + tag + "\")";
        sources.values().removeIf(source -> !source.contains(annotation));
        assertTrue(sources.size() > 5, "only " + sources.keySet() + " found");
        sources.entrySet().removeIf(source -> source.getKey().endsWith(suffix) && !source.getValue().contains(" " + annotation));
        assertEquals(Set.of(), sources.keySet(), "the tag " + tag + " belongs on a whole class, in a file whose name ends in " + suffix);
    }

    @Test
    void testNamesAreShortStatements() throws IOException {
        List<String> complaints = new ArrayList<>();
        sources().forEach((path, source) -> complaints.addAll(testNames(path, source)));
        assertEquals("", String.join("\n", complaints), "name the subject, the condition and the result");
    }

    private static List<String> testNames(String path, String source) {
        List<String> complaints = new ArrayList<>();
        for (Matcher test = TEST.matcher(source); test.find(); ) {
            if (test.group(1).length() > TEST_NAME_MAX || QUESTION.matcher(test.group(1)).matches()) {
                complaints.add(path + ": " + test.group(1));
            }
        }
        return complaints;
    }

    private static String testOf(String name) {
        return "    @ParameterizedTest\n    @ValueSource(ints = 1)\n    void " + name + "(int key) {";
    }

    @Test
    void longNamesAndQuestionsAreFound() {
        assertEquals(List.of(), testNames("A.java", testOf("keyIsPut")));
        assertEquals(List.of("A.java: whatIsPut"), testNames("A.java", testOf("whatIsPut")));
        assertEquals(1, testNames("A.java", testOf("a".repeat(TEST_NAME_MAX + 1))).size());
    }

    @Test
    void smallClassesAreNestedInTheirOnlyUser() throws IOException {
        Map<String, String> sources = sources();
        assertTrue(sources.size() > 100, "sources not found");
        assertEquals("", String.join("\n", lonely(sources)), "nest these classes in their only user");
    }

    private static List<String> lonely(Map<String, String> sources) {
        Map<String, Integer> files = new HashMap<>();
        sources.values().forEach(source -> TYPE_NAME.matcher(source).results().map(name -> name.group()).distinct()
                .forEach(name -> files.merge(name, 1, Integer::sum)));
        List<String> lonely = new ArrayList<>();
        sources.forEach((path, source) -> {
            String name = path.substring(path.lastIndexOf('/') + 1).replace(".java", "");
            List<String> lines = source.lines().dropWhile(line -> line.isBlank() || line.startsWith("package ") || line.startsWith("import ")).toList();
            Optional<String> declaration = lines.stream().filter(line -> !line.matches("/\\*\\*.*| \\*.*")).findFirst();
            if (lines.size() <= SMALL_LINES && files.get(name) == 2 && declaration.filter(line -> PLAIN_CLASS.matcher(line).matches()).isPresent()
                    && !source.contains("@Test")) {
                lonely.add(path);
            }
        });
        return lonely;
    }

    @Test
    void onlySmallPlainClassesWithOneUserAreFound() {
        String user = "package a;\n\nclass User {\n    Small small;\n}\n";
        assertEquals(List.of("a/Small.java"), lonely(Map.of("a/Small.java", "package a;\n\n/** Small. */\nfinal class Small {\n}\n", "a/User.java", user)));
        assertEquals(List.of(), lonely(Map.of("a/Small.java", "package a;\n\npublic class Small {\n}\n", "a/User.java", user)));
        assertEquals(List.of(), lonely(Map.of("a/Small.java", "package a;\n\nclass Small {\n" + "\n".repeat(SMALL_LINES) + "}\n", "a/User.java", user)));
        assertEquals(List.of(),
                lonely(Map.of("a/Small.java", "package a;\n\nclass Small {\n}\n", "a/User.java", user, "a/Other.java", user.replace("User", "Other"))));
    }
}
