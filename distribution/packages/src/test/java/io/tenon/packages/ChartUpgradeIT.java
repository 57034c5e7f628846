package io.tenon.packages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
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
    private static final String STATEFUL_SET = "/apis/apps/v1/namespaces/default/statefulsets/tenon";
    private static final Gson JSON = new Gson();
    /** Installed releases by their values. Many cases share one, and each rendering is a process. */
    private static final Map<String, Manifests> RELEASES = new ConcurrentHashMap<>();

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
                  {"name": "policy", "versions": [{"groupVersion": "policy/v1", "version": "v1"}]},
                  {"name": "batch", "versions": [{"groupVersion": "batch/v1", "version": "v1"}]},
                  {"name": "cert-manager.io", "versions": [{"groupVersion": "cert-manager.io/v1", "version": "v1"}]},
                  {"name": "rbac.authorization.k8s.io", "versions": [{"groupVersion": "rbac.authorization.k8s.io/v1", "version": "v1"}]}]}""");
        objects.put("/api/v1", resources("v1", "ConfigMap", "Secret", "Service", "Pod", "ServiceAccount"));
        objects.put("/apis/apps/v1", resources("apps/v1", "StatefulSet"));
        objects.put("/apis/policy/v1", resources("policy/v1", "PodDisruptionBudget"));
        objects.put("/apis/batch/v1", resources("batch/v1", "Job"));
        objects.put("/apis/cert-manager.io/v1", resources("cert-manager.io/v1", "Certificate"));
        objects.put("/apis/rbac.authorization.k8s.io/v1", resources("rbac.authorization.k8s.io/v1", "Role", "RoleBinding"));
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

    /**
     * Gives the API server a release.
     *
     * @param pods a letter for each pod: R is ready, u is unready, S is ready but stopping, and - is missing
     */
    private void run(String values, String pods) {
        Manifests release = RELEASES.computeIfAbsent(values, _ -> Manifests.render(List.of(values)));
        objects.put("/api/v1/namespaces/default/configmaps/tenon-peers", JSON.toJson(release.named("ConfigMap", "tenon-peers")));
        JsonObject set = JSON.toJsonTree(release.one("StatefulSet")).getAsJsonObject();
        set.add("status", JSON.toJsonTree(Map.of("replicas", pods.length(), "currentRevision", "first", "updateRevision", "first")));
        objects.put(STATEFUL_SET, set.toString());
        for (int pod = 0; pod < pods.length(); pod++) {
            char state = pods.charAt(pod);
            if (state != '-') {
                addPod("tenon-" + pod, state == 'S' ? Map.of("deletionTimestamp", "2025-01-01T00:00:00Z") : Map.of(), state == 'u' ? "False" : "True");
            }
        }
    }

    private void addPod(String name, Map<String, ?> metadata, String ready) {
        objects.put("/api/v1/namespaces/default/pods/" + name, JSON.toJson(Map.of("apiVersion", "v1", "kind", "Pod", "metadata", metadata, "status",
                Map.of("conditions", List.of(Map.of("type", "PodScheduled", "status", "True"), Map.of("type", "Ready", "status", ready))))));
    }

    private CommandResult upgrade(String values) {
        return upgrade(Manifests.CHART, values);
    }

    private CommandResult upgrade(String chart, String values) {
        return CommandResult.of(Helm.command(folder.resolve("kubeconfig"),
                List.of("template", Manifests.RELEASE, chart, "--is-upgrade", "--dry-run=server", "--disable-openapi-validation", "--set=" + values)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replicaCount=5 | RRuRR | replicaCount=3         | only 4 of the 5 members are ready
            replicaCount=5 | uu--u | replicaCount=4         | only 0 of the 5 members are ready
            replicaCount=5 | RRRRR | replicaCount=2         | replicaCount=2 is no majority of the 5 members
            members=1      | RRu   | replicaCount=1         | the cluster has not yet removed tenon-1.
            replicaCount=3 | uRR   | members=1              | tenon-0 would be the only member
            replicaCount=3 | uRR   | foundCluster=false     | not all members are ready: tenon-0.
            replicaCount=3 | RSR   | image.tag=next         | not all members are ready: tenon-1.
            replicaCount=3 | RRR   | tls.peer.enabled=false | the authority of the members cannot change
            tls.certManager.peerIssuerRef.name=a | RRR | tls.certManager.peerIssuerRef.name=b,tls.peer.trustedConfigMap=both | the authority of the members cannot
            replicaCount=3 | RRR   | persistence.size=20Gi  | patch pvc data-tenon-0 data-tenon-1 data-tenon-2 --patch
            replicaCount=3 | RRR   | persistence.size=17G   | cannot shrink from 16Gi to 17G
            """)
    void upgradeThatWouldHaltOrFailIsRefused(String installed, String pods, String values, String reason) {
        run(installed, pods);
        CommandResult refused = upgrade(values);
        assertNotEquals(0, refused.exitCode());
        assertTrue(refused.err().contains(reason), refused.err());
    }

    @Test
    void secretsWithOneAuthorityNeedAnAllowedName() {
        String values = "tls.peer.existingSecret=members,tls.client.existingSecret=clients";
        upgrade(values).ok();
        for (String name : List.of("members", "clients")) {
            objects.put("/api/v1/namespaces/default/secrets/" + name,
                    JSON.toJson(Map.of("apiVersion", "v1", "kind", "Secret", "data", Map.of("ca.crt", "Y2E="))));
        }
        assertTrue(upgrade(values).err().contains("clients and members have the same authority"));
        upgrade(values + ",tls.peer.allowedCommonName=member").ok();
    }

    @Test
    void issuerChangesWhileAConfigMapHasTheAuthorities() {
        run("tls.peer.trustedConfigMap=both,tls.certManager.peerIssuerRef.name=a", "RRR");
        upgrade("tls.peer.trustedConfigMap=both,tls.certManager.peerIssuerRef.name=b").ok();
    }

    @ParameterizedTest(name = "{3}")
    @CsvSource(delimiter = '|', textBlock = """
            replicaCount=5             | RRRRR | replicaCount=3                          | ready members are scaled down
            replicaCount=5             | RRuRR | replicaCount=5,members=3                | members leave before their pods stop
            members=1                  | Ruu   | replicaCount=1                          | removed members stop
            replicaCount=3             | RRR   | image.tag=next                          | ready members restart
            replicaCount=3             | RRu   | image.tag=next                          | the rollout begins at the pod that is down
            replicaCount=3             | uRu   | image.tag=next                          | there is no quorum to lose
            replicaCount=3             | uRR   | image.tag=next,skipReadinessChecks=true | the operator insists
            replicaCount=3             | uRR   | maintenance=true                        | maintenance begins
            members=1,maintenance=true | RRR   | replicaCount=1                          | sleeping pods are no members
            replicaCount=3             | RRR   | persistence.size=16384Mi                | the size is the same
            """)
    void harmlessUpgradeIsAccepted(String installed, String pods, String values, String reason) {
        run(installed, pods);
        CommandResult upgraded = upgrade(values);
        assertEquals(0, upgraded.exitCode(), reason + ": " + upgraded.err());
    }

    @Test
    void haltedRolloutCanBeRepaired() {
        run("replicaCount=3", "RuR");
        objects.compute(STATEFUL_SET, (_, set) -> set.replace("\"updateRevision\":\"first\"", "\"updateRevision\":\"broken\""));
        upgrade("image.tag=repaired").ok();
    }

    /** Kubernetes waits for the last pod, so a corrected value never reaches the first one, which founds the cluster. */
    @Test
    void notesNameThePodsThatARolloutMayNotReach() {
        run("replicaCount=3", "uuR");
        String notes = CommandResult.of(Helm.command(folder.resolve("kubeconfig"), List.of("install", Manifests.RELEASE, Manifests.CHART, "--dry-run=server",
                "--take-ownership", "--disable-openapi-validation", "--set=restore.from=s3://backups/prod"))).ok();
        assertTrue(notes.lines().anyMatch("  kubectl --namespace default delete pod tenon-0 tenon-1"::equals), notes.substring(notes.indexOf("NOTES:")));
    }

    /** A full volume makes its member unready, and the way to grow it deletes the StatefulSet. */
    @Test
    void orphanedPodsGetALargerClaimTemplate() {
        run("replicaCount=3", "uRR");
        objects.remove(STATEFUL_SET);
        assertTrue(upgrade("persistence.size=20Gi").ok().contains("storage: 20Gi"));
    }

    @Test
    void globalStorageClassLeavesAnInstalledSetAlone() {
        run("replicaCount=3", "RRR");
        assertFalse(upgrade("global.storageClass=fast").ok().contains("storageClassName"));
    }
}
