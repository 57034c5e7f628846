package io.tenon.raft.driver;

import io.tenon.api.consensus.Entry;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Counts the bytes of the entries that are committed and not applied yet. Entries that are not committed never count, because a leader may need further
 * appends to commit them. The count is 0 whenever all committed entries are applied. Owned by the raft loop.
 */
final class ApplyBacklog {
    /** Beyond this many, runs are joined, so that a stopped apply loop costs no memory. The count then falls late. */
    private static final int MAX_RUNS = 1_024;

    private final ArrayDeque<Run> logged = new ArrayDeque<>();
    private final ArrayDeque<Run> committed = new ArrayDeque<>();
    private long committedBytes;

    private record Run(long lastIndex, long bytes) {
    }

    /** Notes entries that go to the log. */
    void add(List<Entry> entries) {
        if (!entries.isEmpty()) {
            append(logged, new Run(entries.getLast().index(), UnsavedEntries.bytesOf(entries)));
        }
    }

    /** Advances to these indexes, and returns the count. */
    long bytesAt(long commitIndex, long appliedIndex) {
        while (!logged.isEmpty() && logged.peek().lastIndex <= commitIndex) {
            committedBytes += logged.peek().bytes;
            append(committed, logged.remove());
        }
        while (!committed.isEmpty() && committed.peek().lastIndex <= appliedIndex) {
            committedBytes -= committed.remove().bytes;
        }
        return committedBytes;
    }

    private static void append(ArrayDeque<Run> runs, Run run) {
        runs.add(runs.size() < MAX_RUNS ? run : new Run(run.lastIndex, run.bytes + runs.removeLast().bytes));
    }
}
