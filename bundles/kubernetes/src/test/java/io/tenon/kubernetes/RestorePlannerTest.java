package io.tenon.kubernetes;

import static io.tenon.kubernetes.FakeCluster.MARK;
import static io.tenon.kubernetes.FakeCluster.object;
import static io.tenon.kubernetes.FakeCluster.ownedBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.RefusedException;
import io.tenon.kubernetes.object.ObjectFacts;
import io.tenon.spi.history.RestorePlan;
import io.tenon.spi.history.RestorePlan.Candidate;
import io.tenon.spi.history.RestorePlan.Purpose;
import io.tenon.spi.history.RestorePlan.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RestorePlannerTest {
    private static final String CLAIM = object("PersistentVolumeClaim", "c", "", "'spec':{'volumeName':'v'}");
    private static final String SERVICE = object("Service", "s", "", "'spec':{'clusterIP':'10.0.0.7','ports':[{'nodePort':30080}]}");

    private final FakeCluster cluster = new FakeCluster();
    private final List<Candidate> candidates = new ArrayList<>();

    /** @param values newest first; they were written in the revisions 30, 20 and 10 */
    private void deleted(String path, String... values) {
        List<Version> versions = IntStream.range(0, values.length)
                .mapToObj(age -> new Version(30 - 10L * age, age == 0 ? Long.MAX_VALUE : 40 - 10L * age, () -> ByteString.copyFromUtf8(values[age]))).toList();
        candidates.add(new Candidate(FakeCluster.key(path), ObjectFacts.of(FakeCluster.key(path), versions.getFirst().value().get()).orElseThrow().kind(),
                versions));
    }

    private RestorePlan plan(Purpose purpose) {
        return new RestorePlanner(new RestorePlan.Task(purpose, Optional.empty(), 25, candidates), cluster).plan();
    }

    private RestorePlan undo() {
        return plan(Purpose.UNDO_DELETION);
    }

    private void namespaceExists() {
        cluster.put("namespaces/shop", object("Namespace", "n", "", ""));
    }

    /** A line for each stage, with a plus between the kinds of one transaction. */
    private static List<String> order(RestorePlan plan) {
        return plan.stages().stream().map(stage -> stage.units().stream().map(unit -> unit.stream().map(write -> write.item().kind())
                .collect(Collectors.joining("+"))).collect(Collectors.joining(" "))).toList();
    }

    private static String value(RestorePlan plan, String path) {
        return plan.stages().stream().flatMap(stage -> stage.units().stream()).flatMap(List::stream)
                .filter(write -> write.item().key().equals(FakeCluster.key(path))).findFirst().orElseThrow().value().get().toStringUtf8();
    }

    private static List<String> unwritten(RestorePlan plan) {
        return Stream.concat(plan.omitted().stream(), plan.kept().stream()).map(item -> item.outcome() + " " + item.kind() + ": " + item.reason()).toList();
    }

    private static String volume(String policy, String phase, String claimUid) {
        return object("PersistentVolume", "v", "", "'spec':{'persistentVolumeReclaimPolicy':'" + policy
                + "','claimRef':{'namespace':'shop','name':'data','uid':'"
                + claimUid + "'}},'status':{'phase':'" + phase + "'}");
    }

    @Test
    void deploymentSharesItsRevisionWithItsCurrentReplicaSet() {
        namespaceExists();
        deleted("deployments/shop/d", object("Deployment", "d", "", ""));
        for (String number : List.of("9", "10", "none")) {
            deleted("replicasets/shop/r" + number, object("ReplicaSet", "r" + number,
                    ownedBy("apps/v1", "Deployment", "d", "d") + ",'annotations':{'deployment.kubernetes.io/revision':'" + number + "'}", ""));
        }
        List<ByteString> keys = undo().stages().getFirst().units().getFirst().stream().map(write -> write.item().key()).toList();
        assertEquals(Stream.of("deployments/shop/d", "replicasets/shop/r10", "replicasets/shop/r9", "replicasets/shop/rnone").map(FakeCluster::key).toList(),
                keys);
        KubernetesInterpreter interpreter = new KubernetesInterpreter();
        assertTrue(interpreter.sharesRevision(keys.get(0), keys.get(1)));
        assertFalse(interpreter.sharesRevision(keys.get(1), keys.get(2)));
    }

    @Test
    void ownersAndContainersComeFirst() {
        deleted("pods/shop/p", object("Pod", "p", ownedBy("apps/v1", "ReplicaSet", "r", "r"), ""));
        deleted("replicasets/shop/r", object("ReplicaSet", "r", ownedBy("apps/v1", "Deployment", "d", "d"), ""));
        deleted("deployments/shop/d", object("Deployment", "d", ownedBy("example.com/v1", "Widget", "w", "w"), ""));
        deleted("example.com/widgets/shop/w", object("Widget", "w", "", ""));
        deleted("ipaddresses/10.0.0.7", object("IPAddress", "i", "", "'spec':{'parentRef':{'resource':'services','namespace':'shop','name':'web'}}"));
        deleted("services/specs/shop/web", SERVICE);
        deleted("persistentvolumes/v", volume("Delete", "Bound", "c"));
        deleted("persistentvolumeclaims/shop/data", CLAIM);
        deleted("secrets/shop/db", "k8s:enc:aescbc:v1:key:x");
        deleted("serviceaccounts/shop/default", object("ServiceAccount", "a", "", ""));
        deleted("namespaces/shop", object("Namespace", "n", "", ""));
        deleted("apiextensions.k8s.io/customresourcedefinitions/widgets.example.com", object("CustomResourceDefinition", "crd", "", ""));
        RestorePlan plan = plan(Purpose.RECREATE);
        assertEquals(List.of("Namespace+ServiceAccount CustomResourceDefinition", "PersistentVolumeClaim+PersistentVolume", "Widget+Deployment Service",
                "ReplicaSet IPAddress", "Secret"), order(plan));
        assertEquals(List.of("SKIP Pod: its controller creates a new one"), unwritten(plan));
    }

    @Test
    void onlyTheServiceOfTheApiServerMayFindItsAddressRecorded() {
        namespaceExists();
        cluster.put("namespaces/default", object("Namespace", "d", "", ""));
        deleted("services/specs/default/kubernetes", object("Service", "k", "", "'spec':{'clusterIP':'10.0.0.1'}"));
        deleted("services/specs/shop/web", SERVICE);
        assertEquals(List.of(Optional.empty(), Optional.of(FakeCluster.key("ipaddresses/10.0.0.7"))),
                plan(Purpose.RECREATE).stages().getFirst().units().stream().map(unit -> unit.getFirst().absentKey()).toList());
    }

    @Test
    void versionBeforeTheMarkIsPreferred() {
        namespaceExists();
        String clean = object("Secret", "a", "'finalizers':['one','two']", "");
        deleted("secrets/shop/a", object("Secret", "a", MARK + ",'finalizers':['two']", ""), clean);
        deleted("secrets/shop/b", object("Secret", "b", MARK + ",'finalizers':['two']", ""));
        assertEquals(clean, value(undo(), "secrets/shop/a"));
        assertEquals(object("Secret", "b", "'finalizers':['two']", ""), value(undo(), "secrets/shop/b"));
    }

    @Test
    void deletionUnderWayAtARangeDeletionContinues() {
        namespaceExists();
        deleted("secrets/shop/a", object("Secret", "a", MARK, ""));
        assertEquals(object("Secret", "a", MARK, ""), value(plan(Purpose.RECREATE), "secrets/shop/a"));
    }

    @Test
    void encryptedObjectsGoBackToTheMarkOfTheirNamespace() {
        deleted("namespaces/shop", "k8s:enc:kms:v2:conditions", "k8s:enc:kms:v2:marked", "k8s:enc:kms:v2:clean");
        deleted("secrets/shop/a", "k8s:enc:kms:v2:finalized", "k8s:enc:kms:v2:marked", "k8s:enc:kms:v2:clean");
        assertEquals("k8s:enc:kms:v2:clean", value(undo(), "namespaces/shop"));
        assertEquals("k8s:enc:kms:v2:clean", value(undo(), "secrets/shop/a"));
    }

    @Test
    void encryptedOwnerIsFoundByARestoredDefinition() {
        namespaceExists();
        deleted("configmaps/shop/a", object("ConfigMap", "a", ownedBy("example.org/v1", "Mouse", "grey", "m"), ""));
        deleted("example.org/mice/shop/grey", "k8s:enc:aescbc:v1:key:x");
        deleted("apiextensions.k8s.io/customresourcedefinitions/mice.example.org",
                object("CustomResourceDefinition", "crd", "", "'spec':{'group':'example.org','names':{'kind':'Mouse','plural':'mice'}}"));
        assertEquals(List.of("CustomResourceDefinition", "mice+ConfigMap"), order(plan(Purpose.RECREATE)));
    }

    @Test
    void terminatingNamespaceIsRefused() {
        cluster.put("namespaces/shop", object("Namespace", "n", MARK, ""));
        deleted("secrets/shop/a", object("Secret", "a", "", ""));
        assertTrue(assertThrows(RefusedException.class, this::undo).getMessage().contains("namespace shop is still terminating"));
    }

    @Test
    void newNamespaceKeepsItsUidAndGetsOldLabels() {
        cluster.put("namespaces/shop", object("Namespace", "new", "'labels':{'a':'new'}", ""));
        deleted("namespaces/shop", object("Namespace", "old", "'labels':{'a':'old','b':'old'}", ""));
        assertEquals(object("Namespace", "new", "'labels':{'a':'new','b':'old'}", ""), value(undo(), "namespaces/shop"));
    }

    @Test
    void dependentOfANewOwnerIsAConflict() {
        namespaceExists();
        cluster.put("deployments/shop/d", object("Deployment", "new", "", ""));
        deleted("replicasets/shop/r", object("ReplicaSet", "r", ownedBy("apps/v1", "Deployment", "d", "old"), ""));
        deleted("deployments/shop/d", object("Deployment", "old", "", ""));
        assertEquals(List.of("CONFLICT ReplicaSet: its owner Deployment d is not restored or is a new object, so the garbage collector would delete it",
                "SKIP Deployment: it was created again with the same spec"), unwritten(undo()));
    }

    @Test
    void objectWithoutItsNamespaceIsAConflict() {
        deleted("secrets/shop/a", object("Secret", "a", "", ""));
        assertEquals(List.of("CONFLICT Secret: its namespace shop does not exist; restore or create it first"), unwritten(undo()));
    }

    @Test
    void reusedAddressesAreConflicts() {
        namespaceExists();
        deleted("services/specs/shop/web", SERVICE);
        cluster.put("services/specs/keep/dup", SERVICE.replace("10.0.0.7", "10.0.0.8"));
        assertEquals(List.of("CONFLICT Service: its node port 30080 belongs to Service keep/dup now; delete that Service, or "
                + "apply the output of history --yaml without clusterIP, clusterIPs and nodePort"), unwritten(undo()));
        cluster.put("services/specs/keep/dup", SERVICE.replace("30080", "30081"));
        assertEquals(List.of("CONFLICT Service: its cluster IP 10.0.0.7 belongs to Service keep/dup now; delete that Service, or "
                + "apply the output of history --yaml without clusterIP, clusterIPs and nodePort"), unwritten(undo()));
    }

    @Test
    void reclaimedVolumeAndItsClaimAreConflicts() {
        namespaceExists();
        deleted("persistentvolumeclaims/shop/data", CLAIM);
        deleted("persistentvolumes/v", volume("Delete", "Released", "c"));
        assertEquals(List.of("CONFLICT PersistentVolumeClaim: Kubernetes has reclaimed the storage of its volume v",
                "CONFLICT PersistentVolume: Kubernetes has reclaimed its storage"), unwritten(undo()));
    }

    @Test
    void claimComesBackOnlyToItsOwnVolume() {
        namespaceExists();
        deleted("persistentvolumeclaims/shop/data", CLAIM);
        cluster.put("persistentvolumes/v", volume("Retain", "Released", "c"));
        assertEquals(List.of("PersistentVolume v will be bound again."), undo().notes());
        cluster.put("persistentvolumes/v", volume("Retain", "Bound", "other"));
        assertEquals(List.of("CONFLICT PersistentVolumeClaim: its volume v belongs to a newer claim now, shop/data"), unwritten(undo()));
    }

    @Test
    void volumeThatWouldLoseItsStorageIsAConflict() {
        deleted("persistentvolumes/v", volume("Delete", "Bound", "c"));
        assertEquals(List.of("CONFLICT PersistentVolume: its claim shop/data is not restored, so Kubernetes would delete its storage"),
                unwritten(plan(Purpose.RECREATE)));
    }

    @Test
    void rollbackReplacesContentButNotClaims() {
        namespaceExists();
        cluster.put("configmaps/shop/a", object("ConfigMap", "new", "", "'data':{'x':'bad'}"));
        cluster.put("persistentvolumeclaims/shop/data", CLAIM.replace("\"v\"", "\"w\""));
        deleted("configmaps/shop/a", object("ConfigMap", "old", "", "'data':{'x':'good'}"));
        deleted("persistentvolumeclaims/shop/data", CLAIM);
        RestorePlan plan = plan(Purpose.ROLL_BACK);
        assertEquals(object("ConfigMap", "new", "", "'data':{'x':'good'}"), value(plan, "configmaps/shop/a"));
        assertEquals(List.of("CONFLICT PersistentVolumeClaim: Kubernetes lets no update change its spec.volumeName; to delete and restore it could lose data"),
                unwritten(plan));
    }

    @Test
    void rollbackDoesNotMarkALiveObject() {
        deleted("namespaces/gone", object("Namespace", "g", MARK, ""));
        cluster.put("namespaces/shop", object("Namespace", "n", "", ""));
        deleted("namespaces/shop", object("Namespace", "n", MARK, ""));
        assertEquals(List.of("SKIP Namespace: it was being deleted at that time", "SKIP Namespace: it was being deleted at that time, and exists now"),
                unwritten(plan(Purpose.ROLL_BACK)));
    }

    @Test
    void volumeIsWrittenOnlyTogetherWithItsClaim() {
        namespaceExists();
        deleted("statefulsets/shop/db", object("StatefulSet", "s", "", ""));
        deleted("persistentvolumeclaims/shop/data", object("PersistentVolumeClaim", "c", ownedBy("apps/v1", "StatefulSet", "db", "s"),
                "'spec':{'volumeName':'v'}"));
        deleted("persistentvolumes/v", volume("Delete", "Bound", "c"));
        RestorePlan plan = plan(Purpose.RECREATE);
        assertEquals(List.of("StatefulSet+PersistentVolumeClaim+PersistentVolume"), order(plan));
        assertEquals(Optional.of(FakeCluster.key("persistentvolumeclaims/shop/data")), plan.stages().getFirst().units().getFirst().getLast().absentKey());
    }

    @Test
    void cyclesAndLongChainsOfOwnersEnd() {
        namespaceExists();
        int count = 5_000;
        for (int number = 0; number < count; number++) {
            String next = "c" + (number + 1) % count;
            deleted("configmaps/shop/c" + number, object("ConfigMap", "c" + number, ownedBy("v1", "ConfigMap", next, next), ""));
        }
        assertEquals(count, undo().stages().stream().flatMap(stage -> stage.units().stream()).mapToInt(List::size).sum());
    }
}
