package io.tenon.simulator.member;

import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.Proposal;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.consensus.Stall;
import io.tenon.api.loop.Loop;
import io.tenon.api.loop.LoopHandle;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.loop.LoopRole;
import io.tenon.simulator.check.ObservedCluster;
import io.tenon.spi.consensus.CommitSink;
import io.tenon.spi.consensus.ConsensusProvider;
import io.tenon.spi.consensus.ConsensusStart;
import io.tenon.spi.consensus.MessageSink;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The real consensus; a witness sees its messages, and its state after every step. */
final class ObservedConsensus implements ConsensusProvider {
    private final ConsensusProvider provider;
    private final ObservedCluster cluster;

    ObservedConsensus(ConsensusProvider provider, ObservedCluster cluster) {
        this.provider = provider;
        this.cluster = cluster;
    }

    @Override
    public Consensus start(ConsensusStart start) {
        HardState state = start.hardState();
        Step step = new Step(start.id(), cluster, new ConsensusStatus(start.id(), ConsensusStatus.Role.FOLLOWER, 0, state.term(), state.commit(), 0, false,
                start.rules(), 0));
        cluster.tell(each -> each.resumed(start.id(), start.applied().index(), start.confState()));
        Consensus consensus = provider.start(new ConsensusStart(start.id(), start.hardState(), start.confState(), start.applied(), start.log(),
                new Loops(start.loops(), step), new Messages(start, cluster), new Commits(start, step, cluster), start.heartbeatMillis(),
                start.electionTicks(), start.rules(), start.random()));
        step.begun(consensus::status);
        return observed(consensus, step);
    }

    /** The events of one step of the raft loop, passed on after the step: only then are its role and term known. */
    private static final class Step {
        private final long member;
        private final ObservedCluster cluster;
        private final List<List<Entry>> committed = new ArrayList<>();
        /** Configuration changes that are not applied yet. */
        private final ArrayDeque<Long> changes = new ArrayDeque<>();
        private Optional<Supplier<ConsensusStatus>> source = Optional.empty();
        private ConsensusStatus last;

        Step(long member, ObservedCluster cluster, ConsensusStatus first) {
            this.member = member;
            this.cluster = cluster;
            last = first;
        }

        void begun(Supplier<ConsensusStatus> status) {
            source = Optional.of(status);
            over();
        }

        void commits(List<Entry> entries) {
            committed.add(entries);
            entries.stream().filter(entry -> entry.type() != EntryType.NORMAL).forEach(entry -> changes.add(entry.index()));
        }

        /** The apply loop takes changes in order, so this is the outcome of the oldest. */
        void configured(ConfState configuration) {
            long index = changes.remove();
            cluster.tell(each -> each.configured(member, index, configuration));
        }

        void restored(Snapshot snapshot) {
            changes.removeIf(index -> index <= snapshot.index());
            cluster.tell(each -> each.restored(member, snapshot));
            cluster.tell(each -> each.resumed(member, snapshot.index(), snapshot.confState()));
        }

        void over() {
            source.ifPresent(status -> changed(status.get()));
            committed.forEach(entries -> cluster.tell(each -> each.committed(member, entries)));
            committed.clear();
        }

        private void changed(ConsensusStatus now) {
            if (!now.equals(last)) {
                ConsensusStatus before = last;
                last = now;
                cluster.tell(each -> each.statusChanged(member, before, now));
            }
        }
    }

    private record Loops(LoopHost loops, Step step) implements LoopHost {

        @Override
        public LoopHandle attach(LoopRole role, String name, Loop loop) {
            return loops.attach(role, name, new Loop() {
                @Override
                public int step(long nowNanos) {
                    int work = loop.step(nowNanos);
                    step.over();
                    return work;
                }

                @Override
                public long wakeAtNanos() {
                    return loop.wakeAtNanos();
                }
            });
        }

        @Override
        public long nowNanos() {
            return loops.nowNanos();
        }

        @Override
        public void runBlocking(String name, Runnable work) {
            loops.runBlocking(name, work);
        }
    }

    private record Messages(ConsensusStart start, ObservedCluster cluster) implements MessageSink {

        @Override
        public void send(List<Message> messages) {
            messages.forEach(message -> cluster.tell(each -> each.sent(start.id(), message)));
            start.peers().send(messages);
        }

        @Override
        public Forwarding forwardingTo(long leader) {
            return start.peers().forwardingTo(leader);
        }
    }

    private record Commits(ConsensusStart start, Step step, ObservedCluster cluster) implements CommitSink {

        @Override
        public boolean committed(List<Entry> entries) {
            if (!start.sink().committed(entries)) {
                return false;
            }
            step.commits(entries);
            return true;
        }

        @Override
        public void snapshot(Snapshot snapshot) {
            step.restored(snapshot);
            start.sink().snapshot(snapshot);
        }

        @Override
        public void statusChanged(ConsensusStatus now) {
            start.sink().statusChanged(now);
        }

        @Override
        public Optional<Stall> stall() {
            return start.sink().stall();
        }
    }

    @SuppressWarnings("unchecked") // The type of the method's argument.
    private static Consensus observed(Consensus consensus, Step step) {
        return Interception.of(Consensus.class, consensus, (method, arguments, target) -> {
            if (method.equals("applyConfChange")) {
                Consumer<ConfState> applied = (Consumer<ConfState>) arguments[1];
                arguments[1] = (Consumer<ConfState>) configuration -> {
                    step.configured(configuration);
                    applied.accept(configuration);
                };
            }
            if (method.equals("propose")) {
                arguments[0] = observed((Proposal) arguments[0], step);
            }
            return target.call();
        });
    }

    private static Proposal observed(Proposal proposal, Step step) {
        return Interception.of(Proposal.class, proposal, (method, _, target) -> {
            if (method.equals("accepted") || method.equals("forwarded")) {
                step.cluster.tell(each -> each.proposed(step.member, proposal.type(), proposal.data()));
            }
            return target.call();
        });
    }
}
