package io.tenon.runtime.member;

import io.tenon.api.cluster.MemberJson;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.ConfChange;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.consensus.Stall;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.memory.StateTooLargeException;
import io.tenon.runtime.member.apply.ConfChangeParser;
import io.tenon.runtime.member.apply.StateMachines;
import io.tenon.runtime.member.bootstrap.Bootstrap;
import io.tenon.runtime.member.bootstrap.ForceNewCluster;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import io.tenon.runtime.member.encryption.DirectoryKeys;
import io.tenon.runtime.member.folder.DataDirectory;
import io.tenon.runtime.member.folder.EngineOpener;
import io.tenon.runtime.member.folder.RecoveryCheck;
import io.tenon.runtime.member.peer.PeerAddresses;
import io.tenon.runtime.member.snapshot.EtcdDatabaseFiles;
import io.tenon.runtime.member.storage.DamageRecorder;
import io.tenon.runtime.member.storage.EngineDirectory;
import io.tenon.runtime.member.storage.Manifest;
import io.tenon.spi.consensus.CommitSink;
import io.tenon.spi.consensus.ConsensusProvider;
import io.tenon.spi.consensus.ConsensusStart;
import io.tenon.spi.election.ElectionRule;
import io.tenon.spi.log.InspectedLog;
import io.tenon.spi.log.LogBeginning;
import io.tenon.spi.log.LogLocation;
import io.tenon.spi.log.LogSession;
import io.tenon.spi.log.LogStore;
import io.tenon.spi.state.Handover;
import io.tenon.spi.state.StateMachine;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.SharedStore;
import io.tenon.spi.storage.StorageEngine;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a running node from configuration, disk and providers. It uses clocks, threads and files only through its {@link Environment}, so a
 * simulator runs it too. Used by one thread.
 */
public final class Node {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    private final NodeConfig config;
    private final Environment environment;
    private final LoopHost host;
    private final EngineOpener engines;

    /**
     * What a node needs from outside.
     *
     * @param wallMillis time of day
     * @param seeds      of random numbers
     * @param bootstrap  decides the first log entries of a new member
     * @param peerAddresses       addresses of the members, for transports
     * @param databaseFiles of etcd
     * @param onFailure  called with the reason of a fatal error
     * @param maxUnsavedBytes rows that may wait for the engine before the apply loop pauses
     */
    public record Environment(LoopHost host, EngineDirectory engines, LongSupplier wallMillis, LongSupplier seeds,
                         Bootstrap bootstrap, PeerAddresses peerAddresses, EtcdDatabaseFiles databaseFiles, Consumer<String> onFailure,
                         long maxUnsavedBytes) {

        /** With the limit of unsaved rows that suits the heap. */
        public Environment(LoopHost host, EngineDirectory engines, LongSupplier wallMillis, LongSupplier seeds,
                           Bootstrap bootstrap, PeerAddresses peerAddresses, EtcdDatabaseFiles databaseFiles, Consumer<String> onFailure) {
            this(host, engines, wallMillis, seeds, bootstrap, peerAddresses, databaseFiles, onFailure, NodeParts.defaultMaxUnsavedBytes());
        }
    }

    public Node(NodeConfig config, Environment environment) {
        this.config = config;
        this.environment = environment;
        host = environment.host();
        engines = new EngineOpener(config, environment.engines(), environment.databaseFiles());
    }

    /** Id of the storage engine this node's data needs. */
    public String engineId() throws IOException {
        return engines.engineId();
    }

    /** True if there is a database of etcd, which a start may have to read. */
    public boolean needsDatabaseForm() {
        return environment.databaseFiles().inherited(0).isPresent();
    }

    /** True if there is no log yet: then the flags decide the node's identity. Blocks on the disk. */
    public boolean isNew(LogStore store) throws IOException {
        return store.identify(logLocation()).isEmpty();
    }

    /** Whether the data directory has a log, a store or a database of etcd. Blocks on the disk. */
    public DirectoryKeys.Contents contents(LogStore store) throws IOException {
        if (needsDatabaseForm()) {
            return DirectoryKeys.Contents.DATABASE_OF_ETCD;
        }
        return isNew(store) && environment.engines().manifest().isEmpty() ? DirectoryKeys.Contents.NONE : DirectoryKeys.Contents.LOG_OR_STORE;
    }

    private LogLocation logLocation() {
        return DataDirectory.of(config).logLocation(config).with(environment.engines().keys());
    }

    /** Creates the folders of a member without a log, and refuses data of an earlier log, before other members are told that there is none. */
    public void requireEmpty() throws IOException, StartRefusedException {
        environment.engines().prepare();
        engines.beforeNewLog();
    }

    /**
     * The providers a node is made of.
     *
     * @param rules election rules to begin with
     */
    public record Providers(LogStore log, StorageEngine engine, ConsensusProvider consensus, List<StateMachine> machines,
                              Set<ElectionRule> rules) {
    }

    /**
     * Opens what is on disk, restores the state, and starts consensus. Blocks for as long as the disk takes.
     *
     * @param wiring gets the parts before any state machine is called
     * @return the result of the wiring
     */
    public <R> R start(Providers from, Function<NodeParts, R> wiring) throws IOException, StartRefusedException {
        environment.engines().prepare();
        environment.databaseFiles().removeLeftovers();
        engines.generations().readTrial();
        trialAdvice().ifPresent(advice -> LOG.warn("the member keeps a previous store hint=\"{}\"", advice));
        boolean hadLog = !isNew(from.log());
        LogSession log;
        EngineOpener.CheckedStore store;
        // The log is repaired only when the store agrees with it: a refused start leaves every record for a rescue.
        try (InspectedLog inspected = inspectLog(from)) {
            DamageRecorder damage = new DamageRecorder(environment.engines(), environment.wallMillis(), environment.onFailure());
            store = engines.openFor(inspected, from.engine(), Optional.of(damage));
            log = inspected.open();
        }
        EngineSession session = store.session();
        LOG.info("opened the log member={} cluster={} first-index={} last-index={} repaired-bytes={}",
                Long.toHexString(log.identity().memberId()), Long.toHexString(log.identity().clusterId()), log.recovery().firstIndex(),
                log.recovery().lastIndex(), log.recovery().repaired());
        engines.removeLeftovers(from.engine());
        if (hasAppliedNothing(log, session)) {
            environment.bootstrap().resume(log.identity());
        }
        NodeParts parts = new NodeParts(config, environment, log, engines.generations(), session);
        R wired = wiring.apply(parts);
        restore(from.machines(), session, parts.machines());
        parts.applyLoop().onTick(new FingerprintWriter(parts, store.fingerprint().entry().index())::check);
        startApplying(parts, session instanceof SharedStore shared && shared.changedByOthers());
        startConsensus(parts, from.consensus(), from.rules(), hadLog ? restart(parts, store.hardState()) : firstStart(parts, store.hardState()));
        return wired;
    }

    /** The way back for a stopped member; empty unless its engine is on trial. Thread-safe, and does not use the disk. */
    public Optional<String> trialAdvice() {
        return engines.generations().previous().map(kept -> "The storage engine is on trial. If it fails, run 'tenon util revert --data-dir "
                + config.dataDirectory().toAbsolutePath() + config.walDirectory().map(wal -> " --wal-dir " + wal.toAbsolutePath()).orElse("")
                + "' on the stopped member, which returns to " + kept.store().engine() + " without losing a write");
    }

    private static boolean hasAppliedNothing(LogSession log, EngineSession session) {
        return session.applied().index() == 0 && log.recovery().snapshot().isEmpty();
    }

    private InspectedLog inspectLog(Providers from) throws IOException, StartRefusedException {
        LogLocation location = logLocation();
        if (!isNew(from.log())) {
            return from.log().inspect(location, host);
        }
        LogBeginning beginning = environment.bootstrap().decide();
        LogSession log = engines.beforeNewLog() ? createRestored(from.log(), location, beginning) : from.log().create(location, beginning, host);
        LOG.info("made a new log member={} cluster={} data-dir={}", Long.toHexString(beginning.identity().memberId()),
                Long.toHexString(beginning.identity().clusterId()), config.dataDirectory());
        return InspectedLog.of(log);
    }

    /** As in etcd, the flags decide the members. The snapshot tells later members, and later starts, that the entries do not have all data. */
    private LogSession createRestored(LogStore store, LogLocation location, LogBeginning beginning) throws IOException {
        LOG.warn("the restored database has no log in the log's folder; making one from the flags wal-dir={}", location.walDirectory());
        var members = beginning.entries().stream().map(entry -> MemberJson.read(ConfChangeParser.parse(entry).context().toStringUtf8()).member());
        return store.createRestored(location, beginning, environment.databaseFiles().form().snapshotOfRestore(members.toList()), host);
    }

    private void restore(List<StateMachine> machines, EngineSession session, StateMachines into) throws StartRefusedException {
        try (EngineView view = session.view()) {
            for (StateMachine machine : machines.stream().sorted(Comparator.comparingInt(StateMachine::order)).toList()) {
                long startNanos = host.nowNanos();
                machine.restore(view, into);
                into.add(machine);
                LOG.info("restored state machine={} applied-index={} took-ms={}", machine.id(), view.applied().index(),
                        (host.nowNanos() - startNanos) / 1_000_000);
            }
        } catch (StateTooLargeException tooLarge) {
            throw new StartRefusedException(tooLarge.getMessage());
        }
    }

    private void startApplying(NodeParts parts, boolean changedByOthers) throws IOException {
        parts.applyLoop().onTick(new Snapshotter(parts, config)::check);
        parts.applyLoop().start();
        parts.applyLoop().mustRun(() -> {
            Snapshot snapshot = parts.log().recovery().snapshot();
            if (changedByOthers) {
                parts.applyLoop().forgetUnsharedRows(snapshot);
            }
            // The node may have stopped after it installed the snapshot and before it saved the rows made from its message.
            parts.applyLoop().restoreFromSnapshot(snapshot);
            parts.applyLoop().catchUp(parts.log().session().orElseThrow(), snapshot);
            parts.log().releaseSnapshotData();
            parts.applyLoop().pause(false);
            parts.applyLoop().invalidate();
        });
    }

    /** The state that consensus starts with, in addition to the log. */
    private record Start(ConfState confState, HardState hardState) {
    }

    /** As in etcd, {@code --force-new-cluster} needs a log: without one it would make an empty cluster with the id of the configured one. */
    private Start firstStart(NodeParts parts, HardState hardState) throws IOException {
        if (ForceNewCluster.isAskedFor(config)) {
            LOG.warn("--force-new-cluster has no effect on this start, because the member had no data data-dir={}", config.dataDirectory());
        }
        return new Start(confState(parts, hardState), hardState);
    }

    private Start restart(NodeParts parts, HardState hardState) throws IOException, StartRefusedException {
        ConfState confState = confState(parts, hardState);
        return new Start(confState, ForceNewCluster.isAskedFor(config) ? new ForceNewCluster(config, parts.log().session().orElseThrow())
                .begin(confState, parts.machines().membership().removed(), parts.applyLoop().applied().index(), hardState) : hardState);
    }

    /** The applied configuration; a member that has applied nothing yet reads it from the log. */
    private static ConfState confState(NodeParts parts, HardState hardState) throws IOException {
        return parts.applyLoop().applied().index() == 0 && parts.log().recovery().snapshot().isEmpty()
                ? initialConfState(parts.log().session().orElseThrow(), hardState.commit()) : parts.machines().confState();
    }

    /** The configuration from the changes at the start of the log. They are committed from the beginning, and applying them again has no effect. */
    private static ConfState initialConfState(LogSession log, long commit) throws IOException {
        TreeSet<Long> voters = new TreeSet<>(Long::compareUnsigned);
        long last = Math.min(commit, log.lastIndex());
        for (long index = 1; log.firstIndex() == 1 && index <= last; index++) {
            Entry entry = log.read(index, index + 1, Long.MAX_VALUE).getFirst();
            if (entry.type() != EntryType.CONF_CHANGE) {
                break;
            }
            ConfChange.Step step = ConfChangeParser.parse(entry).steps().getFirst();
            if (step.kind() == ConfChange.Kind.ADD_VOTER) {
                voters.add(step.nodeId());
            }
        }
        return ConfState.ofVoters(List.copyOf(voters));
    }

    private void startConsensus(NodeParts parts, ConsensusProvider provider, Set<ElectionRule> rules, Start from) {
        // The apply loop needs consensus to apply configuration changes, so the sink refuses commits until it has set consensus.
        NodeCommitSink sink = new NodeCommitSink(parts);
        Consensus consensus = provider.start(new ConsensusStart(parts.identity().memberId(), from.hardState, from.confState,
                parts.applyLoop().applied(), parts.log().session().orElseThrow(), host, parts.messageRouter(), sink,
                config.timing().heartbeat().toMillis(), config.timing().electionTicks(), rules, new Random(environment.seeds().getAsLong())));
        sink.started(consensus);
    }

    /**
     * Opens the log again under a running node. Blocks on the disk.
     *
     * @param state that the last session handed over; without it, or if it is not accepted, the log is read
     */
    public void reopenLog(NodeParts parts, LogStore store, Optional<Handover> state) throws IOException {
        if (environment.engines().keys().hasKeys()) {
            DirectoryKeys.requireSupport(store);
        }
        LogLocation location = logLocation();
        Optional<LogSession> continued = state.isPresent() ? store.takeOver(location, state.get(), host) : Optional.empty();
        parts.log().put(continued.isPresent() ? continued.get() : store.open(location, host));
        LOG.info("opened the log again taken-over={} last-index={}", continued.isPresent(), parts.log().lastIndex());
    }

    /** Starts consensus where the state is, under a running node, on the log that was opened again. */
    public void resumeConsensus(NodeParts parts, ConsensusProvider provider, Set<ElectionRule> rules) throws IOException, StartRefusedException {
        HardState hardState = RecoveryCheck.check(parts.log().recovery(), parts.applyLoop().applied(), parts.generations().engineId());
        startConsensus(parts, provider, rules, new Start(confState(parts, hardState), hardState));
    }

    /** Opens the engine's session again after its bundle was replaced. */
    public EngineSession reopen(StorageEngine engine) throws IOException, StartRefusedException {
        if (engines.generations().previous().map(Manifest.Previous::store).equals(environment.engines().manifest())) {
            throw new StartRefusedException("the member has reverted to engine " + engineId() + ", and has to restart");
        }
        return engines.open(engine);
    }

    /** Passes commits to the apply loop, and the term to the headers. Refuses commits until the node knows consensus. */
    private static final class NodeCommitSink implements CommitSink {
        private final NodeParts parts;
        private volatile boolean started;

        NodeCommitSink(NodeParts parts) {
            this.parts = parts;
        }

        void started(Consensus consensus) {
            parts.consensus().started(consensus);
            started = true;
            // Makes consensus offer the refused commits again.
            consensus.applied(parts.applyLoop().applied().index());
            parts.applyLoop().tickSoon();
        }

        @Override
        public boolean committed(List<Entry> entries) {
            return started && parts.applyLoop().committed(entries);
        }

        @Override
        public void snapshot(Snapshot snapshot) {
            parts.applyLoop().snapshot(snapshot);
        }

        @Override
        public void statusChanged(ConsensusStatus status) {
            parts.headers().term(status.term());
            parts.applyLoop().statusChanged(status);
        }

        @Override
        public Optional<Stall> stall() {
            return parts.stalls().ofLeaderWork();
        }

        /** A member that has stopped for lack of heap goes on logging, because the others may need it for their quorum. */
        @Override
        public long maxBacklogBytes() {
            return parts.applyLoop().awaitsHeap() ? Long.MAX_VALUE : parts.stateMemory().maxBacklogBytes();
        }
    }
}
