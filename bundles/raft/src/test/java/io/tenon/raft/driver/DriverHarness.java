package io.tenon.raft.driver;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.ConsensusStatus.Role;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.api.consensus.Proposal;
import io.tenon.api.consensus.ReadIndexReply;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.consensus.Stall;
import io.tenon.spi.consensus.CommitSink;
import io.tenon.spi.consensus.ConsensusStart;
import io.tenon.spi.consensus.MessageSink;
import io.tenon.testkit.ManualLoopHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;

/** A driver on a bench: its loop is stepped by hand, its disk, apply loop and peers are the test's. */
final class DriverHarness implements CommitSink, MessageSink {
    static final long SELF = 1;
    static final ConfState THREE = ConfState.ofVoters(List.of(SELF, 2L, 3L));
    private static final Duration TICK = Duration.ofMillis(100);

    final ManualLoopHost loops = new ManualLoopHost();
    final ManualLog log = new ManualLog();
    final List<Entry> committed = new ArrayList<>();
    final List<Snapshot> snapshots = new ArrayList<>();
    final List<ConsensusStatus> statuses = new ArrayList<>();
    final List<Message> sent = new ArrayList<>();
    boolean sinkFull;
    int offers;
    /** The stall that the apply side reports. */
    Optional<Stall> stall = Optional.empty();
    long maxBacklogBytes = Long.MAX_VALUE;
    Forwarding forwarding = Forwarding.WITHOUT_TERM;

    RaftDriver start(ConfState confState, LogMark applied) {
        return start(SELF, confState, applied, new Random(7));
    }

    RaftDriver start(long id, ConfState confState, LogMark applied, Random random) {
        HardState state = log.durableState;
        var recovered = new HardState(state.term(), state.vote(), Math.max(state.commit(), applied.index()));
        return new RaftDriver(new ConsensusStart(id, recovered, confState, applied, log, loops, this, this, TICK.toMillis(), 10, Set.of(), random));
    }

    RaftDriver startAlone() {
        return start(ConfState.ofVoters(List.of(SELF)), LogMark.ZERO);
    }

    /** A member that leads, with its first entry committed. */
    RaftDriver startLeading() {
        RaftDriver driver = startAlone();
        settle();
        return driver;
    }

    /** A leader of three members; the test plays the others. */
    RaftDriver lead() {
        RaftDriver driver = start(THREE, LogMark.ZERO);
        steps();
        while (driver.status().role() != Role.CANDIDATE) {
            tick();
        }
        settle();
        driver.receive(Message.of(MessageType.VOTE_RESPONSE, SELF, 2, driver.status().term()));
        settle();
        assertTrue(driver.status().isLeader());
        return driver;
    }

    /** Messages of this type that were sent since the last call. */
    List<Message> sent(MessageType type) {
        List<Message> found = sent.stream().filter(message -> message.type() == type).toList();
        sent.removeAll(found);
        return found;
    }

    static Message accepted(long from, long term, long index) {
        return new Message(MessageType.APPEND_RESPONSE, SELF, from, term, 0, index, List.of(), 0, Snapshot.EMPTY, false, 0,
                ByteString.EMPTY);
    }

    int step() {
        return loops.step();
    }

    void steps() {
        loops.stepUntilIdle();
    }

    /** Steps until nothing moves, with a disk that works. */
    void settle() {
        do {
            log.syncAll();
            steps();
        } while (!log.waiting.isEmpty());
    }

    void tick() {
        loops.advance(TICK);
        steps();
    }

    long wakeAtNanos() {
        return loops.wakeAtNanos() - loops.nowNanos();
    }

    List<String> committedText() {
        return committed.stream().filter(entry -> !entry.data().isEmpty()).map(entry -> entry.data().toStringUtf8()).toList();
    }

    @Override
    public boolean committed(List<Entry> entries) {
        offers++;
        if (sinkFull) {
            return false;
        }
        committed.addAll(entries);
        return true;
    }

    @Override
    public void snapshot(Snapshot snapshot) {
        snapshots.add(snapshot);
    }

    @Override
    public void statusChanged(ConsensusStatus status) {
        statuses.add(status);
    }

    @Override
    public Optional<Stall> stall() {
        return stall;
    }

    @Override
    public long maxBacklogBytes() {
        return maxBacklogBytes;
    }

    @Override
    public void send(List<Message> messages) {
        sent.addAll(messages);
    }

    @Override
    public Forwarding forwardingTo(long leader) {
        return forwarding;
    }

    /** A proposal that remembers its outcome. */
    static final class RecordedProposal implements Proposal {
        final List<LogMark> accepted = new ArrayList<>();
        final List<DropReason> dropped = new ArrayList<>();
        final List<Long> forwardedTerms = new ArrayList<>();
        private final EntryType type;
        private final ByteString data;
        OptionalLong onlyInTerm = OptionalLong.empty();
        boolean abandoned;
        boolean urgent;
        Runnable onGathered = () -> { };
        Runnable onAccepted = () -> { };

        RecordedProposal(String text) {
            this(EntryType.NORMAL, ByteString.copyFromUtf8(text));
        }

        RecordedProposal(EntryType type, ByteString data) {
            this.type = type;
            this.data = data;
        }

        @Override
        public EntryType type() {
            return type;
        }

        @Override
        public ByteString data() {
            return data;
        }

        @Override
        public boolean isUrgent() {
            return urgent || Proposal.super.isUrgent();
        }

        @Override
        public boolean isAbandoned() {
            onGathered.run();
            return abandoned;
        }

        @Override
        public OptionalLong onlyInTerm() {
            return onlyInTerm;
        }

        @Override
        public void accepted(LogMark mark) {
            onAccepted.run();
            accepted.add(mark);
        }

        @Override
        public void forwarded(long term) {
            forwardedTerms.add(term);
        }

        @Override
        public void dropped(DropReason reason) {
            dropped.add(reason);
        }
    }

    /** A read request that remembers its answer. */
    static final class RecordedRead implements ReadIndexReply {
        final List<Long> confirmed = new ArrayList<>();
        int failures;

        @Override
        public void confirmed(long index) {
            confirmed.add(index);
        }

        @Override
        public void failed() {
            failures++;
        }
    }
}
