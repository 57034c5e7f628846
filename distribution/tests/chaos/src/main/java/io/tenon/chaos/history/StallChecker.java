package io.tenon.chaos.history;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/** While only the leader's disk stalls, another member becomes the leader, writes continue, and a renewed lease does not expire. */
final class StallChecker {
    /**
     * An election timeout until the stall counts, one for a leadership transfer that fails, an election, the timeout of clients' requests to the old
     * leader, and much for a machine with few cores.
     */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(8);
    private final RoundHistory roundHistory;
    private final List<Anomaly> anomalies = new ArrayList<>();

    StallChecker(RoundHistory roundHistory) {
        this.roundHistory = roundHistory;
    }

    List<Anomaly> check() {
        for (LeaderStall stall : roundHistory.stalls()) {
            writes(stall);
            successor(stall);
            lease(stall);
        }
        return anomalies;
    }

    private void writes(LeaderStall stall) {
        LongStream written = roundHistory.operations().stream().filter(Operation::changed).filter(write -> write.fromNanos() - stall.fromNanos() > 0)
                .mapToLong(Operation::toNanos);
        goesOn("nothing was written", stall, written);
    }

    private void successor(LeaderStall stall) {
        if (stall.succeededNanos().isEmpty() || stall.succeededNanos().getAsLong() - stall.fromNanos() > PATIENCE_NANOS) {
            report(stall, "no other leader was seen for " + millis(stall.succeededNanos().orElse(stall.toNanos()) - stall.fromNanos()));
        }
    }

    private void lease(LeaderStall stall) {
        LeaseHistory lease = stall.lease();
        lease.lostNanos().ifPresent(nanos -> anomalies.add(new Anomaly(Anomaly.Kind.LOST_LEASE, String.format(
                "the disk of %s stood still: lease %d was not found %s after a renewal that was granted, although renewals were always requested",
                stall.leader(), lease.id(), millis(nanos - lease.lastBefore(nanos))))));
        goesOn("no lease was renewed", stall, lease.renewals().stream().mapToLong(Long::longValue));
    }

    /** Complains about times that are too far apart within the stall, or too far from its ends. */
    private void goesOn(String otherwise, LeaderStall stall, LongStream times) {
        long last = stall.fromNanos();
        for (long time : LongStream.concat(times.filter(time -> time - stall.fromNanos() > 0 && time - stall.toNanos() < 0).sorted(),
                LongStream.of(stall.toNanos())).toArray()) {
            if (time - last > PATIENCE_NANOS) {
                report(stall, otherwise + " for " + millis(time - last));
                return;
            }
            last = time;
        }
    }

    private void report(LeaderStall stall, String text) {
        anomalies.add(new Anomaly(Anomaly.Kind.HELD_UP, "the disk of " + stall.leader() + ", which led, stood still from " + WallClock.at(stall.fromNanos())
                + " to " + WallClock.at(stall.toNanos()) + ": " + text));
    }

    private static String millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos) + " ms";
    }
}
