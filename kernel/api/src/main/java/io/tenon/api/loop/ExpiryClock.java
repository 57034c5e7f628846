package io.tenon.api.loop;

/**
 * The time by which leases, tokens and old revisions expire. It is the loops' clock, except in an embedded server, whose host registers this service before
 * any bundle starts, so that a test can pause and advance it. Timeouts of requests never follow it. Thread-safe; never goes back.
 */
public interface ExpiryClock {
    /** The clock of every server that is not embedded. */
    ExpiryClock REAL = new ExpiryClock() {
        @Override
        public long nanos(long loopNanos) {
            return loopNanos;
        }

        @Override
        public long epochMillis() {
            return System.currentTimeMillis();
        }

        @Override
        public boolean isControlled() {
            return false;
        }
    };

    /**
     * This clock's time, of no particular origin. A controlled clock answers its present time, whatever the argument.
     *
     * @param loopNanos an instant near the present, by {@link LoopHost#nowNanos}
     */
    long nanos(long loopNanos);

    /** The time of day, for signed tokens. */
    long epochMillis();

    /** True if a test controls this clock: a jump is then time that has passed, and a pause of the process is not. */
    boolean isControlled();
}
