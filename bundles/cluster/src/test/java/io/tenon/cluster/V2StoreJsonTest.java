package io.tenon.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.JsonFields;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The snapshot of a cluster of three as etcd 3.5.30 wrote it; only the order of its entries and counts of reads differ. */
class V2StoreJsonTest {
    private static final Membership THREE = Membership.NONE
            .with(member(0x48db18de8b4e0930L, "m1", 1)).with(member(0xd686e33593235abdL, "m2", 2)).with(member(0xf74c15fc7ff3553aL, "m0", 0))
            .with(new ClusterVersion(3, 5, 0));

    @Test
    void jsonEqualsThatOfEtcd() {
        assertEquals(normal(ClusterFixture.resource("v2store.json")), normal(V2StoreJson.write(THREE, 0, new TreeMap<>()).toStringUtf8()));
    }

    @Test
    void removedMembersAreFilesWithoutValue() {
        String text = V2StoreJson.write(Membership.NONE.withRemoved(0x48db18de8b4e0930L), 0, new TreeMap<>()).toStringUtf8();
        JsonFields node = JsonFields.parse(text).object("Root").orElseThrow();
        for (String name : List.of("0", "removed_members", "48db18de8b4e0930")) {
            node = node.object("Children").orElseThrow().object(name).orElseThrow();
        }
        assertEquals("/0/removed_members/48db18de8b4e0930", node.text("Path"));
        assertEquals("", node.text("Value"));
        assertEquals(List.of("Children", "CreatedIndex", "ExpireTime", "ModifiedIndex", "Path", "Value"), node.names());
    }

    @Test
    void historyKeepsTheNewestThousandEvents() {
        Membership many = Membership.NONE;
        for (long id = 1; id <= 1500; id++) {
            many = many.withRemoved(id);
        }
        JsonFields history = JsonFields.parse(V2StoreJson.write(many, 0, new TreeMap<>()).toStringUtf8()).object("WatcherHub").orElseThrow()
                .object("EventHistory").orElseThrow();
        assertEquals(501, history.unsigned("StartIndex"));
        assertEquals(1500, history.unsigned("LastIndex"));
        assertEquals(1000, history.object("Queue").orElseThrow().unsigned("Size"));
    }

    @Test
    void v2KeysAreIncluded() {
        String text = V2StoreJson.write(THREE, 40, new TreeMap<>(Map.of("1", ByteString.copyFromUtf8("{\"Path\":\"/1\"}"),
                "2", ByteString.copyFromUtf8("{\"Path\":\"/2\"}")))).toStringUtf8();
        JsonFields store = JsonFields.parse(text);
        JsonFields children = store.object("Root").orElseThrow().object("Children").orElseThrow();
        assertEquals(List.of("0", "1", "2"), children.names());
        assertEquals("/1", children.object("1").orElseThrow().text("Path"));
        assertEquals(40, store.unsigned("CurrentIndex"));
        JsonFields history = store.object("WatcherHub").orElseThrow().object("EventHistory").orElseThrow();
        assertEquals(41, history.unsigned("StartIndex"), "what was before is gone");
        assertEquals(40, history.unsigned("LastIndex"));
        assertEquals(0, history.object("Queue").orElseThrow().unsigned("Size"));
    }

    /** Without indexes, counts of reads, and the events of attributes, which the recorded cluster made in another order. */
    private static String normal(String json) {
        return json.replaceAll("Index\":\\d+", "Index\":0").replaceAll("gets(Success|Fail)\":\\d+", "gets$1\":0")
                .replaceAll("\\{\"action\":\"set\",\"node\":\\{\"key\":\"/0/members/[0-9a-f]+/attributes\".*?}}", "attributes");
    }

    private static ClusterMember member(long id, String name, int number) {
        return new ClusterMember(id, List.of("http://127.0.0.1:4182" + number), false, name, List.of("http://127.0.0.1:4179" + number));
    }
}
