package io.tenon.kubernetes.object;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.spi.history.KeyInterpreter.Change;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ObjectUpdateTest {
    private static final ObjectKey DEPLOYMENT = new ObjectKey("deployments", "shop", "web");
    private static final ObjectKey WIDGET = new ObjectKey("example.com/widgets", "shop", "w");

    private static ByteString field(int number, String text) {
        return WireFields.encode(number, ByteString.copyFromUtf8(text));
    }

    private static ByteString message(int number, ByteString... fields) {
        return WireFields.encode(number, ByteString.copyFrom(List.of(fields)));
    }

    private static ByteString stored(String apiVersion, String kind, ByteString... fields) {
        return ByteString.copyFrom(List.of(ProtobufObject.MAGIC, message(1, field(1, apiVersion), field(2, kind)), message(2, fields)));
    }

    /** All that users write is made of {@code spec}, and all that Kubernetes maintains of {@code state}. */
    private static ByteString deployment(String spec, String state, long generation) {
        return stored("apps/v1", "Deployment",
                message(1, field(1, "web"), field(5, state), WireFields.encodeNumber(7, generation), message(11, field(1, "app"), field(2, spec)),
                        message(12, field(1, "deployment.kubernetes.io/revision"), field(2, state)), message(12, field(1, "note-" + spec), field(2, "x")),
                        field(14, state), message(17, field(1, spec), field(8, "")), message(17, field(1, state), field(8, "status"))),
                message(2, WireFields.encodeNumber(1, spec.length()), field(99, spec)), message(3, field(99, state)));
    }

    private static ByteString json(String metadata, String rest) {
        return ByteString.copyFromUtf8(("{'apiVersion':'v1','kind':'K','metadata':{" + metadata + "}," + rest + "}\n").replace('\'', '"'));
    }

    private static ByteString widget(String spec, String state, long generation) {
        return json("'generation':%d,'labels':{'a':'%s'},'managedFields':[{'manager':'%s'},{'manager':'%s','subresource':'status'}],'uid':'%s'"
                .formatted(generation, spec, spec, state, state), "'spec':{'x':1.50,'y':'\\u003c" + spec + "'},'status':{'seen':'" + state + "'}");
    }

    private static ObjectUpdate update(String resource, ByteString wanted, ByteString present) {
        return ObjectUpdate.of(new ObjectKey(resource, "shop", "a"), wanted, present, List.of()).orElseThrow();
    }

    private static String obstacle(String resource, String wanted, String present) {
        return update(resource, json("", wanted), json("", present)).obstacle().map(ObjectUpdate.Obstacle::reason).orElse("");
    }

    private static void assertJson(ByteString expected, ByteString actual) {
        assertEquals(JsonSpans.parse(expected), JsonSpans.parse(actual));
    }

    @Test
    void updateKeepsThePresentStateAndRaisesTheGeneration() {
        assertEquals(deployment("good", "now", 128), update("deployments", deployment("good", "then", 1), deployment("bad", "now", 127)).value());
        assertEquals(widget("good", "now", 3), update(WIDGET.resource(), widget("good", "then", 1), widget("bad", "now", 2)).value());
    }

    @Test
    void changesOfTheSpecDifferFromThoseOfTheStatus() {
        assertEquals(Change.NONE, ObjectUpdate.change(DEPLOYMENT, deployment("a", "a", 1), deployment("a", "a", 1)));
        assertEquals(Change.STATUS, ObjectUpdate.change(DEPLOYMENT, deployment("a", "a", 1), deployment("a", "b", 2)));
        assertEquals(Change.SPEC, ObjectUpdate.change(DEPLOYMENT, deployment("a", "a", 1), deployment("b", "a", 1)));
        assertEquals(Change.STATUS, ObjectUpdate.change(WIDGET, json("", "'spec':1"), json("'finalizers':['a']", "'spec':1,'status':{}")));
        assertEquals(Change.SPEC, ObjectUpdate.change(WIDGET, json("", "'spec':9007199254740992"), json("", "'spec':9007199254740993")));
        assertEquals(Change.UNKNOWN, ObjectUpdate.change(WIDGET, ByteString.copyFromUtf8("k8s:enc:kms:v2:a"), widget("a", "a", 1)));
    }

    @Test
    void thirdFieldIsTheStatusOnlyIfTheSchemaSaysSo() {
        ByteString metadata = message(1, field(1, "a"));
        assertEquals(Change.SPEC, ObjectUpdate.change(new ObjectKey("secrets", "shop", "a"), stored("v1", "Secret", metadata, field(3, "a")),
                stored("v1", "Secret", metadata, field(3, "b"))));
        assertEquals(Change.UNKNOWN, ObjectUpdate.change(WIDGET, stored("v9", "New", metadata, field(3, "a")), stored("v9", "New", metadata, field(3, "b"))));
    }

    @Test
    void changeOfLabelsAloneKeepsTheGeneration() {
        assertJson(json("'generation':4,'labels':{'a':'b'}", "'spec':1"),
                update(WIDGET.resource(), json("'generation':1,'labels':{'a':'b'}", "'spec':1"), json("'generation':4", "'spec':1")).value());
    }

    @Test
    void templateOfADaemonSetGetsANewNumber() {
        String number = "'annotations':{'deprecated.daemonset.template.generation':'%d'}";
        assertJson(json(number.formatted(3), "'spec':{'template':1}"),
                update("daemonsets", json(number.formatted(1), "'spec':{'template':1}"), json(number.formatted(2), "'spec':{'template':2}")).value());
    }

    @Test
    void nodeGetsItsTaintsAndKeepsThoseOfKubernetes() {
        assertJson(json("", "'spec':{'podCIDR':'new','taints':[{'key':'gpu'},{'key':'node.kubernetes.io/not-ready'}]}"), update("minions",
                json("", "'spec':{'podCIDR':'old','taints':[{'key':'node.kubernetes.io/unreachable'},{'key':'gpu'}]}"),
                json("", "'spec':{'podCIDR':'new','taints':[{'key':'node.kubernetes.io/not-ready'}]}")).value());
    }

    @Test
    void taintOutOfServiceIsTheChangeOfAUser() {
        assertJson(json("", "'spec':{}"),
                update("minions", json("", "'spec':{}"), json("", "'spec':{'taints':[{'key':'node.kubernetes.io/out-of-service'}]}")).value());
    }

    @Test
    void timeIsSetInProtobuf() {
        Instant time = Instant.parse("2026-01-01T10:00:00Z");
        ByteString cronJob = stored("batch/v1", "CronJob", message(1, field(1, "c")));
        assertEquals(time.toString(), Fields.of(ObjectUpdate.withTime(cronJob, "status.lastScheduleTime", time)).text("status.lastScheduleTime"));
    }

    @Test
    void immutableFieldsAreObstacles() {
        assertTrue(obstacle("deployments", "'spec':{'selector':1}", "'spec':{'selector':2}").contains("its spec.selector"));
        assertTrue(obstacle("statefulsets", "'spec':{'serviceName':1}", "'spec':{}").contains("its spec.serviceName"));
        assertTrue(obstacle("configmaps", "'data':1", "'data':2,'immutable':true").contains("its data"));
        assertTrue(obstacle(ObjectKey.SERVICES, "'spec':{'clusterIP':'None'}", "'spec':{'clusterIP':'10.0.0.1'}").contains("its spec.clusterIP"));
        assertTrue(obstacle(ObjectKey.SERVICES, "'spec':{'clusterIPs':['a','b']}", "'spec':{'clusterIPs':['a','c']}").contains("its spec.clusterIPs"));
        assertEquals("", obstacle(ObjectKey.SERVICES, "'spec':{'clusterIPs':['a','b']}", "'spec':{'clusterIPs':['a']}"));
        assertTrue(obstacle(ObjectKey.CLAIMS, "'spec':{'volumeName':'a'}", "'spec':{'volumeName':'b'}").contains("could lose data"));
        assertTrue(obstacle(ObjectKey.VOLUMES, "'spec':{'persistentVolumeReclaimPolicy':'Delete'}", "'spec':{'persistentVolumeReclaimPolicy':'Retain'}")
                .contains("could delete its storage"));
        assertEquals("", obstacle("statefulsets", "'spec':{'replicas':1}", "'spec':{'replicas':2}"));
        assertEquals("", obstacle(ObjectKey.PODS, "'spec':{'containers':[{'image':'a'}]}", "'spec':{'containers':[{'image':'b'}],'nodeName':'n'}"));
    }

    @Test
    void damagedValuesMakeNoMethodFail() {
        Random random = new Random(1);
        int updates = 0;
        for (int round = 0; round < 6_000; round++) {
            ByteString whole = round % 2 == 0 ? deployment("a", "a", 1) : widget("a", "a", 1);
            byte[] damaged = (round % 2 == 0 ? deployment("bb", "b", 2) : widget("b", "b", 2)).toByteArray();
            damaged[random.nextInt(damaged.length)] = (byte) (random.nextBoolean() ? random.nextInt() : "{}[]\",: ".charAt(random.nextInt(8)));
            Optional<ObjectUpdate> update = random.nextBoolean() ? ObjectUpdate.of(DEPLOYMENT, whole, ByteString.copyFrom(damaged), List.of())
                    : ObjectUpdate.of(DEPLOYMENT, ByteString.copyFrom(damaged), whole, List.of());
            if (update.filter(one -> one.obstacle().isEmpty()).isPresent()) {
                assertTrue(StoredObject.of(update.get().value()).isPresent());
                updates++;
            }
        }
        assertTrue(updates > 100, "updates " + updates);
    }
}
