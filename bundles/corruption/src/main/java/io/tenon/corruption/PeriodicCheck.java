package io.tenon.corruption;

import io.tenon.api.Refusal;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.proposal.Proposals;
import java.time.Duration;
import java.util.Map;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * While this member leads it hashes its keyspace from time to time, asks every other for its hash at the same revision, waits until all that was
 * committed then is applied, and hashes again. When one differs the alarm CORRUPT is raised.
 */
final class PeriodicCheck extends LeaderCheckLoop {
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicCheck.class);

    private final CorruptAlarm corruptAlarm;
    private final Duration period;

    PeriodicCheck(Proposals proposals, HashRequests hashRequests, Duration period, CorruptAlarm corruptAlarm) {
        super(proposals, hashRequests, period);
        this.period = period;
        this.corruptAlarm = corruptAlarm;
    }

    @Override
    void begin() {
        hashRequests.own(first -> hashRequests.others(first.revision(), period, peerHashes -> catchUp(first, peerHashes.hashes())), this::giveUp);
    }

    private void catchUp(HashAnswer first, Map<Long, HashAnswer> peers) {
        proposals.awaitLinearizable(hashRequests.back(index -> hashRequests.own(second -> compare(first, second, peers), this::giveUp), this::giveUp));
    }

    private void compare(HashAnswer first, HashAnswer second, Map<Long, HashAnswer> peers) {
        boolean hasChanged = second.revision() == first.revision() && second.compactRevision() == first.compactRevision() && second.hash() != first.hash();
        Predicate<HashAnswer> differs = peer -> peer.compactRevision() == first.compactRevision() && peer.hash() != first.hash();
        if (!hasChanged && peers.values().stream().noneMatch(differs)) {
            comparePeers(first, second, peers, differs);
            return;
        }
        hashRequests.isComparable(first, isComparable -> {
            if (!isComparable) {
                LOG.info("hashes not compared, because a compaction may be removing the last rows revision={}", first.revision());
                comparePeers(first, second, peers, _ -> false);
                return;
            }
            if (hasChanged) {
                suspect(hashRequests.self().memberId(), "its hash changed and its revision did not");
            }
            comparePeers(first, second, peers, differs);
        }, this::giveUp);
    }

    private void comparePeers(HashAnswer first, HashAnswer second, Map<Long, HashAnswer> peers, Predicate<HashAnswer> differs) {
        peers.forEach((member, peer) -> {
            if (peer.revision() > second.revision()) {
                suspect(member, "its revision " + peer.revision() + " is beyond the leader's " + second.revision());
            } else if (peer.compactRevision() > second.compactRevision()) {
                suspect(member, "its compact revision " + peer.compactRevision() + " is beyond the leader's " + second.compactRevision());
            } else if (differs.test(peer)) {
                suspect(member, "its hash at revision " + first.revision() + " is " + peer.hash() + ", the leader's " + first.hash());
            }
        });
        LOG.info("finished peer corruption check revision={} compact-revision={} number-of-peers-checked={}", first.revision(), first.compactRevision(),
                peers.size());
        over();
    }

    private void suspect(long member, String why) {
        corruptAlarm.impossible(member, "member " + MemberIds.hex(member) + ": " + why);
    }

    private void giveUp(Refusal refusal) {
        LOG.warn("members not compared, the next round tries again reason=\"{}\"", refusal.text());
        over();
    }
}
