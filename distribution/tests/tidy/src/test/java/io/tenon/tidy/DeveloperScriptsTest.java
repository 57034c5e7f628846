package io.tenon.tidy;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs copies of the scripts for developers in a small source tree, in which Maven is a script that records its arguments. */
@Tag("full")
class DeveloperScriptsTest {
    private static final String RUN = "distribution/tests/run";
    private static final String TIMES = "distribution/tests/times";
    private static final String SIMULATE = "distribution/tests/simulator/simulate";
    private static final String MIRROR = "distribution/tests/programs/debian-mirror";
    private static final String REPORT = "bundles/a/target/surefire-reports/TEST-io.a.QueueTest.xml";
    private static final String PASSED = "  <testcase name=\"keepsOrder\"/>";

    @TempDir
    private Path tree;
    private final Map<String, String> environment = new HashMap<>();

    @BeforeEach
    void createTree() throws IOException {
        for (String script : List.of(RUN, TIMES, SIMULATE, MIRROR, "distribution/tests/build.sh", "distribution/src/image/lib/find-java.sh", ".ci/part")) {
            Files.createDirectories(tree.resolve(script).getParent());
            Files.copy(SourceTree.here().root().resolve(script), tree.resolve(script), COPY_ATTRIBUTES);
        }
        for (String file : List.of("pom.xml", "bnd.bnd", "kernel/pom.xml", "bundles/a/src/main/java/Queue.java", "bundles/wal/src/test/java/Disk.java",
                "bundles/a/src/test/java/io/a/SameTest.java", "bundles/b/src/test/java/io/b/SameTest.java", "bundles/b/src/test/java/io/b/ServerIT.java")) {
            write(file, "");
        }
        write("bundles/a/src/test/java/io/a/QueueTest.java", "class QueueTest {\n    void keepsOrder() {\n    }\n}\n");
        write("jdk/release", "JAVA_VERSION=\"25\"\n");
        program("jdk/bin/java", "echo started");
        program("jdk/bin/javac", "");
        environment.putAll(Map.of("PATH", tree.resolve("bin") + ":" + System.getenv("PATH"), "TENON_JAVA_HOME", tree.resolve("jdk").toString(),
                "TENON_NO_BUILD", "", "TENON_DEBIAN_MIRROR", ""));
        maven("");
    }

    private Path write(String name, String content) throws IOException {
        Files.createDirectories(tree.resolve(name).getParent());
        return Files.writeString(tree.resolve(name), content);
    }

    private void program(String name, String commands) throws IOException {
        Files.setPosixFilePermissions(write(name, "#!/bin/sh\n" + commands + "\n"), PosixFilePermissions.fromString("rwx------"));
    }

    private void maven(String commands) throws IOException {
        write("maven-calls", "");
        program("bin/mvn", "echo \"$*\" >> maven-calls\n" + commands);
    }

    private void mavenReports(String testCases) throws IOException {
        write("report", testCases + "\n");
        maven("mkdir -p $(dirname " + REPORT + "); cp report " + REPORT);
    }

    private List<String> mavenCalls() throws IOException {
        return Files.readAllLines(tree.resolve("maven-calls"));
    }

    private CommandResult call(String script, String... arguments) {
        List<String> command = new ArrayList<>(List.of(tree.resolve(script).toString()));
        command.addAll(List.of(arguments));
        return CommandResult.of(command, environment, "");
    }

    private static void assertEnds(int exitCode, String text, CommandResult result) {
        assertEquals(exitCode, result.exitCode(), result.output());
        assertTrue(result.output().contains(text), result.output());
    }

    private void assertOnlyMavenCallHas(String... parts) throws IOException {
        assertEquals(1, mavenCalls().size());
        for (String part : parts) {
            assertTrue(mavenCalls().getFirst().contains(part), part + " is not in " + mavenCalls());
        }
    }

    @Test
    void unitTestRunsInItsModuleWithTheGivenOptions() throws IOException {
        mavenReports(PASSED);
        assertEnds(0, "1 passed", call(RUN, "QueueTest#keepsOrder", "-Dseed=7"));
        assertOnlyMavenCallHas("-pl bundles/a -am", " test -Dtest=io.a.QueueTest#keepsOrder -Dit.test=NONE", "-Dseed=7");
    }

    @Test
    void integrationTestRunsWithoutUnitTests() throws IOException {
        call(RUN, "Serv*");
        assertOnlyMavenCallHas("-pl bundles/b -am", " verify -Dtest=NONE -Dit.test=io.b.ServerIT");
    }

    @Test
    void runFailsIfOnlyAnEarlierReportExists() throws IOException {
        write(REPORT, PASSED);
        assertEnds(1, "no test ran", call(RUN, "QueueTest"));
    }

    @Test
    void runFailsIfOneOfTheNamedMethodsDidNotRun() throws IOException {
        mavenReports("  <testcase name=\"keepsOrder(int)[1]\"/>");
        assertEnds(0, "QueueTest#keeps*: 1 passed", call(RUN, "QueueTest#keeps*"));
        assertEnds(1, "QueueTest#drops*: no test ran", call(RUN, "QueueTest#keepsOrder+drops*"));
        assertEnds(1, "QueueTest#drops*: no test ran", call(RUN, "QueueTest#keepsOrder", "QueueTest#drops*"));
    }

    @Test
    void runFailsIfAllTestsAreSkipped() throws IOException {
        mavenReports("  <testcase name=\"keepsOrder\">\n    <skipped message=\"there is no browser\"/>\n  </testcase>");
        assertEnds(1, "were skipped.\n  there is no browser", call(RUN, "QueueTest"));
    }

    @Test
    void runFailsIfMavenFails() throws IOException {
        maven("mkdir -p $(dirname " + REPORT + "); echo '" + PASSED + "' > " + REPORT + "; exit 1");
        assertEquals(1, call(RUN, "QueueTest").exitCode());
    }

    @Test
    void unknownAndAmbiguousNamesGetSuggestions() throws IOException {
        assertEnds(2, "nearest names are:\n  QueueTest", call(RUN, "QeueuTest"));
        assertEnds(2, "nearest names are:\n  keepsOrder", call(RUN, "QueueTest#keepOrder"));
        assertEnds(2, "io.a.SameTest (bundles/a)\n  io.b.SameTest (bundles/b)", call(RUN, "SameTest"));
        assertEquals("bundles/b/src/test/java/io/b/SameTest.java", call(RUN, "--list", "b.SameTest").ok());
        assertEquals(List.of(), mavenCalls());
    }

    @Test
    void simulatorIsBuiltOnlyIfMissingOrOutdated() throws IOException {
        maven("cd distribution/tests/simulator/target; mkdir -p lib test-classes");
        assertEnds(0, "Building", call(SIMULATE));
        FileTime later = FileTime.from(Instant.now().plusSeconds(3600));
        Files.setLastModifiedTime(tree.resolve("bundles/a/src/test/java/io/a/QueueTest.java"), later);
        assertEquals("started\n", call(SIMULATE).output());
        Files.setLastModifiedTime(tree.resolve("bundles/a/src/main/java/Queue.java"), later);
        assertEnds(0, "Building", call(SIMULATE));
        environment.put("TENON_NO_BUILD", "true");
        assertEquals("started\n", call(SIMULATE).output());
        assertEquals(2, mavenCalls().size());
    }

    @Test
    void simulatorDoesNotStartAfterAFailedBuild() throws IOException {
        maven("cd distribution/tests/simulator/target; mkdir -p lib test-classes; touch tenon-simulator.jar; exit 1");
        assertEnds(1, "Building", call(SIMULATE));
        assertEnds(1, "Building", call(SIMULATE));
    }

    @Test
    void eachClassIsInExactlyOnePart() throws IOException {
        write(".ci/class-times", "900 io.a.QueueTest\n800 io.b.ServerIT\n700 io.DeletedIT\n");
        assertEquals("io/a/SameTest.java\nio/b/SameTest.java", call(".ci/part", "1/3").ok());
        assertEquals("io/a/QueueTest.java", call(".ci/part", "2/3").ok());
        assertEquals("io/b/ServerIT.java", call(".ci/part", "3/3").ok());
        assertEquals("io/a/QueueTest.java\nio/b/ServerIT.java", call(".ci/part", "--others", "1/3").ok());
        assertEnds(2, "such as 2/4", call(".ci/part", "4/3"));
    }

    /** A class that {@code .ci/part} does not recognize would run in every part. */
    @Test
    void partsKnowEveryTestClassOfThisTree() throws IOException {
        SourceTree here = SourceTree.here();
        List<String> known = CommandResult.of(here.root().resolve(".ci/part").toString(), "1/1").ok().lines().toList();
        Pattern test = Pattern.compile("(?m)^ +@(Test|ParameterizedTest|TestFactory)\\b");
        Pattern selectedByMaven = Pattern.compile(".*/((Test|IT)\\w*|\\w*(Tests?|TestCase|IT|ITCase))\\.java");
        for (Path file : here.sources()) {
            String[] path = file.toString().split("/src/test/java/");
            if (path.length == 2 && selectedByMaven.matcher(path[1]).matches() && test.matcher(Files.readString(file)).find()) {
                assertTrue(known.contains(path[1]), "let the name end in Test or IT: " + file);
            }
        }
    }

    @Test
    void timesAreSummedForEachModule() throws IOException {
        write(REPORT, "<testsuite version=\"3\" name=\"io.a.QueueTest\" time=\"2.5\" tests=\"1\">");
        write("bundles/a/target/failsafe-reports/TEST-io.a.SlowIT.xml", "<testsuite version=\"3\" name=\"io.a.SlowIT\" time=\"1,200.0\" tests=\"1\">");
        assertEnds(0, "1202.5 s  bundles/a", call(TIMES));
        assertEnds(0, "classes:\n  1200.0 s  io.a.SlowIT\n     2.5 s  io.a.QueueTest", call(TIMES));
        assertEquals("1200 io.a.SlowIT", call(TIMES, "--classes").ok());
        assertEquals("", call(TIMES, "--since", "2999-01-01T00:00:00Z").ok());
    }

    @Test
    void mirrorComesFromAptOrIsReportedAsMissing() throws IOException {
        program("bin/apt-get", "case $* in *--no-release-info*) echo file:/debian-security/; echo file:/srv/debian/ ;; esac");
        assertEquals("file:/srv/debian/", call(MIRROR).ok());
        program("bin/apt-get", "");
        assertEnds(1, "names no Debian mirror", call(MIRROR));
        environment.put("TENON_DEBIAN_MIRROR", "file:/other");
        assertEquals("file:/other", call(MIRROR).ok());
    }
}
