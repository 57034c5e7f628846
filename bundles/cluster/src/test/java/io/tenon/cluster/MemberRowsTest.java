package io.tenon.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.cluster.MemberJson;
import io.tenon.api.consensus.ConfState;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MemberRowsTest {
    private static final String TREE = """
            {"Root":{"Path":"/","Children":{"0":{"Path":"/0","Children":{"members":{"Path":"/0/members","Children":{
            "2":{"Path":"/0/members/2","Children":{
              "attributes":{"Value":"{\\"name\\":\\"m2\\",\\"clientURLs\\":[\\"http://c2:1\\"]}","Children":null},
              "raftAttributes":{"Value":"{\\"peerURLs\\":[\\"http://p2:1\\"]}","Children":null}}},
            "3":{"Path":"/0/members/3","Children":{
              "raftAttributes":{"Value":"{\\"peerURLs\\":[\\"http://p3:1\\"]}","Children":null}}}}}}}}}}""";

    /** The member f74c15fc7ff3553a belongs to the cluster of a backup. */
    @Test
    void membersComeFromConfigurationAndV2Tree() throws IOException {
        MemberRows members = new MemberRows(TREE);
        members.row("2".getBytes(UTF_8), "{}".getBytes(UTF_8));
        members.row("f74c15fc7ff3553a".getBytes(UTF_8), "{}".getBytes(UTF_8));
        assertEquals(Set.of(0xf74c15fc7ff3553aL, 2L, 3L), members.ids());
        assertEquals(List.of("{\"id\":2,\"peerURLs\":[\"http://p2:1\"],\"name\":\"m2\",\"clientURLs\":[\"http://c2:1\"]}",
                        "{\"id\":3,\"peerURLs\":[\"http://p3:1\"],\"isLearner\":true}"),
                members.of(new ConfState(List.of(2L), List.of(3L), List.of(), List.of(), false)).values().stream().map(MemberJson::write).toList());
    }
}
