package io.tenon.runtime.member.loop;

import io.tenon.api.loop.Loop;
import io.tenon.api.loop.LoopHandle;
import io.tenon.api.loop.LoopRole;
import io.tenon.api.loop.WakeUps;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;

/**
 * One thread that steps its loops round by round, in the order of their roles, and sleeps when a whole round found nothing to do. A loop is
 * stepped when it was woken, when its deadline has come, and again as long as it finds work.
 *
 * <p>When a step does not end, as that of the log while the disk hangs, a new thread takes over the other loops ({@link #look}). The old thread keeps the
 * loop that it steps until the step has ended, and then ends itself.
 *
 * <p>No wake-up is lost: the thread first announces that it sleeps, then looks once more, then sleeps; a producer first makes the work
 * visible, then reads whether the thread sleeps. Both sides are sequentially consistent.
 */
final class LoopThread implements Runnable {
    /** Directories of the v2 API may be nested as deep as a path is long, and are walked recursively. Unused stack costs nothing. */
    private static final long STACK_BYTES = 64L << 20;
    /** A bound for sleeping, so that a wrong deadline can delay a loop but not hang it. */
    static final long LONGEST_PARK_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long LONGEST_STOP_MILLIS = 5_000;
    /** Looks that may find the same round, before other loops stop waiting for its step. */
    private static final int MOST_LOOKS_A_ROUND = 3;
    /** A longer time between two looks is a pause of the whole process, which does not count as the time of a step. */
    private static final long MAX_LOOK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Result of a step or round after which its thread steps no loop any more. */
    private static final int ENDED = -1;

    private final String name;
    private final ThreadFactory factory;
    private final long maxParkNanos;
    /** The current thread, and those that still are in a step that did not end in time. Guarded by this. */
    private final List<Thread> running = new ArrayList<>();
    /** The loop that {@link #thread} steps now. The thread and {@link #look} both take it out; the one that succeeds has the other loops. */
    private final AtomicReference<AttachedLoop> stepping = new AtomicReference<>();
    private final BiConsumer<String, Throwable> onFailure;
    private final BiConsumer<String, Runnable> blocking;
    private final AtomicLong rounds = new AtomicLong();
    private final Runnable wakeUp = this::wake;
    private volatile List<AttachedLoop> loops = List.of();
    private volatile boolean asleep;
    private volatile boolean stopped;
    /** Steps all loops that are not away. */
    private volatile Thread thread;
    /** No loop will be stepped any more. */
    private volatile boolean ended;
    /** Only used by the thread that looks. */
    private long roundLookedAt;
    private int looks;

    record Options(ThreadFactory factory, long maxParkNanos) {
    }

    /** @param blocking runs work on another thread, for {@link LoopHandle#lend} */
    LoopThread(String name, BiConsumer<String, Throwable> onFailure, BiConsumer<String, Runnable> blocking, long maxParkNanos) {
        this(name, onFailure, blocking, new Options(Thread.ofPlatform().name(name).stackSize(STACK_BYTES).factory(), maxParkNanos));
    }

    /** As above, with threads of another factory. */
    LoopThread(String name, BiConsumer<String, Throwable> onFailure, BiConsumer<String, Runnable> blocking, Options options) {
        this.onFailure = onFailure;
        this.blocking = blocking;
        this.name = name;
        this.factory = options.factory;
        this.maxParkNanos = options.maxParkNanos;
        thread = factory.newThread(this);
        running.add(thread);
        thread.start();
    }

    /**
     * Gives the other loops to a new thread when a step has not ended for several looks. Loops that all have one role stay: they may rely on their common
     * thread, while the roles work on separate threads, too ({@link ThreadPlan}). Called again and again, by one thread that never waits for a disk.
     *
     * @return true if the thread has stepped a loop since the last look, or is in a step
     */
    boolean look() {
        long nowNanos = System.nanoTime();
        loops.forEach(attached -> attached.measureStep(nowNanos));
        long round = rounds.get();
        AttachedLoop stuck = stepping.get();
        boolean active = stuck != null || round != roundLookedAt;
        looks = stuck != null && round == roundLookedAt ? looks + 1 : 0;
        roundLookedAt = round;
        if (looks >= MOST_LOOKS_A_ROUND && loops.stream().anyMatch(other -> other.role != stuck.role)) {
            looks = 0;
            takeOver(stuck);
        }
        return active;
    }

    /** As of the last {@link #look}. Thread-safe. */
    long runningStepNanos(LoopRole role) {
        return loops.stream().filter(attached -> attached.role == role).mapToLong(attached -> attached.runningStepNanos).max().orElse(0);
    }

    private synchronized void takeOver(AttachedLoop stuck) {
        Thread next = factory.newThread(this::runIfCurrent);
        // First, because the system may have no more threads: then the loops have to stay with the old one.
        next.start();
        if (!stopped && stepping.compareAndSet(stuck, null)) {
            stuck.away = true;
            thread.setName(name + "-" + stuck.name);
            asleep = false;
            running.add(next);
            thread = next;
        }
    }

    private void runIfCurrent() {
        synchronized (this) {
            // Waits for the end of takeOver.
            if (thread != Thread.currentThread()) {
                return;
            }
        }
        run();
    }

    synchronized LoopHandle attach(LoopRole role, String name, Loop loop) {
        AttachedLoop attached = new AttachedLoop(role, name, loop);
        List<AttachedLoop> next = new ArrayList<>(loops);
        next.add(attached);
        next.sort((one, other) -> one.role.compareTo(other.role));
        loops = List.copyOf(next);
        wake();
        return handleOf(attached);
    }

    private void detach(AttachedLoop attached) {
        synchronized (this) {
            List<AttachedLoop> next = new ArrayList<>(loops);
            if (!next.remove(attached)) {
                return;
            }
            loops = List.copyOf(next);
        }
        awaitRound();
        while (attached.away) {
            LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(50));
        }
    }

    /** Returns when a round that began before this call has ended, so that a loop taken off the list is not being stepped. */
    private void awaitRound() {
        if (Thread.currentThread() == thread) {
            return;
        }
        long before = rounds.get();
        while (rounds.get() < before + 2 && !ended) {
            LockSupport.unpark(thread);
            LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(50));
        }
    }

    /** The JVM's number of this thread. */
    long id() {
        return thread.threadId();
    }

    void wake() {
        if (asleep) {
            LockSupport.unpark(thread);
        }
    }

    /** Ends the thread after its current round; waits a bounded time for it, and for steps that did not end in time. */
    void stop() {
        stopped = true;
        List<Thread> ending;
        synchronized (this) {
            ending = List.copyOf(running);
        }
        ending.forEach(LockSupport::unpark);
        if (ending.contains(Thread.currentThread())) {
            return;
        }
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LONGEST_STOP_MILLIS);
        try {
            for (Thread one : ending) {
                one.join(Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime())));
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void run() {
        while (!stopped) {
            int done = round();
            if (done == 0) {
                asleep = true;
                done = round();
                if (done == 0 && !stopped) {
                    LockSupport.parkNanos(this, parkNanos());
                }
                if (done != ENDED) {
                    asleep = false;
                }
            }
            if (done == ENDED) {
                return; // another thread steps the loops now, and owns this field
            }
        }
        ended = true;
    }

    private int round() {
        int done = 0;
        long nowNanos = System.nanoTime();
        for (AttachedLoop attached : loops) {
            if (attached.away || !attached.isDue(nowNanos)) {
                continue;
            }
            int work = step(attached, nowNanos);
            if (work == ENDED) {
                return ENDED;
            }
            done += work;
        }
        rounds.incrementAndGet();
        return done;
    }

    private int step(AttachedLoop attached, long nowNanos) {
        stepping.setRelease(attached);
        int work = ENDED;
        try {
            work = attached.step(nowNanos);
        } catch (Throwable failure) {
            // Neither this loop nor the others of this thread are stepped again.
            stopped = true;
            if (Thread.currentThread() == thread) {
                // Otherwise another thread may be in a step of another loop, and sets this itself.
                ended = true;
            }
            onFailure.accept(attached.name, failure);
        }
        if (!stepping.compareAndSet(attached, null)) {
            giveBack(attached);
            return ENDED;
        }
        attached.loan.ifPresent(loan -> lend(attached, loan));
        return work;
    }

    /** The delayed step has ended. Another thread steps the other loops by now, and gets this one back. */
    private void giveBack(AttachedLoop attached) {
        synchronized (this) {
            // Waits for takeOver, too, which marks the loop as away.
            running.remove(Thread.currentThread());
        }
        attached.loan.ifPresentOrElse(loan -> lend(attached, loan), () -> comeBack(attached));
    }

    private void comeBack(AttachedLoop attached) {
        attached.woken = true;
        attached.away = false;
        LockSupport.unpark(thread);
    }

    /** Until the work ends, the other thread owns the loop. The two writes of {@code away} order it with the steps before and after. */
    private void lend(AttachedLoop attached, Loan loan) {
        attached.loan = Optional.empty();
        attached.away = true;
        blocking.accept(loan.name, () -> {
            try {
                loan.work.run();
            } catch (Throwable failure) {
                stopped = true;
                onFailure.accept(attached.name, failure);
            } finally {
                comeBack(attached);
            }
        });
    }

    private long parkNanos() {
        long wakeAt = Loop.NEVER;
        for (AttachedLoop attached : loops) {
            if (!attached.away && attached.woken) {
                // A step that has parked, as for a lock, may have taken the permit of this wake-up.
                return 0;
            }
            wakeAt = Loop.earlier(wakeAt, attached.away ? Loop.NEVER : attached.wakeAtNanos);
        }
        return wakeAt == Loop.NEVER ? maxParkNanos : Math.clamp(wakeAt - System.nanoTime(), 1, maxParkNanos);
    }

    private record Loan(String name, Runnable work) {
    }

    private static final class AttachedLoop {
        private final LoopRole role;
        private final String name;
        private final Loop loop;
        /** Requested by the running step. */
        private Optional<Loan> loan = Optional.empty();
        /** Another thread runs work in the place of the loop. */
        private volatile boolean away;
        /** Since the last step began. */
        private volatile boolean woken = true;
        private boolean foundWork;
        /** The thread of the last step. */
        private Thread stepper;
        /** The deadline that the loop gave after its last step. */
        private long wakeAtNanos = Loop.NEVER;
        /** Counts the beginnings and the ends of steps, so it is odd during one. */
        private final AtomicLong stepEdges = new AtomicLong();
        /** These three are written by the thread that looks. */
        private long seenEdges;
        private long seenAtNanos;
        private volatile long runningStepNanos;

        AttachedLoop(LoopRole role, String name, Loop loop) {
            this.role = role;
            this.name = name;
            this.loop = loop;
        }

        void measureStep(long nowNanos) {
            long edges = stepEdges.getAcquire();
            long before = runningStepNanos;
            runningStepNanos = edges != seenEdges || edges % 2 == 0 ? 0 : before + Math.min(nowNanos - seenAtNanos, MAX_LOOK_INTERVAL_NANOS);
            seenEdges = edges;
            seenAtNanos = nowNanos;
        }

        boolean isDue(long nowNanos) {
            return foundWork || woken || wakeAtNanos != Loop.NEVER && nowNanos - wakeAtNanos >= 0;
        }

        int step(long nowNanos) {
            // Before the loop reads its inbox: work that arrives from now on wakes it again.
            woken = false;
            stepper = Thread.currentThread();
            stepEdges.setRelease(stepEdges.getPlain() + 1);
            int work = loop.step(nowNanos);
            stepEdges.setRelease(stepEdges.getPlain() + 1);
            foundWork = work > 0;
            wakeAtNanos = foundWork ? wakeAtNanos : loop.wakeAtNanos();
            return work;
        }
    }

    private LoopHandle handleOf(AttachedLoop attached) {
        return new LoopHandle() {
            @Override
            public void wake() {
                if (!attached.woken) {
                    attached.woken = true;
                }
                LoopThread.this.wake();
            }

            @Override
            public void wakeSoon() {
                if (!attached.woken) {
                    attached.woken = true;
                }
                if (asleep && !WakeUps.take(wakeUp)) {
                    wakeUp.run();
                }
            }

            @Override
            public void lend(String name, Runnable work) {
                if (Thread.currentThread() != attached.stepper || attached.loan.isPresent()) {
                    throw new IllegalStateException("loop " + attached.name + " is lent out by another thread or twice");
                }
                attached.loan = Optional.of(new Loan(name, work));
            }

            @Override
            public void close() {
                detach(attached);
            }
        };
    }
}
