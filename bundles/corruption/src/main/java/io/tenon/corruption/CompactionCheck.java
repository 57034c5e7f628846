package io.tenon.corruption;

import io.tenon.api.cluster.MemberIds;
import io.tenon.api.kv.KeyValues.CompactionHash;
import io.tenon.api.proposal.Proposals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * While this member leads, it asks the others from time to time for the hashes of compactions, newest first, until all of them have answered
 * for one. Every member computes them at the same entry, so this costs nothing and no follower is too slow for it.
 */
final class CompactionCheck extends LeaderCheckLoop {
    private static final Logger LOG = LoggerFactory.getLogger(CompactionCheck.class);

    private final Supplier<List<CompactionHash>> hashes;
    private final Duration limit;
    private final CorruptAlarm corruptAlarm;
    /** All members agreed on this compaction, and so on those before it. */
    private long agreedRevision;

    /**
     * The hashes to compare, and the alarm if they differ.
     *
     * @param limit of each question
     */
    record Options(Supplier<List<CompactionHash>> hashes, CorruptAlarm corruptAlarm, Duration limit) {
    }

    CompactionCheck(Proposals proposals, HashRequests hashRequests, Duration period, Options options) {
        super(proposals, hashRequests, period);
        hashes = options.hashes();
        limit = options.limit();
        corruptAlarm = options.corruptAlarm();
    }

    @Override
    void begin() {
        LOG.info("starting compact hash check");
        compareFrom(0, hashes.get().stream().filter(hash -> hash.revision() > agreedRevision)
                .sorted(Comparator.comparingLong(CompactionHash::revision).reversed()).toList());
    }

    private void compareFrom(int index, List<CompactionHash> newestFirst) {
        if (index == newestFirst.size()) {
            finish(index);
            return;
        }
        CompactionHash hash = newestFirst.get(index);
        hashRequests.others(hash.revision(), limit, peerHashes -> {
            if (isSettled(hash, peerHashes)) {
                finish(index + 1);
            } else {
                compareFrom(index + 1, newestFirst);
            }
        });
    }

    private void finish(int checkedCount) {
        LOG.info("finished compaction hash check number-of-hashes-checked={}", checkedCount);
        over();
    }

    /** True if all members agree, or are known to differ. */
    private boolean isSettled(CompactionHash own, HashRequests.PeerHashes peerHashes) {
        Map<Long, List<Long>> membersByHash = new TreeMap<>(Map.of(own.hash(), new ArrayList<>(List.of(hashRequests.self().memberId()))));
        int compared = 0;
        for (Map.Entry<Long, HashAnswer> peer : peerHashes.hashes().entrySet()) {
            HashAnswer answer = peer.getValue();
            if (answer.compactRevision() == own.compactRevision()) {
                membersByHash.computeIfAbsent(answer.hash(), hash -> new ArrayList<>()).add(peer.getKey());
                compared++;
            } else {
                LOG.info("hash of another compaction is not compared member={} revision={} compact-revision={} its-compact-revision={}",
                        MemberIds.hex(peer.getKey()), own.revision(), own.compactRevision(), answer.compactRevision());
            }
        }
        if (membersByHash.size() > 1) {
            corruptAlarm.different(membersByHash, peerHashes.asked() + 1, "hashes of compaction " + own.revision() + " differ: " + text(membersByHash));
            return true;
        }
        if (compared < peerHashes.asked()) {
            return false;
        }
        agreedRevision = own.revision();
        LOG.info("successfully checked hash on whole cluster revision={} compact-revision={} number-of-peers-checked={}", own.revision(),
                own.compactRevision(), compared);
        return true;
    }

    private static String text(Map<Long, List<Long>> membersByHash) {
        return membersByHash.entrySet().stream()
                .map(entry -> entry.getKey() + " has " + String.join(" ", entry.getValue().stream().map(MemberIds::hex).toList()))
                .reduce((left, right) -> left + ", " + right).orElse("");
    }
}
