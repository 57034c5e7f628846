package io.tenon.blackbox.update;

import static io.tenon.harness.TestedBuild.VERSION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.TenonServer;
import io.tenon.harness.OperatorShell;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Jars that an operator copies into the folder {@code deploy} of a running node, and their effect. Each test leaves the folder empty. */
class DeployIT {
    private static final int OPERATIONS_PER_SECOND = 500;
    /** Operations that show that the node serves between two changes. */
    private static final int OPERATIONS = 50;
    private static final Pattern TAKEN_BACK = Pattern.compile("\"msg\":\"bundle rolled back\",\"bundle\":\"([^\"]*)\".*\"took-ms\":([0-9]+)");

    @TempDir
    private static Path folder;
    private static ImageCopy image;
    private static TenonServer server;

    @BeforeAll
    static void start() throws IOException {
        image = ImageCopy.withShortPoll(folder);
        server = TenonServer.startFrom(image.home(), folder.resolve("node.etcd"));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @AfterEach
    void emptyFolder() throws IOException {
        try (Stream<Path> left = Files.list(image.home().resolve("deploy"))) {
            for (Path jar : left.filter(file -> file.toString().endsWith(".jar")).toList()) {
                Files.delete(jar);
            }
        }
    }

    private static void restart() {
        server.stop();
        server.start();
    }

    /** The log entry for a file in this state. */
    private static String fate(String file, String state) {
        return "\"msg\":\"deploy\",\"file\":\"" + file + "\",\"state\":\"" + state + "\"";
    }

    private static String reason(String file) {
        Matcher matcher = Pattern.compile("\"file\":\"" + Pattern.quote(file) + "\",\"state\":\"[a-z]*\",\"(?:reason|text)\":\"(.*)\"}").matcher(server.log());
        Optional<String> last = matcher.results().map(result -> result.group(1)).reduce((_, next) -> next);
        return last.orElseThrow(() -> new AssertionError("nothing is said of " + file));
    }

    private static void remove(String file, String bundle) throws IOException {
        Files.delete(image.deployed(file));
        server.awaitPrinted("\"msg\":\"bundle removed from the deploy folder\",\"bundle\":\"" + bundle + "\"");
    }

    /** A line of the shell's status of the engine. */
    private static String storage(String line) {
        return OperatorShell.line(server.shell().run("tenon:storage").output(), line);
    }

    private static String versionOf(String bundle) {
        String bundles = server.shell().run("lb -s").output();
        return bundles.lines().filter(line -> line.contains(bundle + " ")).findFirst().map(line -> line.replaceAll(".*\\((.*)\\).*", "$1"))
                .orElseThrow(() -> new AssertionError(bundles));
    }

    @Test
    void brokenVersionsAreRolledBackWithoutFailedRequests() throws IOException {
        byte[] mvcc = ImageCopy.without(ImageCopy.version(ImageCopy.jar("mvcc"), "0.1.1"), "io/tenon/mvcc/Mvcc.class");
        byte[] engine = ImageCopy.without(ImageCopy.version(ImageCopy.jar("storage-mvstore"), "0.1.1"), "mvstore/MvStoreSession.class");
        try (PacedLoad load = new PacedLoad(server, OPERATIONS_PER_SECOND)) {
            load.awaitOperations(OPERATIONS);
            load.report("before");
            image.deploy("load-mvcc.jar", mvcc);
            server.awaitPrinted(fate("load-mvcc.jar", "failed"));
            load.awaitOperations(OPERATIONS);
            load.report("broken keyspace from the folder");
            image.deploy("load-engine.jar", engine);
            server.awaitPrinted(fate("load-engine.jar", "failed"));
            load.awaitOperations(OPERATIONS);
            load.report("broken engine from the folder");
            Path elsewhere = Files.write(folder.resolve("broken.jar"), mvcc);
            CommandResult answer = server.shell().run("tenon:update io.tenon.mvcc " + elsewhere);
            assertEquals(1, answer.exitCode(), answer.output());
            assertTrue(answer.output().contains("mvcc 0.1.1 failed: ") && answer.output().contains(VERSION + " runs again after "), answer.output());
            load.awaitOperations(OPERATIONS);
            load.report("broken keyspace by the shell");
            CommandResult good = server.shell().run("tenon:update io.tenon.mvcc");
            assertEquals(0, good.exitCode(), good.output());
            assertTrue(server.shell().run("tenon:storage verify").ok().contains("each has its row"), "the new version provides the check");
            load.awaitOperations(OPERATIONS);
            load.report("good keyspace by the shell (" + good.output().strip() + ")");
            assertEquals(List.of(), load.wrong());
        }
        Matcher takenBack = TAKEN_BACK.matcher(server.log());
        takenBack.results().forEach(result -> System.err.println(result.group(1) + " was taken back after " + result.group(2) + " ms"));
        assertTrue(reason("load-mvcc.jar").startsWith("mvcc 0.1.1 failed: its component io.tenon.mvcc."), reason("load-mvcc.jar"));
    }

    private void assertTemplateCommandCountsRows() throws IOException {
        try (Stream<Path> stores = Files.list(server.dataDirectory().resolve("member/tenon"))) {
            Path rows = stores.filter(store -> store.toString().endsWith("-example")).findFirst().orElseThrow().resolve("rows");
            assertEquals("members: 1",
                    CommandResult.of(image.home().resolve("bin/tenon").toString(), "util", "example-rows", rows.toString(), "--bucket", "members")
                            .ok().strip());
        }
    }

    @Test
    void newBundleAndNewVersionSurviveRestartUntilRemoved() throws IOException {
        deployTemplateEngine();
        image.deploy("lease.jar", ImageCopy.version(ImageCopy.jar("lease"), "9.0.0"));
        server.awaitPrinted(fate("lease.jar", "deployed"));
        assertEquals("9.0.0", versionOf("io.tenon.lease"));

        restart();
        server.awaitPrinted("\"text\":\"lease 9.0.0 runs\"");
        assertEquals("9.0.0", versionOf("io.tenon.lease"));
        remove("lease.jar", "io.tenon.lease");
        assertEquals(VERSION, versionOf("io.tenon.lease"));
        templateEngineRunsUntilRemoved();
    }

    private static void deployTemplateEngine() throws IOException {
        byte[] whole = ImageCopy.template();
        // Like a slow copy: for a while, half of the file is there.
        Path file = Files.write(image.deployed("example.jar"), Arrays.copyOf(whole, whole.length / 2));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        server.awaitPrinted(fate("example.jar", "waiting"));
        assertFalse(storage("deployed").contains("example"));
        Files.write(file, whole);
        server.awaitPrinted(fate("example.jar", "deployed"));
        String swapped = server.shell().run("tenon:storage swap example --wait").output();
        assertTrue(swapped.contains("example"), swapped);
        assertEquals("example", storage("engine"));
        assertTrue(server.shell().run("example:engine").output().startsWith("example keeps "));
        try (InputStream metrics = URI.create("http://" + server.endpoint() + "/metrics").toURL().openStream()) {
            assertTrue(new String(metrics.readAllBytes(), StandardCharsets.UTF_8).contains("\nexample_info{label=\"example\"} 1\n"));
        }
        try (PacedLoad load = new PacedLoad(server, OPERATIONS_PER_SECOND)) {
            load.awaitOperations(OPERATIONS);
            assertEquals(List.of(), load.wrong());
        }
    }

    private void templateEngineRunsUntilRemoved() throws IOException {
        assertTrue(server.shell().run("example:engine").output().startsWith("example keeps "));
        assertTemplateCommandCountsRows();
        server.shell().run("tenon:storage swap mvstore --wait");
        assertEquals("mvstore", storage("engine"));
        remove("example.jar", "com.example.storage");
        assertFalse(storage("deployed").contains("example"));
        assertFalse(server.shell().run("lb -s").output().contains("com.example.storage"));
    }

    /** By name, {@code api-grpc} comes before the listener, whose service it needs, and the transport before the log, without which there is no member. */
    @Test
    void jarsThatNeedEachOtherAllRunAfterAStart(@TempDir Path own) throws IOException {
        ImageCopy copy = ImageCopy.in(own);
        List<String> bundles = List.of("api-grpc", "cluster", "corruption", "listener", "mvcc", "transport-http", "v2store", "wal");
        for (String bundle : bundles) {
            copy.deploy(bundle + ".jar", ImageCopy.version(ImageCopy.jar(bundle), "9.0.0"));
        }
        try (TenonServer node = TenonServer.startFrom(copy.home(), own.resolve("node.etcd"))) {
            assertFalse(node.log().contains("bundle rolled back"), node.log());
            bundles.forEach(bundle -> node.awaitPrinted("\"text\":\"" + bundle + " 9.0.0 runs\""));
        }
    }

    @Test
    void brokenJarDoesNotPreventStart() throws IOException {
        server.stop();
        // One fails to start, the other ends the start of the node.
        image.deploy("start-lease.jar", ImageCopy.without(ImageCopy.version(ImageCopy.jar("lease"), "0.1.1"), "lease/LeaseMachine.class"));
        image.deploy("start-wal.jar", ImageCopy.without(ImageCopy.version(ImageCopy.jar("wal"), "0.1.1"), "wal/WalSession.class"));
        server.start();
        server.awaitPrinted(fate("start-lease.jar", "failed"));
        server.awaitPrinted(fate("start-wal.jar", "failed"));
        assertEquals(VERSION, versionOf("io.tenon.lease"));
        assertEquals(VERSION, versionOf("io.tenon.wal"));
    }

    @Test
    void unresolvableBundleIsRefusedWithReason() throws IOException {
        byte[] template = ImageCopy.template();
        image.deploy("contract.jar", ImageCopy.withManifest(template,
                text -> text.replaceFirst("(io\\.tenon\\.spi\\.storage;version=)\"[^\"]*\"", "$1\"[9.1,9.2)\"")));
        image.deploy("package.jar", ImageCopy.withManifest(template, text -> text.replaceFirst("Import-Package: ", "Import-Package: org.nowhere,")));
        image.deploy("newer.jar", ImageCopy.withManifest(template, text -> text.replaceFirst("(tenon\\.release;filter:=)\"[^\"]*\"", "$1\"(version>=99)\"")));
        image.deploy("kernel.jar", ImageCopy.version(ImageCopy.jar("runtime"), "9.9.9"));
        image.deploy("library.jar", ImageCopy.version(ImageCopy.jar("lib-grpc"), "9.9.9"));
        image.deploy("plain.jar", ImageCopy.withManifest(template, _ -> "Manifest-Version: 1.0\n\n"));
        for (String file : List.of("contract.jar", "package.jar", "newer.jar", "kernel.jar", "library.jar", "plain.jar")) {
            server.awaitPrinted(fate(file, "refused"));
        }
        assertTrue(reason("contract.jar")
                .startsWith("com.example.storage 1.0.0 does not fit: it needs the contract io.tenon.spi.storage in version [9.1.0,9.2.0),"
                + " and this node has 0."), reason("contract.jar"));
        assertEquals("com.example.storage 1.0.0 does not fit: it needs the package org.nowhere, which no bundle of this node has"
                + ": deploy the library as a bundle, or embed it", reason("package.jar"));
        assertEquals("com.example.storage 1.0.0 does not fit: it needs Tenon 99 or newer, and this node is Tenon " + VERSION, reason("newer.jar"));
        assertTrue(reason("kernel.jar").startsWith("runtime 9.9.9 needs a restart: "), reason("kernel.jar"));
        assertTrue(reason("library.jar").startsWith("lib-grpc 9.9.9 needs a restart: "), reason("library.jar"));
        assertEquals("is not a bundle: its manifest has no Bundle-SymbolicName", reason("plain.jar"));
    }

    @Test
    void untrustedJarIsIgnored() throws IOException {
        Path arriving = Files.write(image.home().resolve("open.jar"), ImageCopy.template());
        Files.setPosixFilePermissions(arriving, PosixFilePermissions.fromString("rw-rw-r--"));
        Path open = Files.move(arriving, image.deployed("open.jar"));
        server.awaitPrinted(fate("open.jar", "refused"));
        assertEquals("is not trusted: others may write to it; chmod go-w helps", reason("open.jar"));
        Files.delete(open);
        if (Files.getOwner(folder).getName().equals("root")) {
            // Only root can change the owner of files.
            Path given = image.home().resolve("given.jar");
            Files.write(given, ImageCopy.template());
            Files.setPosixFilePermissions(given, PosixFilePermissions.fromString("rw-r--r--"));
            Files.setOwner(given, folder.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
            Files.move(given, image.deployed("given.jar"));
            server.awaitPrinted(fate("given.jar", "refused"));
            assertEquals("is not trusted: it belongs to nobody, and conf/deploy.conf trusts files of root", reason("given.jar"));
        }
        assertFalse(server.shell().run("lb -s").output().contains("com.example.storage"));
    }
}
