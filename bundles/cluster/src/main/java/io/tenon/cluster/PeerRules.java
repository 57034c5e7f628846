package io.tenon.cluster;

import com.google.protobuf.ByteString;
import io.tenon.api.LogPace;
import io.tenon.api.call.KeyAccess;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.config.Compat;
import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.state.MembershipPort;
import io.tenon.spi.state.MembershipPort.PeerRule;
import io.tenon.spi.state.UncertainEntryListener;
import io.tenon.spi.transport.PeerLinks;
import io.tenon.spi.transport.PeerVersion;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides by which rule the other members apply an entry whose effect depends on the version of their program (ADR 21). A member of etcd may have had another
 * version when it applied the entry, so such a decision is reported as uncertain. Owned by the apply loop, unless a method says otherwise.
 */
final class PeerRules {
    private static final Logger LOG = LoggerFactory.getLogger(PeerRules.class);
    /** For the first connections after a start, when the member applies the end of its own log again. */
    private static final long CONNECT_TIMEOUT_NANOS = Duration.ofSeconds(3).toNanos();
    /** The id of a request begins with the last 16 bits of the id of the member that has proposed it. */
    private static final int PROPOSER_SHIFT = 48;
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
    private static final List<KeyAccess> ALL_KEYS = List.of(KeyAccess.of(KeyAccess.Use.PUT, ZERO, ZERO));

    private final PeerLinks links;
    private final Supplier<Membership> membership;
    private final LogPace pace = new LogPace();
    /** Guarded by this object, like the next field. */
    private final List<UncertainEntryListener> listeners = new ArrayList<>();
    /** The revision before the last uncertain entry that no listener has seen. */
    private OptionalLong missedRevision = OptionalLong.empty();
    /** Set by the first entry that waits, so that a member which stays down delays no later one. */
    private OptionalLong connectDeadlineNanos = OptionalLong.empty();

    PeerRules(PeerLinks links, Supplier<Membership> membership) {
        this.links = links;
        this.membership = membership;
    }

    /** Thread-safe. */
    synchronized void add(UncertainEntryListener listener) {
        listeners.add(listener);
        missedRevision.ifPresent(revision -> listener.onUncertainEntry(revision, ALL_KEYS));
        missedRevision = OptionalLong.empty();
    }

    /** Thread-safe. */
    synchronized void remove(UncertainEntryListener listener) {
        listeners.remove(listener);
    }

    /** Reports that the entry which is being applied may have another effect on other members. */
    synchronized void report(ApplyContext context, List<KeyAccess> writes) {
        pace.pass(context.nowNanos()).ifPresent(leftOut -> LOG.warn("an entry may have another effect on members of etcd index={} left-out={}",
                context.mark().index(), leftOut));
        report(context.ports().keyspace().revision(), writes);
    }

    /** As the other method, without a line in the log. */
    synchronized void report(long revision, List<KeyAccess> writes) {
        listeners.forEach(listener -> listener.onUncertainEntry(revision, writes));
        if (listeners.isEmpty() && !writes.isEmpty()) {
            missedRevision = OptionalLong.of(revision);
        }
    }

    /**
     * Follows the majority of the members of etcd.
     *
     * @param release of the cluster, which decides if no member runs etcd. No member runs an older program
     * @throws RefusedException with {@link MembershipPort#UNDECIDED} while the peers may still connect
     */
    boolean follow(PeerRule rule, ApplyContext context, InternalRaftRequest request, Compat release) {
        if (release.atLeast(Compat.V3_7)) {
            // Tenon 0.2.0 has the older order in every version, and logs transactions that depend on it.
            if (rule == PeerRule.ORDERS_PERMISSIONS_BY_END && membersOfEtcd().stream().noneMatch(member -> hasProposed(member, request))) {
                report(context, writesOf(request.getTxn()).toList());
            }
            return true;
        }
        if (awaitsPeers(context)) {
            throw MembershipPort.UNDECIDED.asException();
        }
        List<ClusterMember> etcd = membersOfEtcd();
        if (!etcd.isEmpty() || hasUnknownPeer(context)) {
            report(context, writesOf(request.getTxn()).toList());
        }
        if (etcd.isEmpty()) {
            return rule == PeerRule.CHECKS_PERMISSIONS_OF_RANGES;
        }
        // In every version, the member whose client waits for the answer checks the ranges.
        return isMajority(etcd, member -> runsAtLeast(member, Compat.V3_7)
                || rule != PeerRule.ORDERS_PERMISSIONS_BY_END && hasProposed(member, request));
    }

    private static boolean hasProposed(ClusterMember member, InternalRaftRequest request) {
        return (short) member.id() == (short) (request.getHeader().getID() >>> PROPOSER_SHIFT);
    }

    private static Stream<KeyAccess> writesOf(TxnRequest txn) {
        return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream()).flatMap(operation -> switch (operation.getRequestCase()) {
            case REQUEST_PUT -> Stream.of(KeyAccess.of(KeyAccess.Use.PUT, operation.getRequestPut().getKey(), ByteString.EMPTY));
            case REQUEST_DELETE_RANGE -> Stream.of(KeyAccess.of(KeyAccess.Use.DELETE, operation.getRequestDeleteRange().getKey(),
                    operation.getRequestDeleteRange().getRangeEnd()));
            case REQUEST_TXN -> writesOf(operation.getRequestTxn());
            case REQUEST_RANGE, REQUEST_NOT_SET -> Stream.empty();
        });
    }

    /** The release whose rules for alarms hold. They changed with the programs of 3.6, while a cluster may still have version 3.5. Thread-safe. */
    Compat releaseOfAlarms(Compat release) {
        return !release.atLeast(Compat.V3_6) && isMajority(membersOfEtcd(), member -> runsAtLeast(member, Compat.V3_6)) ? Compat.V3_6 : release;
    }

    /** Thread-safe. */
    boolean hasEtcdFrom(Compat version) {
        return membersOfEtcd().stream().anyMatch(member -> runsAtLeast(member, version));
    }

    /** True while a member that has not connected yet may change the majority. */
    boolean awaitsPeers(ApplyContext context) {
        if (!hasUnknownPeer(context)) {
            return false;
        }
        connectDeadlineNanos = OptionalLong.of(connectDeadlineNanos.orElse(context.nowNanos() + CONNECT_TIMEOUT_NANOS));
        return context.nowNanos() - connectDeadlineNanos.getAsLong() < 0;
    }

    /** A member without client URLs has never run. A transport that tells no version carries only messages of Tenon. */
    private boolean hasUnknownPeer(ApplyContext context) {
        return membership.get().others(context.header(0).getMemberId()).stream().anyMatch(member -> !member.clientUrls().isEmpty()
                && links.version(member.id()).isEmpty() && links.connectedForNanos(member.id()).isEmpty());
    }

    /** Thread-safe. */
    List<ClusterMember> membersOfEtcd() {
        return membership.get().members().stream()
                .filter(member -> links.version(member.id()).filter(version -> version.program() == PeerVersion.Program.ETCD).isPresent()).toList();
    }

    private boolean runsAtLeast(ClusterMember member, Compat release) {
        return links.version(member.id()).filter(version -> !new ClusterVersion(version.major(), version.minor(), 0)
                .isOlderThan(ClusterVersion.of(release.clusterVersion()))).isPresent();
    }

    private static boolean isMajority(List<ClusterMember> members, Predicate<ClusterMember> test) {
        return 2 * members.stream().filter(test).count() > members.size();
    }
}
