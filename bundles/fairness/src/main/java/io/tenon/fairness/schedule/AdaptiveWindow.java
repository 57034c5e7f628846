package io.tenon.fairness.schedule;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The cost that heavy flows may have open in one lane. It is the larger of two limits, which both follow measured times:
 *
 * <ul>
 *   <li>The light limit grows while the calls of light flows are hardly delayed. So a heavy flow that slows no other is not throttled.
 *   <li>The own limit lets the calls of this lane take a few times their base time, which they take without a queue, as the window of TCP Vegas does. So a
 *       slow disk, which slows the light flows at any window, does not close it. It also grows while the whole backlog is short against the slow
 *       syncs of an uneven disk. This limit gives the bounds of docs/load.md; see {@link Lane#targetNanos}.
 * </ul>
 *
 * <p>Owned by the {@link FairScheduler}.
 *
 * <pre>
 * state      event                                                         leads to
 * measuring  PROBE_TARGETS targets pass                                    probing: the own limit is MIN_COST
 * either     a call that began after the last sample has run nearly alone  a new sample; measuring once the samples add up to the base time,
 *                                                                          unless long samples are pending
 * probing    a call ends that began during the probe beside MIN_COST       measuring, with the same base time
 * </pre>
 */
final class AdaptiveWindow {
    static final long MIN_COST = 16;
    /** A call of a light flow is slow if it takes this much longer than its own work. */
    static final long SLOW_NANOS = Duration.ofMillis(8).toNanos();
    private static final long MAX_COST = 1 << 16;
    /** The light limit falls at once, and grows by this factor with an answer. A light call can be fast by chance, as when all heavy calls wait for a sync. */
    private static final double MAX_LIGHT_GROWTH = 1.1;
    /** After this many targets without a base time, the smallest window measures one. A base time from a full window would rise without end. */
    private static final int PROBE_TARGETS = 12;
    /** The base time is a moving average of about this many calls. With fewer, it misses the rare slow syncs of a disk, and jumps after each of them. */
    private static final int BASE_SAMPLES = 16;
    /** A sample counts with at most this many base times, so an election changes the base time little. */
    private static final int MAX_SAMPLE_RATIO = 10;
    /** The sample of a write is long beyond this many base times and {@link #SLOW_NANOS}. Reads differ in size, so they need {@link #MAX_SAMPLE_RATIO}. */
    private static final int SLOWDOWN_RATIO = 3;
    /** A longer sample may be an election, and counts only as far as all samples of a slowdown confirm it. So does one beyond ten times the shortest. */
    private static final long MAX_UNCONFIRMED_NANOS = Duration.ofMillis(250).toNanos();
    /** At least this many long samples show a slowdown, and replace the base time. */
    private static final int MIN_SLOWDOWN_SAMPLES = 3;
    /** They must also add up to this. A few short ones would miss the slowest syncs of an uneven disk. */
    private static final long MIN_SLOWDOWN_NANOS = Duration.ofMillis(200).toNanos();
    /** The answers to one window of calls move the own limit by this part of the way to the cost that would meet the target. Slow ones count more. */
    private static final double STEP = 0.5;
    /** Throttling stops unless it can make the slowest light calls this many times faster. No window makes them faster than the slowest sample. */
    private static final double MIN_GAIN = 3;
    /** The slowest sample fades over about this many later ones. */
    private static final int SLOWEST_SAMPLES = 64;
    /** A call that was much faster than its target counts as this much faster. */
    private static final double MAX_HEADROOM = 4;
    /** The target is this much higher for a call that has come near its deadline on a slow disk. Larger batches help most there, and a refusal is worse. */
    private static final int URGENT_FACTOR = 4;

    private final Lane lane;
    /** By the lane of the light calls, so that fast reads do not hide slow writes. */
    private final Map<Lane, LightLimit> light = new EnumMap<>(Lane.class);
    /** The own limit outside of probes: {@code MIN_COST <= ownCost <= MAX_COST}. */
    private double ownCost = MIN_COST;
    /** The own limit at the last answer from a backlog of writes; {@code MAX_COST} if there was none since the last slowdown. */
    private double backlogCost = MAX_COST;
    /** The time of a call without a queue; 0 before the first sample, and positive afterwards. */
    private long baseNanos;
    /** The longest recent sample: {@code slowestNanos <= MAX_SAMPLE_RATIO * baseNanos}. */
    private long slowestNanos;
    /** The long samples that may be the beginning of a slowdown. */
    private final List<Long> longSamples = new ArrayList<>();
    /** The other samples since the first of those. A slow disk has some fast syncs, so only as many as the long ones refute the slowdown. */
    private int shortSamples;
    /** The time beyond which a sample is long. It does not change while long samples are pending. */
    private long longFromNanos = SLOW_NANOS;
    /** The target of the call that was answered last. */
    private long targetNanos;
    /** The samples in the base time, up to {@link #BASE_SAMPLES}. */
    private int samples;
    private long sampledNanos;
    /** The sum of the samples since the last probe ended. */
    private long probeNanos;
    /** The window probes from this time on. Only the end of a probe changes it. */
    private long probeFromNanos;

    AdaptiveWindow(Lane lane, long nowNanos) {
        this.lane = lane;
        targetNanos = lane.targetNanos(0, 1);
        sampledNanos = nowNanos;
        endProbe(nowNanos);
    }

    long ownLimit(long nowNanos) {
        return isProbing(nowNanos) ? MIN_COST : (long) ownCost;
    }

    /** 0 without a recent light call. */
    long lightLimit(long nowNanos) {
        long lowest = Long.MAX_VALUE;
        for (LightLimit limit : light.values()) {
            lowest = limit.isOld(nowNanos) ? lowest : Math.min(lowest, (long) limit.cost);
        }
        return lowest == Long.MAX_VALUE ? 0 : lowest;
    }

    long targetNanos() {
        return targetNanos;
    }

    boolean isProbing(long nowNanos) {
        return nowNanos - probeFromNanos > 0;
    }

    private void endProbe(long nowNanos) {
        probeNanos = 0;
        probeFromNanos = nowNanos + PROBE_TARGETS * targetNanos;
    }

    /** A call of this lane that was not light has been answered, while this cost still runs. */
    void onAnswer(ScheduledCall call, long runningCost, long nowNanos) {
        long tookNanos = Math.max(1, nowNanos - call.sinceNanos);
        // Later calls delay this one too if they join its batch. The calls of one batch count as one.
        boolean alone = Math.max(call.costAhead, runningCost) < MIN_COST;
        boolean hasSlowedDown = false;
        if (alone && call.sinceNanos - sampledNanos >= 0) {
            long sampleNanos = lane == Lane.WRITE ? diskNanos(call, tookNanos) : tookNanos;
            addSample(sampleNanos, nowNanos);
            hasSlowedDown = followSlowdown(sampleNanos);
        }
        targetNanos = lane.targetNanos(baseNanos, ownCost / Math.max(MIN_COST, call.cost()));
        // If a call from before the contention still runs, the probe must end all the same. A larger call that has only overfilled the window is no reason.
        if (alone ? probeNanos > 0 && probeNanos >= baseNanos && longSamples.isEmpty() : isProbing(call.sinceNanos) && call.costAhead >= MIN_COST) {
            endProbe(nowNanos);
        }
        int urgency = lane == Lane.WRITE && baseNanos > SLOW_NANOS && call.hasWaitedLong() ? URGENT_FACTOR : 1;
        // Without a window, a light call would take no longer than this call has taken since its arrival.
        double harmless = MIN_GAIN * slowestNanos / Math.max(1, nowNanos - call.arrivedNanos);
        adjustOwnCost(call, runningCost, Math.max((double) urgency * targetNanos / tookNanos, harmless));
        if (lane == Lane.WRITE) {
            prepareForBacklog(call, alone, hasSlowedDown, tookNanos);
        }
    }

    /** Calls without a backlog leave a small own limit, and so does a disk that has since become much slower. */
    private void prepareForBacklog(ScheduledCall call, boolean alone, boolean hasSlowedDown, long tookNanos) {
        if (hasSlowedDown) {
            backlogCost = MAX_COST;
        } else if (call.hasWaited && !alone) {
            backlogCost = ownCost;
        }
        if (hasSlowedDown || (alone && !call.hasWaited)) {
            // The first sample of a member may have been an election.
            long confirmedNanos = Math.min(baseNanos, Math.min(longFromNanos, MAX_SAMPLE_RATIO * tookNanos));
            ownCost = Math.max(ownCost, Math.min(lane.initialCost(confirmedNanos), backlogCost));
        }
    }

    /**
     * Follows the mean time, on which the throughput depends. If the limit fell at once, each slow sync would cost the throughput of many fast ones.
     *
     * @param headroom the time that the call was allowed, divided by the time that it took
     */
    private void adjustOwnCost(ScheduledCall call, long runningCost, double headroom) {
        long ranCost = call.costAhead + call.cost();
        double fitting = Math.clamp(ranCost * Math.min(headroom, MAX_HEADROOM), MIN_COST, MAX_COST);
        double partOfWindow = call.cost() / Math.max((double) ranCost, Math.min(ownCost, (double) (runningCost + call.cost())));
        ownCost += (fitting - ownCost) * partOfWindow * Math.min(1, STEP * Math.max(1, 1 / headroom));
    }

    /** The time of a write without its own work, and without its wait for the sync of a light write, which is a third of it on average. */
    private static long diskNanos(ScheduledCall write, long tookNanos) {
        long nanos = tookNanos - write.share().usualWorkNanos();
        return Math.max(1, write.behindLightCall ? nanos - nanos / 3 : nanos);
    }

    /** A probe lasts for at least one base time. So it takes many samples if the disk has become fast, and the base time soon falls. */
    private void addSample(long tookNanos, long nowNanos) {
        samples = Math.min(samples + 1, BASE_SAMPLES);
        baseNanos += baseNanos == 0 ? tookNanos : (Math.min(tookNanos, MAX_SAMPLE_RATIO * baseNanos) - baseNanos) / samples;
        sampledNanos = nowNanos;
        probeNanos += tookNanos;
        slowestNanos = Math.min(Math.max(tookNanos, slowestNanos - slowestNanos / SLOWEST_SAMPLES), MAX_SAMPLE_RATIO * baseNanos);
    }

    /** Returns true if this sample and those before it have replaced the base time. A mean would need minutes to follow a disk that has become slow. */
    private boolean followSlowdown(long sampleNanos) {
        boolean isLong = sampleNanos > longFromNanos;
        if (isLong) {
            longSamples.add(sampleNanos);
            if (longSamples.size() < MIN_SLOWDOWN_SAMPLES || longSamples.stream().mapToLong(Long::longValue).sum() < MIN_SLOWDOWN_NANOS) {
                return false;
            }
            long shortestNanos = Collections.min(longSamples);
            long maxNanos = Math.clamp(MAX_UNCONFIRMED_NANOS, shortestNanos, MAX_SAMPLE_RATIO * shortestNanos);
            baseNanos = longSamples.stream().mapToLong(nanos -> Math.min(nanos, maxNanos)).sum() / longSamples.size();
            slowestNanos = Math.min(Collections.max(longSamples), maxNanos);
            samples = Math.min(longSamples.size(), BASE_SAMPLES);
        } else if (++shortSamples < longSamples.size()) {
            return false;
        }
        longSamples.clear();
        shortSamples = 0;
        longFromNanos = Math.max(SLOW_NANOS, (lane == Lane.WRITE ? SLOWDOWN_RATIO : MAX_SAMPLE_RATIO) * baseNanos);
        return isLong;
    }

    /** A light call begins in any lane. The first one closes the light limit until its time is known. */
    void onLightCall(Lane used, long nowNanos) {
        if (!light.containsKey(used) || light.get(used).isOld(nowNanos)) {
            light.put(used, new LightLimit(nowNanos));
        }
    }

    /** A light call has ended, beside this cost in this lane. No window shortens its own work, so only the rest of its time counts. */
    void onLightAnswer(ScheduledCall call, long runningCost, long nowNanos) {
        onLightCall(call.lane, nowNanos);
        light.get(call.lane).adjust(runningCost, (double) SLOW_NANOS / Math.max(1, nowNanos - call.sinceNanos - call.workNanos), nowNanos);
    }

    /** The cost beside which light calls would just not be slow, if their delay grew in proportion to it. */
    private static final class LightLimit {
        /** 0 until the first answer, and then {@code MIN_COST <= cost <= MAX_COST}. */
        private double cost;
        /** The time from which the age of this limit is counted. */
        private long adjustedNanos;

        LightLimit(long nowNanos) {
            adjustedNanos = nowNanos;
        }

        boolean isOld(long nowNanos) {
            return nowNanos - adjustedNanos > Contention.TIME.toNanos();
        }

        /** @param headroom the allowed delay divided by that of a call that ran beside this cost */
        void adjust(long runningCost, double headroom, long nowNanos) {
            double fitting = Math.clamp(runningCost * headroom, MIN_COST, MAX_COST);
            if (cost == 0 || (headroom < 1 && fitting < cost)) {
                cost = fitting;
            } else if (headroom >= 1 && fitting > cost) {
                cost = Math.min(fitting, cost * MAX_LIGHT_GROWTH);
            }
            adjustedNanos = nowNanos;
        }
    }
}
