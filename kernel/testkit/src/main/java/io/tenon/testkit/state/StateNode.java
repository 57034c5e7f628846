package io.tenon.testkit.state;

import io.tenon.api.config.Compat;
import io.tenon.api.consensus.LogMark;
import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.state.Arrival;
import io.tenon.spi.state.Ports;
import io.tenon.spi.state.RequestKind;
import io.tenon.spi.state.Rows;
import io.tenon.spi.state.StateMachine;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowVisitor;
import io.tenon.spi.storage.SealedBatch;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The replicated state of one node, driven by hand on the test's thread: machines are restored from the tables, entries are applied one
 * by one, and nothing is visible to readers before {@link #publish()}. For a restart make a new node over {@link #saved()}.
 */
public final class StateNode {
    public static final long CLUSTER_ID = 0xcdf818194e3a8c32L;
    public static final long MEMBER_ID = 0x8e9e05c52164694dL;
    private final MemoryTables tables;
    private final MemoryRows liveRows;
    private final List<StateMachine> machines;
    private final FakePorts ports;
    private MemoryRows published;
    private int deletionRoom = Integer.MAX_VALUE;
    private boolean changed = true;
    private LogMark mark;
    /** Overflows after a second: times must be compared by their difference. */
    private long nowNanos = Long.MAX_VALUE - 1_000_000_000L;

    /** Restores the machines, in their order, from these tables, which become the node's own; then publishes. */
    public static StateNode start(MemoryTables tables, StateMachine... machines) {
        StateNode node = prepare(tables, machines);
        node.restore();
        return node;
    }

    public static StateNode start(StateMachine... machines) {
        return start(new MemoryTables(), machines);
    }

    /** Like {@link #start}, but leaves time to grant fake leases before {@link #restore()}. */
    public static StateNode prepare(MemoryTables tables, StateMachine... machines) {
        return new StateNode(tables, Stream.of(machines).sorted(Comparator.comparingInt(StateMachine::order)).toList());
    }

    private StateNode(MemoryTables tables, List<StateMachine> machines) {
        this.tables = tables;
        this.machines = machines;
        ports = new FakePorts(machines);
        liveRows = new MemoryRows(tables);
        mark = new LogMark(2, 0);
    }

    public void restore() {
        restore(UnaryOperator.identity());
    }

    /** Like {@link #restore()}, from a view that a test has wrapped. */
    public void restore(UnaryOperator<EngineView> wrapped) {
        EngineView view = wrapped.apply(new TablesView(tables.copy(), mark));
        machines.forEach(machine -> machine.restore(view, ports));
        publish();
    }

    /** Like {@link #restore()}, when the rows have just come from another member. */
    public void receive() {
        TablesView view = new TablesView(tables.copy(), mark);
        for (StateMachine machine : machines) {
            Arrival arrival = machine.arrival().orElseThrow(() -> new AssertionError(machine.id() + " takes no rows of a snapshot"));
            machine.buckets().forEach(bucket -> view.scanVerified(bucket, (key, value) -> {
                arrival.row(bucket, key, value);
                return true;
            }));
            arrival.complete();
            arrival.restore(view, ports);
        }
        publish();
    }

    /** Applies an entry for which a client waits, and publishes. */
    public Object apply(InternalRaftRequest request) {
        Object answer = applyUnpublished(request, true);
        publish();
        return answer;
    }

    /** Applies an entry without publishing, as within a batch. */
    public Object applyUnpublished(InternalRaftRequest request, boolean answered) {
        mark = new LogMark(mark.term(), mark.index() + 1);
        RequestKind kind = kindOf(request);
        Optional<StateMachine> machine = machines.stream().filter(each -> each.kinds().contains(kind)).findFirst();
        try (FakeApplyContext context = new FakeApplyContext(answered)) {
            if (machine.isEmpty() && kind == RequestKind.V2) {
                // The tree of the v2 API would pass on what is about the cluster.
                return ports.membership().applyV2(context, request.getV2());
            }
            return machine.orElseThrow(() -> new IllegalStateException("no machine of this test applies " + kind)).apply(context, kind, request);
        }
    }

    /** Publishes the current rows to the machines and to watchers. */
    public Rows publish() {
        if (changed || published == null) {
            published = new MemoryRows(tables.copy());
            changed = false;
        }
        machines.forEach(machine -> machine.publish(published));
        ports.events().published(ports.keyspace().revision());
        return published;
    }

    /** Moves the clock and ticks every machine; publishes what they changed. */
    public void tick(long passedNanos) {
        nowNanos += passedNanos;
        for (StateMachine machine : machines) {
            within(context -> machine.tick(context, nowNanos));
        }
        publish();
    }

    public void leadershipChanged(boolean leader) {
        machines.forEach(machine -> machine.leadershipChanged(leader, nowNanos));
    }

    /** Runs work with a context of its own, for ports that need one. */
    public void within(Consumer<ApplyContext> work) {
        try (FakeApplyContext context = new FakeApplyContext(false)) {
            work.accept(context);
        }
    }

    /** Sets the answer of {@link ApplyContext#makeRoomForDeletions}. */
    public void limitDeletions(int rows) {
        deletionRoom = rows;
    }

    /** A copy of all rows, as a restarted node would find them. */
    public MemoryTables saved() {
        return tables.copy();
    }

    /** The rows that readers see now. */
    public MemoryRows published() {
        return published;
    }

    public Ports ports() {
        return ports;
    }

    /** The lease port, when no machine of this test offers one. */
    public FakeLeases fakeLeases() {
        return ports.fakeLeases();
    }

    /** The release of the cluster, when no machine of this test knows members; 3.5 at first. */
    public void release(Compat release) {
        ports.release(release);
    }

    /** Lets the other members be programs of etcd with this version, whatever the release of the cluster is. */
    public void besideEtcd(Compat version) {
        ports.besideEtcd(version);
    }

    /** The event port, when no machine of this test offers one. */
    public RecordedEvents recordedEvents() {
        return ports.recordedEvents();
    }

    public long nowNanos() {
        return nowNanos;
    }

    public ResponseHeader header(long revision) {
        return ResponseHeader.newBuilder().setClusterId(CLUSTER_ID).setMemberId(MEMBER_ID).setRevision(revision)
                .setRaftTerm(mark.term()).build();
    }

    /** The kind of an entry, by its one body. */
    public static RequestKind kindOf(InternalRaftRequest request) {
        return request.getAllFields().keySet().stream()
                .map(field -> field.getName().toUpperCase(Locale.ROOT))
                .filter(name -> !name.equals("HEADER") && !name.equals("ID"))
                .map(name -> name.startsWith("AUTH") ? "AUTH" : name)
                .map(RequestKind::valueOf).findFirst().orElseThrow(() -> new IllegalArgumentException("entry without a body"));
    }

    /** A context for one call of a machine. Writes go to the node's tables at once; use after the call is an error. */
    private final class FakeApplyContext implements ApplyContext, AutoCloseable {
        private final LogMark applied = mark;
        private final boolean answered;
        private boolean over;

        FakeApplyContext(boolean answered) {
            this.answered = answered;
        }

        @Override
        public void close() {
            over = true;
        }

        @Override
        public LogMark mark() {
            return applied;
        }

        @Override
        public void put(Bucket bucket, byte[] key, byte[] value) {
            checkUse(bucket);
            if (key.length == 0 || key.length > SealedBatch.MOST_KEY_BYTES) {
                throw new IllegalArgumentException("a key of " + key.length + " bytes in bucket " + bucket + ": engines take 1 to "
                        + SealedBatch.MOST_KEY_BYTES);
            }
            changed = true;
            tables.put(bucket, key, value);
        }

        @Override
        public void delete(Bucket bucket, byte[] key) {
            checkUse(bucket);
            changed = true;
            tables.delete(bucket, key);
        }

        @Override
        public int makeRoomForDeletions() {
            return deletionRoom;
        }

        private void checkUse(Bucket bucket) {
            // These buckets have several owners, each of its own keys.
            boolean shared = bucket == Bucket.META || bucket == Bucket.TENON_V2;
            if (over || !shared && machines.stream().noneMatch(machine -> machine.buckets().contains(bucket))) {
                throw new IllegalStateException((over ? "context used after its call, for bucket " : "no machine of this test owns bucket ") + bucket);
            }
        }

        @Override
        public Rows rows() {
            return liveRows;
        }

        @Override
        public ResponseHeader header(long revision) {
            return StateNode.this.header(revision);
        }

        @Override
        public boolean answered() {
            return answered;
        }

        @Override
        public long nowNanos() {
            return nowNanos;
        }

        @Override
        public Ports ports() {
            return ports;
        }
    }

    /** An engine's view over tables that no longer change. */
    private record TablesView(MemoryTables tables, LogMark applied) implements EngineView {

        @Override
        public Optional<byte[]> get(Bucket bucket, byte[] key) {
            return tables.get(bucket, key);
        }

        @Override
        public void scan(Bucket bucket, byte[] from, byte[] toExclusive, RowVisitor visitor) {
            tables.scan(bucket, from, toExclusive, visitor);
        }

        @Override
        public void scanVerified(Bucket bucket, RowVisitor visitor) {
            tables.scan(bucket, new byte[0], new byte[0], visitor);
        }

        @Override
        public long count(Bucket bucket) {
            return tables.count(bucket);
        }

        @Override
        public void close() {
        }
    }
}
