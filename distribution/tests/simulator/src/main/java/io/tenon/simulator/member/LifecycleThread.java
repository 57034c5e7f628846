package io.tenon.simulator.member;

import io.tenon.runtime.member.bootstrap.StartRefusedException;
import io.tenon.runtime.member.loop.WaitStrategy;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/**
 * The lifecycle thread of a simulated process. It may wait in the middle of a step, so it is a thread of its own, but it never runs beside the simulation:
 * one runs only while the other waits, so a seed gives the same run each time. When its process ends,
 * the thread ends where it waits.
 */
final class LifecycleThread implements WaitStrategy {
    private static final long POLL_NANOS = 1_000_000;

    private final SimulatedHost host;
    private final Queue<Step> steps = new ArrayDeque<>();
    private final Semaphore mayRun = new Semaphore(0);
    private final Semaphore standsStill = new Semaphore(0);
    private Optional<Throwable> failure = Optional.empty();
    private boolean busy;
    private boolean ended;
    /** The last result of the condition that this thread waits for. */
    private boolean isMet;

    /** Takes the thread out of whatever waits. */
    private static final class ProcessEnded extends Error {
        private static final long serialVersionUID = 1L;
    }

    /** A step in a bundle's life cycle. */
    interface Step {
        void run() throws IOException, StartRefusedException;
    }

    LifecycleThread(SimulatedHost host) {
        this.host = host;
    }

    /** Runs a step after those in progress. Returns when it is done or waits. */
    void execute(Step step) {
        steps.add(step);
        if (!busy) {
            busy = true;
            Thread.startVirtualThread(this::runSteps);
            goOn();
        }
    }

    private void runSteps() {
        mayRun.acquireUninterruptibly();
        try {
            for (Step step = steps.poll(); step != null; step = steps.poll()) {
                step.run();
            }
        } catch (ProcessEnded over) {
            steps.clear();
        } catch (IOException | StartRefusedException | RuntimeException | Error failed) {
            failure = Optional.of(failed);
        }
        busy = false;
        standsStill.release();
    }

    /** Runs this thread, and pauses the simulation until it ends or waits. */
    private void goOn() {
        mayRun.release();
        standsStill.acquireUninterruptibly();
        if (failure.isPresent()) {
            Throwable failed = failure.get();
            failure = Optional.empty();
            if (failed instanceof Error error) {
                throw error;
            }
            throw failed instanceof RuntimeException bug ? bug : new IllegalStateException(failed.getMessage(), failed);
        }
    }

    @Override
    public boolean until(BooleanSupplier condition, Duration most) {
        isMet = condition.getAsBoolean();
        if (isMet || !most.isPositive()) {
            return isMet;
        }
        requireProcess();
        poll(condition, host.nowNanos() + most.toNanos());
        standsStill.release();
        mayRun.acquireUninterruptibly();
        requireProcess();
        return isMet;
    }

    /** The simulation's thread tests the condition, because a change of threads at each poll would take most of the time of a run. */
    private void poll(BooleanSupplier condition, long deadlineNanos) {
        host.after(POLL_NANOS, () -> {
            isMet = condition.getAsBoolean();
            if (isMet || host.nowNanos() - deadlineNanos >= 0) {
                goOn();
            } else {
                poll(condition, deadlineNanos);
            }
        });
    }

    @Override
    public <T> T await(CompletableFuture<T> answer, Duration most, String from) {
        if (!until(answer::isDone, most)) {
            throw new IllegalStateException(from + " did not answer within " + most.toSeconds() + " s");
        }
        return answer.join();
    }

    private void requireProcess() {
        if (ended) {
            throw new ProcessEnded();
        }
    }

    /** The process has ended. Called by the simulation, or by this thread when a disk fails under it. */
    void end() {
        ended = true;
        if (busy && !Thread.currentThread().isVirtual()) {
            goOn();
        }
    }
}
