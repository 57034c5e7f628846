package io.tenon.runtime.member.proposal;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.EntryType;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.consensus.Proposal.DropReason;
import io.tenon.api.memory.HeapBudget;
import io.tenon.api.memory.HeapCounter;
import io.tenon.api.proposal.Precondition;
import io.tenon.api.proposal.SlowRequest;
import io.tenon.api.request.ParsedSize;
import io.tenon.runtime.member.consensus.CurrentConsensus;
import io.tenon.spi.state.RequestKind;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * Requests between their proposal and their answer. They outlive the consensus that carries them: when it is replaced, dropped requests are
 * proposed again by the rules of {@link Retry}, and logged ones are answered when they are applied.
 */
public final class ProposalPipeline {
    /** Limit of requests that are proposed again at one tick: less than the queue of consensus holds, so that new ones fit. */
    static final int MOST_AGAIN_A_TICK = 8_192;
    /** Memory that is reserved for each kind of urgent request, and the least that one request takes of it. */
    static final long MAX_RESERVED_BYTES = 1 << 20;
    static final long MIN_RESERVATION_BYTES = 1 << 10;
    /** Bytes of a payload in addition to a key and a value. */
    private static final int MOST_PLAIN_BYTES = 64;
    private static final int MAX_START_ENTRY_BYTES = 4 << 10;
    /** The part of the v2 tree with the members and the version. Keys of clients are below {@code /1/}. */
    static final String V2_CLUSTER_PREFIX = "/0/";
    private static final ParsedSize PARSED = ParsedSize.of(InternalRaftRequest.getDescriptor());

    private final RequestCodec codec;
    private final RequestIds ids;
    private volatile Bounds bounds;
    private final Environment environment;
    private final LongSupplier clockNanos;
    private final PendingConfChanges changes;
    private final ConcurrentHashMap<Long, PendingRequest> waiting = new ConcurrentHashMap<>();
    /** Dropped by consensus, to be proposed again at the next tick. */
    private final Queue<PendingRequest> dropped = new ConcurrentLinkedQueue<>();
    private final CurrentConsensus consensus = new CurrentConsensus();
    private final HeapCounter memory;
    private final AtomicLong waitingStateBytes = new AtomicLong();
    private final LongAdder refusedAsTooMany = new LongAdder();
    /** Taken by waiting requests, by their kind: a client that repeats alarms or compactions must not take the places of expiry. */
    private final AtomicLongArray reservedBytes = new AtomicLongArray(RequestKind.values().length);
    private final LongAdder failed = new LongAdder();
    private final SlowRequestRecorder slow;
    private volatile boolean stopped;
    /** The estimates for requests that were taken, and that the size of the state does not include yet. Written by the apply loop alone. */
    private volatile long takenStateBytes;
    private volatile long takenRowBytes;
    /** Owned by the apply loop. All answers of a step share one reading of the clock. */
    private boolean answering = true;
    private long answeredNanos;

    /**
     * @param maxRequestBytes  of a logged payload
     * @param timeoutNanos     until a proposal is answered as timed out
     * @param mostWaiting      proposals that may wait for their answer
     * @param mostWaitingBytes limit of the heap that all of them take
     * @param slowApply        requests that take longer to apply are logged as a warning
     */
    public record Bounds(int maxRequestBytes, long timeoutNanos, int mostWaiting, long mostWaitingBytes, Duration slowApply) {
        /** Proposals that may wait at once; each holds its request in the heap. */
        public static final int MOST_WAITING = 65_536;
    }

    /**
     * What the pipeline uses of its node.
     *
     * @param check      made before a request is proposed
     * @param cause      tells clients why their requests timed out
     * @param clockNanos the host's clock
     * @param onDropped  called for a dropped proposal: it is proposed again at a tick, and ticks may be far apart
     */
    public record Environment(ProposalCheck check, TimeoutCause cause, LongSupplier clockNanos, Runnable onDropped) {
    }

    public ProposalPipeline(RequestCodec codec, RequestIds ids, Bounds bounds, Environment environment) {
        this.codec = codec;
        this.ids = ids;
        this.bounds = bounds;
        memory = new HeapCounter(HeapBudget.PROPOSALS, bounds.mostWaitingBytes());
        this.environment = environment;
        clockNanos = environment.clockNanos;
        slow = new SlowRequestRecorder(clockNanos.getAsLong(), bounds.slowApply);
        changes = new PendingConfChanges(ids, bounds.timeoutNanos(), clockNanos, consensus, environment.onDropped);
    }

    /** Replaces the two bounds that live flags set. Both concern only this member's own requests. Called by one thread at a time. */
    public void limit(int maxRequestBytes, Duration slowApply) {
        bounds = new Bounds(maxRequestBytes, bounds.timeoutNanos, bounds.mostWaiting, bounds.mostWaitingBytes, slowApply);
        slow.warnAbove(slowApply);
    }

    /** The slowest recent requests. */
    public SlowRequestRecorder slow() {
        return slow;
    }

    /** This member leads now. Called on the apply loop. */
    public void elected(long nowNanos) {
        environment.cause.elected(nowNanos);
    }

    /** Configuration changes, which are proposed the same way. */
    public PendingConfChanges changes() {
        return changes;
    }

    /** The consensus that carries the requests; replaced while they wait. */
    public CurrentConsensus consensus() {
        return consensus;
    }

    /** Thread-safe. The reply comes once, from the apply loop, or from this call when the request is refused at once. */
    public void propose(InternalRaftRequest request, Reply<Object> reply) {
        propose(request, Precondition.NONE, reply);
    }

    /** As {@link #propose(InternalRaftRequest, Reply)}; the precondition is checked before each later attempt. */
    public void propose(InternalRaftRequest request, Precondition precondition, Reply<Object> reply) {
        propose(request, OptionalLong.empty(), precondition, reply);
    }

    /**
     * As {@link #propose(InternalRaftRequest, Reply)}, for decisions that only a leader may make.
     *
     * @param onlyInTerm it is logged by this member in this term, or refused
     */
    public void propose(InternalRaftRequest request, OptionalLong onlyInTerm, Reply<Object> reply) {
        propose(request, onlyInTerm, Precondition.NONE, reply);
    }

    private void propose(InternalRaftRequest request, OptionalLong onlyInTerm, Precondition precondition, Reply<Object> reply) {
        RequestKind kind = RequestCodec.kindOf(request).orElseThrow(() -> new IllegalArgumentException("request without a body"));
        long id = ids.next();
        ByteString data = codec.encode(request, id);
        long heapBytes = heapBytes(kind, request, data);
        Content content = new Content(id, kind, request, data, heapBytes, QuotaGate.addedHeapBytes(kind, request), onlyInTerm,
                reservation(kind, request, onlyInTerm, heapBytes));
        Optional<Refusal> refusal = refusal(content);
        if (refusal.isPresent()) {
            refusedAsTooMany.add(refusal.get().equals(Refusals.TOO_MANY_REQUESTS) ? 1 : 0);
            reply.refuse(refusal.get());
            return;
        }
        PendingRequest pending = new PendingRequest(content, precondition, reply);
        add(pending);
        if (stopped && remove(pending)) {
            reply.refuse(Refusals.SERVER_STOPPED);
            return;
        }
        pending.send();
    }

    /** A transaction may have thousands of small operations, each of which is an object. A usual put has nothing but its key and value. */
    private static long heapBytes(RequestKind kind, InternalRaftRequest request, ByteString data) {
        int textBytes = kind == RequestKind.PUT ? request.getPut().getKey().size() + request.getPut().getValue().size() : 0;
        boolean plain = data.size() - textBytes <= MOST_PLAIN_BYTES || kind == RequestKind.V2;
        return plain ? data.size() : data.size() + PARSED.objectBytes(data.asReadOnlyByteBuffer());
    }

    /**
     * The reserved memory that a request gets; 0 if it has to compete with the writes of clients. Expiry, compaction and alarms must pass under any load,
     * because they free the store or protect it. The revocation of a lease is urgent only as the leader's decision.
     */
    private long reservation(RequestKind kind, InternalRaftRequest request, OptionalLong onlyInTerm, long heapBytes) {
        boolean urgent = onlyInTerm.isPresent() || switch (kind) {
            case COMPACTION, ALARM, LEASE_CHECKPOINT, CLUSTER_VERSION_SET, CLUSTER_MEMBER_ATTR_SET, DOWNGRADE_INFO_SET -> true;
            case PUT, TXN, RANGE, DELETE_RANGE, LEASE_GRANT, LEASE_REVOKE, AUTH -> false;
            case V2 -> request.getV2().getPath().startsWith(V2_CLUSTER_PREFIX);
        };
        long bytes = Math.max(heapBytes, MIN_RESERVATION_BYTES);
        return urgent && reservedBytes.get(kind.ordinal()) + bytes <= MAX_RESERVED_BYTES ? bytes : 0;
    }

    private Optional<Refusal> refusal(Content content) {
        if (stopped) {
            return Optional.of(Refusals.SERVER_STOPPED);
        }
        if (content.data.size() > bounds.maxRequestBytes() && !isNeededForStart(content.kind, content.request, content.data)) {
            return Optional.of(Refusals.REQUEST_IS_TOO_LARGE);
        }
        if (content.reservedBytes > 0) {
            return environment.check.checkAgain(content.kind, content.request);
        }
        if (!memory.hasRoomFor(content.heapBytes) || waiting.mappingCount() >= bounds.mostWaiting()) {
            return Optional.of(Refusals.TOO_MANY_REQUESTS);
        }
        return environment.check.check(content.kind, content.request);
    }

    /** A member publishes its attributes and the cluster's version with these kinds, so a tiny {@code --max-request-bytes} must not refuse them. */
    private static boolean isNeededForStart(RequestKind kind, InternalRaftRequest request, ByteString data) {
        return data.size() <= MAX_START_ENTRY_BYTES && (kind == RequestKind.CLUSTER_MEMBER_ATTR_SET || kind == RequestKind.CLUSTER_VERSION_SET
                || (kind == RequestKind.V2 && request.getV2().getPath().startsWith(V2_CLUSTER_PREFIX)));
    }

    private void add(PendingRequest pending) {
        account(pending.content, 1);
        waiting.put(pending.id(), pending);
    }

    /** False if another thread has removed it. */
    private boolean remove(PendingRequest pending) {
        boolean taken = waiting.remove(pending.id(), pending);
        if (taken) {
            account(pending.content, -1);
        }
        return taken;
    }

    private void account(Content content, int sign) {
        memory.take(sign * content.heapBytes);
        waitingStateBytes.addAndGet(sign * content.stateBytes);
        if (content.reservedBytes > 0) {
            reservedBytes.addAndGet(content.kind.ordinal(), sign * content.reservedBytes);
        }
    }

    private void onDropped(PendingRequest pending, DropReason reason) {
        switch (reason) {
            case DEPOSED -> pending.fail(Refusals.NOT_LEADER);
            // The next tick answers it, on the apply loop.
            case ABANDONED -> pending.park();
            case NO_LEADER, TRANSFERRING, CLOSED -> {
                if (pending.onlyInTerm().isPresent()) {
                    pending.fail(Refusals.NOT_LEADER);
                } else {
                    pending.park();
                }
            }
            case BUSY, TOO_MUCH_UNCOMMITTED -> {
                if (pending.hasPlace) {
                    pending.park();
                } else {
                    pending.fail(stopped ? Refusals.SERVER_STOPPED : Refusals.TOO_MANY_REQUESTS);
                }
            }
        }
    }

    /**
     * Removes and returns the waiting request of an entry, if there is one. Ids come from the clock and may repeat if it was set back while
     * the process was down, so the whole payload is compared. Called on the apply loop.
     */
    public Optional<PendingRequest> take(ByteString data) {
        if (waiting.isEmpty()) {
            return Optional.empty();
        }
        Optional<PendingRequest> taken = Optional.ofNullable(waiting.get(RequestCodec.idOf(data))).filter(pending -> isSame(pending.data(), data))
                .filter(this::removeTaken);
        taken.ifPresent(PendingRequest::taken);
        return taken;
    }

    private boolean removeTaken(PendingRequest pending) {
        countTaken(pending.content, 1);
        return remove(pending);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // one thread writes
    private void countTaken(Content content, int sign) {
        takenStateBytes += sign * content.stateBytes;
        takenRowBytes += sign * content.heapBytes;
    }

    /** The size of the state now includes all applied requests. Called on the apply loop. */
    public void onStateCounted() {
        takenStateBytes = 0;
        takenRowBytes = 0;
    }

    /** On a follower the entry is a part of a frame, and protobuf would compare such a part byte by byte. */
    private static boolean isSame(ByteString proposed, ByteString logged) {
        return proposed.size() == logged.size() && proposed.asReadOnlyByteBuffer().equals(logged.asReadOnlyByteBuffer());
    }

    /** Undoes {@link #take}, because the entry cannot be applied yet. Called on the apply loop. */
    public void putBack(PendingRequest pending) {
        answering = true; // the next entry does not follow the last one at once, so the clock must be read
        add(pending);
        countTaken(pending.content, -1);
    }

    /**
     * A snapshot replaced the log up to this entry. Requests logged there may be in it or lost, which cannot be decided, so they are not
     * proposed again and time out. Called on the apply loop.
     */
    public void overtaken(LogMark snapshot) {
        changes.overtaken(snapshot);
        for (PendingRequest pending : waiting.values()) {
            pending.place.overtakenBy(snapshot);
        }
    }

    /**
     * Proposes requests again that were dropped, or lost in a change of leader, and answers those that waited too long. Called on the apply loop, at every
     * tick.
     *
     * @param applied the last entry that was applied
     */
    public void tick(long nowNanos, LogMark applied) {
        changes.tick(nowNanos, applied, environment.cause);
        slow.tick(nowNanos);
        for (PendingRequest pending : waiting.values()) {
            if (pending.place.takeIfPassed(applied)) {
                onDropped(pending, DropReason.NO_LEADER);
            }
        }
        List<PendingRequest> again = new ArrayList<>();
        while (again.size() < MOST_AGAIN_A_TICK && !dropped.isEmpty()) {
            again.add(dropped.remove());
        }
        for (PendingRequest pending : again) {
            pending.parked = false;
            if (nowNanos - pending.deadlineNanos() < 0) {
                retry(pending);
            } else if (remove(pending)) {
                failed.increment();
                slow.answered(pending, SlowRequest.Outcome.TIMED_OUT, nowNanos);
                pending.refuse(PendingConfChanges.NO_LEADER_IN_TIME);
            }
        }
        for (PendingRequest pending : waiting.values()) {
            if (nowNanos - pending.deadlineNanos() >= 0 && !pending.parked && remove(pending)) {
                failed.increment();
                slow.answered(pending, SlowRequest.Outcome.TIMED_OUT, nowNanos);
                pending.refuse(environment.cause.of(pending.proposedNanos(), nowNanos));
            }
        }
    }

    private void retry(PendingRequest pending) {
        Optional<Refusal> refusal = pending.isAbandoned() ? Optional.empty() : environment.check.checkAgain(pending.kind(), pending.request());
        refusal.ifPresentOrElse(pending::fail, () -> pending.attempt(pending.precondition, consensus.forProposals()));
    }

    /** Answers all waiting requests; new ones are refused from now on. */
    public void stop() {
        stopped = true;
        changes.stop();
        for (PendingRequest pending : waiting.values()) {
            if (remove(pending)) {
                pending.refuse(Refusals.SERVER_STOPPED);
            }
        }
    }

    /** The host's clock. */
    public long nowNanos() {
        return clockNanos.getAsLong();
    }

    public int size() {
        return waiting.size();
    }

    /** Payload bytes of the waiting requests. Thread-safe. */
    public long waitingBytes() {
        return memory.usedBytes();
    }

    /** An estimate of what the waiting and just applied requests will add to the size of the state. Thread-safe. */
    public long uncountedStateBytes() {
        return waitingStateBytes.get() + takenStateBytes;
    }

    /** The same for the rows of the engine. Thread-safe. */
    public long uncountedRowBytes() {
        return waitingBytes() + takenRowBytes;
    }

    /** Requests that got "too many requests" instead of being proposed. Thread-safe. */
    public long refusedAsTooMany() {
        return refusedAsTooMany.sum();
    }

    /** Proposals that were accepted and failed: timed out, given up, lost with the leader, or dropped because a queue was full. Thread-safe. */
    public long failed() {
        return failed.sum();
    }

    /** True if no request waits. */
    public boolean isIdle() {
        return waiting.isEmpty() && changes.isIdle();
    }

    /** Number of requests that consensus has accepted and that are not applied yet. Walks over the dropped ones. */
    public int underWay() {
        return waiting.size() - dropped.size() + changes.underWay();
    }

    public long nextId() {
        return ids.next();
    }

    /**
     * What is proposed.
     *
     * @param heapBytes  of the payload, and of the request's objects
     * @param stateBytes that applying it may add
     */
    private record Content(long id, RequestKind kind, InternalRaftRequest request, ByteString data, long heapBytes, long stateBytes,
                           OptionalLong onlyInTerm, long reservedBytes) {
    }

    /**
     * A request on its way through the log. It keeps the decoded request, so that this member does not parse it again when it is applied. It is
     * proposed again only if consensus has reported it as dropped, or its {@link ProposalPlace} was passed.
     */
    public final class PendingRequest extends Retry implements Reply<Object> {
        private final Content content;
        private final Precondition precondition;
        private final Reply<Object> reply;
        private final long proposedNanos;
        /** When it was accepted; 0 if it was not. Owned by the raft loop until it hands the entry over. */
        private long acceptedNanos;
        /** When the apply loop took it from the queue, and when the state machine was done with it. Owned by the apply loop. */
        private long takenNanos;
        private long appliedNanos;
        /** It is queued to be proposed again. */
        private volatile boolean parked;
        /** Queued here before: queue it again, do not refuse it, when consensus is busy. */
        private volatile boolean hasPlace;
        /** The caller has its refusal, for example a timeout. */
        private volatile boolean refused;
        private final ProposalPlace place = new ProposalPlace();

        private PendingRequest(Content content, Precondition precondition, Reply<Object> reply) {
            this.content = content;
            this.precondition = precondition;
            this.reply = reply;
            proposedNanos = clockNanos.getAsLong();
        }

        public long id() {
            return content.id;
        }

        public RequestKind kind() {
            return content.kind;
        }

        public InternalRaftRequest request() {
            return content.request;
        }

        long proposedNanos() {
            return proposedNanos;
        }

        long deadlineNanos() {
            return proposedNanos + bounds.timeoutNanos;
        }

        @Override
        public OptionalLong onlyInTerm() {
            return content.onlyInTerm;
        }

        /** A leader's checkpoint is urgent without a reservation too. If a renewal overtook it, the next leader would end the lease early. */
        @Override
        public boolean isUrgent() {
            return content.reservedBytes > 0 || content.onlyInTerm.isPresent();
        }

        @Override
        public EntryType type() {
            return EntryType.NORMAL;
        }

        @Override
        public ByteString data() {
            return content.data;
        }

        @Override
        public boolean isAbandoned() {
            return refused || !reply.isWanted();
        }

        @Override
        void send() {
            Optional<Consensus> now = consensus.forProposals();
            if (now.isPresent()) {
                now.get().propose(this);
            } else {
                park();
            }
        }

        @Override
        void park() {
            hasPlace = true;
            parked = true;
            dropped.add(this);
            environment.onDropped.run();
        }

        @Override
        void fail(Refusal refusal) {
            if (remove(this)) {
                failed.increment();
                refuse(refusal);
            }
        }

        @Override
        public void accepted(LogMark mark) {
            acceptedNanos = clockNanos.getAsLong();
            place.logged(mark);
        }

        @Override
        public void forwarded(long term) {
            acceptedNanos = clockNanos.getAsLong();
            place.forwarded(term);
        }

        @Override
        public void dropped(DropReason reason) {
            onDropped(this, reason);
        }

        /** The apply loop has taken its entry. */
        void taken() {
            answering = false;
            takenNanos = clockNanos.getAsLong();
        }

        /** The state machine is done with it. Returns the reply, to be answered once readers see the effect. Called on the apply loop. */
        public Reply<Object> applied() {
            appliedNanos = clockNanos.getAsLong();
            reply.onWork(applyNanos());
            return this;
        }

        @Override
        public void accept(Object answer) {
            answered();
            reply.accept(answer);
        }

        private void answered() {
            if (!answering) {
                answering = true;
                answeredNanos = clockNanos.getAsLong();
            }
            slow.answered(this, SlowRequest.Outcome.APPLIED, answeredNanos);
        }

        @Override
        public void refuse(Refusal refusal) {
            refused = true;
            if (appliedNanos != 0) {
                answered();
            }
            reply.refuse(refusal);
        }

        /** How long the state machine took; 0 if it was not applied. Called on the apply loop. */
        public long applyNanos() {
            return appliedNanos == 0 ? 0 : appliedNanos - takenNanos;
        }

        /** The time spent in each stage until now; the stage that it waits in gets the rest. Called on the apply loop. */
        SlowRequest.Parts parts(long nowNanos) {
            long applied = appliedNanos == 0 ? nowNanos : appliedNanos;
            long taken = takenNanos == 0 ? applied : takenNanos;
            // It may be accepted, or dropped and accepted again, at the same time; no part may become negative.
            long accepted = acceptedNanos == 0 ? taken : Math.max(proposedNanos, Math.min(acceptedNanos, taken));
            return new SlowRequest.Parts(Duration.ofNanos(accepted - proposedNanos), Duration.ofNanos(taken - accepted),
                    Duration.ofNanos(applied - taken), Duration.ofNanos(nowNanos - applied));
        }
    }
}
