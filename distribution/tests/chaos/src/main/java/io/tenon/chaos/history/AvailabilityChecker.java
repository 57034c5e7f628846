package io.tenon.chaos.history;

import io.tenon.servers.BalancedChannel.FailedCall;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Checks that no request fails during maintenance, except where ADR 46 allows it. The other checkers verify that each takes effect exactly once. */
public final class AvailabilityChecker {
    /** Followers forward proposals to a lost leader until they notice the loss, which takes up to two election timeouts. */
    private static final long DETECTION_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Set<String> etcdEndpoints;
    private final List<Kill> kills;
    private final List<EtcdLeaderLoss> losses;

    /** The member with this endpoint got SIGKILL after the first moment, and had ended at the second. */
    public record Kill(String endpoint, long fromNanos, long toNanos) {
    }

    /** A member of Go etcd was the leader at the first moment, and was no longer known to be at the second. */
    public record EtcdLeaderLoss(long fromNanos, long toNanos) {
    }

    /** @param etcdEndpoints of the members of Go etcd, which promise their own clients nothing */
    public AvailabilityChecker(Set<String> etcdEndpoints, List<Kill> kills, List<EtcdLeaderLoss> losses) {
        this.etcdEndpoints = Set.copyOf(etcdEndpoints);
        this.kills = List.copyOf(kills);
        this.losses = List.copyOf(losses);
    }

    /** The reason why this call was allowed to fail; empty if its failure is an anomaly. */
    public Optional<String> allowance(FailedCall call) {
        if (call.endpoint().filter(etcdEndpoints::contains).isPresent()) {
            return Optional.of("sent to a member of etcd");
        }
        // The client may use the connection to a killed member until it notices that the connection is closed.
        if (kills.stream().anyMatch(kill -> call.endpoint().equals(Optional.of(kill.endpoint)) && overlaps(call, kill.fromNanos, kill.toNanos))) {
            return Optional.of("sent to a member that was killed");
        }
        // A read has no effect, so a member of Tenon repeats it under any leader.
        if (!call.method().equals("Range") && losses.stream().anyMatch(loss -> overlaps(call, loss.fromNanos, loss.toNanos))) {
            return Optional.of("a write while a member of etcd lost leadership");
        }
        return Optional.empty();
    }

    private static boolean overlaps(FailedCall call, long fromNanos, long toNanos) {
        return call.toNanos() - fromNanos >= 0 && toNanos + DETECTION_NANOS - call.fromNanos() >= 0;
    }
}
