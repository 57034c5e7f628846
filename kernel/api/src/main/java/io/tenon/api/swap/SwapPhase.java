package io.tenon.api.swap;

/** Phases of a swap, in order; the last two replace the remaining ones. */
public enum SwapPhase {
    /** Checks that the engine is deployed, its folder can be created and the disk has enough space. An added engine is probed. */
    CHECKING,
    /** Rows of the serving engine, as they were at the beginning, are copied to the new one. */
    COPYING,
    /** The copy is closed, opened again, read back and compared. */
    VERIFYING,
    /** The new engine gets the writes that were made meanwhile. */
    CATCHING_UP,
    /** The serving engine pauses for the last of these writes; both are compared, and MANIFEST is replaced. */
    SWITCHING,
    /** The new engine serves. Readers of the old one finish. */
    SERVING,
    /** Cancelled by the operator; the old engine stays in use. */
    CANCELLED,
    /** Failed for the reason that the progress gives; the old engine stays in use. */
    FAILED;

    /** True while the outcome is still open. */
    public boolean isUnderWay() {
        return compareTo(SERVING) < 0;
    }
}
