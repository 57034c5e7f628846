package io.tenon.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.etcd.jetcd.Client;
import io.grpc.netty.GrpcSslContexts;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FreePorts;
import io.tenon.servers.LocalAuthority;
import io.tenon.servers.ServerProcess;
import io.tenon.servers.SlowMachine;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Starts and ends of clusters, in a process and in this JVM, and what they leave behind. */
class LifecycleIT {
    @TempDir
    private Path folder;

    private static TenonBuilder builder(String where) {
        return where.equals("process") ? Tenon.builder() : Tenon.inThisJvm();
    }

    private static List<ProcessHandle> hosts(ProcessHandle parent) {
        return parent.children().filter(child -> child.info().command().orElse("").endsWith("/java")).toList();
    }

    private static List<String> newThreads(Set<Thread> before) {
        return Thread.getAllStackTraces().keySet().stream().filter(thread -> !before.contains(thread)).map(Thread::getName)
                .filter(name -> !name.matches("process reaper.*|ForkJoinPool.commonPool.*")).toList();
    }

    /** A connection that is kept alive would leave a thread of the JDK for many seconds. */
    private static String health(Tenon etcd) throws IOException {
        URLConnection connection = URI.create(etcd.endpoint() + "/health").toURL().openConnection();
        connection.setRequestProperty("Connection", "close");
        try (InputStream answer = connection.getInputStream()) {
            return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"process", "this JVM"})
    void closeLeavesNoThreadProcessPortOrFile(String where) throws IOException {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        Tenon etcd = builder(where).members(3).start();
        int port = URI.create(etcd.endpoint()).getPort();
        assertTrue(health(etcd).contains("true"));
        etcd.member(2).restart();
        etcd.close();
        etcd.close();
        assertEquals(List.of(), hosts(ProcessHandle.current()));
        assertFalse(Files.exists(etcd.member(1).dataDirectory().getParent()));
        new ServerSocket(port, 1, InetAddress.ofLiteral("127.0.0.1")).close();
        // A thread of Netty ends a second after its last task.
        Await.value("the end of all threads", () -> newThreads(before), List::isEmpty);
        assertThrows(IllegalStateException.class, etcd::reset);
    }

    @ParameterizedTest
    @ValueSource(strings = {"process", "this JVM"})
    void usersLogInOverTlsAlsoAfterAReset(String where) throws IOException {
        try (Tenon etcd = builder(where).tls().user("app", "pässword").start()) {
            var trust = GrpcSslContexts.forClient().trustManager(etcd.trustedCertificates().toFile()).build();
            try (var app = new TextClient(Client.builder().endpoints(etcd.endpoint()).sslContext(trust).user(TextClient.bytes("app"))
                    .password(TextClient.bytes("pässword"))); var anybody = new TextClient(Client.builder().endpoints(etcd.endpoint()).sslContext(trust))) {
                app.put("a");
                etcd.reset();
                assertEquals(List.of(), app.keys());
                assertTrue(TextClient.refusal(anybody::keys).contains("user name is empty"));
                assertFalse(System.getProperties().containsKey("jdk.tls.server.disableExtensions"));
            }
        }
    }

    @Test
    void certificateInFlagsOfTwoWordsIsServedWithTls() throws IOException {
        LocalAuthority authority = LocalAuthority.in(folder);
        LocalAuthority.Issued issued = authority.issue("etcd", "ip:127.0.0.1");
        try (Tenon etcd = Tenon.inThisJvm().flags("--cert-file", issued.certificate().toString(), "--strict-reconfig-check", "--quota-backend-bytes", "-1",
                "--key-file", issued.key().toString()).start()) {
            assertTrue(etcd.endpoint().startsWith("https://"), etcd.endpoint());
            var trust = GrpcSslContexts.forClient().trustManager(authority.certificate().toFile()).build();
            try (var client = new TextClient(Client.builder().endpoints(etcd.endpoint()).sslContext(trust))) {
                assertEquals(List.of(), client.keys());
            }
        }
        assertThrows(IllegalArgumentException.class, () -> Tenon.builder().flags("--auth-token=simple", "jwt"));
    }

    @Test
    void keptDirectoryHasItsDataAndAShell() {
        Path data = folder.resolve("my data");
        int port = FreePorts.next();
        try (Tenon etcd = Tenon.start(data); var client = new TextClient(etcd.endpoint())) {
            client.put("a");
            assertTrue(assertThrows(TenonException.class, () -> Tenon.start(data)).getMessage().contains("is in use by another cluster"));
        }
        assertTrue(assertThrows(TenonException.class, () -> Tenon.builder().directory(data).members(3).start()).getMessage().contains("of 1 members"));
        try (Tenon etcd = Tenon.builder().directory(data).port(port).start(); var client = new TextClient("http://127.0.0.1:" + port)) {
            assertEquals(List.of("a"), client.keys());
            SharedHost host = SharedHost.ofProcess();
            String shell = host.toolCommand("shell", etcd.member(1).dataDirectory());
            host.release();
            String bundles = CommandResult.of("sh", "-c", shell + " -c bundles").ok();
            assertTrue(bundles.lines().anyMatch(line -> line.matches(".* console .* active .*")), bundles);
            String config = CommandResult.of("sh", "-c", shell + " -c 'config --all'").ok();
            assertTrue(config.contains("tenon-recycle-bin-age"), config);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --nope                          | there is no flag --nope
            --tenon-bundles=@shell          | --tenon-bundles cannot name a group
            --data-dir=/a                   | --data-dir cannot be set
            --election-timeout=1            | should be at least as 5 times
            --tenon-backup-buffer-bytes=1   | must be 0 or at least
            --tenon-storage-engine=rocksdb  | memory and mvstore
            --auth-token=jwt,priv-key=/none | The last lines of the log
            """)
    void failedStartNamesItsReason(String flag, String reason) {
        String message = assertThrows(TenonException.class, () -> Tenon.inThisJvm().flags(flag).start()).getMessage();
        assertTrue(message.contains(reason), message);
    }

    @Test
    void takenPortIsReportedAndLeavesNoProcess() throws IOException {
        try (var taken = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            assertTrue(assertThrows(TenonException.class, () -> Tenon.builder().port(taken.getLocalPort()).start()).getMessage().contains("cannot listen"));
            assertEquals(List.of(), hosts(ProcessHandle.current()));
        }
    }

    @Test
    void deadProcessIsReportedAndItsFilesAreRemoved() {
        Tenon etcd = Tenon.start();
        hosts(ProcessHandle.current()).forEach(host -> {
            host.destroyForcibly();
            host.onExit().join();
        });
        assertTrue(assertThrows(TenonException.class, etcd::reset).getMessage().contains("the process of the server has ended"));
        etcd.close();
        assertFalse(Files.exists(etcd.member(1).dataDirectory()));
    }

    @Test
    void onlyWarningsReachTheLogOfTheApplication() throws IOException {
        var lines = new ListAppender<ILoggingEvent>();
        lines.start();
        var logger = (Logger) LoggerFactory.getLogger("io.tenon.embedded");
        logger.addAppender(lines);
        try {
            try (Tenon etcd = Tenon.builder().members(3).start()) {
                causeStreamError(etcd);
            }
            assertEquals(List.of(), messages(lines));
            assertThrows(TenonException.class, () -> Tenon.inThisJvm().flags("--auth-token=jwt,priv-key=/none").start());
            assertTrue(messages(lines).getFirst().startsWith("m1 NodeShutdown: fatal error"), lines.list.toString());
        } finally {
            logger.detachAppender(lines);
        }
    }

    private static List<String> messages(ListAppender<ILoggingEvent> lines) {
        return List.copyOf(lines.list).stream().map(ILoggingEvent::getFormattedMessage).filter(line -> !SlowMachine.explains(line)).toList();
    }

    /** Sends HTTP/2's preface, empty settings, and a PRIORITY frame by which a stream depends on itself. */
    private static void causeStreamError(Tenon etcd) throws IOException {
        try (var socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), URI.create(etcd.endpoint()).getPort())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            socket.getOutputStream().write(HexFormat.of().parseHex("000000040000000000" + "000005020000000001" + "0000000100"));
            socket.shutdownOutput();
            socket.getInputStream().readAllBytes();
        }
    }

    /** An application that starts a cluster and never closes it. */
    static final class Application {
        public static void main(String[] arguments) throws InterruptedException {
            System.out.println("started " + builder(arguments[0]).start());
            Thread.currentThread().join();
        }
    }

    private ServerProcess application(String where) {
        var application = new ServerProcess(List.of(System.getProperty("java.home") + "/bin/java", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData",
                "-Djava.io.tmpdir=" + folder.resolve("tmp"), "-Dtenon.embedded.cache=" + System.getProperty("tenon.embedded.cache"), "-cp",
                System.getProperty("java.class.path"), Application.class.getName(), where), Map.of(), folder.resolve(where + System.nanoTime() + ".log"));
        application.launch();
        return application;
    }

    private List<Path> temporaryFiles() throws IOException {
        try (Stream<Path> files = Files.list(folder.resolve("tmp"))) {
            return files.toList();
        }
    }

    @Test
    void killedApplicationsLeaveNothingForLong() throws IOException {
        Files.createDirectory(folder.resolve("tmp"));
        try (ServerProcess inJvm = application("this JVM")) {
            inJvm.awaitPrinted("started");
        }
        assertEquals(1, temporaryFiles().size());
        try (ServerProcess killed = application("process"); ServerProcess stopped = application("this JVM")) {
            killed.awaitPrinted("started");
            stopped.awaitPrinted("started");
            assertEquals(2, temporaryFiles().size(), "the folder of the first is removed, and the others leave each other's alone");
            ProcessHandle host = hosts(ProcessHandle.of(killed.pid()).orElseThrow()).getFirst();
            killed.kill();
            stopped.stop();
            Await.until("the end of the server's process", () -> host.info().command().isEmpty());
            assertEquals(List.of(), temporaryFiles());
        }
    }

    @Test
    void serverLeaksNothingInResetsAndOutlastsASignal() throws IOException {
        try (Tenon etcd = Tenon.builder().pausedClock().start(); var steady = new TextClient(etcd.endpoint())) {
            ProcessHandle host = hosts(ProcessHandle.current()).getFirst();
            Path process = Path.of("/proc/" + host.pid());
            Runnable test = () -> {
                try (var client = new TextClient(etcd.endpoint())) {
                    client.watchAfter(client.put("a"));
                    client.putFor("b", 60);
                }
                etcd.reset();
            };
            test.run();
            steady.keys();
            long before = count(process);
            IntStream.range(0, 100).forEach(_ -> test.run());
            Await.value("as few threads and files as before", () -> count(process), now -> now <= before + 5);
            assertEquals(List.of(), steady.keys());
            serverOutlastsASignal(host, steady);
        }
        assertEquals(List.of(), hosts(ProcessHandle.current()));
    }

    /** Ctrl-C sends a signal to both processes. */
    private static void serverOutlastsASignal(ProcessHandle host, TextClient client) {
        host.destroy();
        assertThrows(TimeoutException.class, () -> host.onExit().get(1, TimeUnit.SECONDS));
        client.put("a");
    }

    private static long count(Path process) throws IOException {
        try (Stream<Path> threads = Files.list(process.resolve("task")); Stream<Path> files = Files.list(process.resolve("fd"))) {
            return threads.count() + files.count();
        }
    }

    @Test
    void jarHasOnePackageForJava17AndNoDependencies() throws IOException {
        try (var jar = new JarFile("target/tenon-embedded-" + System.getProperty("tenon.version") + ".jar")) {
            assertEquals(Set.of("io/tenon/embedded"), jar.stream().map(entry -> entry.getName()).filter(name -> name.endsWith(".class"))
                    .map(name -> name.substring(0, name.lastIndexOf('/'))).collect(Collectors.toSet()));
            assertEquals(61, jar.getInputStream(jar.getEntry("io/tenon/embedded/Tenon.class")).readNBytes(8)[7]);
        }
        String pom = Files.readString(Path.of("target/published.pom"));
        assertFalse(pom.contains("<dependency>") || pom.contains("<parent>"), pom);
    }
}
