package io.tenon.fairness.schedule;

import java.time.Duration;

/**
 * For how long one lane has contention, and when the peers are asked about it. The scheduler reports the lighter flows that it finds, and the lane's queue
 * holds calls back while the contention lasts. Used by one thread at a time.
 */
final class Contention {
    /** Contention outlasts the call that has shown it by this time, which covers the pauses of a client that renews a lock every few seconds. */
    static final Duration TIME = Duration.ofSeconds(5);
    /** A flow with further open calls shows the contention again soon. This short time limits the effect of a load that begins unevenly. */
    private static final Duration BUSY_TIME = Duration.ofSeconds(1);
    /** During a flood, the peers are asked at this interval. It bounds the time for which a client that arrives at a peer is unprotected. */
    static final Duration QUESTION_INTERVAL = Duration.ofMillis(100);
    /** The interval after a peer has reported contention. Its answer holds until two further ones are overdue. */
    static final Duration CONTENDED_QUESTION_INTERVAL = Duration.ofSeconds(1);
    static final Duration PEER_TIME = CONTENDED_QUESTION_INTERVAL.multipliedBy(3);

    /** The end of the contention for a flow of this member. Only {@link #end} moves it back. */
    private long untilNanos;
    /** The same for a flow of a peer. The lane has contention until the later of the two times. */
    private long peerUntilNanos;
    private long nextQuestionNanos;

    Contention(long nowNanos) {
        untilNanos = nowNanos;
        peerUntilNanos = nowNanos;
        nextQuestionNanos = nowNanos;
    }

    /** This flow is served beside a sibling that demands much more of the lane. */
    void onLighterFlow(Flow served, long nowNanos) {
        extend(served.hasCalls() ? BUSY_TIME : TIME, nowNanos);
    }

    /** A peer has a flood, and a client of this member is lighter. */
    void onHeavierPeer(long nowNanos) {
        extend(PEER_TIME, nowNanos);
    }

    private void extend(Duration time, long nowNanos) {
        long endNanos = nowNanos + time.toNanos();
        if (endNanos - untilNanos > 0) {
            untilNanos = endNanos;
        }
    }

    /** A peer has answered that it serves a lighter flow. */
    void onLighterPeer(long nowNanos) {
        nextQuestionNanos = nowNanos + CONTENDED_QUESTION_INTERVAL.toNanos();
        peerUntilNanos = nowNanos + PEER_TIME.toNanos();
    }

    /** Returns true if the peers are to be asked about a flood now, and then begins the interval until the next question. */
    boolean beginQuestion(long nowNanos) {
        boolean due = nowNanos - nextQuestionNanos >= 0;
        if (due) {
            nextQuestionNanos = nowNanos + QUESTION_INTERVAL.toNanos();
        }
        return due;
    }

    void end(long nowNanos) {
        untilNanos = nowNanos;
        peerUntilNanos = nowNanos;
    }

    boolean isForOwnFlow(long nowNanos) {
        return untilNanos - nowNanos > 0;
    }

    boolean isForPeer(long nowNanos) {
        return peerUntilNanos - nowNanos > 0;
    }

    boolean lasts(long nowNanos) {
        return isForOwnFlow(nowNanos) || isForPeer(nowNanos);
    }
}
