package io.tenon.raft.driver;

import io.tenon.api.consensus.ConfChange;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.ConsensusStatus;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.PeerProgress;
import io.tenon.api.consensus.Proposal;
import io.tenon.api.consensus.ReadIndexReply;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.consensus.SnapshotOutcome;
import io.tenon.api.loop.Inbox;
import io.tenon.api.loop.LoopHandle;
import io.tenon.api.loop.LoopRole;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.metrics.MetricSink;
import io.tenon.raft.core.CoreOptions;
import io.tenon.raft.core.InitialState;
import io.tenon.raft.core.Input;
import io.tenon.raft.core.RaftCore;
import io.tenon.raft.core.RaftFeature;
import io.tenon.spi.consensus.ConsensusStart;
import io.tenon.spi.election.ElectionRule;
import io.tenon.spi.log.LogException;
import io.tenon.spi.log.LogSession;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * The consensus of a member: puts requests into the inboxes of {@link RaftLoop}. Thread-safe.
 */
public final class RaftDriver implements Consensus {
    /** Proposals that wait for the raft loop. */
    public static final int MOST_PROPOSALS = 16_384;
    /** {@linkplain Proposal#isUrgent Urgent} proposals that wait ahead of the others. */
    static final int MAX_URGENT_PROPOSALS = 8_192;
    /** Read requests that wait for the raft loop. */
    public static final int MOST_READS = 16_384;
    /** Messages of peers that wait for the raft loop. */
    public static final int MOST_MESSAGES = 4_096;
    /** Other requests that wait for the raft loop; the apply loop has one pending configuration change at most. */
    public static final int MOST_REQUESTS = 1_024;
    /** Encoded entries in one append to a peer: etcd's 1 MiB. */
    public static final long APPEND_BYTES = 1 << 20;
    /** Unanswered appends to one peer: etcd's 512. */
    public static final int INFLIGHT_MESSAGES = 512;
    /** Their payloads, which a peer with a stalled disk keeps in its heap. 32 MiB allow 320 MiB/s at a round trip of 100 ms. */
    static final long INFLIGHT_BYTES = Math.min(32 << 20, HeapBudget.LOG_BUFFERS.bytes() / 3);
    /** Entries that are handed to the apply loop and not yet applied. */
    public static final long APPLYING_BYTES = Math.min(16 << 20, HeapBudget.LOG_BUFFERS.bytes() / 3);
    /** Committed entries that are kept in memory for slow peers, and for a slow apply loop. */
    public static final long CACHE_BYTES = Math.min(16 << 20, HeapBudget.LOG_BUFFERS.bytes() / 3);

    private final Inboxes inboxes = new Inboxes();
    private final RaftLoop loop;
    private final LoopHandle handle;
    private volatile boolean closing;
    private volatile boolean detached;

    /** The inboxes of the loop. */
    static final class Inboxes {
        final Inbox<Proposal> proposals = new Inbox<>(MOST_PROPOSALS);
        final Inbox<Proposal> urgent = new Inbox<>(MAX_URGENT_PROPOSALS);
        /** The urgent ones among {@link #proposals}. They are older than those in {@link #urgent}. */
        final AtomicInteger urgentInProposals = new AtomicInteger();
        final Inbox<ReadIndexReply> reads = new Inbox<>(MOST_READS);
        final Inbox<Message> messages = new Inbox<>(MOST_MESSAGES);
        final UnsavedEntries unsaved = new UnsavedEntries();
        /** Occasional calls of the loop, which it makes itself. */
        final Inbox<Runnable> requests = new Inbox<>(MOST_REQUESTS);
        /** Peers that transports report as unreachable, ascending; each is in here once, however often it is reported. */
        final ConcurrentSkipListSet<Long> unreachable = new ConcurrentSkipListSet<>();
        /** Written by the apply loop alone. */
        volatile long applied;

        void onOffer(Runnable wake, Runnable soon) {
            proposals.onOffer(soon);
            urgent.onOffer(soon);
            reads.onOffer(soon);
            messages.onOffer(wake);
            requests.onOffer(wake);
        }
    }

    /** Starts the loop, after reading the end of the log, which blocks. */
    RaftDriver(ConsensusStart start) {
        inboxes.applied = start.applied().index();
        loop = new RaftLoop(start, new RaftCore(options(start), initialState(start)), inboxes);
        handle = start.loops().attach(LoopRole.RAFT, "raft-" + Long.toHexString(start.id()), loop);
        inboxes.onOffer(handle::wake, handle::wakeSoon);
        loop.onWake(handle::wake);
        handle.wake();
    }

    private static CoreOptions options(ConsensusStart start) {
        var limits = new CoreOptions.Limits(APPEND_BYTES, INFLIGHT_MESSAGES, INFLIGHT_BYTES, APPLYING_BYTES, Long.MAX_VALUE, CACHE_BYTES, 0);
        return new CoreOptions(start.id(), start.electionTicks(), 1, start.random().nextLong(), limits,
                Set.of(RaftFeature.HAND_OUT_DURABLE_ONLY, RaftFeature.QUIET_COMMITS, RaftFeature.REPEAT_PROBES_EMPTY, RaftFeature.REPEAT_TIMEOUT_NOW));
    }

    /** Reads only the entries behind the commit index; committed ones are paged in as they are applied. */
    private static InitialState initialState(ConsensusStart start) {
        LogSession log = start.log();
        LogMark applied = start.applied();
        long commit = start.hardState().commit();
        long last = log.lastIndex();
        if (applied.index() > commit || commit > last || applied.index() < log.firstIndex() - 1) {
            throw new IllegalStateException("applied " + applied.index() + " and commit " + commit + " do not fit the log's entries "
                    + log.firstIndex() + " to " + last);
        }
        try {
            LogMark base = applied;
            if (commit != applied.index()) {
                Entry entry = log.read(commit, commit + 1, RaftCore.LOAD_PAGE_BYTES).getFirst();
                base = new LogMark(entry.term(), entry.index());
            }
            var tail = new ArrayList<Entry>();
            for (long next = commit + 1; next <= last; next = tail.getLast().index() + 1) {
                tail.addAll(log.read(next, last + 1, RaftCore.LOAD_PAGE_BYTES));
            }
            return new InitialState(start.hardState(), start.confState(), applied.index(), log.firstIndex(), base, tail, log.recovery().snapshot(),
                    start.rules());
        } catch (LogException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void propose(Proposal proposal) {
        if (closing) {
            proposal.dropped(Proposal.DropReason.CLOSED);
        } else if (!enqueue(proposal)) {
            proposal.dropped(Proposal.DropReason.BUSY);
        } else if (detached) {
            refuseWaiting();
        }
    }

    /** An urgent proposal overtakes only a queue that the next step may not empty, and never another urgent one. */
    private boolean enqueue(Proposal proposal) {
        if (!proposal.isUrgent()) {
            return inboxes.proposals.offer(proposal);
        }
        if (inboxes.proposals.size() < ProposalBatcher.PROPOSAL_CHUNK && inboxes.urgent.size() == 0) {
            inboxes.urgentInProposals.incrementAndGet();
            if (inboxes.proposals.offer(proposal)) {
                return true;
            }
            inboxes.urgentInProposals.decrementAndGet();
        }
        return inboxes.urgent.offer(proposal);
    }

    @Override
    public void readIndex(ReadIndexReply reply) {
        if (closing || !inboxes.reads.offer(reply)) {
            reply.failed();
        } else if (detached) {
            refuseWaiting();
        }
    }

    @Override
    public boolean receive(Message message) {
        if (closing || !inboxes.unsaved.admit(message)) {
            return false;
        }
        boolean taken = inboxes.messages.offer(message);
        if (!taken) {
            inboxes.unsaved.remove(message.entries());
        }
        return taken;
    }

    @Override
    public void applyConfChange(ConfChange change, Consumer<ConfState> applied) {
        long toldApplied = inboxes.applied;
        request(() -> loop.applyConfChange(change, toldApplied, applied));
    }

    @Override
    public void applied(long index) {
        inboxes.applied = index;
        handle.wake();
    }

    @Override
    public void compact(long index) {
        request(loop::compacted);
    }

    @Override
    public void transferLeadership(long target) {
        // Clients can cause any number of these: if the inbox is full, the transfer is dropped, as if the target had not answered.
        offer(() -> loop.input(new Input.TransferLeader(target)));
    }

    @Override
    public void beginLeaving(Runnable confirmed) {
        request(() -> loop.beginLeaving(confirmed));
    }

    @Override
    public void endLeaving() {
        request(() -> loop.input(new Input.EndLeaving()));
    }

    @Override
    public boolean holdsForwardedProposals() {
        return loop.forwarded().keptBytes() > 0;
    }

    @Override
    public void progress(Consumer<SortedMap<Long, PeerProgress>> told) {
        // Clients can cause any number of these too: if the inbox is full, the answer is empty.
        if (!offer(() -> told.accept(loop.progress()))) {
            told.accept(Collections.emptySortedMap());
        }
    }

    @Override
    public void afterReceived(Runnable then) {
        request(() -> loop.afterReceived(then));
    }

    @Override
    public void votersConnected() {
        request(loop::hastenElection);
    }

    @Override
    public void peerUnreachable(long peer) {
        if (!closing && inboxes.unreachable.add(peer)) {
            handle.wake();
        }
    }

    @Override
    public void snapshotSent(long peer, SnapshotOutcome outcome) {
        request(() -> loop.input(new Input.ReportSnapshot(peer, outcome)));
    }

    @Override
    public void snapshotTaken(Snapshot snapshot) {
        request(() -> loop.input(new Input.SnapshotTaken(snapshot)));
    }

    @Override
    public void changeRules(Set<ElectionRule> rules) {
        loop.changeRules(Set.copyOf(rules));
    }

    /** False if the inbox is full. True while closing, although the request is then never handled. */
    private boolean offer(Runnable request) {
        return closing || inboxes.requests.offer(request);
    }

    private void request(Runnable request) {
        if (!offer(request)) {
            throw new IllegalStateException("more than " + MOST_REQUESTS + " requests wait for the raft loop");
        }
    }

    /** Thread-safe. */
    void report(MetricSink sink) {
        sink.counter("etcd_server_heartbeat_send_failures_total", "Heartbeats that this member sent too late as the leader.", loop.lateHeartbeats());
        sink.gauge("tenon_raft_forwarded_waiting_bytes", "Bytes of other members' proposals that wait here for a change of leader to end.",
                loop.forwarded().keptBytes());
        sink.counter("tenon_raft_forwarded_dropped_total", "Proposals of other members that were dropped here; their clients time out.",
                loop.forwarded().dropped());
        sink.counter("tenon_raft_stall_transfers_total", "Transfers of leadership that this member began because it made no progress.",
                loop.stall.transfers());
        inboxes.unsaved.report(sink);
        waiting(sink, "proposals", inboxes.proposals);
        waiting(sink, "urgent", inboxes.urgent);
        waiting(sink, "reads", inboxes.reads);
        waiting(sink, "messages", inboxes.messages);
        waiting(sink, "requests", inboxes.requests);
    }

    private static void waiting(MetricSink sink, String kind, Inbox<?> inbox) {
        sink.gauge("tenon_raft_waiting", "Inputs that wait for the raft loop.", inbox.size(), "kind", kind);
        sink.gauge("tenon_raft_waiting_limit", "How many inputs may wait for the raft loop; more are refused.", inbox.capacity(), "kind", kind);
    }

    @Override
    public boolean decidesAloneSince(long index) {
        return !closing && loop.soleVoter().heldSince(index);
    }

    @Override
    public boolean isLogStalled() {
        return loop.stall.isLogStalled();
    }

    @Override
    public Duration logWait() {
        return loop.stall.logWait();
    }

    @Override
    public ConsensusStatus status() {
        return loop.status();
    }

    @Override
    public void close() {
        synchronized (this) {
            if (closing) {
                return;
            }
            closing = true;
        }
        handle.close();
        loop.close();
        detached = true;
        refuseWaiting();
    }

    /** The loop has ended: callers that still wait for it, or arrive after it, are refused on this thread. */
    private synchronized void refuseWaiting() {
        inboxes.proposals.drain(proposal -> proposal.dropped(Proposal.DropReason.CLOSED), MOST_PROPOSALS);
        inboxes.urgent.drain(proposal -> proposal.dropped(Proposal.DropReason.CLOSED), MAX_URGENT_PROPOSALS);
        inboxes.reads.drain(ReadIndexReply::failed, MOST_READS);
    }
}
