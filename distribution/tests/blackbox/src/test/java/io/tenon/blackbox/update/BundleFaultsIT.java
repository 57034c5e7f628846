package io.tenon.blackbox.update;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.TenonServer;
import io.tenon.harness.RawCalls;
import io.tenon.servers.Await;
import io.tenon.servers.FreePorts;
import io.tenon.wire.etcdserverpb.MemberAddRequest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The outcomes in {@code docs/faults.md}, with the bundle in {@code src/test/resources/outside/faulty}. The last test ends the shared server. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class BundleFaultsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String PUT = "etcdserverpb.KV/Put";
    private static final byte[] PUT_REQUEST = EtcdClient.putOf("key", ByteString.EMPTY).toByteArray();

    private static Path mistakes;
    private static TenonServer server;
    private static RawCalls calls;
    private static HttpClient http;
    private static int peerPort;
    private static int consolePort;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        mistakes = Files.createDirectory(folder.resolve("mistakes"));
        peerPort = FreePorts.next();
        consolePort = FreePorts.next();
        ImageCopy image = ImageCopy.in(folder);
        image.deploy("faulty.jar", OutsideBundle.build(folder, "faulty"));
        server = TenonServer.startFrom(image.home(), Map.of("MISTAKES", mistakes.toString()), folder.resolve("node.etcd"),
                "--listen-peer-urls=" + url(peerPort), "--tenon-console-url=" + url(consolePort), "--tenon-backup-url=faulty://target");
        calls = new RawCalls(server.endpoint(), TIMEOUT);
        http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        server.awaitPrinted("serving the console");
        Await.value("a diag without warnings", BundleFaultsIT::diag, "nothing is missing\n"::equals);
        // The leader sends heartbeats to this learner, which the bundle's transport drops.
        var learner = MemberAddRequest.newBuilder().setIsLearner(true).addPeerURLs(url(FreePorts.next())).build();
        assertTrue(calls.call("etcdserverpb.Cluster/MemberAdd", learner, "").isOk());
    }

    @AfterAll
    static void stop() {
        server.close();
        calls.close();
        http.shutdownNow();
    }

    @AfterEach
    void correctMistakes() throws IOException {
        try (Stream<Path> files = Files.list(mistakes)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
    }

    private static void plant(String... names) throws IOException {
        for (String name : names) {
            Files.createFile(mistakes.resolve(name));
        }
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    private static CompletableFuture<HttpResponse<String>> get(int port, String path) {
        return http.sendAsync(HttpRequest.newBuilder(URI.create(url(port) + path)).timeout(TIMEOUT).build(), HttpResponse.BodyHandlers.ofString());
    }

    private static String metrics() {
        String page = get(server.port(), "/metrics").join().body();
        assertTrue(page.contains("\netcd_server_has_leader "), page);
        return page;
    }

    private static String diag() {
        return server.shell().run("diag").output();
    }

    private static void awaitWarning(String pattern) {
        Await.value(TIMEOUT, pattern, BundleFaultsIT::diag, Pattern.compile("Warning: the bundle faulty .*" + pattern).asPredicate());
    }

    private static void assertLoggedAndCounted(String kind) {
        Await.value("the log line", server::log, Pattern.compile("an added bundle has a fault.*faulty.*" + kind).asPredicate());
        assertTrue(metrics().contains("tenon_bundle_faults_total{bundle=\"faulty\",kind=\"" + kind + "\"}"), kind);
    }

    /** Calls a service, and returns the status or the exit code. For the metrics, it returns whether the page has those of the bundle. */
    private static String use(String service) {
        Object outcome = switch (service) {
            case "filter", "interceptor" -> calls.unary(PUT, PUT_REQUEST).code();
            case "grpc" -> calls.unary("faulty.Service/Ask", new byte[0]).code();
            case "http" -> get(server.port(), "/faulty").join().statusCode();
            case "peer" -> get(peerPort, "/faulty").join().statusCode();
            case "page" -> get(consolePort, "/api/pages/faulty").join().statusCode();
            case "title" -> get(consolePort, "/api/session").join().statusCode();
            case "metrics" -> metrics().contains("\nfaulty_metric 1");
            default -> server.shell().run("faulty:" + service).exitCode();
        };
        return outcome.toString();
    }

    @ParameterizedTest
    @CsvSource({"filter, INTERNAL, OK", "interceptor, UNKNOWN, OK", "grpc, UNKNOWN, NOT_FOUND", "http, 500, 200", "peer, 500, 200", "page, 500, 200",
        "title, 200, 200", "metrics, false, true", "option, 0, 0"})
    void exceptionOrErrorIsNamedAndFailsOnlyItsCall(String service, String failed, String healthy) throws IOException {
        for (String mistake : List.of(service + "-exception", service + "-error")) {
            plant(mistake);
            // A scrape may time out before the source throws, or share the reading of an earlier test.
            Await.until(mistake, () -> use(service).equals(failed) && diag().contains("planted " + mistake));
            awaitWarning("planted " + mistake);
            correctMistakes();
        }
        Await.value("a healthy answer", () -> use(service), healthy::equals);
        assertLoggedAndCounted("exception");
    }

    @Test
    void failedCommandLeavesItsSessionUsable() throws IOException {
        for (String mistake : List.of("command-exception", "command-error")) {
            plant(mistake);
            String output = server.shell().runAll(List.of("faulty:command", "diag")).output();
            assertTrue(output.contains("planted " + mistake) && output.contains("nothing is missing"), output);
            assertEquals(mistake.equals("command-error"), output.contains("(in the bundle faulty)"), output);
            correctMistakes();
        }
    }

    /** This test runs first, because the pauses between the attempts of the backup grow. */
    @Test
    @Order(0)
    void backupTriesAgainAfterAnErrorOfItsTarget() throws IOException {
        for (String mistake : List.of("backup-error", "backup-exception")) {
            plant(mistake);
            awaitWarning("planted " + mistake);
            correctMistakes();
        }
    }

    @Test
    void onlyTheFirstAnswerCounts() throws IOException {
        plant("filter-twice", "peer-twice", "grpc-twice", "http-twice", "metrics-twice");
        assertEquals("OK", use("filter"));
        awaitWarning("the call filter rules has answered a call twice");
        assertEquals("200", use("peer"));
        awaitWarning("a peer endpoint has answered a request twice");
        assertEquals("NOT_FOUND", use("grpc"));
        assertEquals("200", use("http"));
        Await.until("one series", () -> metrics().lines().filter("faulty_metric 1"::equals).count() == 1);
        assertLoggedAndCounted("second_answer");
    }

    @Test
    void missingAnswerOrBlockedWorkerDelaysOnlyItsCaller() throws Exception {
        plant("filter-silent", "grpc-silent", "http-silent", "peer-silent", "page-block", "metrics-block");
        RawCalls.Pending put = calls.begin(PUT, PUT_REQUEST);
        List<CompletableFuture<?>> waiting = List.of(calls.begin("faulty.Service/Ask", new byte[0]).status(), get(server.port(), "/faulty"),
                get(peerPort, "/faulty"), get(consolePort, "/api/pages/faulty"));
        assertEquals("false", use("metrics"));
        assertEquals("false", use("metrics"));
        assertEquals("200", use("title"));
        assertEquals(200, get(peerPort, "/version").join().statusCode());
        awaitWarning("blocks the thread tenon-metrics");
        awaitWarning("the call filter rules has not answered");
        assertEquals("etcdserver: the call filter rules has failed", put.end().getDescription());
        assertEquals(1, diag().lines().filter(line -> line.contains("thread tenon-metrics")).count());
        assertFalse(waiting.stream().anyMatch(CompletableFuture::isDone));
        waiting.forEach(call -> call.cancel(true));
        assertLoggedAndCounted("no_answer");
    }

    @Test
    void blockedAndLeakedThreadsAreNamedWithTheirStacks() throws Exception {
        plant("thread-block");
        assertEquals(0, server.shell().runAll(List.of("faulty:thread", "update faulty")).exitCode());
        plant("filter-block", "peer-block", "transport-block");
        RawCalls.Pending put = calls.begin(PUT, PUT_REQUEST);
        var peer = get(peerPort, "/faulty");
        awaitWarning("has leaked the thread forgotten.*FaultyServices");
        awaitWarning("blocks the thread tenon-client.*Filter.admit");
        awaitWarning("blocks the thread tenon-peer-port.*Endpoint.handle");
        awaitWarning("blocks the thread tenon-(core|raft).*Transport.send");
        assertTrue(Pattern.compile("blocked_thread.*Filter.admit").matcher(server.log()).find());
        correctMistakes();
        put.end();
        assertEquals(200, peer.join().statusCode());
        Await.value("the end of the warnings", BundleFaultsIT::diag, "nothing is missing\n"::equals);
        Await.value("a put", () -> use("filter"), "OK"::equals);
        assertLoggedAndCounted("blocked_thread");
        assertLoggedAndCounted("leaked_thread");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void fatalErrorNamesTheBundle() throws IOException {
        plant("transport-exception");
        assertEndsBy("transport-exception");

        plant("start-silent");
        int probePort = FreePorts.next();
        server.launch(List.of("--listen-metrics-urls=" + url(probePort)));
        Await.until("the bundle metrics", () -> get(probePort, "/metrics").thenApply(HttpResponse::statusCode).exceptionally(_ -> 0).join() == 200);
        plant("start-error");
        assertEndsBy("start-error");

        server.start();
        Await.value("the swap", () -> server.shell().run("storage swap faulty --wait"), result -> result.exitCode() == 0);
        plant("commit-exception");
        try (RawCalls fresh = new RawCalls(server.endpoint(), TIMEOUT)) {
            fresh.unary(PUT, PUT_REQUEST);
        }
        assertEndsBy("commit-exception");
    }

    private void assertEndsBy(String mistake) throws IOException {
        assertEquals(1, server.awaitExit());
        assertTrue(Pattern.compile("fatal error, the node stops.*planted " + mistake + ".*\\(in the bundle faulty\\)").matcher(server.log()).find(),
                server::log);
        correctMistakes();
    }
}
