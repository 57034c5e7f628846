package io.tenon.rollout.rules;

import io.tenon.rollout.record.ClusterRecord;
import io.tenon.rollout.record.ClusterRecord.Version;
import io.tenon.rollout.record.MemberReport;
import io.tenon.rollout.record.PeerView;
import io.tenon.rollout.record.PeerView.Presence;
import io.tenon.rollout.record.SavedState;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * This member's copy of the cluster's record. The record is a register with one writer in each term, as in the two phases of Paxos, and Raft elects the
 * writer (ADR 96). Owned by one thread.
 *
 * <pre>
 * who         step            when
 * any member  follow          a peer reports a later version, or a committed one
 * leader      hasReadQuorum   once in its term, before it writes
 * leader      write           first the newest record again with its own term; then only after the last version is committed
 * leader      commit          a quorum reports the newest version in the leader's term
 * </pre>
 *
 * A report that would break an {@linkplain #requireInvariants invariant} is ignored, so only a bug of this member can violate one.
 */
final class ReplicatedRecord {
    /** No cluster writes so many versions. The next number after a higher one could overflow. */
    static final long MAX_SEQUENCE = Long.MAX_VALUE / 2;

    /** The highest term of Raft that this member has had. */
    private long term;
    /** The last term in which this member, as the leader, has read the records of a quorum. */
    private long readTerm;
    private ClusterRecord newest;
    private Optional<ClusterRecord> committed;

    /** @param term the member's term in Raft, as its log has it */
    ReplicatedRecord(SavedState saved, long term) {
        this.term = term;
        ClusterRecord stored = saved.record();
        // The log was replaced by a recovery. The old term would make the record newer than those of the next leaders.
        boolean isFromOtherLog = stored.version().term() > term;
        newest = isFromOtherLog ? stored.with(new Version(0, stored.version().sequence())) : stored;
        committed = Optional.of(newest).filter(_ -> saved.isCommitted() && !isFromOtherLog);
    }

    /** The version that the member stores and reports. */
    ClusterRecord newest() {
        return newest;
    }

    /** The newest version that is known to be committed. The member acts only on this one. */
    Optional<ClusterRecord> committed() {
        return committed;
    }

    boolean isCommitted() {
        return committed.filter(known -> known.version().equals(newest.version())).isPresent();
    }

    void follow(long raftTerm, List<MemberReport> reports) {
        term = Math.max(term, raftTerm);
        reports.stream().filter(report -> isPossible(report.record())).forEach(report -> {
            Version version = report.record().version();
            ClusterRecord next = version.isAfter(newest.version()) ? report.record() : newest;
            // A peer may have another content for the same version: an older release drops the fields that it does not know.
            ClusterRecord reported = version.equals(next.version()) ? next : report.record();
            boolean commits = report.isCommitted() && committed.filter(known -> !version.isAfter(known.version())).isEmpty();
            change(next, commits ? Optional.of(reported) : committed);
        });
    }

    private boolean isPossible(ClusterRecord record) {
        return record.exists() && record.version().term() <= term && record.version().sequence() <= MAX_SEQUENCE;
    }

    /** False if the member has had a higher term. It must not lead with the lower one. */
    boolean isCurrent(long raftTerm) {
        return raftTerm == term;
    }

    /** True if this member, as the leader, may write. */
    boolean hasReadQuorum() {
        return readTerm == term;
    }

    /** For the leader, after {@link #follow}. A member without a record may be the replacement of one that had the newest. */
    void readQuorum(List<PeerView> members) {
        boolean allAnswer = members.stream().allMatch(peer -> peer.isLearner() || isInTerm(peer) || peer.presence() == Presence.FOREIGN
                || peer.presence() == Presence.REFUSING);
        Predicate<PeerView> counts = peer -> isInTerm(peer) && (allAnswer || !newest.exists() || peer.report().orElseThrow().record().exists());
        if (Quorums.isRecordQuorum(members, counts)) {
            readTerm = term;
        }
    }

    private boolean isInTerm(PeerView peer) {
        return peer.presentReport().filter(report -> report.term() == term).isPresent();
    }

    /** True if the leader has to write the newest record again, before it can commit it. */
    boolean isOfEarlierTerm() {
        return newest.exists() && newest.version().term() < term;
    }

    /** Makes this content the next version. */
    void write(ClusterRecord content) {
        if (!hasReadQuorum()) {
            throw new IllegalStateException("the record is written in term " + term + ", but a quorum was last read in term " + readTerm);
        }
        change(content.with(new Version(term, newest.version().sequence() + 1)), committed);
    }

    /** These members, of which only those with the newest version are present. */
    List<PeerView> holders(List<PeerView> members) {
        return members.stream().map(peer -> peer.presentReport().filter(report -> !report.record().version().equals(newest.version())).isEmpty() ? peer
                : new PeerView(peer.id(), peer.name(), peer.isLearner(), Presence.ABSENT, "does not store the cluster's record", Optional.empty())).toList();
    }

    /** For the leader. Returns true if a quorum has the newest version now, which is then committed. */
    boolean commit(List<PeerView> members) {
        boolean hasQuorum = Quorums.isRecordQuorum(holders(members), this::isInTerm);
        if (hasQuorum) {
            change(newest, Optional.of(newest));
        }
        return hasQuorum;
    }

    private void change(ClusterRecord nextNewest, Optional<ClusterRecord> nextCommitted) {
        requireInvariants(nextNewest, nextCommitted);
        newest = nextNewest;
        committed = nextCommitted;
    }

    /** Both versions only grow, the committed one is not after the newest, no term is above the member's, and a version has one content. */
    private void requireInvariants(ClusterRecord nextNewest, Optional<ClusterRecord> nextCommitted) {
        requireOrder("the stored record", newest, "the next one", nextNewest);
        committed.ifPresent(known -> requireOrder("the committed record", known, "the next one", nextCommitted.orElseThrow()));
        nextCommitted.ifPresent(known -> requireOrder("the committed record", known, "the stored one", nextNewest));
        if (nextNewest.version().term() > term) {
            throw new IllegalStateException("the record has " + nextNewest.version() + ", beyond the member's term " + term);
        }
    }

    private static void requireOrder(String earlierName, ClusterRecord earlier, String laterName, ClusterRecord later) {
        if (earlier.version().isAfter(later.version())) {
            throw new IllegalStateException(earlierName + " has " + earlier.version() + ", after " + laterName + " with " + later.version());
        } else if (earlier.version().equals(later.version()) && !earlier.equals(later)) {
            throw new IllegalStateException(earlierName + " and " + laterName + " differ, and both have " + later.version());
        }
    }
}
