package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.StatusCode;
import io.tenon.api.history.RestoreRequest;
import io.tenon.api.history.RestoreRequest.Leaseless;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.api.history.RestoreResult;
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
import java.util.function.Consumer;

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
    private static final long ANSWER_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long PAUSE_MILLIS = 100;
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long PROGRESS_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /** Errors that end by themselves, in a cluster that has a quorum. */
    private static final Set<StatusCode> PASSING = Set.of(StatusCode.UNAVAILABLE, StatusCode.DEADLINE_EXCEEDED, StatusCode.UNKNOWN);

    private final NodeRequests node;
    private final RestoreRequest request;
    private final Existing existing;
    private final Consumer<RestoreResult> progress;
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
     */
    record WantedKey(ByteString key, ByteString value, long lease, BooleanSupplier deletedAgain) {

        /** A key that is restored whatever was deleted since. */
        WantedKey(ByteString key, ByteString value, long lease) {
            this(key, value, lease, () -> false);
        }

        int sizeBytes() {
            return key.size() + value.size();
        }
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

    KeyRestorer(NodeRequests node, RestoreRequest request, Existing existing, Consumer<RestoreResult> progress) throws InterruptedException {
        this.node = node;
        this.request = request;
        this.existing = existing;
        this.progress = progress;
        leases = node.leases();
    }

    /** Restores all of these keys, each of which comes once. */
    void restore(KeySource source) throws InterruptedException, IOException {
        int mostKeys = Math.max(1, node.mostOperations() - 1);
        int mostBytes = Math.min(ENOUGH_BYTES, node.mostRequestBytes() / 2);
        List<WantedKey> batch = new ArrayList<>();
        long batchBytes = 0;
        for (Optional<WantedKey> key = source.next(); key.isPresent(); key = source.next()) {
            WantedKey next = key.get();
            total++;
            long nextBytes = (long) next.sizeBytes() + next.key().size() + FRAME_BYTES;
            if (!batch.isEmpty() && (batch.size() >= mostKeys || batchBytes + nextBytes > mostBytes)) {
                send(batch);
                batch = new ArrayList<>();
                batchBytes = 0;
            }
            batch.add(next);
            batchBytes += nextBytes;
        }
        send(batch);
        while (!sent.isEmpty()) {
            finish(sent.remove());
        }
    }

    /** @param gone keys that should have come, but have no value any more */
    RestoreResult result(long gone, List<String> warnings) {
        return new RestoreResult(total, restored, bytes, withLease, same, changed, leaseEnded, gone, tooLarge, deletedAgain, warnings);
    }

    private void send(List<WantedKey> keys) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        List<Write> writes = new ArrayList<>();
        for (WantedKey key : keys) {
            compare(key).ifPresent(writes::add);
        }
        if (request.mode() == Mode.DRY_RUN) {
            writes.forEach(this::count);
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
            progress.accept(result(0, List.of()));
        }
    }

    /** Finds out what there is to do for a key; empty if that is nothing. */
    private Optional<Write> compare(WantedKey wanted) throws InterruptedException {
        Optional<KeyValue> now = node.read(wanted.key());
        if (now.isPresent() && now.get().getValue().equals(wanted.value())) {
            same++;
            return Optional.empty();
        }
        if (now.isPresent() && existing == Existing.KEEP) {
            changed++;
            return Optional.empty();
        }
        if (now.isEmpty() && wanted.deletedAgain.getAsBoolean()) {
            deletedAgain++;
            return Optional.empty();
        }
        return attach(wanted, now.map(KeyValue::getModRevision).orElse(0L));
    }

    /** Chooses the lease; empty if the key is left out, because its own has ended. */
    private Optional<Write> attach(WantedKey wanted, long seenRevision) {
        boolean ended = wanted.lease() != 0 && !leases.contains(wanted.lease());
        leaseEnded += ended ? 1 : 0;
        return ended && request.leaseless() == Leaseless.LEAVE_OUT ? Optional.empty()
                : Optional.of(new Write(wanted, seenRevision, ended ? 0 : wanted.lease()));
    }

    private void count(Write write) {
        restored++;
        bytes += write.wanted.sizeBytes();
        withLease += write.lease == 0 ? 0 : 1;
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
        Compare unchanged = Compare.newBuilder().setKey(write.wanted.key()).setTarget(Compare.CompareTarget.MOD).setResult(Compare.CompareResult.EQUAL)
                .setModRevision(write.seenRevision).build();
        PutRequest put = PutRequest.newBuilder().setKey(write.wanted.key()).setValue(write.wanted.value()).setLease(write.lease).build();
        return TxnRequest.newBuilder().addCompare(unchanged).addSuccess(RequestOp.newBuilder().setRequestPut(put)).build();
    }

    /** Waits for the answer of a transaction, and sends its keys again if that is necessary. */
    private void finish(Batch batch) throws InterruptedException {
        try {
            TxnResponse answer = batch.answer.get(Math.max(0, batch.sentNanos + ANSWER_NANOS - System.nanoTime()), TimeUnit.NANOSECONDS);
            lastAnswerNanos = System.nanoTime();
            settle(batch, answer);
        } catch (TimeoutException unknown) {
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
                count(batch.writes.get(at));
            } else {
                changed += compareAgain(batch.writes.get(at)) ? 1 : 0; // changed and deleted since
            }
        }
    }

    /** The key was changed after it had been read: by a transaction whose answer was lost, or by a client. True if it was not changed. */
    private boolean compareAgain(Write write) throws InterruptedException {
        Optional<KeyValue> now = node.read(write.wanted.key());
        if (now.isPresent() && now.get().getValue().equals(write.wanted.value())) {
            count(new Write(write.wanted, write.seenRevision, now.get().getLease()));
            return false;
        }
        if (now.isEmpty() && write.wanted.deletedAgain.getAsBoolean()) {
            deletedAgain++;
            return false;
        }
        boolean unchanged = now.map(KeyValue::getModRevision).orElse(0L) == write.seenRevision;
        changed += unchanged ? 0 : 1;
        return unchanged;
    }

    /** Sends keys again that still are as they were read. */
    private void retry(Batch batch, Refusal refusal) throws InterruptedException {
        boolean logIn = refusal.equals(Refusals.REVISION_OF_AUTH_STORE_IS_OLD);
        boolean lease = refusal.equals(Refusals.LEASE_NOT_FOUND);
        if (refusal.equals(Refusals.REQUEST_IS_TOO_LARGE) && batch.writes.size() == 1) {
            tooLarge++;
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
