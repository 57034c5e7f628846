package io.tenon.simulator.backup;

import io.tenon.simulator.member.SimulatedHost;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/**
 * The threads of one process that block in virtual time. None runs beside the simulation or beside another one: each runs only while the simulation waits for
 * it, so a seed gives the same run each time. When the process ends, they end where they wait.
 */
final class BlockingThreads {
    private final SimulatedHost host;
    private final List<Blocking> all = new ArrayList<>();
    private Optional<Blocking> running = Optional.empty();
    private boolean hasEnded;

    /** Takes a thread out of the call in which it waits. */
    private static final class ProcessEnded extends Error {
        private static final long serialVersionUID = 1L;

        ProcessEnded() {
            super(null, null, false, false);
        }
    }

    BlockingThreads(SimulatedHost host) {
        this.host = host;
    }

    /** Runs work on a new thread, as the next event of the process. */
    void start(Runnable work) {
        host.after(0, () -> {
            Blocking thread = new Blocking();
            all.add(thread);
            Thread.startVirtualThread(() -> thread.run(work));
            thread.resume();
        });
    }

    /** Called on one of these threads. */
    void sleep(long nanos) {
        Blocking thread = current();
        host.after(nanos, thread::resume);
        thread.suspend();
    }

    /** As {@link #sleep(long)}, but gives the caller an action that ends the sleep early. */
    void sleep(long nanos, Consumer<Runnable> waker) {
        Blocking thread = current();
        boolean[] isOver = {false};
        Runnable end = () -> {
            if (!isOver[0]) {
                isOver[0] = true;
                thread.resume();
            }
        };
        host.after(nanos, end);
        waker.accept(() -> host.after(0, end));
        thread.suspend();
    }

    /**
     * Waits for a callback. Called on one of these threads.
     *
     * @param unwanted gets an answer that comes after the timeout
     * @return empty after the timeout
     */
    <T> Optional<T> await(Consumer<Consumer<T>> begin, long timeoutNanos, Consumer<T> unwanted) {
        Blocking thread = current();
        List<Optional<T>> outcome = new ArrayList<>();
        Consumer<Optional<T>> end = answer -> {
            if (outcome.isEmpty()) {
                outcome.add(answer);
                thread.resume();
            } else {
                answer.ifPresent(unwanted);
            }
        };
        host.after(timeoutNanos, () -> end.accept(Optional.empty()));
        host.after(0, () -> begin.accept(answer -> host.after(0, () -> end.accept(Optional.of(answer)))));
        thread.suspend();
        return outcome.getFirst();
    }

    /** Fails if the process has ended, so that the clean-up of a killed thread has no effect on the target. */
    void requireProcess() {
        if (hasEnded) {
            throw new ProcessEnded();
        }
    }

    private Blocking current() {
        requireProcess();
        return running.orElseThrow(() -> new IllegalStateException("the backup blocks on a thread that must not block"));
    }

    /** Called by the simulation. */
    void end() {
        hasEnded = true;
        List.copyOf(all).forEach(Blocking::resume);
    }

    private final class Blocking {
        private final Semaphore mayRun = new Semaphore(0);
        private final Semaphore isWaiting = new Semaphore(0);
        private Optional<Throwable> failure = Optional.empty();

        void run(Runnable work) {
            mayRun.acquireUninterruptibly();
            try {
                work.run();
            } catch (ProcessEnded | RuntimeException | AssertionError failed) {
                failure = Optional.of(failed).filter(_ -> !hasEnded);
            } finally {
                all.remove(this);
                isWaiting.release();
            }
        }

        void resume() {
            running = Optional.of(this);
            mayRun.release();
            isWaiting.acquireUninterruptibly();
            running = Optional.empty();
            if (failure.isPresent()) {
                throw new IllegalStateException("a thread of the backup has ended: " + failure.get(), failure.get());
            }
        }

        void suspend() {
            isWaiting.release();
            mayRun.acquireUninterruptibly();
            requireProcess();
        }
    }
}
