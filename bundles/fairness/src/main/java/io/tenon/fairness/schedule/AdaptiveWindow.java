package io.tenon.fairness.schedule;

import java.util.Arrays;

/**
 * The cost that heavy flows may have open in one lane. The window grows while its calls are faster than the lane's target, and shrinks while they are slower.
 * The target follows from the base time, which a call takes with the smallest window, so a slow disk or a distant leader makes the window larger.
 *
 * <p>The window changes once in a round, and a round ends when one window of its own calls is answered. An election or a pause therefore spoils one round,
 * however long it lasts. Owned by the {@link FairScheduler}.
 */
final class AdaptiveWindow {
    static final long MIN_COST = 16;
    private static final long MAX_COST = 1 << 16;
    private static final double MAX_STEP = 1.5;
    /** One of this many rounds is a probe with the smallest window. A base time from a full window would include the queue, and rise without end. */
    private static final int PROBE_ROUNDS = 16;
    private static final int KEPT_PROBES = 3;

    private final Lane lane;
    /** The lowest mean of a round, since each of the last probes. */
    private final long[] baseNanos = new long[KEPT_PROBES];
    private int latestProbe;
    private long targetNanos;
    private long cost = MIN_COST;
    private long round;
    private boolean filled;
    private long answeredCost;
    private long answeredCalls;
    private long answeredNanos;

    AdaptiveWindow(Lane lane) {
        this.lane = lane;
        Arrays.fill(baseNanos, Long.MAX_VALUE);
        targetNanos = lane.targetNanos(0);
    }

    /** The limit of this round. */
    long limit() {
        return round % PROBE_ROUNDS == 0 ? MIN_COST : cost;
    }

    /** The limit outside of probes. */
    long cost() {
        return cost;
    }

    long round() {
        return round;
    }

    long targetNanos() {
        return targetNanos;
    }

    /** A call waits for the window. A window that is not used up does not change, because the times of its calls say nothing about its size. */
    void onFilled() {
        filled = true;
    }

    /** A call that was admitted in this round has been answered. */
    void onAnswer(long callCost, long tookNanos) {
        answeredCost += callCost;
        answeredCalls++;
        answeredNanos += tookNanos;
        if (answeredCost >= limit()) {
            endRound(Math.max(1, answeredNanos / answeredCalls));
        }
    }

    private void endRound(long meanNanos) {
        if (limit() == MIN_COST) {
            latestProbe = (latestProbe + 1) % KEPT_PROBES;
            baseNanos[latestProbe] = meanNanos;
        } else {
            baseNanos[latestProbe] = Math.min(baseNanos[latestProbe], meanNanos);
        }
        targetNanos = lane.targetNanos(Arrays.stream(baseNanos).min().orElseThrow());
        if (filled && limit() == cost) {
            double step = Math.clamp((double) targetNanos / meanNanos, 1 / MAX_STEP, MAX_STEP);
            cost = Math.clamp(Math.round(cost * step), MIN_COST, MAX_COST);
        }
        round++;
        filled = false;
        answeredCost = 0;
        answeredCalls = 0;
        answeredNanos = 0;
    }
}
