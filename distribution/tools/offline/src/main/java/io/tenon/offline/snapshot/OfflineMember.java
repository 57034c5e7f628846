package io.tenon.offline.snapshot;

import io.tenon.api.NodeControl;
import io.tenon.api.Refusal;
import io.tenon.api.auth.Auth;
import io.tenon.api.auth.Gate;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.encryption.Keyring;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.lease.Leases;
import io.tenon.api.loop.WorkerPool;
import io.tenon.api.v2.V2Tree;
import io.tenon.auth.AuthMachine;
import io.tenon.cluster.ClusterMachine;
import io.tenon.cluster.ClusterServices;
import io.tenon.cluster.EtcdDatabase;
import io.tenon.cluster.VersionRestart;
import io.tenon.lease.LeaseMachine;
import io.tenon.mvcc.Mvcc;
import io.tenon.offline.store.Engines;
import io.tenon.offline.store.MemberFolder;
import io.tenon.raft.driver.RaftProvider;
import io.tenon.runtime.host.slot.Slots;
import io.tenon.runtime.member.Node;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.bootstrap.NewCluster;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import io.tenon.runtime.member.folder.DataDirectory;
import io.tenon.runtime.member.folder.LocalEngineDirectory;
import io.tenon.runtime.member.loop.LoopThreads;
import io.tenon.runtime.member.loop.ThreadPlan;
import io.tenon.runtime.member.peer.PeerAddresses;
import io.tenon.runtime.member.service.AnswerBudget;
import io.tenon.runtime.member.service.ProposalService;
import io.tenon.runtime.member.snapshot.EtcdDatabaseFiles;
import io.tenon.runtime.member.storage.StorageCoordinator;
import io.tenon.spi.election.ElectionRule;
import io.tenon.spi.log.LogStore;
import io.tenon.spi.state.StateMachine;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.v2store.V2StoreMachine;
import io.tenon.v2store.V2Support;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** A real member in this process, without a framework, ports or other members. Used by one thread. */
public final class OfflineMember implements NodeControl, AutoCloseable {
    private final CompletableFuture<Void> failure = new CompletableFuture<>();
    private final LoopThreads threads = new LoopThreads(ThreadPlan.SHARED, (_, cause) -> failure.completeExceptionally(cause));
    /** Present once log and store are open, even if the rest of the start fails. */
    private Optional<NodeParts> parts = Optional.empty();

    private OfflineMember() {
    }

    /** Starts it on the data directory that the configuration names, with the engine that MANIFEST names. */
    public static OfflineMember start(NodeConfig config, LogStore log, Keyring keys) throws IOException {
        OfflineMember member = new OfflineMember();
        try {
            member.startNode(config, log, keys);
            return member;
        } catch (StartRefusedException | EngineCorruptException | IOException refused) {
            try (member) {
                throw new IOException(refused.getMessage(), refused);
            }
        }
    }

    private void startNode(NodeConfig config, LogStore log, Keyring keys) throws IOException, StartRefusedException {
        ProposalService proposals = new ProposalService();
        PeerAddresses peers = new PeerAddresses();
        DataDirectory data = DataDirectory.of(config);
        EtcdDatabaseFiles databaseFiles = EtcdDatabaseFiles.in(data.snap());
        databaseFiles.form(Optional.of(new EtcdDatabase()));
        Node node = new Node(config, new Node.Environment(threads, new LocalEngineDirectory(data, keys), System::currentTimeMillis, () -> 0,
                new NewCluster(config), peers, databaseFiles, this::fail));
        MemberFolder folder = new MemberFolder(config.dataDirectory(), Optional.empty());
        // With PreVote, a member that reaches no majority keeps its term.
        node.start(new Node.Providers(log, Engines.of(node.engineId(), folder), new RaftProvider(), machines(config, proposals, peers),
                Set.of(ElectionRule.POLL_BEFORE_CAMPAIGN)), made -> {
            parts = Optional.of(made);
            proposals.node(parts);
            return made;
        });
    }

    private List<StateMachine> machines(NodeConfig config, ProposalService proposals, PeerAddresses peers) {
        Map<Class<?>, Object> slots = new Slots().services();
        PeerCalls noPeers = (_, _, _, reply) -> reply.refuse(Refusal.unknown("this member has no transport"));
        WorkerPool workers = work -> {
            threads.runBlocking("read", work);
            return true;
        };
        return List.of(new ClusterMachine(proposals, config, new ClusterServices(proposals, noPeers, _ -> OptionalLong.empty(), this, VersionRestart.IMPOSSIBLE)),
                new V2StoreMachine(proposals, V2Support.EVERYWHERE, (V2Tree) slots.get(V2Tree.class), () -> 0),
                new LeaseMachine(proposals, workers, AnswerBudget.ofHeap(), (Leases) slots.get(Leases.class), threads, noPeers, peers, config),
                new AuthMachine(new AuthMachine.Services(proposals, (Gate) slots.get(Gate.class), (Auth) slots.get(Auth.class), threads::nowNanos,
                        threads::runBlocking), config),
                new Mvcc(proposals, workers, AnswerBudget.ofHeap(), (KeyValues) slots.get(KeyValues.class), this, config));
    }

    public NodeParts parts() {
        return parts.orElseThrow();
    }

    /** Waits for a result; throws if the member fails first. */
    public <T> T await(CompletableFuture<T> result) throws IOException {
        try {
            CompletableFuture.anyOf(failure, result).join();
            return result.join();
        } catch (CompletionException failed) {
            throw new IOException(failed.getCause().getMessage(), failed);
        }
    }

    /** Makes the applied entries durable in the store. */
    public void flush() throws IOException {
        CompletableFuture<LogMark> flushed = new CompletableFuture<>();
        parts().applyLoop().mustRun(() -> parts().storage().flush(parts().applyLoop().applied(), threads.nowNanos(), flushed::complete));
        await(flushed);
    }

    @Override
    public void fail(String message) {
        failure.completeExceptionally(new IOException(message));
    }

    @Override
    public void finish(String message) {
        fail(message);
    }

    /** Stops all threads and leaves the files open, as they are at this moment. */
    public void halt() {
        threads.close();
    }

    /** Closes log and store. Only flushed entries are certain to be in the store. */
    @Override
    public void close() throws IOException {
        halt();
        if (parts.isPresent()) {
            parts().consensus().get().ifPresent(Consensus::close);
            parts().log().close();
            Optional<StorageCoordinator.Detached> store = parts().storage().detach();
            if (store.isPresent()) {
                // The store waits for the view that readers were shown last.
                parts().machines().inOrder().forEach(machine -> machine.publish(parts().storage().rows()));
                store.get().close();
            }
        }
    }
}
