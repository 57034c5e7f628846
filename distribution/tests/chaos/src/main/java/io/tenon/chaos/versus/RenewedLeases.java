package io.tenon.chaos.versus;

import io.grpc.StatusRuntimeException;
import io.tenon.chaos.member.EtcdMethod;
import io.tenon.chaos.member.MemberClient;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.LeaseKeepAliveRequest;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Leases that are renewed at a fixed rate, whatever the answers are. One thread calls the methods. */
final class RenewedLeases implements AutoCloseable {
    /** Shorter than a schedule, so that a lease can expire in it. */
    private static final long TTL_SECONDS = 3;
    private static final long RENEWAL_INTERVAL_MILLIS = 500;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Map<String, Lease> leases = new TreeMap<>();

    private record Lease(LeaseKeepAliveRequest renewal, Supplier<MemberClient> client) {

        void renew() {
            try {
                client.get().call(EtcdMethod.KEEP_ALIVE, renewal, TimeUnit.SECONDS.toMillis(TTL_SECONDS));
            } catch (StatusRuntimeException notRenewed) {
                // A client repeats a renewal, so it suffers only from the expiry.
            }
        }
    }

    /** @param client is asked for each renewal, on any thread */
    void grant(String name, Supplier<MemberClient> client) {
        long id = VersusKeys.setUp(client.get(), EtcdMethod.GRANT, LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build()).getID();
        Lease lease = new Lease(LeaseKeepAliveRequest.newBuilder().setID(id).build(), client);
        leases.put(name, lease);
        var _ = timer.scheduleAtFixedRate(() -> Thread.startVirtualThread(lease::renew), 0, RENEWAL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Asks the cluster, which has to serve, and returns the names of the leases that are gone. */
    Set<String> expired() {
        Set<String> names = new TreeSet<>(leases.keySet());
        names.removeIf(name -> VersusKeys.setUp(leases.get(name).client.get(), EtcdMethod.KEEP_ALIVE, leases.get(name).renewal).getTTL() > 0);
        return names;
    }

    @Override
    public void close() {
        timer.close();
    }
}
