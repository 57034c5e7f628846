package io.tenon.kubernetes;

import static io.tenon.kubernetes.FakeCluster.key;
import static io.tenon.kubernetes.FakeCluster.object;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.tenon.api.history.RestoreItem;
import io.tenon.spi.history.KeyInterpreter.Retention;
import io.tenon.spi.history.RestorePlan;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RetentionsTest {
    private static final String OWNED = FakeCluster.ownedBy("apps/v1", "ReplicaSet", "web", "u0");
    private static final String ENCRYPTED = "k8s:enc:aescbc:v1:key:abc";

    private final FakeCluster cluster = new FakeCluster();
    private final KubernetesInterpreter interpreter = new KubernetesInterpreter();

    /** Also checks that no plan would write an expendable object. */
    private Retention of(String path, String value) {
        cluster.put("namespaces/a", object("Namespace", "a", "", ""));
        cluster.put("replicasets/a/web", object("ReplicaSet", "u0", "", ""));
        cluster.put(path, value);
        KeyValue stored = cluster.get(key(path)).orElseThrow();
        cluster.remove(path);
        Retention retention = interpreter.retention(stored);
        if (retention == Retention.EXPENDABLE) {
            var candidate = new RestorePlan.Candidate(stored.getKey(), interpreter.kind(stored).orElseThrow(),
                    List.of(new RestorePlan.Version(stored.getModRevision(), Long.MAX_VALUE, stored::getValue)));
            RestorePlan plan = interpreter.plan(new RestorePlan.Task(RestorePlan.Purpose.UNDO_DELETION, Optional.empty(), 0, List.of(candidate)), cluster);
            assertEquals(List.of(stored.getKey()), plan.omitted().stream().map(RestoreItem::key).toList());
        }
        return retention;
    }

    @Test
    void objectsThatNoPlanWritesAreExpendable() {
        assertEquals(Retention.EXPENDABLE, of("pods/a/web", object("Pod", "u1", OWNED, "")));
        assertEquals(Retention.EXPENDABLE, of("pods/a/web", ENCRYPTED));
        assertEquals(Retention.EXPENDABLE, of("endpointslices/a/web", object("EndpointSlice", "u1", OWNED, "")));
        assertEquals(Retention.EXPENDABLE, of("events/a/web", object("Event", "u1", "", "")));
        assertEquals(Retention.EXPENDABLE, of("leases/a/web", ENCRYPTED));
    }

    @Test
    void objectsThatUsersWriteKeepEachSpec() {
        assertEquals(Retention.EACH_SPEC, of("pods/a/bare", object("Pod", "u1", "", "")));
        assertEquals(Retention.EACH_SPEC, of("endpointslices/a/manual", ENCRYPTED));
        assertEquals(Retention.EACH_SPEC, of("services/endpoints/a/manual", object("Endpoints", "u1", "", "")));
        assertEquals(Retention.EACH_SPEC, of("replicasets/a/web", object("ReplicaSet", "u1", OWNED, "")));
        assertEquals(Retention.EACH_SPEC, of("pods/a/broken", "{\"apiVersion\":"));
    }

    @Test
    void endpointsOfTheControllerKeepOnlyTheirLastValue() {
        assertEquals(Retention.LAST_VALUE,
                of("services/endpoints/a/web", object("Endpoints", "u1", "'labels':{'endpoints.kubernetes.io/managed-by':'endpoint-controller'}", "")));
    }

    private boolean isPlainSecret(String path, String value) {
        cluster.put(path, value);
        return interpreter.isPlainSecret(cluster.get(key(path)).orElseThrow());
    }

    @Test
    void onlyUnencryptedSecretsBesideHelmsRecordsArePlain() {
        String secret = object("Secret", "u1", "", "");
        assertEquals(List.of(true, false, false, false), List.of(isPlainSecret("secrets/a/db", secret), isPlainSecret("secrets/a/db", ENCRYPTED),
                isPlainSecret("secrets/a/sh.helm.release.v1.web.v1", secret), isPlainSecret("configmaps/a/db", object("ConfigMap", "u1", "", ""))));
    }

    @Test
    void compactionFollowsAllButEventsAndLeases() {
        Comparator<ByteString> order = ByteString.unsignedLexicographicalComparator();
        List<String> followed = Stream.of("configmaps/a/b", "events/a/b", "example.com/widgets/b", "leases/a/b", "masterleases/b", "minions/b",
                "peerserverleases/b", "pods/a/b").filter(path -> interpreter.followed(cluster).stream()
                .anyMatch(range -> order.compare(range.from(), key(path)) <= 0 && order.compare(key(path), range.to()) < 0)).toList();
        assertEquals(List.of("configmaps/a/b", "example.com/widgets/b", "minions/b", "pods/a/b"), followed);
    }
}
