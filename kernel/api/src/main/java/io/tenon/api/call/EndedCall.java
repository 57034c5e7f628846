package io.tenon.api.call;

/**
 * A call and its end.
 *
 * @param queuedNanos how long filters have delayed it, in total
 * @param endedNanos  by {@link System#nanoTime}
 */
public record EndedCall(ClientCall call, CallOutcome outcome, long queuedNanos, long endedNanos) {

    /** The time from its arrival to its end. */
    public long totalNanos() {
        return endedNanos - call.arrivedNanos();
    }
}
