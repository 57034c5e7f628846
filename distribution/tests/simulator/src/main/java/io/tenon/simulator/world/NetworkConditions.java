package io.tenon.simulator.world;

/**
 * The condition of the network.
 *
 * @param loss         probability that a message is lost
 * @param duplication  probability that it arrives twice
 * @param leastNanos   shortest delay
 * @param meanNanos    mean of the additional delay; messages overtake one another when it is large
 * @param strays       probability that a message takes much longer, so that it arrives unexpectedly late
 * @param reports      probability that the sender gets a report of a message that could not be delivered
 * @param nanosPerByte of large messages
 */
public record NetworkConditions(double loss, double duplication, long leastNanos, long meanNanos, double strays, double reports, long nanosPerByte) {
    private static final long MICROSECOND = 1_000;
    private static final long MILLISECOND = 1_000_000;
    private static final int STRAY_FACTOR = 300;

    public static final NetworkConditions FAIR = new NetworkConditions(0, 0, 100 * MICROSECOND, 200 * MICROSECOND, 0, 1, 10);

    /** A network that delays and reorders messages, and loses none. */
    public static NetworkConditions slow(long meanNanos) {
        return new NetworkConditions(0, 0, FAIR.leastNanos, meanNanos, 0, 1, FAIR.nanosPerByte);
    }

    /** Random weather, often bad in one way only. */
    public static NetworkConditions drawn(RandomStream random) {
        double loss = random.happens(0.5) ? 0 : random.fraction() * 0.2;
        double duplication = random.happens(0.6) ? 0 : random.fraction() * 0.3;
        long mean = random.happens(0.5) ? 300 * MICROSECOND : random.between(MILLISECOND, 60 * MILLISECOND);
        double strays = random.happens(0.6) ? 0 : random.fraction() * 0.02;
        return new NetworkConditions(loss, duplication, 50 * MICROSECOND, mean, strays, random.fraction(), random.between(1, 1000));
    }

    long delayNanos(RandomStream random) {
        long delay = leastNanos + random.exponentialNanos(meanNanos);
        return random.happens(strays) ? delay * STRAY_FACTOR : delay;
    }
}
