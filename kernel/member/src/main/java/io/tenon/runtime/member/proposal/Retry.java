package io.tenon.runtime.member.proposal;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.Proposal;
import io.tenon.api.proposal.Precondition;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A proposal that is certainly not in the log, and the two rules for its next attempt: its caller still waits, and its precondition still holds (ADR 46).
 * Requests and changes of members share them.
 */
abstract class Retry implements Proposal {
    private static final Logger LOG = LoggerFactory.getLogger(Retry.class);

    /** Gives it to consensus. Thread-safe. */
    abstract void send();

    /** Queues it for the next tick. */
    abstract void park();

    /** Refuses it, unless it is answered already. Thread-safe. */
    abstract void fail(Refusal refusal);

    /**
     * Makes the next attempt, or ends the request. Called on the apply loop, before the request's deadline.
     *
     * @param consensus the one that takes proposals now
     */
    final void attempt(Precondition precondition, Optional<Consensus> consensus) {
        if (precondition == Precondition.NONE || isAbandoned()) {
            sendIfWanted();
        } else if (consensus.filter(now -> now.status().leader() != 0).isEmpty()) {
            // A check may ask other members, and its result would be old by the time there is a leader.
            park();
        } else {
            check(precondition);
        }
    }

    private void check(Precondition precondition) {
        try {
            precondition.check(this::sendIfWanted, this::fail);
        } catch (RuntimeException | LinkageError failure) {
            // The caller's bundle may have been replaced, and can load no classes any more.
            LOG.warn("a request is not proposed again, because its precondition cannot be checked", failure);
            fail(Refusals.LEADER_CHANGED);
        }
    }

    private void sendIfWanted() {
        if (isAbandoned()) {
            fail(Refusals.REQUEST_CANCELED);
        } else {
            send();
        }
    }
}
