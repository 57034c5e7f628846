package io.tenon.chaos.history;

/** An observation that no correct cluster allows. */
public record Anomaly(Kind kind, String text) {

    /** The kind of error, for tables. */
    public enum Kind {
        STALE_READ,
        WRONG_READ,
        LOST_WRITE,
        DOUBLED_WRITE,
        PHANTOM_WRITE,
        WRONG_SWAP,
        WRONG_ORDER,
        WATCHERS_DISAGREE,
        MISSING_EVENT,
        REPEATED_EVENT,
        REORDERED_EVENT,
        WRONG_EVENT,
        EARLY_PROGRESS,
        LOST_LEASE,
        UNENDING_LEASE,
        HELD_UP,
        NOT_LINEARIZABLE,
        DIFFERENT_HASHES,
        FAILED_REQUEST,
        FAILED_MAINTENANCE,
        WRONG_RECOVERY,
        ALERT,
        GROWTH,
        IDLE_TIMER,
        STUCK,
        CRASHED
    }

    @Override
    public String toString() {
        return kind + ": " + text;
    }
}
