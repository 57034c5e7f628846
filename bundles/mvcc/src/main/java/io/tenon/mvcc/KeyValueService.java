package io.tenon.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.auth.Demand;
import io.tenon.api.auth.Gate;
import io.tenon.api.config.Compat;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.kv.RangePages;
import io.tenon.api.kv.RangeResult;
import io.tenon.api.proposal.Precondition;
import io.tenon.api.proposal.Proposals;
import io.tenon.mvcc.BundleChecks.Bound;
import io.tenon.mvcc.read.ListMemory;
import io.tenon.mvcc.read.LongRead;
import io.tenon.mvcc.read.MvccView;
import io.tenon.mvcc.read.PartialResponse;
import io.tenon.mvcc.read.RangePageReader;
import io.tenon.mvcc.read.Ranges;
import io.tenon.mvcc.read.Reads;
import io.tenon.mvcc.read.ReservingRead;
import io.tenon.mvcc.read.ResponseLists;
import io.tenon.mvcc.read.RowPieces;
import io.tenon.mvcc.read.ScanLimit;
import io.tenon.mvcc.read.Span;
import io.tenon.spi.kv.DeleteCheck;
import io.tenon.spi.kv.WriteCheck;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.CompactionResponse;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeResponse;
import io.tenon.wire.etcdserverpb.HashKVRequest;
import io.tenon.wire.etcdserverpb.HashKVResponse;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.PutResponse;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * etcd's KV service: checks requests, proposes writes, and answers reads from the published view. {@link Mvcc} extends it by the state machine: both
 * are one registered object, so that no call arrives here once the keyspace is handed over. Thread-safe.
 */
abstract class KeyValueService implements KeyValues {
    /** Reads of at most this many keys run on the caller's thread. */
    private static final int SHORT_KEYS = 16;
    /** Ends a proposal whose call begins again, at the next version of this bundle or of a check of deletes. No client gets it. */
    private static final Refusal HANDED_OVER = Refusal.of(StatusCode.UNAVAILABLE, "etcdserver: the keyspace was handed over");
    final Reads reads;
    final MvccCounts counts;
    final BundleChecks<DeleteCheck> deleteChecks = new BundleChecks<>("deletes");
    final BundleChecks<WriteCheck> writeChecks = new BundleChecks<>("writes");
    final CompactionHashes hashes = new CompactionHashes(List.of());
    private final Proposals proposals;
    private final KeyValues successor;
    final LongRead.Tools longReads;
    private final Compat compat;
    private final RequestChecks checks;
    private final CheckCalls checkCalls = new CheckCalls();

    /** @param successor the slot of this service, which answers after the keyspace was handed over */
    KeyValueService(Proposals proposals, KeyValues successor, LongRead.Tools longReads, NodeConfig config) {
        this.proposals = proposals;
        this.successor = successor;
        this.longReads = longReads;
        reads = longReads.reads();
        compat = config.compat();
        counts = new MvccCounts(compat);
        checks = new RequestChecks(compat, () -> config.limits().maxTxnOps());
    }

    /** True if it is certain that all these leases exist. Called on the apply loop. */
    abstract boolean leasesExist(List<Long> ids);

    /** True if it is certain that the user of a transaction has the permissions for it. Called on the apply loop. */
    abstract boolean isPermitted(InternalRaftRequest txn);

    /** Empty outside of a framework, where no other bundle checks writes. */
    abstract Optional<Gate> gate();

    /** Answers a physical compaction, which is applied, when its rows are removed. Called on the apply loop. */
    abstract void answerWhenRemoved(Compaction.Waiter waiter);

    @Override
    public void range(RangeRequest request, CallContext context, Reply<RangeResult> reply) {
        if (isRefused(() -> checks.check(request), reply)) {
            return;
        }
        read(new ReadMode(!request.getSerializable(), Ranges.isShort(request, SHORT_KEYS), view -> mayFindRows(request, view)), context,
                new ReservingRead<>(longReads, counts.range((view, memory) -> range(request, view, memory)), reply,
                        () -> successor.range(request, context, reply)).request());
    }

    @Override
    public void rangePages(RangeRequest request, CallContext context, Reply<RangePages> reply) {
        if (isRefused(() -> checks.checkPages(request), reply)) {
            return;
        }
        read(new ReadMode(!request.getSerializable(), false), context,
                new ReservingRead<>(longReads, counts.range((view, memory) -> pages(request, context, view, memory)), reply,
                        () -> successor.rangePages(request, context, reply)).request());
    }

    private Consumer<Reply<RangePages>> pages(RangeRequest request, CallContext context, MvccView view, ListMemory memory) {
        ResponseHeader header = proposals.header(view.revision());
        RangePages pages = request.getCountOnly()
                ? new RangePageReader.Count(new RangePages.Page.End(List.of(), header, false, Ranges.read(request, view, memory).count()))
                : new RangePageReader(longReads, new RangePageReader.Start(request, view, header, context), memory);
        counts.read(1);
        return reply -> reply.accept(pages);
    }

    private Consumer<Reply<RangeResult>> range(RangeRequest request, MvccView view, ListMemory memory) {
        Ranges.Found found = Ranges.read(request, view, memory);
        counts.read(1);
        ResponseHeader header = proposals.header(view.revision());
        Optional<RowPieces> many = found.rows().listing();
        memory.trim();
        if (many.isEmpty()) {
            RangeResult answer = new RangeResult(header, found.rows().kvs(), found.more(), found.count());
            return reply -> reply.accept(answer);
        }
        LongRead read = LongRead.begin(longReads, new PartialResponse(found.response(header), List.of(many), found.atRevision(), memory), view);
        return reply -> read.answer(reply, () -> many.get().rows().map(rows -> new RangeResult(header, rows, found.more(), found.count())));
    }

    /** The reply of an entry whose response may lack rows: they are read now that readers see them. */
    @SuppressWarnings("unchecked") // The answer's type follows from the request's body.
    private <T extends MessageLite> Reply<Object> appliedReply(Reply<T> reply) {
        return reply.step(response -> {
            if (response instanceof PartialResponse missing) {
                LongRead read = LongRead.later(longReads, missing, reads.newest());
                read.answer(reply, read::response);
            } else {
                reply.accept((T) response);
            }
        });
    }

    @Override
    public void put(PutRequest request, CallContext context, Reply<PutResponse> reply) {
        if (isRefused(() -> checks.check(request), reply)) {
            return;
        }
        if (writeChecks.isEmpty()) {
            proposePut(request, context, reply);
        } else {
            check(new Write(txnOf(RequestOp.newBuilder().setRequestPut(request)), context, reply, () -> successor.put(request, context, reply)),
                    () -> proposePut(request, context, reply));
        }
    }

    /**
     * A request on its way through the checks of writes.
     *
     * @param elsewhere begins the call again at the slot
     */
    private record Write(TxnRequest txn, CallContext context, Reply<?> reply, Runnable elsewhere) {
    }

    private static TxnRequest txnOf(RequestOp.Builder operation) {
        return TxnRequest.newBuilder().addSuccess(operation).build();
    }

    /**
     * Runs the proposal if every {@link WriteCheck} agrees. The permissions come first, although the entry is checked for them again: neither the text nor the
     * time of an answer may tell a client without them what a check would say.
     */
    private void check(Write write, Runnable proposal) {
        Optional<Gate> closed = gate().filter(gate -> !gate.isOpen());
        if (closed.isEmpty()) {
            checkPermitted(write, proposal);
            return;
        }
        // The node's owner has a user but no credentials. The gate takes a certified name only from a call without a token.
        CallContext caller = write.context.hasUser() ? write.context.certified(write.context.caller().getUsername()) : write.context;
        closed.get().admit(new Demand.Transaction(write.txn, Demand.Freshness.LINEARIZABLE), caller,
                write.reply.step(_ -> runAtHome(write.context, write.reply, () -> checkPermitted(write, proposal))));
    }

    private void checkPermitted(Write write, Runnable proposal) {
        Optional<List<Bound<WriteCheck>>> all = writeChecks.all();
        if (reads.retired()) {
            write.elsewhere.run();
        } else if (all.isEmpty()) {
            writeChecks.await(write.reply, () -> runAtHome(write.context, write.reply, write.elsewhere));
        } else {
            checkCalls.refusal(all.get(), write.txn, write.context).ifPresentOrElse(write.reply::refuse, proposal);
        }
    }

    private void proposePut(PutRequest request, CallContext context, Reply<PutResponse> reply) {
        InternalRaftRequest entry = context.entry().setPut(request).build();
        if (request.getPrevKv()) {
            proposals.propose(entry, appliedReply(reply));
        } else {
            proposals.propose(entry, reply);
        }
    }

    @Override
    public void deleteRange(DeleteRangeRequest request, CallContext context, Reply<DeleteRangeResponse> reply) {
        if (isRefused(() -> checks.check(request), reply)) {
            return;
        }
        Runnable elsewhere = () -> successor.deleteRange(request, context, reply);
        if (writeChecks.isEmpty()) {
            proposeDelete(request, context, reply, elsewhere);
        } else {
            check(new Write(txnOf(RequestOp.newBuilder().setRequestDeleteRange(request)), context, reply, elsewhere),
                    () -> proposeDelete(request, context, reply, elsewhere));
        }
    }

    private void proposeDelete(DeleteRangeRequest request, CallContext context, Reply<DeleteRangeResponse> reply, Runnable elsewhere) {
        if (mayDelete(request, context, reply::refuse, () -> awaitChecks(context, reply, elsewhere))) {
            propose(context.entry().setDeleteRange(request).build(), deletePrecondition(request, context), reply, elsewhere);
        }
    }

    /** @param elsewhere begins the call again at the next version of this bundle: after the handover, only that one can check the precondition */
    private <T extends MessageLite> void propose(InternalRaftRequest entry, Precondition precondition, Reply<T> reply, Runnable elsewhere) {
        Reply<Object> applied = appliedReply(reply);
        if (precondition == Precondition.NONE) {
            proposals.propose(entry, applied);
            return;
        }
        Precondition current = Precondition.of(() -> reads.retired() ? Optional.of(HANDED_OVER) : Optional.empty());
        proposals.propose(entry, current.andThen(precondition), applied.step(applied::accept, refusal -> {
            if (refusal.equals(HANDED_OVER)) {
                elsewhere.run();
            } else {
                applied.refuse(refusal);
            }
        }));
    }

    /** Keys may have been added since the first attempt. */
    private Precondition deletePrecondition(MessageLite request, CallContext context) {
        return deleteChecks.isEmpty() ? Precondition.NONE : (holds, refuse) -> {
            if (mayDelete(request, context, refuse, () -> refuse.accept(HANDED_OVER))) {
                holds.run();
            }
        };
    }

    private void awaitChecks(CallContext context, Reply<?> reply, Runnable retry) {
        deleteChecks.await(reply, () -> runAtHome(context, reply, retry));
    }

    private static void runAtHome(CallContext context, Reply<?> reply, Runnable task) {
        try {
            context.home().execute(task);
        } catch (RejectedExecutionException connectionCloses) {
            reply.refuse(Refusals.SERVER_STOPPED);
        }
    }

    /** If this is false, the check that refuses answers, or {@code onUpdate} has run because this bundle or that of a check is being updated. */
    private boolean mayDelete(MessageLite request, CallContext context, Consumer<Refusal> refuse, Runnable onUpdate) {
        Optional<List<Bound<DeleteCheck>>> all = deleteChecks.all();
        if (all.isEmpty()) {
            onUpdate.run();
            return false;
        }
        List<Bound<DeleteCheck>> now = all.get();
        if (now.isEmpty()) {
            return true;
        }
        MvccView view = reads.newest();
        if (deleteChecks.all().isEmpty()) { // the view may have been withdrawn meanwhile, and have no keys
            onUpdate.run();
            return false;
        }
        return now.stream().allMatch(bound -> checkCalls.guarded(bound)
                .admits(request, (key, rangeEnd) -> view.count(Span.of(key, rangeEnd), view.revision()), context, refuse));
    }

    @Override
    public void txn(TxnRequest request, CallContext context, Reply<TxnResponse> reply) {
        if (isRefused(() -> checks.check(request), reply)) {
            return;
        }
        Runnable elsewhere = () -> successor.txn(request, context, reply);
        if (RequestChecks.isReadOnly(request)) {
            read(new ReadMode(!RequestChecks.isSerializable(request), isShort(request)), context,
                    new ReservingRead<>(longReads, (view, memory) -> readTxn(request, view, memory), reply, elsewhere).request());
        } else if (writeChecks.isEmpty()) {
            proposeTxn(request, context, reply, elsewhere);
        } else {
            check(new Write(request, context, reply, elsewhere), () -> proposeTxn(request, context, reply, elsewhere));
        }
    }

    private void proposeTxn(TxnRequest request, CallContext context, Reply<TxnResponse> reply, Runnable elsewhere) {
        if (!mayDelete(request, context, reply::refuse, () -> awaitChecks(context, reply, elsewhere))) {
            return;
        }
        InternalRaftRequest entry = context.entry().setTxn(request).build();
        Precondition deletes = deletePrecondition(request, context);
        if (ScanLimit.admits(request, reads.newest().index())) {
            proposeReadable(entry, deletes, reply, elsewhere);
        } else {
            // If the entry is proposed all the same, for an error that comes first, the apply loop keeps the limit.
            proposeOrRefuse(new Precheck(entry, Optional.of(ScanLimit.TOO_MANY_SCANS), List.of()), reply::refuse,
                    () -> proposeReadable(entry, deletes, reply, elsewhere));
        }
    }

    private void proposeReadable(InternalRaftRequest entry, Precondition deletes, Reply<TxnResponse> reply, Runnable elsewhere) {
        if (RequestChecks.readsAtRevision(entry.getTxn())) {
            Precondition readable = (holds, refuse) -> proposeIfReadable(entry, refuse, holds, () -> refuse.accept(HANDED_OVER));
            proposeIfReadable(entry, reply::refuse, () -> propose(entry, deletes.andThen(readable), reply, elsewhere), elsewhere);
        } else {
            propose(entry, deletes, reply, elsewhere);
        }
    }

    /**
     * Proposes a transaction that writes and also reads at given revisions, if these can be read: once it is logged, it may write although they cannot
     * ({@link Compares.TakenBranch#unreadable}).
     */
    private void proposeIfReadable(InternalRaftRequest entry, Consumer<Refusal> refuse, Runnable proposal, Runnable elsewhere) {
        proposals.awaitLinearizable(Reply.of(index -> {
            if (reads.retired()) {
                elsewhere.run();
            } else {
                reads.runOnWorker(new Reads.Request<>(view -> Precheck.of(entry, view, compat),
                        Reply.of(checked -> proposeOrRefuse(checked, refuse, proposal), refuse), elsewhere));
            }
        }, refuse));
    }

    /** Why a transaction cannot be read, unless it names a missing lease or its user lacks a permission: etcd reports those first. */
    private record Precheck(InternalRaftRequest entry, Optional<Refusal> refusal, List<Long> leases) {

        static Precheck of(InternalRaftRequest entry, MvccView view, Compat compat) {
            Compares.TakenBranch branch = new Compares(view).choose(entry.getTxn());
            List<Long> leases = new ArrayList<>();
            boolean[] lacksKey = {false};
            branch.forEachCheckedFirst(view, compat, operation -> {
                PutRequest put = operation.getRequestPut();
                lacksKey[0] |= (put.getIgnoreValue() || put.getIgnoreLease())
                        && view.count(Span.of(put.getKey(), ByteString.EMPTY), view.revision()) == 0;
                if (put.getLease() != 0) {
                    leases.add(put.getLease());
                }
            });
            // A missing key refuses the transaction on every member, whatever it reads.
            return new Precheck(entry, lacksKey[0] ? Optional.empty() : branch.unreadable(view), leases);
        }
    }

    private void proposeOrRefuse(Precheck checked, Consumer<Refusal> refuse, Runnable proposal) {
        if (checked.refusal.isEmpty()) {
            proposal.run();
            return;
        }
        boolean queued = proposals.onApplyLoop(() -> {
            // The refusal tells which branch is taken, or that a range has many keys, so a user who may not read these keys must not get it.
            if (leasesExist(checked.leases) && isPermitted(checked.entry)) {
                refuse.accept(checked.refusal.get());
            } else {
                proposal.run();
            }
        });
        if (!queued) {
            refuse.accept(Refusals.TOO_MANY_REQUESTS);
        }
    }

    private Consumer<Reply<TxnResponse>> readTxn(TxnRequest request, MvccView view, ListMemory memory) {
        Compares.TakenBranch takenBranch = new Compares(view).choose(request);
        takenBranch.unreadable(view).ifPresent(refusal -> {
            throw refusal.asException();
        });
        TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(takenBranch.succeeded()).setHeader(proposals.header(view.revision()));
        ResponseLists rows = new ResponseLists(memory);
        for (RequestOp operation : takenBranch.operations()) {
            Ranges.Found found = rows.range(operation.getRequestRange(), view);
            response.addResponsesBuilder().setResponseRange(found.response(PartialResponse.innerHeader(view.revision())));
        }
        Object answer = rows.of(response.build());
        counts.read(request.getCompareCount() + takenBranch.operations().size());
        counts.transaction(takenBranch.operations().size());
        return switch (answer) {
            case PartialResponse missing -> {
                LongRead read = LongRead.begin(longReads, missing, view);
                yield reply -> read.answer(reply, read::response);
            }
            case TxnResponse whole -> reply -> reply.accept(whole);
            default -> throw new IllegalStateException("neither a response nor a partial one");
        };
    }

    private static boolean isShort(TxnRequest request) {
        int operations = request.getCompareCount() + request.getSuccessCount() + request.getFailureCount();
        return operations <= SHORT_KEYS
                && request.getCompareList().stream().allMatch(compare -> compare.getRangeEnd().isEmpty())
                && request.getSuccessList().stream().allMatch(operation -> Ranges.isShort(operation.getRequestRange(), 1))
                && request.getFailureList().stream().allMatch(operation -> Ranges.isShort(operation.getRequestRange(), 1));
    }

    @Override
    public void compact(CompactionRequest request, CallContext context, Reply<CompactionResponse> reply) {
        InternalRaftRequest entry = context.entry().setCompaction(request).build();
        if (!request.getPhysical()) {
            proposals.propose(entry, reply);
            return;
        }
        proposals.propose(entry, reply.<CompactionResponse>step(answer -> answerWhenRemoved(new Compaction.Waiter(request.getRevision(), answer, reply))));
    }

    @Override
    public Optional<Refusal> complaint(MessageLite request) {
        try {
            switch (request) {
                case RangeRequest range -> checks.check(range);
                case PutRequest put -> checks.check(put);
                case DeleteRangeRequest delete -> checks.check(delete);
                case TxnRequest txn -> checks.check(txn);
                default -> { } // other requests have no invalid form
            }
            return Optional.empty();
        } catch (RefusedException e) {
            return Optional.of(e.refusal());
        }
    }

    @Override
    public void hashKv(HashKVRequest request, CallContext context, Reply<HashKVResponse> reply) {
        Function<MvccView, HashKVResponse> read = view -> {
            long startNanos = System.nanoTime();
            HashKv.Hash hash = hashes.at(request.getRevision()).orElseGet(() -> HashKv.asked(view, request.getRevision(), reads.heldIndexes()));
            counts.hashed(System.nanoTime() - startNanos);
            HashKVResponse.Builder response = HashKVResponse.newBuilder().setHeader(proposals.header(view.revision()))
                    .setHash(hash.hash()).setCompactRevision(hash.compactRevision());
            if (compat.atLeast(Compat.V3_6)) {
                response.setHashRevision(hash.revision());
            }
            return response.build();
        };
        reads.runOnWorker(new Reads.Request<>(read, reply, () -> successor.hashKv(request, context, reply)));
    }

    @Override
    public List<CompactionHash> compactionHashes() {
        return hashes.all().stream()
                .map(hash -> new CompactionHash(hash.revision(), Integer.toUnsignedLong(hash.hash()), hash.compactRevision())).toList();
    }

    /** The index alone answers the get of a missing key, so probes do not wait behind reads from the disk. */
    private static boolean mayFindRows(RangeRequest request, MvccView view) {
        return request.getRevision() > 0 || !request.getRangeEnd().isEmpty() || view.count(Span.of(request), view.revision()) > 0;
    }

    private record ReadMode(boolean isLinearizable, boolean isShort, Predicate<MvccView> mayFindRows) {
        ReadMode(boolean isLinearizable, boolean isShort) {
            this(isLinearizable, isShort, _ -> true);
        }
    }

    private <T> void read(ReadMode mode, CallContext context, Reads.Request<T> request) {
        if (!mode.isLinearizable || proposals.isCurrent()) {
            if (mode.isShort) {
                reads.runHere(request, mode.mayFindRows);
            } else {
                reads.runOnWorker(request);
            }
            return;
        }
        proposals.awaitLinearizable(new Reply<>() {
            @Override
            public void accept(Long index) {
                if (reads.retired()) {
                    // The view published here may be older than the index that the read waited for.
                    request.elsewhere().run();
                } else if (mode.isShort) {
                    reads.runAtHome(context, request, mode.mayFindRows);
                } else {
                    reads.runOnWorker(request);
                }
            }

            @Override
            public void refuse(Refusal refusal) {
                request.reply().refuse(refusal);
            }
        });
    }

    private static boolean isRefused(Runnable check, Reply<?> reply) {
        try {
            check.run();
            return false;
        } catch (RefusedException e) {
            reply.refuse(e.refusal());
            return true;
        }
    }
}
