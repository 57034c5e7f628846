package io.tenon.runtime.host.deploy;

/** A reason why a self-check does not pass, with one line for the operator. */
public record Complaint(Cause cause, String text) {
    public static final Complaint NO_LEADER = new Complaint(Cause.Kind.NO_LEADER, "no leader is known");

    public Complaint(String text) {
        this(Cause.Kind.OTHER, text);
    }
}
