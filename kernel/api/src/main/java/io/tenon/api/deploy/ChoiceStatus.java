package io.tenon.api.deploy;

/**
 * One choice of an operator, and whether it counts (ADR 101).
 *
 * @param value  {@code start} or {@code stop}, the version of a jar, or the value of a flag; a secret is hidden
 * @param author empty for a choice of the release 0.4.0
 * @param note   one line with the flag that it overrides, or the reason why it does not count; empty if there is neither
 */
public record ChoiceStatus(Subject subject, String value, Scope scope, String author, Standing standing, String note) {
    /** In the order in which a change applies them: a jar may bring the flags and the bundle that the other kinds name. */
    public enum Kind { JAR, SETTING, STATE }

    /** @param name of a flag without its hyphens, or of a bundle as operators read it */
    public record Subject(Kind kind, String name) {
    }

    /** From the widest to the narrowest. */
    public enum Scope {
        /** A rollout has made the choice for all members. */
        CLUSTER,
        /** A rollout has made it for this member. */
        EXCEPTION,
        /** A local command has stored it in the data directory. */
        KEPT,
        UNTIL_RESTART;

        /** As operators read it. */
        public String text() {
            return switch (this) {
                case CLUSTER -> "cluster";
                case EXCEPTION -> "member (rollout)";
                case KEPT -> "member";
                case UNTIL_RESTART -> "until the next start";
            };
        }

        /** True if only a rollout changes such a choice. */
        public boolean isRolledOut() {
            return this == CLUSTER || this == EXCEPTION;
        }
    }

    /** At most one choice of a subject counts. */
    public enum Standing {
        COUNTS,
        /** A choice with a narrower scope counts. */
        HIDDEN,
        /** The flag was changed after the choice. */
        FLAG_CHANGED,
        /** It contradicts an invariant of the plan, for example by stopping a protection. */
        REFUSED,
        /** Its flag, value or jar does not fit this installation. */
        UNUSABLE
    }

    /** The choice as its command has it: {@code start}, {@code stop}, {@code update VERSION} or {@code set VALUE}. */
    public String command() {
        return switch (subject.kind) {
            case JAR -> "update " + value;
            case SETTING -> "set " + value;
            case STATE -> value;
        };
    }
}
