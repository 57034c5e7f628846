package io.tenon.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.StatusCode;
import io.tenon.api.config.Compat;
import io.tenon.mvcc.index.KeyVersion;
import io.tenon.mvcc.index.RevisionRow;
import io.tenon.mvcc.index.RowSummaries;
import io.tenon.mvcc.read.MvccView;
import io.tenon.mvcc.read.PartialResponse;
import io.tenon.mvcc.read.ResponseLists;
import io.tenon.mvcc.read.ResponseRows;
import io.tenon.mvcc.read.Span;
import io.tenon.mvcc.read.StoredKeyValue;
import io.tenon.spi.history.HistoryKeeper;
import io.tenon.spi.history.HistoryKeeper.Deletion;
import io.tenon.spi.state.ApplyContext;
import io.tenon.spi.state.Change;
import io.tenon.spi.state.LeasePort;
import io.tenon.spi.state.MembershipPort;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.RowKeys;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeResponse;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.PutResponse;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import io.tenon.wire.etcdserverpb.ResponseOp;
import io.tenon.wire.etcdserverpb.TxnResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Applies one entry as one revision. Changes are in the index and in the rows at once; {@link #finish} makes the revision and notifies the watchers.
 * Without a change there is no revision. Every refusal is found before the first change, so that an entry applies completely or not at all.
 *
 * <p>Requests return their response, or a {@link PartialResponse} if it has many or large rows.
 *
 * <p>A range and the keys of a lease are deleted in runs, and no object stays for a deleted key: the kernel gets each run as {@link Tombstones} (ADR 100).
 * Puts that keep their values may also write far more than their entry has, so the kernel gets all but the first ones as {@link KeptValue}.
 */
final class WriteTxn {
    static final Refusal NO_REVISION_LEFT = Refusal.of(StatusCode.RESOURCE_EXHAUSTED, "etcdserver: mvcc: the last revision is reached");
    /** Limits of the keys in a run. */
    static final int MAX_RUN_KEYS = 1024;
    private static final int MAX_RUN_BYTES = 4 << 20;
    /** Until the kept values of an entry reach this size, their rows are written like others, so that an ordinary entry reads each of them once. */
    private static final int MAX_PLAIN_KEPT_BYTES = 64 << 10;
    private static final byte[] NO_KEY = {};
    private final ApplyContext context;
    private final Keyspace keyspace;
    private final MvccCounts counts;
    private final LeasePort leases;
    private final long main;
    private final RevisionChanges changes = new RevisionChanges();
    private final KeyVersion made = new KeyVersion();
    private final ResponseLists rows;
    /** Why a range cannot be read. The client gets this in the place of the response, so later ranges are not read. */
    private Optional<Refusal> unreadable = Optional.empty();
    /** Empty before the first deletion of a range, so that a put allocates nothing for it. */
    private Optional<DeletedRanges> deletedRanges = Optional.empty();
    private int operations;
    private int puts;
    private long putBytes;
    private long keptBytes;
    private int deletions;
    private int deletedKeys;
    private byte[] lowestDeleted = NO_KEY;
    private byte[] highestDeleted = NO_KEY;

    WriteTxn(ApplyContext context, Keyspace keyspace, MvccCounts counts, ResponseLists rows) {
        this.context = context;
        this.keyspace = keyspace;
        this.counts = counts;
        this.rows = rows;
        leases = context.ports().leases();
        main = keyspace.revision() + 1;
    }

    /** A put that is an entry of its own. */
    Object put(PutRequest request) {
        checkRevision();
        checkLease(request);
        checkKey(request);
        ResponseRows previous = putKey(request);
        return rows.ofWrite(putResponse(context.header(finish()), previous));
    }

    /** A deletion that is an entry of its own. */
    Object deleteRange(DeleteRangeRequest request) {
        checkRevision();
        DeleteRangeResponse response = delete(request);
        return rows.ofWrite(response.toBuilder().setHeader(context.header(finish())).build());
    }

    /** Deletes these keys, and returns the newest revision. */
    long delete(List<ByteString> keys) {
        checkRevision();
        for (int from = 0; from < keys.size(); from += MAX_RUN_KEYS) {
            List<ByteString> run = keys.subList(from, Math.min(keys.size(), from + MAX_RUN_KEYS));
            deleteRun(() -> run.stream().map(ByteString::toByteArray).iterator(), Tombstones.Candidates.of(run));
        }
        deletions += keys.size();
        return finish();
    }

    /**
     * Also returns a refusal after the changes, if a range cannot be read and this does not stop the transaction.
     *
     * @param compat decides which of several errors the client gets, and never the effect
     */
    Object txn(InternalRaftRequest entry, Compat compat) {
        TxnResponse.Builder response = run(checkedBranch(entry, compat));
        TxnResponse answer = response.setHeader(context.header(finish())).build();
        if (unreadable.isPresent()) {
            rows.abandon();
            return unreadable.get();
        }
        return rows.ofWrite(answer);
    }

    /** The view of this method must not outlive it: it would keep the index from before the changes in memory. */
    private Compares.TakenBranch checkedBranch(InternalRaftRequest entry, Compat compat) {
        MvccView before = view();
        Compares.TakenBranch branch = new Compares(before).choose(entry.getTxn());
        branch.forEachCheckedFirst(before, compat, operation -> checkChange(operation, compat));
        unreadable = branch.unreadable(before);
        if (unreadable.isPresent() && !isAppliedDespiteRange(branch, entry, compat)) {
            throw unreadable.get().asException();
        }
        return branch;
    }

    /** Whether the other members make the changes of a transaction although one of its ranges cannot be read. */
    private boolean isAppliedDespiteRange(Compares.TakenBranch branch, InternalRaftRequest entry, Compat compat) {
        try {
            branch.forEach(operation -> checkChange(operation, compat));
        } catch (RefusedException laterError) {
            // No member applies it, and the client gets the error of the range, which comes first.
            return false;
        }
        return branch.mayWrite() && !branch.hasUnreadableNestedRange(view())
                && !context.ports().membership().peersFollow(MembershipPort.PeerRule.CHECKS_REVISIONS_OF_RANGES, context, entry);
    }

    /** Inside of a transaction etcd looks for the key before the lease, up to 3.6. */
    private void checkChange(RequestOp operation, Compat compat) {
        if (operation.hasRequestPut() || operation.hasRequestDeleteRange()) {
            checkRevision();
        }
        if (operation.hasRequestPut()) {
            if (compat.atLeast(Compat.V3_7)) {
                checkLease(operation.getRequestPut());
            }
            checkKey(operation.getRequestPut());
            checkLease(operation.getRequestPut());
        }
    }

    private void checkRevision() {
        if (keyspace.revision() >= Keyspace.LAST_REVISION) {
            throw NO_REVISION_LEFT.asException();
        }
    }

    private void checkLease(PutRequest request) {
        if (request.getLease() != 0 && !leases.exists(request.getLease())) {
            throw Refusals.LEASE_NOT_FOUND.asException();
        }
    }

    /** A put that keeps the value or the lease needs a key that exists. */
    private void checkKey(PutRequest request) {
        if ((request.getIgnoreValue() || request.getIgnoreLease())
                && !keyspace.index().current().find(request.getKey().toByteArray(), Long.MAX_VALUE, made)) {
            throw Refusals.KEY_NOT_FOUND.asException();
        }
    }

    private TxnResponse.Builder run(Compares.TakenBranch branch) {
        TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(branch.succeeded());
        Iterator<Compares.TakenBranch> nested = branch.nested().iterator();
        for (RequestOp operation : branch.operations()) {
            operations++;
            ResponseOp.Builder inner = ResponseOp.newBuilder();
            switch (operation.getRequestCase()) {
                case REQUEST_RANGE -> inner.setResponseRange(range(operation.getRequestRange()));
                case REQUEST_PUT -> {
                    ResponseRows previous = putKey(operation.getRequestPut());
                    inner.setResponsePut(putResponse(PartialResponse.innerHeader(revision()), previous));
                }
                case REQUEST_DELETE_RANGE -> inner.setResponseDeleteRange(delete(operation.getRequestDeleteRange()));
                // etcd leaves the header of a nested transaction empty, but present.
                case REQUEST_TXN -> inner.setResponseTxn(run(nested.next()).setHeader(ResponseHeader.getDefaultInstance()));
                case REQUEST_NOT_SET -> { }
            }
            response.addResponses(inner);
        }
        return response;
    }

    private RangeResponse range(RangeRequest request) {
        if (!context.answered() || unreadable.isPresent()) {
            return RangeResponse.getDefaultInstance();
        }
        counts.read(1);
        return rows.rangeOfWrite(request, view(), main - 1).response(PartialResponse.innerHeader(revision()));
    }

    /** Makes a put that was checked, and returns the key's previous row if the request asks for it and a client waits for it. */
    private ResponseRows putKey(PutRequest request) {
        byte[] key = request.getKey().toByteArray();
        ByteString sharedKey = UnsafeByteOperations.unsafeWrap(key);
        Optional<RevisionRow> kept = request.getIgnoreValue() && keyspace.index().current().find(key, Long.MAX_VALUE, made)
                ? Optional.of(new RevisionRow(made.main(), made.sub(), false)) : Optional.empty();
        ResponseRows previous = request.getPrevKv() && context.answered()
                ? rows.previous(Span.of(request.getKey(), ByteString.EMPTY), PutResponse.PREV_KV_FIELD_NUMBER, view(), main - 1) : rows.none();
        // A transaction that first deletes the key would crash every Go etcd; no member lets it into the log.
        ByteString value = kept.isPresent() ? StoredKeyValue.parse(view().row(kept.get().main(), kept.get().sub())).valueSlice()
                : request.getIgnoreValue() ? ByteString.EMPTY : request.getValue();
        long oldLease = leases.leaseOf(sharedKey);
        long lease = request.getIgnoreLease() ? oldLease : request.getLease();
        long sub = changes.count();
        puts++;
        putBytes += key.length + value.size();
        keyspace.index().put(key, main, sub, made);
        var numbers = new StoredKeyValue.Numbers(made.created(), main, made.version(), lease);
        byte[] row = StoredKeyValue.encode(key, numbers, value);
        byte[] rowKey = RowKeys.put(main, sub);
        // No member logs two puts of one key. If a log had them, each read of a derived row would compute all earlier ones.
        if (kept.isPresent() && keptBytes >= MAX_PLAIN_KEPT_BYTES && kept.get().main() < main) {
            context.putAll(new KeptValue(new RevisionRow(main, sub, false), kept.get(), numbers, (long) rowKey.length + row.length));
        } else {
            context.put(Bucket.KEY, rowKey, row);
            keptBytes += kept.isPresent() ? value.size() : 0;
        }
        keyspace.summaries().add(new RevisionRow(main, sub, false), RowSummaries.summarize(rowKey, row));
        keyspace.changed(key);
        if (deletedRanges.isPresent()) {
            deletedRanges.get().remove(key);
        }
        if (lease != oldLease) {
            leases.attach(lease, sharedKey);
        }
        changes.add(new Change(Change.Type.PUT, sharedKey, UnsafeByteOperations.unsafeWrap(row), made.version() == 1));
        return previous;
    }

    private static PutResponse putResponse(ResponseHeader header, ResponseRows previous) {
        PutResponse.Builder response = PutResponse.newBuilder().setHeader(header);
        previous.messages().forEach(response::setPrevKv);
        return response.build();
    }

    private DeleteRangeResponse delete(DeleteRangeRequest request) {
        deletions++;
        Span span = Span.of(request);
        ResponseRows previous = request.getPrevKv() && context.answered()
                ? rows.previous(span, DeleteRangeResponse.PREV_KVS_FIELD_NUMBER, view(), main - 1) : rows.none();
        int deletedBefore = deletedKeys;
        if (request.getRangeEnd().isEmpty()) {
            deleteKey(span.from());
        } else {
            deletedRanges = deletedRanges.or(() -> Optional.of(new DeletedRanges()));
            deletedRanges.orElseThrow().add(span.from(), span.to()).forEach(this::deleteKeys);
        }
        return DeleteRangeResponse.newBuilder().setHeader(PartialResponse.innerHeader(revision())).setDeleted(deletedKeys - deletedBefore)
                .addAllPrevKvs(previous.messages()).build();
    }

    private void deleteKeys(DeletedRanges.Range range) {
        byte[] from = range.from();
        for (NextKeys next = nextKeys(from, range.to()); !next.keys.isEmpty(); next = nextKeys(from, range.to())) {
            if (next.isPutByThisEntry) {
                deleteKey(next.keys.getFirst());
            } else {
                deleteRun(next.keys, Tombstones.Candidates.from(from, main - 1));
            }
            from = Arrays.copyOf(next.keys.getLast(), next.keys.getLast().length + 1);
        }
    }

    private NextKeys nextKeys(byte[] from, byte[] to) {
        NextKeys next = new NextKeys();
        keyspace.index().current().scan(from, to, Long.MAX_VALUE, next::add);
        return next;
    }

    /** The first keys of a range, for one run. A key that this entry has put comes alone, because a run finds its keys at the revision before. */
    private final class NextKeys {
        private final List<byte[]> keys = new ArrayList<>();
        private long sizeBytes;
        private boolean isPutByThisEntry;

        /** Returns false if no further key is wanted. */
        boolean add(KeyVersion found) {
            if (found.main() == main && !keys.isEmpty()) {
                return false;
            }
            isPutByThisEntry = found.main() == main;
            keys.add(found.key());
            sizeBytes += keys.getLast().length;
            return !isPutByThisEntry && keys.size() < MAX_RUN_KEYS && sizeBytes < MAX_RUN_BYTES;
        }
    }

    /** @param candidates finds these keys again, without holding copies of them */
    private void deleteRun(Iterable<byte[]> keys, Tombstones.Candidates candidates) {
        RevisionRow first = new RevisionRow(main, changes.count(), true);
        int count = 0;
        long sizeBytes = 0;
        for (byte[] key : keys) {
            Optional<byte[]> row = remove(key);
            if (row.isPresent()) {
                count++;
                sizeBytes += RowKeys.TOMBSTONE_BYTES + row.get().length;
            }
        }
        if (count > 0) {
            context.putAll(new Tombstones(first, count, sizeBytes, candidates, keyspace.followIndex()));
        }
    }

    /** Deletes a key that the entry itself contains, so that its row is no larger than the entry. */
    private void deleteKey(byte[] key) {
        long sub = changes.count();
        remove(key).ifPresent(row -> context.put(Bucket.KEY, RowKeys.tombstone(main, sub), row));
    }

    /** Deletes a key from the state in memory, and returns the row that the caller has to write. Empty, and nothing changes, if the key has no value. */
    private Optional<byte[]> remove(byte[] key) {
        long sub = changes.count();
        if (!keyspace.index().remove(key, main, sub)) {
            return Optional.empty();
        }
        lowestDeleted = deletedKeys == 0 || Arrays.compareUnsigned(key, lowestDeleted) < 0 ? key : lowestDeleted;
        highestDeleted = Arrays.compareUnsigned(key, highestDeleted) > 0 ? key : highestDeleted;
        deletedKeys++;
        byte[] row = StoredKeyValue.tombstone(key);
        keyspace.summaries().add(new RevisionRow(main, sub, true), RowSummaries.summarize(RowKeys.tombstone(main, sub), row));
        keyspace.changed(key);
        ByteString sharedKey = UnsafeByteOperations.unsafeWrap(key);
        leases.detach(sharedKey);
        changes.add(new Change(Change.Type.DELETE, sharedKey, UnsafeByteOperations.unsafeWrap(StoredKeyValue.deletion(key, main)), false));
        return Optional.of(row);
    }

    boolean hasDeleted() {
        return deletedKeys > 0;
    }

    /** The keys that this entry has deleted, of which there is at least one. */
    Deletion deletion(HistoryKeeper.Request request, String user) {
        return new Deletion(main, deletedKeys, UnsafeByteOperations.unsafeWrap(lowestDeleted), UnsafeByteOperations.unsafeWrap(highestDeleted), request, user);
    }

    /** The state with the changes so far. */
    private MvccView view() {
        return new MvccView(keyspace.index().current(), context.rows(), revision(), keyspace.compactRevision());
    }

    /** The revision that a request inside of the transaction sees and returns. */
    private long revision() {
        return changes.count() == 0 ? main - 1 : main;
    }

    /** Makes the revision, if anything was changed, and returns the newest. */
    private long finish() {
        if (changes.count() > 0) {
            keyspace.advance(main);
            changes.announce(main, context.ports().events());
        }
        counts.applied(puts, putBytes, deletions, operations);
        return keyspace.revision();
    }
}
