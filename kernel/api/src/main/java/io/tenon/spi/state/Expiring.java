package io.tenon.spi.state;

/** A state machine whose leader proposes entries when the {@link io.tenon.api.loop.ExpiryClock} reaches some time. Called on the apply loop. */
public interface Expiring {

    /**
     * Proposes what is due, without waiting for the next tick. The host of a controlled clock repeats this on the leader after the clock has jumped.
     *
     * @param loopNanos the present time of the loops
     * @return true if this member leads, and all that is due has been applied
     */
    boolean expireDue(long loopNanos);

    /** Makes periodic work count its intervals from now, as after a start, so that a test does not depend on the time that earlier ones have skipped. */
    default void restartSchedule(long loopNanos) {
    }
}
