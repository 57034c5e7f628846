package io.tenon.api.call;

/** A part of the time and of the answer of a call that is answered in pieces. */
public record CallProgress(long nanos, long responseBytes) {
    /** No time, and no bytes. */
    public static final CallProgress NONE = new CallProgress(0, 0);
}
