package io.tenon.raft.core;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.api.consensus.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The work that follows from all inputs since the last outbox.
 *
 * <p>{@code snapshot}, {@code entries} and {@code hardState} go to the log as one ordered step, after those of earlier outboxes. When they,
 * and all before them, are durable: send {@code whenDurable} (those to this member itself come back as {@link Input.Receive}), then step
 * {@code durable}. {@code messages} may leave at once.
 *
 * @param entries   to append; the first one's index may lie in the log already, then it and all after it are replaced
 * @param committed to apply, in order and without a gap
 * @param durable   what to step when the store is done; absent if there is nothing to step
 * @param mustSync  something in here must be durable before messages that depend on it may leave
 */
public record Outbox(Optional<SoftState> softState, Optional<HardState> hardState, List<ReadState> readStates, List<Entry> entries,
                     Optional<Snapshot> snapshot, List<Entry> committed, List<Message> messages, List<Message> whenDurable,
                     Optional<Input.Durable> durable, boolean mustSync, List<Load> loads, List<TraceEvent> trace) {

    /** The leader and this member's role at this moment; not to be stored. */
    public record SoftState(long leader, ConsensusStatus.Role role) {
    }

    /** An answered read request: a member that has applied up to {@code index} may answer the read. */
    public record ReadState(long index, ByteString context) {
    }

    /**
     * Asks for the entries {@code [fromIndex, toIndex)}, which are no longer in memory.
     *
     * @param peer      the peer that needs them, 0 for the state machine here
     * @param mostBytes the limit of their size, but at least one entry
     */
    public record Load(long peer, long fromIndex, long toIndex, long mostBytes) {
    }

    /** The same outbox, but all its messages wait until it is durable. */
    public Outbox sayingAllWhenDurable() {
        List<Message> all = new ArrayList<>(messages);
        all.addAll(whenDurable);
        return new Outbox(softState, hardState, readStates, entries, snapshot, committed, List.of(), all, durable, mustSync, loads, trace);
    }

    /** The same outbox, but what it and all before it have for the log is synced. */
    public Outbox synced() {
        return new Outbox(softState, hardState, readStates, entries, snapshot, committed, messages, whenDurable, durable, true, loads, trace);
    }

    /** True when there is something for the log: without it, {@code whenDurable} only waits for earlier stores. */
    public boolean hasStore() {
        return hardState.isPresent() || !entries.isEmpty() || snapshot.isPresent();
    }

    /**
     * The next outbox, without the log's part: messages, answered reads, pages to load, events.
     *
     * <p>Answers to appends and votes promise what this member will never forget, so they wait until it is durable; the rest may
     * leave at once. A member's answers to itself wait as well, and come back as messages: its own vote and its own copy of an entry
     * count when they are durable, and not before.
     */
    static final class Builder {
        // Each list is made when it gets its first element.
        List<Message> now = List.of();
        List<Message> whenDurable = List.of();
        List<ReadState> readStates = List.of();
        List<Load> loads = List.of();
        List<TraceEvent> trace = List.of();
        private final long id;

        Builder(long id) {
            this.id = id;
        }

        /** True when nothing waits but events, which are no reason for an outbox. */
        boolean isEmpty() {
            return now.isEmpty() && whenDurable.isEmpty() && readStates.isEmpty() && loads.isEmpty();
        }

        /** Begins the next outbox; the last one keeps the lists. */
        void clear() {
            now = List.of();
            whenDurable = List.of();
            readStates = List.of();
            loads = List.of();
            trace = List.of();
        }

        private static <T> List<T> with(List<T> list, T element) {
            List<T> extended = list.isEmpty() ? new ArrayList<>(4) : list;
            extended.add(element);
            return extended;
        }

        void readAnswered(long index, ByteString context) {
            readStates = with(readStates, new ReadState(index, context));
        }

        void load(Load load) {
            loads = with(loads, load);
        }

        void trace(TraceEvent event) {
            trace = with(trace, event);
        }

        private void send(Message message) {
            if (message.to() == id) {
                throw new IllegalStateException("message " + message.type() + " of " + id + " to itself");
            }
            now = with(now, message);
        }

        private void sendWhenDurable(Message message) {
            whenDurable = with(whenDurable, message);
        }

        void append(long to, long term, LogMark previous, List<Entry> entries, long commit) {
            send(new Message(MessageType.APPEND, to, id, term, previous.term(), previous.index(), entries, commit, Snapshot.EMPTY, false, 0, ByteString.EMPTY));
        }

        void appendAccepted(long to, long term, long index) {
            sendWhenDurable(new Message(MessageType.APPEND_RESPONSE, to, id, term, 0, index, List.of(), 0, Snapshot.EMPTY, false, 0, ByteString.EMPTY));
        }

        void appendRefused(long to, long term, long index, LogMark hint) {
            sendWhenDurable(new Message(MessageType.APPEND_RESPONSE, to, id, term, hint.term(), index, List.of(), 0, Snapshot.EMPTY, true,
                    hint.index(), ByteString.EMPTY));
        }

        void heartbeat(long to, long term, long commit, ByteString context) {
            send(new Message(MessageType.HEARTBEAT, to, id, term, 0, 0, List.of(), commit, Snapshot.EMPTY, false, 0, context));
        }

        void heartbeatResponse(long to, long term, ByteString context) {
            send(new Message(MessageType.HEARTBEAT_RESPONSE, to, id, term, 0, 0, List.of(), 0, Snapshot.EMPTY, false, 0, context));
        }

        void snapshot(long to, long term, Snapshot snapshot) {
            send(new Message(MessageType.SNAPSHOT, to, id, term, 0, 0, List.of(), 0, snapshot, false, 0, ByteString.EMPTY));
        }

        /** Requests a vote or, by its type, a pre-vote. */
        void voteRequest(MessageType type, long to, long term, LogMark last, ByteString context) {
            send(new Message(type, to, id, term, last.term(), last.index(), List.of(), 0, Snapshot.EMPTY, false, 0, context));
        }

        void voteGranted(MessageType type, long to, long term) {
            sendWhenDurable(Message.of(type, to, id, term));
        }

        void voteRefused(MessageType type, long to, long term) {
            sendWhenDurable(new Message(type, to, id, term, 0, 0, List.of(), 0, Snapshot.EMPTY, true, 0, ByteString.EMPTY));
        }

        void timeoutNow(long to, long term) {
            send(Message.of(MessageType.TIMEOUT_NOW, to, id, term));
        }

        void transferLeader(long to, long target, long term) {
            send(Message.of(MessageType.TRANSFER_LEADER, to, target, term));
        }

        /** Sends proposals to the leader; they carry no term, because they are not part of one. */
        void propose(long to, List<Entry> entries) {
            send(new Message(MessageType.PROPOSE, to, id, 0, 0, 0, entries, 0, Snapshot.EMPTY, false, 0, ByteString.EMPTY));
        }

        /** Forwards a read request to the leader, which answers the member it came from. */
        void readIndex(long to, long origin, ByteString context) {
            send(new Message(MessageType.READ_INDEX, to, origin, 0, 0, 0, List.of(payload(context)), 0, Snapshot.EMPTY, false, 0, ByteString.EMPTY));
        }

        void readIndexResponse(long to, long term, long index, ByteString context) {
            send(new Message(MessageType.READ_INDEX_RESPONSE, to, id, term, 0, index, List.of(payload(context)), 0, Snapshot.EMPTY, false, 0,
                    ByteString.EMPTY));
        }

        private static Entry payload(ByteString data) {
            return new Entry(0, 0, EntryType.NORMAL, data);
        }
    }
}
