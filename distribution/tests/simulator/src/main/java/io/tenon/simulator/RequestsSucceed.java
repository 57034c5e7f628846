package io.tenon.simulator;

import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.Entry;
import io.tenon.simulator.check.Invariant;
import io.tenon.simulator.check.Violation;
import io.tenon.simulator.member.SimulatedProcess;
import io.tenon.simulator.member.SimulationContext;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * In a run of {@link Maintenance} every request succeeds. Only a crash excuses a request: the crash of its own member, or one after which split votes
 * delay the election. Source: ADR 46.
 */
final class RequestsSucceed implements Invariant {
    /** Half of the request timeout. With slow disks, split votes can make an election last longer than this. */
    private static final long MAX_ELECTION_NANOS = 3_500_000_000L;
    /** These codes are correct answers: the lease has ended, or the revision is compacted or not reached yet. */
    private static final Set<StatusCode> ANSWERS = Set.of(StatusCode.NOT_FOUND, StatusCode.OUT_OF_RANGE);

    private final RunKind kind;
    private final SimulationContext context;
    /** The requests without an answer, oldest first. Always empty in a run with all faults. */
    private final Set<Request> open = new LinkedHashSet<>();
    private long committedTerm;
    private long highestTerm;
    /** True from a crash until a leader of a later term has committed an entry. */
    private boolean awaitsElection;
    private long crashNanos;
    /** The end of the last election that was late. */
    private long excusedUntilNanos = -1;

    /** One request of a client. */
    final class Request {
        private final SimulatedProcess process;
        private final long askedNanos = nowNanos();

        private Request(SimulatedProcess process) {
            this.process = process;
        }

        void answered() {
            if (open.remove(this)) {
                context.trace().count("request that had to succeed");
            }
        }

        void refused(String what, Refusal refusal) {
            if (ANSWERS.contains(refusal.code())) {
                answered();
            } else if (open.remove(this)) {
                if (askedNanos > excusedUntilNanos && !isElectionLate()) {
                    throw violated("%s at %.3f s, and fails at %.3f s: %s".formatted(what, askedNanos / 1e9, nowNanos() / 1e9, refusal.text()));
                }
                context.trace().count("request excused by a late election");
            }
        }
    }

    RequestsSucceed(RunKind kind, SimulationContext context) {
        this.kind = kind;
        this.context = context;
    }

    private long nowNanos() {
        return context.schedule().nowNanos();
    }

    /** False in a run in which every request has to succeed: there clients wait for every answer. */
    boolean mayFail() {
        return kind == RunKind.FAULTS;
    }

    Request begin(SimulatedProcess process) {
        Request request = new Request(process);
        if (kind != RunKind.FAULTS) {
            open.add(request);
        }
        return request;
    }

    /** The clients of a process that crashes get no answer. */
    void crashes(SimulatedProcess process) {
        open.removeIf(request -> request.process == process);
        awaitsElection = true;
        crashNanos = nowNanos();
    }

    @Override
    public void statusChanged(long member, ConsensusStatus before, ConsensusStatus now) {
        highestTerm = Math.max(highestTerm, now.term());
    }

    /** An election has ended when its winner has committed an entry. */
    @Override
    public void committed(long member, List<Entry> entries) {
        long term = entries.getLast().term();
        if (term > committedTerm) {
            excusedUntilNanos = isElectionLate() ? nowNanos() : excusedUntilNanos;
            committedTerm = term;
            awaitsElection = false;
        }
    }

    private boolean isElectionLate() {
        return awaitsElection && highestTerm > committedTerm + 1 && nowNanos() - crashNanos > MAX_ELECTION_NANOS;
    }

    boolean hasOpen(SimulatedProcess process) {
        return open.stream().anyMatch(request -> request.process == process);
    }

    /** How long the oldest open request has waited; 0 if there is none. */
    long longestWaitNanos() {
        return open.isEmpty() ? 0 : nowNanos() - open.iterator().next().askedNanos;
    }

    boolean areAllAnswered() {
        return open.isEmpty();
    }

    /** @throws Violation a request has waited for longer than this, without even a refusal */
    void requireAnswersWithin(long limitNanos) {
        if (longestWaitNanos() > limitNanos) {
            throw violated("the request of %.3f s has no answer at %.3f s".formatted((nowNanos() - longestWaitNanos()) / 1e9, nowNanos() / 1e9));
        }
    }
}
