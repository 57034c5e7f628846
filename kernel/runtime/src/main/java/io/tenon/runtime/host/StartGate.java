package io.tenon.runtime.host;

import io.tenon.api.status.Lack;
import io.tenon.runtime.member.LifecycleExecutor;
import io.tenon.runtime.member.Node;
import io.tenon.runtime.member.apply.StateMachines;
import io.tenon.runtime.member.bootstrap.DiscoveryTask;
import io.tenon.runtime.member.bootstrap.FirstStart;
import io.tenon.runtime.member.bootstrap.ManagedStart;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import io.tenon.runtime.member.consensus.ElectionOptions;
import io.tenon.runtime.member.seat.DeployedProviders;
import io.tenon.runtime.member.snapshot.EtcdDatabaseFiles;
import io.tenon.spi.consensus.ConsensusProvider;
import io.tenon.spi.discovery.ClusterDiscovery;
import io.tenon.spi.log.LogStore;
import io.tenon.spi.state.StateMachine;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.spi.transport.PeerCalls;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Checks that all parts are there that a node needs to start, and the information that a first start needs. Used by the lifecycle thread. */
final class StartGate {
    private static final long PEERS_AWAITED_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Node node;
    private final DeployedProviders providerTracker;
    private final Inputs known;
    private final LifecycleExecutor thread;
    private final LifecycleExecutor.Step again;
    private volatile Supplier<List<Lack>> lacks = List::of;
    private OptionalLong peersAwaitedSinceNanos = OptionalLong.empty();

    /** Start-up inputs that are not OSGi services. */
    record Inputs(DiscoveryTask discovery, Optional<ManagedStart> managed, EtcdDatabaseFiles databaseFiles, ElectionOptions options) {
    }

    /** @param again run when a waiting time is over */
    StartGate(Node node, DeployedProviders providerTracker, Inputs known, LifecycleExecutor thread, LifecycleExecutor.Step again) {
        this.node = node;
        this.providerTracker = providerTracker;
        this.known = known;
        this.thread = thread;
        this.again = again;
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
        List<Lack> missing = missing(List.of(Map.entry("a log", log), Map.entry("consensus", consensus), Map.entry("storage engine " + engineId, engine)), ids);
        lacks = () -> missing;
        if (!missing.isEmpty()) {
            return Optional.empty();
        }
        Optional<Supplier<String>> reason = awaitedPlace(log.get());
        if (reason.isPresent()) {
            lacks = () -> List.of(new Lack("a place in the cluster", "the start of the node", reason.get().get()));
            return Optional.empty();
        }
        Optional<String> awaited = awaited(log.get());
        if (awaited.isPresent()) {
            lacks = () -> List.of(lack(awaited.get()));
            return Optional.empty();
        }
        return Optional.of(new Node.Providers(log.get(), engine.get(), consensus.get(), machines, known.options().rules()));
    }

    private Optional<String> awaited(LogStore log) throws IOException, StartRefusedException {
        if (awaitsMembers(log)) {
            return Optional.of("the members of the cluster, which discovery looks for");
        }
        if (awaitsPeers()) {
            return Optional.of("a transport to ask other members");
        }
        return awaitsDatabaseForm() ? Optional.of("a reader of etcd's database file") : Optional.empty();
    }

    /** @param providers the name of each, and what was found */
    private static List<Lack> missing(List<Map.Entry<String, Optional<?>>> providers, Set<String> machines) {
        List<Lack> missing = new ArrayList<>();
        providers.stream().filter(provider -> provider.getValue().isEmpty()).forEach(provider -> missing.add(lack(provider.getKey())));
        StateMachines.REQUIRED.stream().filter(id -> !machines.contains(id)).forEach(id -> missing.add(lack("state machine " + id)));
        return List.copyOf(missing);
    }

    private static Lack lack(String what) {
        return new Lack(what, "the start of the node", "no deployed bundle provides it; tenon:bundles lists them");
    }

    /** What the start waits for, as of the last check. Thread-safe. */
    List<Lack> lacks() {
        return lacks.get();
    }

    /** Why a first start with managed membership still waits. This check is repeated when it has its place. */
    private Optional<Supplier<String>> awaitedPlace(LogStore log) throws IOException, StartRefusedException {
        if (known.managed().isEmpty() || !node.isNew(log)) {
            return Optional.empty();
        }
        if (known.managed().get().isUnused()) {
            node.requireEmpty();
        }
        return known.managed().get().awaited();
    }

    /** True for a first start whose members are still being discovered. This check is repeated when they are known. */
    private boolean awaitsMembers(LogStore log) throws IOException, StartRefusedException {
        return known.discovery().isAskedFor() && node.isNew(log) && known.discovery().awaits(providerTracker.first(ClusterDiscovery.class));
    }

    /**
     * A first start that asks other members waits a moment for a transport, which may be deployed last; not for ever, because there are
     * clusters without one.
     */
    private boolean awaitsPeers() {
        if (!FirstStart.asks(known.discovery().config()) || providerTracker.first(PeerCalls.class).isPresent()) {
            return false;
        }
        if (peersAwaitedSinceNanos.isEmpty()) {
            peersAwaitedSinceNanos = OptionalLong.of(System.nanoTime());
            thread.executeIn(PEERS_AWAITED_NANOS, again);
        }
        return System.nanoTime() - peersAwaitedSinceNanos.getAsLong() < PEERS_AWAITED_NANOS;
    }

    /** A data directory of etcd cannot be opened before its database can be read. */
    private boolean awaitsDatabaseForm() throws IOException {
        return !known.databaseFiles().available() && node.needsDatabaseForm();
    }
}
