package io.tenon.chaos.machine;

import java.nio.file.Path;

/**
 * The disks of members, by the names of members. One thread creates, disturbs and releases them; {@link #close} may come from another one at
 * any time, and ends all faults.
 */
public interface Disks extends AutoCloseable {

    /**
     * Creates the disk of one more member.
     *
     * @param folder the member's own
     * @return a folder that may not exist yet, for its data
     */
    Path make(String member, Path folder);

    /** Releases the disk of a removed member, whose process has ended. */
    void release(String member);

    boolean canFill(String member);

    /** True if {@link #slow} and {@link #stall} are possible, for all members. */
    boolean canSlow();

    /** Fills this member's disk completely. */
    void fill(String member);

    /** Limits this member's disk to this many writes a second. */
    void slow(String member, int writesPerSecond);

    /** Stops this member's disk: no write finishes. */
    void stall(String member);

    /** Restores the space and the speed of all disks. */
    void restore();

    /** Restores all disks for good. A process that waits for its disk can then end. */
    void letGo();

    /** Called after all members have ended. */
    @Override
    void close();
}
