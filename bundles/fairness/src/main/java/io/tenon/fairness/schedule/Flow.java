package io.tenon.fairness.schedule;

import static io.tenon.fairness.schedule.Invariants.check;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * A node in the tree of flows: the member has clients, a client has connections, and a connection has prefixes. Each call belongs to a prefix. Owned by the
 * {@link FairScheduler}.
 */
final class Flow {
    /** Limit of the flows on each level. Further children of a flow share one more, which is its overflow. */
    static final int MAX_PER_LEVEL = 4_096;
    private static final long OVERFLOW_KEY = 0;
    private static final int MAX_SKIPPED_COMPARISONS = 15;
    private static final int MAX_OPEN_SHORT_LISTS = 8;

    /** Null for the member. */
    private final Flow parent;
    private final Level level;
    private final boolean overflow;
    /** The number of flows on each level; one array for the whole tree. */
    private final int[] counts;
    private final Map<Long, Flow> children = new HashMap<>();
    private final FlowShare[] shares = new FlowShare[Lane.COUNT];
    /** Calls of a prefix that have not ended. */
    private int calls;
    private boolean usedSinceSweep;
    private boolean known;
    private long listCost = ScheduledCall.LIST_COST;
    private boolean hasSmallGets;
    private int skippedComparisons;

    /** The levels of the tree, from its root on. */
    enum Level { MEMBER, CLIENT, CONNECTION, PREFIX }

    /** The root of an empty tree. */
    Flow() {
        parent = null;
        level = Level.MEMBER;
        overflow = false;
        counts = new int[Level.values().length];
    }

    private Flow(Flow parent, Level level, long key) {
        this.parent = parent;
        this.level = level;
        overflow = key == OVERFLOW_KEY;
        counts = parent.counts;
        counts[level.ordinal()]++;
    }

    /** Finds or creates the flow of a call below this root. It stays until the call {@linkplain #leave leaves} it. */
    Flow enter(FlowKey key) {
        Flow flow = child(Level.CLIENT, key.client()).child(Level.CONNECTION, key.connection()).child(Level.PREFIX, key.prefix());
        flow.calls++;
        flow.usedSinceSweep = true;
        return flow;
    }

    void leave() {
        calls--;
        known = true;
    }

    /** True once a call has ended. Before that, the demand of a flow says little: each flow is light when its first call arrives. */
    boolean isKnown() {
        return known;
    }

    /** The expected cost of the next list. One short answer does not make a whole burst cheap. */
    long listCost() {
        return calls <= MAX_OPEN_SHORT_LISTS ? listCost : ScheduledCall.LIST_COST;
    }

    /** A list was answered, or has made a piece, at this cost. */
    void onListed(long responseCost) {
        listCost = responseCost < ScheduledCall.SHORT_LIST_COST ? ScheduledCall.SHORT_LIST_COST : ScheduledCall.LIST_COST;
    }

    /** A get was answered at this cost. */
    void onGot(long responseCost) {
        hasSmallGets = responseCost == 0;
    }

    /** True if the answer to its last get was too small to be charged. */
    boolean hasSmallGets() {
        return hasSmallGets;
    }

    boolean hasCalls() {
        return calls > 0;
    }

    /** True if it is time for {@link #hasHeavierSibling}. A flow with many open calls soon has another occasion, so it skips most comparisons. */
    boolean beginComparison() {
        boolean due = skippedComparisons >= Math.min(calls / 2, MAX_SKIPPED_COMPARISONS);
        skippedComparisons = due ? 0 : skippedComparisons + 1;
        return due;
    }

    private Flow child(Level below, long key) {
        Flow known = children.get(key);
        if (known != null) {
            return known;
        }
        return children.computeIfAbsent(counts[below.ordinal()] < MAX_PER_LEVEL ? key : OVERFLOW_KEY, taken -> new Flow(this, below, taken));
    }

    /** Forgets the flows below this one that had no call since the last sweep. Returns true if this one is idle too. */
    boolean sweep() {
        int before = children.size();
        if (children.values().removeIf(Flow::sweep)) {
            counts[level.ordinal() + 1] -= before - children.size();
        }
        boolean idle = children.isEmpty() && calls == 0 && !usedSinceSweep;
        usedSinceSweep = false;
        return idle;
    }

    /** The number of flows in the whole tree. */
    int count() {
        return counts[Level.CLIENT.ordinal()] + counts[Level.CONNECTION.ordinal()] + counts[Level.PREFIX.ordinal()];
    }

    /** Returns the number of flows below this one. */
    int checkInvariants() {
        for (Lane lane : Lane.values()) {
            FlowShare share = shares[lane.ordinal()];
            if (share != null) {
                share.checkInvariants(children.values().stream().map(child -> child.shares[lane.ordinal()]).filter(Objects::nonNull).toList());
                check(level != Level.PREFIX || calls > 0 || share.demand() == 0, "a flow with %d calls demands %d", calls, share.demand());
            }
        }
        return children.size() + children.values().stream().mapToInt(Flow::checkInvariants).sum();
    }

    /** True if the flow has a call in the lane, or had one a moment ago. */
    boolean hasUsed(Lane lane, long nowNanos) {
        return shares[lane.ordinal()] != null && shares[lane.ordinal()].peakDemand(nowNanos) > 0;
    }

    FlowShare share(Lane lane) {
        if (shares[lane.ordinal()] == null) {
            // The sum of many small prefixes or connections is no heavy one: a lone client that uses all of them would contend with itself.
            FlowShare.Rank rank = overflow && level != Level.CLIENT ? FlowShare.Rank.UNRANKED : FlowShare.Rank.RANKED;
            shares[lane.ordinal()] = parent == null ? new FlowShare() : new FlowShare(parent.share(lane), level, rank);
        }
        return shares[lane.ordinal()];
    }

    /** True if this flow, its connection or its client has a sibling that demands much more of the lane. This flow need not use the lane itself. */
    boolean hasHeavierSibling(Lane lane, FlowKey key, long nowNanos) {
        for (Flow flow = this; flow.parent != null; flow = flow.parent) {
            FlowShare above = flow.parent.shares[lane.ordinal()];
            FlowShare own = flow.shares[lane.ordinal()];
            long demand = own == null ? 0 : own.peakDemand(nowNanos);
            if (above != null && (above.hasChildMuchHeavierThan(demand, nowNanos)
                    || (flow.level == Level.CONNECTION && above.floodsOtherPrefix(key, demand)))) {
                return true;
            }
        }
        return false;
    }

    /**
     * True if a client below this root demands much less than a flood at another member. The flood's own client counts only with another prefix: one program
     * that calls all members has most of its open calls at the slowest.
     */
    boolean hasClientLighterThan(Flood flood, long nowNanos) {
        return children.entrySet().stream().anyMatch(client -> {
            FlowShare share = client.getValue().shares[flood.lane().ordinal()];
            long demand = share == null ? 0 : share.peakDemand(nowNanos);
            return client.getKey() != flood.client() ? demand * FlowShare.HEAVIER_CLIENT_FACTOR <= flood.demand()
                    : demand * FlowShare.HEAVIER_FLOW_FACTOR <= flood.demand() && client.getValue().hasConnectionWithout(flood.prefix());
        });
    }

    private boolean hasConnectionWithout(long prefix) {
        return children.values().stream().anyMatch(connection -> !connection.children.containsKey(prefix));
    }
}
