package io.tenon.corruption;

import io.tenon.api.Refusal;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.loop.Loop;
import java.time.Duration;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares this member with all others once, before it serves: the hash at its newest revision, which by then has all entries that were committed
 * when it started. Members that do not answer, lag behind, or have another compaction are ignored.
 *
 * <pre>
 * state      event                                        next
 * waiting    begin()                                      comparing
 * comparing  no hash of the same compaction differs       passed
 * comparing  a hash differs, but this member has no keys  passed, with a warning
 * comparing  a hash differs otherwise                     the node stops
 * comparing  this member cannot compute its hash          the node stops
 * </pre>
 *
 * <p>Runs as a loop of its own; {@link #begin} and {@link #passed} are called on any thread.
 */
final class InitialCheck implements Loop {
    private static final Logger LOG = LoggerFactory.getLogger(InitialCheck.class);

    private final HashRequests hashRequests;
    private final Duration limit;
    private final Consumer<String> fail;
    /** Owned by the loop. It implies {@link #begun}, and {@link #passed} implies it. None of the three is reset. */
    private boolean asked;
    private volatile boolean begun;
    private volatile boolean passed;

    /**
     * @param limit of the question to each address of the others
     * @param fail  stops the node
     */
    InitialCheck(HashRequests hashRequests, Duration limit, Consumer<String> fail) {
        this.hashRequests = hashRequests;
        this.limit = limit;
        this.fail = fail;
    }

    /** Begins with the loop's next step, once. */
    void begin() {
        begun = true;
    }

    boolean passed() {
        return passed;
    }

    @Override
    public int step(long nowNanos) {
        int done = hashRequests.work();
        if (begun && !asked) {
            asked = true;
            LOG.info("starting initial corruption check member={}", name());
            hashRequests.own(own -> hashRequests.others(own.revision(), limit, peerHashes -> compare(own, peerHashes)), this::cannotHash);
            done++;
        }
        return done;
    }

    private void compare(HashAnswer own, HashRequests.PeerHashes peerHashes) {
        if (peerHashes.hashes().values().stream().noneMatch(peer -> peer.compactRevision() == own.compactRevision() && peer.hash() != own.hash())) {
            logDifferences(own, peerHashes);
            pass(own, peerHashes);
            return;
        }
        hashRequests.isComparable(own, isComparable -> {
            if (isComparable) {
                logDifferences(own, peerHashes);
                fail.accept(name() + " found data inconsistency with peers");
            } else {
                LOG.warn("the hashes differ, but this member has no keys, so a compaction may be removing the last rows revision={} next=\"compare --now\"",
                        own.revision());
                passed = true;
            }
        }, this::cannotHash);
    }

    private static void logDifferences(HashAnswer own, HashRequests.PeerHashes peerHashes) {
        peerHashes.hashes().forEach((member, peer) -> {
            if (peer.hash() == own.hash()) {
                return;
            }
            if (peer.compactRevision() == own.compactRevision()) {
                LOG.error("member has another hash of the same revision member={} revision={} compact-revision={} hash={} own-hash={}",
                        MemberIds.hex(member), own.revision(), own.compactRevision(), peer.hash(), own.hash());
            } else {
                LOG.warn("hash of another compaction is not compared member={} revision={} compact-revision={} own-compact-revision={}",
                        MemberIds.hex(member), own.revision(), peer.compactRevision(), own.compactRevision());
            }
        });
    }

    private void pass(HashAnswer own, HashRequests.PeerHashes peerHashes) {
        LOG.info("initial corruption checking passed; no corruption revision={} compact-revision={} compared={} others={}", own.revision(),
                own.compactRevision(), peerHashes.hashes().size(), peerHashes.asked());
        passed = true;
    }

    private void cannotHash(Refusal refusal) {
        fail.accept(name() + " failed to fetch hash (" + refusal.text() + ")");
    }

    private String name() {
        return MemberIds.hex(hashRequests.self().memberId());
    }
}
