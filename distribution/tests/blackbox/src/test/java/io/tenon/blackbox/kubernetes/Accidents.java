package io.tenon.blackbox.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.TenonServer;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Fills a cluster, deletes its objects as operators do by mistake, and checks what comes back. */
final class Accidents {
    private static final String NAMESPACED = "deployments,replicasets,services,configmaps,secrets,serviceaccounts,pvc,widgets,mice";
    /** They need several transactions, and their keys come before that of their owner. */
    private static final int OWNED = 60;
    private static final int PARTS = 10;

    /** How long a restore watches whether controllers delete its objects again. Each accident gets the full time in one test. */
    enum Watch {
        /** The default, within which the garbage collector learns of restored kinds. */
        FULL("", 30),
        SHORT(" --wait 3", 3);

        private final String option;
        private final int seconds;

        Watch(String option, int seconds) {
            this.option = option;
            this.seconds = seconds;
        }
    }

    private final ControlPlane plane;
    private final TenonServer tenon;
    private final Map<String, JsonObject> before;

    /** Starts the control plane and fills it. */
    Accidents(ControlPlane plane, TenonServer tenon) throws IOException {
        this.plane = plane;
        this.tenon = tenon;
        plane.startApiServer();
        plane.apply(resource("definitions.yaml"));
        plane.await("the custom kinds", "get", "widgets,mice");
        plane.startControllers();
        plane.apply(resource("objects.yaml"));
        plane.apply(IntStream.range(0, OWNED).mapToObj(number -> owned("shop", "owned-" + number, "example.com/v1 Widget guarded"))
                .collect(Collectors.joining()).replace("UID", plane.ok("-n", "shop", "get", "widget", "guarded", "-o", "jsonpath={.metadata.uid}")));
        plane.apply(owned("office", "cheese", "example.org/v1 Mouse grey")
                .replace("UID", plane.ok("-n", "office", "get", "mouse", "grey", "-o", "jsonpath={.metadata.uid}")));
        awaitPods();
        plane.await("the default account", "-n", "shop", "get", "serviceaccount", "default");
        plane.ok("-n", "shop", "patch", "serviceaccount", "default", "-p",
                "{\"metadata\":{\"labels\":{\"team\":\"shop\"},\"annotations\":{\"role\":\"r\"}},\"imagePullSecrets\":[{\"name\":\"registry\"}]}");
        before = Await.value("a bound claim", this::inventory, all -> all.get("PersistentVolumeClaim shop/data").toString().contains("\"Bound\"")
                && all.get("PersistentVolume shop-data").toString().contains("\"Bound\"")
                && all.keySet().containsAll(List.of("ConfigMap shop/kube-root-ca.crt", "ConfigMap office/kube-root-ca.crt")));
    }

    private static String resource(String name) throws IOException {
        try (InputStream in = Accidents.class.getResourceAsStream("/kubernetes/" + name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** @param owner its API version, kind and name */
    private static String owned(String namespace, String name, String owner) {
        List<String> words = List.of(owner.split(" ", -1));
        return """
                ---
                {apiVersion: v1, kind: ConfigMap, data: {x: "%s"}, metadata: {name: %s, namespace: %s,
                  ownerReferences: [{apiVersion: %s, kind: %s, name: %s, uid: "UID"}]}}
                """.formatted("0".repeat(20_000), name, namespace, words.get(0), words.get(1), words.get(2));
    }

    private void awaitPods() {
        Await.value("three pods", () -> plane.objects("pods", "-A").keySet(), pods -> pods.size() == 3);
    }

    private Map<String, JsonObject> inventory() {
        Map<String, JsonObject> all = new TreeMap<>(plane.objects("namespaces,crds,pv", "-l", "test=yes"));
        all.putAll(plane.objects(NAMESPACED, "-A"));
        all.keySet().removeIf(name -> name.contains("/") && !name.contains(" shop/") && !name.contains(" office/"));
        return all;
    }

    /** Compares uids, finalizers and content with those of the start. */
    void assertAllAreBack() {
        plane.await("the custom kinds", "get", "widgets,mice");
        Map<String, JsonObject> now = Await.value("a bound claim", this::inventory, all -> Stream.of("PersistentVolumeClaim shop/data",
                "PersistentVolume shop-data").allMatch(name -> String.valueOf(all.get(name)).contains("\"Bound\"")));
        assertSameObjects(before, now);
        awaitPods();
        String ip = now.get("Service shop/web").getAsJsonObject("spec").get("clusterIP").getAsString();
        for (String address : List.of("clusterip dup --tcp=80 --clusterip=" + ip, "nodeport dup --tcp=80 --node-port=30080")) {
            CommandResult duplicate = plane.kubectl("", List.of(("-n office create service " + address).split(" ", -1)));
            assertTrue(duplicate.output().contains("already allocated"), duplicate::output);
        }
    }

    /** Controllers create two objects as soon as they see a namespace, and may be faster than the restore. Those have a new uid and creation time. */
    private static void assertSameObjects(Map<String, JsonObject> expected, Map<String, JsonObject> found) {
        assertEquals(expected.keySet(), found.keySet());
        expected.forEach((name, object) -> {
            if (name.matches("ServiceAccount .*/default|ConfigMap .*/kube-root-ca.crt")) {
                List.of("uid", "creationTimestamp")
                        .forEach(field -> found.get(name).getAsJsonObject("metadata").add(field, object.getAsJsonObject("metadata").get(field)));
            }
            assertEquals(object, found.get(name), name);
        });
    }

    CommandResult shell(String command) {
        return tenon.shell().run(command);
    }

    private List<JsonObject> deleted() {
        return JsonParser.parseString(shell("deleted --all --json").ok()).getAsJsonObject().getAsJsonArray("deleted").asList().stream()
                .map(JsonElement::getAsJsonObject).toList();
    }

    /** The number of the only deletion that passes a test, as soon as there is one. */
    long number(Predicate<JsonObject> wanted) {
        List<JsonObject> found = Await.value("a recorded deletion", () -> {
            TimeUnit.MILLISECONDS.sleep(500);
            return deleted();
        }, all -> all.stream().anyMatch(wanted)).stream().filter(wanted).toList();
        assertEquals(1, found.size(), found::toString);
        return found.getFirst().get("number").getAsLong();
    }

    long number(String title) {
        return number(deletion -> deletion.get("what").toString().equals('"' + title + '"'));
    }

    /** Waits until the keyspace has lost all versions of the present state. */
    private void awaitCompaction() {
        long revision = JsonParser.parseString(shell("storage --json").ok()).getAsJsonObject().get("revision").getAsLong();
        Await.until("a compaction", () -> {
            TimeUnit.SECONDS.sleep(1);
            JsonElement compacted = JsonParser.parseString(shell("storage --json").ok()).getAsJsonObject().get("compactRevision");
            return !compacted.isJsonNull() && compacted.getAsLong() > revision;
        });
    }

    /** Three actions overlap, and compactions come between the marks and the deletions. */
    void deleteAndRestoreByKubectl(Watch watch) {
        String manifest = shell("history /registry/deployments/office/mail --yaml").ok();
        plane.ok("delete", "namespace", "shop", "--wait=false");
        plane.ok("delete", "crd", "mice.example.org");
        plane.ok("-n", "office", "delete", "deployment", "mail");
        plane.ok("-n", "shop", "wait", "--for=jsonpath={.metadata.deletionTimestamp}", "widget/guarded", "secret/guarded", "--timeout=60s");
        CommandResult early = shell("undelete " + number("namespace shop") + " --yes");
        assertTrue(early.exitCode() == 1 && early.output().contains("namespace shop is still terminating"), early::output);
        awaitCompaction();
        plane.ok("-n", "shop", "patch", "widget/guarded", "secret/guarded", "--type=merge", "-p", "{\"metadata\":{\"finalizers\":null}}");
        plane.ok("wait", "--for=delete", "namespace/shop", "--timeout=120s");
        awaitCompaction();

        List<String> titles = deleted().stream().filter(one -> !one.get("what").isJsonNull()).map(one -> one.get("what").getAsString()).sorted().toList();
        assertEquals(List.of("CRD mice.example.org", "Deployment office/mail", "namespace shop"), titles);
        assertEquals(manifest, shell("history /registry/deployments/office/mail --yaml").ok());
        assertManifestsAreAccepted();
        String preview = shell("undelete " + number("namespace shop")).ok();
        assertTrue(preview.contains("PersistentVolume shop-data will be bound again") && preview.contains("2 Pods"), preview);
        String list = shell("undelete " + number("namespace shop") + " --list").ok();
        assertFalse(list.contains("mark of deletion is removed"), list);
        assertFalse(tenon.log().contains("could not be recorded"), tenon::log);
        shell("undelete " + number("CRD mice.example.org") + " --yes --no-wait").ok();
        shell("undelete " + number("Deployment office/mail") + " --yes --no-wait").ok();
        undeleteAndWatch(number("namespace shop"), watch);
    }

    private void undeleteAndWatch(long number, Watch watch) {
        String answer = shell("undelete " + number + " --yes" + watch.option).ok();
        assertTrue(answer.endsWith(" " + watch.seconds + " s later all of them are still there"), answer);
        assertAllAreBack();
    }

    private void assertManifestsAreAccepted() {
        for (String key : List.of("deployments/office/mail", "apiextensions.k8s.io/customresourcedefinitions/mice.example.org")) {
            plane.kubectl(shell("history /registry/" + key + " --yaml").ok(), List.of("apply", "--dry-run=server", "--validate=strict", "-f", "-")).ok();
        }
        String settings = shell("history /registry/configmaps/shop/settings --yaml").ok().replace("namespace: shop", "namespace: office");
        String created = plane.kubectl(settings, List.of("apply", "--dry-run=server", "-o", "json", "-f", "-")).ok();
        assertEquals(before.get("ConfigMap shop/settings").get("data"), JsonParser.parseString(created).getAsJsonObject().get("data"));
    }

    /** Every key goes in one request, past kube-apiserver. */
    void deleteAndRestoreAllKeys(String endpoint, Watch watch) {
        Etcdctl.ok(endpoint, "del", "--prefix", "/registry/");
        awaitCompaction();
        undeleteAndWatch(number(deletion -> deletion.get("request").getAsString().equals("range")), watch);
    }

    /** Returns how long the restore of a namespace with so many objects takes, without the watch. */
    Duration deleteAndRestoreMany(int count) {
        plane.ok("create", "namespace", "many");
        // Each kubectl limits its rate, and its output for one part fits into a pipe.
        try (ExecutorService threads = Executors.newFixedThreadPool(PARTS)) {
            IntStream.range(0, PARTS).mapToObj(part -> CompletableFuture.runAsync(() -> createConfigMaps(part, count / PARTS), threads)).toList()
                    .forEach(CompletableFuture::join);
        }
        Map<String, JsonObject> created = plane.objects("-n", "many", "configmaps");
        plane.ok("delete", "namespace", "many", "--timeout=400s");
        awaitCompaction();
        JsonObject answer = JsonParser.parseString(shell("undelete " + number("namespace many") + " --yes --json").ok()).getAsJsonObject();
        assertSameObjects(created, plane.objects("-n", "many", "configmaps"));
        return Duration.ofMillis(answer.get("tookMillis").getAsLong());
    }

    private void createConfigMaps(int part, int count) {
        String yaml = IntStream.range(0, count).mapToObj(number -> "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: c" + part + "-" + number
                + "}, data: {x: " + "a".repeat(2_000) + "}}\n").collect(Collectors.joining());
        plane.kubectl(yaml, List.of("-n", "many", "create", "--validate=false", "-f", "-")).ok();
    }

    /** A bad change and a deletion are undone from a snapshot, in one namespace alone. */
    void rollBack(String snapshot) {
        plane.ok("-n", "shop", "patch", "configmap", "settings", "-p", "{\"data\":{\"mode\":\"broken\"}}");
        plane.ok("-n", "shop", "delete", "secret/db", "service/web");
        plane.ok("-n", "office", "create", "configmap", "later");
        String changes = Await.value("the change", () -> shell("history /registry/configmaps/shop/settings --diff").ok(), text -> text.contains("broken"));
        assertTrue(changes.contains("+   mode: broken"), changes);
        String preview = shell("restore /registry/*/shop/ --from " + snapshot).ok();
        assertTrue(preview.matches("(?s).*overwrite +ConfigMap +/registry/configmaps/shop/settings.*") && !preview.contains("office"), preview);
        shell("restore --namespace shop --from " + snapshot + " --yes --wait 2").ok();
        plane.ok("-n", "office", "delete", "configmap", "later");
        assertAllAreBack();
    }
}
