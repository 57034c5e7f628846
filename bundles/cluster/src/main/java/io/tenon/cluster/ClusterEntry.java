package io.tenon.cluster;

import io.tenon.api.cluster.JsonFields;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.cluster.MemberJson;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.Request;
import io.tenon.wire.membershippb.Attributes;
import io.tenon.wire.membershippb.ClusterMemberAttrSetRequest;
import io.tenon.wire.membershippb.ClusterVersionSetRequest;
import io.tenon.wire.membershippb.DowngradeInfoSetRequest;
import java.util.List;
import java.util.Optional;

/**
 * An entry about the cluster, in either of two forms: a raw v2 request, as etcd up to 3.5 logs it, or a body of InternalRaftRequest, from 3.6 on.
 * Both are always read; {@link EntryForm} decides which is written. An unreadable entry, which would crash every Go etcd, is an empty one here.
 */
sealed interface ClusterEntry {

    /** A member publishes its name and its client URLs. */
    record MemberAttributes(long memberId, String name, List<String> clientUrls) implements ClusterEntry {
    }

    /** The cluster's version is decided. */
    record Version(ClusterVersion version) implements ClusterEntry {
    }

    /** A downgrade begins or ends. */
    record DowngradeSet(Membership.Downgrade downgrade) implements ClusterEntry {
    }

    String VERSION_PATH = "/0/version";
    String MEMBERS_PATH = "/0/members/";
    String ATTRIBUTES = "/attributes";

    static ClusterEntry of(ClusterMemberAttrSetRequest request) {
        Attributes attributes = request.getMemberAttributes();
        return new MemberAttributes(request.getMemberID(), attributes.getName(), attributes.getClientUrlsList());
    }

    static Optional<ClusterEntry> of(ClusterVersionSetRequest request) {
        return version(request.getVer());
    }

    private static Optional<ClusterEntry> version(String text) {
        return ClusterVersion.read(text).map(Version::new);
    }

    /** The target is forgotten when a downgrade is called off. */
    static ClusterEntry of(DowngradeInfoSetRequest request) {
        return new DowngradeSet(request.getEnabled() ? new Membership.Downgrade(request.getVer(), true) : Membership.Downgrade.NONE);
    }

    static Optional<ClusterEntry> of(Request request) {
        String path = request.getPath();
        boolean conditional = request.hasPrevExist() || request.getPrevIndex() != 0 || !request.getPrevValue().isEmpty();
        if (!request.getMethod().equals("PUT") || conditional) {
            return Optional.empty();
        }
        return path.equals(VERSION_PATH) ? version(request.getVal()) : attributes(path, request.getVal());
    }

    /** The member is the directory of the last part, anywhere in the tree: so a client of the v2 API can publish for a member, in etcd, too. */
    private static Optional<ClusterEntry> attributes(String path, String json) {
        String[] parts = path.split("/");
        try {
            JsonFields fields = JsonFields.parse(AttributesJson.normalize(json));
            return Optional.of(new MemberAttributes(MemberIds.parseHex(parts[parts.length - 2]), fields.text("name"), fields.texts("clientURLs")));
        } catch (IllegalArgumentException | IndexOutOfBoundsException unreadable) {
            return Optional.empty();
        }
    }

    /** This as an entry, in this form if it has two; {@code id} is that of the v2 request. */
    default InternalRaftRequest proposal(EntryForm form, long id) {
        InternalRaftRequest.Builder entry = InternalRaftRequest.newBuilder();
        boolean v2 = form == EntryForm.V2_REQUEST;
        switch (this) {
            case MemberAttributes(long memberId, String name, List<String> urls) when v2 -> entry.setV2(
                    v2Put(id, MEMBERS_PATH + MemberIds.hex(memberId) + ATTRIBUTES, MemberJson.writeAttributes(name, urls)));
            case MemberAttributes(long memberId, String name, List<String> urls) -> entry.getClusterMemberAttrSetBuilder()
                    .setMemberID(memberId).getMemberAttributesBuilder().setName(name).addAllClientUrls(urls);
            case Version(ClusterVersion version) when v2 -> entry.setV2(v2Put(id, VERSION_PATH, version.toString()));
            case Version(ClusterVersion version) -> entry.getClusterVersionSetBuilder().setVer(version.toString());
            case DowngradeSet(Membership.Downgrade downgrade) -> entry.getDowngradeInfoSetBuilder()
                    .setEnabled(downgrade.enabled()).setVer(downgrade.targetVersion());
        }
        return entry.build();
    }

    /** Go writes every field of this message but two, zero or not. */
    private static Request v2Put(long id, String path, String value) {
        return Request.newBuilder().setID(id).setMethod("PUT").setPath(path).setVal(value).setDir(false).setPrevValue("").setPrevIndex(0)
                .setExpiration(0).setWait(false).setSince(0).setRecursive(false).setSorted(false).setQuorum(false).setTime(0)
                .setStream(false).build();
    }
}
