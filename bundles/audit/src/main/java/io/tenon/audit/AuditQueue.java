package io.tenon.audit;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The records that wait for the writer, bounded in bytes, and the counts of those that it will not get. Any thread adds, and never waits for the disk. One
 * thread takes.
 */
final class AuditQueue {
    static final long MAX_BYTES = 16 << 20;
    /** The strict mode refuses calls above this size. The rest of the queue is kept for calls that were admitted before. */
    static final long MAX_UNRESERVED_BYTES = MAX_BYTES / 2;
    /** With this many new bytes, the writer stops gathering. */
    private static final long MAX_GATHERED_BYTES = 256 << 10;
    /** The header of an array, and the reference to it. */
    private static final int RECORD_OVERHEAD_BYTES = 32;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private Deque<byte[]> records = new ArrayDeque<>();
    private long untakenBytes;
    private long untakenDrops;
    private long untakenRefusals;
    private boolean untakenStop;
    private boolean stopping;
    private boolean closing;
    private boolean closed;
    /** Includes the records that the writer has taken and not yet written. Changed under the lock, like the totals. */
    private volatile long sizeBytes;
    private volatile long droppedTotal;
    private volatile long refusedTotal;

    /** The part of the queue that a record may use. A flood of denials must not displace the records of changes. */
    enum Share { UNRESERVED, ALL }

    /** Everything that has happened since the previous batch. The taker owns the records, and calls {@link #release} once it has written them. */
    record Batch(Deque<byte[]> records, long sizeBytes, long dropped, long refused, boolean endsWithStop) {
    }

    /** Adds a record, or counts it as dropped. Returns false if the writer has taken its last batch, so that not even the count reaches the log. */
    boolean add(byte[] record, Share share) {
        long costBytes = record.length + (long) RECORD_OVERHEAD_BYTES;
        lock.lock();
        try {
            if (closed || sizeBytes + costBytes > (share == Share.ALL ? MAX_BYTES : MAX_UNRESERVED_BYTES)) {
                countDropped(1);
                return !closed;
            }
            if (isEmpty() || (untakenBytes < MAX_GATHERED_BYTES && untakenBytes + costBytes >= MAX_GATHERED_BYTES)) {
                changed.signal();
            }
            records.add(record);
            untakenBytes += costBytes;
            sizeBytes = sizeBytes + costBytes;
            return true;
        } finally {
            lock.unlock();
        }
    }

    void countDropped(long count) {
        change(() -> {
            untakenDrops += count;
            droppedTotal = droppedTotal + count;
        });
    }

    void countRefused(long count) {
        change(() -> {
            untakenRefusals += count;
            refusedTotal = refusedTotal + count;
        });
    }

    /** The process may end at any time from now on. So the next batch ends with a line of the type stop, and so does each later one that is not empty. */
    void markStop() {
        change(() -> {
            untakenStop |= !stopping;
            stopping = true;
        });
    }

    void release(Batch written) {
        change(() -> sizeBytes = sizeBytes - written.sizeBytes);
    }

    private void change(Runnable change) {
        lock.lock();
        try {
            if (isEmpty()) {
                changed.signal();
            }
            change.run();
        } finally {
            lock.unlock();
        }
    }

    private boolean isEmpty() {
        return records.isEmpty() && untakenDrops == 0 && untakenRefusals == 0 && !untakenStop;
    }

    /** Ends all waits of the writer, now and later. Records are still accepted until {@link #takeLast}. */
    void beginClose() {
        lock.lock();
        try {
            closing = true;
            changed.signal();
        } finally {
            lock.unlock();
        }
    }

    boolean isClosing() {
        lock.lock();
        try {
            return closing;
        } finally {
            lock.unlock();
        }
    }

    /** Waits until there is something to take, and then gathers more, so that a busy node wakes the writer once for many calls. */
    void awaitBatch(Duration timeout, Duration gathering) throws InterruptedException {
        lock.lock();
        try {
            for (long leftNanos = timeout.toNanos(); leftNanos > 0 && !closing && isEmpty();) {
                leftNanos = changed.awaitNanos(leftNanos);
            }
            for (long leftNanos = gathering.toNanos(); leftNanos > 0 && !closing && !isEmpty() && untakenBytes < MAX_GATHERED_BYTES;) {
                leftNanos = changed.awaitNanos(leftNanos);
            }
        } finally {
            lock.unlock();
        }
    }

    void awaitClosing(Duration timeout) throws InterruptedException {
        lock.lock();
        try {
            for (long leftNanos = timeout.toNanos(); leftNanos > 0 && !closing;) {
                leftNanos = changed.awaitNanos(leftNanos);
            }
        } finally {
            lock.unlock();
        }
    }

    Batch take() {
        lock.lock();
        try {
            var batch = new Batch(records, untakenBytes, untakenDrops, untakenRefusals, stopping && !isEmpty());
            records = new ArrayDeque<>();
            untakenBytes = 0;
            untakenDrops = 0;
            untakenRefusals = 0;
            untakenStop = false;
            return batch;
        } finally {
            lock.unlock();
        }
    }

    /** As {@link #take}, and no record is accepted afterwards. */
    Batch takeLast() {
        lock.lock();
        try {
            closed = true;
            markStop();
            return take();
        } finally {
            lock.unlock();
        }
    }

    long sizeBytes() {
        return sizeBytes;
    }

    long droppedTotal() {
        return droppedTotal;
    }

    long refusedTotal() {
        return refusedTotal;
    }
}
