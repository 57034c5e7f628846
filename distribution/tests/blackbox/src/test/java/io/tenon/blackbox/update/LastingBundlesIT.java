package io.tenon.blackbox.update;

import static io.tenon.blackbox.update.OperatedBundle.DELETE_LIMIT;
import static io.tenon.blackbox.update.OperatedBundle.EXAMPLE;
import static io.tenon.blackbox.update.OperatedBundle.LEASE;
import static io.tenon.blackbox.update.OperatedBundle.MVSTORE;
import static io.tenon.blackbox.update.OperatedBundle.RULES;
import static io.tenon.blackbox.update.OperatedBundle.V2;
import static io.tenon.blackbox.update.OperatedBundle.WAL;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.TenonServer;
import io.tenon.blackbox.update.OperatorJars.JarVariant;
import io.tenon.blackbox.update.OperatorJars.Quality;
import io.tenon.blackbox.update.OperatorStep.FailedStart;
import io.tenon.harness.ServerKind;
import io.tenon.servers.Await;
import io.tenon.servers.ServerProcess;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.osgi.framework.Version;

/** Fixed cases of which bundles a member runs after a restart. {@link GeneratedOperatorIT} composes random ones. */
class LastingBundlesIT {
    private static final Version FIX = new Version(99, 0, 0);
    private static final String FIX_RUNS = OperatedMember.ACTIVE + FIX;
    private static final String WAITS = "the start waits";

    private static OperatorJars jars;

    private OperatedMember member;

    @BeforeAll
    static void build(@TempDir Path projects) throws IOException {
        jars = new OperatorJars(projects);
    }

    @BeforeEach
    void install(@TempDir Path folder) throws IOException {
        member = new OperatedMember(folder, jars);
    }

    @AfterEach
    void stop() {
        member.close();
    }

    private void deploy(OperatedBundle bundle, Quality quality) {
        member.deploy(bundle.shortName + ".jar", jars.bytes(new JarVariant(bundle, FIX, quality)));
    }

    private void start(String... flags) {
        member.start(List.of(flags), Set.of());
        member.assertKeepsData();
    }

    private void restart(String... flags) {
        member.process().stop();
        start(flags);
    }

    private String state(OperatedBundle bundle) {
        return member.bundles().getOrDefault(bundle.symbolicName, "absent");
    }

    @Test
    void fixesAllowNoForbiddenWriteAtTheNextStart() {
        start(GuardedWrite.PROTECT_FLAG);
        member.putProtectedKeys();
        deploy(V2, Quality.GOOD);
        deploy(DELETE_LIMIT, Quality.SLOW);
        deploy(RULES, Quality.SLOW);
        member.awaitFolder();
        member.process().stop();
        member.start(List.of(GuardedWrite.PROTECT_FLAG), EnumSet.allOf(GuardedWrite.class));
        assertEquals(List.of("Stopped " + FIX, FIX_RUNS, FIX_RUNS), List.of(state(V2), state(DELETE_LIMIT), state(RULES)));
    }

    @Test
    void startWithWrongWalDirBansNoJar() {
        deploy(RULES, Quality.GOOD);
        deploy(WAL, Quality.GOOD);
        start();
        member.process().stop();
        member.failStart(List.of(), FailedStart.START_WITH_WRONG_WAL_DIR);
        member.start(List.of(), Set.of(GuardedWrite.FILTERED_PUT));
        assertEquals(List.of(FIX_RUNS, FIX_RUNS), List.of(state(RULES), state(WAL)));
    }

    @Test
    void engineOutlastsItsJarUntilASwap() throws IOException {
        deploy(EXAMPLE, Quality.GOOD);
        start();
        member.swap(EXAMPLE);
        Files.delete(member.image().deployed(EXAMPLE.shortName + ".jar"));
        member.awaitFolder();
        member.assertKeepsData();
        restart();
        assertEquals("example", member.engine());
        member.swap(MVSTORE);
        Await.value("the removal of the engine", () -> state(EXAMPLE), "absent"::equals);
        member.assertKeepsData();
    }

    @Test
    void engineWithTheDataRunsThoughFlagsNameAnother() throws IOException {
        Files.writeString(member.image().conf("io.tenon.storage.rocksdb.cfg"), "backgroundJobs = 4\n");
        start("--profile=kubernetes", "--tenon-bundles=storage-rocksdb", "--tenon-storage-engine=rocksdb", "--tenon-rocksdb-write-buffer-bytes=1MiB");
        assertEngineFollowsOnlyItsFlags();
        restart("--profile=kubernetes", "--tenon-bundles=storage-mvstore", "--tenon-storage-engine=mvstore");
        assertEquals("rocksdb", member.engine());
    }

    private void assertEngineFollowsOnlyItsFlags() {
        assertTrue(member.process().log().contains("the settings in this file have no effect"), member.process()::log);
        assertTrue(member.shell().run("config set tenon-rocksdb-background-jobs 0").output().contains("must be from 1 to 64"));
        assertTrue(member.ok("config set tenon-rocksdb-compression zstd").contains("storage-rocksdb"));
        member.assertKeepsData();
    }

    @Test
    void brokenProtectionHoldsTheMemberUntilReplaced() throws IOException {
        deploy(RULES, Quality.GOOD);
        start();
        ServerProcess process = member.process();
        process.stop();
        Path cause = Files.createFile(member.image().conf("invalid-rules"));
        member.forbidding(Set.of(GuardedWrite.FILTERED_PUT), () -> {
            process.launch();
            Await.value("a repeated warning", process::log, log -> log.lines()
                    .filter(line -> line.contains("\"warn\"") && line.contains(WAITS) && line.contains(RULES.shortName)).count() >= 2);
            member.awaitShell();
            String diag = member.ok("diag");
            assertTrue(diag.contains(RULES.shortName), diag);
            assertFalse(process.log().contains("ready to serve client requests"), process::log);
            assertTrue(cause.toFile().delete());
            deploy(RULES, Quality.SLOW);
            process.awaitReady();
            member.assertKeepsData();
        });
        assertEquals(FIX_RUNS, state(RULES));
    }

    @Test
    void filterThatNeverRanHoldsANewMember() {
        deploy(RULES, Quality.CLASS_MISSING);
        member.forbidding(Set.of(GuardedWrite.FILTERED_PUT), () -> {
            member.process().launch();
            member.awaitShell();
        });
        member.process().awaitPrinted(WAITS);
        assertTrue(member.image().deployed(RULES.shortName + ".jar").toFile().delete());
        member.process().awaitReady();
        member.assertKeepsData();
    }

    @Test
    void brokenWalAtAStartDoesNotBanAGoodLease() {
        // This version starts, and fails when the member opens its log.
        member.deploy("wal.jar", ImageCopy.without(jars.bytes(new JarVariant(WAL, FIX, Quality.GOOD)), "wal/WalSession.class"));
        deploy(LEASE, Quality.GOOD);
        start();
        List<String> expected = List.of(member.bundles().get("io.tenon.runtime"), FIX_RUNS);
        assertEquals(expected, List.of(state(WAL), state(LEASE)));
        restart();
        assertEquals(expected, List.of(state(WAL), state(LEASE)));
    }

    @Test
    void commandLineTakesTheFlagOfAKeptJar() throws IOException {
        start();
        Path jar = member.offer(new JarVariant(EXAMPLE, FIX, Quality.GOOD));
        member.ok("update " + EXAMPLE.shortName + " " + jar + " --keep");
        Files.delete(jar);
        restart("--example-label=attic");
        String answer = member.ok("example:engine");
        assertTrue(answer.contains("attic"), answer);
    }

    @Test
    void minimalProfileWithShellStartsEveryShippedBundle() throws IOException {
        member.start(List.of("--profile=minimal", "--tenon-bundles=shell"), Set.of());
        Map<String, String> symbolicNames = new LinkedHashMap<>();
        try (Stream<Path> files = Files.walk(ServerKind.image().resolve("bundles"))) {
            // The libraries come last, so that each bundle has to bring its own.
            for (Path file : files.filter(path -> path.toString().endsWith(".jar")).sorted(Comparator.reverseOrder()).toList()) {
                try (JarFile jar = new JarFile(file.toFile())) {
                    String name = jar.getManifest().getMainAttributes().getValue("Bundle-SymbolicName").replaceFirst(";.*", "");
                    symbolicNames.put(name.startsWith("io.tenon.") ? file.getFileName().toString().replaceAll("^tenon-|-\\d.*", "") : name, name);
                }
            }
        }
        assertAll(symbolicNames.keySet().stream().map(name -> () -> member.ok("start " + name)));
        Map<String, String> bundles = member.bundles();
        assertEquals(List.of(), symbolicNames.values().stream().filter(name -> !bundles.getOrDefault(name, "").startsWith(OperatedMember.ACTIVE)).toList());
        member.assertKeepsData();
    }

    @ParameterizedTest
    @CsvSource({"io.tenon.api.cluster.NodeIdentity, GOOD", "io.tenon.api.cluster.NodeIdentity, CLASS_MISSING", "io.tenon.api.ClientAddresses, GOOD"})
    void filterThatNeedsALateServiceAndFailsEndsTheStart(String service, Quality quality, @TempDir Path own) throws IOException {
        ImageCopy image = ImageCopy.in(own);
        image.deploy("rules.jar", rulesThatNeed(service, quality, own));
        Files.createFile(image.conf("invalid-rules"));
        String log = TenonServer.logOfFailedStartFrom(image.home(), own.resolve("data"));
        assertTrue(log.contains("the protection com.example.rules cannot run"), log);
        assertFalse(log.contains("ready to serve client requests"), log);
    }

    private static byte[] rulesThatNeed(String service, Quality quality, Path own) throws IOException {
        Path jar = Files.write(own.resolve("rules.jar"), jars.bytes(new JarVariant(RULES, FIX, quality)));
        try (FileSystem entries = FileSystems.newFileSystem(jar)) {
            Path component = entries.getPath("OSGI-INF/rules.xml");
            Files.writeString(component, Files.readString(component)
                    .replace("<service>", "<reference name='late' interface='" + service + "'/><service>"));
        }
        return Files.readAllBytes(jar);
    }

    @Test
    void filterThatWouldEndTheNextStartIsRolledBack(@TempDir Path own) throws IOException {
        start();
        member.deploy("rules.jar", rulesThatNeed("io.tenon.api.ClientAddresses", Quality.GOOD, own));
        member.process().awaitPrinted("make that reference optional");
        member.awaitFolder();
        restart();
        assertEquals("absent", state(RULES));
    }

    @Test
    void commandsWaitForADeploymentThatIsUnderWay() {
        start();
        deploy(OperatedBundle.TOP, Quality.SLOW);
        Await.until("the update", () -> state(OperatedBundle.TOP).endsWith(FIX.toString()));
        member.ok("update top");
        assertEquals(FIX_RUNS, state(OperatedBundle.TOP));
        deploy(RULES, Quality.SLOW);
        Await.until("the installation", () -> !state(RULES).equals("absent"));
        String answer = member.shell().run("stop " + RULES.shortName).output();
        assertTrue(answer.contains("protect"), answer);
        member.awaitFolder();
        assertEquals("Stopped " + FIX, state(RULES));
        String bundles = member.ok("bundles");
        assertTrue(bundles.contains("temporary choice"), bundles);
    }

    @Test
    void failedResetKeepsTheProtection() throws IOException {
        start();
        member.ok("update " + RULES.shortName + " " + member.offer(new JarVariant(RULES, FIX, Quality.GOOD)) + " --keep");
        deploy(RULES, Quality.THROWING);
        member.awaitFolder();
        member.ok("start api-v2 --keep");
        member.ok("refresh api-v2");
        String answer = member.shell().run("choices reset --all").output();
        assertFalse(member.accepts(GuardedWrite.V2_PUT));
        assertTrue(answer.contains("the choice is still kept"), answer);
        assertFalse(member.accepts(GuardedWrite.FILTERED_PUT));
        member.ok("choices reset " + RULES.shortName);
        assertEquals("absent", state(RULES));
    }

    @Test
    void laterFlagThatIsOffClosesAKeptApi() {
        start();
        member.ok("start api-v2 --keep");
        member.process().stop();
        member.start(List.of("--enable-v2=false"), Set.of(GuardedWrite.V2_PUT));
        String diag = member.ok("diag");
        assertTrue(diag.contains("--enable-v2=false was set later"), diag);
    }

    @Test
    void updateWhoseComponentLacksItsClassOrDescriptionIsRolledBack() throws IOException {
        start();
        String before = state(OperatedBundle.TOP);
        String answer = member.shell().run("update top " + member.offer(new JarVariant(OperatedBundle.TOP, FIX, Quality.CLASS_MISSING))).output();
        assertTrue(answer.contains("ClassNotFoundException: io.tenon.top.TopComponent"), answer);
        Files.write(member.offered(), ImageCopy.without(jars.bytes(new JarVariant(OperatedBundle.TOP, FIX, Quality.GOOD)), ".xml"));
        answer = member.shell().run("update top " + member.offered()).output();
        assertTrue(answer.contains("the description of its components"), answer);
        assertEquals(before, state(OperatedBundle.TOP));
    }
}
