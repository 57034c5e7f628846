package io.tenon.raft.driver;

/**
 * Counts the ticks for which one part of a member has made no progress, and decides when that is too long for a leader.
 *
 * <p>A part that has come back from two stalls lately is slow, not hung. If it is slow on all members, leadership would go round for ever. So the timeout
 * is then twice the longer of these stalls, up to a limit. Owned by the raft loop.
 */
final class StallTimer {
    private static final int MAX_TIMEOUT_FACTOR = 4;
    /** A stall is forgotten this many election timeouts after its end. */
    private static final int MEMORY_ELECTIONS = 60;

    private final long minTimeoutTicks;
    private final long memoryTicks;
    private long nowTicks;
    /** Read by any thread. */
    private volatile long ticks;
    private EndedStall last = EndedStall.NONE;
    private EndedStall beforeLast = EndedStall.NONE;

    private record EndedStall(long ticks, long forgottenAtTicks) {
        static final EndedStall NONE = new EndedStall(0, 0);
    }

    StallTimer(long minTimeoutTicks, int electionTicks) {
        this.minTimeoutTicks = minTimeoutTicks;
        memoryTicks = (long) MEMORY_ELECTIONS * electionTicks;
    }

    /** @param maxTicks the part has made progress this many ticks ago, or later */
    void tick(long maxTicks) {
        nowTicks++;
        long before = ticks;
        if (maxTicks < before && before >= minTimeoutTicks) {
            beforeLast = last;
            last = new EndedStall(before, nowTicks + memoryTicks);
        }
        ticks = Math.min(before + 1, maxTicks);
    }

    /** Thread-safe. */
    long ticks() {
        return ticks;
    }

    boolean isOverdue() {
        // As of the beginning of the present stall, so that its timeout does not change while it lasts.
        boolean slow = nowTicks - ticks < beforeLast.forgottenAtTicks;
        return ticks >= (slow ? Math.min(2 * Math.max(last.ticks, beforeLast.ticks), MAX_TIMEOUT_FACTOR * minTimeoutTicks) : minTimeoutTicks);
    }
}
