package io.tenon.raft.driver;

import io.tenon.api.consensus.Entry;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.memory.HeapCounter;
import io.tenon.api.metrics.MetricSink;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * Bounds the heap of the entries that wait in the inbox of messages or for the disk (ADR 100). A peer with a larger heap, or one that runs etcd, may send
 * hundreds of megabytes ahead. Its further entries are dropped, and Raft repeats them. Messages without entries always pass. Thread-safe.
 */
final class UnsavedEntries {
    /** The objects around a payload. */
    private static final int ENTRY_BYTES = 64;

    private final HeapCounter memory = new HeapCounter(HeapBudget.UNSAVED_ENTRIES, HeapBudget.UNSAVED_ENTRIES.bytes());
    private final LongAdder dropped = new LongAdder();

    /** Counts the entries of a peer's message; false if the message has to be dropped. */
    boolean admit(List<Entry> entries) {
        boolean fits = entries.isEmpty() || memory.tryTake(bytesOf(entries));
        if (!fits) {
            dropped.increment();
        }
        return fits;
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
        sink.counter("tenon_raft_messages_refused_total", "Messages of peers whose entries found no memory, because the disk is behind.", dropped.sum());
    }

    private static long bytesOf(List<Entry> entries) {
        long bytes = 0;
        for (Entry entry : entries) {
            bytes += ENTRY_BYTES + entry.data().size();
        }
        return bytes;
    }
}
