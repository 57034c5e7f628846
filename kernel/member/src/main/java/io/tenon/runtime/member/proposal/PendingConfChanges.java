package io.tenon.runtime.member.proposal;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.consensus.ConfChange.Step;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.proposal.Precondition;
import io.tenon.runtime.member.apply.ConfChangeParser;
import io.tenon.runtime.member.consensus.CurrentConsensus;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;

/** Changes of the configuration between their proposal and their answer: what {@link ProposalPipeline} is for requests. */
public final class PendingConfChanges {
    /** Changes that may wait at once; the log lets through one at a time. */
    public static final int MOST_WAITING = 1_024;
    static final Refusal NO_LEADER_IN_TIME = Refusal.of(StatusCode.DEADLINE_EXCEEDED, "context deadline exceeded");
    private static final Precondition SINGLE_ATTEMPT = (_, refuse) -> refuse.accept(Refusals.LEADER_CHANGED);

    private final RequestIds ids;
    private final long timeoutNanos;
    private final LongSupplier clockNanos;
    private final ConcurrentHashMap<Long, Waiting> waiting = new ConcurrentHashMap<>();
    /** Dropped by consensus, to be proposed again or refused at the next tick. */
    private final Queue<Waiting> dropped = new ConcurrentLinkedQueue<>();
    private final CurrentConsensus consensus;
    private final Runnable onDropped;
    private volatile boolean stopped;

    /** @param onDropped as in {@link ProposalPipeline.Environment} */
    PendingConfChanges(RequestIds ids, long timeoutNanos, LongSupplier clockNanos, CurrentConsensus consensus, Runnable onDropped) {
        this.ids = ids;
        this.timeoutNanos = timeoutNanos;
        this.clockNanos = clockNanos;
        this.consensus = consensus;
        this.onDropped = onDropped;
    }

    boolean isIdle() {
        return waiting.isEmpty();
    }

    /** As {@link ProposalPipeline#underWay}. */
    int underWay() {
        return waiting.size() - dropped.size();
    }

    /** Makes one attempt, because the caller's checks are unknown. */
    public void propose(Step step, String context, Reply<List<ClusterMember>> reply) {
        propose(step, context, SINGLE_ATTEMPT, reply);
    }

    /**
     * Thread-safe. The reply comes once, from the apply loop, or from this call when the change is refused at once.
     *
     * @param context      JSON of the member, empty for none
     * @param precondition checked before each later attempt
     */
    public void propose(Step step, String context, Precondition precondition, Reply<List<ClusterMember>> reply) {
        if (waiting.mappingCount() >= MOST_WAITING) {
            reply.refuse(Refusals.TOO_MANY_REQUESTS);
            return;
        }
        long id = ids.next();
        Waiting change = new Waiting(id, ConfChangeParser.encode(id, step, context), precondition, reply);
        waiting.put(id, change);
        if (stopped) {
            refuse(change, Refusals.SERVER_STOPPED);
        } else {
            change.send();
        }
    }

    /**
     * Removes and returns the reply that waits for this change on this member. Called on the apply loop.
     *
     * @param data of the entry; compared too, because another member or an earlier process may have used the same id
     */
    public Optional<Reply<List<ClusterMember>>> take(long id, ByteString data) {
        return Optional.ofNullable(waiting.get(id)).filter(change -> change.data.equals(data) && waiting.remove(id, change)).map(change -> change.reply);
    }

    private void refuse(Waiting change, Refusal refusal) {
        if (waiting.remove(change.id, change)) {
            change.reply.refuse(refusal);
        }
    }

    /** As {@link ProposalPipeline#overtaken}. */
    void overtaken(LogMark snapshot) {
        waiting.values().forEach(change -> change.place.overtakenBy(snapshot));
    }

    /** As {@link ProposalPipeline#tick}. */
    void tick(long nowNanos, LogMark applied, TimeoutCause cause) {
        for (Waiting change : waiting.values()) {
            if (change.place.takeIfPassed(applied)) {
                dropped.add(change);
            }
        }
        // A change that is dropped again is queued behind these, and waits for the next tick.
        for (int left = dropped.size(); left > 0; left--) {
            Waiting change = dropped.remove();
            if (change.overLimit) {
                refuse(change, Refusals.TOO_MANY_REQUESTS);
            } else if (nowNanos - change.deadlineNanos < 0) {
                change.attempt(change.precondition, consensus.forProposals());
            } else {
                refuse(change, NO_LEADER_IN_TIME);
            }
        }
        for (Waiting change : waiting.values()) {
            if (nowNanos - change.deadlineNanos >= 0 && !dropped.contains(change)) {
                refuse(change, cause.of(change.deadlineNanos - timeoutNanos, nowNanos));
            }
        }
    }

    /** Answers all waiting changes; new ones are refused from now on. */
    void stop() {
        stopped = true;
        waiting.values().forEach(change -> refuse(change, Refusals.SERVER_STOPPED));
    }

    /** A change that waits for its answer. */
    private final class Waiting extends Retry {
        private final long id;
        private final ByteString data;
        private final Reply<List<ClusterMember>> reply;
        private final Precondition precondition;
        private final long deadlineNanos = clockNanos.getAsLong() + timeoutNanos;
        private final ProposalPlace place = new ProposalPlace();
        /** Set by the raft loop, which must not call the reply: the reply may use the state of the apply loop. */
        private volatile boolean overLimit;

        Waiting(long id, ByteString data, Precondition precondition, Reply<List<ClusterMember>> reply) {
            this.id = id;
            this.data = data;
            this.reply = reply;
            this.precondition = precondition;
        }

        @Override
        public boolean isAbandoned() {
            return !waiting.containsKey(id) || !reply.isWanted();
        }

        @Override
        void send() {
            consensus.forProposals().ifPresentOrElse(now -> now.propose(this), this::park);
        }

        @Override
        void park() {
            dropped.add(this);
            onDropped.run();
        }

        @Override
        void fail(Refusal refusal) {
            refuse(this, refusal);
        }

        @Override
        public EntryType type() {
            return EntryType.CONF_CHANGE;
        }

        @Override
        public ByteString data() {
            return data;
        }

        @Override
        public void accepted(LogMark mark) {
            // Only the term counts. If consensus logged an empty entry instead, because another change is in progress, the change is not proposed again
            // in that term and times out, as in etcd.
            place.forwarded(mark.term());
        }

        @Override
        public void forwarded(long term) {
            place.forwarded(term);
        }

        @Override
        public void dropped(DropReason reason) {
            switch (reason) {
                case NO_LEADER, TRANSFERRING, DEPOSED, CLOSED, ABANDONED -> park();
                case TOO_MUCH_UNCOMMITTED -> {
                    overLimit = true;
                    park();
                }
                // Reported within the call that proposes, so on the caller's thread or on the apply loop.
                case BUSY -> refuse(this, stopped ? Refusals.SERVER_STOPPED : Refusals.TOO_MANY_REQUESTS);
            }
        }
    }
}
