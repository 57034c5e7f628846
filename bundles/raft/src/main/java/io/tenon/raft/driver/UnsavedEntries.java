package io.tenon.raft.driver;

import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.memory.HeapCounter;
import io.tenon.api.metrics.MetricSink;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * Bounds the heap of the entries that wait in the inbox of messages or for the disk (ADR 100). A peer with a larger heap, or one that runs etcd, may send
 * hundreds of megabytes ahead. Its further appends are dropped, and Raft repeats them. A forwarded proposal is not repeated, so it does not yield to a
 * passing load. All other messages pass. Thread-safe.
 */
final class UnsavedEntries {
    /** The objects around a payload. */
    private static final int ENTRY_BYTES = 64;
    /** An alarm, a compaction or a change of members is smaller. The size of the inbox bounds such proposals. */
    private static final int MAX_SMALL_BYTES = 1 << 10;

    private final HeapCounter memory = new HeapCounter(HeapBudget.UNSAVED_ENTRIES, HeapBudget.UNSAVED_ENTRIES.bytes());
    private final LongAdder dropped = new LongAdder();
    private volatile boolean appendsPaused;

    /** Counts the entries of a peer's message; false if the message has to be dropped. */
    boolean admit(Message message) {
        if (message.entries().isEmpty()) {
            return true;
        }
        long bytes = bytesOf(message.entries());
        boolean fits;
        if (message.type() == MessageType.APPEND) {
            fits = !appendsPaused && memory.tryTake(bytes);
        } else {
            fits = message.type() != MessageType.PROPOSE || bytes <= MAX_SMALL_BYTES || memory.hasLastingRoom();
            memory.take(fits ? bytes : 0);
        }
        if (!fits) {
            dropped.increment();
        }
        return fits;
    }

    /** Drops all appends with entries as long as the apply loop is too far behind. */
    void followBacklog(long bytes, long maxBytes) {
        appendsPaused = bytes > maxBytes;
    }

    /** Counts entries that the core has accepted. */
    void add(List<Entry> entries) {
        memory.take(bytesOf(entries));
    }

    void remove(List<Entry> entries) {
        if (!entries.isEmpty()) {
            memory.release(bytesOf(entries));
        }
    }

    void report(MetricSink sink) {
        sink.counter("tenon_raft_messages_refused_total", "Messages of peers whose entries found no memory, because the disk or the apply loop is behind.", dropped.sum());
    }

    static long bytesOf(List<Entry> entries) {
        long bytes = 0;
        for (Entry entry : entries) {
            bytes += ENTRY_BYTES + entry.data().size();
        }
        return bytes;
    }
}
