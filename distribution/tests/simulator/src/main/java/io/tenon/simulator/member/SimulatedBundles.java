package io.tenon.simulator.member;

import com.google.protobuf.ByteString;
import io.tenon.api.NodeControl;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.SnapshotOutcome;
import io.tenon.api.kv.KeyHistory;
import io.tenon.cluster.ClusterMachine;
import io.tenon.lease.LeaseMachine;
import io.tenon.mvcc.Mvcc;
import io.tenon.mvcc.MvccHistory;
import io.tenon.raft.driver.RaftProvider;
import io.tenon.runtime.member.peer.PeerAddresses;
import io.tenon.runtime.member.seat.DeployedProviders;
import io.tenon.simulator.world.SimulatedNetwork;
import io.tenon.spi.transport.OutgoingSnapshot;
import io.tenon.spi.transport.PeerAddress;
import io.tenon.spi.transport.PeerAnswer;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerRequest;
import io.tenon.spi.transport.PeerTransport;
import io.tenon.spi.transport.PeerVersion;
import io.tenon.wal.WalStore;
import io.tenon.watch.WatchComponent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** The bundles of a simulated process: the real ones, which are created again at each start. */
final class SimulatedBundles implements DeployedProviders {
    private final SimulatedMember member;
    private final SimulationContext context;
    private final SimulatedHost host;
    private final StateMachineFactory machines;
    private final PeerAddresses book;
    private final NodeControl control;
    private final Map<ReplaceableBundle, Object> started = new EnumMap<>(ReplaceableBundle.class);

    /** @param control called when the node ends itself, which no simulated event may cause */
    SimulatedBundles(SimulatedMember member, SimulationContext context, SimulatedHost host, StateMachineFactory machines, PeerAddresses book,
            NodeControl control) {
        this.member = member;
        this.context = context;
        this.host = host;
        this.machines = machines;
        this.book = book;
        this.control = control;
        for (ReplaceableBundle bundle : ReplaceableBundle.values()) {
            start(bundle);
        }
    }

    /** Makes the provider of a bundle that was stopped. */
    Object start(ReplaceableBundle bundle) {
        Object provider = provider(bundle);
        started.put(bundle, provider);
        return provider;
    }

    private Object provider(ReplaceableBundle bundle) {
        return switch (bundle) {
            case ENGINE -> member.machine().engine();
            case LOG -> new ObservedLog(new WalStore(member.machine().disk(), DirectBackground::new), context, member.segmentBytes());
            case CONSENSUS -> new ObservedConsensus(new RaftProvider(), context.cluster());
            case TRANSPORT -> new SimulatedTransport(context.network(), host, member.id(), member.release());
            case CLUSTER -> JointMembership.of(cluster());
            case V2STORE -> machines.v2store(() -> context.schedule().nowNanos());
            case LEASE -> machines.leases(peerCalls(), book);
            case AUTH -> machines.auth();
            case MVCC -> machines.keys(control);
            case WATCH -> new WatchComponent(host, host.workers(), new SimulatedKeyHistory(() -> first(Mvcc.class)), machines.proposals(), member.config());
        };
    }

    /** Only members with versions call one another. MembershipChanges ends a removed member, when enough others have applied the removal. */
    private ClusterMachine cluster() {
        if (member.release().isPresent()) {
            return member.release().get().cluster(new ServerRelease.Parts(member.config(), machines.proposals(),
                    new SimulatedCalls(context.network(), host, book, member.id()), new Removal()));
        }
        return machines.cluster(this::callForCluster, other -> context.network().connectedForNanos(member.id(), other), new Removal());
    }

    /** Of the cluster's calls, only the probe for running members is answered. */
    private void callForCluster(URI base, PeerRequest request, Duration limit, Reply<PeerAnswer> reply) {
        if (request.path().equals(SimulatedProcess.MEMBERS_PATH)) {
            new SimulatedCalls(context.network(), host, book, member.id()).call(base, request, limit, reply);
        } else {
            reply.refuse(Refusal.unknown("no answer from " + base));
        }
    }

    /** Lets a removed member run on. */
    private final class Removal implements NodeControl {

        @Override
        public void fail(String message) {
            control.fail(message);
        }

        @Override
        public void finish(String message) {
            context.trace().note(0, () -> member.name() + ": " + message);
        }
    }

    PeerCalls peerCalls() {
        return new SimulatedCalls(context.network(), host, book, member.id());
    }

    boolean isRunning(ReplaceableBundle bundle) {
        return started.containsKey(bundle);
    }

    /** The provider of a bundle that begins to stop; empty if it is stopped already. It can no longer be found. */
    Optional<Object> withdraw(ReplaceableBundle bundle) {
        return Optional.ofNullable(started.remove(bundle));
    }

    /** Deactivates a provider that is no longer used, as the framework does. */
    static void deactivate(Object provider) {
        switch (provider) {
            case LeaseMachine leases -> leases.deactivate();
            case WatchComponent watches -> watches.deactivate();
            default -> JointMembership.deactivate(provider);
        }
    }

    @Override
    public <P> List<P> all(Class<P> contract) {
        return started.values().stream().filter(contract::isInstance).map(contract::cast).toList();
    }

    /** The calls of a simulated node to the peer ports of others, through the same network as its messages. */
    private record SimulatedCalls(SimulatedNetwork network, SimulatedHost host, PeerBook book, long self) implements PeerCalls {

        @Override
        public void call(URI base, PeerRequest request, Duration limit, Reply<PeerAnswer> reply) {
            Optional<Long> to = book.page().members().stream().filter(member -> member.urls().contains(base)).map(PeerAddress::id).findFirst();
            network.ask(new SimulatedNetwork.Question(self, to.orElse(0L), request, limit.toNanos()), answer -> host.after(0, () -> {
                if (answer.isPresent()) {
                    reply.accept(answer.get());
                } else {
                    reply.refuse(Refusal.unknown("no answer from " + base));
                }
            }));
        }
    }

    /** The history of the keys for watchers, which is refused while the keyspace's bundle is stopped: the simulation's thread cannot wait for it. */
    private static final class SimulatedKeyHistory implements KeyHistory {
        private final Supplier<Optional<Mvcc>> keys;
        private long lastRevision;
        private long lastCompactRevision = -1;

        SimulatedKeyHistory(Supplier<Optional<Mvcc>> keys) {
            this.keys = keys;
        }

        @Override
        public long revision() {
            keys.get().map(MvccHistory::new).ifPresent(past -> lastRevision = past.revision());
            return lastRevision;
        }

        @Override
        public long compactRevision() {
            keys.get().map(MvccHistory::new).ifPresent(past -> lastCompactRevision = past.compactRevision());
            return lastCompactRevision;
        }

        private MvccHistory past() {
            return new MvccHistory(keys.get().orElseThrow(Refusals.SERVER_STOPPED::asException));
        }

        @Override
        public Page read(Place from, int mostRevisions, long mostBytes) {
            return past().read(from, mostRevisions, mostBytes);
        }

        @Override
        public long retainedRevision() {
            return past().retainedRevision();
        }

        @Override
        public Page readRetained(Place from, int maxRevisions, long maxBytes) {
            return past().readRetained(from, maxRevisions, maxBytes);
        }

        @Override
        public Optional<ByteString> retainedBefore(ByteString key, long revision) {
            return past().retainedBefore(key, revision);
        }

        @Override
        public Optional<ByteString> valueBefore(ByteString key, long revision) {
            return past().valueBefore(key, revision);
        }

        @Override
        public DeletedPage deleted(Place from, long toRevision) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long deletedFrom() {
            return Long.MAX_VALUE;
        }

        @Override
        public List<KeyRevision> revisions(ByteString key) {
            return List.of();
        }
    }

    /** The transport of a simulated node. */
    private record SimulatedTransport(SimulatedNetwork network, SimulatedHost host, long self, Optional<ServerRelease> release) implements PeerTransport {

        @Override
        public Optional<PeerVersion> version(long other) {
            return release.flatMap(own -> own.versionOf(other));
        }

        @Override
        public String name() {
            return "simulated";
        }

        @Override
        public int order() {
            return 0;
        }

        @Override
        public boolean acceptsProposalTerms(long other) {
            return true;
        }

        @Override
        public boolean reaches(long other) {
            return true;
        }

        @Override
        public OptionalLong connectedForNanos(long other) {
            return network.connectedForNanos(self, other);
        }

        @Override
        public void send(List<Message> messages) {
            messages.forEach(network::send);
        }

        @Override
        public void sendSnapshot(OutgoingSnapshot snapshot) {
            host.runBlocking("snapshot-send", () -> {
                ByteArrayOutputStream export = new ByteArrayOutputStream();
                try {
                    snapshot.writeTo(export);
                } catch (IOException failure) {
                    snapshot.ended(SnapshotOutcome.FAILED);
                    return;
                }
                network.sendSnapshot(snapshot.message(), export.toByteArray(), outcome -> host.after(0, () -> snapshot.ended(outcome)));
            });
        }
    }
}
