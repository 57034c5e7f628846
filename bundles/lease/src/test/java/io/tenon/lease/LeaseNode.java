package io.tenon.lease;

import com.google.protobuf.ByteString;
import io.tenon.api.CallContext;
import io.tenon.api.Reply;
import io.tenon.api.lease.Leases;
import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.state.KeyspacePort;
import io.tenon.spi.state.Ports;
import io.tenon.spi.state.RequestKind;
import io.tenon.spi.state.StateMachine;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.testkit.state.FakeAnswerMemory;
import io.tenon.testkit.state.HeldProposals;
import io.tenon.testkit.state.ManualWorkerPool;
import io.tenon.testkit.state.MemoryTables;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.testkit.state.StateNode;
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
import java.lang.reflect.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;

/** A lease machine on a node in memory, with a keyspace of keys that have nothing but a lease, and time that passes by hand. */
final class LeaseNode {
    static final CallContext CALL = new CallContext(Runnable::run, "");
    static final LeaseSettings TERMS = new LeaseSettings(2, Duration.ofSeconds(1).toNanos(), LeaseSettings.NO_CHECKPOINTS, false);
    static final long TICK_NANOS = Duration.ofMillis(100).toNanos();

    private final LeaseSettings terms;
    final HeldProposals proposals = new HeldProposals();
    final ManualWorkerPool workers = new ManualWorkerPool();
    final TestKeyspace keyspace;
    final ManualPeers peers = new ManualPeers();
    final LeaseForwarder leaseForwarder;
    final LeaseMachine machine;
    final StateNode node;
    /** Time that has passed, and that the loop was not told of yet. */
    long unnoticedNanos;
    private final AtomicReference<StateNode> clock = new AtomicReference<>();
    final FakeAnswerMemory lists = new FakeAnswerMemory(1 << 20);
    /** Where calls go that come after the hand-over. */
    final AtomicReference<Leases> slot = new AtomicReference<>();

    /** A fresh store whose member does not lead. */
    LeaseNode(LeaseSettings terms) {
        this(terms, StateNode::start, new MemoryTables(), new TestKeyspace());
    }

    private LeaseNode(LeaseSettings terms, Starter starter, MemoryTables tables, TestKeyspace keyspace) {
        this.terms = terms;
        this.keyspace = keyspace;
        Leases forwarding = (Leases) Proxy.newProxyInstance(Leases.class.getClassLoader(), new Class<?>[] {Leases.class},
                (self, method, arguments) -> method.invoke(slot.get(), arguments));
        LeaseCalls.Services services = new LeaseCalls.Services(proposals, new LeaseLists(workers, lists), forwarding,
                () -> clock.get().nowNanos() + unnoticedNanos, Duration.ofSeconds(7).toNanos(), new LeaseForwarder(
                new LeaseForwarder.Services(peers, peers, proposals, () -> clock.get().nowNanos())));
        leaseForwarder = services.leaseForwarder();
        machine = new LeaseMachine(services, terms);
        slot.set(machine);
        node = starter.start(tables, machine, keyspace);
        clock.set(node);
        proposals.connect(node);
    }

    /** A fresh store whose member leads, and knows that it has applied all that its predecessor had. */
    static LeaseNode leading() {
        LeaseNode fresh = new LeaseNode(TERMS);
        fresh.node.leadershipChanged(true);
        fresh.keepAlive(1).answer();
        fresh.proposals.reads = 0;
        return fresh;
    }

    /** This member after a restart: it does not lead, and its clock starts anew. */
    LeaseNode restarted() {
        return restarted(node.saved());
    }

    /** As {@link #restarted()}, over other rows of leases. */
    LeaseNode restarted(MemoryTables tables) {
        return new LeaseNode(terms, StateNode::start, tables, keyspace.copy());
    }

    /** The same member after its lease bundle was replaced: the clock goes on, and the state was handed over. */
    LeaseNode replaced() {
        LeaseNode next = new LeaseNode(terms, StateNode::prepare, node.saved(), keyspace.copy());
        slot.set(next.machine);
        if (!next.machine.takeOver(machine.handOver().orElseThrow(), next.node.ports())) {
            throw new IllegalStateException("hand-over was not understood");
        }
        next.node.tick(node.nowNanos() - next.node.nowNanos());
        return next;
    }

    private interface Starter {
        StateNode start(MemoryTables tables, StateMachine... machines);
    }

    RecordedReply<LeaseGrantResponse> grant(long id, long ttlSeconds) {
        return RecordedReply.of(reply -> machine.grant(LeaseGrantRequest.newBuilder().setID(id).setTTL(ttlSeconds).build(), CALL, reply));
    }

    RecordedReply<Leases.Revocation> revokeWithEffect(long id) {
        return RecordedReply.of(reply -> machine.revokeWithEffect(LeaseRevokeRequest.newBuilder().setID(id).build(), CALL, reply));
    }

    RecordedReply<LeaseRevokeResponse> revoke(long id) {
        return RecordedReply.of(reply -> machine.revoke(LeaseRevokeRequest.newBuilder().setID(id).build(), CALL, reply));
    }

    RecordedReply<LeaseKeepAliveResponse> keepAlive(long id) {
        return RecordedReply.of(reply -> machine.keepAlive(LeaseKeepAliveRequest.newBuilder().setID(id).build(), CALL, reply));
    }

    RecordedReply<LeaseTimeToLiveResponse> timeToLive(long id) {
        return RecordedReply.of(reply -> machine.timeToLive(LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build(), CALL, reply));
    }

    RecordedReply<LeaseLeasesResponse> leases() {
        RecordedReply<LeaseLeasesResponse> reply = new RecordedReply<>();
        machine.leases(CALL, reply);
        workers.runAll();
        return reply;
    }

    void put(String key, long lease) {
        keyspace.put(node.ports(), ByteString.copyFromUtf8(key), lease);
    }

    /** This member's answer to another one. */
    RecordedReply<PeerAnswer> asked(PeerRequest request) {
        return RecordedReply.of(reply -> machine.handle(request, reply));
    }

    /** A step of the loop that asks the leader. */
    void forward() {
        leaseForwarder.step(node.nowNanos());
    }

    /** Lets time pass in ticks, as the apply loop does. */
    void pass(Duration time) {
        for (long left = time.toNanos(); left > 0; left -= TICK_NANOS) {
            node.tick(Math.min(left, TICK_NANOS));
        }
    }

    long rows() {
        return node.saved().count(Bucket.LEASE);
    }

    /** Keys that have nothing but a lease; a revision for each change. */
    static final class TestKeyspace implements StateMachine, KeyspacePort {
        final Map<ByteString, Long> leaseOfKey = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
        /** The keys of each deletion that changed something, in their order. */
        final List<List<String>> deletions = new ArrayList<>();
        private long revision = 1;

        TestKeyspace copy() {
            TestKeyspace copy = new TestKeyspace();
            copy.leaseOfKey.putAll(leaseOfKey);
            copy.revision = revision;
            return copy;
        }

        void put(Ports ports, ByteString key, long lease) {
            leaseOfKey.put(key, lease);
            ports.leases().attach(lease, key);
            revision++;
        }

        @Override
        public long revision() {
            return revision;
        }

        @Override
        public long delete(ApplyContext context, List<ByteString> keys) {
            List<ByteString> present = keys.stream().filter(leaseOfKey::containsKey).toList();
            present.forEach(key -> {
                leaseOfKey.remove(key);
                context.ports().leases().detach(key);
            });
            if (!present.isEmpty()) {
                deletions.add(present.stream().map(ByteString::toStringUtf8).toList());
                revision++;
            }
            return revision;
        }

        @Override
        public void restore(EngineView view, Ports ports) {
            leaseOfKey.forEach((key, lease) -> ports.leases().attach(lease, key));
        }

        @Override
        public String id() {
            return "mvcc";
        }

        @Override
        public int order() {
            return 30;
        }

        @Override
        public Set<RequestKind> kinds() {
            return Set.of();
        }

        @Override
        public Set<Bucket> buckets() {
            return Set.of();
        }

        @Override
        public Object apply(ApplyContext context, RequestKind kind, InternalRaftRequest request) {
            throw new IllegalStateException("no kind is applied here");
        }
    }

    /** Peers that are asked, and answer when the test says so. */
    static final class ManualPeers implements PeerCalls, PeerBook {
        static final long LEADER = 5;
        static final URI FIRST = URI.create("http://10.0.0.5:2380");
        static final long NEXT_LEADER = 6;
        static final URI NEXT = URI.create("http://10.0.0.6:2380");
        static final URI SECOND = URI.create("http://10.0.1.5:2380");

        final ArrayDeque<SentCall> asked = new ArrayDeque<>();

        record SentCall(URI base, PeerRequest request, Duration limit, Reply<PeerAnswer> reply) {
        }

        @Override
        public void call(URI base, PeerRequest request, Duration limit, Reply<PeerAnswer> reply) {
            asked.add(new SentCall(base, request, limit, reply));
        }

        @Override
        public Page page() {
            return new Page(List.of(new PeerAddress(LEADER, List.of(FIRST, SECOND)), new PeerAddress(NEXT_LEADER, List.of(NEXT))), Set.of());
        }

        @Override
        public Registration onChange(Runnable changed) {
            return () -> { };
        }
    }
}
