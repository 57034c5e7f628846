package io.tenon.members;

import com.google.protobuf.ByteString;
import io.tenon.api.CallContext;
import io.tenon.api.NodeControl;
import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.config.DatabasePlaceholder;
import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.kv.RangeResult;
import io.tenon.api.loop.WorkerPool;
import io.tenon.api.maintenance.Maintenance;
import io.tenon.api.maintenance.StoreChecks;
import io.tenon.api.status.StorageStatus.State;
import io.tenon.auth.AuthMachine;
import io.tenon.cluster.ClusterEndpoint;
import io.tenon.cluster.ClusterMachine;
import io.tenon.cluster.EtcdDatabase;
import io.tenon.mvcc.Mvcc;
import io.tenon.raft.driver.RaftProvider;
import io.tenon.runtime.host.slot.Slots;
import io.tenon.runtime.member.Node;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.bootstrap.FirstStart;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import io.tenon.runtime.member.consensus.ElectionOptions;
import io.tenon.runtime.member.loop.BlockingWaitStrategy;
import io.tenon.runtime.member.peer.PeerAddresses;
import io.tenon.runtime.member.peer.Transports;
import io.tenon.runtime.member.seat.DeployedProviders;
import io.tenon.runtime.member.seat.MemberSeats;
import io.tenon.runtime.member.seat.Seats;
import io.tenon.runtime.member.service.ProposalService;
import io.tenon.runtime.member.snapshot.EtcdDatabaseFiles;
import io.tenon.runtime.member.storage.BucketHash;
import io.tenon.runtime.member.storage.StorageCoordinator;
import io.tenon.runtime.member.verify.StoreCheckService;
import io.tenon.simulator.member.Interception;
import io.tenon.simulator.member.StateMachineFactory;
import io.tenon.spi.consensus.ConsensusProvider;
import io.tenon.spi.log.LogLocation;
import io.tenon.spi.log.LogStore;
import io.tenon.spi.state.Rows;
import io.tenon.spi.state.StateMachine;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerEndpoint;
import io.tenon.spi.transport.PeerLinks;
import io.tenon.spi.transport.PeerTransport;
import io.tenon.testkit.state.RecordedReply;
import io.tenon.wal.WalStore;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** One member: a node of the real parts over a folder of the real disk. */
final class InProcessMember implements DeployedProviders {
    static final WorkerPool SAME_THREAD = work -> {
        work.run();
        return true;
    };

    private static final int SEGMENT_BYTES = 4096;

    final String name;
    final Path data;
    final NodeConfig config;
    final ProposalService proposals = new ProposalService();
    final Slots slots = new Slots();
    final CrashPoints crashPoints;
    final SteppedLoopHost host;
    final NodeParts parts;
    final List<String> failures = new ArrayList<>();
    final StorageEngine engine;
    final EtcdDatabaseFiles databaseFiles;
    final Node node;
    final ClusterMachine cluster;
    /** The URL at which the others call it. */
    final URI peerUrl;
    final PeerEndpoint endpoint;
    final CrashingDirectory disk;
    private final Mvcc mvcc;
    private final List<StateMachine> stateMachines;
    private final LogStore log = smallSegmentLog();
    private final ConsensusProvider consensus = new RaftProvider();
    private final Seats seats;
    /** Consensus was stopped and not started again. */
    private volatile boolean withoutConsensus;
    private volatile boolean hasStopped;

    /**
     * The settings that all members of a cluster share.
     *
     * @param flags beside or in the place of the usual ones, by their names
     * @param maxUnsavedBytes the limit of rows that wait for the engine
     */
    record Setting(String initialCluster, NodeConfig.Bootstrap.State state, StorageEngine engine, LongSupplier clockNanos, Network network,
                   Map<String, String> flags, long maxUnsavedBytes) {
        static final long MAX_UNSAVED_BYTES = 64 << 20;

        /** For a member that was added to the cluster. */
        Setting joining(String cluster, long quotaBytes) {
            Map<String, String> own = new HashMap<>(flags);
            own.put("quota-backend-bytes", Long.toString(quotaBytes));
            return new Setting(cluster, NodeConfig.Bootstrap.State.EXISTING, engine, clockNanos, network, own, maxUnsavedBytes);
        }
    }

    /** Calls to other members that are not Raft's. */
    interface Network {

        PeerCalls calls(String member);

        PeerLinks links(String member);
    }

    static CrashPoints crashPoints(Path data) {
        return new CrashPoints(() -> CrashingDirectory.copy(data, data.resolveSibling(data.getFileName() + "-crashed")));
    }

    InProcessMember(String name, Path data, Setting setting) throws Exception {
        this(name, data, setting, crashPoints(data));
    }

    InProcessMember(String name, Path data, Setting setting, CrashPoints crashPoints) throws Exception {
        this.name = name;
        this.data = data;
        this.crashPoints = crashPoints;
        host = new SteppedLoopHost(setting.clockNanos, crashPoints);
        engine = InterceptedEngine.crashing(setting.engine, crashPoints);
        Map<String, String> flags = new HashMap<>(Map.of("name", name, "data-dir", data.toString(), "initial-cluster", setting.initialCluster,
                "initial-advertise-peer-urls", urlOf(setting.initialCluster, name), "snapshot-count", "20",
                "experimental-snapshot-catchup-entries", "5", "tenon-storage-engine", setting.engine.id(),
                "initial-cluster-state", setting.state.name().toLowerCase(Locale.ROOT)));
        flags.putAll(setting.flags);
        config = Flags.parse(flags);
        peerUrl = config.urls().initialAdvertisePeer().getFirst();
        StateMachineFactory machines = new StateMachineFactory(config, proposals, slots, host, SAME_THREAD);
        PeerCalls calls = setting.network.calls(name);
        PeerAddresses book = new PeerAddresses();
        mvcc = machines.keys(new Ends(failures));
        cluster = machines.cluster(calls, setting.network.links(name), new Ends(failures));
        AuthMachine auth = machines.auth();
        endpoint = new ClusterEndpoint(config, proposals, cluster, statusOnly(), auth);
        databaseFiles = EtcdDatabaseFiles.in(data.resolve("member").resolve("snap"));
        databaseFiles.form(Optional.of(new EtcdDatabase()));
        disk = new CrashingDirectory(data, crashPoints);
        MemberKey.load(data.resolve("member/tenon"), disk.keys());
        node = new Node(config, new Node.Environment(host, disk, () -> 1_000, () -> name.hashCode(),
                new FirstStart(() -> config, () -> Optional.of(calls), book), book, databaseFiles, failures::add, setting.maxUnsavedBytes));
        stateMachines = List.of(cluster, machines.v2store(() -> System.currentTimeMillis() * 1_000_000),
                machines.leases(calls, new PeerAddresses()), auth, mvcc);
        parts = node.start(new Node.Providers(log, engine, consensus, stateMachines, Set.of()), made -> {
            proposals.node(Optional.of(made));
            return made;
        });
        seats = new Seats(MemberSeats.of(node, parts, config.timing(),
                new MemberSeats.Host(this, new ElectionOptions(), new Transports(), BlockingWaitStrategy.INSTANCE, leaving -> { })).with(List.of()));
    }

    private static String urlOf(String initialCluster, String name) {
        for (String member : initialCluster.split(",")) {
            if (member.startsWith(name + "=")) {
                return member.substring(name.length() + 1);
            }
        }
        throw new IllegalArgumentException(name);
    }

    /** From 3.6 on, the answer to {@code /version} asks for the status, and does without it. These tests make no other call. */
    private static Maintenance statusOnly() {
        return (Maintenance) Proxy.newProxyInstance(Maintenance.class.getClassLoader(), new Class<?>[] {Maintenance.class}, (_, method, arguments) -> {
            if (!method.getName().equals("status")) {
                throw new AssertionError(method);
            }
            ((Reply<?>) arguments[1]).refuse(Refusal.unknown("this member has no status"));
            return null;
        });
    }

    @Override
    public <P> List<P> all(Class<P> contract) {
        return Stream.concat(Stream.of(log, consensus), stateMachines.stream()).filter(one -> one != consensus || !withoutConsensus)
                .filter(contract::isInstance).map(contract::cast).toList();
    }

    /** Acts like a stop of the consensus bundle. Blocks until the loops have done their part. */
    void stopConsensus() throws IOException {
        withoutConsensus = true;
        seats.leave(consensus);
    }

    /** The bundle is started again. Blocks as above. */
    void startConsensus() throws IOException, StartRefusedException {
        withoutConsensus = false;
        seats.arrive(consensus);
    }

    void transport(PeerTransport transport) {
        parts.messageRouter().transports(List.of(transport));
    }

    StoreChecks storeChecks() {
        return new StoreCheckService(() -> Optional.of(parts).filter(_ -> !hasStopped));
    }

    long id() {
        return parts.identity().memberId();
    }

    ConsensusStatus status() {
        return parts.consensus().get().orElseThrow().status();
    }

    /** Also false while its consensus is being replaced. */
    boolean leads() {
        return parts.consensus().get().filter(consensus -> consensus.status().isLeader()).isPresent();
    }

    long applied() {
        return parts.applyLoop().applied().index();
    }

    long revision() {
        return mvcc.revision();
    }

    RecordedReply<Object> put(String key, String value) {
        RecordedReply<Object> reply = new RecordedReply<>();
        PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(ByteString.copyFromUtf8(value)).build();
        parts.pipeline().propose(InternalRaftRequest.newBuilder().setPut(put).build(), reply);
        return reply;
    }

    RecordedReply<Object> propose(InternalRaftRequest request) {
        RecordedReply<Object> reply = new RecordedReply<>();
        parts.pipeline().propose(request, reply);
        return reply;
    }

    RecordedReply<RangeResult> read(String key, boolean serializable) {
        RecordedReply<RangeResult> reply = new RecordedReply<>();
        mvcc.range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setSerializable(serializable).build(),
                new CallContext(Runnable::run, ""), reply);
        return reply;
    }

    /** Hash of everything the member has, saved or not. */
    int hash() {
        Rows rows = parts.storage().rows();
        if (!rows.acquire()) {
            throw new AssertionError("no rows");
        }
        try {
            return BucketHash.of(rows, false);
        } finally {
            rows.release();
        }
    }

    /** The rows that only one of two members has, as text. */
    List<String> differences(InProcessMember other) {
        List<String> mine = rows();
        List<String> theirs = other.rows();
        return Stream.concat(mine.stream().filter(row -> !theirs.contains(row)), theirs.stream().filter(row -> !mine.contains(row))).limit(10).toList();
    }

    private List<String> rows() {
        List<String> all = new ArrayList<>();
        Rows rows = parts.storage().rows();
        if (!rows.acquire()) {
            throw new AssertionError("no rows");
        }
        try {
            for (Bucket bucket : Bucket.values()) {
                rows.scan(bucket, new byte[0], new byte[0], (key, value) -> all.add(bucket + " " + new String(key, StandardCharsets.ISO_8859_1) + "="
                        + new String(value, StandardCharsets.ISO_8859_1)));
            }
        } finally {
            rows.release();
        }
        return all;
    }

    /** Stops it orderly; queued writes reach the disk. */
    void stop() {
        hasStopped = true;
        parts.consensus().get().ifPresent(Consensus::close);
        parts.snapshots().letGo().ifPresent(Runnable::run);
        parts.storage().detach().ifPresent(InProcessMember::close);
        parts.log().close();
    }

    static void close(StorageCoordinator.Detached engine) {
        try {
            engine.close();
        } catch (EngineException failure) {
            throw new AssertionError(failure);
        }
    }

    /** The engine's folders that are there, by name. */
    List<String> folders() {
        try {
            return new CrashingDirectory(data, crashPoints).folders().stream().map(folder -> folder.getFileName().toString()).toList();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Databases that were received and are still there, by name. */
    List<String> receivedDatabases() throws IOException {
        try (Stream<Path> files = Files.list(data.resolve("member").resolve("snap"))) {
            return files.filter(file -> !DatabasePlaceholder.isAt(file)).map(file -> file.getFileName().toString())
                    .filter(name -> !name.endsWith(".snap")).sorted().toList();
        }
    }

    /** A member that stops itself, for any reason, fails its test. */
    private record Ends(List<String> failures) implements NodeControl {

        @Override
        public void fail(String message) {
            failures.add(message);
        }

        @Override
        public void finish(String message) {
            failures.add(message);
        }
    }

    /** The real log, in segments so small that it soon releases the entries of a snapshot. */
    private static LogStore smallSegmentLog() {
        return Interception.of(LogStore.class, new WalStore(), (_, arguments, log) -> {
            LogLocation location = (LogLocation) arguments[0];
            arguments[0] = new LogLocation(location.walDirectory(), location.snapshotDirectory(), SEGMENT_BYTES, location.sync(),
                    new LogLocation.Retention(2, 1), location.keys());
            return log.call();
        });
    }
}
