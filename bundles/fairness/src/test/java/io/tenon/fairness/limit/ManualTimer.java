package io.tenon.fairness.limit;

import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;

/** Virtual time, whose clock overflows soon after its start. */
final class ManualTimer implements LimitTimer {
    private static final long ORIGIN_NANOS = Long.MAX_VALUE - 1_000_000;

    private final PriorityQueue<Task> tasks = new PriorityQueue<>(Comparator.comparingLong(Task::dueNanos).thenComparingLong(Task::serial));
    private long elapsedNanos;
    private long serial;

    private record Task(long dueNanos, long serial, Runnable work) {
    }

    @Override
    public long nowNanos() {
        return ORIGIN_NANOS + elapsedNanos;
    }

    @Override
    public boolean schedule(Duration delay, Runnable task) {
        return tasks.add(new Task(elapsedNanos + delay.toNanos(), serial++, task));
    }

    void pass(Duration time) {
        long untilNanos = elapsedNanos + time.toNanos();
        while (!tasks.isEmpty() && tasks.peek().dueNanos <= untilNanos) {
            Task next = tasks.remove();
            elapsedNanos = next.dueNanos;
            next.work.run();
        }
        elapsedNanos = untilNanos;
    }

    boolean isIdle() {
        return tasks.isEmpty();
    }
}
