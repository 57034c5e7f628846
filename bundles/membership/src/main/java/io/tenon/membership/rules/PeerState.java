package io.tenon.membership.rules;

import com.google.protobuf.ByteString;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.JsonReader;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.cluster.MemberJson;
import io.tenon.api.config.UrlAddress;
import io.tenon.spi.transport.PeerAnswer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** What a process answers on its peer port. {@code docs/formats/membership.md} describes the JSON. */
sealed interface PeerState {
    String PATH = "/tenon/membership";

    /**
     * A process that runs this bundle.
     *
     * @param id   of its disk
     * @param urls that it advertises
     */
    record Peer(long id, String name, List<String> urls, String token, PeerList list) {

        /** True if the process claims the address at which it was asked. */
        boolean isAt(String address) {
            return PeerList.keys(urls).contains(address);
        }
    }

    /** The answer of a process with this bundle. */
    sealed interface Managed extends PeerState {

        Peer peer();
    }

    /** The answer of a member, which has the members that it has applied. */
    sealed interface InCluster extends PeerState {

        long clusterId();

        List<ClusterMember> members();

        default Optional<ClusterMember> member(long id) {
            return members().stream().filter(member -> member.id() == id).findFirst();
        }
    }

    /**
     * An applicant.
     *
     * @param formerClusterId the only cluster that it may join; 0 for any
     * @param mayFound        false if it must not be a founder
     */
    record Waiting(Peer peer, long formerClusterId, boolean mayFound) implements Managed {
    }

    /**
     * A member with this bundle.
     *
     * @param leader       0 if it knows none
     * @param askerRemoved the id in the question was removed from its cluster
     */
    record Running(Peer peer, long clusterId, long leader, long applied, List<ClusterMember> members, boolean askerRemoved) implements Managed, InCluster {
    }

    /** A member of etcd, or of Tenon without this bundle. */
    record Unmanaged(long clusterId, List<ClusterMember> members) implements InCluster {
    }

    static PeerAnswer write(Managed state) {
        Peer peer = state.peer();
        StringBuilder json = new StringBuilder("{\"id\":").append(Long.toUnsignedString(peer.id())).append(",\"name\":").append(text(peer.name()))
                .append(",\"peerURLs\":").append(texts(peer.urls())).append(",\"token\":").append(text(peer.token()))
                .append(",\"list\":").append(texts(peer.list().urls())).append(",\"listProblem\":").append(text(peer.list().problem()));
        switch (state) {
            case Waiting waiting -> json.append(",\"state\":\"applicant\",\"formerCluster\":").append(Long.toUnsignedString(waiting.formerClusterId()))
                    .append(",\"mayFound\":").append(waiting.mayFound());
            case Running running -> json.append(",\"state\":\"member\",\"cluster\":").append(Long.toUnsignedString(running.clusterId()))
                    .append(",\"leader\":").append(Long.toUnsignedString(running.leader())).append(",\"applied\":").append(running.applied())
                    .append(",\"askerRemoved\":").append(running.askerRemoved())
                    .append(",\"members\":").append(running.members().stream().map(MemberJson::write).collect(Collectors.joining(",", "[", "]")));
        }
        return PeerAnswer.of(Survey.OK, "application/json", ByteString.copyFromUtf8(json.append("}\n").toString()));
    }

    /** @throws IllegalArgumentException the answer is not one of {@link #write} */
    static Managed read(PeerAnswer answer) {
        JsonReader.Fields fields = JsonReader.object(answer.body().toStringUtf8());
        Peer peer = new Peer(fields.unsigned("id"), fields.text("name"), fields.texts("peerURLs"), fields.text("token"),
                new PeerList(fields.texts("list"), fields.text("listProblem")));
        if (peer.id() == 0 || peer.urls().isEmpty() || peer.urls().stream().anyMatch(url -> UrlAddress.complaint(url).isPresent())) {
            throw new IllegalArgumentException("no id, or no usable peer URLs");
        }
        return switch (fields.text("state")) {
            case "applicant" -> new Waiting(peer, fields.unsigned("formerCluster"), fields.flag("mayFound"));
            case "member" -> new Running(peer, fields.unsigned("cluster"), fields.unsigned("leader"), fields.unsigned("applied"), members(fields),
                    fields.flag("askerRemoved"));
            default -> throw new IllegalArgumentException("unknown state");
        };
    }

    /** @throws IllegalArgumentException the answer is not one to {@code GET /members} */
    static Unmanaged readMembers(PeerAnswer answer) {
        return new Unmanaged(MemberIds.parseHex(answer.header("X-Etcd-Cluster-ID")),
                members(JsonReader.object("{\"members\":" + answer.body().toStringUtf8() + "}")));
    }

    private static List<ClusterMember> members(JsonReader.Fields fields) {
        return fields.objects("members").stream().map(member -> new ClusterMember(member.unsigned("id"), member.texts("peerURLs"), member.flag("isLearner"),
                member.text("name"), member.texts("clientURLs"))).toList();
    }

    private static String text(String value) {
        return MemberJson.appendText(new StringBuilder(), value).toString();
    }

    /** A JSON array. */
    static String texts(List<String> values) {
        return values.stream().map(PeerState::text).collect(Collectors.joining(",", "[", "]"));
    }
}
