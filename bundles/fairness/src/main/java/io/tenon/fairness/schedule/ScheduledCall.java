package io.tenon.fairness.schedule;

import io.tenon.api.Refusal;
import io.tenon.api.call.ClientCall;
import java.time.Duration;

/**
 * A call from its arrival to its end. Its cost is counted in units of one small put or get. It is created on any thread, and then owned by the {@link
 * FairScheduler}.
 *
 * <p>{@link LaneQueue} has the table of its transitions.
 */
final class ScheduledCall {
    /** The cost of a list and of a piece. The size of a list is unknown at first, and is charged at its end. */
    static final long LIST_COST = 32;
    /** The cost of a list whose flow has got a short answer to its last one, as the queue of a lock does. */
    static final long SHORT_LIST_COST = 4;
    /** An estimate of the heap that the objects of a waiting call take, here and in its edge. */
    static final long OVERHEAD_BYTES = 1 << 10;
    static final Duration MAX_WAIT = Duration.ofSeconds(30);
    private static final Duration MAX_SHORT_DEADLINE = Duration.ofSeconds(10);
    private static final int REQUEST_BYTES_PER_UNIT = 4 << 10;
    private static final int RESPONSE_BYTES_PER_UNIT = 16 << 10;
    static final long WORK_NANOS_PER_UNIT = 200_000;
    private static final long MAX_SMALL_COST = 4;
    private static final int KEYS_PER_UNIT = 4;
    /** A call waits no longer when only this part of its time is left, so that its client learns that a write was not made. */
    private static final int LAST_PART = 8;

    final FlowKey key;
    final Lane firstLane;
    final Waiter waiter;
    final long dueNanos;
    final long arrivedNanos;
    private final long requestCost;
    private final int requestBytes;
    /** The cost by the kind and size of the request; at least 1 after {@link #join}. */
    private long sizeCost;
    /** The cost in its first lane: {@code firstCost >= sizeCost}. It must not change while the call runs, because the lane subtracts it at the end. */
    private long firstCost;
    /** The flow of its prefix; null before {@link #join}. */
    Flow flow;
    /** The lane that it is in, or was in last; at first {@link #firstLane}. */
    Lane lane;
    /** Its cost is part of its flow's demand in every phase but {@code IDLE}. */
    Phase phase = Phase.IDLE;
    /** When it began to wait, or to run. */
    long sinceNanos;
    /** Whether it has been in the phase {@code WAITING}. */
    boolean hasWaited;
    /** The cost that ran in its lane when it began, without that of the phases {@code LIGHT} and {@code EXTRA}. */
    long costAhead;
    /** Whether a call ran in its lane then whose cost is not counted: one of a light flow, or one for the least rate. */
    boolean behindLightCall;
    /** The time for which it has kept a thread busy; 0 until it ends. */
    long workNanos;

    /** The relation of a call to its lane. */
    enum Phase {
        /** It is in no lane: new, paused or ended. */
        IDLE,
        WAITING,
        /** It runs without a limit, because the lane had no contention or the call could wait no longer. */
        UNLIMITED,
        /** It runs beside the window, because its flow is light. */
        LIGHT,
        IN_WINDOW,
        /** It runs beside the window, because the lane was below its least rate. Its time says nothing about the window, and ends no probe. */
        EXTRA,
        /** It was in the window, and has run for so long that another call has its place. */
        STALLED
    }

    /** Gets the decision about a call that has had to wait. */
    interface Waiter {

        /** As {@link io.tenon.api.Reply#isWanted}. The only method that the scheduler calls itself. */
        boolean isWanted();

        void proceed();

        void refuse(Refusal refusal);
    }

    ScheduledCall(ClientCall call, Lane lane, Waiter waiter) {
        key = FlowKey.of(call);
        firstLane = lane;
        this.lane = lane;
        this.waiter = waiter;
        arrivedNanos = call.arrivedNanos();
        requestBytes = call.requestBytes();
        requestCost = (long) call.keys().size() / KEYS_PER_UNIT + requestBytes / REQUEST_BYTES_PER_UNIT;
        long timeoutNanos = call.deadlineNanos().isPresent() ? call.deadlineNanos().getAsLong() - call.arrivedNanos() : Long.MAX_VALUE;
        dueNanos = call.arrivedNanos() + Math.min(timeoutNanos - timeoutNanos / LAST_PART, MAX_WAIT.toNanos());
    }

    /** Sets the cost of the call, before it enters a lane. */
    void join(Flow prefix) {
        flow = prefix;
        sizeCost = requestCost + (firstLane == Lane.LIST ? prefix.listCost() : 1);
        estimate();
    }

    /** Sets the cost by the latest work of the flow, and returns the change. A burst of small puts must not keep the cost of the large deletes before it. */
    long estimate() {
        long before = cost();
        firstCost = latestCost();
        return cost() - before;
    }

    private long latestCost() {
        return Math.max(sizeCost, flow.share(firstLane).usualWorkNanos() / WORK_NANOS_PER_UNIT);
    }

    static long responseCost(long responseBytes) {
        return responseBytes / RESPONSE_BYTES_PER_UNIT;
    }

    /** The cost in its current lane. */
    long cost() {
        return lane == Lane.PIECE ? LIST_COST : firstCost;
    }

    /** The memory that a refusal would free. A piece cannot be refused, and {@link io.tenon.api.answer.AnswerMemory} counts its answer. */
    long heldBytes() {
        return lane == Lane.PIECE ? 0 : requestBytes + OVERHEAD_BYTES;
    }

    /** True if its deadline is short, and its present wait or run began after a quarter of it. Only a lasting flood uses up a long one. */
    boolean hasWaitedLong() {
        return dueNanos - arrivedNanos <= MAX_SHORT_DEADLINE.toNanos() && sinceNanos - arrivedNanos > (dueNanos - arrivedNanos) / 4;
    }

    /** True for a write or get of less than 16 KiB. It is taken to be like the last ones of its flow, even if they have ended after its arrival. */
    boolean isSmall() {
        return latestCost() <= MAX_SMALL_COST && (lane == Lane.WRITE || (lane == Lane.GET && flow.hasSmallGets()));
    }

    FlowShare share() {
        return flow.share(lane);
    }
}
