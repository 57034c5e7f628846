package io.tenon.blackbox.update;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.harness.ServerKind;
import io.tenon.servers.Await;
import io.tenon.servers.ChildProcess;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code tenon bundle check} on correct jars, and on jars with one mistake each. {@code NewBundleIT} checks the generated projects. */
class BundleCheckIT {
    /** Other tests share the machine. */
    private static final String LONG_TIMEOUT = "--timeout=900";
    private static byte[] services;

    @TempDir
    private Path folder;
    @TempDir
    private Path scratch;

    @BeforeAll
    static void compile(@TempDir Path project) throws IOException {
        services = OutsideBundle.build(project, "planted-services");
    }

    @AfterEach
    void requireNoLeftovers() {
        assertEquals(List.of(), List.of(scratch.toFile().list()));
        assertEquals(List.of(), processes());
    }

    private List<ProcessHandle> processes() {
        return ProcessHandle.allProcesses().filter(process -> process.info().commandLine().orElse("").contains(scratch + "/")).toList();
    }

    private Path planted(String mistake) throws IOException {
        return PlantedJars.write(folder, services, Map.of("Planted-Mistake", mistake));
    }

    private static List<String> command(Path jar, String... more) {
        return Stream.concat(Stream.of(ServerKind.image().resolve("bin/tenon").toString(), "bundle", "check", jar.toString()), Stream.of(more)).toList();
    }

    /** No member would start with these settings. */
    private CommandResult check(Path jar, String... more) {
        CommandResult result = CommandResult.of(command(jar, more),
                Map.of("TMPDIR", scratch.toString(), "ETCD_PROFILE", "absent", "TENON_JAVA_OPTS", "-XX:Absent"), "");
        System.err.println(result.output());
        return result;
    }

    private static void assertOutcome(int exitCode, String pattern, CommandResult result) {
        assertTrue(result.exitCode() == exitCode && Pattern.compile(pattern, Pattern.DOTALL).matcher(result.output()).find(), result.toString());
    }

    private void assertRejected(String pattern, Path jar) {
        assertOutcome(1, pattern, check(jar, LONG_TIMEOUT));
    }

    @Test
    void correctBundlePassesWithItsFlagAndCompanion() throws IOException {
        Path companion = PlantedJars.write(folder, new OperatorJars(folder).marker("1.0.0"), Map.of("Provide-Capability", "example;example=library"));
        Path jar = PlantedJars.write(folder, services, Map.of("Planted-Mistake", "needs-flag", "Require-Capability", "example;filter:=\"(example=library)\""));
        assertOutcome(0, "authentication is on\n *\\d+ s.*BackupTargetContract\n.* [1-9]\\d* calls were refused.*PASSED",
                check(jar, LONG_TIMEOUT, "--with=" + companion, "--prefix=/strict/", "--backup-url=planted://good", "--", "--planted-label=a b"));
    }

    @Test
    void flagOfTheServerIsRefused() throws IOException {
        assertOutcome(2, "--wal-dir is not a flag of the bundle.*RUNS THE CODE", check(planted("none"), "--", "--wal-dir=" + folder));
    }

    @Test
    void unreadableCompanionIsNotTheMistakeOfTheJar() throws IOException {
        assertOutcome(2, "--with .*text.jar", check(planted("none"), "--with=" + Files.writeString(folder.resolve("text.jar"), "text")));
    }

    @Tag("long")
    @Test
    void loadThatStoredNoValueIsReported() throws IOException {
        assertOutcome(0, "not checked: lost writes", check(planted("refuses-all"), LONG_TIMEOUT));
    }

    @Test
    void flushThatDoesNothingIsRejected() throws IOException {
        assertRejected("killedProcessKeepsAllFlushedCommits.*is before the flush", PlantedJars.engine(folder, PlantedJars.EngineMistake.FLUSH_DOES_NOTHING));
    }

    @Test
    void crashOfTheJvmIsShownAndItsReportIsKept() throws IOException {
        CommandResult result = check(planted("start-crashes"), LONG_TIMEOUT);
        assertOutcome(1, "the JVM has crashed:\n  SIGSEGV .*\n  C  \\[libc.*\n  j  com.example.planted.\\w+.readBadPointer.*Its report is " + scratch, result);
        Path report = Path.of(result.output().replaceFirst("(?s).*Its report is ", "").strip());
        assertTrue(new String(Files.readAllBytes(report), ISO_8859_1).contains("Problematic frame"));
        Files.delete(report);
    }

    @Test
    void signalRemovesTheMemberAndItsFiles() throws Exception {
        Path output = folder.resolve("output");
        ProcessBuilder builder = ChildProcess.builder(command(planted("none"), LONG_TIMEOUT)).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().put("TMPDIR", scratch.toString());
        Process check = builder.start();
        Await.until("the scratch member", () -> !processes().isEmpty());
        check.destroy();
        check.waitFor();
        assertFalse(Files.readString(output).contains("REJECTED"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Import-Package      | org.osgi.framework       | Import-Package lacks com.google.protobuf
            Service-Component   | OSGI-INF/absent.xml      | names OSGI-INF/absent.xml, which the jar lacks
            Bundle-ClassPath    | .,lib/absent.jar         | names lib/absent.jar, which the jar lacks
            Bundle-Activator    | com.example.planted.Typo | Typo is not in the jar
            Bundle-SymbolicName | ''                       | is not a bundle
            """)
    void wrongManifestIsRejected(String header, String value, String reason) throws IOException {
        assertRejected(reason, PlantedJars.write(folder, services, Map.of(header, value)));
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Service-Component  | OSGI-INF/unsatisfied.xml                  | REJECTED.*Driver
            Require-Capability | tenon.release;filter:="(version>=99.0.0)" | REJECTED.*99.0.0
            """)
    void unmetRequirementIsRejected(String header, String value, String reason) throws IOException {
        assertRejected(reason, PlantedJars.write(folder, services, Map.of(header, value)));
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            start-throws         | no configuration file
            start-hangs          | 'its start does not end|planted blocks the thread tenon-deploy-start'
            start-exits          | has ended with the exit code 7
            command-misspelled   | nmae has no public method
            api-without-path     | lacks the property tenon.http.path
            api-bypasses-auth    | serves keys to an anonymous client
            api-throws           | kind=exception.*IndexOutOfBounds
            api-answers-500      | status 500: no database
            check-throws         | kind=exception.*StringIndexOutOfBounds
            metric-throws        | kind=exception.*by zero
            filter-blocks        | kind=blocked_thread
            filter-answers-twice | kind=second_answer
            keeps-lock-file      | kill -9.*planted.lock
            keeps-registration   | update under load.*registered already
            leaks-thread         | leaked the thread poller
            leaks-executor       | leaked the thread pool-
            leaks-hook           | leaks its class loader
            """)
    void faultyServiceIsRejected(String mistake, String reason) throws IOException {
        assertRejected(reason, planted(mistake));
    }

    @Tag("long")
    @Test
    void acceptedLeakPassesWithANote() throws IOException {
        assertOutcome(0, "accepted leak: the thread poller.*PASSED", check(planted("leaks-thread"), LONG_TIMEOUT, "--accept-leak=com.example.planted"));
    }

    @Tag("long")
    @Test
    void faultyBackupTargetIsRejected() throws IOException {
        assertOutcome(1, "objectIsReadAndListedAsItWasLastPut", check(planted("none"), LONG_TIMEOUT, "--backup-url=planted://write-once"));
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SAVES_NOTHING          | the map has 0 commits
            IGNORES_DELETES        | rows=9.*recorded is.*rows=8
            SIGNED_ORDER           | rowsAreScannedInUnsignedByteOrder
            SCAN_INCLUDES_END      | scanBoundsAreHalfOpen
            VIEWS_NOT_ISOLATED     | viewDoesNotSeeLaterCommits
            TRUNCATES_LARGE_VALUES | hugeValuesSurvive
            THROWS_LATER           | the pool has no connection left
            """)
    void faultyEngineIsRejected(PlantedJars.EngineMistake mistake, String reason) throws IOException {
        assertRejected(reason, PlantedJars.engine(folder, mistake));
    }

    @Tag("long")
    @Test
    void hangingEngineIsRejectedInTime() throws IOException {
        assertOutcome(1, "StorageEngineContract.\\w+\" did not end within 38 s", check(PlantedJars.engine(folder, PlantedJars.EngineMistake.HANGS_LATER)));
    }

    @Tag("long")
    @Test
    void plantedEngineWithoutAMistakePasses() throws IOException {
        assertOutcome(0, "swap to planted.*PASSED", check(PlantedJars.engine(folder, PlantedJars.EngineMistake.NONE), LONG_TIMEOUT));
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"bolt", "memory", "mvstore", "rocksdb"})
    void shippedEnginePasses(String engine) throws IOException {
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(ServerKind.image().resolve("bundles/3-state"), "tenon-storage-" + engine + "-*.jar")) {
            assertOutcome(0, "StorageEngineStressContract.*PASSED", check(jars.iterator().next(), LONG_TIMEOUT));
        }
    }
}
