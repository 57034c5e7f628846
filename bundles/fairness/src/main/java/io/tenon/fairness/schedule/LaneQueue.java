package io.tenon.fairness.schedule;

import static io.tenon.fairness.schedule.Invariants.check;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.metrics.Histogram;
import io.tenon.fairness.schedule.ScheduledCall.Phase;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.Consumer;

/**
 * The calls that wait or run in one lane. Used by one thread at a time.
 *
 * <pre>
 * phase of a call  event; the first row that applies counts                                           leads to
 * IDLE             it enters a lane without contention or queue, or is a late answer                  UNLIMITED
 * IDLE             it enters, and its flow is light                                                   LIGHT
 * IDLE             it enters, no call waits, the window is not full, and its flow does not rest       IN_WINDOW
 * IDLE             it enters                                                                          WAITING
 * WAITING          its client has left, or the scheduler refuses it                                   IDLE, with a refusal
 * WAITING          its turn comes                                                                     IN_WINDOW; without contention UNLIMITED
 * WAITING          it is small, and the lane has served too little since the last tick                EXTRA
 * WAITING          it is due, its flow is among the heaviest, and the lane has not stalled meanwhile  IDLE, with a refusal
 * WAITING          it is due                                                                          UNLIMITED
 * IN_WINDOW        it is not a write, and has run for the time of a stall                             STALLED
 * any              it ends or pauses                                                                  IDLE
 * </pre>
 *
 * <p>A piece of a long answer is never due, and is never refused.
 */
final class LaneQueue {
    /** While a call waits, {@link #tick} is due at this interval. */
    static final Duration TICK = Duration.ofMillis(50);
    /** A call that runs longer waits for a leader, a lock or memory. A read leaves the window, because it may depend on a call that waits here. */
    private static final long MIN_STALL_NANOS = Duration.ofMillis(250).toNanos();
    /** The time between two scans of the queue, for each call in it. A scan holds the lock, and must not take more of the time as the queue grows. */
    private static final long SCAN_INTERVAL_NANOS_PER_CALL = 5_000;
    /** While no write is answered, the window grows by 1,000 small puts or 4 MB in a second. */
    private static final long SILENT_NANOS_PER_COST = 1_000_000;
    /** While small calls wait, a lane starts a cost of at least 500 in a second, which overloads no member. */
    private static final long MAX_NANOS_PER_COST = 2_000_000;
    private static final int MAX_LATE_ANSWERS = 16;
    private static final long MAX_REST_NANOS = MIN_STALL_NANOS;
    private static final int MAX_CALLS_SCANNED_EACH_TICK = 10_000;

    private final Lane lane;
    private final FlowShare member;
    private final AdaptiveWindow window;
    private final Contention contention;
    private final Consumer<Runnable> decisions;
    /** Both in the order in which the calls were added. */
    private final SequencedSet<ScheduledCall> waiting = new LinkedHashSet<>();
    private final SequencedSet<ScheduledCall> inWindow = new LinkedHashSet<>();
    private final Histogram waits = Histogram.doubling(Histogram.Unit.SECONDS, 0.001, 16);
    /** The sum of the costs in {@link #inWindow}, which has exactly the calls in the phase {@code IN_WINDOW}. */
    private long inWindowCost;
    /** The cost of the calls in the phase {@code UNLIMITED}. */
    private long unlimitedCost;
    /** The number of calls in the phases {@code LIGHT} and {@code EXTRA}. */
    private int lightCalls;
    /** The flow whose last write has kept the apply loop busy for long. Null before the first such write. */
    private FlowShare resting;
    /** The next write of that flow waits until then. At most {@link #MAX_REST_NANOS} ahead. */
    private long restUntilNanos;
    /** The work of long writes since the last rest. Only a tick may end a rest, so rests that would be shorter are taken together. */
    private long unrestedNanos;
    /** The last tick that found a stalled call in the window. A call that waited then is admitted when it is due. */
    private long lastStallNanos;
    /** The last answer to a running call that was not light. */
    private long answeredNanos;
    /** The time for which that call has run. */
    private long answerTookNanos;
    /** The last scan for calls that are abandoned or due. */
    private long scannedNanos;
    private long tickedNanos;
    /** The cost that has begun to run since then, without that of light flows. */
    private long startedSinceTick;
    /** The cost of the calls that the window has measured since then. */
    private long answeredSinceTick;
    /** The cost that fair turns have had more than the oldest calls. Never negative. */
    private long oldestCredit;
    /** The calls that were refused as too many. It only grows. */
    private long refusedCalls;

    /** The state of a lane for its metrics. */
    record Status(Lane lane, boolean contended, int waitingCalls, long windowCost, long targetNanos, long refusedCalls, Histogram waits) {
    }

    /** How a call has left its lane. Only the time of an answer says something about the window. */
    enum Exit { ANSWERED, FAILED }

    /** @param decisions takes the calls of waiters, to be run later */
    LaneQueue(Lane lane, Flow root, Consumer<Runnable> decisions, long nowNanos) {
        this.lane = lane;
        this.decisions = decisions;
        member = root.share(lane);
        window = new AdaptiveWindow(lane, nowNanos);
        contention = new Contention(nowNanos);
        restUntilNanos = nowNanos;
        answeredNanos = nowNanos;
        lastStallNanos = nowNanos - 1;
        scannedNanos = nowNanos;
        tickedNanos = nowNanos;
    }

    Lane lane() {
        return lane;
    }

    FlowShare member() {
        return member;
    }

    Contention contention() {
        return contention;
    }

    /** The light flows of a peer are not measured here. They wait about as long as the calls of this lane, so the own limit stands for them. */
    private long limit(long nowNanos) {
        // While the light limit delays calls, it must not keep a probe from renewing the base time.
        boolean ownOnly = contention.isForPeer(nowNanos) || (!waiting.isEmpty() && window.isProbing(nowNanos));
        long limit = Math.max(window.ownLimit(nowNanos), ownOnly ? 0 : window.lightLimit(nowNanos));
        // Writes that a change of the leader has lost would otherwise fill the window until they time out.
        long silentNanos = lane == Lane.WRITE && !inWindow.isEmpty() ? Math.min(nowNanos - inWindow.getFirst().sinceNanos, nowNanos - answeredNanos) : 0;
        // A slow disk is silent during each sync. If that let calls into a probe, none would run alone, and the base time would stay that of a fast disk.
        long usualNanos = window.isProbing(nowNanos) ? 2 * answerTookNanos : 0;
        return silentNanos < Math.max(MIN_STALL_NANOS, usualNanos) ? limit : Math.max(limit, silentNanos / SILENT_NANOS_PER_COST);
    }

    /** A call of a flow that is much lighter than another one of this lane has begun or ended, in any lane. */
    void onLightCall(ScheduledCall call, long nowNanos) {
        if (call.phase == Phase.IDLE) {
            window.onLightAnswer(call, inWindowCost + unlimitedCost, nowNanos);
        }
        for (Lane used : Lane.values()) {
            if (call.flow.hasUsed(used, nowNanos)) {
                window.onLightCall(used, nowNanos);
            }
        }
    }

    /** Even the smallest window has room for one write, and such writes could follow each other. So a long one leaves the apply loop to others for as long. */
    void restAfter(ScheduledCall write, long nowNanos) {
        long workNanos = write.share().usualWorkNanos();
        unrestedNanos += workNanos >= AdaptiveWindow.SLOW_NANOS && limit(nowNanos) < workNanos / ScheduledCall.WORK_NANOS_PER_UNIT ? workNanos : 0;
        if (unrestedNanos >= TICK.toNanos()) {
            resting = write.share();
            restUntilNanos = nowNanos + Math.min(unrestedNanos, MAX_REST_NANOS);
            unrestedNanos = 0;
        }
    }

    /** While other flows wait too, their turns take the place of the rest. */
    private boolean isResting(FlowShare share, long nowNanos) {
        return share == resting && restUntilNanos - nowNanos > 0 && share.waitingCalls() == waiting.size();
    }

    /** Returns true if the call runs now, and false if it waits. */
    boolean enter(ScheduledCall call, long nowNanos) {
        call.lane = lane;
        call.sinceNanos = nowNanos;
        FlowShare share = call.share();
        share.addDemand(call.cost(), nowNanos);
        share.vote(call);
        if ((waiting.isEmpty() && !contention.lasts(nowNanos)) || isLateAnswer(call)) {
            run(call, Phase.UNLIMITED);
        } else if (share.isLight(call.cost(), nowNanos)) {
            call.phase = Phase.LIGHT;
            lightCalls++;
            share.addLightCost(call.cost());
            share.charge(call.cost(), call.key, nowNanos);
        } else if (waiting.isEmpty() && inWindowCost < limit(nowNanos) && !isResting(share, nowNanos)) {
            run(call, Phase.IN_WINDOW);
        } else {
            call.phase = Phase.WAITING;
            call.hasWaited = true;
            waiting.add(call);
            share.enqueue(call);
        }
        return call.phase != Phase.WAITING;
    }

    /** Long answers take turns, and so would all miss their deadline together. A few of them can still meet it, and those of a flood cannot. */
    private boolean isLateAnswer(ScheduledCall call) {
        return lane == Lane.PIECE && call.hasWaitedLong() && (waiting.size() + 1L) * call.cost() + unlimitedCost <= MAX_LATE_ANSWERS * call.cost();
    }

    /** Takes a call out of the lane, in any phase. The caller then {@linkplain #dispatch dispatches}. */
    void leave(ScheduledCall call, Exit exit, long nowNanos) {
        switch (call.phase) {
            case IDLE -> {
                return;
            }
            case WAITING -> removeWaiting(call, nowNanos);
            case LIGHT -> {
                lightCalls--;
                call.share().addLightCost(-call.cost());
            }
            case IN_WINDOW -> removeFromWindow(call);
            case UNLIMITED -> unlimitedCost -= call.cost();
            case EXTRA -> lightCalls--;
            case STALLED -> { }
        }
        if (exit == Exit.ANSWERED && call.phase != Phase.WAITING && call.phase != Phase.LIGHT && call.phase != Phase.EXTRA) {
            answeredNanos = nowNanos;
            answeredSinceTick += call.cost();
            answerTookNanos = nowNanos - call.sinceNanos;
            window.onAnswer(call, inWindowCost + unlimitedCost, nowNanos);
        }
        call.share().addDemand(-call.cost(), nowNanos);
        call.phase = Phase.IDLE;
    }

    /** Starts waiting calls in their fair order: until the window is full, or all of them if the contention has ended. */
    void dispatch(long nowNanos) {
        while (!waiting.isEmpty()) {
            if (contention.lasts(nowNanos) && (inWindowCost >= limit(nowNanos) || isResting(waiting.getFirst().share(), nowNanos))) {
                return;
            }
            ScheduledCall call = takeTurn();
            if (isAbandoned(call)) {
                refuse(call, Refusals.REQUEST_CANCELED, nowNanos);
            } else {
                start(call, contention.lasts(nowNanos) ? Phase.IN_WINDOW : Phase.UNLIMITED, nowNanos);
            }
        }
    }

    /** Half of a client's cost goes to the lane's oldest call, while that is its own. So flows with a high weight starve no other. */
    private ScheduledCall takeTurn() {
        ScheduledCall fair = member.takeTurn();
        ScheduledCall oldest = waiting.getFirst();
        if (oldest.key.client() != fair.key.client()) {
            return fair;
        }
        boolean due = oldestCredit >= oldest.cost();
        oldestCredit += due ? -oldest.cost() : fair.cost();
        return due ? oldest : fair;
    }

    /** Frees the places of stalled calls, and ends the wait of calls that are abandoned, due or needed for the least rate. */
    void tick(long nowNanos) {
        long stallNanos = Math.max(MIN_STALL_NANOS, 2 * window.targetNanos());
        while (!inWindow.isEmpty() && nowNanos - inWindow.getFirst().sinceNanos >= stallNanos) {
            lastStallNanos = nowNanos;
            if (lane == Lane.WRITE) {
                break;
            }
            ScheduledCall stalled = inWindow.getFirst();
            removeFromWindow(stalled);
            stalled.phase = Phase.STALLED;
        }
        dispatch(nowNanos);
        if (waiting.size() <= MAX_CALLS_SCANNED_EACH_TICK || nowNanos - scannedNanos >= waiting.size() * SCAN_INTERVAL_NANOS_PER_CALL) {
            scannedNanos = nowNanos;
            endLongWaits(nowNanos);
        }
        if (!waiting.isEmpty()) {
            keepLeastRate(nowNanos);
        }
        tickedNanos = nowNanos;
        startedSinceTick = 0;
        answeredSinceTick = 0;
    }

    /** While each call takes seconds, even a modest flow has too many open ones to be light. A small window would let its queue grow without end. */
    private void keepLeastRate(long nowNanos) {
        // A lane that works off a backlog is not slow. Further calls would only lengthen the backlog, and the next sample with it.
        long served = Math.max(startedSinceTick, answeredSinceTick);
        long missing = Math.min(nowNanos - tickedNanos, nowNanos - waiting.getFirst().sinceNanos) / MAX_NANOS_PER_COST - served;
        List<ScheduledCall> small = waiting.stream().limit(MAX_CALLS_SCANNED_EACH_TICK).filter(call -> call.isSmall() && !isAbandoned(call))
                .limit(Math.max(0, missing)).toList();
        for (ScheduledCall call : small) {
            if (missing > 0) {
                start(call, Phase.EXTRA, nowNanos);
                missing -= call.cost();
            }
        }
    }

    private void endLongWaits(long nowNanos) {
        List<ScheduledCall> over = waiting.stream().filter(call -> isAbandoned(call) || (lane != Lane.PIECE && nowNanos - call.dueNanos >= 0)).toList();
        for (ScheduledCall call : over) {
            if (isAbandoned(call)) {
                refuse(call, Refusals.REQUEST_CANCELED, nowNanos);
            } else if (call.sinceNanos - lastStallNanos > 0 && call.share().isAmongHeaviest(nowNanos)) {
                refuseAsTooMany(call, nowNanos);
            } else {
                // Another flow or an election has caused this wait, so the call gets the answer that the node gives without a queue.
                start(call, Phase.UNLIMITED, nowNanos);
            }
        }
    }

    void refuseAsTooMany(ScheduledCall call, long nowNanos) {
        refusedCalls++;
        refuse(call, Refusals.TOO_MANY_REQUESTS, nowNanos);
    }

    /** Starts all waiting calls. */
    void flush(long nowNanos) {
        contention.end(nowNanos);
        dispatch(nowNanos);
    }

    Status status(long nowNanos) {
        return new Status(lane, contention.lasts(nowNanos), waiting.size(), limit(nowNanos), window.targetNanos(), refusedCalls, waits);
    }

    void checkInvariants(long nowNanos) {
        long windowCost = inWindow.stream().filter(call -> call.phase == Phase.IN_WINDOW).mapToLong(ScheduledCall::cost).sum();
        check(windowCost == inWindowCost, "the calls in the window cost %d, and were counted as %d", windowCost, inWindowCost);
        long calls = waiting.stream().filter(call -> call.phase == Phase.WAITING).count();
        check(calls == member.waitingCalls(), "%d calls wait in the lane, and %d in its flows", calls, member.waitingCalls());
        long bytes = waiting.stream().mapToLong(ScheduledCall::heldBytes).sum();
        check(bytes == member.waitingBytes(), "%d bytes wait in the lane, and %d in its flows", bytes, member.waitingBytes());
        check(unlimitedCost >= 0 && oldestCredit >= 0, "the unlimited cost is %d, and the credit of the oldest calls %d", unlimitedCost, oldestCredit);
        check(restUntilNanos - nowNanos <= MAX_REST_NANOS, "a rest lasts for %d ns, with a limit of %d", restUntilNanos - nowNanos, MAX_REST_NANOS);
    }

    /** The edge ends a call whose answer has begun. */
    private boolean isAbandoned(ScheduledCall call) {
        return lane != Lane.PIECE && !call.waiter.isWanted();
    }

    private void start(ScheduledCall call, Phase phase, long nowNanos) {
        call.share().addDemand(call.estimate(), nowNanos);
        call.share().charge(call.cost(), call.key, nowNanos);
        removeWaiting(call, nowNanos);
        run(call, phase);
        call.sinceNanos = nowNanos;
        decisions.accept(call.waiter::proceed);
    }

    private void refuse(ScheduledCall call, Refusal refusal, long nowNanos) {
        leave(call, Exit.FAILED, nowNanos);
        call.flow.leave();
        decisions.accept(() -> call.waiter.refuse(refusal));
    }

    private void removeWaiting(ScheduledCall call, long nowNanos) {
        waiting.remove(call);
        call.share().dequeue(call);
        waits.record(nowNanos - call.sinceNanos);
    }

    private void run(ScheduledCall call, Phase phase) {
        startedSinceTick += call.cost();
        call.phase = phase;
        call.costAhead = inWindowCost + unlimitedCost;
        call.behindLightCall = lightCalls > 0;
        if (phase == Phase.IN_WINDOW) {
            inWindow.add(call);
            inWindowCost += call.cost();
        } else if (phase == Phase.EXTRA) {
            lightCalls++;
        } else {
            unlimitedCost += call.cost();
        }
    }

    private void removeFromWindow(ScheduledCall call) {
        inWindow.remove(call);
        inWindowCost -= call.cost();
    }
}
