package io.tenon.top;

import io.tenon.api.call.CallProgress;
import io.tenon.api.call.EndedCall;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Adds up the calls of a few threads, so that a call costs one lookup and a lock that is seldom contended. The sums go to the history when their step is over,
 * when the buffer is full, and before a query. Thread-safe; its lock is taken before that of the history.
 */
final class CallBuffer {
    static final int MAX_ORIGINS = 256;

    private final LoadHistory history;
    private final Map<Origin, Usage> sums = new LinkedHashMap<>();
    /** The step of all sums. */
    private long step = Long.MIN_VALUE;

    CallBuffer(LoadHistory history) {
        this.history = history;
    }

    synchronized void addCall(Origin origin, long millis, EndedCall ended) {
        sumOf(origin, millis).addCall(ended);
    }

    synchronized void addProgress(Origin origin, long millis, CallProgress added) {
        sumOf(origin, millis).addProgress(added);
    }

    synchronized void addEvents(Origin origin, long millis, int events, long sizeBytes) {
        sumOf(origin, millis).addEvents(events, sizeBytes);
    }

    private Usage sumOf(Origin origin, long millis) {
        long current = Math.floorDiv(millis, LoadHistory.STEP_MILLIS);
        if (current != step || sums.size() == MAX_ORIGINS) {
            flush();
            step = current;
        }
        return sums.computeIfAbsent(origin, _ -> new Usage());
    }

    synchronized void flush() {
        if (!sums.isEmpty()) {
            history.add(step * LoadHistory.STEP_MILLIS, sums);
            sums.clear();
        }
    }
}
