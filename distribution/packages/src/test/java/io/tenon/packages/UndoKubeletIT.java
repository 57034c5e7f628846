package io.tenon.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kubernetes runs on Tenon, and a real kubelet, containerd and kube-proxy run the application that {@code undo} has restored. */
@Tag("long")
class UndoKubeletIT {
    private static final String MISSING_IMAGE = "localhost/missing:1";
    private static final String ORDER = "order 17";
    /** The Deployment has no surge, so a bad image costs it a pod, which the kubelet has to start again. No container writes to the volume by itself. */
    private static final String SHOP = """
            apiVersion: v1
            kind: List
            items:
            - {apiVersion: v1, kind: Namespace, metadata: {name: shop}}
            - {apiVersion: v1, kind: ConfigMap, metadata: {name: pages, namespace: shop}, data: {index.html: welcome}}
            - {apiVersion: v1, kind: Service, metadata: {name: web, namespace: shop}, spec: {selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}}
            - apiVersion: apps/v1
              kind: Deployment
              metadata: {name: web, namespace: shop}
              spec:
                replicas: 2
                strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}
                selector: {matchLabels: {app: web}}
                template:
                  metadata: {labels: {app: web}}
                  spec:
                    terminationGracePeriodSeconds: 1
                    volumes: [{name: pages, configMap: {name: pages}}]
                    containers:
                    - name: main
                      image: IMAGE
                      imagePullPolicy: Never
                      command: [httpd, -f, -p, "8080", -h, /pages]
                      readinessProbe: {httpGet: {port: 8080}, periodSeconds: 2, timeoutSeconds: 10}
                      volumeMounts: [{name: pages, mountPath: /pages}]
            - apiVersion: apps/v1
              kind: StatefulSet
              metadata: {name: db, namespace: shop}
              spec:
                selector: {matchLabels: {app: db}}
                template:
                  metadata: {labels: {app: db}}
                  spec:
                    terminationGracePeriodSeconds: 1
                    containers: [{name: main, image: IMAGE, imagePullPolicy: Never, volumeMounts: [{name: data, mountPath: /data}]}]
                volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}]
            """.replace("IMAGE", KubernetesNode.BUSYBOX);

    @TempDir
    private Path folder;
    private KubernetesNode node;
    private String clusterIp;
    private String volume;

    @BeforeEach
    void startShop() throws IOException {
        node = new KubernetesNode(folder.resolve("node"), KubernetesNode.Store.TENON);
        node.apply(SHOP);
        awaitReadyPods();
        kubectl("exec", "db-0", "--", "sh", "-c", "echo " + ORDER + " >/data/orders");
        clusterIp = field("service/web", ".spec.clusterIP");
        volume = "pv/" + field("pvc/data-db-0", ".spec.volumeName");
        assertShopWorks();
    }

    @AfterEach
    void endNode() throws IOException {
        if (node != null) {
            try (KubernetesNode started = node) {
                Files.writeString(started.logs().resolve("shop.log"), started.kubectl("--namespace=shop", "describe", "all,pvc").output());
            }
        }
    }

    @Test
    void podsRunAgainAfterDeletedNamespaceAndBadImage() {
        kubectl("delete", "namespace", "shop", "--timeout=3m");
        kubectl("wait", "--for=jsonpath={.status.phase}=Released", volume, "--timeout=1m");
        undo(find("(?m)^ *(\\d+) .* namespace shop ", node.shell("deleted").ok())).ok();
        assertShopWorks();

        Instant since = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        kubectl("set", "image", "deployment/web", "statefulset/db", "main=" + MISSING_IMAGE);
        awaitPodWithoutImage("web");
        awaitPodWithoutImage("db");
        CommandResult stuck = undo("--since " + since);
        // A StatefulSet does not replace a pod that has never been ready, not even after "kubectl rollout undo". See "Forced rollback" in Kubernetes' manual.
        assertNotEquals(0, stuck.exitCode(), stuck.output());
        String pod = find("(?m)^ *conflict +Pod +/registry/pods/shop/(\\S+) .*delete it with kubectl", stuck.output());
        assertEquals("db-0", pod);
        kubectl("delete", "pod", pod, "--timeout=1m");
        assertShopWorks();
    }

    /** Runs the preview, and then the command with which the preview ends. */
    private CommandResult undo(String arguments) {
        return node.shell(find("run: +(undo .*)", node.shell("undo " + arguments).output()));
    }

    private void assertShopWorks() {
        awaitReadyPods();
        assertEquals(clusterIp, field("service/web", ".spec.clusterIP"));
        List<String> request = node.inNode(List.of("curl", "--silent", "--show-error", "--max-time", "5", "--noproxy", "*", "http://" + clusterIp));
        Await.value("the Service to answer", () -> CommandResult.of(request), answer -> answer.out().equals("welcome"));
        assertEquals(ORDER, kubectl("exec", "db-0", "--", "cat", "/data/orders"));
        Await.value("the volume to be bound", () -> field(volume, ".status.phase"), "Bound"::equals);
    }

    /** Asks the pods and not their owners, because a restored owner has its status from before the accident. */
    private void awaitReadyPods() {
        String pods = "{range .items[*]}{.metadata.labels.app} {.spec.containers[0].image} {.status.phase} "
                + "{.status.conditions[?(@.type=='Ready')].status}{'\\n'}{end}";
        List<String> ready = Stream.of("db", "web", "web").map(app -> app + " " + KubernetesNode.BUSYBOX + " Running True").toList();
        Await.value("three ready pods, and no others", () -> kubectl("get", "pods", "--output=jsonpath=" + pods).lines().toList(), ready::equals);
    }

    private void awaitPodWithoutImage(String app) {
        Await.value("a pod of " + app + " that lacks its image", () -> kubectl("get", "pods", "--selector=app=" + app),
                pods -> pods.contains("ErrImageNeverPull"));
    }

    private String field(String object, String path) {
        return kubectl("get", object, "--output=jsonpath={" + path + "}");
    }

    private String kubectl(String... arguments) {
        return node.kubectl(Stream.concat(Stream.of("--namespace=shop"), Stream.of(arguments)).toArray(String[]::new)).ok();
    }

    private static String find(String pattern, String text) {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        assertTrue(matcher.find(), text);
        return matcher.group(1);
    }
}
