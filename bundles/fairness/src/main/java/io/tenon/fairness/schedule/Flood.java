package io.tenon.fairness.schedule;

/**
 * A client with much open work at one member. All members share the log and the leader, so it delays their clients too.
 *
 * @param client the hash of its {@link FlowKey}
 * @param prefix the hash for one of its calls
 * @param demand the cost of its open calls in the lane
 */
record Flood(Lane lane, long client, long prefix, long demand) {
    /** A smaller demand delays other calls by a few milliseconds. */
    static final long MIN_DEMAND = 128;
}
