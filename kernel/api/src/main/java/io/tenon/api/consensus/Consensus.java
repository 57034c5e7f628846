package io.tenon.api.consensus;

import io.tenon.spi.election.ElectionRule;
import java.time.Duration;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.osgi.annotation.versioning.ProviderType;

/** A running consensus. All methods may be called from any thread, and none blocks. Only a commit says that a proposal is durable. */
@ProviderType
public interface Consensus extends AutoCloseable {

    /** Hands a proposal to the raft loop. A full queue answers {@link Proposal.DropReason#BUSY} before this returns. */
    void propose(Proposal proposal);

    /** Asks for an index to read at; requests that wait together share one round. */
    void readIndex(ReadIndexReply reply);

    /**
     * Applies a committed configuration change to the core; a change without effect passes steps with node id 0. Called on the apply loop,
     * which applies nothing further before the answer.
     *
     * @param applied called on the raft loop with the configuration that holds now; returns at once
     */
    void applyConfChange(ConfChange change, Consumer<ConfState> applied);

    /** Entries up to this index are applied: frees what was kept for them. Called on the apply loop. */
    void applied(long index);

    /** Drops entries up to this index from memory; if followers still need them, they are read from the log. */
    void compact(long index);

    /** Hands leadership to another voter. Progress shows in {@link #status()}. */
    void transferLeadership(long target);

    /**
     * This member is about to stop, or to replace a part that a leader needs. Until {@link #endLeaving} it does not campaign or accept leadership, unless it
     * is the only voter. It still votes, and a leader still leads until it is told to transfer.
     *
     * @param confirmed called on the raft loop when this holds and {@link #status()} shows the role at that moment; returns at once; never called once this
     *                  is closed
     */
    void beginLeaving(Runnable confirmed);

    /** Undoes {@link #beginLeaving}. */
    void endLeaving();

    /** True while proposals of other members wait here for the end of a transfer, or for a leader; closing would lose them. A volatile read. */
    boolean holdsForwardedProposals();

    /**
     * Reports the progress of all members, by ascending id; empty unless this member leads, and when it is overloaded.
     *
     * @param told called on the raft loop, or by this call when the queue is full; returns at once; never called once this is closed
     */
    void progress(Consumer<SortedMap<Long, PeerProgress>> told);

    /** Replaces the election rules at the next tick; {@link #status()} then shows them. */
    void changeRules(Set<ElectionRule> rules);

    /** A message from another member. False when the queue is full and the message was dropped, which Raft tolerates. */
    boolean receive(Message message);

    /**
     * Runs {@code then} on the raft loop, once every message received before this call is processed and a snapshot that replaced the log was
     * given to the {@link io.tenon.spi.consensus.CommitSink}. So the receiver of a snapshot learns whether it was accepted. Never run once
     * this is closed; {@code then} returns at once.
     */
    void afterReceived(Runnable then);

    /** Most voters are connected: a member that has just started and knows no leader need not wait for its whole election timeout. */
    void votersConnected();

    /** Messages to this member cannot be delivered at the moment. */
    void peerUnreachable(long peer);

    /** The transfer of a snapshot to this member has ended. */
    void snapshotSent(long peer, SnapshotOutcome outcome);

    /** This snapshot is durable here: from now on it can be sent to members that need entries which the log has released. */
    void snapshotTaken(Snapshot snapshot);

    /**
     * True while the cluster has no other member, and had none when the entries after {@code index} were committed. A reader that has applied up to there knows
     * every write that was acknowledged elsewhere. May be false although it is so; a volatile read.
     */
    boolean decidesAloneSince(long index);

    /** True while a write of the log has waited for the disk for several election timeouts. A volatile read. */
    boolean isLogStalled();

    /** How long the oldest write of the log has waited for the disk. A volatile read. */
    Duration logWait();

    /** The newest published status; a volatile read. */
    ConsensusStatus status();

    /** Stops the driver; no callback comes after this returns. The log stays open. Idempotent. */
    @Override
    void close();
}
