package io.tenon.blackbox.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.TenonServer;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A span ends with the mark of a namespace, whose objects are deleted after it and after several compactions. */
@Tag("long")
class SpanUndoIT {
    private static final String OBJECTS = """
            {apiVersion: v1, kind: List, items: [
              {apiVersion: v1, kind: Namespace, metadata: {name: shop}},
              {apiVersion: v1, kind: ConfigMap, metadata: {name: guarded, namespace: shop, finalizers: [example.org/guard]}, data: {k: good}},
              {apiVersion: v1, kind: ConfigMap, metadata: {name: changed, namespace: shop}, data: {k: good}},
              {apiVersion: v1, kind: Service, metadata: {name: web, namespace: shop}, spec: {ports: [{port: 80}]}},
              {apiVersion: v1, kind: ConfigMap, metadata: {name: changed, namespace: default}, data: {k: good}},
              {apiVersion: v1, kind: ConfigMap, metadata: {name: unrelated, namespace: default}, data: {k: good}},
              {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: reader}},
              {apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: default}, spec: {selector: {matchLabels: {a: b}},
                template: {metadata: {labels: {a: b}}, spec: {containers: [{name: c, image: good}]}}}}]}
            """;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"the recycle bin", "the continuous backup"})
    @Timeout(600)
    void deletionThatBeganInTheSpanIsUndoneAsAWhole(String source) throws Exception {
        ControlPlane.assumePrograms();
        String[] flags = source.endsWith("bin") ? new String[0] : UndoCluster.backupFlags(folder);
        try (TenonServer tenon = TenonServer.start(folder.resolve("data"), flags); EtcdClient client = new EtcdClient(tenon);
                ControlPlane plane = new ControlPlane(folder.resolve("plane"), tenon.endpoint(), List.of())) {
            plane.startApiServer();
            plane.startControllers();
            plane.apply("---\n" + OBJECTS);
            plane.await("the controllers", "-n", "shop", "get", "serviceaccount/default", "configmap/kube-root-ca.crt");
            long first = revision(client) + 1;
            set(plane, "shop", "changed", "bad");
            set(plane, "default", "changed", "bad");
            plane.ok("set", "image", "deployment/web", "c=bad");
            plane.ok("delete", "clusterrole", "reader");
            plane.ok("delete", "namespace", "shop", "--wait=false");
            String undo = "undo --revisions " + first + "-" + revision(client);
            set(plane, "default", "unrelated", "later");
            plane.ok("-n", "shop", "wait", "--for=jsonpath={.metadata.deletionTimestamp}", "configmap/guarded", "--timeout=60s");
            plane.ok("-n", "shop", "patch", "configmap/guarded", "--type=merge", "-p", "{\"metadata\":{\"finalizers\":null}}");
            plane.ok("wait", "--for=delete", "namespace/shop", "--timeout=120s");
            client.compact(client.putOk("/other", EtcdClient.bytes("")));
            Await.value(source, () -> tenon.shell().run(undo).ok(), text -> text.contains("come from " + source) && !text.contains("INCOMPLETE"));

            assertTrue(tenon.shell().run(undo + " --namespace shop --namespace kube-public").ok().contains("matches the namespace kube-public."));
            assertEquals(1, tenon.shell().run(undo + " --namespace shop --namespace typo").exitCode());
            String answer = tenon.shell().run(undo + " --yes --wait 3s").ok();
            assertTrue(answer.contains("come from " + source), answer);
            assertEquals("good good example.org/guard", plane.ok("-n", "shop", "get", "configmap", "changed", "guarded", "-o",
                    "jsonpath={.items[*].data.k} {.items[*].metadata.finalizers[*]}"));
            assertEquals("good later", plane.ok("get", "configmap", "changed", "unrelated", "-o", "jsonpath={.items[*].data.k}"));
            assertEquals("good", plane.ok("get", "deployment", "web", "-o", "jsonpath={.spec.template.spec.containers[0].image}"));
            plane.ok("-n", "shop", "get", "clusterrole/reader", "service/web");
            assertOnlyTheBackupHasARotatedSecret(tenon, plane, source);
        }
    }

    private static void assertOnlyTheBackupHasARotatedSecret(TenonServer tenon, ControlPlane plane, String source) throws Exception {
        plane.ok("create", "secret", "generic", "login", "--from-literal=password=hunter2");
        try (EtcdClient client = new EtcdClient(tenon)) {
            long first = revision(client) + 1;
            plane.ok("patch", "secret", "login", "-p", "{\"stringData\":{\"password\":\"rotated\"}}");
            String undo = "undo --revisions " + first + "-" + revision(client) + " --kind Secret";
            client.compact(client.putOk("/other", EtcdClient.bytes("")));
            if (source.endsWith("bin")) {
                CommandResult refused = tenon.shell().run(undo + " --yes --wait 1s");
                assertTrue(refused.exitCode() == 1 && refused.output().contains("no replaced values of unencrypted Secrets")
                        && refused.output().contains("/registry/secrets/default/login"), refused::output);
            } else {
                Await.value(source, () -> tenon.shell().run(undo).output(), text -> text.contains("come from " + source));
                tenon.shell().run(undo + " --yes --wait 1s").ok();
            }
        }
        assertEquals(source.endsWith("bin") ? "rotated" : "hunter2", plane.ok("get", "secret", "login", "-o", "go-template={{base64decode .data.password}}"));
    }

    @Test
    @Timeout(600)
    void releaseIncludesWhatWentWithItsObjects() throws Exception {
        ControlPlane.assumePrograms();
        try (TenonServer tenon = TenonServer.start(folder.resolve("data")); EtcdClient client = new EtcdClient(tenon);
                ControlPlane plane = new ControlPlane(folder.resolve("plane"), tenon.endpoint(), List.of())) {
            plane.startApiServer();
            plane.apply("""
                    ---
                    {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: things.example.com,
                      annotations: {meta.helm.sh/release-name: things, meta.helm.sh/release-namespace: default}},
                     spec: {group: example.com, scope: Cluster, names: {kind: Thing, plural: things},
                      versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}
                    """);
            plane.await("the custom kind", "get", "things");
            plane.apply("---\n{apiVersion: example.com/v1, kind: Thing, metadata: {name: mine}}");
            long first = revision(client) + 1;
            plane.ok("delete", "crd", "things.example.com");
            plane.ok("create", "job", "hook", "--image=migration");
            String answer = tenon.shell().run("undo --revisions " + first + "-now --release things --yes --wait 1s").ok();
            assertTrue(answer.contains("/registry/jobs/default/hook"), answer);
            plane.await("the object", "get", "thing", "mine");
        }
    }

    private static long revision(EtcdClient client) throws Exception {
        return client.get("/other").getHeader().getRevision();
    }

    private static void set(ControlPlane plane, String namespace, String name, String value) {
        plane.ok("-n", namespace, "patch", "configmap", name, "-p", "{\"data\":{\"k\":\"" + value + "\"}}");
    }
}
