package io.tenon.simulator.check;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.Snapshot;
import io.tenon.spi.log.LogAppend;
import java.util.List;

/**
 * A condition that must hold after every step. An invariant gets the visible events of every member when they happen, and throws when it does
 * not hold. The {@link ObservedCluster} has the state that invariants share; it gets each event first.
 */
public interface Invariant {

    /** A process has opened its log; the cluster has its content. */
    default void started(long member) {
    }

    /** The process is gone. */
    default void ended(long member) {
    }

    /** The member is leaving, for the update of a bundle that a leader needs. */
    default void updateBegins(long member) {
    }

    /** Any update of the member has ended, or was refused. */
    default void updateEnded(long member) {
    }

    /** The log took an append: accepted, not durable. */
    default void accepted(long member, LogAppend append) {
    }

    /** The log reported that an append is durable. */
    default void durable(long member, LogAppend append) {
    }

    /** Consensus has logged or forwarded a proposal of this member: one attempt. */
    default void proposed(long member, EntryType type, ByteString data) {
    }

    /** A message left the member. */
    default void sent(long member, Message message) {
    }

    default void statusChanged(long member, ConsensusStatus before, ConsensusStatus now) {
    }

    /** Committed entries were handed to the apply loop. */
    default void committed(long member, List<Entry> entries) {
    }

    /** A snapshot from the leader is durable and replaces the state. */
    default void restored(long member, Snapshot snapshot) {
    }

    /** This member's consensus continues with the configuration that was stored with its state, or came with a snapshot, at this index. */
    default void resumed(long member, long index, ConfState configuration) {
    }

    /** The entry at this index was applied and made this the configuration of the member's consensus. */
    default void configured(long member, long index, ConfState configuration) {
    }

    /** Its name, for messages. */
    default String name() {
        return getClass().getSimpleName();
    }

    default Violation violated(String message) {
        return new Violation(name(), message);
    }
}
