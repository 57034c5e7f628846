package io.tenon.api.call;

import org.osgi.annotation.versioning.ProviderType;

/**
 * A call that the filters have admitted. It uses its share of the node until it is paused or ended, so the edge must end it in every case. Any thread may call
 * it, one at a time; nothing blocks or throws.
 */
@ProviderType
public interface AdmittedCall {

    /**
     * The node has made a piece of a long answer, and does no more work for the call until {@link #resume}. A client that reads slowly then delays no other.
     *
     * @param pieceBytes the size of that piece
     */
    void pause(long pieceBytes);

    /**
     * Asks to make the next piece, after {@link #pause}. An answer that has begun is delayed, but not refused.
     *
     * @param next runs before this returns, or later on any thread; it may not run if the call ends before
     */
    void resume(Runnable next);

    /** Ends the call when the node has answered it, also if its client has left before. Only the first call counts. */
    void end(CallOutcome outcome);
}
