package io.tenon.raft.core;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.api.consensus.Snapshot;
import io.tenon.spi.election.ElectionRule;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * The members that are left when the process of a leader ends, and their messages. One seed decides which member led, when the others
 * heard it last, whose log is behind, and all timeouts; ticks of different members fall between each other.
 */
final class LeaderlessVoters {
    static final int ELECTION_TICKS = 10;
    /** Steps of time in a tick. */
    static final int STEPS = 20;
    /** Many election timeouts: some schedules allow no leader. */
    private static final int MOST_TICKS = 200;
    private static final int MOST_MISSED_HEARTBEATS = 3;
    private static final LogMark COMMITTED = new LogMark(1, 9);
    private static final CoreOptions.Limits LIMITS = new CoreOptions.Limits(Long.MAX_VALUE, 100, 0, Long.MAX_VALUE, 1_000, Long.MAX_VALUE, 0);

    private final Random random;
    private final Settings settings;
    private final List<Survivor> survivors = new ArrayList<>();
    private final PriorityQueue<Flight> network = new PriorityQueue<>();
    /** By sender and recipient. */
    private final int[][] delays;
    private long sent;
    private int now;
    /** In most steps of time no member gets an input, so none can have become the leader. */
    private boolean hasChanged = true;

    /**
     * The kind of cluster.
     *
     * @param mostDelay steps that a message takes, at most; each connection has a delay of its own
     * @param goMembers whether some members know nothing of early campaigns
     * @param cutOff    whether one of the members that are left cannot be reached, or reaches no other
     */
    record Settings(int voters, int learners, Set<ElectionRule> rules, int mostDelay, boolean goMembers, boolean cutOff) {
    }

    /** Whether members learn that the leader's process has ended. */
    enum Report { NONE, AT_ONCE }

    private record Survivor(long id, RaftCore core, int phase, boolean deaf, boolean mute) {
    }

    private record Flight(int at, long number, Message message) implements Comparable<Flight> {

        @Override
        public int compareTo(Flight other) {
            return at != other.at ? Integer.compare(at, other.at) : Long.compare(number, other.number);
        }
    }

    LeaderlessVoters(long seed, Settings settings, Report report) {
        random = new Random(seed);
        this.settings = settings;
        int members = settings.voters + settings.learners;
        delays = new int[members + 1][members + 1];
        for (int[] from : delays) {
            for (int to = 0; to <= members; to++) {
                from[to] = random.nextInt(settings.mostDelay + 1);
            }
        }
        long leader = 1L + random.nextInt(settings.voters);
        long cutOff = settings.cutOff ? 1L + random.nextInt(settings.voters) : 0;
        int direction = random.nextInt(3);
        for (long id = 1; id <= members; id++) {
            if (id == leader) {
                continue;
            }
            RaftCore core = follower(id, leader);
            survivors.add(new Survivor(id, core, random.nextInt(STEPS), id == cutOff && direction != 0, id == cutOff && direction != 1));
            boolean knows = !settings.goMembers || random.nextBoolean();
            if (report == Report.AT_ONCE && knows) {
                core.step(new Input.ReportUnreachable(leader));
            }
        }
    }

    private RaftCore follower(long id, long leader) {
        var last = new Entry(1, COMMITTED.index() + 1, EntryType.NORMAL, ByteString.EMPTY);
        List<Entry> uncommitted = random.nextBoolean() ? List.of() : List.of(last);
        var members = new ConfState(LongStream.rangeClosed(1, settings.voters).boxed().toList(),
                LongStream.rangeClosed(settings.voters + 1L, settings.voters + settings.learners).boxed().toList(), List.of(), List.of(), false);
        var core = new RaftCore(new CoreOptions(id, ELECTION_TICKS, 1, random.nextLong(), LIMITS, Set.of()),
                new InitialState(new HardState(1, 0, COMMITTED.index()), members, COMMITTED.index(), COMMITTED.index() + 1, COMMITTED, uncommitted,
                        Snapshot.EMPTY, settings.rules));
        core.step(new Input.Receive(Message.of(MessageType.HEARTBEAT, id, leader, 1)));
        for (int missed = random.nextInt(MOST_MISSED_HEARTBEATS + 1); missed > 0; missed--) {
            core.step(new Input.Tick());
        }
        core.take();
        return core;
    }

    /** Runs until there is a leader; the steps of time until then. */
    int stepsUntilLeader() {
        while (now < MOST_TICKS * STEPS) {
            for (Survivor survivor : survivors) {
                if (now % STEPS == survivor.phase) {
                    survivor.core.step(new Input.Tick());
                    carryOut(survivor);
                    deliver();
                }
            }
            deliver();
            if (hasChanged && survivors.stream().anyMatch(survivor -> survivor.core.status().isLeader())) {
                return now;
            }
            hasChanged = false;
            now++;
        }
        return now;
    }

    private void deliver() {
        while (!network.isEmpty() && network.peek().at <= now) {
            Message message = network.remove().message;
            for (Survivor survivor : survivors) {
                if (survivor.id == message.to() && !survivor.deaf) {
                    survivor.core.step(new Input.Receive(message));
                    carryOut(survivor);
                }
            }
        }
    }

    /** Everything is durable at once. */
    private void carryOut(Survivor survivor) {
        hasChanged = true;
        while (survivor.core.hasOutput()) {
            Outbox outbox = survivor.core.take();
            outbox.messages().forEach(message -> send(survivor, message));
            for (Message message : outbox.whenDurable()) {
                if (message.to() == message.from()) {
                    survivor.core.step(new Input.Receive(message));
                } else {
                    send(survivor, message);
                }
            }
            outbox.durable().ifPresent(survivor.core::step);
        }
    }

    private void send(Survivor from, Message message) {
        if (!from.mute) {
            network.add(new Flight(now + delays[(int) message.from()][(int) message.to()], sent++, message));
        }
    }
}
