package io.tenon.runtime.member.apply;

import io.tenon.api.memory.StateTooLargeException;
import io.tenon.api.metrics.MetricSink;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The heap that the replicated state takes and reserves, beside its limit (ADR 100). Written by the apply loop, and read by any thread. */
public final class StateMemory {
    private static final Logger LOG = LoggerFactory.getLogger(StateMemory.class);
    /** As the alert of the manual. */
    private static final int WARNING_PERCENT = 80;
    /** The log gets another line when the state has grown by this much. */
    private static final int LOG_STEP_PERCENT = 10;
    private static final int COMPACTION_MARGIN_PERCENT = 10;
    private static final long MIB = 1 << 20;

    private final long limitBytes;
    private volatile long usedBytes;
    private volatile boolean compacting;
    /** Owned by the apply loop. */
    private long nextLogPercent = WARNING_PERCENT;

    public StateMemory(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    public long limitBytes() {
        return limitBytes;
    }

    /** The used bytes at which writes stop. That is above the limit during a compaction, because the count includes the rows that it will remove. */
    public long alarmBytes() {
        return compacting ? limitBytes + limitBytes * COMPACTION_MARGIN_PERCENT / 100 : limitBytes;
    }

    /** As of the last batch of entries. */
    public long usedBytes() {
        return usedBytes;
    }

    /** Negative above the limit. */
    public long freeBytes() {
        return limitBytes - usedBytes;
    }

    /** Called on the apply loop. */
    public void update(long bytes, boolean isCompacting) {
        usedBytes = bytes;
        compacting = isCompacting;
        long percent = percent(bytes);
        if (percent >= nextLogPercent) {
            nextLogPercent = percent - percent % LOG_STEP_PERCENT + LOG_STEP_PERCENT;
            LOG.warn("the state nears or exceeds its part of the heap bytes={} limit-bytes={} hint=\"{}\"", bytes, limitBytes, remedy());
        } else if (percent < WARNING_PERCENT - LOG_STEP_PERCENT) {
            nextLogPercent = WARNING_PERCENT;
        }
    }

    /** For the operator, from {@value #WARNING_PERCENT} percent of the limit on. */
    public Optional<String> warning() {
        long bytes = usedBytes;
        return percent(bytes) < WARNING_PERCENT ? Optional.empty() : Optional.of("Keys, revisions, leases and users need " + bytes / MIB
                + " MiB of the heap, and the alarm NOSPACE stops writes at " + limitBytes / MIB + " MiB: " + remedy() + ".");
    }

    public String remedy() {
        return "delete keys and compact, or restart each member with at least " + StateTooLargeException.advice(usedBytes);
    }

    private long percent(long bytes) {
        return bytes * 100 / limitBytes;
    }

    public void report(MetricSink sink) {
        sink.gauge("tenon_state_heap_bytes", "Heap that keys, revisions, leases and users take, with the space for deleting all keys.", usedBytes);
        sink.gauge("tenon_state_heap_limit_bytes", "The value of tenon_state_heap_bytes at which this member raises the alarm NOSPACE.", limitBytes);
    }
}
