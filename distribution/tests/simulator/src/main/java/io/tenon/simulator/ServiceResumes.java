package io.tenon.simulator;

import com.google.protobuf.ByteString;
import io.tenon.api.CallContext;
import io.tenon.api.Reply;
import io.tenon.simulator.check.RaftInvariants;
import io.tenon.simulator.check.Violation;
import io.tenon.simulator.member.SimulatedMember;
import io.tenon.simulator.member.SimulatedMembers;
import io.tenon.simulator.member.SimulatedProcess;
import io.tenon.simulator.member.SimulationContext;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.LeaseKeepAliveRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * While some members are stalled and the healthy ones are a quorum, each healthy member acknowledges a write, renews a lease, and sees a lease expire,
 * again and again within a bound. Only the injected faults say which members are healthy, and only the answers to clients say whether they serve.
 * Source: ADR 55.
 *
 * <p>The bound follows from the election timeout T. A leader tolerates a stall for 12 T at most. It may then offer leadership to three other stalled
 * voters, which takes 4 T, and an election ends within 9 T. A new leader starts the time of each lease again, so expiry has some seconds more.
 */
final class ServiceResumes {
    static final int MAX_ELECTIONS = 25;
    private static final long SECOND = 1_000_000_000;
    /** The shortest TTL, an election timeout, the interval of the search, and the wait after a revocation that was refused. */
    private static final long EXPIRY_NANOS = 5 * SECOND;
    private static final long PROBE_INTERVAL_NANOS = 400_000_000;
    private static final long LONG_TTL_SECONDS = 3_600;
    /** Large enough to fill the unsaved rows of a member of {@link LongStall} within seconds. */
    private static final ByteString VALUE = ByteString.copyFromUtf8("p".repeat(2_000));

    private final SimulationContext context;
    private final SimulatedMembers members;
    private final Supplier<List<SimulatedMember>> configured;
    private final long boundNanos;
    private final Map<SimulatedProcess, Probe> probes = new LinkedHashMap<>();
    /** The members of the cluster, as its last leader knew them. */
    private List<SimulatedMember> known = List.of();
    private long probeAtNanos;
    private long lastWriteNanos = -1;
    /** Above the ids of the other clients' leases. */
    private long lastLeaseId = 1L << 60;

    /** @param configured the members in the leader's configuration; empty without a leader */
    ServiceResumes(SimulationContext context, SimulatedMembers members, Supplier<List<SimulatedMember>> configured) {
        this.context = context;
        this.members = members;
        this.configured = configured;
        boundNanos = (long) (MAX_ELECTIONS * members.settings().electionNanos() / SimulatedMember.SLOWEST_CLOCK);
    }

    private long nowNanos() {
        return context.schedule().nowNanos();
    }

    /** Called about ten times a second, while the network has no fault. */
    void look() {
        List<SimulatedMember> current = configured.get();
        known = current.isEmpty() ? known : current;
        if (members.up().stream().allMatch(member -> member.pace().isRecovered(nowNanos()))) {
            probes.clear();
            return;
        }
        boolean mustServe = hasHealthyQuorum();
        // Without a healthy quorum the clients only give the stalled members work.
        List<SimulatedMember> asked = mustServe ? healthy() : known.stream().filter(SimulatedMember::isUp).toList();
        probes.values().removeIf(probe -> probe.mustServe != mustServe || !asked.contains(probe.member) || !probe.process.isAlive());
        asked.forEach(member -> probes.computeIfAbsent(member.process().orElseThrow(), _ -> new Probe(member, mustServe)));
        if (mustServe) {
            probes.values().forEach(Probe::check);
        }
        if (nowNanos() >= probeAtNanos) {
            probeAtNanos = nowNanos() + PROBE_INTERVAL_NANOS;
            probes.values().forEach(probe -> probe.process.call(probe::call));
        }
    }

    private List<SimulatedMember> healthy() {
        return known.stream().filter(SimulatedMember::isAwake).toList();
    }

    /** Whether the healthy members are a quorum by the configuration of each of them. */
    boolean hasHealthyQuorum() {
        Set<Long> ids = healthy().stream().map(SimulatedMember::id).collect(Collectors.toSet());
        return !ids.isEmpty() && ids.stream().allMatch(id -> RaftInvariants.isQuorum(context.cluster().member(id).configuration(), ids::contains));
    }

    /** True if a member has acknowledged a write of this check after that time. */
    boolean hasWrittenSince(long nanos) {
        return lastWriteNanos > nanos;
    }

    /** The client of one process. It repeats its calls whatever their outcome, because only the time between two successes counts. */
    private final class Probe {
        private final SimulatedMember member;
        private final SimulatedProcess process;
        private final boolean mustServe;
        private long writtenNanos = nowNanos();
        private long renewedNanos = nowNanos();
        private long expiredNanos = nowNanos();
        /** The lease that is renewed, and the one that is left to expire; 0 until one is granted. */
        private long renewedLease;
        private long expiringLease;

        Probe(SimulatedMember member, boolean mustServe) {
            this.member = member;
            this.mustServe = mustServe;
            process = member.process().orElseThrow();
        }

        void call() {
            // A renewal is forwarded to the leader's URL, and the joint changes of MembershipChanges add voters without one.
            process.book().hint(known.stream().map(each -> new PeerAddress(each.id(), each.peerUrls().stream().map(URI::create).toList())).toList());
            CallContext call = new CallContext(process.home(), "");
            process.keys().put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("probe")).setValue(VALUE).build(), call, onSuccess(_ -> {
                writtenNanos = nowNanos();
                lastWriteNanos = writtenNanos;
            }));
            if (renewedLease == 0) {
                process.leases().grant(grant(LONG_TTL_SECONDS), call, onSuccess(granted -> renewedLease = granted.getID()));
            } else {
                process.leases().keepAlive(LeaseKeepAliveRequest.newBuilder().setID(renewedLease).build(), call,
                        onSuccess(renewed -> renewedNanos = renewed.getTTL() > 0 ? nowNanos() : renewedNanos));
            }
            long awaited = expiringLease;
            if (awaited == 0) {
                process.leases().grant(grant(1), call, onSuccess(granted -> expiringLease = granted.getID()));
            } else {
                process.leases().leases(call, onSuccess(all -> {
                    if (awaited == expiringLease && all.getLeasesList().stream().noneMatch(lease -> lease.getID() == awaited)) {
                        context.trace().count("lease expired during a stall");
                        expiredNanos = nowNanos();
                        expiringLease = 0;
                    }
                }));
            }
        }

        private LeaseGrantRequest grant(long ttlSeconds) {
            return LeaseGrantRequest.newBuilder().setID(++lastLeaseId).setTTL(ttlSeconds).build();
        }

        private <T> Reply<T> onSuccess(Consumer<T> success) {
            return Reply.of(success, refusal -> context.trace().count("request refused during a stall"));
        }

        void check() {
            require("acknowledged no write", writtenNanos, boundNanos);
            require("renewed no lease", renewedNanos, boundNanos);
            require("seen no lease expire", expiredNanos, boundNanos + EXPIRY_NANOS);
        }

        private void require(String failure, long sinceNanos, long limitNanos) {
            if (nowNanos() - sinceNanos > limitNanos) {
                throw new Violation("ServiceResumes", "%s has %s for %.1f s, although %s are healthy; the leader is %s".formatted(member.name(), failure,
                        (nowNanos() - sinceNanos) / 1e9, healthy().stream().map(SimulatedMember::name).toList(),
                        members.leader().map(SimulatedMember::name).orElse("none")));
            }
        }
    }
}
