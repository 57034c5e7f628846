package io.tenon.raft.core;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.ConfChange;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.consensus.SnapshotOutcome;
import io.tenon.spi.election.ElectionRule;
import java.util.List;
import java.util.Set;

/** The inputs of a core. */
public sealed interface Input {

    /** One tick has passed. */
    record Tick() implements Input {
    }

    /** A message arrived, from a peer or, once its condition was met, from this member itself. */
    record Receive(Message message) implements Input {
    }

    /** Payloads to log as normal entries, all or none, in one append. */
    record Propose(List<ByteString> payloads) implements Input {
    }

    /** An encoded configuration change to log. */
    record ProposeConfChange(EntryType type, ByteString data) implements Input {
    }

    /** Asks for an index to read at; the context comes back with the answer and tells requests apart. */
    record ReadIndex(ByteString context) implements Input {
    }

    /**
     * The data of an outbox is durable; exactly the value that outbox held.
     *
     * @param term          the core's term at that time. A later leader may have put the same entry back after another one had taken its
     *                      place; a mark from before says nothing about that second copy
     * @param mark          last entry, {@link LogMark#ZERO} when there was none
     * @param snapshotIndex of the snapshot that was stored, 0 when there was none
     */
    record Durable(long term, LogMark mark, long snapshotIndex) implements Input {
    }

    /** The state machine has applied all entries up to here. */
    record Applied(long index) implements Input {
    }

    /**
     * A committed configuration change takes effect; before {@link Applied} of its entry.
     *
     * @param index of its entry: a snapshot that came meanwhile may hold the change already
     */
    record ApplyConfChange(long index, ConfChange change) implements Input {
    }

    /** Another set of election rules holds from now on. */
    record RulesChanged(Set<ElectionRule> rules) implements Input {
    }

    /** Transfer leadership to this voter. */
    record TransferLeader(long target) implements Input {
    }

    /** The leader becomes a follower in the same term, because it cannot do a leader's work. */
    record StepDown() implements Input {
    }

    /** The member is about to stop or to replace a part: it ends its campaign, and begins none until {@link EndLeaving}. */
    record BeginLeaving() implements Input {
    }

    /** The member may campaign again, after a whole election timeout. */
    record EndLeaving() implements Input {
    }

    /** The member could not do a leader's work: until {@link EndStall} it refuses a transfer, and campaigns only when no other member has won for long. */
    record BeginStall() implements Input {
    }

    /** The member makes progress again. */
    record EndStall() implements Input {
    }

    /** Campaign now, as if the election timer had fired. */
    record Campaign() implements Input {
    }

    /** Forget the leader, in the same term, so that a vote is free before the timer fires. */
    record ForgetLeader() implements Input {
    }

    /** The last message to this peer could not be sent. */
    record ReportUnreachable(long peer) implements Input {
    }

    /** The outcome of sending a snapshot to this peer. */
    record ReportSnapshot(long peer, SnapshotOutcome outcome) implements Input {
    }

    /** The state machine has made a newer snapshot, which peers may get from now on. */
    record SnapshotTaken(Snapshot snapshot) implements Input {
    }

    /** The log no longer has the entries up to here. */
    record Compacted(long index) implements Input {
    }

    /** The answer to {@link Outbox.Load}: entries from its first index on, at least one; empty if the log no longer has them. */
    record Loaded(Outbox.Load request, List<Entry> entries) implements Input {
    }

    /** The election timer fires after this many ticks, until the role changes; for tests that set it by hand. */
    record ElectionTimeout(int ticks) implements Input {
    }
}
