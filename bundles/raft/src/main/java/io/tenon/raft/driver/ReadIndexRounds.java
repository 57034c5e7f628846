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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Batches linearizable reads: all that wait together are one ReadIndex request to the core. Owned by the raft loop. */
final class ReadIndexRounds {
    /** Rounds that may wait for their answer: each costs the leader a heartbeat to every member. With two, one is always under way. */
    static final int MOST_ROUNDS = 2;
    /**
     * After this many ticks without an answer, a request to another member is sent again with the same context: the request or its answer may be lost,
     * for example when a transport is replaced. A leader that gets both answers once.
     */
    private static final int REPEAT_TICKS = 2;
    private static final int ID_BITS = 48;

    private record Round(List<ReadIndexReply> replies, long startedTick, long term, long leader) {
    }

    private final RaftCore core;
    private final long self;
    private final int patienceTicks;
    /** Oldest first; the key is the request's context. */
    private final Map<ByteString, Round> rounds = new LinkedHashMap<>();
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
        ByteString context = ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(0, nextId++));
        if (core.step(new Input.ReadIndex(context)) == StepResult.TAKEN) {
            ConsensusStatus now = core.status();
            rounds.put(context, new Round(replies, tick, now.term(), now.leader()));
        } else {
            replies.forEach(ReadIndexReply::failed);
        }
    }

    void answered(ReadState state) {
        Round round = rounds.remove(state.context());
        if (round != null) {
            for (ReadIndexReply reply : round.replies()) {
                reply.confirmed(state.index());
            }
        }
    }

    void tick() {
        tick++;
        for (Iterator<Map.Entry<ByteString, Round>> each = rounds.entrySet().iterator(); each.hasNext(); ) {
            Map.Entry<ByteString, Round> entry = each.next();
            Round round = entry.getValue();
            long age = tick - round.startedTick();
            if (age >= patienceTicks) {
                each.remove();
                round.replies().forEach(ReadIndexReply::failed);
            } else if (round.leader() != self && age % REPEAT_TICKS == 0) {
                core.step(new Input.ReadIndex(entry.getKey()));
            }
        }
    }

    /** A transport may have lost messages to this member. */
    void unreachable(long peer) {
        if (rounds.values().stream().anyMatch(round -> round.leader() == peer)) {
            unreachableLeader = peer;
        }
    }

    /** Repeats lost requests as soon as their leader is heard again, at most once in a tick: all later reads wait behind them. */
    void heard(long peer) {
        if (peer == unreachableLeader && repeatedTick != tick) {
            unreachableLeader = 0;
            repeatedTick = tick;
            rounds.forEach((context, round) -> {
                if (round.leader() == peer) {
                    core.step(new Input.ReadIndex(context));
                }
            });
        }
    }

    /** Fails the rounds of another term or leader: they will get no answer. */
    void follow(ConsensusStatus now) {
        for (Iterator<Round> each = rounds.values().iterator(); each.hasNext(); ) {
            Round round = each.next();
            if (round.term() != now.term() || round.leader() != now.leader()) {
                each.remove();
                round.replies().forEach(ReadIndexReply::failed);
            }
        }
    }

    void failAll() {
        rounds.values().forEach(round -> round.replies().forEach(ReadIndexReply::failed));
        rounds.clear();
    }
}
