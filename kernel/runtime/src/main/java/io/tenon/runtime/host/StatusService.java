package io.tenon.runtime.host;

import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.status.Lack;
import io.tenon.api.status.NodeStatus;
import io.tenon.api.status.Problem;
import io.tenon.api.status.StatusBoard;
import io.tenon.api.status.StorageStatus;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.folder.DataDirectory;
import io.tenon.spi.storage.EngineSize;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Reads the node's status from what its owners publish. Thread-safe. */
final class StatusService implements StatusBoard {
    private final NodeConfig config;
    private final Lifecycle.Services services;
    private final Supplier<List<Lack>> startLacks;
    private final ProblemSources sources;
    private volatile Optional<NodeState.Running> booted = Optional.empty();

    /** @param startLacks parts that the start waits for; called on any thread */
    StatusService(NodeConfig config, Lifecycle.Services services, Supplier<List<Lack>> startLacks, ProblemSources sources) {
        this.config = config;
        this.services = services;
        this.startLacks = startLacks;
        this.sources = sources;
    }

    void started(NodeState.Running running) {
        booted = Optional.of(running);
    }

    /** The node while it runs. Thread-safe. */
    Optional<NodeParts> parts() {
        return booted.map(NodeState.Running::parts);
    }

    void stopped() {
        booted = Optional.empty();
    }

    @Override
    public NodeStatus read() {
        return new NodeStatus(config.name(), config.compat().serverVersion(), services.slots().cluster().clusterVersion(), booted.map(this::running),
                services.options().deployed(), services.transports().names(), services.slots().cluster().versionHold());
    }

    @Override
    public List<Lack> lacks() {
        Optional<NodeState.Running> now = booted;
        if (now.isEmpty()) {
            return startLacks.get();
        }
        List<Lack> lacks = new ArrayList<>(now.get().seats().lacks());
        lacks.addAll(startLacks.get());
        NodeParts parts = now.get().parts();
        parts.snapshots().lack().ifPresent(lacks::add);
        parts.stateMemory().shortage().filter(_ -> parts.applyLoop().awaitsHeap())
                .ifPresent(advice -> lacks.add(new Lack("a larger heap", "the next entry", advice)));
        if (parts.consensus().get().filter(consensus -> consensus.status().leader() == 0).isPresent()) {
            lacks.add(new Lack("a leader", parts.pipeline().size() + " requests", "no quorum has elected one; the command members lists the members"));
        }
        return lacks;
    }

    @Override
    public List<Problem> problems() {
        Optional<NodeParts> parts = parts();
        Optional<Lack> space = parts.flatMap(now -> now.snapshots().lack());
        List<Problem> problems = new ArrayList<>();
        lacks().forEach(lack -> problems.add(Problem.of(space.filter(lack::equals).isPresent() ? Problem.Kind.DISK : Problem.Kind.MISSING, lack)));
        parts.ifPresent(now -> problems.addAll(MemberProblems.of(now, folders())));
        services.slots().cluster().versionHold().ifPresent(hold -> problems.add(
                new Problem(Problem.Kind.CONFIGURATION, "version", "the member holds the cluster's version back: " + hold)));
        sources.read().forEach(reading -> problems.addAll(reading.problems()));
        return List.copyOf(problems);
    }

    private List<Path> folders() {
        DataDirectory data = DataDirectory.of(config);
        return data.wal().startsWith(data.root()) ? List.of(data.root()) : List.of(data.root(), data.wal());
    }

    @Override
    public List<String> pending() {
        return sources.read().flatMap(reading -> reading.pending().stream()).toList();
    }

    private NodeStatus.Running running(NodeState.Running now) {
        NodeParts parts = now.parts();
        EngineSize size = parts.storage().size();
        StorageStatus storage = new StorageStatus(parts.generations().engineId(),
                parts.storage().attached() ? StorageStatus.State.ATTACHED : StorageStatus.State.DETACHED,
                size.uncompressed().allocatedBytes(), size.uncompressed().inUseBytes(), size.allocatedBytes());
        return new NodeStatus.Running(parts.identity(), parts.consensus().get().map(Consensus::status), parts.applyLoop().applied().index(),
                services.slots().history().revision(), storage);
    }
}
