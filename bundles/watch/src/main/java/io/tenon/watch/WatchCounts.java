package io.tenon.watch;

import io.tenon.api.metrics.MetricSink;
import java.util.concurrent.atomic.LongAdder;

/** The number of watchers, and of events sent to them since this bundle started. Written by the shards, read by any thread. */
final class WatchCounts {
    private final LongAdder watchers = new LongAdder();
    private final LongAdder watcherBytes = new LongAdder();
    private final LongAdder refused = new LongAdder();
    private final LongAdder tooLarge = new LongAdder();
    private final LongAdder lateWatchers = new LongAdder();
    private final LongAdder events = new LongAdder();

    long watcherBytes() {
        return watcherBytes.sum();
    }

    void watcherAdded(int heapBytes) {
        watchers.increment();
        watcherBytes.add(heapBytes);
    }

    void watcherRemoved(int heapBytes) {
        watchers.decrement();
        watcherBytes.add(-heapBytes);
    }

    /** A watcher found no memory, or there are too many. */
    void refused() {
        refused.increment();
    }

    void tooLarge() {
        tooLarge.increment();
    }

    /** A watcher has to read the past. */
    void fellBehind() {
        lateWatchers.increment();
    }

    void caughtUp() {
        lateWatchers.decrement();
    }

    void sent(long count) {
        events.add(count);
    }

    /** @param streams open ones */
    void report(MetricSink sink, int streams) {
        sink.gauge("etcd_debugging_mvcc_watch_stream_total", "Watch streams that are open.", streams);
        sink.gauge("etcd_debugging_mvcc_watcher_total", "Watchers of all streams.", watchers.sum());
        sink.gauge("tenon_watcher_memory_bytes", "Heap that watchers take with their keys.", watcherBytes.sum());
        sink.gauge("tenon_watcher_memory_limit_bytes", "Heap that watchers may take.", WatchLimits.MOST_WATCHER_BYTES);
        sink.counter("tenon_watchers_refused_total", "Watchers that were refused because of a limit.", refused.sum());
        sink.counter("tenon_watchers_too_large_total", "Responses whose events were too large for memory, and were read from the store in pieces.",
                tooLarge.sum());
        sink.gauge("etcd_debugging_mvcc_slow_watcher_total", "Watchers that have not been told everything yet.", lateWatchers.sum());
        sink.counter("etcd_debugging_mvcc_events_total", "Events sent to watchers.", events.sum());
        sink.gauge("etcd_debugging_mvcc_pending_events_total", "Events that wait for slow clients; always 0, since none are kept for them.", 0);
    }
}
