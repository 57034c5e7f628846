package io.tenon.runtime.member.apply;

import io.tenon.api.memory.StateTooLargeException;
import io.tenon.api.metrics.MetricSink;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The heap that the replicated state takes and reserves, and its two bounds (ADR 100). At the <em>limit</em>, the member refuses requests and raises NOSPACE.
 * Entries may still come, because a learner raises no alarm and other members may have larger heaps. Above the <em>maximum</em>, the apply loop stops before an
 * entry that may add to the state.
 *
 * <p>Written by the apply loop, and read by any thread.
 */
public final class StateMemory {
    private static final Logger LOG = LoggerFactory.getLogger(StateMemory.class);
    /** As the alert of the manual. */
    private static final int WARNING_PERCENT = 80;
    /** The log gets another line when the state has grown by this much. */
    private static final int LOG_STEP_PERCENT = 10;
    /** The maximum exceeds the limit by this part of it, for the entries that are logged before the alarm. */
    private static final int MARGIN_PARTS = 8;
    /** A state that is loaded above the maximum may grow by this part of the limit, because a put is necessary to empty it. */
    private static final int LOADED_MARGIN_PARTS = 64;
    /** The state may grow by more than the estimate for a write: by a quarter more for long keys, and by twice a value with the engine {@code memory}. */
    private static final int MAX_GROWTH_PER_BYTE = 2;
    /** Two backlogs come before the alarm: one while the member catches up, and one while the alarm is logged. Each may add more than twice its size. */
    private static final int BACKLOG_PARTS = 16;
    private static final long MIB = 1 << 20;

    private final long limitBytes;
    private final long ordinaryMaxBytes;
    private volatile long maxBytes = Long.MAX_VALUE;
    private volatile long usedBytes;
    private volatile long unsavedRowBytes;
    private volatile boolean compacting;
    // Owned by the apply loop.
    private final List<Runnable> whenSettled = new ArrayList<>();
    private long nextLogPercent = WARNING_PERCENT;

    public StateMemory(long limitBytes) {
        this.limitBytes = limitBytes;
        ordinaryMaxBytes = limitBytes + limitBytes / MARGIN_PARTS;
    }

    public long limitBytes() {
        return limitBytes;
    }

    /** As of the last batch of entries. */
    public long usedBytes() {
        return usedBytes;
    }

    /** Negative above the limit. */
    public long freeBytes() {
        return limitBytes - usedBytes;
    }

    /** True while the used bytes include rows that a compaction will remove. */
    public boolean isCompacting() {
        return compacting;
    }

    /** True while the state is at its limit, and a compaction may take it below. Writes are refused meanwhile, but without an alarm. */
    public boolean awaitsCompaction() {
        return compacting && usedBytes >= limitBytes;
    }

    /** True while the apply loop has to wait before an entry that may add to the state. */
    public boolean isAboveMaximum() {
        return usedBytes > maxBytes;
    }

    /**
     * The most state that this member's waiting writes may add, by their estimates. More could take the state of all members above the maximum. Negative if
     * the unsaved rows alone may do that, so that no write is admitted until they are saved.
     */
    public long maxWaitingBytes(int members) {
        return Math.floorDiv(Math.max(0, maxBytes - usedBytes) / MAX_GROWTH_PER_BYTE - unsavedRowBytes, Math.max(1, members));
    }

    /** The most bytes of entries that may wait to be applied, if the alarm is to come before the maximum. */
    public long maxBacklogBytes() {
        return Math.max(0, maxBytes - usedBytes) / BACKLOG_PARTS;
    }

    /** Runs work once the state is below its limit, or no compaction is left that could take it there. Called on the apply loop. */
    public void whenSettled(Runnable work) {
        if (awaitsCompaction()) {
            whenSettled.add(work);
        } else {
            work.run();
        }
    }

    /** The next update has the size of a state that was read from a store. Called on the apply loop. */
    void onLoad() {
        maxBytes = Long.MAX_VALUE;
    }

    /** Called on the apply loop. */
    void update(long bytes, boolean isCompacting) {
        usedBytes = bytes;
        compacting = isCompacting;
        // Each restart grants the margin again, so it ends where a start would refuse the state.
        maxBytes = Math.clamp(Math.min(bytes + limitBytes / LOADED_MARGIN_PARTS, StateTooLargeException.maxLoadedBytes()), ordinaryMaxBytes, maxBytes);
        logGrowth();
        while (!whenSettled.isEmpty() && !awaitsCompaction()) {
            whenSettled.removeFirst().run();
        }
    }

    /** Notes the applied rows that an engine in the heap will add to the used bytes when it saves them. Called on the apply loop. */
    void expectRows(long bytes) {
        unsavedRowBytes = bytes;
    }

    private void logGrowth() {
        long percent = percent();
        if (percent >= nextLogPercent) {
            nextLogPercent = percent - percent % LOG_STEP_PERCENT + LOG_STEP_PERCENT;
            LOG.warn("the state nears or exceeds its part of the heap bytes={} limit-bytes={} hint=\"{}\"", usedBytes, limitBytes, remedy());
        } else if (percent < WARNING_PERCENT - LOG_STEP_PERCENT) {
            nextLogPercent = WARNING_PERCENT;
        }
    }

    /** For the operator, from {@value #WARNING_PERCENT} percent of the limit on. Its remedy does not help a member that waits for a larger heap. */
    public Optional<String> warning() {
        return percent() < WARNING_PERCENT ? Optional.empty() : Optional.of("Keys, revisions, leases and users need " + usedBytes / MIB
                + " MiB of the heap, and the alarm NOSPACE stops writes at " + limitBytes / MIB + " MiB: " + remedy() + ".");
    }

    public String remedy() {
        // A compaction keeps the tombstones of its own revision.
        return "delete keys, disarm any alarm, put one small key, and compact up to that put; or restart each member with at least "
                + StateTooLargeException.advice(usedBytes);
    }

    /** Present while only a larger heap lets the state grow. The entries that wait may need more, so the advice names the other members too. */
    public Optional<String> shortage() {
        return !isAboveMaximum() || compacting ? Optional.empty() : Optional.of("keys, revisions, leases and users take " + usedBytes / MIB
                + " MiB; restart this member with the heap of the other members, and at least " + StateTooLargeException.advice(usedBytes)
                + "; the entries that wait may need more");
    }

    private long percent() {
        return usedBytes * 100 / limitBytes;
    }

    public void report(MetricSink sink) {
        sink.gauge("tenon_state_heap_bytes", "Heap that keys, revisions, leases and users take, with the space for deleting all keys.", usedBytes);
        sink.gauge("tenon_state_heap_limit_bytes", "The value of tenon_state_heap_bytes at which this member raises the alarm NOSPACE.", limitBytes);
    }
}
