package io.tenon.runtime.member.apply;

import io.tenon.api.consensus.Stall;
import java.util.Optional;

/**
 * Tells other threads whether the apply loop does its work. The loop names deadlines instead of the times of its steps, because an idle loop sleeps for
 * longer than a short election timeout. A new value is written about once a tick, not once a step. Written by the apply loop, read by any thread.
 */
public final class ApplyProgress {
    private volatile Optional<State> state = Optional.empty();
    private volatile boolean lent;

    /**
     * The loop at the end of a step.
     *
     * @param stepDueNanos when its next step is due at the latest
     * @param workDueNanos the same as of the last step without an obstacle
     * @param obstacle     the reason why it cannot apply the next entry, or run the state machines' timers
     */
    public record State(long stepDueNanos, long workDueNanos, Optional<Stall.Cause> obstacle) {
    }

    /** Empty until the first step has ended. */
    public Optional<State> state() {
        return state;
    }

    /** True while work that reads a whole store runs in the place of the loop. */
    public boolean isLent() {
        return lent;
    }

    void onLend() {
        lent = true;
    }

    void onStepBegin() {
        if (lent) {
            lent = false;
        }
    }

    void onStepEnd(long stepDueNanos, Optional<Stall.Cause> obstacle) {
        Optional<State> before = state;
        if (before.isEmpty() || before.get().stepDueNanos != stepDueNanos || !before.get().obstacle.equals(obstacle)) {
            long workDueNanos = obstacle.isPresent() && before.isPresent() ? before.get().workDueNanos : stepDueNanos;
            state = Optional.of(new State(stepDueNanos, workDueNanos, obstacle));
        }
    }
}
