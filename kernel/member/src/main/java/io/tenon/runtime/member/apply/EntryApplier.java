package io.tenon.runtime.member.apply;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.Consensus;
import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.LogMark;
import io.tenon.runtime.member.proposal.ProposalPipeline;
import io.tenon.runtime.member.proposal.ProposalPipeline.PendingRequest;
import io.tenon.runtime.member.proposal.QuotaGate;
import io.tenon.runtime.member.proposal.RequestCodec;
import io.tenon.runtime.member.storage.StorageCoordinator;
import io.tenon.spi.state.AlarmPort;
import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.state.DerivedRows;
import io.tenon.spi.state.MembershipPort;
import io.tenon.spi.state.Ports;
import io.tenon.spi.state.RequestKind;
import io.tenon.spi.state.Rows;
import io.tenon.spi.state.StateMachine;
import io.tenon.spi.storage.Bucket;
import io.tenon.wire.etcdserverpb.AlarmType;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies one entry after the other to the state machines, and collects the answers for callers of this member. Owned by the apply loop. */
final class EntryApplier {
    private static final Logger LOG = LoggerFactory.getLogger(EntryApplier.class);
    private static final String DEPLOY_HINT = "deploy the bundle that applies it";

    private final Dependencies parts;
    private final EntryContext context = new EntryContext();
    private final Supplier<Optional<Consensus>> consensus;
    private final Consumer<Runnable> onLoop;
    private final Runnable onAnswer;
    private final ReplyBatch replyBatch = new ReplyBatch();
    private boolean awaitingConfState;
    private long complainedAbout;
    /** The index of the entry that waits for space in the heap; 0 if there is none. Read by any thread. */
    private volatile long awaitingHeap;

    /** The parts that entries are applied to, the headers of responses by their revision, and the records of time and heap. */
    record Dependencies(StateMachines machines, StorageCoordinator storage, ProposalPipeline pipeline, LongFunction<ResponseHeader> headers,
                        ApplyTimes times, StateMemory memory) {
    }

    /**
     * @param onLoop   runs work between two steps of the apply loop; called on any thread
     * @param onAnswer called when there is an answer that does not belong to an entry of this step
     */
    EntryApplier(Dependencies parts, Supplier<Optional<Consensus>> consensus, Consumer<Runnable> onLoop, Runnable onAnswer) {
        this.parts = parts;
        this.consensus = consensus;
        this.onLoop = onLoop;
        this.onAnswer = onAnswer;
    }

    /** False when the entry cannot be applied now; it stays the next one. */
    boolean apply(Entry entry, LogMark mark, long nowNanos) {
        if (awaitingHeap == entry.index() && parts.memory.isAboveMaximum()) {
            parts.memory.shortage().ifPresent(advice -> complain(entry, "a larger heap", advice));
            return false;
        } else if (awaitsHeap()) {
            awaitingHeap = 0;
        }
        context.at(mark, nowNanos);
        return switch (entry.type()) {
            case NORMAL -> entry.data().isEmpty() || applyRequest(entry);
            case CONF_CHANGE, CONF_CHANGE_V2 -> applyConfChange(entry, mark, nowNanos);
        };
    }

    /** True while the rows of a change of the configuration are not complete: nothing may be applied meanwhile. */
    boolean awaitsConfState() {
        return awaitingConfState;
    }

    /** True if the last attempt to apply an entry has found no space for it in the heap. Thread-safe. */
    boolean awaitsHeap() {
        return awaitingHeap != 0;
    }

    /** A snapshot has replaced the state, and the entry that waited. */
    void onStateReplaced() {
        awaitingHeap = 0;
        parts.memory.onLoad();
    }

    /** The context for work of the machines between entries. */
    ApplyContext between(LogMark applied, long nowNanos) {
        return context.at(applied, nowNanos);
    }

    /** Sends the collected answers; returns how many. */
    int sendAnswers() {
        return replyBatch.send();
    }

    private boolean applyRequest(Entry entry) {
        Optional<PendingRequest> pending = parts.pipeline.take(entry.data());
        InternalRaftRequest request;
        try {
            request = pending.isPresent() ? pending.get().request() : RequestCodec.parse(entry.data());
        } catch (RequestCodec.UnreadableRequestException unreadable) {
            complain(entry, unreadable.getMessage(), DEPLOY_HINT);
            return false;
        }
        Optional<RequestKind> kind = pending.isPresent() ? Optional.of(pending.get().kind()) : RequestCodec.kindOf(request);
        if (kind.isEmpty() && asksForNothing(request)) {
            return true;
        }
        Optional<StateMachine> machine = kind.flatMap(parts.machines::of);
        if (machine.isEmpty()) {
            pending.ifPresent(parts.pipeline::putBack);
            complain(entry, kind.map(Enum::name).orElse("a newer version"), DEPLOY_HINT);
            return false;
        }
        if (parts.memory.isAboveMaximum() && QuotaGate.addedHeapBytes(kind.get(), request) > 0
                && !AlarmGate.lacksSpace(parts.machines.alarms(), kind.get(), request)) {
            pending.ifPresent(parts.pipeline::putBack);
            awaitingHeap = entry.index();
            return false;
        }
        if (pending.isPresent()) {
            context.awaited();
        }
        long startNanos = pending.isPresent() ? 0 : parts.pipeline.nowNanos();
        Object answer = applyTo(machine.get(), kind.get(), request);
        if (answer == MembershipPort.UNDECIDED) {
            pending.ifPresent(parts.pipeline::putBack);
            return false;
        }
        if (pending.isPresent()) {
            replyBatch.add(pending.get().applied(), answer);
            parts.times.record(kind.get(), request, answer, pending.get().applyNanos());
        } else {
            parts.times.record(kind.get(), request, answer, parts.pipeline.nowNanos() - startNanos);
        }
        return true;
    }

    /** A body that this version does not know is in the unknown fields. The one for etcd's own tests has no effect in etcd either. */
    private static boolean asksForNothing(InternalRaftRequest request) {
        return request.hasDowngradeVersionTest() || request.getUnknownFields().asMap().isEmpty();
    }

    /** The reason if the user of this request lacks permission now. */
    Optional<Refusal> refusalOfUser(LogMark applied, long nowNanos, InternalRaftRequest request) {
        try {
            RequestCodec.kindOf(request).ifPresent(kind -> parts.machines.permissions().check(context.at(applied, nowNanos).awaited(), kind, request));
            return Optional.empty();
        } catch (RefusedException refused) {
            return Optional.of(refused.refusal());
        }
    }

    private Object applyTo(StateMachine machine, RequestKind kind, InternalRaftRequest request) {
        try {
            AlarmGate.check(parts.machines.alarms(), kind, request);
            if (!parts.machines.alarms().overridesPermissions()) {
                parts.machines.permissions().check(context, kind, request);
            }
            return machine.apply(context, kind, request);
        } catch (RefusedException refused) {
            return refused.refusal();
        }
    }

    private void complain(Entry entry, String needs, String hint) {
        if (complainedAbout != entry.index()) {
            complainedAbout = entry.index();
            LOG.error("apply loop stopped before an entry index={} needs=\"{}\" hint=\"{}\"", entry.index(), needs, hint);
        }
    }

    private boolean applyConfChange(Entry entry, LogMark mark, long nowNanos) {
        MembershipPort.Outcome outcome = parts.machines.membership().applyConfChange(context, ConfChangeParser.parse(entry));
        if (outcome.refusal().equals(Optional.of(MembershipPort.UNDECIDED))) {
            return false;
        }
        awaitingConfState = true;
        parts.storage.entryIncomplete();
        consensus.get().orElseThrow().applyConfChange(outcome.change(), confState -> onLoop.accept(() -> {
            storeConfState(mark, nowNanos, confState);
            answer(entry, outcome);
        }));
        return true;
    }

    private void storeConfState(LogMark mark, long nowNanos, ConfState confState) {
        parts.machines.membership().storeConfState(context.at(mark, nowNanos), confState);
        awaitingConfState = false;
        parts.storage.entryComplete();
    }

    /** Answers the caller of a change once readers see its effect. */
    private void answer(Entry entry, MembershipPort.Outcome outcome) {
        onAnswer.run();
        parts.pipeline.changes().take(outcome.change().id(), entry.data())
                .ifPresent(reply -> replyBatch.add(reply, outcome.refusal().isPresent() ? outcome.refusal().get() : parts.machines.membership().members()));
    }

    /** What alarms forbid when an entry is applied; the same on every member, because alarms are replicated. */
    static final class AlarmGate {

        private AlarmGate() {
        }

        /** @throws io.tenon.api.RefusedException an alarm forbids it */
        static void check(AlarmPort alarms, RequestKind kind, InternalRaftRequest request) {
            if (alarms.inForce(AlarmType.CORRUPT) && changesData(kind)) {
                throw Refusals.CORRUPT_CLUSTER.asException();
            }
            if (lacksSpace(alarms, kind, request)) {
                throw Refusals.NO_SPACE.asException();
            }
        }

        private static boolean lacksSpace(AlarmPort alarms, RequestKind kind, InternalRaftRequest request) {
            return alarms.inForce(AlarmType.NOSPACE) && QuotaGate.cost(kind, request) > 0;
        }

        private static boolean changesData(RequestKind kind) {
            return switch (kind) {
                case RANGE, PUT, DELETE_RANGE, TXN, COMPACTION, LEASE_GRANT, LEASE_REVOKE -> true;
                case LEASE_CHECKPOINT, ALARM, AUTH, CLUSTER_VERSION_SET, CLUSTER_MEMBER_ATTR_SET, DOWNGRADE_INFO_SET, V2 -> false;
            };
        }
    }

    /** Answers of one step of the apply loop, which are sent once readers see the state that they report. */
    private static final class ReplyBatch {
        private final List<Reply<Object>> waiting = new ArrayList<>();
        private final List<Object> answers = new ArrayList<>();

        /** @param answer of the type that the reply takes, or a {@link Refusal} */
        @SuppressWarnings("unchecked") // The reply takes the type that the machine answers with: the contract of Proposals.
        void add(Reply<?> reply, Object answer) {
            waiting.add((Reply<Object>) reply);
            answers.add(answer);
        }

        int send() {
            int count = waiting.size();
            for (int at = 0; at < count; at++) {
                if (answers.get(at) instanceof Refusal refusal) {
                    waiting.get(at).refuse(refusal);
                } else {
                    waiting.get(at).accept(answers.get(at));
                }
            }
            waiting.clear();
            answers.clear();
            return count;
        }
    }

    /** The context of the entry that is being applied; one object, reused for each entry. */
    private final class EntryContext implements ApplyContext {
        private LogMark mark = LogMark.ZERO;
        private boolean answered;
        private long nowNanos;

        EntryContext at(LogMark entryMark, long entryNanos) {
            mark = entryMark;
            nowNanos = entryNanos;
            answered = false;
            return this;
        }

        EntryContext awaited() {
            answered = true;
            return this;
        }

        @Override
        public LogMark mark() {
            return mark;
        }

        @Override
        public void put(Bucket bucket, byte[] key, byte[] value) {
            parts.storage.put(bucket, key, value);
        }

        @Override
        public void putAll(DerivedRows rows) {
            parts.storage.putAll(rows);
        }

        @Override
        public void delete(Bucket bucket, byte[] key) {
            parts.storage.delete(bucket, key);
        }

        @Override
        public int makeRoomForDeletions() {
            return parts.storage.makeRoomForDeletions(mark, nowNanos);
        }

        @Override
        public Rows rows() {
            return parts.storage.rows();
        }

        @Override
        public ResponseHeader header(long revision) {
            return parts.headers.apply(revision);
        }

        @Override
        public boolean answered() {
            return answered;
        }

        @Override
        public long nowNanos() {
            return nowNanos;
        }

        @Override
        public Ports ports() {
            return parts.machines;
        }
    }
}
