package io.tenon.tidy;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a copy of {@code .ci/run} in a small source tree, in which Maven only writes a report, and no program is installed. */
@Tag("full")
class CiRunTest {
    private static final String LIST = ".ci/second-try";
    private static final String LISTED = "io.tenon.browser.KeyPagesIT";
    private static final String FLAKY_FAILURE = "<flakyFailure message=\"lost\" type=\"java.lang.AssertionError\"></flakyFailure>";

    @TempDir
    private Path tree;

    @BeforeEach
    void createTree() throws IOException {
        for (String file : List.of(".ci/run", ".ci/part", ".ci/class-times", LIST, "distribution/tests/build.sh", "distribution/src/image/lib/find-java.sh")) {
            Files.createDirectories(tree.resolve(file).getParent());
            Files.copy(SourceTree.here().root().resolve(file), tree.resolve(file), COPY_ATTRIBUTES);
        }
        for (String name : List.of("jdk/bin/java", "jdk/bin/javac", "bin/apt-get", "bin/sudo", "distribution/tests/times", "distribution/tests/tidy/lint/run")) {
            program(name, "");
        }
        Files.writeString(tree.resolve("jdk/release"), "JAVA_VERSION=\"25\"\n");
        program(".ci/select", "case $* in *--excluded) echo io/tenon/PackageIT.java ;; *) echo 'run   v2 touched'; echo 'skip  packages untouched' ;; esac");
        program(".ci/install-maven", "dirname \"$(command -v mvn)\"");
        program("distribution/tests/run", "echo \"run $*\" >> calls");
        Files.writeString(Files.createDirectories(tree.resolve("distribution/packages/src/test/java/io/tenon")).resolve("PackageIT.java"), "class PackageIT {}");
    }

    private void program(String name, String commands) throws IOException {
        Files.createDirectories(tree.resolve(name).getParent());
        Files.setPosixFilePermissions(Files.writeString(tree.resolve(name), "#!/bin/sh\n" + commands + "\n"), PosixFilePermissions.fromString("rwx------"));
    }

    /** Maven succeeds, as it does after a test has passed at its second try. */
    private CommandResult runWithReport(String testClass, String result, String... arguments) throws IOException {
        Files.writeString(tree.resolve("report"), "<testsuite tests=\"1\">\n<testcase name=\"works\">\n" + result + "\n</testcase>\n</testsuite>\n");
        program("bin/mvn", "echo \"mvn $* without $(paste -sd ' ' target/excluded-tests)\" >> calls\n"
                + "mkdir -p a/target/failsafe-reports; cp report 'a/target/failsafe-reports/TEST-" + testClass + ".xml'");
        return run(arguments);
    }

    private CommandResult run(String... arguments) {
        return CommandResult.of(Stream.concat(Stream.of(tree.resolve(".ci/run").toString()), Stream.of(arguments)).toList(),
                Map.of("PATH", tree.resolve("bin") + ":" + System.getenv("PATH"), "TENON_JAVA_HOME", tree.resolve("jdk").toString()), "");
    }

    private List<String> calls() throws IOException {
        return Files.readAllLines(tree.resolve("calls"));
    }

    @Test
    void runLeavesOutFinishedClassesAndSkippedGroups() throws IOException {
        String output = runWithReport("io.tenon.wal.CrashTest$Nested", "").ok();
        assertLinesMatch(List.of("mvn -B verify (?!.* -P).* -Dlint without \\S+ io/tenon/PackageIT.java",
                "mvn -B verify .* -Pfull .* -Ddeb.phase=none without \\S+ io/tenon/PackageIT.java io/tenon/wal/CrashTest.java"), calls());
        assertTrue(output.endsWith("runs them:\n  packages untouched"), output);
    }

    @Test
    void slowMachineLeavesOutOnePartAndSaysSo() throws IOException {
        Path script = tree.resolve(".ci/run");
        Files.writeString(script, Files.readString(script).replaceFirst("MAX_FIRST_LEVEL_SECONDS=\\d+", "MAX_FIRST_LEVEL_SECONDS=-1"));
        program(".ci/part", "case $1 in ?/2) echo io/tenon/HalfIT.java ;; esac");
        Files.writeString(tree.resolve(".ci/groups"), "[v2]\npaths  a/\ntests  v2.OneIT  v2.TwoIT\n");
        String output = runWithReport("io.tenon.wal.CrashTest", "").ok();
        assertEquals(List.of(false, true),
                calls().stream().map(call -> call.contains("io/tenon/v2/OneIT.java io/tenon/v2/TwoIT.java io/tenon/HalfIT.java")).toList());
        assertTrue(output.matches("(?s).*half of the tests .*\"\\.ci/run [12]/2\" runs it.*"), output);
        Files.delete(tree.resolve("calls"));
        runWithReport("io.tenon.wal.CrashTest", "", "all").ok();
        assertFalse(calls().toString().contains("HalfIT"));
    }

    @Test
    void longRunOfAllExcludesNothingAndEndsStrictly() throws IOException {
        String output = runWithReport("io.tenon.wal.CrashTest", "", "all", "-Plong", "--seed", "70000").ok();
        assertLinesMatch(List.of("mvn .*", "mvn .* -Dtenon.chaos.seed=70000 .* -Plong without \\S+", "run .*IT .* -Dtenon.test.strict=true"), calls());
        assertTrue(output.endsWith("with --seed 70000.\nNo group was left out."), output);
    }

    @Test
    void eachSeedPropertyIsReadByATest() throws IOException {
        runWithReport("io.tenon.wal.CrashTest", "", "--seed", "70000").ok();
        var unread = new ArrayList<>(Pattern.compile("-D(\\S+)=70000").matcher(calls().getFirst()).results().map(match -> match.group(1)).toList());
        assertFalse(unread.isEmpty());
        for (Path file : SourceTree.here().sources()) {
            String source = Files.readString(file);
            unread.removeIf(property -> source.contains("(\"" + property + "\""));
        }
        assertEquals(List.of(), unread);
    }

    @Test
    void failureOfTheStrictTestsFailsTheRun() throws IOException {
        program(".ci/install-maven", "dirname \"$(command -v mvn)\"");
        program("distribution/tests/run", "exit 1");
        assertEquals(1, runWithReport("io.tenon.wal.CrashTest", "", "all").exitCode());
    }

    @Test
    void failureThatMavenIgnoresFailsTheRun() throws IOException {
        program("bin/mvn", "mkdir -p a/target/surefire-reports; echo '<testsuite tests=\"1\" failures=\"1\">' > a/target/surefire-reports/TEST-A.xml");
        assertEquals(1, run().exitCode());
    }

    @Test
    void classesOfAnEarlierBuildAreRemovedForTheLinter() throws IOException {
        Path compiled = Files.createFile(Files.createDirectories(tree.resolve("a/target/classes/io/tenon/a")).resolve("A.class"));
        runWithReport("io.tenon.wal.CrashTest", "").ok();
        assertFalse(Files.exists(compiled));
    }

    @ParameterizedTest
    @ValueSource(strings = {"al", "--base", "--seed 012", "5/4"})
    void wrongArgumentIsRefusedBeforeTheBuild(String arguments) throws IOException {
        assertEquals(2, runWithReport("io.tenon.wal.CrashTest", "", arguments.split(" ")).exitCode());
        assertFalse(Files.exists(tree.resolve("calls")));
    }

    @Test
    void runPassesWithoutASecondTry() throws IOException {
        assertFalse(runWithReport("io.tenon.wal.CrashTest", "").ok().contains("tried twice"));
    }

    @Test
    void listedTestMayPassAtItsSecondTry() throws IOException {
        assertTrue(runWithReport(LISTED, FLAKY_FAILURE).ok().contains("tried twice: " + LISTED));
    }

    @ParameterizedTest
    @ValueSource(strings = {"io.tenon.wal.CrashTest", "io.tenon.packages.ChartProcessesIT", "io.tenon.browser.NewIT", LISTED + "$Nested", "KeyPagesIT"})
    void secondTryOfAnyOtherTestFailsTheRun(String testClass) throws IOException {
        CommandResult result = runWithReport(testClass, FLAKY_FAILURE);
        assertEquals(1, result.exitCode(), result.output());
        assertTrue(result.err().contains("first try:\n" + testClass), result.err());
    }

    @Test
    void runEndsWithTheMessageOfTheFirstTry() throws IOException {
        String output = runWithReport("io.tenon.wal.CrashTest", FLAKY_FAILURE).output();
        assertTrue(output.contains("message=\"lost\""), output);
    }

    @Test
    void secondTryAfterAnErrorFailsTheRun() throws IOException {
        assertEquals(1, runWithReport("io.tenon.embedded.FaultsIT", "<flakyError type=\"java.io.IOException\"/>").exitCode());
    }

    @Test
    void missingListAllowsNoSecondTry() throws IOException {
        Files.delete(tree.resolve(LIST));
        assertEquals(1, runWithReport(LISTED, FLAKY_FAILURE).exitCode());
    }

    @Test
    void listNamesOnlyTestsOfBrowsersAndPackages() throws IOException {
        SourceTree here = SourceTree.here();
        for (String name : Files.readAllLines(here.root().resolve(LIST)).stream().filter(line -> line.startsWith("io.")).toList()) {
            assertTrue(name.matches("io\\.tenon\\.(browser|packages|embedded\\.runtime)\\.(?!Chart|Compose)\\w+IT"), name);
            assertTrue(here.sources().stream().anyMatch(file -> file.endsWith(name.replace('.', '/') + ".java")), "there is no class " + name);
        }
    }
}
