package io.tenon.raft.driver;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.MessageType;
import io.tenon.api.consensus.Snapshot;
import io.tenon.raft.core.Input;
import io.tenon.raft.core.RaftCore;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * Proposals that other members forwarded while this one transferred leadership, or knew no leader; etcd loses them. They are offered again as soon as they can
 * be taken. One that names a term is for the leader of that term alone: it is logged if the transfer is given up, and otherwise its sender proposes it
 * again. One without a term, from Go etcd, is passed on to the next leader, unless it changes the members: only its
 * sender could check that again (ADR 46). A new leader also keeps a change of members until it has applied the entries of earlier leaders. Owned by the raft
 * loop.
 */
final class ForwardedProposals {
    /** The limit of the kept entries, each with {@link #ENTRY_OVERHEAD_BYTES}; exceeded by one message at most. */
    static final long MAX_KEPT_BYTES = 16 << 20;
    private static final int ENTRY_OVERHEAD_BYTES = 128;
    /** Longer than a transfer and the elections after it. With the default timing, the senders' clients time out at this age. */
    private static final int MAX_AGE_ELECTIONS = 7;
    /** A transfer and the wait for the successor. This member cannot know whether the client still waits, and any later leader would log the proposal. */
    private static final int MAX_AGE_WITHOUT_TERM_ELECTIONS = 3;

    private final RaftCore core;
    private final long electionTicks;
    private final ArrayDeque<Kept> kept = new ArrayDeque<>();
    private final LongAdder dropped = new LongAdder();
    private volatile long keptBytes;
    private long tick;

    private record Kept(Message message, long sizeBytes, long untilTick) {
    }

    ForwardedProposals(RaftCore core, int electionTicks) {
        this.core = core;
        this.electionTicks = electionTicks;
    }

    /** Gives any message to the core, and keeps a proposal that it refuses for now. */
    void receive(Message message) {
        if (message.type() != MessageType.PROPOSE) {
            core.step(new Input.Receive(message));
        } else if (!offer(message)) {
            keep(message);
        }
    }

    private void keep(Message proposal) {
        if (keptBytes >= MAX_KEPT_BYTES) {
            dropped.add(proposal.entries().size());
            return;
        }
        // A proposal has no use for the other fields, but a peer may fill them. The entries are copied because they may share the message's buffer.
        List<Entry> entries = proposal.entries().stream()
                .map(entry -> new Entry(0, 0, entry.type(), UnsafeByteOperations.unsafeWrap(entry.data().toByteArray()))).toList();
        long sizeBytes = entries.stream().mapToLong(entry -> entry.data().size() + ENTRY_OVERHEAD_BYTES).sum();
        Message plain = new Message(MessageType.PROPOSE, proposal.to(), proposal.from(), proposal.term(), 0, 0, entries, 0, Snapshot.EMPTY, false, 0,
                ByteString.EMPTY);
        long maxAgeTicks = electionTicks * (proposal.term() == 0 ? MAX_AGE_WITHOUT_TERM_ELECTIONS : MAX_AGE_ELECTIONS);
        kept.add(new Kept(plain, sizeBytes, tick + maxAgeTicks));
        keptBytes += sizeBytes;
    }

    /** False if the proposal may be taken later. */
    private boolean offer(Message proposal) {
        if (proposal.term() != 0) {
            ConsensusStatus now = core.status();
            if (!now.isLeader() || now.term() != proposal.term()) {
                // This member never leads in that term again, so the sender will learn of a later one.
                return true;
            }
        }
        if (core.awaitsInheritedEntries() && changesMembers(proposal)) {
            return false;
        }
        return switch (core.step(new Input.Receive(proposal))) {
            case TRANSFERRING, NO_LEADER -> false;
            case TAKEN -> true;
            case TOO_MUCH_UNCOMMITTED, UNKNOWN_PEER -> {
                dropped.add(proposal.entries().size());
                yield true;
            }
        };
    }

    private static boolean changesMembers(Message proposal) {
        return proposal.entries().stream().anyMatch(entry -> entry.type() != EntryType.NORMAL);
    }

    /** Offers the kept proposals, up to the first that still has to wait. */
    void offerKept() {
        while (!kept.isEmpty()) {
            Message next = kept.peek().message;
            if (next.term() == 0 && !core.status().isLeader() && changesMembers(next)) {
                dropped.add(next.entries().size());
            } else if (!offer(next)) {
                return;
            }
            keptBytes -= kept.remove().sizeBytes;
        }
    }

    void tick() {
        tick++;
        kept.removeIf(proposal -> {
            boolean expired = proposal.untilTick <= tick;
            if (expired) {
                keptBytes -= proposal.sizeBytes;
                dropped.add(proposal.message.entries().size());
            }
            return expired;
        });
    }

    /** Thread-safe. */
    long keptBytes() {
        return keptBytes;
    }

    /** Entries that were dropped although their sender cannot know it. Thread-safe. */
    long dropped() {
        return dropped.sum();
    }
}
