package io.tenon.blackbox.update;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.TenonServer;
import io.tenon.harness.RawCalls;
import io.tenon.servers.Await;
import io.tenon.servers.FreePorts;
import io.tenon.wire.etcdserverpb.MemberAddRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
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
import org.junit.jupiter.params.provider.ValueSource;

/** The outcomes in {@code docs/extending.md}, with the bundle in {@code src/test/resources/outside/faulty}. The last tests restart the shared server. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class BundleFaultsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String READY = "ready to serve client requests";
    private static final String PUT = "etcdserverpb.KV/Put";
    private static final String RANGE = "etcdserverpb.KV/Range";
    private static final String DELETE = "etcdserverpb.KV/DeleteRange";
    /** A request that has only a key has the same bytes for a put, a range and a delete. */
    private static final byte[] KEY_REQUEST = RangeRequest.newBuilder().setKey(EtcdClient.bytes("key")).build().toByteArray();
    private static final byte[] STORED_REQUEST = RangeRequest.newBuilder().setKey(EtcdClient.bytes("stored")).build().toByteArray();

    private static Path mistakes;
    /** Version 2.0.0, whose start registers an election option. */
    private static Path update;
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
        byte[] jar = OutsideBundle.build(folder, "faulty");
        image.deploy("faulty.jar", jar);
        update = Files.write(folder.resolve("update.jar"), ImageCopy.version(jar, "2.0.0"));
        var environment = Map.of("MISTAKES", mistakes.toString(), "TENON_JAVA_OPTS", "-Dtenon.watchdog.millis=500");
        server = TenonServer.startFrom(image.home(), environment, folder.resolve("node.etcd"), "--enable-v2",
                "--listen-peer-urls=" + url(peerPort), "--tenon-console-url=" + url(consolePort), "--tenon-backup-url=faulty://target");
        calls = new RawCalls(server.endpoint(), TIMEOUT);
        http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        server.awaitPrinted("serving the console");
        Await.value("a diag without other warnings", BundleFaultsIT::diag, BundleFaultsIT::hasOnlyTheBackupsWarning);
        assertTrue(calls.unary(PUT, STORED_REQUEST).isOk());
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

    /** The bundle's target is never reachable. */
    private static boolean hasOnlyTheBackupsWarning(String diag) {
        return diag.matches("Warning: cannot upload changes to the backup: .*\n");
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
            case "delete" -> calls.unary(DELETE, KEY_REQUEST).code();
            case "filter", "interceptor", "write" -> calls.unary(PUT, KEY_REQUEST).code();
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
        "title, 200, 200", "metrics, false, true", "option, 0, 0", "write, INTERNAL, OK", "delete, INTERNAL, OK"})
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
            assertTrue(output.contains("planted " + mistake) && output.contains("Warning: cannot upload changes to the backup"), output);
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
        plant("interceptor-twice");
        assertEquals("NOT_FOUND", use("interceptor"));
    }

    @Test
    void missingAnswerOrBlockedWorkerDelaysOnlyItsCaller() throws Exception {
        plant("filter-silent", "grpc-silent", "http-silent", "peer-silent", "page-block", "metrics-block");
        RawCalls.Pending put = calls.begin(PUT, KEY_REQUEST);
        List<CompletableFuture<?>> waiting = List.of(calls.begin("faulty.Service/Ask", new byte[0]).status(), get(server.port(), "/faulty"),
                get(peerPort, "/faulty"), get(consolePort, "/api/pages/faulty"));
        assertEquals("false", use("metrics"));
        assertEquals("false", use("metrics"));
        assertEquals("200", use("title"));
        long plantedMillis = System.currentTimeMillis();
        Await.until("a new sample", () -> get(consolePort, "/api/charts?after=" + plantedMillis).join().body().contains("\"requests\""));
        assertEquals(200, get(server.port(), "/v2/stats/self").join().statusCode());
        awaitWarning("blocks the thread tenon-console.*Page.data");
        assertEquals(200, get(peerPort, "/version").join().statusCode());
        awaitWarning("blocks the thread tenon-metrics");
        awaitWarning("the call filter rules has not answered");
        assertEquals("etcdserver: the call filter rules has failed", put.end().getDescription());
        assertEquals(1, diag().lines().filter(line -> line.contains("thread tenon-metrics")).count());
        assertFalse(waiting.stream().anyMatch(CompletableFuture::isDone));
        waiting.forEach(call -> call.cancel(true));
        assertLoggedAndCounted("no_answer");
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete", "interceptor"})
    void missingAnswerLetsTheClientWaitForItsDeadline(String service) throws IOException {
        assertEquals("OK", use(service));
        plant(service + "-silent");
        try (RawCalls impatient = new RawCalls(server.endpoint(), Duration.ofMillis(500))) {
            assertEquals("DEADLINE_EXCEEDED", impatient.unary(DELETE, KEY_REQUEST).code().toString());
        }
        correctMistakes();
        assertEquals("OK", use(service));
    }

    @Test
    void silentMetricSourceShowsNothing() throws IOException {
        Await.value("the metric", () -> use("metrics"), "true"::equals);
        plant("metrics-silent");
        assertEquals("false", use("metrics"));
    }

    @ParameterizedTest
    @CsvSource({"write, " + PUT + ", checkPut, OK", "delete, " + DELETE + ", admits, OK", "interceptor, " + PUT + ", Interceptor.interceptCall, OK"})
    void blockedEventLoopDelaysItsOtherCalls(String service, String method, String frame, String status) throws Exception {
        plant(service + "-block");
        RawCalls.Pending blocked = calls.begin(method, KEY_REQUEST);
        awaitWarning("blocks the thread tenon-client.*" + frame);
        RawCalls.Pending other = calls.begin(RANGE, KEY_REQUEST);
        assertThrows(TimeoutException.class, () -> other.status().get(100, TimeUnit.MILLISECONDS));
        correctMistakes();
        assertEquals(status, blocked.end().getCode().toString());
        assertTrue(other.end().isOk());
    }

    @Test
    void blockedHandlerServiceAndCommandDelayOnlyTheirCallers() throws Exception {
        plant("http-block", "grpc-block", "command-block");
        RawCalls.Pending call = calls.begin("faulty.Service/Ask", new byte[0]);
        var command = CompletableFuture.supplyAsync(() -> use("command"), Thread.ofPlatform().daemon()::start);
        var requests = Stream.generate(() -> get(server.port(), "/faulty")).limit(20).toList();
        Await.until("16 blocked threads", () -> diag().lines().filter(line -> line.contains("faulty blocks the thread tenon-http")).count() == 16);
        assertEquals(200, get(server.port(), "/livez").join().statusCode());
        assertEquals("OK", use("filter"));
        assertFalse(call.status().isDone() || command.isDone() || requests.stream().anyMatch(CompletableFuture::isDone));
        correctMistakes();
        assertEquals("0", command.join());
        assertEquals("NOT_FOUND", call.end().getCode().toString());
        requests.forEach(request -> assertEquals(200, request.join().statusCode()));
    }

    @Test
    void blockedElectionOptionFailsTheStartOfItsBundle() throws IOException {
        plant("option-wait");
        assertEquals(1, server.shell().run("update faulty " + update).exitCode());
        server.awaitPrinted("bundle rolled back");
        assertEquals("OK", use("filter"));
    }

    @Test
    void blockedAndLeakedThreadsAreNamedWithTheirStacks() throws Exception {
        plant("thread-block");
        assertEquals(0, server.shell().runAll(List.of("faulty:thread", "update faulty")).exitCode());
        plant("filter-block", "peer-block", "transport-block");
        RawCalls.Pending put = calls.begin(PUT, KEY_REQUEST);
        var peer = get(peerPort, "/faulty");
        awaitWarning("has leaked the thread forgotten.*FaultyServices");
        awaitWarning("blocks the thread tenon-client.*Filter.admit");
        awaitWarning("blocks the thread tenon-peer-port.*Endpoint.handle");
        awaitWarning("blocks the thread tenon-(core|raft).*Transport.send");
        assertTrue(Pattern.compile("blocked_thread.*Filter.admit").matcher(server.log()).find());
        correctMistakes();
        put.end();
        assertEquals(200, peer.join().statusCode());
        Await.value("the end of the warnings", BundleFaultsIT::diag, BundleFaultsIT::hasOnlyTheBackupsWarning);
        Await.value("a put", () -> use("filter"), "OK"::equals);
        assertLoggedAndCounted("blocked_thread");
        assertLoggedAndCounted("leaked_thread");
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void fatalErrorNamesTheBundle() throws IOException {
        plant("transport-exception");
        assertEndsBy("transport-exception");

        plant("start-silent");
        int probePort = FreePorts.next();
        server.launch(List.of("--listen-metrics-urls=" + url(probePort)));
        Await.until("the bundle metrics", () -> get(probePort, "/metrics").thenApply(HttpResponse::statusCode).exceptionally(_ -> 0).join() == 200);
        plant("start-block");
        Await.value("the blocked start", server::log, log -> log.contains("the bundle faulty blocks the thread tenon-node"));
        assertFalse(server.log().contains(READY));
        plant("start-error");
        Files.delete(mistakes.resolve("start-block"));
        assertEndsBy("start-error");

        server.start();
        Await.value("the swap", () -> server.shell().run("storage swap faulty --wait"), result -> result.exitCode() == 0);
        plant("commit-exception");
        try (RawCalls fresh = new RawCalls(server.endpoint(), TIMEOUT)) {
            fresh.unary(PUT, KEY_REQUEST);
        }
        assertEndsBy("commit-exception");
    }

    /** Continues with the engine of the previous test. After a start, a value that the engine has committed is in no cache. */
    @Test
    @Order(Integer.MAX_VALUE)
    void faultyEngineIsNamedAndRevertedDespiteAHangingStop() throws Exception {
        server.start();
        server.awaitPrinted("serving the console");
        try (RawCalls fresh = new RawCalls(server.endpoint(), TIMEOUT)) {
            for (String mistake : List.of("read-exception", "read-error")) {
                plant(mistake);
                var status = fresh.unary(RANGE, STORED_REQUEST).status();
                assertEquals("UNKNOWN etcdserver: read failed: planted " + mistake + " (in the bundle faulty)",
                        status.getCode() + " " + status.getDescription());
                correctMistakes();
            }
            plant("read-block");
            RawCalls.Pending read = fresh.begin(RANGE, STORED_REQUEST);
            awaitWarning("blocks the thread tenon-(client|disk).*viewOf");
            assertFalse(read.status().isDone());
            correctMistakes();
            assertTrue(read.end().isOk());
            plant("commit-block", "stop-block");
            assertTrue(fresh.call(PUT, EtcdClient.putOf("key", EtcdClient.bytes("acknowledged")), "").isOk());
            awaitWarning("blocks the thread tenon-engine");
        }
        server.shell().run("storage revert").ok();
        Await.value(TIMEOUT, "the restart", server::log, Pattern.compile("(?s)the stop has timed out.*" + READY).asPredicate());
        try (RawCalls fresh = new RawCalls(server.endpoint(), TIMEOUT)) {
            assertEquals("acknowledged", RangeResponse.parseFrom(fresh.unary(RANGE, KEY_REQUEST).messages().getFirst()).getKvs(0).getValue().toStringUtf8());
        }
    }

    private void assertEndsBy(String mistake) throws IOException {
        assertEquals(1, server.awaitExit());
        assertTrue(Pattern.compile("fatal error, the node stops.*planted " + mistake + ".*\\(in the bundle faulty\\)").matcher(server.log()).find(),
                server::log);
        correctMistakes();
    }
}
