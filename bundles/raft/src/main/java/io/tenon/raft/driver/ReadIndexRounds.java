package io.tenon.raft.driver;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.ReadIndexReply;
import io.tenon.raft.core.Input;
import io.tenon.raft.core.Outbox.ReadState;
import io.tenon.raft.core.RaftCore;
import io.tenon.raft.core.StepResult;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Batches linearizable reads: all that wait together are one ReadIndex request to the core. Owned by the raft loop. */
final class ReadIndexRounds {
    /** Rounds that may wait for their answer: each costs the leader a heartbeat to every member. With two, one is always under way. */
    static final int MOST_ROUNDS = 2;
    /**
     * After this many ticks without an answer, a request to another member is sent again: the request or its answer may be lost, for example when a
     * transport is replaced. Each attempt has a new context, because a leader of etcd may confirm a repeated one by answers to old heartbeats.
     */
    private static final int REPEAT_TICKS = 2;
    private static final int ID_BITS = 48;

    /** @param contexts of its attempts; an answer to any of them counts */
    private record Round(List<ReadIndexReply> replies, List<ByteString> contexts, long startedTick, long term, long leader) {
    }

    private final RaftCore core;
    private final long self;
    private final int patienceTicks;
    /** Oldest first. */
    private final List<Round> rounds = new ArrayList<>();
    private List<ReadIndexReply> gathered = new ArrayList<>();
    /** Contexts of different members must differ: the leader knows its rounds by them. */
    private long nextId;
    private long tick;
    /** The leader that a transport could not reach while rounds waited for it, or 0. */
    private long unreachableLeader;
    private long repeatedTick = -1;

    /** @param patienceTicks after which a round is given up: the leader it went to may be gone */
    ReadIndexRounds(RaftCore core, long memberId, long seed, int patienceTicks) {
        this.core = core;
        this.self = memberId;
        this.patienceTicks = patienceTicks;
        nextId = memberId << ID_BITS | seed >>> (Long.SIZE - ID_BITS);
    }

    /** False while as many rounds as allowed wait for their answer; they are given up in time. */
    boolean hasRoom() {
        return rounds.size() < MOST_ROUNDS;
    }

    void gather(ReadIndexReply reply) {
        gathered.add(reply);
    }

    /** Begins one round for all gathered requests. */
    void begin() {
        if (gathered.isEmpty()) {
            return;
        }
        List<ReadIndexReply> replies = gathered;
        gathered = new ArrayList<>();
        ByteString context = newContext();
        if (core.step(new Input.ReadIndex(context)) == StepResult.TAKEN) {
            ConsensusStatus now = core.status();
            rounds.add(new Round(replies, new ArrayList<>(List.of(context)), tick, now.term(), now.leader()));
        } else {
            replies.forEach(ReadIndexReply::failed);
        }
    }

    private ByteString newContext() {
        return ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(0, nextId++));
    }

    private void repeat(Round round) {
        round.contexts().add(newContext());
        core.step(new Input.ReadIndex(round.contexts().getLast()));
    }

    void answered(ReadState state) {
        for (int place = 0; place < rounds.size(); place++) {
            if (rounds.get(place).contexts().contains(state.context())) {
                rounds.remove(place).replies().forEach(reply -> reply.confirmed(state.index()));
                return;
            }
        }
    }

    void tick() {
        tick++;
        for (Iterator<Round> each = rounds.iterator(); each.hasNext(); ) {
            Round round = each.next();
            long age = tick - round.startedTick();
            if (age >= patienceTicks) {
                each.remove();
                round.replies().forEach(ReadIndexReply::failed);
            } else if (round.leader() != self && age % REPEAT_TICKS == 0) {
                repeat(round);
            }
        }
    }

    /** A transport may have lost messages to this member. */
    void unreachable(long peer) {
        if (rounds.stream().anyMatch(round -> round.leader() == peer)) {
            unreachableLeader = peer;
        }
    }

    /** Repeats lost requests as soon as their leader is heard again, at most once in a tick: all later reads wait behind them. */
    void heard(long peer) {
        if (peer == unreachableLeader && repeatedTick != tick) {
            unreachableLeader = 0;
            repeatedTick = tick;
            rounds.stream().filter(round -> round.leader() == peer).forEach(this::repeat);
        }
    }

    /** Fails the rounds of another term or leader: they will get no answer. */
    void follow(ConsensusStatus now) {
        for (Iterator<Round> each = rounds.iterator(); each.hasNext(); ) {
            Round round = each.next();
            if (round.term() != now.term() || round.leader() != now.leader()) {
                each.remove();
                round.replies().forEach(ReadIndexReply::failed);
            }
        }
    }

    void failAll() {
        rounds.forEach(round -> round.replies().forEach(ReadIndexReply::failed));
        rounds.clear();
    }
}
