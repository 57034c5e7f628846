package io.tenon.listener.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.Refusals;
import io.tenon.api.config.Flags;
import io.tenon.api.consensus.Stall;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.status.Lack;
import io.tenon.listener.ClientPorts;
import io.tenon.listener.PortSettings;
import io.tenon.wire.etcdserverpb.AlarmType;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class HealthHandlersTest {
    private static final String OK = "200 text/plain; charset=utf-8 ";

    private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final FakeHealthNode node = new FakeHealthNode();
    private final HealthChecks checks = new HealthChecks(node, node.as(KeyValues.class), node);
    private ClientPorts ports;

    @BeforeEach
    void open() throws Exception {
        ports = new ClientPorts(PortSettings.of(Flags.parse(Map.of("listen-client-urls", "http://127.0.0.1:0",
                "advertise-client-urls", "http://127.0.0.1:2379")), 1));
        checks.addTo(ports.http());
        ports.open();
    }

    @AfterEach
    void close() {
        client.close();
        ports.close();
    }

    private HttpResponse<String> send(String method, String path) throws Exception {
        var uri = URI.create("http://127.0.0.1:" + ports.addresses().getFirst().getPort() + path);
        return client.send(HttpRequest.newBuilder(uri).method(method, HttpRequest.BodyPublishers.noBody()).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /** Returns status, content type and body. */
    private String get(String path) throws Exception {
        var response = send("GET", path);
        return response.statusCode() + " " + response.headers().firstValue("content-type").orElse("-") + " " + response.body();
    }

    @Test
    void healthyNodeReportsHealth() throws Exception {
        assertEquals(OK + "{\"health\":\"true\",\"reason\":\"\"}", get("/health"));
        assertEquals(OK + "{\"health\":\"true\",\"reason\":\"\"}", get("/health?serializable=true"));
        assertEquals(Optional.empty(), send("GET", "/health").headers().firstValue("x-content-type-options"));
    }

    @Test
    void healthReportsFirstFailure() throws Exception {
        node.alarms = List.of(AlarmType.NOSPACE);
        node.leaderKnown = false;
        node.refusal = Optional.of(Refusals.REQUEST_TIMED_OUT);
        assertEquals("503 text/plain; charset=utf-8 {\"health\":\"false\",\"reason\":\"ALARM NOSPACE\"}\n", get("/health"));
        assertEquals("nosniff", send("GET", "/health").headers().firstValue("x-content-type-options").orElseThrow());
        assertEquals("503 text/plain; charset=utf-8 {\"health\":\"false\",\"reason\":\"RAFT NO LEADER\"}\n", get("/health?exclude=NOSPACE"));
        assertEquals("503 text/plain; charset=utf-8 {\"health\":\"false\",\"reason\":\"RANGE ERROR:etcdserver: request timed out\"}\n",
                get("/health?exclude=CORRUPT&exclude=NOSPACE&serializable=true"));
    }

    @Test
    void nodeIsLiveButNotHealthyBeforeItServesClients() throws Exception {
        checks.onWaiting();
        assertEquals(OK + "{\"health\":\"true\",\"reason\":\"\"}", get("/health?serializable=true"));
        assertEquals("503 text/plain; charset=utf-8 {\"health\":\"false\",\"reason\":\"RANGE ERROR:etcdserver: not ready to serve client requests\"}\n",
                get("/health"));
        checks.onServing();
        assertEquals(OK + "ok\n", get("/readyz"));
    }

    @Test
    void readyzNamesTheDelayOfTheClientPorts() throws Exception {
        checks.onWaiting();
        var delay = new Lack("compiled code", "the client ports", "it warms up");
        checks.bindDelay(delay);
        assertTrue(get("/readyz").contains("not ready to serve client requests: it warms up\n"), get("/readyz"));
        checks.unbindDelay(delay);
        assertTrue(get("/readyz").contains("not ready to serve client requests\n"), get("/readyz"));
    }

    @Test
    void permissionErrorCountsAsHealthy() throws Exception {
        node.refusal = Optional.of(Refusals.USER_NAME_IS_EMPTY);
        assertEquals(OK + "{\"health\":\"true\",\"reason\":\"\"}", get("/health"));
    }

    @Test
    void onlyGetIsAllowed() throws Exception {
        for (String path : List.of("/health", "/readyz")) {
            var response = send("POST", path);
            assertEquals("405 GET nosniff Method Not Allowed\n", response.statusCode() + " "
                    + response.headers().firstValue("allow").orElse("-") + " "
                    + response.headers().firstValue("x-content-type-options").orElse("-") + " " + response.body());
        }
    }

    @Test
    void probesListTheirChecks() throws Exception {
        assertEquals(OK + "ok\n", get("/livez"));
        assertEquals(OK + "[+]serializable_read ok\nok\n", get("/livez?verbose"));
        assertEquals(OK + "ok\n", get("/readyz?exclude=nope"));
        assertEquals(OK + "[+]data_corruption ok\n[+]non_learner ok\n[+]serializable_read ok\nok\n",
                get("/readyz?exclude=linearizable_read&verbose"));
        assertEquals(OK + "ok\n", get("/readyz/data_corruption"));
        assertEquals("404 text/plain; charset=utf-8 404 page not found\n", get("/readyz/foo"));
        assertEquals("404 text/plain; charset=utf-8 404 page not found\n", get("/health/"));
    }

    @Test
    void stalledMemberIsLiveButNotReady() throws Exception {
        node.stalls = List.of(new Stall(Stall.Cause.STORE_WRITE, Duration.ofSeconds(20)));
        assertEquals(OK + "ok\n", get("/readyz"));
        node.stalls = List.of(new Stall(Stall.Cause.STORE, Duration.ofSeconds(6)));
        assertEquals("503 text/plain; charset=utf-8 [-]linearizable_read failed: range error: etcdserver: request timed out, "
                + "the apply loop waits for the storage engine\n\n", get("/readyz/linearizable_read"));
        assertEquals(503, send("GET", "/health").statusCode());
        assertEquals(OK + "[+]progress ok\nok\n", get("/livez/progress?verbose"));
    }

    @Test
    void hungMemberIsNotLive() throws Exception {
        node.hang = Optional.of(new Stall(Stall.Cause.APPLY_LOOP, Duration.ofSeconds(31)));
        assertEquals("503 text/plain; charset=utf-8 [-]progress failed: the apply loop does not respond (for 31 s)\n\n",
                get("/livez?exclude=serializable_read"));
        assertEquals(OK + "ok\n", get("/livez?exclude=progress"));
    }

    @Test
    void failedProbeListsAllChecks() throws Exception {
        node.alarms = List.of(AlarmType.CORRUPT);
        assertEquals("""
                503 text/plain; charset=utf-8 [-]data_corruption failed: alarm activated: CORRUPT
                [+]linearizable_read ok
                [+]non_learner ok
                [+]serializable_read ok

                """, get("/readyz"));
        assertEquals(OK + "ok\n", get("/livez"));
    }
}
