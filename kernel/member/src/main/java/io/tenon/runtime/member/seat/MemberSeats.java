package io.tenon.runtime.member.seat;

import io.tenon.api.config.NodeConfig.Timing;
import io.tenon.runtime.member.Node;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.consensus.CurrentConsensus;
import io.tenon.runtime.member.consensus.ElectionOptions;
import io.tenon.runtime.member.leader.LeadershipHandover;
import io.tenon.runtime.member.loop.WaitStrategy;
import io.tenon.runtime.member.peer.Transports;
import io.tenon.spi.consensus.ConsensusProvider;
import io.tenon.spi.election.ElectionOption;
import io.tenon.spi.log.LogStore;
import io.tenon.spi.state.EventPort;
import io.tenon.spi.state.StateMachine;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.spi.transport.PeerTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The seats of a running member. */
public record MemberSeats(EngineSeat engine, MachineSeat machines, Seat<EventPort> events, List<Seat<?>> others, LeadershipHandover leadership) {
    /** The contracts of a member's parts, in the order of their seats: state machines read the engine, and consensus hands them entries. */
    public static final List<Class<?>> CONTRACTS = List.of(StorageEngine.class, StateMachine.class, EventPort.class, ElectionOption.class,
            PeerTransport.class, LogStore.class, ConsensusProvider.class);

    /**
     * What the seats need from outside the member.
     *
     * @param onEngineLeaving ends other uses of an engine before it leaves
     */
    public record Host(DeployedProviders deployed, ElectionOptions options, Transports transports, WaitStrategy waits,
            Consumer<StorageEngine> onEngineLeaving) {
    }

    public static MemberSeats of(Node node, NodeParts parts, Timing timing, Host host) {
        ApplyLoopCalls applyLoop = new ApplyLoopCalls(parts, host.waits);
        var leadership = new LeadershipHandover(parts, host.transports, timing, host.waits);
        var engine = new EngineSeat(node, parts, applyLoop, host.onEngineLeaving);
        var machines = new MachineSeat(parts, applyLoop, host.deployed);
        ConsensusSeat consensus = new ConsensusSeat(node, applyLoop, leadership, timing, host);
        return new MemberSeats(engine, machines, eventSeat(parts, host.deployed), List.of(electionSeat(parts.consensus(), host.options),
                new TransportSeat(parts, leadership, timing, host), consensus.ofLog(), consensus), leadership);
    }

    /** Consensus follows the union of the rules of all options. They are read when a bundle starts, because it may be gone when its option arrives. */
    private static Seat<ElectionOption> electionSeat(CurrentConsensus consensus, ElectionOptions options) {
        Runnable follow = () -> consensus.get().ifPresent(now -> now.changeRules(options.rules()));
        return Seat.of(ElectionOption.class, arrived -> follow.run(), left -> {
            options.remove(left);
            follow.run();
        });
    }

    /** @param services seats of the services for clients, which the bundles of state machines provide */
    public List<Seat<?>> with(List<Seat<?>> services) {
        List<Seat<?>> all = new ArrayList<>(List.of(engine, machines, events));
        all.addAll(services);
        all.addAll(others);
        return all;
    }

    /** The seat of the port that reports changes to watchers. Changes that they miss while it is empty are read from the history later. */
    private static Seat<EventPort> eventSeat(NodeParts parts, DeployedProviders deployed) {
        return new Seat<>(EventPort.class) {
            @Override
            public void arrive(EventPort port) {
                parts.machines().events(Optional.of(port));
                // It learns the newest revision at once, and not at the next change.
                parts.applyLoop().mustRun(parts.applyLoop()::invalidate);
            }

            @Override
            public void settle() {
                deployed.first(EventPort.class).ifPresent(this::arrive);
            }

            @Override
            public void leave(EventPort port) {
                parts.machines().events(Optional.empty());
            }
        };
    }
}
