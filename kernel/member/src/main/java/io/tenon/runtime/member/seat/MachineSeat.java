package io.tenon.runtime.member.seat;

import io.tenon.api.consensus.LogMark;
import io.tenon.api.status.Lack;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.apply.StateMachines;
import io.tenon.spi.state.Handover;
import io.tenon.spi.state.StateMachine;
import io.tenon.spi.storage.EngineView;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The seat of the state machines. The apply loop is paused while a required one is missing, so the state does not change meanwhile. A machine
 * takes over the state of its predecessor, or reads the engine's rows again.
 */
public final class MachineSeat extends Seat<StateMachine> {
    private static final Logger LOG = LoggerFactory.getLogger(MachineSeat.class);

    private final NodeParts parts;
    private final ApplyLoopCalls applyLoop;
    private final DeployedProviders deployed;
    private final PendingHandovers parked = new PendingHandovers();
    /** Machines that could not take over or restore. They may be half changed, and are not tried again. */
    private final Set<StateMachine> failed = Collections.newSetFromMap(new IdentityHashMap<>());

    MachineSeat(NodeParts parts, ApplyLoopCalls applyLoop, DeployedProviders deployed) {
        super(StateMachine.class);
        this.parts = parts;
        this.applyLoop = applyLoop;
        this.deployed = deployed;
    }

    /** Thread-safe. */
    public boolean isInUse(StateMachine machine) {
        return parts.machines().inPlace().contains(machine);
    }

    @Override
    public void arrive(StateMachine machine) {
        settle();
    }

    /** Starts every machine that can start, in the order in which they are restored. */
    @Override
    public void settle() {
        for (StateMachine machine : deployed.all(StateMachine.class).stream().sorted(Comparator.comparingInt(StateMachine::order)).toList()) {
            if (!isInUse(machine) && !failed.contains(machine) && canBegin(machine)) {
                begin(machine);
            }
        }
    }

    /** To restore from rows, a machine needs the engine and all earlier machines: it registers data with them (keys with leases). */
    private boolean canBegin(StateMachine machine) {
        return applyLoop.hasEngine() && parts.machines().hasAllBefore(machine);
    }

    private void begin(StateMachine machine) {
        boolean taken = takeOver(machine, parked.take(machine.id(), parts.applyLoop().applied()));
        applyLoop.run(() -> {
            parts.machines().add(machine);
            if (parts.machines().complete()) {
                parts.applyLoop().pause(false);
                parts.applyLoop().tellLeadership();
                parts.applyLoop().invalidate();
            }
            parts.snapshots().proceed();
        });
        LOG.info("state machine started machine={} taken-over={}", machine.id(), taken);
    }

    /** If a version cannot take over its predecessor's state, that state is kept for another version. */
    private boolean takeOver(StateMachine machine, Optional<Handover> handover) {
        try {
            boolean taken = handover.isPresent() && machine.takeOver(handover.get(), parts.machines());
            if (!taken) {
                restore(machine);
            }
            return taken;
        } catch (RuntimeException | Error broken) {
            failed.add(machine);
            handover.ifPresent(given -> parked.park(machine.id(), machine.order(), given, parts.applyLoop().applied()));
            throw broken;
        }
    }

    /**
     * Later machines registered data with this one (keys with leases), so they are restored again. This runs on the apply loop, because they
     * are in use.
     */
    private void restore(StateMachine machine) {
        parked.dropBehind(machine.order());
        applyLoop.saveAll();
        applyLoop.runLong(() -> {
            try (EngineView view = parts.storage().openView()) {
                machine.restore(view, parts.machines());
                for (StateMachine later : parts.machines().inOrder()) {
                    if (later.order() > machine.order()) {
                        later.restore(view, parts.machines());
                    }
                }
            }
        });
    }

    /** Pauses the apply loop and keeps the machine's state for its successor. */
    @Override
    public void leave(StateMachine machine) {
        failed.remove(machine);
        boolean[] hasDerivedRows = {false};
        applyLoop.runAtRest(() -> {
            if (!parts.machines().inOrder().contains(machine)) {
                return;
            }
            parts.applyLoop().pause(true);
            parts.machines().remove(machine);
            hasDerivedRows[0] = parts.storage().holdsDerivedRows() && parts.storage().attached();
            machine.handOver().ifPresent(handover -> parked.park(machine.id(), machine.order(), handover, parts.applyLoop().applied()));
        });
        // Derived rows are computed by classes of the bundle that leaves.
        if (hasDerivedRows[0]) {
            applyLoop.saveAll();
        }
        LOG.info("state machine stopped machine={} handed-over={}", machine.id(), parked.has(machine.id()));
    }

    @Override
    public List<Lack> lacks() {
        List<String> inUse = parts.machines().inPlace().stream().map(StateMachine::id).toList();
        return StateMachines.REQUIRED.stream().filter(id -> !inUse.contains(id))
                .map(id -> new Lack("state machine " + id, "the apply loop", "its bundle is not deployed, or being replaced")).toList();
    }

    /**
     * State between two versions of a bundle, by machine, with its position in the log. It is only valid there: if a snapshot has replaced the
     * rest of the state meanwhile, the successor reads the rows instead.
     */
    static final class PendingHandovers {
        private final Map<String, Parked> parked = new HashMap<>();

        private record Parked(int order, Handover handover, LogMark at) {
        }

        synchronized void park(String machine, int order, Handover handover, LogMark at) {
            parked.put(machine, new Parked(order, handover, at));
        }

        /** A machine of this order reads the rows, which loses the data that later machines registered with it: they must read their rows as well. */
        synchronized void dropBehind(int order) {
            parked.values().removeIf(state -> state.order > order);
        }

        synchronized boolean has(String machine) {
            return parked.containsKey(machine);
        }

        /** Removes and returns a state; empty if there is none for this position. */
        synchronized Optional<Handover> take(String machine, LogMark at) {
            return Optional.ofNullable(parked.remove(machine)).filter(state -> state.at.equals(at)).map(Parked::handover);
        }
    }
}
