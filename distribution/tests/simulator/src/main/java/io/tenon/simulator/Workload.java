package io.tenon.simulator;

import io.tenon.simulator.world.RandomStream;

/**
 * The work of clients.
 *
 * @param clients    that work at once
 * @param keys       they work on
 * @param thinkNanos mean of the time between two operations of a client
 * @param watchers   streams that are open
 * @param readShare  share of reads; the rest writes
 * @param leaseShare share of operations that have to do with leases
 * @param compactShare share of compactions
 */
public record Workload(int clients, int keys, long thinkNanos, int watchers, double readShare, double leaseShare, double compactShare) {

    public static Workload drawn(RandomStream random) {
        // Dense, so that many operations run during each fault; or sparse, with more time between them.
        long thinkMillis = random.happens(0.5) ? random.between(2, 30) : random.between(20, 300);
        return new Workload(1 + random.below(5), 1 + random.below(8), thinkMillis * 1_000_000, random.below(4), 0.2 + 0.5 * random.fraction(),
                random.happens(0.4) ? 0 : 0.5 * random.fraction(), random.happens(0.4) ? 0 : 0.05 * random.fraction());
    }
}
