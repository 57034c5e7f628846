package io.tenon.fairness.schedule;

import static io.tenon.fairness.schedule.Invariants.check;

import io.tenon.fairness.schedule.Flow.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.SequencedSet;
import java.util.TreeSet;

/**
 * One flow's use of one lane, with the flows below it. Siblings take turns by start-time fair queueing: each has a tag that grows by the cost that it is
 * served, and the lowest tag is next. The methods that take a call are called on its prefix, and update all levels above. Owned by the {@link FairScheduler}.
 */
final class FlowShare {
    /** A flow that demands less is never heavy. One list or one put of 100 KB demands more. */
    private static final long MIN_HEAVY_COST = 24;
    /** The cost that a prefix may have open beside the window. */
    private static final long MAX_LIGHT_PREFIX_COST = 32;
    /** The same for all light prefixes of a connection and of a client, so that more of them gain nothing. */
    private static final long MAX_LIGHT_CONNECTION_COST = 48;
    private static final long MAX_LIGHT_CLIENT_COST = 64;
    /**
     * The weight of a flow that demands at most half as much as a sibling of the same client. Clients without names share one address, and an equal share
     * among dozens of flooding connections would be too small for an ordinary one.
     */
    private static final int LIGHTER_FLOW_WEIGHT = 8;
    /** A further weight for a connection while its client {@linkplain #floodsOtherPrefix floods another prefix}. */
    private static final int MINOR_PREFIX_WEIGHT = 64;
    /** A call counts this many times against another prefix, so a prefix keeps its lead only with four fifths of the cost. */
    private static final int OPPOSING_VOTES = 4;
    private static final long MAX_PREFIX_LEAD = 256;
    /** The growth of a tag for the cost 1 at the weight 1. */
    private static final long TAG_UNIT = (long) LIGHTER_FLOW_WEIGHT * MINOR_PREFIX_WEIGHT;
    /** A flow that is further ahead of its waiting siblings is not light. */
    private static final long MAX_LIGHT_LEAD = 256 * TAG_UNIT;
    /** Limits how long a flow waits for an answer that was much larger than expected. */
    private static final long MAX_LEAD = 4_096 * TAG_UNIT;
    static final int HEAVIER_CLIENT_FACTOR = 2;
    /** Larger than that of clients, because one program spreads its calls unevenly over connections and prefixes. */
    static final int HEAVIER_FLOW_FACTOR = 8;
    private static final Comparator<FlowShare> BY_TAG = Comparator.<FlowShare>comparingLong(share -> share.tag).thenComparingLong(share -> share.turn);

    /** Null for the member. */
    private final FlowShare parent;
    private final Level level;
    private final Rank rank;
    private final RecentPeak peak = new RecentPeak();
    private final RecentPeak heaviestChild = new RecentPeak();
    /** The cost of the calls that wait or run. */
    private long demand;
    /** The cost of the calls in the phase {@code LIGHT}: {@code 0 <= lightCost <= demand}. */
    private long lightCost;
    /** Of this flow and all below it. Positive exactly while the parent's {@code waitingChildren} has this share. */
    private int waitingCalls;
    /** The sum of {@link ScheduledCall#heldBytes} over those calls. */
    private long waitingBytes;
    /** The place among the siblings. Neither changes while the parent's {@code waitingChildren} has this share. */
    private long tag;
    private long turn;
    /** The tag of the child that was served last; no waiting child has a lower one. */
    private long virtualTime;
    /** Only grows, so children with equal tags are served in the order in which they were queued. */
    private long nextTurn;
    /** Null while no call waits, because most flows never have a queue. A prefix has calls, and the other levels have children. */
    private NavigableSet<FlowShare> waitingChildren;
    private SequencedSet<ScheduledCall> queue;
    /** Of a client: the prefix that leads a majority vote of its recent calls. It changes only while the lead is 0. */
    private long leadingPrefix;
    /** The cost by which it leads: {@code 0 <= prefixLead <= MAX_PREFIX_LEAD}. */
    private long prefixLead;
    /** Of a prefix: the measured work of its last three calls. */
    private long lastWorkNanos;
    private long middleWorkNanos;
    private long earlierWorkNanos;

    /** Whether the flow can be the heaviest child of its parent. */
    enum Rank { RANKED, UNRANKED }

    /** The share of the whole member. */
    FlowShare() {
        this(null, Level.MEMBER, Rank.UNRANKED);
    }

    FlowShare(FlowShare parent, Level level, Rank rank) {
        this.parent = parent;
        this.level = level;
        this.rank = rank;
    }

    long demand() {
        return demand;
    }

    int waitingCalls() {
        return waitingCalls;
    }

    long waitingBytes() {
        return waitingBytes;
    }

    void onWork(long nanos) {
        earlierWorkNanos = middleWorkNanos;
        middleWorkNanos = lastWorkNanos;
        lastWorkNanos = nanos;
    }

    /** The work of the last call, as far as an earlier one confirms it. One long call says little, because it may have met a pause of the whole process. */
    long usualWorkNanos() {
        return Math.min(lastWorkNanos, Math.max(middleWorkNanos, earlierWorkNanos));
    }

    /** @param cost negative for a call that leaves the lane */
    void addDemand(long cost, long nowNanos) {
        for (FlowShare share = this; share.parent != null; share = share.parent) {
            long higher = Math.max(share.demand, share.demand + cost);
            share.demand += cost;
            share.peak.record(higher, nowNanos);
            if (share.rank == Rank.RANKED) {
                share.parent.heaviestChild.record(higher, nowNanos);
            }
        }
    }

    /** The demand of the client that this flow belongs to. */
    long clientDemand() {
        return level == Level.CLIENT ? demand : parent.clientDemand();
    }

    /** Counts a call for the leading prefix of its client. */
    void vote(ScheduledCall call) {
        FlowShare client = parent.parent;
        if (client.prefixLead == 0) {
            client.leadingPrefix = call.key.prefix();
        }
        long votes = client.leadingPrefix == call.key.prefix() ? call.cost() : -OPPOSING_VOTES * call.cost();
        client.prefixLead = Math.clamp(client.prefixLead + votes, 0, MAX_PREFIX_LEAD);
    }

    /** True if this client demands much more than a flow, and nearly all for another prefix. No connection of such a flood need be heavy by itself. */
    boolean floodsOtherPrefix(FlowKey key, long flowDemand) {
        return leadingPrefix != key.prefix() && 2 * prefixLead >= MAX_PREFIX_LEAD && demand >= Math.max(Flood.MIN_DEMAND, HEAVIER_FLOW_FACTOR * flowDemand);
    }

    long peakDemand(long nowNanos) {
        return Math.max(demand, peak.value(nowNanos));
    }

    boolean hasChildMuchHeavierThan(long cost, long nowNanos) {
        long heaviest = heaviestChild.value(nowNanos);
        return heaviest >= MIN_HEAVY_COST && heaviest >= cost * (level == Level.MEMBER ? HEAVIER_CLIENT_FACTOR : HEAVIER_FLOW_FACTOR);
    }

    /** True if no sibling on any level demands twice as much. */
    boolean isAmongHeaviest(long nowNanos) {
        return parent == null || (2 * peakDemand(nowNanos) > parent.heaviestChild.value(nowNanos) && parent.isAmongHeaviest(nowNanos));
    }

    /** True if a call, whose cost is part of the demand already, may pass the window. */
    boolean isLight(long cost, long nowNanos) {
        if (waitingCalls > 0 || demand > MAX_LIGHT_PREFIX_COST) {
            return false;
        }
        for (FlowShare share = this; share.parent != null; share = share.parent) {
            long maxCost = share.level == Level.CLIENT ? MAX_LIGHT_CLIENT_COST : MAX_LIGHT_CONNECTION_COST;
            if (share.lightCost + cost > maxCost || (share.parent.waitingCalls > 0 && share.tag - share.parent.virtualTime > MAX_LIGHT_LEAD)) {
                return false;
            }
            // A client that spreads its flood over thousands of connections or prefixes has only small flows, and none of them is light.
            if (share.level != Level.CLIENT && share.waitingCalls == 0 && share.parent.waitingCalls > 0
                    && share.demand >= share.parent.heaviestChild.value(nowNanos)) {
                return false;
            }
        }
        return true;
    }

    void addLightCost(long cost) {
        for (FlowShare share = this; share.parent != null; share = share.parent) {
            share.lightCost += cost;
        }
    }

    /** Counts served cost against the flow, on each level on which a call waits. Service that no other flow has wanted is free. */
    void charge(long cost, FlowKey key, long nowNanos) {
        for (FlowShare share = this; share.parent != null; share = share.parent) {
            FlowShare above = share.parent;
            if (above.waitingCalls > 0) {
                boolean waits = share.waitingCalls > 0 && above.waitingChildren.remove(share);
                share.tag = Math.min(Math.max(share.tag, above.virtualTime) + cost * TAG_UNIT / share.weight(key, nowNanos), above.virtualTime + MAX_LEAD);
                if (waits) {
                    above.addWaitingChild(share);
                }
            }
        }
    }

    private int weight(FlowKey key, long nowNanos) {
        boolean lighter = level != Level.CLIENT && 2 * peakDemand(nowNanos) <= parent.heaviestChild.value(nowNanos);
        boolean minor = level == Level.CONNECTION && parent.floodsOtherPrefix(key, demand);
        return (lighter ? LIGHTER_FLOW_WEIGHT : 1) * (minor ? MINOR_PREFIX_WEIGHT : 1);
    }

    void enqueue(ScheduledCall call) {
        if (queue == null) {
            queue = new LinkedHashSet<>();
        }
        queue.add(call);
        for (FlowShare share = this; share != null; share = share.parent) {
            share.waitingBytes += call.heldBytes();
            if (share.waitingCalls++ == 0 && share.parent != null) {
                share.parent.addWaitingChild(share);
            }
        }
    }

    private void addWaitingChild(FlowShare child) {
        if (waitingChildren == null) {
            waitingChildren = new TreeSet<>(BY_TAG);
        }
        child.tag = Math.max(child.tag, virtualTime);
        child.turn = nextTurn++;
        waitingChildren.add(child);
    }

    void dequeue(ScheduledCall call) {
        queue.remove(call);
        for (FlowShare share = this; share != null; share = share.parent) {
            share.waitingBytes -= call.heldBytes();
            if (--share.waitingCalls == 0) {
                share.queue = null;
                share.waitingChildren = null;
                if (share.parent != null) {
                    share.parent.waitingChildren.remove(share);
                }
            }
        }
    }

    /** Advances the virtual time to the call whose turn it is, and returns it. The call stays in its queue. At least one call must wait. */
    ScheduledCall takeTurn() {
        if (level == Level.PREFIX) {
            return queue.getFirst();
        }
        FlowShare child = waitingChildren.first();
        virtualTime = child.tag;
        return child.takeTurn();
    }

    /** The latest call of the flow whose waiting calls hold the most memory. At least one call must wait. */
    ScheduledCall lastOfLargestQueue() {
        if (level == Level.PREFIX) {
            return queue.getLast();
        }
        return Collections.max(waitingChildren, Comparator.comparingLong(FlowShare::waitingBytes)).lastOfLargestQueue();
    }

    /** @param children the shares of the flows right below this one */
    void checkInvariants(List<FlowShare> children) {
        check(0 <= lightCost && lightCost <= demand, "a flow has the light cost %d of a demand of %d", lightCost, demand);
        check(0 <= prefixLead && prefixLead <= MAX_PREFIX_LEAD, "a prefix leads by %d, with a limit of %d", prefixLead, MAX_PREFIX_LEAD);
        long below = queue == null ? children.stream().mapToLong(child -> child.waitingCalls).sum() : queue.size();
        check(waitingCalls == below, "a flow has counted %d waiting calls, and has %d", waitingCalls, below);
        long childDemand = children.stream().mapToLong(child -> child.demand).sum();
        check(parent == null || level == Level.PREFIX || demand == childDemand, "a flow demands %d, and its children %d", demand, childDemand);
        for (FlowShare child : children) {
            boolean queued = waitingChildren != null && waitingChildren.contains(child) && waitingChildren.floor(child) == child;
            check(queued == (child.waitingCalls > 0), "a flow with %d waiting calls and the tag %d is misplaced", child.waitingCalls, child.tag);
            check(!queued || child.tag >= virtualTime, "a waiting flow has the tag %d at the virtual time %d", child.tag, virtualTime);
        }
    }

    /** The highest value of this period and the one before. */
    private static final class RecentPeak {
        private static final long PERIOD_NANOS = Duration.ofMillis(250).toNanos();

        private long period;
        private long current;
        private long previous;

        void record(long value, long nowNanos) {
            long now = Math.floorDiv(nowNanos, PERIOD_NANOS);
            if (now != period) {
                previous = now == period + 1 ? current : 0;
                current = 0;
                period = now;
            }
            current = Math.max(current, value);
        }

        long value(long nowNanos) {
            long age = Math.floorDiv(nowNanos, PERIOD_NANOS) - period;
            return age == 0 ? Math.max(current, previous) : age == 1 ? current : 0;
        }
    }
}
