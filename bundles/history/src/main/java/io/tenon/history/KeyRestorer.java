package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.StatusCode;
import io.tenon.api.history.RestoreCounts;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreItem.Detail;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.api.history.RestoreListener;
import io.tenon.api.history.RestoreOptions.Leased;
import io.tenon.api.history.RestoreRequest.Leaseless;
import io.tenon.api.history.RestoreRequest.Mode;
import io.tenon.history.KeyWrite.Guard;
import io.tenon.spi.history.RestorePlan;
import io.tenon.spi.history.RestorePlan.Role;
import io.tenon.wire.etcdserverpb.Compare.CompareResult;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the keys of a {@link Restoration} by transactions, many at a time and in order. An object has a transaction, and so a revision, of its own. Other
 * keys share one, with a nested transaction for each. That of a key does nothing if the key was changed since it was read. So it may be sent again when its
 * outcome is unknown, for example because the leader has ended. An interpreter may ask for one transaction for an owner and its first dependent. Used once, by
 * one thread.
 */
final class KeyRestorer {
    /** Keys that wait for their answers, before more are read. */
    private static final int MAX_SENT_KEYS = 2_000;
    private static final int MAX_SENT_TRANSACTIONS = 256;
    private static final int MAX_SENT_BYTES = 4 << 20;
    /** So many writes of a unit are read first, and then sent without a delay between them. */
    private static final int MAX_BURST_KEYS = 128;
    private static final int MAX_BURST_BYTES = 2 << 20;
    /** Of transactions of one key whose comparisons fail. */
    private static final int MAX_ATTEMPTS = 20;
    private static final int ENOUGH_BYTES = 256 << 10;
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
    private final Settings settings;
    private final RestoreListener listener;
    private final PlainPreview preview;
    private final int maxKeys;
    private final List<WantedKey> unsent = new ArrayList<>();
    private long unsentBytes;
    private final List<Written> watched = new ArrayList<>();
    private final Deque<Batch> sent = new ArrayDeque<>();
    private long sentKeys;
    private long sentBytes;
    /** The outcomes of planned writes that were not made. Other writes may depend on them. */
    private final Map<ByteString, Outcome> unwritten = new HashMap<>();
    private Set<Long> leases;
    private long nextProgressNanos = System.nanoTime() + PROGRESS_NANOS;
    private long lastAnswerNanos = System.nanoTime();
    /** When the first refusal since the last answer came. */
    private OptionalLong failingSinceNanos = OptionalLong.empty();
    private long total;
    private long restored;
    private long bytes;
    private long withLease;
    private boolean keptConflict;
    private long same;
    private long changed;
    private long leaseEnded;
    private long tooLarge;
    private long deletedAgain;

    /** @param needsOwnRevision is asked for keys that are not in a unit */
    record Settings(Mode mode, Leaseless leaseless, Leased leased, Predicate<KeyValue> needsOwnRevision, BiPredicate<ByteString, ByteString> sharesRevision) {
    }

    /** An object that is expected to stay, and the revision in which it was written. */
    record Written(RestoreItem item, long revision, Role role, Supplier<ByteString> value) {
    }

    /** Keys of one transaction. */
    private record Batch(List<KeyWrite> writes, CompletableFuture<TxnResponse> answer, long sentNanos) {
    }

    KeyRestorer(NodeRequests node, Settings settings, RestoreListener listener) throws InterruptedException {
        this.node = node;
        this.settings = settings;
        this.listener = listener;
        preview = new PlainPreview(listener);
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
        boolean isAlone = !key.kind().isEmpty() || settings.needsOwnRevision.test(key.kv());
        if (isAlone || unsent.size() == maxKeys || unsentBytes + key.requestBytes() > Math.min(ENOUGH_BYTES, node.mostRequestBytes() / 2)) {
            send();
        }
        unsent.add(key);
        unsentBytes += key.requestBytes();
        if (isAlone) {
            send();
        }
    }

    /**
     * Restores keys in consecutive transactions. These are usually all in the log before a watcher has heard of the first, so the request of a controller
     * that reacts to it comes after them.
     */
    void addUnit(List<RestorePlan.Write> unit) throws InterruptedException {
        send();
        Set<ByteString> earlier = new HashSet<>();
        List<KeyWrite> burst = new ArrayList<>();
        long burstBytes = 0;
        for (RestorePlan.Write planned : neededFirst(unit)) {
            Optional<ByteString> needed = planned.absentKey().filter(earlier::contains);
            if (needed.isPresent() || burst.size() == MAX_BURST_KEYS || burstBytes > MAX_BURST_BYTES) {
                sendEach(burst);
                burstBytes = 0;
            }
            while (needed.isPresent() && isSent(needed.get())) {
                finishOldest();
            }
            WantedKey wanted = new WantedKey(planned);
            Optional<RestorePlan.Write> head = Optional.of(unit.getFirst()).filter(first -> !earlier.isEmpty() && first.role() != Role.REMOVED);
            Optional<List<Guard>> guards = guards(wanted, head.map(first -> first.item().key()), needed);
            if (guards.isPresent()) {
                compare(wanted, guards.get()).ifPresent(burst::add);
            }
            burstBytes += wanted.sizeBytes();
            earlier.add(wanted.key());
        }
        sendEach(burst);
    }

    /** Moves the writes that need another one of the unit to its end. An interpreter that takes a unit for one transaction gives them in any order. */
    private static List<RestorePlan.Write> neededFirst(List<RestorePlan.Write> unit) {
        Set<ByteString> dependents = unit.stream().skip(1).map(write -> write.item().key()).collect(Collectors.toSet());
        return unit.stream().sorted(Comparator.comparing(write -> dependents.contains(write.item().key())
                && write.absentKey().filter(dependents::contains).isPresent())).toList();
    }

    /**
     * Empty if the key is a conflict already.
     *
     * @param head   must exist: its transaction may be lost in a change of the leader while a later one is not
     * @param needed must have been written by this restore; its answer has come
     */
    private Optional<List<Guard>> guards(WantedKey wanted, Optional<ByteString> head, Optional<ByteString> needed) throws InterruptedException {
        Optional<ByteString> lacking = head.filter(this::isConflict).or(() -> needed.filter(unwritten::containsKey));
        if (lacking.isPresent()) {
            keep(wanted, Outcome.CONFLICT, Guard.lacks(lacking.get()));
            return Optional.empty();
        }
        List<Guard> guards = new ArrayList<>();
        head.ifPresent(key -> guards.add(Guard.exists(key)));
        if (needed.isPresent()) {
            // No key has a negative create revision, so the write fails if the needed one is gone already.
            guards.add(new Guard(needed.get(), CompareResult.EQUAL, node.read(needed.get()).map(KeyValue::getCreateRevision).orElse(-1L)));
        } else {
            guards.addAll(absenceGuards(wanted));
        }
        return Optional.of(guards);
    }

    private static List<Guard> absenceGuards(WantedKey wanted) {
        return wanted.plan().flatMap(RestorePlan.Write::absentKey).map(key -> new Guard(key, CompareResult.EQUAL, 0)).stream().toList();
    }

    private boolean isSent(ByteString key) {
        return sent.stream().flatMap(batch -> batch.writes.stream()).anyMatch(write -> write.wanted().key().equals(key));
    }

    /** All keys that were added are committed on return. */
    void awaitAll() throws InterruptedException {
        send();
        while (!sent.isEmpty()) {
            finishOldest();
        }
    }

    /** Reports a key that is not written. */
    void keep(RestoreItem item) {
        same += item.outcome() == Outcome.UNCHANGED ? 1 : 0;
        changed += item.outcome() == Outcome.SKIP || item.detail() == Detail.OTHER_VALUE ? 1 : 0;
        deletedAgain += item.detail() == Detail.DELETED_LATER ? 1 : 0;
        keptConflict |= item.outcome() == Outcome.CONFLICT;
        listener.onItem(item);
    }

    private void keep(WantedKey wanted, Outcome outcome, String reason) {
        keep(wanted, outcome, reason, Detail.NONE);
    }

    private void keep(WantedKey wanted, Outcome outcome, String reason, Detail detail) {
        if (wanted.plan().isPresent()) {
            unwritten.put(wanted.key(), outcome);
        }
        keep(new RestoreItem(wanted.key(), wanted.kind(), outcome, reason, detail));
    }

    /** Gives up the transactions that have no answer yet, so that the node does not repeat them after the command has ended. */
    void abandon() {
        sent.forEach(batch -> batch.answer.cancel(false));
    }

    /** Whether a key has not ended as asked. */
    boolean hasConflict() {
        return keptConflict;
    }

    /** Whether a planned write has ended as a conflict. */
    private boolean isConflict(ByteString key) {
        return unwritten.get(key) == Outcome.CONFLICT;
    }

    /** In a dry run, after the last plain key. */
    void reportRisks() {
        preview.reportRisks();
    }

    long restored() {
        return restored;
    }

    List<Written> watched() {
        return watched;
    }

    /** @param gone keys that should have come, but have no value any more */
    RestoreCounts counts(long gone, List<String> warnings) {
        return new RestoreCounts(total, restored, bytes, withLease, same, changed, leaseEnded, gone, tooLarge, deletedAgain, warnings);
    }

    /** Sends the collected keys as one transaction. */
    private void send() throws InterruptedException {
        List<KeyWrite> writes = new ArrayList<>();
        for (WantedKey key : unsent) {
            compare(key, absenceGuards(key)).ifPresent(writes::add);
        }
        unsent.clear();
        unsentBytes = 0;
        submit(List.of(writes));
        limitSent();
    }

    /** Empties the list. Only its first two writes may share a transaction. */
    private void sendEach(List<KeyWrite> writes) throws InterruptedException {
        List<KeyWrite> first = writes.stream().limit(2).toList();
        submit(KeyWrite.isPair(first) && mayShare(first.getFirst().wanted(), first.getLast().wanted())
                ? Stream.concat(Stream.of(first), writes.stream().skip(2).map(List::of)).toList() : writes.stream().map(List::of).toList());
        writes.clear();
        limitSent();
    }

    private boolean mayShare(WantedKey owner, WantedKey dependent) {
        return node.mostOperations() >= 2 * MAX_COMPARISONS && owner.requestBytes() + dependent.requestBytes() <= node.mostRequestBytes() / 2
                && settings.sharesRevision.test(owner.key(), dependent.key());
    }

    /** Sends a transaction for each list that is not empty. */
    private void submit(List<List<KeyWrite>> lists) {
        if (settings.mode == Mode.DRY_RUN) {
            lists.forEach(writes -> writes.forEach(write -> count(write, 0)));
            return;
        }
        List<List<KeyWrite>> batches = lists.stream().filter(writes -> !writes.isEmpty()).toList();
        List<TxnRequest> requests = batches.stream().map(KeyWrite::transaction).toList();
        // Nothing else is done between these calls. Even the loading of a class would give a controller time to react to the first key.
        List<CompletableFuture<TxnResponse>> answers = requests.stream().map(node::write).toList();
        for (int at = 0; at < batches.size(); at++) {
            sent.add(new Batch(batches.get(at), answers.get(at), System.nanoTime()));
            sentKeys += batches.get(at).size();
            sentBytes += sizeBytes(batches.get(at));
        }
    }

    private static long sizeBytes(List<KeyWrite> writes) {
        return writes.stream().mapToLong(write -> write.wanted().sizeBytes()).sum();
    }

    private void limitSent() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        while (sent.size() >= MAX_SENT_TRANSACTIONS || sentKeys >= MAX_SENT_KEYS || sentBytes >= MAX_SENT_BYTES) {
            finishOldest();
        }
        tellProgress();
    }

    private void tellProgress() {
        if (System.nanoTime() - nextProgressNanos >= 0) {
            nextProgressNanos = System.nanoTime() + PROGRESS_NANOS;
            listener.onProgress(counts(0, List.of()));
        }
    }

    /** Finds out what there is to do for a key; empty if that is nothing. */
    private Optional<KeyWrite> compare(WantedKey wanted, List<Guard> guards) throws InterruptedException {
        Optional<KeyValue> now = node.read(wanted.key());
        long revision = now.map(KeyValue::getModRevision).orElse(0L);
        if (isFulfilled(wanted, now)) {
            keep(wanted, Outcome.UNCHANGED, now.isPresent() ? "it exists with this value" : "it is deleted already");
        } else if (now.isPresent() && wanted.has(Role.DERIVED)) {
            count(new KeyWrite(wanted, 0, 0, guards, 0), revision);
        } else if (wanted.rule().isPresent() || wanted.plan().orElseThrow().seenRevision() != revision) {
            return decide(new KeyWrite(wanted, revision, 0, guards, 0), now);
        } else {
            return attach(new KeyWrite(wanted, revision, 0, guards, 0), now);
        }
        return Optional.empty();
    }

    /** A plain key needs its earlier lease too, unless that has ended. With another one, it would expire at the wrong time. */
    private boolean isFulfilled(WantedKey wanted, Optional<KeyValue> now) {
        boolean needsLease = wanted.isPlain() && (wanted.lease() == 0 || leases.contains(wanted.lease()));
        return wanted.isFulfilledBy(now) && !(needsLease && now.filter(present -> present.getLease() != wanted.lease()).isPresent());
    }

    /** Asks the key's rule, or for an object that a client has changed since the plan, its replanner. */
    private Optional<KeyWrite> decide(KeyWrite write, Optional<KeyValue> now) {
        WantedKey wanted = write.wanted();
        if (wanted.rule().isEmpty()) {
            return replan(write, now);
        }
        if (wanted.rule().get().decide(now) instanceof PlainUndo.Keep(Outcome outcome, String reason, Detail detail)) {
            keep(wanted, outcome, reason, detail);
            return Optional.empty();
        }
        return attach(new KeyWrite(wanted, now.map(KeyValue::getModRevision).orElse(0L), 0, write.guards(), write.attempts()), now);
    }

    private Optional<KeyWrite> replan(KeyWrite write, Optional<KeyValue> now) {
        WantedKey wanted = write.wanted();
        Optional<RestorePlan.Replanner> replanner = wanted.plan().flatMap(RestorePlan.Write::replanner);
        if (now.isEmpty() || replanner.isEmpty()) {
            keep(wanted, Outcome.CONFLICT, now.isEmpty() ? "a client deleted it during the restore" : CHANGED_MEANWHILE);
            return Optional.empty();
        }
        RestorePlan.Replanned again = replanner.get().replan(now.get());
        if (again.value().isEmpty()) {
            keep(wanted, again.item().outcome(), again.item().reason(), again.item().detail());
            return Optional.empty();
        }
        ByteString value = again.value().get();
        RestorePlan.Write first = wanted.plan().orElseThrow();
        Role role = first.role() == Role.REMOVED ? Role.OBJECT : first.role();
        var plan = new RestorePlan.Write(again.item(), () -> value, now.get().getModRevision(), first.absentKey(), role, replanner);
        return Optional.of(new KeyWrite(new WantedKey(plan), plan.seenRevision(), 0, write.guards(), write.attempts()));
    }

    /**
     * Chooses the lease; empty if the key is left out because of a lease. Every write of a plain key passes here. Only a put attaches a key to a lease, so the
     * transaction's comparison of the mod revision also fails if a client has taken the key since it was read.
     *
     * @param now has the revision that the transaction compares
     */
    private Optional<KeyWrite> attach(KeyWrite write, Optional<KeyValue> now) {
        WantedKey wanted = write.wanted();
        boolean ended = wanted.lease() != 0 && !leases.contains(wanted.lease());
        boolean isHeld = now.filter(present -> present.getLease() != 0).isPresent();
        if (wanted.isPlain() && settings.leased == Leased.LEAVE && (isHeld || wanted.lease() != 0 && !ended)) {
            keep(wanted, Outcome.CONFLICT, (isHeld ? "a living lease holds it" : "the holder of its living lease may have released it")
                    + "; if it is no lock, add --force-leased", Detail.LEASED);
            return Optional.empty();
        }
        leaseEnded += ended ? 1 : 0;
        if (ended && settings.leaseless == Leaseless.LEAVE_OUT) {
            // An absent object, such as an event, is meant to go with its lease.
            RestoreItem item = new RestoreItem(wanted.key(), wanted.kind(), wanted.isPlain() || now.isPresent() ? Outcome.CONFLICT : Outcome.SKIP,
                    "the lease of its earlier value has ended; add --without-lease", Detail.LEASE_ENDED);
            keptConflict |= now.isPresent();
            listener.onItem(item);
            return Optional.empty();
        }
        KeyWrite attached = new KeyWrite(wanted, write.seenRevision(), ended ? 0 : wanted.lease(), write.guards(), write.attempts());
        if (wanted.isPlain() && settings.mode == Mode.DRY_RUN) {
            preview.add(attached, now);
        }
        return Optional.of(attached);
    }

    /** @param revision in which the key was written */
    private void count(KeyWrite write, long revision) {
        WantedKey wanted = write.wanted();
        restored++;
        bytes += wanted.sizeBytes();
        withLease += write.lease() == 0 ? 0 : 1;
        RestoreItem item = write.item();
        listener.onItem(item);
        if ((wanted.has(Role.OBJECT) || wanted.has(Role.DERIVED)) && settings.mode == Mode.WRITE) {
            RestorePlan.Write plan = wanted.plan().orElseThrow();
            watched.add(new Written(item, revision, plan.role(), plan.value()));
        }
    }

    /** Waits for the answer of the oldest transaction, and sends its keys again if that is necessary. */
    private void finishOldest() throws InterruptedException {
        List<List<KeyWrite>> open = new ArrayList<>();
        List<Refusal> refusals = new ArrayList<>();
        // The transactions after a refused one usually fail too. They are repeated together, in their order and after one pause.
        do {
            collectOldest(open).ifPresent(refusals::add);
        } while (!refusals.isEmpty() && !sent.isEmpty());
        if (!refusals.isEmpty()) {
            prepareRetry(refusals);
        }
        // A pair is repeated apart, so that a conflict of one key does not keep the other one away.
        for (List<KeyWrite> writes : open.stream().flatMap(all -> KeyWrite.isPair(all) ? all.stream().map(List::of) : Stream.of(all)).toList()) {
            List<KeyWrite> left = new ArrayList<>();
            for (KeyWrite write : writes) {
                compareAgain(write).ifPresent(left::add);
            }
            submit(List.of(left));
        }
    }

    /** @param open gets the writes that were not made, or may not have been */
    private Optional<Refusal> collectOldest(List<List<KeyWrite>> open) throws InterruptedException {
        Batch batch = sent.element();
        Optional<Refusal> refusal = Optional.empty();
        try {
            long waitedNanos = Math.min(System.nanoTime() - batch.sentNanos, System.nanoTime() - lastAnswerNanos);
            TxnResponse answer = batch.answer.get(Math.max(0, ANSWER_NANOS - waitedNanos), TimeUnit.NANOSECONDS);
            lastAnswerNanos = System.nanoTime();
            failingSinceNanos = OptionalLong.empty();
            open.add(settle(batch, answer));
        } catch (TimeoutException unknown) {
            // The next attempt compares the keys again, so the node must not repeat this one.
            batch.answer.cancel(false);
            refusal = Optional.of(Refusal.of(StatusCode.DEADLINE_EXCEEDED, "the cluster does not answer"));
        } catch (ExecutionException failed) {
            if (!(failed.getCause() instanceof RefusedException refused)) {
                throw new IllegalStateException("a transaction failed", failed.getCause());
            }
            refusal = Optional.of(refused.refusal());
        }
        sent.remove();
        sentKeys -= batch.writes.size();
        sentBytes -= sizeBytes(batch.writes);
        if (refusal.equals(Optional.of(Refusals.REQUEST_IS_TOO_LARGE)) && batch.writes.size() == 1) {
            tooLarge++;
            keep(batch.writes.getFirst().wanted(), Outcome.CONFLICT, "it does not fit into a transaction; a larger --max-request-bytes helps");
            return Optional.empty();
        }
        refusal.ifPresent(_ -> open.add(batch.writes));
        return refusal;
    }

    /** Returns the writes whose comparisons have failed. */
    private List<KeyWrite> settle(Batch batch, TxnResponse answer) {
        List<KeyWrite> failed = new ArrayList<>();
        for (int at = 0; at < batch.writes.size(); at++) {
            if (batch.writes.size() == 1 || KeyWrite.isPair(batch.writes) ? answer.getSucceeded()
                    : answer.getResponses(at).getResponseTxn().getSucceeded()) {
                count(batch.writes.get(at), answer.getHeader().getRevision());
            } else {
                failed.add(batch.writes.get(at).afterFailure());
            }
        }
        return failed;
    }

    /** The key may have been changed after it was read: by a transaction whose answer was lost, or by a client. Returns the next attempt, if there is one. */
    private Optional<KeyWrite> compareAgain(KeyWrite write) throws InterruptedException {
        WantedKey wanted = write.wanted();
        Optional<KeyValue> now = node.read(wanted.key());
        long revision = now.map(KeyValue::getModRevision).orElse(0L);
        if (isFulfilled(wanted, now) || now.isPresent() && wanted.has(Role.DERIVED)) {
            count(new KeyWrite(wanted, write.seenRevision(), now.map(KeyValue::getLease).orElse(0L), write.guards(), 0), revision);
            return Optional.empty();
        }
        if (write.attempts() >= MAX_ATTEMPTS) {
            keep(wanted, Outcome.CONFLICT, "clients wrote it during each of " + MAX_ATTEMPTS + " attempts");
            return Optional.empty();
        }
        leaseEnded -= write.lease() == wanted.lease() ? 0 : 1; // the next attempt counts it again
        // An absent key may have been written and deleted again meanwhile, which only its rule sees.
        if (wanted.rule().isPresent() || revision != write.seenRevision()) {
            return decide(write, now);
        }
        for (Guard guard : write.guards()) {
            // A key that is being sent again comes before this one.
            if (!guard.holds(node.read(guard.key())) && !isSent(guard.key())) {
                keep(wanted, Outcome.CONFLICT, guard.failure());
                return Optional.empty();
            }
        }
        return attach(write, now);
    }

    /** Ends the restore unless all refusals pass by themselves. */
    private void prepareRetry(List<Refusal> refusals) throws InterruptedException {
        long sinceNanos = failingSinceNanos.orElseGet(System::nanoTime);
        failingSinceNanos = OptionalLong.of(sinceNanos);
        for (Refusal refusal : refusals) {
            boolean passes = PASSING.contains(refusal.code()) || refusal.equals(Refusals.REVISION_OF_AUTH_STORE_IS_OLD)
                    || refusal.equals(Refusals.LEASE_NOT_FOUND);
            if (!passes || System.nanoTime() - sinceNanos > PATIENCE_NANOS) {
                throw Refusal.of(refusal.code(), refusal.text() + "; " + restored + " keys were restored and stay, the same command continues with the others")
                        .asException();
            }
        }
        tellProgress();
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        if (refusals.contains(Refusals.REVISION_OF_AUTH_STORE_IS_OLD)) {
            node.logIn();
        }
        leases = refusals.contains(Refusals.LEASE_NOT_FOUND) ? node.leases() : leases;
    }
}
