package io.tenon.runtime.member.proposal;

import io.tenon.api.consensus.LogMark;

/**
 * Where a waiting proposal can be in the log. When the member has applied beyond that place without finding the proposal, it can never be applied, and is
 * proposed again: so it takes effect exactly once (ADR 46). Set by the raft loop, and read and cleared by the apply loop.
 */
final class ProposalPlace {
    /** The only term in which it can be logged, and its index if this member has logged it; {@link LogMark#ZERO} if neither is known. */
    private volatile LogMark place = LogMark.ZERO;

    /** @param mark its entry in this member's log; {@link LogMark#ZERO} if it was forwarded without a term */
    void logged(LogMark mark) {
        place = mark;
    }

    void forwarded(long term) {
        place = new LogMark(term, 0);
    }

    /** True, once, if an entry is applied that the proposal cannot follow: terms never decrease within a log. */
    boolean takeIfPassed(LogMark applied) {
        LogMark known = place;
        boolean passed = known.term() > 0 && (applied.term() > known.term() || known.index() > 0 && applied.index() >= known.index());
        if (passed) {
            place = LogMark.ZERO;
        }
        return passed;
    }

    /** A snapshot replaces the entries up to this one. If the proposal may be among them, it must not be proposed again. */
    void overtakenBy(LogMark snapshot) {
        LogMark known = place;
        if (known.term() > 0 && known.term() <= snapshot.term() && known.index() <= snapshot.index()) {
            place = LogMark.ZERO;
        }
    }
}
