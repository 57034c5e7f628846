package io.tenon.packages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which upgrades the chart refuses. Helm looks the running release up in a small API server, which has only the objects that a test gives it. */
class ChartUpgradeIT {
    private static final String NOT_FOUND = "{\"apiVersion\":\"v1\",\"kind\":\"Status\",\"status\":\"Failure\",\"reason\":\"NotFound\",\"code\":404}";

    @TempDir
    private Path folder;
    /** By the path of the request. */
    private final Map<String, String> objects = new ConcurrentHashMap<>();
    private HttpServer apiServer;

    @BeforeEach
    void startApiServer() throws IOException {
        objects.put("/version", "{\"major\":\"1\",\"minor\":\"34\",\"gitVersion\":\"v1.34.0\"}");
        objects.put("/api", "{\"kind\":\"APIVersions\",\"versions\":[\"v1\"]}");
        objects.put("/apis", """
                {"kind": "APIGroupList", "groups": [{"name": "apps", "versions": [{"groupVersion": "apps/v1", "version": "v1"}]},
                  {"name": "policy", "versions": [{"groupVersion": "policy/v1", "version": "v1"}]}]}""");
        objects.put("/api/v1", resources("v1", "ConfigMap", "Secret", "Service"));
        objects.put("/apis/apps/v1", resources("apps/v1", "StatefulSet"));
        objects.put("/apis/policy/v1", resources("policy/v1", "PodDisruptionBudget"));
        apiServer = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0, "/", this::answer);
        apiServer.start();
        Files.writeString(folder.resolve("kubeconfig"), """
                {"apiVersion": "v1", "kind": "Config", "current-context": "test",
                 "clusters": [{"name": "test", "cluster": {"server": "http://127.0.0.1:%d"}}], "contexts": [{"name": "test", "context": {"cluster": "test"}}]}
                """.formatted(apiServer.getAddress().getPort()));
    }

    private static String resources(String groupVersion, String... kinds) {
        return Stream.of(kinds).map(kind -> "{\"name\":\"" + kind.toLowerCase(Locale.ROOT) + "s\",\"kind\":\"" + kind + "\",\"namespaced\":true}")
                .collect(Collectors.joining(",", "{\"kind\":\"APIResourceList\",\"groupVersion\":\"" + groupVersion + "\",\"resources\":[", "]}"));
    }

    @AfterEach
    void stopApiServer() {
        apiServer.stop(0);
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            byte[] body = objects.getOrDefault(path, NOT_FOUND).getBytes(UTF_8);
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(objects.containsKey(path) ? 200 : 404, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    /** Gives the API server the list of peers that the chart renders for five members. Kubernetes leaves out a count of 0. */
    private void runFiveMembers(int ready) {
        Object peers = Manifests.render(List.of("replicaCount=5")).all("ConfigMap").stream()
                .filter(map -> "tenon-peers".equals(Manifests.at(map, "metadata.name"))).findFirst().orElseThrow();
        objects.put("/api/v1/namespaces/default/configmaps/tenon-peers", """
                {"apiVersion": "v1", "kind": "ConfigMap", "data": {"list": "%s", "authority": "%s"}}"""
                .formatted(Manifests.at(peers, "data.list").toString().replace("\n", "\\n"), Manifests.at(peers, "data.authority")));
        objects.put("/apis/apps/v1/namespaces/default/statefulsets/tenon", """
                {"apiVersion": "apps/v1", "kind": "StatefulSet", "status": {%s}}""".formatted(ready == 0 ? "" : "\"readyReplicas\": " + ready));
    }

    private CommandResult upgrade(String values) {
        return CommandResult.of(Helm.command(folder.resolve("kubeconfig"),
                List.of("template", Manifests.RELEASE, Manifests.CHART, "--is-upgrade", "--dry-run=server", "--disable-openapi-validation", "--set=" + values)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            4 | replicaCount=3                        | only 4 of the 5 members are ready
            0 | replicaCount=4                        | only 0 of the 5 members are ready
            5 | replicaCount=2                        | replicaCount=2 is no majority of the 5 members
            5 | replicaCount=5,tls.peer.enabled=false | the authority of the members cannot change
            """)
    void upgradeThatMayLoseTheQuorumIsRefused(int ready, String values, String reason) {
        runFiveMembers(ready);
        CommandResult refused = upgrade(values);
        assertNotEquals(0, refused.exitCode());
        assertTrue(refused.err().contains(reason), refused.err());
    }

    @Test
    void readyMembersAreScaledDown() {
        runFiveMembers(5);
        assertTrue(upgrade("replicaCount=3").ok().contains("replicas: 3"));
    }

    /** This is the way that the refusal recommends: the members leave before their pods stop. */
    @Test
    void unreadyMemberAllowsAnUpgradeThatStopsNoPod() {
        runFiveMembers(4);
        assertTrue(upgrade("replicaCount=5,members=3").ok().contains("replicas: 5"));
    }
}
