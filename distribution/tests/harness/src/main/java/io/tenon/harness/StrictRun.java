package io.tenon.harness;

/** The limits that tests of updates and swaps assert with {@code -Dtenon.test.strict=true}. Such a run needs the machine to itself. */
public final class StrictRun {
    public static final boolean ENABLED = Boolean.getBoolean("tenon.test.strict");
    /** The longest time that a call may wait for its answer. */
    public static final long MAX_PAUSE_MILLIS = 3_000;
    /** The TTL of the leases that must survive. */
    public static final long LEASE_SECONDS = 6;
    /** The size of a {@link CallBacklog}. */
    public static final int OPEN_CALLS = 2_000;

    private StrictRun() {
    }

    /** Fails a strict run if clients have waited too long during this event. Does nothing in other runs. */
    public static void assertPause(String event, long pauseMillis) {
        if (ENABLED && pauseMillis > MAX_PAUSE_MILLIS) {
            throw new AssertionError(event + ": clients waited " + pauseMillis + " ms, and the limit is " + MAX_PAUSE_MILLIS + " ms");
        }
    }
}
