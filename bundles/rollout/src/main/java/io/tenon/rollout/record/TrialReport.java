package io.tenon.rollout.record;

import java.util.Objects;

/**
 * The last trial of a member.
 *
 * @param rollout   the id of the rollout
 * @param attempt   as in {@link Rollout.Steps}
 * @param isInUse   true until the member has taken the change back and compared its data, or the cluster has accepted the change
 * @param isApplied true while the member has made a change that it would have to take back
 * @param text      one line for the operator: the progress, the reason of a failure, or a reservation about a pass
 */
public record TrialReport(String rollout, int attempt, Phase phase, boolean isInUse, boolean isApplied, String text) {

    /** The last three are final, except that a member can still fail after it has passed. */
    public enum Phase {
        APPLYING,
        OBSERVING,
        PASSED,
        FAILED,
        /** The member has restarted, which has ended the trial. */
        LOST
    }

    public TrialReport {
        Objects.requireNonNull(rollout, "rollout");
        Objects.requireNonNull(phase, "phase");
        Objects.requireNonNull(text, "text");
    }
}
