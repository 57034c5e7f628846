package io.tenon.fairness.schedule;

import static io.tenon.fairness.schedule.Invariants.check;

import io.tenon.api.call.CallOutcome;
import io.tenon.api.memory.HeapAccount;
import io.tenon.api.memory.HeapBudget;
import io.tenon.fairness.schedule.LaneQueue.Exit;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Decides when each call may use the node (ADR 73). A lane has contention while a flow is served beside a sibling that demands much more of that lane. Without
 * contention every call runs at once. With it, light flows still do, and the others share the lane's window by cost. The lighter flow may be that of
 * another member, which is asked during a {@link Flood}.
 *
 * <p>The scheduler has the tree of flows, and finds the lighter ones. Each lane's {@link Contention} says how long such a finding holds, and its
 * {@link LaneQueue} orders the calls meanwhile.
 *
 * <p>A state machine without clock, thread or I/O. One thread at a time calls it, with a time that does not go back.
 */
final class FairScheduler {
    private static final long SWEEP_NANOS = Duration.ofSeconds(1).toNanos();

    private final Flow root = new Flow();
    private final List<LaneQueue> queues;
    private final long maxWaitingBytes;
    private final HeapAccount account;
    private final Consumer<Flood> floods;
    private long sweptNanos;

    /** The state for the metrics. */
    record Status(List<LaneQueue.Status> lanes, int flows, long waitingBytes, long maxWaitingBytes) {
    }

    /**
     * @param decisions takes the calls of {@link ScheduledCall.Waiter}s, and runs them in their order after the scheduler has returned
     * @param floods    takes the floods about which the peers are to be asked
     */
    FairScheduler(long maxWaitingBytes, Consumer<Runnable> decisions, Consumer<Flood> floods, long nowNanos) {
        this.floods = floods;
        this.maxWaitingBytes = maxWaitingBytes;
        queues = Stream.of(Lane.values()).map(lane -> new LaneQueue(lane, root, decisions, nowNanos)).toList();
        sweptNanos = nowNanos;
        // Other users read the counts of the queues without the lock. A stale count only shifts their limit for a moment.
        account = HeapAccount.open(HeapBudget.FAIR_QUEUES, this::waitingBytes);
    }

    /** Returns true if a new call runs now. Otherwise its waiter gets one decision, and a refusal ends the call. */
    boolean admit(ScheduledCall call, long nowNanos) {
        register(call, nowNanos);
        boolean runs = queue(call.lane).enter(call, nowNanos);
        if (call.flow.isKnown()) {
            // Until this call ends, a flood that has just begun would get thousands of calls into the node.
            findContention(call, nowNanos);
        }
        findFlood(call, nowNanos);
        while (!runs && (waitingBytes() > maxWaitingBytes || !account.admits(waitingBytes()))) {
            LaneQueue largest = Collections.max(queues, Comparator.comparingLong(queue -> queue.member().waitingBytes()));
            largest.refuseAsTooMany(largest.member().lastOfLargestQueue(), nowNanos);
        }
        return runs;
    }

    /** Adds a new call that begins without asking, and whose pieces are scheduled. */
    void register(ScheduledCall call, long nowNanos) {
        sweep(nowNanos);
        call.join(root.enter(call.key));
    }

    private void sweep(long nowNanos) {
        long elapsedNanos = nowNanos - sweptNanos;
        if (elapsedNanos >= SWEEP_NANOS) {
            sweptNanos = nowNanos;
            root.sweep();
            if (elapsedNanos >= Contention.TIME.toNanos()) {
                // A flow outlives one sweep, and this member has been idle for too long to report it to a peer.
                root.sweep();
            }
        }
    }

    private void findFlood(ScheduledCall call, long nowNanos) {
        long demand = call.share().clientDemand();
        if (demand >= Flood.MIN_DEMAND && contention(call.lane).beginQuestion(nowNanos)) {
            floods.accept(new Flood(call.lane, call.key.client(), call.key.prefix(), demand));
        }
    }

    /**
     * A peer has a flood. If a client of this member is lighter, the lane gets contention here too: otherwise a second heavy client at this member would take
     * all that the peer's window leaves.
     */
    void onPeerFlood(Flood flood, long nowNanos) {
        sweep(nowNanos);
        if (root.hasClientLighterThan(flood, nowNanos)) {
            contention(flood.lane()).onHeavierPeer(nowNanos);
        }
    }

    /** True if this member serves a flow that a flood in the lane delays. The answers of peers do not count, or two members would confirm each other. */
    boolean hasLighterFlow(Lane lane, long nowNanos) {
        return contention(lane).isForOwnFlow(nowNanos);
    }

    /** A peer has answered that it serves a lighter flow. */
    void onPeerContention(Lane lane, long nowNanos) {
        contention(lane).onLighterPeer(nowNanos);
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
        call.flow.onListed(ScheduledCall.LIST_COST);
        boolean runs = queue(Lane.PIECE).enter(call, nowNanos);
        findFlood(call, nowNanos);
        return runs;
    }

    /** Ends a call that was admitted. Called once. */
    void end(ScheduledCall call, CallOutcome outcome, long nowNanos) {
        LaneQueue own = queue(call.lane);
        call.workNanos = outcome.workNanos();
        own.leave(call, outcome.refusal().isEmpty() ? Exit.ANSWERED : Exit.FAILED, nowNanos);
        long responseCost = ScheduledCall.responseCost(outcome.responseBytes());
        if (responseCost > 0) {
            call.flow.share(call.firstLane).charge(responseCost, call.key, nowNanos);
        }
        if (call.firstLane == Lane.LIST && outcome.refusal().isEmpty()) {
            call.flow.onListed(responseCost);
        }
        if (call.firstLane == Lane.GET && outcome.refusal().isEmpty()) {
            call.flow.onGot(responseCost);
        }
        if (call.firstLane != Lane.GET) {
            // The work of a get is mostly a wait for the disk, which delays no other call.
            call.flow.share(call.firstLane).onWork(outcome.workNanos());
        }
        if (call.firstLane == Lane.WRITE) {
            own.restAfter(call, nowNanos);
        }
        call.flow.leave();
        findContention(call, nowNanos);
        own.dispatch(nowNanos);
    }

    private void findContention(ScheduledCall call, long nowNanos) {
        Flow served = call.flow;
        if (!served.beginComparison()) {
            return;
        }
        for (LaneQueue queue : queues) {
            if (served.hasHeavierSibling(queue.lane(), call.key, nowNanos)) {
                queue.contention().onLighterFlow(served, nowNanos);
                queue.onLightCall(call, nowNanos);
            }
        }
    }

    /** Due at the interval {@link LaneQueue#TICK} while a call waits. */
    void tick(long nowNanos) {
        queues.forEach(queue -> queue.tick(nowNanos));
    }

    /** Starts the waiting reads. Without a leader, linearizable ones fill the windows, and serializable ones must not wait behind them. */
    void flushReads(long nowNanos) {
        queue(Lane.GET).flush(nowNanos);
        queue(Lane.LIST).flush(nowNanos);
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

    /**
     * Checks the invariants of all lanes and flows. It visits each open call, which takes too long under the lock of a member, so the simulation calls it.
     *
     * @throws IllegalStateException with the numbers that disagree
     */
    void checkInvariants(long nowNanos) {
        queues.forEach(queue -> queue.checkInvariants(nowNanos));
        int flows = root.checkInvariants();
        check(flows == root.count(), "the tree has %d flows, and has counted %d", flows, root.count());
        check(waitingBytes() <= maxWaitingBytes, "%d bytes wait, with a limit of %d", waitingBytes(), maxWaitingBytes);
    }

    private long waitingBytes() {
        long bytes = 0;
        for (LaneQueue queue : queues) {
            bytes += queue.member().waitingBytes();
        }
        return bytes;
    }

    private Contention contention(Lane lane) {
        return queue(lane).contention();
    }

    private LaneQueue queue(Lane lane) {
        return queues.get(lane.ordinal());
    }
}
