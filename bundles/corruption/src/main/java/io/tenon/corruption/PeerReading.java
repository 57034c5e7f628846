package io.tenon.corruption;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.cluster.JsonFields;
import io.tenon.api.comparison.ComparedMember.Verdict;
import io.tenon.spi.transport.PeerAnswer;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What one member says about itself in a comparison.
 *
 * @param program    name and version; empty if it did not tell
 * @param hash       at the compared revision
 * @param otherwise  the verdict without a hash
 * @param memberList the members that it knows, as {@link #listOf} writes them; empty if it did not tell
 * @param auth       the digest of its users and roles, which only Tenon tells; empty if it did not
 * @param hasMoreRevisions than this member, although this one has applied all of its entries
 */
record PeerReading(ClusterMember member, String program, Optional<HashAnswer> hash, Verdict otherwise, String memberList, String auth,
                   boolean hasMoreRevisions) {
    private static final int OK = 200;
    /** For a revision that is compacted, or not reached yet. */
    private static final int BAD_REQUEST = 400;
    private static final String FUTURE = "future revision";

    PeerReading(ClusterMember member, String program, Optional<HashAnswer> hash, Verdict otherwise, String memberList, String auth) {
        this(member, program, hash, otherwise, memberList, auth, false);
    }

    static PeerReading unreachable(ClusterMember member) {
        return new PeerReading(member, "", Optional.empty(), Verdict.NO_ANSWER, "", "");
    }

    /** Reads the answer to the question for the hash. */
    static PeerReading of(ClusterMember member, PeerAnswer answer) {
        String text = answer.body().toStringUtf8();
        String tenonVersion = answer.header(HashEndpoint.TENON_VERSION);
        Optional<HashAnswer> hash = answer.status() == OK ? Optional.of(HashAnswer.read(text)) : Optional.empty();
        Verdict otherwise = answer.status() != OK && answer.status() != BAD_REQUEST ? Verdict.NO_HASH
                : text.contains(FUTURE) ? Verdict.BEHIND : Verdict.NOT_COMPARED;
        return new PeerReading(member, tenonVersion.isEmpty() ? "" : tenon(tenonVersion), hash, otherwise, "", "");
    }

    static String tenon(String version) {
        return "tenon " + version;
    }

    boolean runsEtcd() {
        return program.startsWith("etcd ");
    }

    /** With the answer of {@code /version}. Both programs give the same one, so only the endpoint of the hashes tells them apart. */
    PeerReading withVersion(PeerAnswer answer) {
        if (!program.isEmpty() || otherwise == Verdict.NO_HASH || answer.status() != OK) {
            return this;
        }
        return new PeerReading(member, "etcd " + JsonFields.parse(answer.body().toStringUtf8()).text("etcdserver"), hash, otherwise, memberList, auth);
    }

    /** With the answer of {@code /members}. */
    PeerReading withMembers(PeerAnswer answer) {
        if (answer.status() != OK) {
            return this;
        }
        List<ClusterMember> members = JsonFields.parse("{\"members\":" + answer.body().toStringUtf8() + "}").objects("members").stream()
                .map(fields -> new ClusterMember(fields.unsigned("id"), fields.texts("peerURLs"), fields.flag("isLearner"), "", List.of())).toList();
        return new PeerReading(member, program, hash, otherwise, listOf(members), auth);
    }

    /** With the answer of {@link AuthEndpoint}. */
    PeerReading withAuth(PeerAnswer answer) {
        return answer.status() == OK ? new PeerReading(member, program, hash, otherwise, memberList, answer.body().toStringUtf8()) : this;
    }

    /** @param ownRevision of this member, after a linearizable read that began after the other member's answer */
    PeerReading besides(long ownRevision) {
        return new PeerReading(member, program, hash, otherwise, memberList, auth, hash.filter(told -> told.revision() > ownRevision).isPresent());
    }

    /** What the member votes with. Equal hashes at one revision are no agreement if the same entries have made further revisions on one member only. */
    long vote() {
        return hash.orElseThrow().hash() | (hasMoreRevisions ? 1L << Integer.SIZE : 0);
    }

    /** Without users and the list of members. */
    PeerReading ofKeysOnly() {
        return new PeerReading(member, program, hash, otherwise, "", "", hasMoreRevisions);
    }

    /** What members have to agree on: ids, peer URLs and who is a learner. */
    static String listOf(List<ClusterMember> members) {
        return members.stream().map(member -> Long.toHexString(member.id()) + (member.learner() ? " learner " : " voter ") + new TreeSet<>(member.peerUrls()))
                .sorted().collect(Collectors.joining("\n"));
    }
}
