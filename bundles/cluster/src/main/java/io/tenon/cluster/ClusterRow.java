package io.tenon.cluster;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.ConfStateJson;
import io.tenon.api.cluster.JsonFields;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.cluster.MemberJson;
import io.tenon.api.consensus.ConfState;
import io.tenon.spi.storage.Bucket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** One row of the cluster's state as etcd stores it. The arrays are never changed. */
record ClusterRow(Bucket bucket, byte[] key, byte[] value) {
    static final byte[] EMPTY = {};
    /** The row that etcd's auth store writes into a new store: nothing was changed yet. */
    static final ClusterRow FIRST_AUTH_REVISION = new ClusterRow(Bucket.AUTH, utf8("authRevision"), new byte[] {0, 0, 0, 0, 0, 0, 0, 1});
    static final byte[] CONF_STATE_KEY = utf8("confState");
    static final byte[] STORAGE_VERSION_KEY = utf8("storageVersion");
    static final String CLUSTER_VERSION = "clusterVersion";
    static final String DOWNGRADE = "downgrade";
    private static final String REMOVED = "removed";

    static ClusterRow of(ClusterMember member) {
        return new ClusterRow(Bucket.MEMBERS, utf8(MemberIds.hex(member.id())), utf8(MemberJson.write(member)));
    }

    static ClusterRow ofRemoved(long id) {
        return new ClusterRow(Bucket.MEMBERS_REMOVED, utf8(MemberIds.hex(id)), utf8(REMOVED));
    }

    static ClusterRow of(ClusterVersion version) {
        return new ClusterRow(Bucket.CLUSTER, utf8(CLUSTER_VERSION), utf8(version.toString()));
    }

    static ClusterRow of(Membership.Downgrade downgrade) {
        StringBuilder json = MemberJson.appendText(new StringBuilder("{\"target-version\":"), downgrade.targetVersion());
        json.append(",\"enabled\":").append(downgrade.enabled()).append('}');
        return new ClusterRow(Bucket.CLUSTER, utf8(DOWNGRADE), utf8(json.toString()));
    }

    static ClusterRow of(ConfState confState) {
        return new ClusterRow(Bucket.META, CONF_STATE_KEY, utf8(ConfStateJson.write(confState)));
    }

    /** All rows of a membership. */
    static List<ClusterRow> all(Membership membership) {
        List<ClusterRow> rows = new ArrayList<>();
        membership.members().forEach(member -> rows.add(of(member)));
        membership.removed().forEach(id -> rows.add(ofRemoved(id)));
        membership.clusterVersion().ifPresent(version -> rows.add(of(version)));
        rows.add(of(membership.downgrade()));
        rows.add(of(membership.confState()));
        return rows;
    }

    /**
     * Adds the content of this row. Rows of other owners, or of a newer version, are ignored.
     *
     * @throws IllegalArgumentException the row cannot be read
     */
    Membership addTo(Membership membership) {
        String text = new String(value, StandardCharsets.UTF_8);
        String name = new String(key, StandardCharsets.UTF_8);
        return switch (bucket) {
            case MEMBERS -> membership.with(MemberJson.read(text).member());
            case MEMBERS_REMOVED -> membership.withRemoved(MemberIds.parseHex(name));
            case CLUSTER -> switch (name) {
                case CLUSTER_VERSION -> membership.with(ClusterVersion.of(text));
                case DOWNGRADE -> membership.with(downgrade(text));
                default -> membership;
            };
            case META -> Arrays.equals(key, CONF_STATE_KEY) ? membership.with(ConfStateJson.read(text)) : membership;
            case ALARM, AUTH, AUTH_ROLES, AUTH_USERS, KEY, LEASE, TENON, TENON_V2 -> membership;
        };
    }

    static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static Membership.Downgrade downgrade(String json) {
        JsonFields fields = JsonFields.parse(json);
        return new Membership.Downgrade(fields.text("target-version"), fields.flag("enabled"));
    }
}
