package io.tenon.chaos.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A lease lives at least its whole TTL from the call of the last granted renewal, and so does its key. The keys at the end of the round show
 * whether leases without renewals ended.
 */
final class LeaseChecker {
    /** Servers count in ticks and answer in seconds; a deposed leader answers until it learns of it. */
    private static final long TOLERANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);
    private final RoundHistory roundHistory;
    private final List<Anomaly> anomalies = new ArrayList<>();

    LeaseChecker(RoundHistory roundHistory) {
        this.roundHistory = roundHistory;
    }

    List<Anomaly> check() {
        Map<String, Long> gone = deletions();
        for (LeaseHistory lease : roundHistory.leases()) {
            if (gone.containsKey(lease.key())) {
                early(lease, gone.get(lease.key()), "its key went");
            }
            lease.lostNanos().ifPresent(nanos -> early(lease, nanos, "it was not found"));
            if (roundHistory.finish().containsKey(lease.key())) {
                anomalies.add(new Anomaly(Anomaly.Kind.UNENDING_LEASE, "lease " + lease.id() + " is not renewed, but " + lease.key() + " still exists"));
            }
        }
        return anomalies;
    }

    /** When the first watcher saw a key go. */
    private Map<String, Long> deletions() {
        Map<String, Long> gone = new HashMap<>();
        roundHistory.watchers().forEach(watcherHistory -> watcherHistory.notes().forEach(watcherEvent -> {
            if (watcherEvent instanceof WatcherEvent.Change change && change.row().isEmpty()) {
                gone.merge(change.key(), change.seenNanos(), Math::min);
            }
        }));
        return gone;
    }

    private void early(LeaseHistory lease, long nanos, String what) {
        long last = lease.lastBefore(nanos);
        long lived = nanos - last;
        if (lived < lease.ttlNanos() - TOLERANCE_NANOS) {
            anomalies.add(new Anomaly(Anomaly.Kind.LOST_LEASE, String.format("lease %d of %d s: %s at %s, %d ms after a renewal that was granted",
                    lease.id(), TimeUnit.NANOSECONDS.toSeconds(lease.ttlNanos()), what, WallClock.at(nanos), TimeUnit.NANOSECONDS.toMillis(lived))));
        }
    }
}
