package io.tenon.runtime.member.seat;

import io.tenon.api.config.NodeConfig.Timing;
import io.tenon.runtime.member.Node;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.consensus.CurrentConsensus;
import io.tenon.runtime.member.consensus.ElectionOptions;
import io.tenon.runtime.member.leader.KnownLeader;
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
public final class MemberSeats {
    /** The contracts of a member's parts, in the order of their seats: state machines read the engine, and consensus hands them entries. */
    public static final List<Class<?>> CONTRACTS = List.of(StorageEngine.class, StateMachine.class, EventPort.class, ElectionOption.class,
            PeerTransport.class, LogStore.class, ConsensusProvider.class);

    private final EngineSeat engine;
    private final MachineSeat machines;
    private final EventSeat events;
    private final List<Seat<?>> others;
    private final LeadershipHandover leadership;

    /**
     * What the seats need from outside the member.
     *
     * @param onEngineLeaving ends other uses of an engine before it leaves
     */
    public record Host(DeployedProviders deployed, ElectionOptions options, Transports transports, WaitStrategy waits,
            Consumer<StorageEngine> onEngineLeaving) {
    }

    public MemberSeats(Node node, NodeParts parts, Timing timing, Host host) {
        ApplyLoopCalls applyLoop = new ApplyLoopCalls(parts, host.waits);
        leadership = new LeadershipHandover(parts, host.transports, timing, host.waits);
        engine = new EngineSeat(node, parts, applyLoop, host.onEngineLeaving);
        machines = new MachineSeat(parts, applyLoop, host.deployed);
        ConsensusSeat consensus = new ConsensusSeat(node, parts, applyLoop, new KnownLeader(parts, leadership, timing), host);
        events = new EventSeat(parts, host.deployed);
        others = List.of(electionSeat(parts.consensus(), host.options),
                new TransportSeat(parts, leadership, timing, host), consensus.ofLog(), consensus);
    }

    /** Consensus follows the union of the rules of all options. They are read when a bundle starts, because it may be gone when its option arrives. */
    private static Seat<ElectionOption> electionSeat(CurrentConsensus consensus, ElectionOptions options) {
        Runnable follow = () -> consensus.get().ifPresent(now -> now.changeRules(options.rules()));
        return Seat.of(ElectionOption.class, arrived -> follow.run(), left -> {
            options.remove(left);
            follow.run();
        });
    }

    public EngineSeat engine() {
        return engine;
    }

    public MachineSeat machines() {
        return machines;
    }

    /** Handover of leadership by this member. */
    public LeadershipHandover leadership() {
        return leadership;
    }

    /** @param services seats of the services for clients, which the bundles of state machines provide */
    public List<Seat<?>> with(List<Seat<?>> services) {
        List<Seat<?>> all = new ArrayList<>(List.of(engine, machines, events));
        all.addAll(services);
        all.addAll(others);
        return all;
    }

    /** The seat of the port that reports changes to watchers. Changes that they miss while it is empty are read from the history later. */
    private record EventSeat(NodeParts parts, DeployedProviders deployed) implements Seat<EventPort> {

        @Override
        public Class<EventPort> contract() {
            return EventPort.class;
        }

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
    }
}
