package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.StatusCode;
import io.tenon.api.history.KeyPattern;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.api.history.RestoreListener;
import io.tenon.api.history.RestoreRequest;
import io.tenon.api.history.RestoreRequest.Leaseless;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.api.history.RestoreResult;
import io.tenon.spi.history.RestorePlan;
import io.tenon.spi.history.RestorePlan.Role;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * Writes keys back by transactions, several at a time. A transaction has a nested one for each key, which does nothing if the key was changed since it was
 * read. So a transaction may be sent again when its outcome is unknown, for example because the leader has ended. Used once, by one thread.
 */
final class KeyRestorer {
    /** Transactions that wait for their answers. */
    private static final int MOST_SENT = 16;
    private static final int ENOUGH_BYTES = 256 << 10;
    /** Of the numbers and tags around a key and its value. */
    private static final int FRAME_BYTES = 64;
    /** Of the transaction of one key. */
    private static final int MAX_COMPARISONS = 2;
    private static final long ANSWER_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long PAUSE_MILLIS = 100;
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long PROGRESS_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final String CHANGED_MEANWHILE = "a client wrote it during the restore";
    /** Errors that end by themselves, in a cluster that has a quorum. */
    private static final Set<StatusCode> PASSING = Set.of(StatusCode.UNAVAILABLE, StatusCode.DEADLINE_EXCEEDED, StatusCode.UNKNOWN);

    private final NodeRequests node;
    private final RestoreRequest request;
    private final Existing existing;
    private final RestoreListener listener;
    private final int maxKeys;
    private final List<WantedKey> unsent = new ArrayList<>();
    private long unsentBytes;
    private final List<Written> watched = new ArrayList<>();
    private final Deque<Batch> sent = new ArrayDeque<>();
    private Set<Long> leases;
    private long nextProgressNanos = System.nanoTime() + PROGRESS_NANOS;
    private long lastAnswerNanos = System.nanoTime();
    private long total;
    private long restored;
    private long bytes;
    private long withLease;
    private long same;
    private long changed;
    private long leaseEnded;
    private long tooLarge;
    private long deletedAgain;

    /** What happens to a key that exists with another value. */
    enum Existing { KEEP, REPLACE }

    /** Returns the keys one after the other, and is empty at the end. May block. */
    @FunctionalInterface
    interface KeySource {
        Optional<WantedKey> next() throws InterruptedException, IOException;
    }

    /**
     * A key as it should be again.
     *
     * @param deletedAgain whether a later value of the key was deleted, too: then the key stays absent
     * @param kind         of its object; empty for other keys
     * @param plan         present if an interpreter has decided to write it
     */
    record WantedKey(KeyValue kv, BooleanSupplier deletedAgain, String kind, Optional<RestorePlan.Write> plan) {

        WantedKey(KeyValue kv, BooleanSupplier deletedAgain) {
            this(kv, deletedAgain, "", Optional.empty());
        }

        /** A key that is restored whatever was deleted since. */
        WantedKey(KeyValue kv) {
            this(kv, () -> false);
        }

        /** Reads the value. */
        WantedKey(RestorePlan.Write plan) {
            this(KeyValue.newBuilder().setKey(plan.item().key()).setValue(plan.value().get()).build(), () -> false, plan.item().kind(), Optional.of(plan));
        }

        ByteString key() {
            return kv.getKey();
        }

        ByteString value() {
            return kv.getValue();
        }

        long lease() {
            return kv.getLease();
        }

        int sizeBytes() {
            return key().size() + value().size();
        }

        private long requestBytes() {
            return (long) sizeBytes() + key().size() + FRAME_BYTES + plan.flatMap(RestorePlan.Write::absentKey).map(ByteString::size).orElse(0);
        }

        private boolean has(Role role) {
            return plan.filter(write -> write.role() == role).isPresent();
        }
    }

    /** An object that is expected to stay, and the revision in which it was written. */
    record Written(RestoreItem item, long revision) {
    }

    /** Keys of one transaction. */
    private record Batch(List<Write> writes, CompletableFuture<TxnResponse> answer, long sentNanos) {
    }

    /**
     * @param seenRevision of the key as it is now; 0 if it is absent
     * @param lease        to attach the key to
     */
    private record Write(WantedKey wanted, long seenRevision, long lease) {
    }

    KeyRestorer(NodeRequests node, RestoreRequest request, Existing existing, RestoreListener listener) throws InterruptedException {
        this.node = node;
        this.request = request;
        this.existing = existing;
        this.listener = listener;
        // The comparisons of a nested transaction count, too.
        maxKeys = Math.max(1, node.mostOperations() - MAX_COMPARISONS);
        leases = node.leases();
    }

    /** Counts a key of the source. */
    void countRead() throws InterruptedException {
        total++;
        tellProgress();
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    /** Restores a key, at the latest in {@link #awaitAll}. Each key comes once. */
    void add(WantedKey key) throws InterruptedException {
        addTogether(List.of(key));
    }

    /** Restores keys in one transaction. If they are too many for that, the first ones are committed before the others. */
    void addUnit(List<RestorePlan.Write> unit) throws InterruptedException {
        List<WantedKey> first = new ArrayList<>();
        long firstBytes = 0;
        for (RestorePlan.Write write : unit) {
            WantedKey key = new WantedKey(write);
            firstBytes += key.requestBytes();
            if (!first.isEmpty() && (first.size() == maxKeys || firstBytes > node.mostRequestBytes() / 2)) {
                break;
            }
            first.add(key);
        }
        addTogether(first);
        if (first.size() < unit.size()) {
            awaitAll();
            for (RestorePlan.Write write : unit.subList(first.size(), unit.size())) {
                add(new WantedKey(write));
            }
        }
    }

    private void addTogether(List<WantedKey> keys) throws InterruptedException {
        long keysBytes = keys.stream().mapToLong(WantedKey::requestBytes).sum();
        if (!unsent.isEmpty() && (unsent.size() + keys.size() > maxKeys || unsentBytes + keysBytes > Math.min(ENOUGH_BYTES, node.mostRequestBytes() / 2))) {
            send();
        }
        unsent.addAll(keys);
        unsentBytes += keysBytes;
    }

    /** All keys that were added are committed on return. */
    void awaitAll() throws InterruptedException {
        send();
        while (!sent.isEmpty()) {
            finish(sent.remove());
        }
    }

    /** Reports a key that exists and is not written. */
    void keep(RestoreItem item) {
        same += item.outcome() == Outcome.UNCHANGED ? 1 : 0;
        changed += item.outcome() == Outcome.SKIP ? 1 : 0;
        listener.onItem(item);
    }

    private void keep(WantedKey wanted, Outcome outcome, String reason) {
        keep(new RestoreItem(wanted.key(), wanted.kind, outcome, reason));
    }

    private void skip(WantedKey wanted, String reason) {
        listener.onItem(new RestoreItem(wanted.key(), wanted.kind, Outcome.SKIP, reason));
    }

    private void skipDeletedAgain(WantedKey wanted) {
        deletedAgain++;
        skip(wanted, "it was written and deleted again since");
    }

    /** Gives up the transactions that have no answer yet, so that the node does not repeat them after the command has ended. */
    void abandon() {
        sent.forEach(batch -> batch.answer.cancel(false));
    }

    long restored() {
        return restored;
    }

    List<Written> watched() {
        return watched;
    }

    /** @param gone keys that should have come, but have no value any more */
    RestoreResult result(long gone, List<String> warnings) {
        return new RestoreResult(total, restored, bytes, withLease, same, changed, leaseEnded, gone, tooLarge, deletedAgain, warnings);
    }

    private void send() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        List<Write> writes = new ArrayList<>();
        for (WantedKey key : unsent) {
            compare(key).ifPresent(writes::add);
        }
        unsent.clear();
        unsentBytes = 0;
        if (request.mode() == Mode.DRY_RUN) {
            writes.forEach(write -> count(write, 0));
        } else if (!writes.isEmpty()) {
            lastAnswerNanos = sent.isEmpty() ? System.nanoTime() : lastAnswerNanos;
            sent.add(new Batch(writes, node.write(transaction(writes)), System.nanoTime()));
        }
        if (sent.size() >= MOST_SENT) {
            finish(sent.remove());
        }
        tellProgress();
    }

    private void tellProgress() {
        if (System.nanoTime() - nextProgressNanos >= 0) {
            nextProgressNanos = System.nanoTime() + PROGRESS_NANOS;
            listener.onProgress(result(0, List.of()));
        }
    }

    /** Finds out what there is to do for a key; empty if that is nothing. */
    private Optional<Write> compare(WantedKey wanted) throws InterruptedException {
        Optional<KeyValue> now = node.read(wanted.key());
        if (now.isPresent() && now.get().getValue().equals(wanted.value())) {
            keep(wanted, Outcome.UNCHANGED, "it exists with this value");
            return Optional.empty();
        }
        if (now.isPresent() && wanted.has(Role.DERIVED)) {
            count(new Write(wanted, 0, 0), now.get().getModRevision());
            return Optional.empty();
        }
        if (now.isPresent() && wanted.plan.map(plan -> plan.seenRevision() != now.get().getModRevision()).orElse(existing == Existing.KEEP)) {
            keep(wanted, Outcome.SKIP, wanted.plan.isPresent() ? CHANGED_MEANWHILE : "it exists with another value");
            return Optional.empty();
        }
        if (now.isEmpty() && wanted.deletedAgain.getAsBoolean()) {
            skipDeletedAgain(wanted);
            return Optional.empty();
        }
        return attach(wanted, now.map(KeyValue::getModRevision).orElse(0L));
    }

    /** Chooses the lease; empty if the key is left out, because its own has ended. */
    private Optional<Write> attach(WantedKey wanted, long seenRevision) {
        boolean ended = wanted.lease() != 0 && !leases.contains(wanted.lease());
        leaseEnded += ended ? 1 : 0;
        if (ended && request.leaseless() == Leaseless.LEAVE_OUT) {
            skip(wanted, "its lease has ended");
            return Optional.empty();
        }
        return Optional.of(new Write(wanted, seenRevision, ended ? 0 : wanted.lease()));
    }

    /** @param revision in which the key was written */
    private void count(Write write, long revision) {
        WantedKey wanted = write.wanted;
        restored++;
        bytes += wanted.sizeBytes();
        withLease += write.lease == 0 ? 0 : 1;
        RestoreItem item = wanted.plan.map(RestorePlan.Write::item)
                .orElseGet(() -> new RestoreItem(wanted.key(), wanted.kind, write.seenRevision == 0 ? Outcome.CREATE : Outcome.OVERWRITE, ""));
        listener.onItem(item);
        if (wanted.has(Role.OBJECT) && request.mode() == Mode.WRITE) {
            watched.add(new Written(item, revision));
        }
    }

    /** One key needs no nested transaction, and works with {@code --max-txn-ops=1}, too. */
    private static TxnRequest transaction(List<Write> writes) {
        if (writes.size() == 1) {
            return put(writes.getFirst());
        }
        TxnRequest.Builder all = TxnRequest.newBuilder();
        writes.forEach(write -> all.addSuccess(RequestOp.newBuilder().setRequestTxn(put(write))));
        return all.build();
    }

    /** A revision of 0 means that the key is absent. */
    private static TxnRequest put(Write write) {
        PutRequest put = PutRequest.newBuilder().setKey(write.wanted.key()).setValue(write.wanted.value()).setLease(write.lease).build();
        TxnRequest.Builder txn = TxnRequest.newBuilder().addCompare(hasRevision(write.wanted.key(), write.seenRevision));
        write.wanted.plan.flatMap(RestorePlan.Write::absentKey).ifPresent(other -> txn.addCompare(hasRevision(other, 0)));
        return txn.addSuccess(RequestOp.newBuilder().setRequestPut(put)).build();
    }

    private static Compare hasRevision(ByteString key, long revision) {
        return Compare.newBuilder().setKey(key).setTarget(Compare.CompareTarget.MOD).setResult(Compare.CompareResult.EQUAL).setModRevision(revision).build();
    }

    /** Waits for the answer of a transaction, and sends its keys again if that is necessary. */
    private void finish(Batch batch) throws InterruptedException {
        try {
            TxnResponse answer = batch.answer.get(Math.max(0, batch.sentNanos + ANSWER_NANOS - System.nanoTime()), TimeUnit.NANOSECONDS);
            lastAnswerNanos = System.nanoTime();
            settle(batch, answer);
        } catch (InterruptedException stopped) {
            batch.answer.cancel(false);
            throw stopped;
        } catch (TimeoutException unknown) {
            // The next attempt compares the keys again, so the node must not repeat this one.
            batch.answer.cancel(false);
            retry(batch, Refusal.of(StatusCode.DEADLINE_EXCEEDED, "the cluster does not answer"));
        } catch (ExecutionException failed) {
            if (!(failed.getCause() instanceof RefusedException refused)) {
                throw new IllegalStateException("a transaction failed", failed.getCause());
            }
            retry(batch, refused.refusal());
        }
    }

    private void settle(Batch batch, TxnResponse answer) throws InterruptedException {
        for (int at = 0; at < batch.writes.size(); at++) {
            boolean written = batch.writes.size() == 1 ? answer.getSucceeded() : answer.getResponses(at).getResponseTxn().getSucceeded();
            if (written) {
                count(batch.writes.get(at), answer.getHeader().getRevision());
            } else if (compareAgain(batch.writes.get(at))) {
                WantedKey wanted = batch.writes.get(at).wanted;
                wanted.plan.flatMap(RestorePlan.Write::absentKey).ifPresentOrElse(
                        other -> keep(wanted, Outcome.CONFLICT, KeyPattern.word(other) + " was created during the restore"),
                        () -> keep(wanted, Outcome.SKIP, CHANGED_MEANWHILE)); // and deleted it
            }
        }
    }

    /** The key was changed after it had been read: by a transaction whose answer was lost, or by a client. True if it was not changed. */
    private boolean compareAgain(Write write) throws InterruptedException {
        Optional<KeyValue> now = node.read(write.wanted.key());
        if (now.isPresent() && (now.get().getValue().equals(write.wanted.value()) || write.wanted.has(Role.DERIVED))) {
            count(new Write(write.wanted, write.seenRevision, now.get().getLease()), now.get().getModRevision());
            return false;
        }
        if (now.isEmpty() && write.wanted.deletedAgain.getAsBoolean()) {
            skipDeletedAgain(write.wanted);
            return false;
        }
        boolean unchanged = now.map(KeyValue::getModRevision).orElse(0L) == write.seenRevision;
        if (!unchanged) {
            keep(write.wanted, Outcome.SKIP, CHANGED_MEANWHILE);
        }
        return unchanged;
    }

    /** Sends keys again that still are as they were read. */
    private void retry(Batch batch, Refusal refusal) throws InterruptedException {
        boolean logIn = refusal.equals(Refusals.REVISION_OF_AUTH_STORE_IS_OLD);
        boolean lease = refusal.equals(Refusals.LEASE_NOT_FOUND);
        if (refusal.equals(Refusals.REQUEST_IS_TOO_LARGE) && batch.writes.size() == 1) {
            tooLarge++;
            skip(batch.writes.getFirst().wanted, "it does not fit into a transaction");
            return;
        }
        if (!logIn && !lease && !PASSING.contains(refusal.code()) || System.nanoTime() - lastAnswerNanos > PATIENCE_NANOS) {
            throw Refusal.of(refusal.code(), refusal.text() + "; " + restored + " keys were restored and stay, the same command continues with the others")
                    .asException();
        }
        tellProgress();
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        if (logIn) {
            node.logIn();
        }
        leases = lease ? node.leases() : leases;
        List<Write> left = new ArrayList<>();
        for (Write write : batch.writes) {
            if (compareAgain(write)) {
                leaseEnded -= write.lease == write.wanted.lease() ? 0 : 1; // counted once more
                attach(write.wanted, write.seenRevision).ifPresent(left::add);
            }
        }
        if (!left.isEmpty()) {
            finish(new Batch(left, node.write(transaction(left)), System.nanoTime()));
        }
    }
}
