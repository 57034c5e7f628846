package io.tenon.membership.rules;

import com.google.protobuf.ByteString;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.JsonFields;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.cluster.MemberJson;
import io.tenon.api.config.UrlAddress;
import io.tenon.spi.transport.PeerAnswer;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a process answers on its peer port. {@code docs/formats/membership.md} describes the JSON. */
sealed interface PeerState {
    String PATH = "/tenon/membership";

    /**
     * A process that runs this bundle.
     *
     * @param id          of its disk
     * @param urls        that it advertises
     * @param incarnation as in {@link Surroundings}
     */
    record Peer(long id, String name, List<String> urls, String token, PeerList list, long incarnation) {

        /** True if the process claims the address at which it was asked. */
        boolean isAt(String address) {
            return PeerList.keys(urls).contains(address);
        }

        /** True if the process is the first peer of its own list, which alone may found a cluster. */
        boolean isFirst() {
            return !list.urls().isEmpty() && isAt(list.urls().getFirst());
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

    /** Whether an applicant has a {@link ClusterEvidence.Sighting}. {@code UNKNOWN} before it has read its disk. */
    enum Witness { UNKNOWN, NONE, HEARD, SEEN }

    /**
     * An applicant.
     *
     * @param formerClusterId the only cluster that it may join; 0 for any
     * @param mayFound        false if it must not be a founder
     * @param whyNotFound     the reason for that; empty if it may found
     * @param restores        it has {@code --tenon-found-from}, and so must not be a founder of an empty cluster
     */
    record Waiting(Peer peer, long formerClusterId, boolean mayFound, String whyNotFound, Witness witness, boolean restores) implements Managed {

        /** An applicant without saved data. */
        Waiting(Peer peer, long formerClusterId, boolean mayFound, String whyNotFound, Witness witness) {
            this(peer, formerClusterId, mayFound, whyNotFound, witness, false);
        }

        Waiting restoring() {
            return new Waiting(peer, formerClusterId, mayFound, whyNotFound, witness, true);
        }
    }

    /** The last entry of a log. The order is that of Raft's elections (thesis, 3.6.1): the greater log has every committed entry that the other has. */
    record LogEnd(long term, long index) implements Comparable<LogEnd> {

        @Override
        public int compareTo(LogEnd other) {
            return term == other.term ? Long.compareUnsigned(index, other.index) : Long.compareUnsigned(term, other.term);
        }
    }

    /**
     * The {@link Generations} in an answer.
     *
     * @param own     of the disk of the member that answers
     * @param ofAsker the highest that it has heard of the id in the question
     */
    record Generation(long own, long ofAsker) {
    }

    /** How far a member is with a stop that it was asked for. */
    enum StopPhase { STAYING, WAITING, CLAIMING, LEAVING }

    /**
     * A member with this bundle.
     *
     * @param leader       0 if it knows none
     * @param askerRemoved the id in the question was removed from its cluster
     * @param excluded     the names and URLs of the peers whose data the operator has given up, from this member's data directory
     */
    record Running(Peer peer, long clusterId, long leader, long applied, List<ClusterMember> members, boolean askerRemoved, LogEnd logEnd,
                   StopPhase stop, List<String> excluded, Generation generation) implements Managed, InCluster {
    }

    /** A member of etcd, or of Tenon without this bundle. */
    record Unmanaged(long clusterId, List<ClusterMember> members) implements InCluster {
    }

    static PeerAnswer write(Managed state) {
        Peer peer = state.peer();
        StringBuilder json = new StringBuilder("{\"id\":").append(Long.toUnsignedString(peer.id())).append(",\"name\":").append(text(peer.name()))
                .append(",\"peerURLs\":").append(texts(peer.urls())).append(",\"token\":").append(text(peer.token()))
                .append(",\"list\":").append(texts(peer.list().urls())).append(",\"listProblem\":").append(text(peer.list().problem()))
                .append(",\"incarnation\":").append(Long.toUnsignedString(peer.incarnation()));
        switch (state) {
            case Waiting waiting -> json.append(",\"state\":\"applicant\",\"formerCluster\":").append(Long.toUnsignedString(waiting.formerClusterId()))
                    .append(",\"mayFound\":").append(waiting.mayFound()).append(",\"whyNotFound\":").append(text(waiting.whyNotFound()))
                    .append(",\"witness\":").append(text(waiting.witness().name().toLowerCase(Locale.ROOT)))
                    .append(",\"restores\":").append(waiting.restores());
            case Running running -> json.append(",\"state\":\"member\",\"cluster\":").append(Long.toUnsignedString(running.clusterId()))
                    .append(",\"leader\":").append(Long.toUnsignedString(running.leader())).append(",\"applied\":").append(running.applied())
                    .append(",\"askerRemoved\":").append(running.askerRemoved())
                    .append(",\"lastTerm\":").append(running.logEnd().term()).append(",\"lastIndex\":").append(running.logEnd().index())
                    .append(",\"stop\":").append(text(running.stop().name().toLowerCase(Locale.ROOT)))
                    .append(",\"excluded\":").append(texts(running.excluded()))
                    .append(",\"generation\":").append(running.generation().own()).append(",\"askerGeneration\":").append(running.generation().ofAsker())
                    .append(",\"members\":").append(running.members().stream().map(MemberJson::write).collect(Collectors.joining(",", "[", "]")));
        }
        return PeerAnswer.of(Survey.OK, "application/json", ByteString.copyFromUtf8(json.append("}\n").toString()));
    }

    /** @throws IllegalArgumentException the answer is not one of {@link #write} */
    static Managed read(PeerAnswer answer) {
        JsonFields fields = JsonFields.parse(answer.body().toStringUtf8());
        Peer peer = new Peer(fields.unsigned("id"), fields.text("name"), fields.texts("peerURLs"), fields.text("token"),
                new PeerList(fields.texts("list"), fields.text("listProblem")), fields.unsigned("incarnation"));
        if (peer.id() == 0 || peer.urls().isEmpty() || peer.urls().stream().anyMatch(url -> UrlAddress.complaint(url).isPresent())) {
            throw new IllegalArgumentException("no id, or no usable peer URLs");
        }
        return switch (fields.text("state")) {
            case "applicant" -> new Waiting(peer, fields.unsigned("formerCluster"), fields.flag("mayFound"), fields.text("whyNotFound"),
                    witness(fields.text("witness")), fields.flag("restores"));
            case "member" -> new Running(peer, fields.unsigned("cluster"), fields.unsigned("leader"), fields.unsigned("applied"), members(fields),
                    fields.flag("askerRemoved"), logEnd(fields), stopPhase(fields.text("stop")), fields.texts("excluded"),
                    new Generation(fields.unsigned("generation"), fields.unsigned("askerGeneration")));
            default -> throw new IllegalArgumentException("unknown state");
        };
    }

    /** @throws IllegalArgumentException the answer is not one to {@code GET /members} */
    static Unmanaged readMembers(PeerAnswer answer) {
        return new Unmanaged(MemberIds.parseHex(answer.header("X-Etcd-Cluster-ID")),
                members(JsonFields.parse("{\"members\":" + answer.body().toStringUtf8() + "}")));
    }

    /** A missing end must not pass for that of an empty log, or another member would be named as the one with the latest writes. */
    private static LogEnd logEnd(JsonFields fields) {
        if (!fields.has("lastTerm")) {
            throw new IllegalArgumentException("no end of the log");
        }
        return new LogEnd(fields.unsigned("lastTerm"), fields.unsigned("lastIndex"));
    }

    private static Witness witness(String text) {
        return Stream.of(Witness.values()).filter(witness -> witness.name().equalsIgnoreCase(text)).findFirst().orElse(Witness.UNKNOWN);
    }

    /** No member may count on a peer whose phase only a later version knows. */
    private static StopPhase stopPhase(String text) {
        return Stream.of(StopPhase.values()).filter(phase -> phase.name().equalsIgnoreCase(text)).findFirst().orElse(StopPhase.LEAVING);
    }

    private static List<ClusterMember> members(JsonFields fields) {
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
