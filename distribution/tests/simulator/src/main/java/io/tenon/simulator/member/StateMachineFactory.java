package io.tenon.simulator.member;

import io.tenon.api.NodeControl;
import io.tenon.api.auth.Auth;
import io.tenon.api.auth.Gate;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.lease.Leases;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.loop.WorkerPool;
import io.tenon.api.v2.V2Tree;
import io.tenon.auth.AuthMachine;
import io.tenon.cluster.ClusterMachine;
import io.tenon.cluster.ClusterServices;
import io.tenon.cluster.VersionRestart;
import io.tenon.lease.LeaseMachine;
import io.tenon.mvcc.Mvcc;
import io.tenon.runtime.host.slot.Slots;
import io.tenon.runtime.member.service.AnswerBudget;
import io.tenon.runtime.member.service.ProposalService;
import io.tenon.spi.transport.PeerBook;
import io.tenon.spi.transport.PeerCalls;
import io.tenon.spi.transport.PeerLinks;
import io.tenon.v2store.V2StoreMachine;
import io.tenon.v2store.V2Support;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/**
 * Creates the state machines of a member that has no framework, with the services that they refer to: for the simulator, and for the tests of
 * {@code distribution/tests/members}.
 *
 * @param slots   through which the machines call one another
 * @param workers for long reads
 */
public record StateMachineFactory(NodeConfig config, ProposalService proposals, Slots slots, LoopHost host, WorkerPool workers) {

    /** The slot of a service. */
    public <T> T slot(Class<T> contract) {
        return slots.service(contract);
    }

    /** @param control called when the member was removed from the cluster */
    public ClusterMachine cluster(PeerCalls calls, PeerLinks links, NodeControl control) {
        // The id of an added member depends on the time of day, and a run must not.
        InstantSource clock = InstantSource.fixed(Instant.EPOCH);
        return new ClusterMachine(proposals, config, new ClusterServices(proposals, calls, links, control, VersionRestart.IMPOSSIBLE, clock));
    }

    public V2StoreMachine v2store(LongSupplier clockNanos) {
        return new V2StoreMachine(proposals, V2Support.EVERYWHERE, slot(V2Tree.class), clockNanos);
    }

    /** @param calls to the leader, which alone answers from its leases */
    public LeaseMachine leases(PeerCalls calls, PeerBook book) {
        return new LeaseMachine(proposals, workers, AnswerBudget.ofHeap(), slot(Leases.class), host, calls, book, config);
    }

    public AuthMachine auth() {
        return new AuthMachine(new AuthMachine.Services(proposals, slot(Gate.class), slot(Auth.class), host::nowNanos, host::runBlocking), config);
    }

    public Mvcc keys(NodeControl control) {
        return new Mvcc(proposals, workers, AnswerBudget.ofHeap(), slot(KeyValues.class), control, config);
    }
}
