package io.tenon.api.proposal;

import io.tenon.api.Reply;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.ResponseHeader;

/** Sends requests through the replicated log. Provided by the kernel as a slot. Never blocks. */
public interface Proposals {

    /**
     * Logs a request and answers with what its state machine returned when it was applied. The kernel adds the header, checks the size and
     * the gap between commit and apply, and answers with a timeout after etcd's request timeout. A proposal that is lost in a change of leader is
     * proposed again, as long as its reply {@linkplain Reply#isWanted is wanted}.
     *
     * @param request exactly one body; a header, if there is one, names user and auth revision
     * @param reply   called on the apply loop
     * @param <T>     the response message that belongs to the body; for the revocation of a lease, a {@code Leases.Revocation}
     */
    <T> void propose(InternalRaftRequest request, Reply<T> reply);

    /** As {@link #propose(InternalRaftRequest, Reply)}, for a request whose caller has checked something that must also hold for a later attempt. */
    default <T> void propose(InternalRaftRequest request, Precondition precondition, Reply<T> reply) {
        propose(request, reply);
    }

    /**
     * As {@link #propose(InternalRaftRequest, Reply)}, for decisions that only a leader may make: logged in the term of leadership that
     * {@code leadershipChanged} last announced to the state machines, or refused. Small ones have reserved places, so the load from clients
     * does not refuse them. Called on the apply loop.
     */
    <T> void proposeWhileLeading(InternalRaftRequest request, Reply<T> reply);

    /**
     * Waits until this member has applied all that was committed when this was called; requests that wait together share a round.
     *
     * @param reply accepts the index that was waited for, on the apply loop
     */
    void awaitLinearizable(Reply<Long> reply);

    /** As {@link #awaitLinearizable}, in places that the reads of clients cannot take. For a caller that has one such request open at a time. */
    default void confirmLeadership(Reply<Long> reply) {
        awaitLinearizable(reply);
    }

    /**
     * True if readers already see every write that was acknowledged before this call: then a linearizable read need not wait. May be false although they do.
     * Thread-safe.
     */
    default boolean isCurrent() {
        return false;
    }

    /** Runs work on the apply loop, between entries. False when its queue is full. */
    boolean onApplyLoop(Runnable work);

    /**
     * A complete response header with this revision and the newest known term, for answers without a log entry. Thread-safe.
     *
     * @param revision of the keyspace; 0 leaves it out, as the Cluster service does
     */
    ResponseHeader header(long revision);

    /** The leader that this member follows, or itself when it leads; 0 when none is known. Thread-safe. */
    long leader();

    /** A new id for a request or a lease, as etcd makes them: member, time, counter. Never 0. Thread-safe. */
    long nextId();
}
