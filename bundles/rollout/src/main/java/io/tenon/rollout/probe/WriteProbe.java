package io.tenon.rollout.probe;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.RefusedException;
import io.tenon.rollout.rules.ProbeResult;
import io.tenon.rollout.rules.ProbeResult.Kind;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.mvccpb.KeyValue;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Tests that writes pass, and changes no key: each write is in the failure branch of a transaction without a comparison. Filters, checks and the quota judge
 * both branches, and every version of etcd applies such an entry. Owned by one thread at a time.
 *
 * <p>A rule may refuse some keys or values, and all deletes. So the probe also puts a sample of the stored keys with their own values, and one put that passes
 * is enough. An exception or a missing answer is never a rule.
 */
final class WriteProbe {
    /** The first round after a change sends this many writes even if one has passed, because a check may fail only for the keys of its rule. */
    static final int MIN_FIRST_WRITES = 10;
    private static final int MAX_SAMPLED_KEYS = 32;
    private static final int MAX_SAMPLE_READS = 512;
    private static final int MAX_POSITION_BYTES = 256;
    /** A put of a larger value asks to keep the stored one. */
    private static final int MAX_VALUE_BYTES = 64 << 10;
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    /** The writes that had an answer before the change, or were not needed then. The delete is the first, and the put that has last passed follows it. */
    private final List<Write> writes = new ArrayList<>();
    private final boolean hasPassedBefore;
    private boolean isFirstRound = true;

    /** The member's store. Each method blocks for a bounded time, and throws a {@link RefusedException} for a refusal or a missing answer. */
    interface Store {
        /** The first key that is not less than this one, with its value. */
        Optional<KeyValue> firstFrom(ByteString key) throws InterruptedException;

        /** As {@link #firstFrom}, without the value. */
        Optional<ByteString> firstKeyFrom(ByteString key) throws InterruptedException;

        void write(TxnRequest txn) throws InterruptedException;
    }

    private sealed interface Write {
    }

    private record OwnDelete() implements Write {
    }

    private record OwnPut() implements Write {
    }

    /** The key is read at each use, so that a value that was purged meanwhile does not enter the log again. */
    private record StoredPut(ByteString position) implements Write {
    }

    /** A key whose neighbours with the same first bytes are still to be found. */
    private record Branch(ByteString key, int sharedBytes) {
    }

    /**
     * Learns which writes pass without the change. Blocks.
     *
     * @param deadlineNanos until then it waits for an election to end, by {@link System#nanoTime}. The own key is also tried later, or one stall would leave
     *                      the trial without writes
     */
    WriteProbe(Store store, long deadlineNanos) throws InterruptedException {
        List<Write> all = new ArrayList<>(List.of(new OwnDelete(), new OwnPut()));
        sample(store).forEach(position -> all.add(new StoredPut(position)));
        boolean hasPassed = false;
        for (int index = 0; index < all.size() && (!(all.get(index) instanceof StoredPut) || deadlineNanos - System.nanoTime() > 0); index++) {
            Write write = all.get(index);
            if (hasPassed && index >= MIN_FIRST_WRITES) {
                writes.add(write);
                continue;
            }
            Optional<Refusal> refusal = send(write, store);
            while (refusal.map(RefusalKind::of).equals(Optional.of(RefusalKind.TRANSIENT)) && deadlineNanos - System.nanoTime() > 0) {
                Thread.sleep(RETRY_INTERVAL);
                refusal = send(write, store);
            }
            hasPassed |= refusal.isEmpty() && !(write instanceof OwnDelete);
            if (refusal.flatMap(given -> defect(write, given)).isEmpty()) {
                writes.add(write);
            }
        }
        hasPassedBefore = hasPassed;
    }

    /** The beginnings of keys that differ as early as possible, by a breadth-first search of the keyspace as a trie. So it finds small prefixes too. */
    private static List<ByteString> sample(Store store) throws InterruptedException {
        List<ByteString> found = new ArrayList<>();
        Deque<Branch> open = new ArrayDeque<>();
        try {
            Optional<Branch> next = store.firstKeyFrom(ZERO).map(key -> new Branch(position(key), 0));
            for (int reads = 0; reads < MAX_SAMPLE_READS && found.size() < MAX_SAMPLED_KEYS && (next.isPresent() || !open.isEmpty()); reads++) {
                next.ifPresent(branch -> found.add(branch.key));
                Branch branch = next.orElseGet(open::removeFirst);
                if (branch.sharedBytes < Math.min(branch.key.size(), MAX_POSITION_BYTES - 1)) {
                    open.addLast(new Branch(branch.key, branch.sharedBytes + 1));
                }
                next = neighbour(branch, store);
            }
        } catch (RefusedException unreadable) {
            // The reads of the trial judge that. The keys so far are still a sample.
            return found;
        }
        return found;
    }

    /** The next key that has the shared bytes, and differs in the byte after them. */
    private static Optional<Branch> neighbour(Branch branch, Store store) throws InterruptedException {
        ByteString shared = branch.key.substring(0, branch.sharedBytes);
        int nextByte = branch.sharedBytes < branch.key.size() ? Byte.toUnsignedInt(branch.key.byteAt(branch.sharedBytes)) + 1 : 0;
        return nextByte > 0xff ? Optional.empty() : store.firstKeyFrom(shared.concat(ByteString.copyFrom(new byte[] {(byte) nextByte})))
                .filter(key -> key.startsWith(shared)).map(key -> new Branch(position(key), branch.sharedBytes));
    }

    private static ByteString position(ByteString key) {
        return ByteString.copyFrom(key.substring(0, Math.min(key.size(), MAX_POSITION_BYTES)).toByteArray());
    }

    /** Sends the writes with the change. Blocks. */
    ProbeResult check(Store store) throws InterruptedException {
        Optional<Write> passed = Optional.empty();
        Optional<Refusal> firstRefusal = Optional.empty();
        for (int index = 0; index < writes.size(); index++) {
            if ((passed.isPresent() || !hasPassedBefore) && index >= (isFirstRound ? MIN_FIRST_WRITES : 2)) {
                break;
            }
            Write write = writes.get(index);
            Optional<Refusal> refusal = send(write, store);
            Optional<ProbeResult> defect = refusal.flatMap(given -> defect(write, given));
            if (defect.isPresent()) {
                return defect.get();
            } else if (!(write instanceof OwnDelete)) {
                passed = passed.or(() -> Optional.of(write).filter(_ -> refusal.isEmpty()));
                firstRefusal = firstRefusal.or(() -> refusal);
            }
        }
        isFirstRound = false;
        passed.ifPresent(write -> {
            writes.remove(write);
            writes.add(Math.min(1, writes.size()), write);
        });
        return firstRefusal.filter(_ -> hasPassedBefore).isEmpty() || passed.isPresent() ? ProbeResult.HEALTHY
                : new ProbeResult(Kind.REFUSED, "it refuses every put of the trial with \"" + firstRefusal.orElseThrow().text() + "\"; if a rule is meant "
                        + "to do that, store a key that it accepts, let it accept the key " + OwnCalls.KEY.toStringUtf8()
                        + ", or make the change in each member's shell");
    }

    /** Empty if a rule or a limit explains the refusal. The text names no key, because the record of a rollout goes to the console and the backup. */
    private static Optional<ProbeResult> defect(Write write, Refusal refusal) {
        String text = (write instanceof OwnDelete ? "a delete" : "a put") + " of the trial has failed with \"" + refusal.text() + "\"";
        return switch (RefusalKind.of(refusal)) {
            case ANSWER, UNEXPLAINED -> Optional.empty();
            case ABANDONED, TRANSIENT -> Optional.of(new ProbeResult(Kind.REFUSED, text));
            case FAULT -> Optional.of(new ProbeResult(Kind.FAILED, text));
        };
    }

    /** Empty if the write has passed. */
    private static Optional<Refusal> send(Write write, Store store) throws InterruptedException {
        PutRequest own = PutRequest.newBuilder().setKey(OwnCalls.KEY).build();
        try {
            store.write(TxnRequest.newBuilder().addFailure(switch (write) {
                case OwnDelete _ -> RequestOp.newBuilder().setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(OwnCalls.KEY));
                case OwnPut _ -> RequestOp.newBuilder().setRequestPut(own);
                case StoredPut(ByteString position) -> RequestOp.newBuilder().setRequestPut(store.firstFrom(position).map(WriteProbe::putOf).orElse(own));
            }).build());
            return Optional.empty();
        } catch (RefusedException refused) {
            return Optional.of(refused.refusal());
        }
    }

    private static PutRequest putOf(KeyValue stored) {
        PutRequest.Builder put = PutRequest.newBuilder().setKey(stored.getKey()).setLease(stored.getLease());
        return (stored.getValue().size() > MAX_VALUE_BYTES ? put.setIgnoreValue(true) : put.setValue(stored.getValue())).build();
    }
}
