package io.tenon.chaos.load;

import io.grpc.StatusRuntimeException;
import io.tenon.chaos.history.LeaseHistory;
import io.tenon.chaos.member.EtcdMethod;
import io.tenon.chaos.member.MemberClient;
import io.tenon.chaos.member.MemberProcess;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.LeaseKeepAliveRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Takes a lease without keys and keeps it alive through one member after the other, until {@link #letGo}. */
public final class LeaseHolder {
    private static final long CALL_MILLIS = 1_000;
    private static final long RENEW_MILLIS = 500;

    private final ProcessCluster cluster;
    private final HeldLease lease;
    private final Thread thread;
    private volatile boolean letGo;

    private LeaseHolder(ProcessCluster cluster, HeldLease lease) {
        this.cluster = cluster;
        this.lease = lease;
        thread = Thread.ofVirtual().name("lease-holder").start(this::renew);
    }

    /** Takes a lease from the first member that grants one, and begins to hold it. */
    public static LeaseHolder begin(ProcessCluster cluster) {
        HeldLease[] lease = new HeldLease[1];
        ProcessCluster.await("a lease", () -> {
            lease[0] = new HeldLease(cluster.inService().getFirst().client(), ThreadLocalRandom.current().nextLong(Long.MAX_VALUE) | 1, CALL_MILLIS);
            return true;
        });
        return new LeaseHolder(cluster, lease[0]);
    }

    private void renew() {
        try {
            for (int turn = 0; !letGo && !lease.isLost(); turn++) {
                List<MemberProcess> members = cluster.inService();
                lease.renew(members.get(turn % members.size()).client());
                TimeUnit.MILLISECONDS.sleep(RENEW_MILLIS);
            }
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops renewing it and returns its history. */
    public LeaseHistory letGo() throws InterruptedException {
        letGo = true;
        thread.join();
        return lease.history("");
    }

    /** A lease, and the record of its renewals. One thread at a time. */
    static final class HeldLease {
        static final long TTL_SECONDS = 6;

        private final long id;
        private final long callMillis;
        private final long asked = System.nanoTime();
        private final long ttlSeconds;
        private final List<Long> renewals = new ArrayList<>();
        private OptionalLong lost = OptionalLong.empty();

        /**
         * Requests it.
         *
         * @param id         a new one each time: an attempt that failed may have had its effect
         * @param callMillis timeout of each request
         * @throws StatusRuntimeException it was not granted
         */
        HeldLease(MemberClient member, long id, long callMillis) {
            this.id = id;
            this.callMillis = callMillis;
            ttlSeconds = member.call(EtcdMethod.GRANT, LeaseGrantRequest.newBuilder().setID(id).setTTL(TTL_SECONDS).build(), callMillis).getTTL();
        }

        boolean isLost() {
            return lost.isPresent();
        }

        /** Requests a renewal; if this member does not answer, the next one may. */
        void renew(MemberClient member) {
            long from = System.nanoTime();
            try {
                if (member.call(EtcdMethod.KEEP_ALIVE, LeaseKeepAliveRequest.newBuilder().setID(id).build(), callMillis).getTTL() > 0) {
                    renewals.add(from);
                } else {
                    lost = OptionalLong.of(System.nanoTime());
                }
            } catch (StatusRuntimeException noAnswer) {
                // Not renewed.
            }
        }

        /** @param key the only key attached to it */
        LeaseHistory history(String key) {
            return new LeaseHistory(id, key, TimeUnit.SECONDS.toNanos(ttlSeconds), asked, List.copyOf(renewals), lost);
        }
    }
}
