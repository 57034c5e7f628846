package io.tenon.runtime.member.swap;

import io.tenon.api.NodeTimeoutException;
import io.tenon.api.memory.StateTooLargeException;
import io.tenon.api.swap.SwapCheck;
import io.tenon.api.swap.SwapPlan;
import io.tenon.api.swap.SwapProgress;
import io.tenon.api.swap.SwapRefusedException;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.encryption.EncryptedStore;
import io.tenon.runtime.member.storage.Manifest;
import io.tenon.runtime.member.storage.RowCursor;
import io.tenon.spi.storage.EngineSize;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.StorageEngine;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The swaps of a booted node, one at a time. They begin on one thread; any thread may call the other methods. */
public final class SwapRunner {
    /** Disk space of a store while it is filled, in percent of its rows. */
    private static final long SPACE_PERCENT = 150;
    private static final long LEAST_SPOOL_BYTES = 64L << 20;
    /** The spool may grow to this size, or to that of the store: the copy of a large store takes long, and more is written meanwhile. */
    private static final long USUAL_SPOOL_BYTES = 1L << 30;
    /** Time limit to end a swap: a step, or the switch, is far shorter, and draining is cut short. */
    private static final long END_SECONDS = 60;

    private final NodeParts node;
    private final EngineTrial trial;
    /** A swap that has ended is dropped: it would keep both sessions, their caches and the class loaders of their bundles. */
    private final AtomicReference<Optional<EngineSwap>> running = new AtomicReference<>(Optional.empty());
    private volatile Optional<SwapProgress> lastResult = Optional.empty();
    /** The last swap for a change of the key. */
    private volatile WeakReference<EngineSwap> rewrite = new WeakReference<>(null);
    /** Present while an added engine opens its empty store, which is before its swap runs. */
    private volatile Optional<EngineGuard> opening = Optional.empty();

    public SwapRunner(NodeParts node) {
        this.node = node;
        trial = new EngineTrial(node);
    }

    public EngineTrial trial() {
        return trial;
    }

    /** @throws SwapRefusedException it cannot begin; the message says what the operator can do */
    public SwapCheck check(StorageEngine target, SwapPlan plan) throws SwapRefusedException {
        String from = node.generations().engineId();
        // A swap to the same engine migrates the store to the engine's newest format, and to the current key.
        if (target.id().equals(from) && isUpToDate(target)) {
            throw new SwapRefusedException("engine " + from + " serves already, and its store has the newest format");
        }
        if (target.keepsEtcdDatabase() && node.generations().keys().current().isPresent()) {
            throw new SwapRefusedException(EncryptedStore.refusal(target) + "; turn encryption off first");
        }
        if (!node.storage().attached()) {
            throw new SwapRefusedException("the bundle of engine " + from + " is away; start it first");
        }
        if (target.keepsEtcdDatabase() && node.snapshots().lacksV2Keys()) {
            throw new SwapRefusedException("the newest snapshot lacks keys of the v2 API, so etcd would start without them: try again when the member has logged "
                    + "\"saved snapshot\". If it logs none, end the trial of an engine, give it more heap (TENON_HEAP), or delete keys of the v2 API");
        }
        EngineSize size = node.storage().size().uncompressed();
        long rows = rows();
        SwapCheck check = new SwapCheck(from, target.id(), rows,
                size.inUseBytes() * SPACE_PERCENT / 100 + LEAST_SPOOL_BYTES + SwapTarget.RESERVE_BYTES, freeBytes(),
                target.heapBytesFor(rows, size.inUseBytes()), Math.max(0, node.stateMemory().freeBytes()),
                Duration.ofMillis(size.inUseBytes() * 2 * 1000 / plan.bytesPerSecond()));
        if (check.freeBytes() < check.neededBytes()) {
            throw new SwapRefusedException("the disk has " + mib(check.freeBytes()) + " MiB left, a swap to " + target.id() + " needs up to "
                    + mib(check.neededBytes()));
        }
        // Above its limit, this member would raise NOSPACE, which stops the writes of the whole cluster.
        if (check.freeHeapBytes() < check.neededHeapBytes()) {
            throw new SwapRefusedException("the heap has " + mib(check.freeHeapBytes()) + " MiB left for the state, a swap to " + target.id() + " needs about "
                    + mib(check.neededHeapBytes()) + "; compact and defragment the store, or restart the member with "
                    + StateTooLargeException.advice(node.stateMemory().usedBytes() + check.neededHeapBytes()));
        }
        return check;
    }

    private boolean isUpToDate(StorageEngine engine) throws SwapRefusedException {
        try {
            return node.generations().directory().manifest().orElseThrow().formatVersion() >= engine.formatVersion() && node.generations().hasCurrentKey();
        } catch (IOException failure) {
            throw new SwapRefusedException("cannot read MANIFEST: " + failure.getMessage());
        }
    }

    private static long mib(long bytes) {
        return bytes >> 20;
    }

    private long rows() {
        try (EngineView view = node.storage().openView()) {
            return RowCursor.count(view);
        }
    }

    private long freeBytes() throws SwapRefusedException {
        try {
            return node.generations().directory().freeBytes();
        } catch (IOException failure) {
            throw new SwapRefusedException("cannot read the free space of the disk: " + failure.getMessage());
        }
    }

    static long maxSpoolBytes(long storeBytes, long freeBytes) {
        return Math.clamp(freeBytes / 4, LEAST_SPOOL_BYTES, Math.max(USUAL_SPOOL_BYTES, storeBytes));
    }

    /** Begins a swap to an engine that Tenon ships. Called after {@link #check}. */
    public SwapProgress begin(StorageEngine target, SwapPlan plan) throws SwapRefusedException {
        return open(target, plan, Optional.empty());
    }

    /**
     * As {@link #begin(StorageEngine, SwapPlan)}, for an added engine: it is probed, its calls have time limits, and the present store is kept.
     *
     * @param clockNanos measures these limits
     */
    public SwapProgress beginTrial(StorageEngine target, SwapPlan plan, LongSupplier clockNanos) throws SwapRefusedException {
        return open(target, plan, Optional.of(new EngineGuard(plan.engine(), clockNanos)));
    }

    String engineId() {
        return node.generations().engineId();
    }

    /** See {@link EngineSwapService#rewrite}. */
    synchronized Supplier<SwapProgress> rewrite(StorageEngine serving) throws SwapRefusedException {
        SwapPlan plan = SwapPlan.to(serving.id());
        check(serving, plan);
        SwapProgress begun = begin(serving, plan);
        rewrite = new WeakReference<>(running.get().orElse(null));
        return running.get().<Supplier<SwapProgress>>map(swap -> swap::progress).orElse(() -> lastResult.orElse(begun));
    }

    void endRewrite(String why) {
        running.get().filter(rewrite::refersTo).ifPresent(swap -> {
            swap.cancel(why);
            await(swap);
        });
    }

    private synchronized SwapProgress open(StorageEngine target, SwapPlan plan, Optional<EngineGuard> guard) throws SwapRefusedException {
        if (!node.generations().lock().take(() -> end("a snapshot from the leader arrives"))) {
            throw new SwapRefusedException("another swap is under way, or a snapshot from the leader is being received");
        }
        Optional<EngineSwap> swap = Optional.empty();
        opening = guard;
        try {
            Manifest before = node.generations().directory().manifest().orElseThrow();
            long spoolBytes = maxSpoolBytes(node.storage().size().uncompressed().inUseBytes(), freeBytes());
            swap = Optional.of(new EngineSwap(trial, plan, new SwapTarget(node.generations(), target, guard, spoolBytes), before));
        } catch (IOException | RuntimeException failure) {
            throw new SwapRefusedException("engine " + target.id() + " cannot open an empty store: " + failure.getMessage());
        } finally {
            opening = Optional.empty();
            if (swap.isEmpty()) {
                node.generations().lock().release();
            }
        }
        return start(swap.get());
    }

    private SwapProgress start(EngineSwap swap) {
        Optional<EngineSwap> started = Optional.of(swap);
        running.set(started);
        swap.ended().whenComplete((_, _) -> {
            lastResult = Optional.of(swap.progress());
            running.compareAndSet(started, Optional.empty());
        });
        swap.start();
        return swap.progress();
    }

    /**
     * Ends the running swap and waits until its store is removed, or, if it has already switched, until the old engine is.
     *
     * @return false if there is none, or the new engine serves
     */
    public boolean end(String why) {
        Optional<EngineGuard> cancelled = opening;
        cancelled.ifPresent(EngineGuard::cancel);
        Optional<EngineSwap> now = runningAfterOpen();
        now.ifPresent(swap -> {
            swap.cancel(why);
            await(swap);
        });
        return now.map(swap -> !swap.hasSwitched()).orElse(cancelled.isPresent());
    }

    /** Waits until a swap that is opening its store runs or was refused. */
    private synchronized Optional<EngineSwap> runningAfterOpen() {
        return running.get().filter(swap -> !swap.ended().isDone());
    }

    private static void await(EngineSwap swap) {
        try {
            swap.ended().get(END_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while a swap ended", interrupted);
        } catch (ExecutionException bug) {
            throw new IllegalStateException("a swap failed while it ended", bug.getCause());
        } catch (TimeoutException late) {
            throw new NodeTimeoutException("a swap did not end within " + END_SECONDS + " s", late);
        }
    }

    /** The bundle of an engine stops: ends a swap that uses it. */
    public void leaves(StorageEngine engine) {
        if (running.get().filter(swap -> swap.uses(engine)).isPresent()) {
            end("the bundle of engine " + engine.id() + " was stopped");
        }
    }

    public Optional<SwapProgress> progress() {
        return running.get().map(EngineSwap::progress).or(() -> lastResult);
    }
}
