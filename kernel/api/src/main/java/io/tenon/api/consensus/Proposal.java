package io.tenon.api.consensus;

import com.google.protobuf.ByteString;
import java.util.OptionalLong;

/** Data to be logged, and callbacks for the outcome. Methods are called on the raft loop and return at once. */
public interface Proposal {

    EntryType type();

    ByteString data();

    /**
     * The only term in which this may be logged, by the proposing member itself: a leader's decision is void once it is deposed. Empty if any
     * leader may log this.
     */
    default OptionalLong onlyInTerm() {
        return OptionalLong.empty();
    }

    /** True if no caller waits for it any more. Asked just before it is logged or forwarded, because it may have waited in the queue of a stalled member. */
    default boolean isAbandoned() {
        return false;
    }

    /** True if it keeps the cluster working, like an expiry or a change of members. It may then overtake waiting proposals. The answer never changes. */
    default boolean isUrgent() {
        return type() != EntryType.NORMAL;
    }

    /** Taken into this leader's log at this place, or sent to the leader ({@link LogMark#ZERO}). Not yet durable, not yet committed. */
    void accepted(LogMark mark);

    /**
     * Sent to the leader of this term, which alone may log it, and only in that term. So once an entry of a later term is applied, a proposal that was not
     * applied never will be, and may be proposed again (ADR 46). Called in the place of {@link #accepted}.
     */
    default void forwarded(long term) {
        accepted(LogMark.ZERO);
    }

    /** Not taken; nothing was logged and it may be proposed again. */
    void dropped(DropReason reason);

    /** Why a proposal was not taken. */
    enum DropReason {
        /** No leader is known. */
        NO_LEADER,
        /** The leader is transferring its leadership. */
        TRANSFERRING,
        /** It was bound to a term in which this member no longer leads. */
        DEPOSED,
        /** Too many bytes wait for commit. */
        TOO_MUCH_UNCOMMITTED,
        /** The driver's queue is full. */
        BUSY,
        /** The driver was closed before it took the proposal. */
        CLOSED,
        /** {@link #isAbandoned} was true. */
        ABANDONED
    }
}
