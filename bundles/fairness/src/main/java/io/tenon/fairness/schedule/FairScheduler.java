package io.tenon.fairness.schedule;

import io.tenon.api.call.CallOutcome;
import io.tenon.fairness.schedule.LaneQueue.Exit;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Decides when each call may use the node (ADR 73). A lane has contention while a flow is served beside a sibling that demands much more of that lane. Without
 * contention every call runs at once. With it, light flows still do, and the others share the lane's window by cost.
 *
 * <p>A state machine without clock, thread or I/O. One thread at a time calls it, with a time that does not go back.
 */
final class FairScheduler {
    /** While a call waits, {@link #tick} is due at this interval. */
    static final Duration TICK = Duration.ofMillis(50);
    /** Contention outlasts the call that has shown it by this time, which covers the pauses of a client that renews a lock every few seconds. */
    static final Duration CONTENTION_TIME = Duration.ofSeconds(5);
    /** A flow with further open calls shows the contention again soon. This short time limits the effect of a load that begins unevenly. */
    private static final Duration BUSY_CONTENTION_TIME = Duration.ofSeconds(1);
    private static final long SWEEP_NANOS = Duration.ofSeconds(1).toNanos();

    private final Flow root = new Flow();
    private final List<LaneQueue> queues;
    private final long maxWaitingBytes;
    private long sweptNanos;

    /** The state for the metrics. */
    record Status(List<LaneQueue.Status> lanes, int flows, long waitingBytes, long maxWaitingBytes) {
    }

    /** @param decisions takes the calls of {@link ScheduledCall.Waiter}s, and runs them in their order after the scheduler has returned */
    FairScheduler(long maxWaitingBytes, Consumer<Runnable> decisions, long nowNanos) {
        this.maxWaitingBytes = maxWaitingBytes;
        queues = Stream.of(Lane.values()).map(lane -> new LaneQueue(lane, root, decisions, nowNanos)).toList();
        sweptNanos = nowNanos;
    }

    /** Returns true if a new call runs now. Otherwise its waiter gets one decision, and a refusal ends the call. */
    boolean admit(ScheduledCall call, long nowNanos) {
        register(call, nowNanos);
        boolean runs = queue(call.lane).enter(call, nowNanos);
        if (call.flow.isKnown()) {
            // Until this call ends, a flood that has just begun would get thousands of calls into the node.
            findContention(call.flow, nowNanos);
        }
        while (!runs && waitingBytes() > maxWaitingBytes) {
            LaneQueue largest = Collections.max(queues, Comparator.comparingLong(queue -> queue.member().waitingBytes()));
            largest.refuseAsTooMany(largest.member().lastOfLargestQueue(), nowNanos);
        }
        return runs;
    }

    /** Adds a new call that begins without asking, and whose pieces are scheduled. */
    void register(ScheduledCall call, long nowNanos) {
        if (nowNanos - sweptNanos >= SWEEP_NANOS) {
            sweptNanos = nowNanos;
            root.sweep();
        }
        call.flow = root.enter(call.key);
    }

    /** The call has made a piece of its answer, and uses nothing until it is resumed. */
    void pause(ScheduledCall call, long nowNanos) {
        LaneQueue queue = queue(call.lane);
        queue.leave(call, Exit.ANSWERED, nowNanos);
        queue.dispatch(nowNanos);
    }

    /** Returns true if the call may make its next piece now. Otherwise its waiter is told to proceed later, unless the call ends before. */
    boolean resume(ScheduledCall call, long nowNanos) {
        pause(call, nowNanos);
        return queue(Lane.PIECE).enter(call, nowNanos);
    }

    /** Ends a call that was admitted. Called once. */
    void end(ScheduledCall call, CallOutcome outcome, long nowNanos) {
        LaneQueue own = queue(call.lane);
        own.leave(call, outcome.refusal().isEmpty() ? Exit.ANSWERED : Exit.FAILED, nowNanos);
        long responseCost = ScheduledCall.responseCost(outcome.responseBytes());
        if (responseCost > 0) {
            call.flow.share(call.firstLane).charge(responseCost);
        }
        call.flow.leave();
        findContention(call.flow, nowNanos);
        own.dispatch(nowNanos);
    }

    private void findContention(Flow served, long nowNanos) {
        for (LaneQueue queue : queues) {
            if (served.hasHeavierSibling(queue.lane(), nowNanos)) {
                queue.contendUntil(nowNanos + (served.hasCalls() ? BUSY_CONTENTION_TIME : CONTENTION_TIME).toNanos());
            }
        }
    }

    void tick(long nowNanos) {
        queues.forEach(queue -> queue.tick(nowNanos));
    }

    /** Starts all waiting calls. */
    void flush(long nowNanos) {
        queues.forEach(queue -> queue.flush(nowNanos));
    }

    boolean hasWaitingCalls() {
        return queues.stream().anyMatch(queue -> queue.member().waitingCalls() > 0);
    }

    Status status(long nowNanos) {
        return new Status(queues.stream().map(queue -> queue.status(nowNanos)).toList(), root.count(), waitingBytes(), maxWaitingBytes);
    }

    private long waitingBytes() {
        long bytes = 0;
        for (LaneQueue queue : queues) {
            bytes += queue.member().waitingBytes();
        }
        return bytes;
    }

    private LaneQueue queue(Lane lane) {
        return queues.get(lane.ordinal());
    }
}
