package io.tenon.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The compiler keeps the borders between modules as long as their POMs do, and the code that no bundle can replace does not grow. */
class KernelBorderTest {
    private static final Pattern DEPENDENCY = Pattern.compile("(?s)<dependency>.*?<groupId>(.*?)</groupId>.*?<artifactId>(.*?)</artifactId>");
    /** The main code that runs in every server and stays as long as its process. */
    private static final List<String> PERMANENT = List.of("kernel/api", "kernel/launcher", "kernel/member", "kernel/runtime", "distribution/server/cli",
            "distribution/server/classpath");
    /** The lines of code in release 0.3.0, and an allowance for deployment and contracts. Comments and blank lines do not count. */
    private static final long MAX_PERMANENT_LINES = 32_678 + 1_200;
    /** Matches a text block, a string or a character, so that its content cannot begin a comment. Group 1 is a comment. */
    private static final Pattern LITERAL_OR_COMMENT = Pattern.compile(
            "(?s)\"{3}(?:[^\"\\\\]++|\\\\.|\"(?!\"\"))*+\"{3}|\"(?:[^\"\\\\]++|\\\\.)*+\"|'(?:[^'\\\\]++|\\\\.)*+'|(//[^\\n]*|/\\*.*?\\*/)");

    @Test
    void memberDependsOnNeitherOsgiNorTheRuntime() throws IOException {
        assertEquals(Set.of("io.tenon:tenon-api", "io.tenon:tenon-wire", "io.tenon:tenon-testkit", "com.google.protobuf:protobuf-java", "org.slf4j:slf4j-api"),
                dependencies("kernel/member"));
    }

    @Test
    void kernelDependsOnNoModuleOutsideOfIt() throws IOException {
        List<String> modules = SourceTree.here().modules().stream().filter(module -> module.startsWith("kernel/")).toList();
        Set<String> used = new TreeSet<>(dependencies("kernel"));
        for (String module : modules) {
            used.addAll(dependencies(module));
        }
        assertTrue(used.contains("io.tenon:tenon-api"), used.toString());
        modules.forEach(module -> used.remove(module.replace("kernel/", "io.tenon:tenon-")));
        assertEquals(List.of(), used.stream().filter(artifact -> artifact.startsWith("io.tenon:")).toList());
    }

    @Test
    void permanentCodeDoesNotGrow() throws IOException {
        SourceTree tree = SourceTree.here();
        long lines = 0;
        for (Path source : tree.sources()) {
            if (PERMANENT.stream().anyMatch(module -> source.startsWith(tree.root().resolve(module).resolve("src/main")))) {
                lines += linesOfCode(Files.readString(source));
            }
        }
        assertTrue(lines > MAX_PERMANENT_LINES / 2, "only " + lines + " lines found");
        assertTrue(lines <= MAX_PERMANENT_LINES, PERMANENT + " have " + lines + " lines of code, and may have " + MAX_PERMANENT_LINES
                + ". A feature belongs in a bundle, and shared code in a library bundle.");
    }

    @Test
    void commentsAndBlankLinesAreNotCode() {
        assertEquals(0, linesOfCode("/**\n * The member's \"state.\n */\n\n  // A reason.\n"));
        assertEquals(3, linesOfCode("a(); /* one\ntwo\n*/ b = c\n    * d; // three\n"));
        assertEquals(3, linesOfCode("a(\"\\\"/*\");\nb('\"');\n// \"\nc(\"*/\");\n"));
        assertEquals(3, linesOfCode("a(\"\"\"\n// \"text\n\"\"\");\n// A reason.\n"));
    }

    private static long linesOfCode(String source) {
        return LITERAL_OR_COMMENT.matcher(source).replaceAll(match -> match.group(1) == null ? "$0" : match.group().replaceAll("[^\n]+", "")).lines()
                .filter(line -> !line.isBlank()).count();
    }

    private static Set<String> dependencies(String module) throws IOException {
        return DEPENDENCY.matcher(Files.readString(SourceTree.here().root().resolve(module).resolve("pom.xml"))).results()
                .map(match -> match.group(1) + ":" + match.group(2)).collect(Collectors.toSet());
    }
}
