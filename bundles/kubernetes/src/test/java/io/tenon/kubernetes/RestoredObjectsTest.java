package io.tenon.kubernetes;

import static io.tenon.kubernetes.FakeCluster.object;
import static io.tenon.kubernetes.FakeCluster.ownedBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.spi.history.RestorePlan;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What the interpreter tells about writing objects, and about their state afterwards. */
class RestoredObjectsTest {
    private final KubernetesInterpreter interpreter = new KubernetesInterpreter();

    private static KeyValue stored(String path, String value) {
        return KeyValue.newBuilder().setKey(FakeCluster.key(path)).setValue(ByteString.copyFromUtf8(value)).build();
    }

    private Optional<String> lost(String path, String written, String present) {
        return interpreter.lostChange(stored(path, written), stored(path, present));
    }

    private static String scaled(String kind, String metadata, int wanted, int ready) {
        return object(kind, "u", metadata, "'spec':{'replicas':" + wanted + "},'status':{'replicas':" + ready + "}");
    }

    private static String address(String uid, String service) {
        return object("IPAddress", uid, "", "'spec':{'parentRef':{'resource':'services','namespace':'shop','name':'" + service + "'}}");
    }

    private static RestorePlan.Candidate candidate(String path, String kind, String value) {
        return new RestorePlan.Candidate(FakeCluster.key(path), kind, List.of(new RestorePlan.Version(5, Long.MAX_VALUE, stored(path, value)::getValue)));
    }

    private static String json(String apiVersion, String metadata) {
        return "{'kind':'Thing','apiVersion':'%s','metadata':{'name':'a'%s}}".formatted(apiVersion, metadata).replace('\'', '"');
    }

    @Test
    void jsonOfCalicoAndManifestsAreNoValuesOfKubernetes() {
        String uid = ",'uid':'u'";
        for (String value : List.of("k8s\0x", "k8s:enc:kms:v2:name:x", json("example.com/v1", uid + ",'generation':1"), json("v1", uid),
                json("rbac.authorization.k8s.io/v1", uid))) {
            assertTrue(interpreter.isOwnValue(ByteString.copyFromUtf8(value)), value);
        }
        for (String value : List.of(json("projectcalico.org/v3", uid), json("apps/v1", ""), "text", "{\"broken")) {
            assertFalse(interpreter.isOwnValue(ByteString.copyFromUtf8(value)), value);
        }
    }

    @Test
    void objectsBelowAnyPrefixNeedTheirOwnRevision() {
        KeyValue.Builder other = KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("/second-cluster/widgets/shop/w"));
        for (String value : List.of("k8s\0x", "k8s:enc:kms:v2:name:x", object("Widget", "w", "", ""))) {
            assertTrue(interpreter.needsOwnRevision(other.setValue(ByteString.copyFromUtf8(value)).build()), value);
        }
        for (String value : List.of("", "text", "{\"kind\":1}", "{\"broken")) {
            assertFalse(interpreter.needsOwnRevision(other.setValue(ByteString.copyFromUtf8(value)).build()), value);
        }
    }

    @Test
    void changedSpecIsLostAndChangedStatusIsNot() {
        assertTrue(lost("deployments/shop/d", scaled("Deployment", "", 3, 0), scaled("Deployment", "", 0, 0)).isPresent());
        assertEquals(Optional.empty(), lost("deployments/shop/d", scaled("Deployment", "", 3, 0), scaled("Deployment", "", 3, 3)));
    }

    @Test
    void autoscalerMayScaleARestoredWorkload() {
        String written = scaled("Deployment", "", 3, 0);
        String manager = "'managedFields':[{'manager':'kube-controller-manager','subresource':'scale'}]";
        assertEquals(Optional.empty(), lost("deployments/shop/d", written, scaled("Deployment", manager, 5, 0)));
        assertTrue(lost("deployments/shop/d", written, scaled("Deployment", manager + ",'labels':{'a':'b'}", 5, 0)).isPresent());
        assertTrue(lost("deployments/shop/d", written, scaled("Deployment", manager.replace("kube-controller-manager", "kubectl"), 5, 0)).isPresent());
    }

    @Test
    void controllerMayScaleItsReplicaSet() {
        String owner = ownedBy("apps/v1", "Deployment", "d", "d");
        assertEquals(Optional.empty(), lost("replicasets/shop/r", scaled("ReplicaSet", owner, 3, 0), scaled("ReplicaSet", owner, 0, 0)));
        assertTrue(lost("replicasets/shop/r", scaled("ReplicaSet", "", 3, 0), scaled("ReplicaSet", "", 0, 0)).isPresent());
    }

    @Test
    void rewrittenEncryptedSecretIsLost() {
        assertTrue(lost("secrets/shop/s", "k8s:enc:aescbc:v1:key:x", "k8s:enc:aescbc:v1:key:y").isPresent());
        assertEquals(Optional.empty(), lost("deployments/shop/d", "k8s:enc:aescbc:v1:key:x", "k8s:enc:aescbc:v1:key:y"));
    }

    @Test
    void addressMayBeCreatedAgainOnlyForItsService() {
        assertEquals(Optional.empty(), lost("ipaddresses/10.0.0.7", address("old", "web"), address("new", "web")));
        assertEquals(Optional.of("the address of Service shop/web is recorded for Service shop/other"),
                lost("ipaddresses/10.0.0.7", address("old", "web"), address("new", "other")));
    }

    @Test
    void volumeFollowsItsOwnedClaim() {
        FakeCluster cluster = new FakeCluster();
        cluster.put("namespaces/shop", object("Namespace", "n", "", ""));
        List<RestorePlan.Candidate> deleted = List.of(candidate("persistentvolumes/v", "PersistentVolume", object("PersistentVolume", "v", "",
                        "'spec':{'persistentVolumeReclaimPolicy':'Retain','claimRef':{'namespace':'shop','name':'data','uid':'c'}}")),
                candidate("persistentvolumeclaims/shop/data", "PersistentVolumeClaim",
                        object("PersistentVolumeClaim", "c", ownedBy("apps/v1", "StatefulSet", "db", "s"), "'spec':{'volumeName':'v'}")),
                candidate("statefulsets/shop/db", "StatefulSet", object("StatefulSet", "s", "", "")));
        RestorePlan plan = interpreter.plan(new RestorePlan.Task(RestorePlan.Purpose.RECREATE, Optional.empty(), 0, deleted), cluster);
        assertEquals(List.of("StatefulSet", "PersistentVolumeClaim", "PersistentVolume"),
                plan.stages().getFirst().units().getFirst().stream().map(write -> write.item().kind()).toList());
    }
}
