package io.tenon.watch;

import io.tenon.api.kv.KeyHistory;

/**
 * How to read past revisions: the log has the newest, history has all but may block, and tasks run it on a worker.
 *
 * @param maxEventBytes see {@link WatchLimits#MAX_EVENT_BYTES}
 */
record HistoryAccess(EventLog log, KeyHistory history, BlockingTasks blockingTasks, long maxEventBytes) {

    HistoryAccess(EventLog log, KeyHistory history, BlockingTasks blockingTasks) {
        this(log, history, blockingTasks, WatchLimits.MAX_EVENT_BYTES);
    }
}
