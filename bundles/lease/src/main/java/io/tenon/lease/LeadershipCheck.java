package io.tenon.lease;

import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.proposal.Proposals;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Holds renewals after a pause of this member. Others may have elected a leader meanwhile, and the message that says so may wait behind renewals
 * that came first: one that is granted then is worthless, because the new leader ends the lease. So renewals wait until a quorum has confirmed
 * this leader. Chaos tests found this: a leader that had been
 * blocked by its disk granted renewals. Called on the apply loop.
 */
final class LeadershipCheck {
    /** Ticks come every 100 ms. Far less than an election takes, so no other member leads after a shorter pause. */
    private static final long LONGEST_TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /** Renewals that may wait for a quorum. */
    private static final int MOST_WAITING = 65_536;

    private final Proposals proposals;
    private final LongSupplier nanoClock;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private long tickedNanos;
    /** Pauses so far, and how many of them were followed by a confirmation: settled <= pauses. */
    private long pauses;
    private long settled;
    /** True while a confirmation is awaited. Its refusal may come from any thread. */
    private volatile boolean asking;

    /**
     * A waiting call.
     *
     * @param again runs it, when leadership is confirmed or lost
     */
    record Waiting(Runnable again, Reply<?> reply, long deadlineNanos) {
    }

    LeadershipCheck(Proposals proposals, LongSupplier nanoClock) {
        this.proposals = proposals;
        this.nanoClock = nanoClock;
    }

    /** True if calls that only a leader may answer have to {@link #await} a quorum. */
    boolean mustBeConfirmed() {
        // The loop may have read its clock before the pause, so ticks alone do not show it.
        if (settled == pauses && nanoClock.getAsLong() - tickedNanos > LONGEST_TICK_NANOS) {
            pauses++;
        }
        return settled != pauses;
    }

    /** Requires a confirmation: a quorum has to answer, and all entries committed by then have to be applied. */
    void require() {
        pauses++;
    }

    void await(Waiting call) {
        if (waiting.size() == MOST_WAITING) {
            call.reply.refuse(Refusals.TOO_MANY_REQUESTS);
            return;
        }
        waiting.add(call);
        ask();
    }

    private void ask() {
        if (asking) {
            return;
        }
        asking = true;
        long asked = pauses;
        proposals.confirmLeadership(Reply.of(index -> {
            asking = false;
            settled = asked;
            runAll();
        }, refusal -> {
            // Requested again with the next tick, as long as calls wait.
            asking = false;
        }));
    }

    /** Restarts the measurement of pauses: leadership changed, or another version of the bundle handed over. */
    void runsAt(long atNanos) {
        tickedNanos = atNanos;
    }

    void tick(long nowNanos) {
        if (nowNanos - tickedNanos > LONGEST_TICK_NANOS) {
            pauses++;
        }
        tickedNanos = nowNanos;
        while (!waiting.isEmpty() && nowNanos - waiting.peek().deadlineNanos >= 0) {
            waiting.poll().reply.refuse(Refusals.REQUEST_TIMED_OUT);
        }
        if (!waiting.isEmpty()) {
            ask();
        }
    }

    /** Runs all waiting calls, which check the leader again: leadership is confirmed, or lost. */
    void runAll() {
        for (int left = waiting.size(); left > 0; left--) {
            waiting.poll().again.run();
        }
    }
}
