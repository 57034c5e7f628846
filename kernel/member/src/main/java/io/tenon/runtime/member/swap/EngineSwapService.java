package io.tenon.runtime.member.swap;

import io.tenon.api.swap.EngineSwaps;
import io.tenon.api.swap.PreviousStore;
import io.tenon.api.swap.SwapCheck;
import io.tenon.api.swap.SwapPlan;
import io.tenon.api.swap.SwapProgress;
import io.tenon.api.swap.SwapRefusedException;
import io.tenon.runtime.member.LifecycleExecutor;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.seat.Seats;
import io.tenon.spi.storage.StorageEngine;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Swaps of the engine at operators' requests. They begin on the lifecycle thread, so that no bundle comes or goes at the same time; the rest
 * runs on the swap's own thread.
 */
public final class EngineSwapService implements EngineSwaps {
    private static final String STOPPING = "the node stops";

    private final LifecycleExecutor thread;
    private final Supplier<List<StorageEngine>> deployed;
    private final Runnable handOver;
    private final Runnable restart;
    private volatile Optional<SwapRunner> runner = Optional.empty();

    /**
     * @param handOver hands over leadership if this member leads; blocks for a moment, on the lifecycle thread
     * @param restart  begins an orderly restart of the process
     */
    public EngineSwapService(LifecycleExecutor thread, Supplier<List<StorageEngine>> deployed, Runnable handOver, Runnable restart) {
        this.thread = thread;
        this.deployed = deployed;
        this.handOver = handOver;
        this.restart = restart;
    }

    /** Called on the lifecycle thread. */
    public void started(NodeParts parts, Supplier<Seats> seats, BooleanSupplier isEnding) {
        runner = Optional.of(new SwapRunner(parts));
        runner.orElseThrow().trial().reopenWith(() -> reopen(parts, seats));
        runner.orElseThrow().trial().keepWhen(isEnding);
        parts.applyLoop().onTick(runner.orElseThrow().trial()::tick);
    }

    /** A failure stops the member, which then has no store. */
    private boolean reopen(NodeParts parts, Supplier<Seats> seats) {
        var isDone = new AtomicBoolean();
        thread.inTurn(() -> {
            if (runner.isPresent() && parts.generations().canOpen()) {
                StorageEngine engine = parts.generations().present();
                handOver.run();
                seats.get().leave(engine);
                seats.get().arrive(engine);
                isDone.set(true);
            }
        });
        return isDone.get();
    }

    /** The bundle of an engine stops; no swap uses it when this returns. Called on the lifecycle thread. */
    public void leaves(StorageEngine engine) {
        runner.ifPresent(now -> now.leaves(engine));
    }

    /** Ends a running swap, and refuses new ones. Called on the lifecycle thread. */
    public void stopping() {
        runner.ifPresent(now -> now.end(STOPPING));
        runner = Optional.empty();
    }

    @Override
    public List<String> engines() {
        return deployed.get().stream().map(StorageEngine::id).distinct().sorted().toList();
    }

    @Override
    public SwapCheck check(SwapPlan plan) throws SwapRefusedException {
        return inTurn(() -> runner().check(target(plan), plan));
    }

    @Override
    public SwapProgress begin(SwapPlan plan) throws SwapRefusedException {
        return inTurn(() -> {
            SwapRunner now = runner();
            StorageEngine target = target(plan);
            now.check(target, plan);
            // The new store gets the current key anyway.
            endRewrite("another swap begins");
            if (plan.handOver()) {
                handOver.run();
            }
            boolean isShipped = target.getClass().getPackageName().equals("io.tenon.storage." + plan.engine());
            return isShipped ? now.begin(target, plan) : now.beginTrial(target, plan, System::nanoTime);
        });
    }

    /** Begins a swap to the serving engine, which gives the store the current key, and returns its progress. That engine needs no trial. */
    public Supplier<SwapProgress> rewrite() throws SwapRefusedException {
        return inTurn(() -> runner().rewrite(target(SwapPlan.to(runner().engineId()))));
    }

    /** Ends the swap of {@link #rewrite}, if it runs, and waits for that. */
    public void endRewrite(String why) {
        runner.ifPresent(now -> now.endRewrite(why));
    }

    @Override
    public boolean cancel() {
        return runner.map(now -> now.end("cancelled")).orElse(false);
    }

    @Override
    public Optional<SwapProgress> progress() {
        return runner.flatMap(SwapRunner::progress);
    }

    @Override
    public Optional<PreviousStore> previous() {
        return runner.flatMap(now -> now.trial().status());
    }

    /** Runs on the caller's thread, because the lifecycle thread may be waiting for the faulty engine. */
    @Override
    public void revert() throws SwapRefusedException {
        runner().trial().revert(target(SwapPlan.to(requirePrevious().engine())));
        restart.run();
    }

    @Override
    public void accept() throws SwapRefusedException, InterruptedException {
        requirePrevious();
        var outcome = new ArrayBlockingQueue<Optional<String>>(1);
        runner().trial().accept(outcome::add);
        Optional<String> refusal = outcome.take();
        if (refusal.isPresent()) {
            throw new SwapRefusedException(refusal.get());
        }
    }

    private PreviousStore requirePrevious() throws SwapRefusedException {
        return runner().trial().status().orElseThrow(() -> new SwapRefusedException("no previous store is kept, because no engine is on trial"));
    }

    private SwapRunner runner() throws SwapRefusedException {
        return runner.orElseThrow(() -> new SwapRefusedException("the node has not booted or is about to stop"));
    }

    private StorageEngine target(SwapPlan plan) throws SwapRefusedException {
        return deployed.get().stream().filter(engine -> engine.id().equals(plan.engine())).findFirst()
                .orElseThrow(() -> new SwapRefusedException("no engine " + plan.engine() + " is deployed; there are " + String.join(", ", engines())));
    }

    private <T> T inTurn(Callable<T> work) throws SwapRefusedException {
        try {
            return thread.call(work);
        } catch (SwapRefusedException refused) {
            throw refused;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new SwapRefusedException("interrupted");
        } catch (RejectedExecutionException rejected) {
            throw new SwapRefusedException(STOPPING);
        } catch (Exception bug) {
            throw new IllegalStateException("a swap could not begin", bug);
        }
    }
}
