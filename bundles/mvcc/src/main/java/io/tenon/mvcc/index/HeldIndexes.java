package io.tenon.mvcc.index;

import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.api.memory.HeapAccount;
import io.tenon.api.memory.HeapBudget;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongPredicate;

/**
 * The views of the index that readers keep for a long time. Each leaf that changes meanwhile is in memory twice. The old copies count in the pool of the heap,
 * and a reader has to give its view up when they no longer fit (ADR 100). Thread-safe; {@link #check} is called by the index's writer.
 */
public final class HeldIndexes {
    private static final Refusal REVOKED = Refusal.of(StatusCode.RESOURCE_EXHAUSTED,
            "too many keys have changed meanwhile, and the heap has no space for the old index; repeat this under fewer writes, or raise TENON_HEAP");

    /** Oldest first. */
    private final Queue<Hold> holds = new ConcurrentLinkedQueue<>();
    private final LongPredicate fits;
    private volatile long retainedBytes;

    /** One reader's use of a view. */
    public final class Hold implements AutoCloseable {
        private final Runnable onRevoke;
        private volatile Optional<IndexView> view;

        private Hold(IndexView view, Runnable onRevoke) {
            this.view = Optional.of(view);
            this.onRevoke = onRevoke;
        }

        /** @throws io.tenon.api.RefusedException the hold was revoked */
        public IndexView view() {
            return view.orElseThrow(REVOKED::asException);
        }

        /** Idempotent. */
        @Override
        public void close() {
            view = Optional.empty();
            holds.remove(this);
        }
    }

    public HeldIndexes() {
        fits = HeapAccount.open(HeapBudget.TASK, () -> retainedBytes)::admits;
    }

    /** @param fits whether all old copies may take this many bytes */
    public HeldIndexes(LongPredicate fits) {
        this.fits = fits;
    }

    /** For a reader that asks for {@link Hold#view} again and again. */
    public Hold hold(IndexView view) {
        return hold(view, () -> { });
    }

    /** @param onRevoke makes the reader drop the view soon; called by the index's writer, and does not block */
    public Hold hold(IndexView view, Runnable onRevoke) {
        Hold hold = new Hold(view, onRevoke);
        holds.add(hold);
        return hold;
    }

    /** Counts the old copies, newest hold first, and revokes those that do not fit. Takes time for each leaf that has changed since a hold began. */
    public void check(IndexView current) {
        if (holds.isEmpty() && retainedBytes == 0) {
            return;
        }
        IdentityHashMap<IndexNode, Boolean> fitsByRoot = new IdentityHashMap<>();
        long[] keptBytes = {0};
        for (Hold hold : List.copyOf(holds).reversed()) {
            Optional<IndexView> held = hold.view;
            boolean isKept = held.isEmpty() || fitsByRoot.computeIfAbsent(held.get().root(), root -> {
                long bytes = keptBytes[0] + Math.max(0, root.heapBytes - sharedBytes(current.root(), root.epoch));
                boolean fitting = fits.test(bytes);
                keptBytes[0] = fitting ? bytes : keptBytes[0];
                return fitting;
            });
            if (!isKept) {
                hold.close();
                hold.onRevoke.run();
            }
        }
        retainedBytes = keptBytes[0];
    }

    /** The part of a subtree that was there at the end of an epoch, and so belongs to the view of that epoch too. */
    private static long sharedBytes(IndexNode node, long epoch) {
        if (node.epoch <= epoch) {
            return node.heapBytes;
        }
        return switch (node) {
            case Leaf leaf -> leaf.keyBytesSince(epoch);
            case Branch branch -> {
                long bytes = 0;
                for (int i = 0; i < branch.count(); i++) {
                    bytes += sharedBytes(branch.child(i), epoch);
                }
                yield bytes;
            }
        };
    }
}
