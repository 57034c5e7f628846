package io.tenon.api.call;

/**
 * A call and its end.
 *
 * @param queuedNanos how long filters have delayed it, in total
 * @param endedNanos  by {@link System#nanoTime}
 * @param reported    the sum of what {@link io.tenon.spi.call.CallFilter#onProgress} was told. The outcome and the total time include it
 */
public record EndedCall(ClientCall call, CallOutcome outcome, long queuedNanos, long endedNanos, CallProgress reported) {

    /** A call without earlier reports. */
    public EndedCall(ClientCall call, CallOutcome outcome, long queuedNanos, long endedNanos) {
        this(call, outcome, queuedNanos, endedNanos, CallProgress.NONE);
    }

    /** The time from its arrival to its end. */
    public long totalNanos() {
        return endedNanos - call.arrivedNanos();
    }
}
