package io.tenon.runtime.member.snapshot;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.JsonFields;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.cluster.MemberJson;
import io.tenon.api.consensus.ConfState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members of a state that comes as etcd's database file. etcd up to 3.5 uses the tree of its v2 store, which comes with a Raft snapshot
 * as JSON. Its database lacks the attributes that members publish, and after a restore from a backup it still names the cluster of the
 * backup. So only rows of members in the configuration are used, and the tree completes them.
 */
final class MemberRows {
    private static final Logger LOG = LoggerFactory.getLogger(MemberRows.class);
    /** Limit for rows from a file; more than any cluster has. */
    private static final int MOST_ROWS = 10_000;

    private final Map<Long, ClusterMember> v2Members;
    private final Map<Long, ClusterMember> rows = new TreeMap<>(Long::compareUnsigned);

    /** @param tree the v2 store as JSON, empty without one */
    MemberRows(String tree) {
        v2Members = read(tree);
    }

    /** A row of the database's bucket. */
    void row(byte[] key, byte[] value) throws IOException {
        String id = new String(key, StandardCharsets.UTF_8);
        try {
            rows.put(MemberIds.parseHex(id), MemberJson.read(new String(value, StandardCharsets.UTF_8)).member());
        } catch (IllegalArgumentException bad) {
            throw new IOException("it names a member \"" + id + "\", which cannot be read: " + bad.getMessage(), bad);
        }
        if (rows.size() > MOST_ROWS) {
            throw new IOException("it names more than " + MOST_ROWS + " members");
        }
    }

    /** All ids that database or tree know. */
    Set<Long> ids() {
        Set<Long> ids = new TreeSet<>(Long::compareUnsigned);
        ids.addAll(rows.keySet());
        ids.addAll(v2Members.keySet());
        return Collections.unmodifiableSet(ids);
    }

    /** The members of this configuration, by ascending id. */
    Map<Long, ClusterMember> of(ConfState configuration) {
        Map<Long, ClusterMember> members = new TreeMap<>(Long::compareUnsigned);
        configuration.learners().forEach(id -> complete(id).map(MemberRows::learning).ifPresent(member -> members.put(id, member)));
        configuration.voters().forEach(id -> complete(id).map(ClusterMember::promoted).ifPresent(member -> members.put(id, member)));
        rows.keySet().stream().filter(id -> !members.containsKey(id))
                .forEach(id -> LOG.info("ignored a member in the database that does not belong to this cluster member={}", MemberIds.hex(id)));
        return members;
    }

    private Optional<ClusterMember> complete(long id) {
        Optional<ClusterMember> row = Optional.ofNullable(rows.get(id));
        Optional<ClusterMember> node = Optional.ofNullable(v2Members.get(id));
        return row.or(() -> node).map(member -> {
            String name = member.name().isEmpty() ? node.map(ClusterMember::name).orElse("") : member.name();
            var clientUrls = member.clientUrls().isEmpty() ? node.map(ClusterMember::clientUrls).orElse(member.clientUrls()) : member.clientUrls();
            var peerUrls = member.peerUrls().isEmpty() ? node.map(ClusterMember::peerUrls).orElse(member.peerUrls()) : member.peerUrls();
            return new ClusterMember(id, peerUrls, member.learner(), name, clientUrls);
        });
    }

    private static ClusterMember learning(ClusterMember member) {
        return new ClusterMember(member.id(), member.peerUrls(), true, member.name(), member.clientUrls());
    }

    private static Map<Long, ClusterMember> read(String tree) {
        Map<Long, ClusterMember> members = new TreeMap<>(Long::compareUnsigned);
        if (tree.isEmpty()) {
            return members;
        }
        try {
            Optional<JsonFields> nodes = JsonFields.parse(tree).object("Root").flatMap(root -> child(root, "0"))
                    .flatMap(cluster -> child(cluster, "members")).flatMap(node -> node.object("Children"));
            for (String id : nodes.map(JsonFields::names).orElse(List.of())) {
                nodes.flatMap(all -> all.object(id)).flatMap(node -> member(id, node)).ifPresent(member -> members.put(member.id(), member));
            }
        } catch (IllegalArgumentException unreadable) {
            LOG.warn("cannot read the v2 store that came with a database error=\"{}\"", unreadable.getMessage());
        }
        return members;
    }

    private static Optional<ClusterMember> member(String id, JsonFields node) {
        return child(node, "raftAttributes").map(raft -> JsonFields.parse(raft.text("Value"))).map(raft -> {
            Optional<JsonFields> attributes = child(node, "attributes").map(value -> JsonFields.parse(value.text("Value")));
            return new ClusterMember(MemberIds.parseHex(id), raft.texts("peerURLs"), raft.flag("isLearner"),
                    attributes.map(fields -> fields.text("name")).orElse(""), attributes.map(fields -> fields.texts("clientURLs")).orElse(List.of()));
        });
    }

    private static Optional<JsonFields> child(JsonFields node, String name) {
        return node.object("Children").flatMap(children -> children.object(name));
    }
}
