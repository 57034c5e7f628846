package io.tenon.rollout.probe;

import io.tenon.api.NodeTimeoutException;
import io.tenon.api.RefusedException;
import io.tenon.api.ReplyFuture;
import io.tenon.api.comparison.ComparedMember;
import io.tenon.api.comparison.ComparedMember.Verdict;
import io.tenon.api.comparison.ComparisonResult;
import io.tenon.api.comparison.MemberComparison;
import io.tenon.api.contract.Contracts;
import io.tenon.api.maintenance.StoreCheck;
import io.tenon.api.maintenance.StoreChecks;
import io.tenon.api.proposal.Proposals;
import io.tenon.api.status.NodeStatus;
import io.tenon.api.status.StatusBoard;
import io.tenon.rollout.rules.DataComparison;
import io.tenon.rollout.rules.DataComparison.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Compares this member's data with that of the others, and checks its store. Its methods block, and work before clients are served. */
record DataComparator(Contracts contracts, Proposals proposals, StoreChecks checks, StatusBoard status) {
    /** Longer than the minute for which a comparison waits for a member that is cut off. */
    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(90);
    /** Several members hash their stores one after the other, perhaps twice, and on busy machines. */
    private static final long MIN_BYTES_PER_SECOND = 1 << 20;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    DataComparison compare() throws InterruptedException {
        MemberComparison comparison = contracts.slot(MemberComparison.class);
        try {
            if (!contracts.awaitProvider(MemberComparison.class)) {
                return new DataComparison(Kind.UNAVAILABLE, "the bundle corruption does not run");
            }
            // A member that is behind could compare an old revision only.
            ReplyFuture.of(proposals::confirmLeadership);
            long revision = status.read().running().map(NodeStatus.Running::revision).orElse(0L);
            ComparisonResult result = compareNow(comparison);
            // Callers share a comparison, which may have begun before the last writes.
            return judge(result.revision() < revision ? compareNow(comparison) : result);
        } catch (RefusedException | NodeTimeoutException failure) {
            return new DataComparison(Kind.UNKNOWN, failure.getMessage());
        }
    }

    private ComparisonResult compareNow(MemberComparison comparison) throws InterruptedException {
        ReplyFuture<ComparisonResult> reply = ReplyFuture.begin(comparison::compareNow);
        try {
            return reply.await(timeout().toSeconds());
        } finally {
            reply.answer().cancel(false);
        }
    }

    private Duration timeout() {
        return MIN_TIMEOUT.plusSeconds(status.read().running().map(running -> running.storage().inUseBytes()).orElse(0L) / MIN_BYTES_PER_SECOND);
    }

    /** Without a majority, a member that disagrees with another one counts as wrong, because it is the one that has changed. */
    static DataComparison judge(ComparisonResult result) {
        List<ComparedMember> others = result.members().stream().filter(member -> member.member().id() != result.self()).toList();
        Optional<ComparedMember> self = result.members().stream().filter(member -> member.member().id() == result.self()).findFirst();
        if (self.isEmpty() || self.get().data().isEmpty()) {
            return new DataComparison(Kind.UNKNOWN, "this member has no hash to compare");
        }
        List<ComparedMember> equal = others.stream().filter(other -> agree(self.get(), other, result)).toList();
        List<ComparedMember> unequal = others.stream().filter(other -> !equal.contains(other))
                .filter(other -> other.verdict().isDifference() || other.verdict() == Verdict.AGREES).toList();
        String revision = " at revision " + result.revision();
        if (unequal.isEmpty() && !self.get().verdict().isDifference()) {
            return !equal.isEmpty() || others.isEmpty() ? DataComparison.SAME
                    : new DataComparison(Kind.UNKNOWN, "no other member has told its hash" + revision);
        } else if (!unequal.isEmpty() && equal.size() >= unequal.size()) {
            return new DataComparison(Kind.OTHER_DIFFERS, names(unequal) + " and this member have different " + subject(unequal.getFirst()) + revision
                    + ", and this member agrees with " + names(equal));
        }
        return new DataComparison(Kind.DIFFERS, "this member and " + (unequal.isEmpty() ? "others" : names(unequal)) + " have different "
                + subject(self.get()) + revision);
    }

    /** If programs differ, no member gets a verdict, and only the hashes tell who is in the majority. */
    private static boolean agree(ComparedMember self, ComparedMember other, ComparisonResult result) {
        return (self.verdict() == Verdict.AGREES && other.verdict() == Verdict.AGREES)
                || (result.finding() == ComparisonResult.Finding.PROGRAMS_DIFFER && other.verdict() == Verdict.UNDECIDED
                && other.data().map(ComparedMember.Data::hash).equals(self.data().map(ComparedMember.Data::hash)));
    }

    private static String subject(ComparedMember member) {
        return member.verdict() == Verdict.LISTS_OTHER_MEMBERS ? "lists of members" : member.verdict() == Verdict.HAS_OTHER_USERS ? "users or roles" : "keys";
    }

    private static String names(List<ComparedMember> members) {
        return members.stream().map(member -> member.member().name()).collect(Collectors.joining(", "));
    }

    /** Reads all rows of the store. Empty if they are sound. */
    Optional<DataComparison> verify() throws InterruptedException {
        Duration timeout = timeout();
        // The operator's check may have begun before the last writes.
        if (!awaitCheck(timeout)) {
            return Optional.of(new DataComparison(Kind.UNKNOWN, "another check of the store is under way"));
        }
        try {
            checks.begin(StoreChecks.DEFAULT_BYTES_PER_SECOND);
        } catch (IllegalStateException refused) {
            return Optional.of(new DataComparison(Kind.UNKNOWN, refused.getMessage()));
        }
        try {
            awaitCheck(timeout);
            StoreCheck check = checks.progress().orElseThrow();
            return switch (check.phase()) {
                case SOUND -> Optional.empty();
                case DAMAGED -> Optional.of(new DataComparison(Kind.DIFFERS, "the store of the engine " + check.engine() + " is damaged: " + check.text()));
                case READING -> Optional.of(new DataComparison(Kind.UNKNOWN, "the check of the store has not ended within " + timeout.toSeconds() + " s"));
                case CANCELLED, FAILED -> Optional.of(new DataComparison(Kind.UNKNOWN, "the check of the store has ended early: " + check.text()));
            };
        } finally {
            checks.cancel();
        }
    }

    /** False if a check still runs after this time. */
    private boolean awaitCheck(Duration timeout) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (checks.progress().filter(check -> check.phase() == StoreCheck.Phase.READING).isPresent()) {
            if (System.nanoTime() - deadlineNanos >= 0) {
                return false;
            }
            Thread.sleep(POLL_INTERVAL);
        }
        return true;
    }
}
