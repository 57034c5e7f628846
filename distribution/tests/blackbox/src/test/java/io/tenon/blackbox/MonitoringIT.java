package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.harness.AwaitStart;
import io.tenon.servers.Await;
import io.tenon.servers.FreePorts;
import io.tenon.wire.etcdserverpb.AlarmRequest.AlarmAction;
import io.tenon.wire.etcdserverpb.AlarmRequest;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.DefragmentRequest;
import io.tenon.wire.etcdserverpb.StatusRequest;
import io.tenon.wire.etcdserverpb.StatusResponse;
import io.tenon.wire.health.HealthCheckRequest;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster of two as probes, scrapes and searches of the log see it. Each test leaves both members running. */
class MonitoringIT {
    /** The paths that must not need another member. */
    private static final List<String> LOCAL_PATHS = List.of("/health?serializable=true", "/livez", "/readyz?exclude=linearizable_read",
            "/readyz/data_corruption", "/metrics");
    private static final String METRICS = "127.0.0.1:" + FreePorts.next();
    private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    private static Path folder;
    private static TenonServer first;
    private static TenonServer second;

    @BeforeAll
    static void start() {
        InitialCluster cluster = InitialCluster.of("one", "two");
        String gates = "--feature-gates=CompactHashCheck=true,FastLeaseKeepAlive=false";
        first = TenonServer.launch(folder.resolve("one"), cluster.flags("one", "--tenon-compat=3.7", gates, "--compact-hash-check-time=200ms",
                "--warning-unary-request-duration=1ns", "--listen-metrics-urls=http://" + METRICS));
        second = TenonServer.launch(folder.resolve("two"), cluster.flags("two", "--tenon-compat=3.7", gates, "--compact-hash-check-time=200ms"));
        first.awaitReady();
        second.awaitReady();
    }

    @AfterAll
    static void stop() {
        first.close();
        second.close();
        HTTP.close();
    }

    /** Returns the HTTP status, or 0 if the port is closed. */
    private static int status(String endpoint, String path) throws Exception {
        try {
            return HTTP.send(HttpRequest.newBuilder(URI.create("http://" + endpoint + path)).build(), HttpResponse.BodyHandlers.discarding()).statusCode();
        } catch (ConnectException closed) {
            return 0;
        }
    }

    private static void assertLocalPathsSucceed(String endpoint) throws Exception {
        for (String path : LOCAL_PATHS) {
            assertEquals(200, status(endpoint, path), path);
        }
    }

    private static StatusResponse memberStatus(EtcdClient client) throws Exception {
        return StatusResponse.parseFrom(client.ok("Maintenance/Status", StatusRequest.getDefaultInstance()));
    }

    @Test
    void probesAndScrapesWriteNoLogEntry() throws Exception {
        try (EtcdClient client = new EtcdClient(first)) {
            client.assertServed();
            StatusResponse before = memberStatus(client);
            assertLocalPathsSucceed(first.endpoint());
            for (String path : List.of("/health", "/readyz", "/version", "/debug/vars")) {
                assertEquals(200, status(first.endpoint(), path), path);
            }
            client.ok("grpc.health.v1.Health/Check", HealthCheckRequest.getDefaultInstance());
            StatusResponse after = memberStatus(client);
            // A new leader logs one empty entry.
            assertTrue(after.getRaftIndex() - before.getRaftIndex() <= after.getRaftTerm() - before.getRaftTerm(), before + " became " + after);
        }
    }

    @Test
    void memberWithoutQuorumIsLiveAlsoAfterARestart() throws Exception {
        second.pause();
        try (EtcdClient client = new EtcdClient(first)) {
            assertLocalPathsSucceed(first.endpoint());
            assertEquals(200, status(first.endpoint(), "/version"));
            client.ok("grpc.health.v1.Health/Check", HealthCheckRequest.getDefaultInstance());

            first.kill();
            first.launch();
            AwaitStart.until("an answer to the liveness probe", () -> status(METRICS, "/livez") == 200);
            assertLocalPathsSucceed(METRICS);
            assertEquals(503, status(METRICS, "/readyz"));
            assertEquals(503, status(METRICS, "/health"));
            assertFalse(first.log().contains("ready to serve client requests"));
        } finally {
            second.resume();
        }
        first.awaitReady();
        Await.until("a healthy member", () -> status(METRICS, "/health") == 200);
    }

    @Test
    void eventsAreLoggedWithTheMessagesOfEtcd() throws Exception {
        try (EtcdClient client = new EtcdClient(first)) {
            client.compact(client.putOk("key", ByteString.EMPTY));
            client.ok("Maintenance/Defragment", DefragmentRequest.getDefaultInstance());
            AlarmRequest.Builder alarm = AlarmRequest.newBuilder().setAlarm(AlarmType.NOSPACE);
            client.ok("Maintenance/Alarm", alarm.setAction(AlarmAction.ACTIVATE).build());
            assertEquals(503, status(first.endpoint(), "/health?serializable=true"));
            client.ok("Maintenance/Alarm", alarm.setAction(AlarmAction.DEACTIVATE).build());
        }
        for (String message : List.of("finished scheduled compaction", "finished compaction hash check", "request stats", "finished defragment",
                "alarm raised", "alarm disarmed", "added member", "set initial cluster version", "established TCP streaming connection with remote peer")) {
            Await.until(message, () -> (first.log() + second.log()).contains("\"msg\":\"" + message + "\""));
        }
        assertTrue(first.log().contains("\"response type\":\"/"), first::log);
        assertTrue(second.log().contains(" elected leader "), second::log);
        assertTrue(second.log().contains("feature gate FastLeaseKeepAlive has no effect"), second::log);
    }
}
