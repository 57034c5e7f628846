package io.tenon.runtime.host.slot;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.auth.Admission;
import io.tenon.api.auth.Auth;
import io.tenon.api.auth.Demand;
import io.tenon.api.auth.Gate;
import io.tenon.api.cluster.Cluster;
import io.tenon.api.consensus.Message;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.kv.RangePages;
import io.tenon.api.kv.RangeResult;
import io.tenon.api.lease.Leases;
import io.tenon.api.status.Lack;
import io.tenon.api.v2.V2Result;
import io.tenon.api.v2.V2Tree;
import io.tenon.api.v2.V2Watch;
import io.tenon.api.v2.V2Watcher;
import io.tenon.api.watch.WatcherList;
import io.tenon.api.watch.Watches;
import io.tenon.runtime.member.seat.DeployedProviders;
import io.tenon.runtime.member.seat.Seat;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerInbox;
import io.tenon.spi.watch.WatchEngine;
import io.tenon.wire.etcdserverpb.AuthUserAddRequest;
import io.tenon.wire.etcdserverpb.AuthUserAddResponse;
import io.tenon.wire.etcdserverpb.AuthUserChangePasswordRequest;
import io.tenon.wire.etcdserverpb.AuthUserChangePasswordResponse;
import io.tenon.wire.etcdserverpb.AuthenticateRequest;
import io.tenon.wire.etcdserverpb.AuthenticateResponse;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.CompactionResponse;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeResponse;
import io.tenon.wire.etcdserverpb.DowngradeInfo;
import io.tenon.wire.etcdserverpb.DowngradeRequest;
import io.tenon.wire.etcdserverpb.DowngradeResponse;
import io.tenon.wire.etcdserverpb.HashKVRequest;
import io.tenon.wire.etcdserverpb.HashKVResponse;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantResponse;
import io.tenon.wire.etcdserverpb.LeaseKeepAliveRequest;
import io.tenon.wire.etcdserverpb.LeaseKeepAliveResponse;
import io.tenon.wire.etcdserverpb.LeaseLeasesResponse;
import io.tenon.wire.etcdserverpb.LeaseRevokeRequest;
import io.tenon.wire.etcdserverpb.LeaseRevokeResponse;
import io.tenon.wire.etcdserverpb.LeaseTimeToLiveRequest;
import io.tenon.wire.etcdserverpb.LeaseTimeToLiveResponse;
import io.tenon.wire.etcdserverpb.MemberAddRequest;
import io.tenon.wire.etcdserverpb.MemberAddResponse;
import io.tenon.wire.etcdserverpb.MemberListRequest;
import io.tenon.wire.etcdserverpb.MemberListResponse;
import io.tenon.wire.etcdserverpb.MemberPromoteRequest;
import io.tenon.wire.etcdserverpb.MemberPromoteResponse;
import io.tenon.wire.etcdserverpb.MemberRemoveRequest;
import io.tenon.wire.etcdserverpb.MemberRemoveResponse;
import io.tenon.wire.etcdserverpb.MemberUpdateRequest;
import io.tenon.wire.etcdserverpb.MemberUpdateResponse;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.PutResponse;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.Request;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The hand-written slots, which serve the requests of clients and peers. {@link ProxySlots} has all others. */
public final class Slots {
    private final KeyHistorySlot keyHistory = new KeyHistorySlot();
    private final ClusterSlot cluster = new ClusterSlot();
    private final SlotQueue<PeerCalls> peerQueue = new SlotQueue<>("the transport to peers");
    private final PeerCalls peerCalls = (base, request, limit, reply) -> peerQueue.call(calls -> calls.call(base, request, limit, reply), reply);
    private final WatchesSlot watches = new WatchesSlot();
    private final PeerInboxSlot inbox = new PeerInboxSlot();
    /** Slots of the services that bundles of state machines provide. */
    private final List<ServiceSlot<?>> ofState = List.of(ServiceSlot.of(KeyValues.class, KeyValuesSlot::new, "the keyspace"),
            new ServiceSlot<>(KeyHistory.class, keyHistory, keyHistory.slotQueue),
            ServiceSlot.of(Leases.class, LeasesSlot::new, "the lease service"),
            new ServiceSlot<>(Cluster.class, cluster, cluster.slotQueue),
            ServiceSlot.of(Auth.class, AuthSlot::new, "the auth service"),
            ServiceSlot.of(Gate.class, GateSlot::new, "the auth service"),
            ServiceSlot.of(V2Tree.class, V2TreeSlot::new, "the v2 store"));

    /** Every permanent service, by its contract. */
    public Map<Class<?>, Object> services() {
        Map<Class<?>, Object> services = new LinkedHashMap<>();
        ofState.forEach(slot -> services.put(slot.contract(), slot.service()));
        services.put(PeerCalls.class, peerCalls);
        services.put(Watches.class, watches);
        services.put(WatcherList.class, watches);
        services.put(PeerInbox.class, inbox);
        return services;
    }

    /** The permanent service of this contract. */
    public <T> T service(Class<T> contract) {
        return contract.cast(services().get(contract));
    }

    /** True if the slot of a state machine's service has a provider now. */
    public boolean isProvided(Class<?> contract) {
        return ofState.stream().anyMatch(slot -> slot.contract() == contract && slot.slotQueue().provider().isPresent());
    }

    /** The contracts whose providers {@link #seats} are for. */
    public List<Class<?>> contracts() {
        return Stream.concat(ofState.stream().map(ServiceSlot::contract), Stream.of(WatchEngine.class)).<Class<?>>map(contract -> contract).toList();
    }

    /**
     * Seats for the services of a running member.
     *
     * @param mayServe false for a provider whose state machine is not in use
     */
    public List<Seat<?>> seats(DeployedProviders deployed, Predicate<Object> mayServe) {
        List<Seat<?>> seats = new ArrayList<>();
        ofState.forEach(slot -> seats.add(slot.seat(deployed, mayServe)));
        seats.add(watches.seat(deployed));
        return seats;
    }

    /** What members' calls to one another miss; a member may have no transport that offers them. Thread-safe. */
    public Optional<Lack> peerCallsLack() {
        return peerQueue.lack();
    }

    /** The seat of calls to peer ports, which a member makes before it runs, too. A member may have no transport that offers them. */
    public Seat<PeerCalls> peerCallsSeat() {
        return Seat.of(PeerCalls.class, peerQueue::provide, peerQueue::withdraw);
    }

    /** Sets the inbox for transports, while a member runs. */
    public void inbox(Optional<PeerInbox> now) {
        inbox.node = now;
    }

    public Cluster cluster() {
        return cluster;
    }

    public KeyHistory history() {
        return keyHistory;
    }

    /**
     * Answers calls that waited too long for a provider. Called several times a second by a thread that never waits for a disk; the lifecycle thread,
     * which brings providers, may.
     */
    public void expire(long nowNanos) {
        ofState.forEach(slot -> slot.slotQueue().expire(nowNanos));
        peerQueue.expire(nowNanos);
    }

    /** Ends the streams: the node stops. */
    public void end(Refusal refusal) {
        watches.end(refusal);
    }

    /** The slot of the calls that carry passwords. */
    private record AuthSlot(SlotQueue<Auth> slotQueue) implements Auth {

        @Override
        public void authenticate(AuthenticateRequest request, CallContext context, Reply<AuthenticateResponse> reply) {
            slotQueue.call(auth -> auth.authenticate(request, context, reply), reply);
        }

        @Override
        public void userAdd(AuthUserAddRequest request, CallContext context, Reply<AuthUserAddResponse> reply) {
            slotQueue.call(auth -> auth.userAdd(request, context, reply), reply);
        }

        @Override
        public void userChangePassword(AuthUserChangePasswordRequest request, CallContext context,
                                       Reply<AuthUserChangePasswordResponse> reply) {
            slotQueue.call(auth -> auth.userChangePassword(request, context, reply), reply);
        }

        @Override
        public void checkGrant(InternalRaftRequest entry, Reply<InternalRaftRequest> reply) {
            slotQueue.call(auth -> auth.checkGrant(entry, reply), reply);
        }

        @Override
        public void digest(Reply<AuthDigest> reply) {
            slotQueue.call(auth -> auth.digest(reply), reply);
        }
    }

    /** The slot of the keyspace's history; its callers may block, so they wait here. */
    private static final class KeyHistorySlot implements KeyHistory {
        final SlotQueue<KeyHistory> slotQueue = new SlotQueue<>("the keyspace");
        private volatile long lastRevision;
        private volatile long lastCompactRevision = -1;

        /** The last known one while the provider is replaced. Does not wait, because loops call it. */
        @Override
        public long revision() {
            slotQueue.provider().ifPresent(now -> lastRevision = now.revision());
            return lastRevision;
        }

        @Override
        public long compactRevision() {
            slotQueue.provider().ifPresent(now -> lastCompactRevision = now.compactRevision());
            return lastCompactRevision;
        }

        @Override
        public Page read(Place from, int mostRevisions, long mostBytes) {
            return slotQueue.await().read(from, mostRevisions, mostBytes);
        }

        @Override
        public Page readNow(Place from, int maxRevisions, long maxBytes) {
            return slotQueue.provider().orElseThrow(Refusals.SERVER_STOPPED::asException).read(from, maxRevisions, maxBytes);
        }

        @Override
        public long retainedRevision() {
            return slotQueue.await().retainedRevision();
        }

        @Override
        public Page readRetained(Place from, int maxRevisions, long maxBytes) {
            return slotQueue.await().readRetained(from, maxRevisions, maxBytes);
        }

        @Override
        public Optional<ByteString> valueBefore(ByteString key, long revision) {
            return slotQueue.await().valueBefore(key, revision);
        }

        @Override
        public Optional<ByteString> retainedBeforeNow(ByteString key, long revision) {
            return slotQueue.provider().orElseThrow(Refusals.SERVER_STOPPED::asException).retainedBefore(key, revision);
        }

        @Override
        public Optional<ByteString> retainedBefore(ByteString key, long revision) {
            return slotQueue.await().retainedBefore(key, revision);
        }

        @Override
        public DeletedPage deleted(Place from, long toRevision) {
            return slotQueue.await().deleted(from, toRevision);
        }

        @Override
        public long deletedFrom() {
            return slotQueue.await().deletedFrom();
        }

        @Override
        public List<KeyRevision> revisions(ByteString key) {
            return slotQueue.await().revisions(key);
        }
    }

    /** The slot of the Lease service. */
    private record LeasesSlot(SlotQueue<Leases> slotQueue) implements Leases {

        @Override
        public void grant(LeaseGrantRequest request, CallContext context, Reply<LeaseGrantResponse> reply) {
            slotQueue.call(leases -> leases.grant(request, context, reply), reply);
        }

        @Override
        public void revoke(LeaseRevokeRequest request, CallContext context, Reply<LeaseRevokeResponse> reply) {
            slotQueue.call(leases -> leases.revoke(request, context, reply), reply);
        }

        @Override
        public void revokeWithEffect(LeaseRevokeRequest request, CallContext context, Reply<Revocation> reply) {
            slotQueue.call(leases -> leases.revokeWithEffect(request, context, reply), reply);
        }

        @Override
        public void keepAlive(LeaseKeepAliveRequest request, CallContext context, Reply<LeaseKeepAliveResponse> reply) {
            slotQueue.call(leases -> leases.keepAlive(request, context, reply), reply);
        }

        @Override
        public void timeToLive(LeaseTimeToLiveRequest request, CallContext context, Reply<LeaseTimeToLiveResponse> reply) {
            slotQueue.call(leases -> leases.timeToLive(request, context, reply), reply);
        }

        @Override
        public void leases(CallContext context, Reply<LeaseLeasesResponse> reply) {
            slotQueue.call(leases -> leases.leases(context, reply), reply);
        }
    }

    /** The slot for messages from transports. No message waits here: consensus retries, so all are refused until a node runs. */
    private static final class PeerInboxSlot implements PeerInbox {
        private volatile Optional<PeerInbox> node = Optional.empty();

        @Override
        public boolean receive(Message message) {
            Optional<PeerInbox> now = node;
            return now.isPresent() && now.get().receive(message);
        }

        @Override
        public void receiveSnapshot(Message message, InputStream export) throws IOException {
            node.orElseThrow(() -> new IOException("no node runs yet")).receiveSnapshot(message, export);
        }

        @Override
        public void receiveDatabase(Message message, InputStream database) throws IOException {
            node.orElseThrow(() -> new IOException("no node runs yet")).receiveDatabase(message, database);
        }

        @Override
        public void unreachable(long member) {
            node.ifPresent(now -> now.unreachable(member));
        }
    }

    /**
     * A permanent service, and where calls of it wait for a provider.
     *
     * @param service what bundles refer to
     */
    private record ServiceSlot<T>(Class<T> contract, T service, SlotQueue<T> slotQueue) {

        static <T> ServiceSlot<T> of(Class<T> contract, Function<SlotQueue<T>, T> service, String providerName) {
            SlotQueue<T> queue = new SlotQueue<>(providerName);
            return new ServiceSlot<>(contract, service.apply(queue), queue);
        }

        /** @param mayServe false for a provider whose state is not in use yet */
        Seat<T> seat(DeployedProviders deployed, Predicate<Object> mayServe) {
            return new Seat<>(contract) {
                @Override
                public void arrive(T provider) {
                    if (mayServe.test(provider)) {
                        slotQueue.provide(provider);
                    }
                }

                @Override
                public void settle() {
                    if (slotQueue.provider().isEmpty()) {
                        Optional<T> waiting = deployed.all(contract).stream().filter(mayServe).findFirst();
                        waiting.ifPresent(slotQueue::provide);
                    }
                }

                @Override
                public void leave(T provider) {
                    slotQueue.withdraw(provider);
                }

                @Override
                public List<Lack> lacks() {
                    return slotQueue.lack().stream().toList();
                }
            };
        }
    }

    /** The slot of the members. Versions are remembered while the provider is away, so they never go back during an update. */
    private static final class ClusterSlot implements Cluster {
        final SlotQueue<Cluster> slotQueue = new SlotQueue<>("the cluster service");
        private volatile Optional<String> lastVersion = Optional.empty();
        private volatile DowngradeInfo lastDowngrade = DowngradeInfo.getDefaultInstance();

        @Override
        public void memberList(MemberListRequest request, CallContext context, Reply<MemberListResponse> reply) {
            slotQueue.call(cluster -> cluster.memberList(request, context, reply), reply);
        }

        @Override
        public void memberAdd(MemberAddRequest request, CallContext context, Reply<MemberAddResponse> reply) {
            slotQueue.call(cluster -> cluster.memberAdd(request, context, reply), reply);
        }

        @Override
        public Optional<Refusal> complaint(MemberAddRequest request) {
            return slotQueue.provider().flatMap(cluster -> cluster.complaint(request));
        }

        @Override
        public void memberRemove(MemberRemoveRequest request, CallContext context, Reply<MemberRemoveResponse> reply) {
            slotQueue.call(cluster -> cluster.memberRemove(request, context, reply), reply);
        }

        @Override
        public void memberUpdate(MemberUpdateRequest request, CallContext context, Reply<MemberUpdateResponse> reply) {
            slotQueue.call(cluster -> cluster.memberUpdate(request, context, reply), reply);
        }

        @Override
        public void memberPromote(MemberPromoteRequest request, CallContext context, Reply<MemberPromoteResponse> reply) {
            slotQueue.call(cluster -> cluster.memberPromote(request, context, reply), reply);
        }

        @Override
        public void downgrade(DowngradeRequest request, CallContext context, Reply<DowngradeResponse> reply) {
            slotQueue.call(cluster -> cluster.downgrade(request, context, reply), reply);
        }

        @Override
        public Optional<String> clusterVersion() {
            slotQueue.provider().ifPresent(now -> lastVersion = now.clusterVersion());
            return lastVersion;
        }

        @Override
        public DowngradeInfo downgradeInfo() {
            slotQueue.provider().ifPresent(now -> lastDowngrade = now.downgradeInfo());
            return lastDowngrade;
        }

        @Override
        public boolean followsPeers() {
            return slotQueue.provider().filter(Cluster::followsPeers).isPresent();
        }

        @Override
        public Optional<String> versionHold() {
            return slotQueue.provider().flatMap(Cluster::versionHold);
        }
    }

    /** The slot of the gate. Without a provider it is closed, and calls wait before it. */
    private record GateSlot(SlotQueue<Gate> slotQueue) implements Gate {

        @Override
        public boolean isOpen() {
            Optional<Gate> now = slotQueue.provider();
            return now.isPresent() && now.get().isOpen();
        }

        @Override
        public void admit(Demand demand, CallContext call, Reply<Admission> reply) {
            slotQueue.call(gate -> gate.admit(demand, call, reply), reply);
        }
    }

    /** The slot of the KV service. */
    private record KeyValuesSlot(SlotQueue<KeyValues> slotQueue) implements KeyValues {

        @Override
        public void range(RangeRequest request, CallContext context, Reply<RangeResult> reply) {
            slotQueue.call(kv -> kv.range(request, context, reply), reply);
        }

        @Override
        public void rangePages(RangeRequest request, CallContext context, Reply<RangePages> reply) {
            slotQueue.call(kv -> kv.rangePages(request, context, reply), reply);
        }

        @Override
        public void put(PutRequest request, CallContext context, Reply<PutResponse> reply) {
            slotQueue.call(kv -> kv.put(request, context, reply), reply);
        }

        @Override
        public void deleteRange(DeleteRangeRequest request, CallContext context, Reply<DeleteRangeResponse> reply) {
            slotQueue.call(kv -> kv.deleteRange(request, context, reply), reply);
        }

        @Override
        public void txn(TxnRequest request, CallContext context, Reply<TxnResponse> reply) {
            slotQueue.call(kv -> kv.txn(request, context, reply), reply);
        }

        @Override
        public void compact(CompactionRequest request, CallContext context, Reply<CompactionResponse> reply) {
            slotQueue.call(kv -> kv.compact(request, context, reply), reply);
        }

        @Override
        public Optional<Refusal> complaint(MessageLite request) {
            return slotQueue.provider().flatMap(kv -> kv.complaint(request));
        }

        @Override
        public void hashKv(HashKVRequest request, CallContext context, Reply<HashKVResponse> reply) {
            slotQueue.call(kv -> kv.hashKv(request, context, reply), reply);
        }

        @Override
        public List<CompactionHash> compactionHashes() {
            return slotQueue.provider().map(KeyValues::compactionHashes).orElse(List.of());
        }
    }

    /** The slot of the v2 API's tree. */
    private record V2TreeSlot(SlotQueue<V2Tree> slotQueue) implements V2Tree {

        @Override
        public void read(String path, Depth depth, long maxBytes, Reply<V2Result> reply) {
            slotQueue.call(tree -> tree.read(path, depth, maxBytes, reply), reply);
        }

        @Override
        public void propose(Request request, Reply<V2Result> reply) {
            slotQueue.call(tree -> tree.propose(request, reply), reply);
        }

        @Override
        public void watch(V2Watch watch, V2Watcher watcher) {
            slotQueue.call(tree -> tree.watch(watch, watcher), Reply.<V2Result>of(never -> {
                throw new IllegalStateException("a watch has no answer");
            }, refusal -> watcher.ended(refusal, 0)));
        }

        @Override
        public Map<String, Long> counts() {
            return slotQueue.provider().map(V2Tree::counts).orElse(Map.of());
        }
    }
}
