package io.tenon.spi.consensus;

import io.tenon.api.consensus.Message;
import java.util.List;

/**
 * Where messages to other members go. Called on the raft loop; returns at once, never throws, and may drop messages: consensus retries.
 * Provided by the kernel.
 */
public interface MessageSink {

    /**
     * Messages in the order in which they are to be sent. A snapshot message only says that the member needs a snapshot: the kernel sends the
     * newest one, with the state, and reports the outcome to {@link io.tenon.api.consensus.Consensus#snapshotSent}.
     */
    void send(List<Message> messages);

    /** How proposals can be forwarded to this member now. */
    Forwarding forwardingTo(long leader);

    /** The ways to forward a proposal. */
    enum Forwarding {
        /** No transport reaches the member: the message would be dropped. */
        UNREACHABLE,
        /** As in etcd: the member may pass the proposal on, and any later leader may log it. */
        WITHOUT_TERM,
        /** The member logs a proposal that names a term only if it leads in that term. */
        WITH_TERM
    }
}
