package io.tenon.rollout.rules;

/**
 * The result of the calls that a member makes to itself during a trial.
 *
 * @param text what was seen, as one line for the operator; empty if the member is healthy
 */
public record ProbeResult(Kind kind, String text) {
    public static final ProbeResult HEALTHY = new ProbeResult(Kind.HEALTHY, "");

    /** How the calls have ended, from best to worst. */
    public enum Kind {
        HEALTHY,
        /** The outcome of a bundle's first attempt is not known yet. The text names the attempt. */
        PENDING,
        /** The member has a problem that it did not have before the change, or an HTTP probe has stopped answering. */
        PROBLEM,
        /** The member refuses or holds back a call that has to pass, and an election does not explain that. */
        REFUSED,
        /** A call had no answer, or the member is not ready. An election or a partition looks the same. */
        UNANSWERED,
        /** The member is at fault. */
        FAILED
    }
}
