package io.tenon.simulator;

import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.simulator.check.KeyspaceHistory;
import io.tenon.simulator.check.LeasesNotRevokedEarly;
import io.tenon.simulator.check.LinearizableOperations;
import io.tenon.simulator.check.NoAttemptAfterTheCall;
import io.tenon.simulator.check.Violation;
import io.tenon.simulator.member.SimulatedMember;
import io.tenon.simulator.member.SimulatedMembers;
import io.tenon.simulator.member.SimulatedProcess;
import io.tenon.simulator.member.SimulationContext;
import io.tenon.simulator.world.EventSchedule;
import io.tenon.simulator.world.EventTrace;
import io.tenon.simulator.world.RandomStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** All clients of the cluster. */
public final class SimulatedClients {
    private static final double LEADER_SHARE = 0.25;

    private final SimulationContext context;
    private final SimulatedMembers members;
    private final Rules rules;
    private final FirstViolation firstViolation = new FirstViolation();
    private final List<SimulatedWatcher> watchers = new ArrayList<>();
    private boolean stopped;
    private long answers;

    /** The invariants that check answers. */
    record Rules(KeyspaceHistory history, LinearizableOperations operations, LeasesNotRevokedEarly leases, RequestsSucceed requests,
                 NoAttemptAfterTheCall attempts) {
    }

    SimulatedClients(SimulationContext context, SimulatedMembers members, Rules rules) {
        this.context = context;
        this.members = members;
        this.rules = rules;
    }

    /** Starts the clients. */
    public void begin(Workload work, RandomStream random) {
        for (int number = 1; number <= work.clients(); number++) {
            new SimulatedClient(number, this, work, random.split()).begin();
        }
        for (int number = 1; number <= work.watchers(); number++) {
            SimulatedWatcher watcher = new SimulatedWatcher(number, this, work, random.split());
            watchers.add(watcher);
            watcher.begin();
        }
    }

    /** Stops new operations; watchers continue. */
    public void stop() {
        stopped = true;
    }

    boolean haveStopped() {
        return stopped;
    }

    public FirstViolation verdict() {
        return firstViolation;
    }

    /** How many operations were answered. */
    public long answers() {
        return answers;
    }

    void answered(String kind) {
        answers++;
        context.trace().count("answered client " + kind);
    }

    public List<SimulatedWatcher> watchers() {
        return watchers;
    }

    LinearizableOperations operations() {
        return rules.operations();
    }

    LeasesNotRevokedEarly leases() {
        return rules.leases();
    }

    RequestsSucceed requests() {
        return rules.requests();
    }

    NoAttemptAfterTheCall attempts() {
        return rules.attempts();
    }

    KeyspaceHistory history() {
        return rules.history();
    }

    EventSchedule schedule() {
        return context.schedule();
    }

    EventTrace trace() {
        return context.trace();
    }

    /** Any process, or the leader, which alone renews leases. */
    Optional<SimulatedProcess> someProcess(RandomStream random) {
        if (random.happens(LEADER_SHARE)) {
            return members.leader().flatMap(SimulatedMember::process);
        }
        List<SimulatedProcess> up = members.up().stream().map(SimulatedMember::process).flatMap(Optional::stream).toList();
        return up.isEmpty() ? Optional.empty() : Optional.of(random.of(up));
    }

    /** True if it leads, and no member leads a later term: a deposed leader that does not know it yet promises nothing. */
    boolean leads(SimulatedProcess process) {
        return process.status().filter(ConsensusStatus::isLeader).isPresent() && members.leader().flatMap(SimulatedMember::process)
                .filter(leader -> leader == process).isPresent();
    }

    /** Keeps the first violation found within a call from a node; it must not be thrown through the node. */
    static final class FirstViolation {
        private Optional<Violation> first = Optional.empty();

        /** Runs a check. */
        public void check(Runnable check) {
            try {
                check.run();
            } catch (Violation violation) {
                first = Optional.of(first.orElse(violation));
            }
        }

        /** @throws Violation one was found */
        public void require() {
            first.ifPresent(violation -> {
                throw violation;
            });
        }
    }
}
