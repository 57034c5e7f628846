package io.tenon.offline.snapshot;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.cluster.MemberJson;
import io.tenon.api.consensus.Entry;
import io.tenon.runtime.member.proposal.RequestCodec;
import io.tenon.spi.storage.Bucket;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.raftpb.ConfChange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The members of a cluster, from the rows of a store and the entries that follow it. A {@link LogReplay} leaves these entries out. One owner. */
public final class LoggedMembers {
    private static final Pattern ATTRIBUTES = Pattern.compile("/0/members/([0-9a-f]{1,16})/attributes");

    private final Map<Long, ClusterMember> members = new TreeMap<>();
    private final Set<String> removed = new HashSet<>();

    public void row(Bucket bucket, byte[] key, byte[] value) {
        if (bucket == Bucket.MEMBERS) {
            read(new String(value, StandardCharsets.UTF_8)).ifPresent(context -> members.put(context.member().id(), context.member()));
        } else if (bucket == Bucket.MEMBERS_REMOVED) {
            removed.add(new String(key, StandardCharsets.UTF_8));
        }
    }

    public void apply(Entry entry) throws IOException {
        switch (entry.type()) {
            case CONF_CHANGE -> change(ConfChange.parseFrom(entry.data()));
            case NORMAL -> {
                if (!entry.data().isEmpty()) {
                    publish(RequestCodec.parse(entry.data()));
                }
            }
            // Neither etcd nor Tenon changes members with this type.
            case CONF_CHANGE_V2 -> { }
        }
    }

    private void change(ConfChange change) {
        long id = change.getNodeId();
        Optional<MemberJson.Context> context = read(change.getContext().toStringUtf8());
        switch (change.getType()) {
            case ConfChangeRemoveNode -> removed.add(MemberIds.hex(id));
            case ConfChangeUpdateNode -> context.ifPresent(update -> members.computeIfPresent(id, (_, old) -> old.withPeerUrls(update.member().peerUrls())));
            case ConfChangeAddNode, ConfChangeAddLearnerNode -> context.ifPresent(addition -> {
                if (addition.promotion()) {
                    members.computeIfPresent(id, (_, learner) -> learner.promoted());
                } else if (list().stream().noneMatch(other -> other.peerUrls().stream().anyMatch(addition.member().peerUrls()::contains))) {
                    // The cluster refuses a URL that is in use.
                    members.putIfAbsent(id, addition.member());
                }
            });
        }
    }

    private void publish(InternalRaftRequest request) {
        Matcher path = ATTRIBUTES.matcher(request.getV2().getPath());
        if (request.hasClusterMemberAttrSet()) {
            name(request.getClusterMemberAttrSet().getMemberID(), request.getClusterMemberAttrSet().getMemberAttributes().getName());
        } else if (path.matches()) {
            read(request.getV2().getVal()).ifPresent(attributes -> name(MemberIds.parseHex(path.group(1)), attributes.member().name()));
        }
    }

    private void name(long id, String name) {
        members.computeIfPresent(id, (_, member) -> member.withAttributes(name, member.clientUrls()));
    }

    /** A damaged row costs only a default: the operator sees the list, and can give another one. */
    private static Optional<MemberJson.Context> read(String text) {
        try {
            return Optional.of(MemberJson.read(text));
        } catch (IllegalArgumentException noMember) {
            return Optional.empty();
        }
    }

    public List<ClusterMember> list() {
        return members.values().stream().filter(member -> !removed.contains(MemberIds.hex(member.id()))).toList();
    }
}
