package io.tenon.runtime.host;

import io.tenon.api.status.Lack;
import io.tenon.runtime.member.Node;
import io.tenon.runtime.member.apply.StateMachines;
import io.tenon.runtime.member.bootstrap.StartKind;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import io.tenon.runtime.member.consensus.ElectionOptions;
import io.tenon.runtime.member.seat.DeployedProviders;
import io.tenon.runtime.member.snapshot.EtcdDatabaseFiles;
import io.tenon.spi.consensus.ConsensusProvider;
import io.tenon.spi.log.LogStore;
import io.tenon.spi.state.StateMachine;
import io.tenon.spi.storage.StorageEngine;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks that all parts are there that a node needs to start, and the information that a first start needs. Used by the lifecycle thread. */
final class StartGate {
    private final Node node;
    private final DeployedProviders providerTracker;
    private final Inputs known;
    private volatile Supplier<List<Lack>> lacks = List::of;

    /** Start-up inputs that are not OSGi services. */
    record Inputs(StartKind kind, EtcdDatabaseFiles databaseFiles, ElectionOptions options, Keys keys, JoinSteps joinSteps) {
    }

    /** As {@link KeyServices#load}. */
    interface Keys {
        Optional<Lack> load(Node node, LogStore log, StorageEngine engine) throws IOException, StartRefusedException;
    }

    StartGate(Node node, DeployedProviders providerTracker, Inputs known) {
        this.node = node;
        this.providerTracker = providerTracker;
        this.known = known;
    }

    /** The providers to start with; empty while one is missing. Called again when a provider arrives. */
    Optional<Node.Providers> open() throws IOException, StartRefusedException {
        String engineId = node.engineId();
        Optional<LogStore> log = providerTracker.first(LogStore.class);
        Optional<ConsensusProvider> consensus = providerTracker.first(ConsensusProvider.class);
        Optional<StorageEngine> engine = providerTracker.all(StorageEngine.class).stream().filter(one -> one.id().equals(engineId)).findFirst();
        List<StateMachine> machines = providerTracker.all(StateMachine.class);
        Set<String> ids = machines.stream().map(StateMachine::id).collect(Collectors.toSet());
        // Providers arrive on other threads at any time, so this has to judge the ones found above, and must not look again.
        Stream<String> providers = Stream.of(Map.entry("a log", log), Map.entry("consensus", consensus), Map.entry("storage engine " + engineId, engine))
                .filter(found -> found.getValue().isEmpty()).map(found -> found.getKey());
        List<Lack> missing = Stream.concat(providers, StateMachines.REQUIRED.stream().filter(id -> !ids.contains(id)).map(id -> "state machine " + id))
                .map(StartKind::lack).toList();
        lacks = () -> missing;
        if (!missing.isEmpty()) {
            return Optional.empty();
        }
        // The steps may change the key, so this is read before the keys are.
        boolean mayJoin = known.joinSteps().isDone();
        Optional<Lack> keyProvider = known.keys().load(node, log.get(), engine.get());
        if (keyProvider.isPresent()) {
            lacks = () -> List.of(keyProvider.get());
            return Optional.empty();
        }
        Optional<Supplier<Lack>> awaited = known.kind().awaited(node, log.get());
        if (awaited.isPresent()) {
            lacks = () -> List.of(awaited.get().get());
            return Optional.empty();
        }
        if (!known.joinSteps().hasBegun()) {
            Optional.of(known.kind().peersToJoin(node, log.get())).filter(peers -> !peers.isEmpty()).ifPresent(known.joinSteps()::begin);
        }
        if (known.joinSteps().hasBegun() && !mayJoin) {
            lacks = () -> List.of(known.joinSteps().lack());
            return Optional.empty();
        }
        // A data directory of etcd cannot be opened before its database can be read.
        if (!known.databaseFiles().available() && node.needsDatabaseForm()) {
            lacks = () -> List.of(StartKind.lack("a reader of etcd's database file"));
            return Optional.empty();
        }
        return Optional.of(new Node.Providers(log.get(), engine.get(), consensus.get(), machines, known.options().rules()));
    }

    /** What the start waits for, as of the last check. Thread-safe. */
    List<Lack> lacks() {
        return lacks.get();
    }
}
