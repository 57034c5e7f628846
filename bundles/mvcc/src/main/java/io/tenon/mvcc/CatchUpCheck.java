package io.tenon.mvcc;

import io.tenon.api.ReplyFuture;
import io.tenon.api.proposal.Proposals;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Finds out whether this member applies entries when the cluster commits them. Entries have no time, so those that it applies later were made at an unknown
 * one. The member is behind after a start, a snapshot and a loss of contact, until a linearizable read shows that it has all committed entries. Owned by the
 * apply loop.
 */
final class CatchUpCheck {
    /** Longer than an election, in which no revisions are made. */
    static final long MAX_DELAY_NANOS = Duration.ofSeconds(5).toNanos();
    /** A learner never campaigns, so it keeps its leader when it is cut off. Only a read shows that it still has contact. */
    private static final long LEARNER_READ_INTERVAL_NANOS = Duration.ofSeconds(2).toNanos();

    private final Proposals proposals;
    private boolean behind = true;
    /** When this member last had contact with a leader. */
    private OptionalLong contactNanos = OptionalLong.empty();
    private Optional<CompletableFuture<Long>> read = Optional.empty();
    private long askedNanos;

    /** The member's part in the cluster, as far as it matters here. */
    enum Role {
        /** No history keeper runs or is expected, so no read is sent. */
        UNRECORDED,
        VOTER,
        LEARNER
    }

    CatchUpCheck(Proposals proposals) {
        this.proposals = proposals;
    }

    /** The state was replaced. */
    void restart() {
        behind = true;
        read = Optional.empty();
    }

    /** Returns whether the entries since the last tick may have been applied late. */
    boolean tick(long nowNanos, Role role) {
        long silentNanos = nowNanos - contactNanos.orElse(nowNanos);
        behind |= silentNanos > MAX_DELAY_NANOS;
        boolean late = behind;
        if (nowNanos - askedNanos > MAX_DELAY_NANOS) {
            read = Optional.empty(); // its answer would say nothing about the present
        }
        if (proposals.leader() != 0 && role != Role.LEARNER) {
            contactNanos = OptionalLong.of(nowNanos);
        }
        if (behind && proposals.isCurrent()) {
            behind = false;
        }
        boolean due = role != Role.UNRECORDED && behind || role == Role.LEARNER && silentNanos >= LEARNER_READ_INTERVAL_NANOS;
        if (due && read.isEmpty() && proposals.leader() != 0) {
            askedNanos = nowNanos;
            read = Optional.of(ReplyFuture.<Long>begin(proposals::awaitLinearizable).answer());
        }
        if (read.isPresent() && read.get().isDone()) {
            if (!read.get().isCompletedExceptionally()) {
                behind = false;
                contactNanos = OptionalLong.of(nowNanos);
            }
            read = Optional.empty();
        }
        return late;
    }

    /** Whether the next entries may be applied late. */
    boolean isBehind() {
        return behind;
    }
}
