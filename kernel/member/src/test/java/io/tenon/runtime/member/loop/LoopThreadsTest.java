package io.tenon.runtime.member.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.loop.Inbox;
import io.tenon.api.loop.Loop;
import io.tenon.api.loop.LoopHandle;
import io.tenon.api.loop.LoopRole;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(120)
class LoopThreadsTest {
    /** A thread that woke by itself would hide a lost wake-up. */
    private static final long PARK_NANOS = TimeUnit.HOURS.toNanos(1);

    @Test
    void sharedPlanStepsLoopsInOrderOnOneThread() throws Exception {
        List<String> order = Collections.synchronizedList(new ArrayList<>());
        CountDownLatch twice = new CountDownLatch(2);
        try (LoopThreads threads = new LoopThreads(ThreadPlan.SHARED, PARK_NANOS, (loop, failure) -> { })) {
            for (LoopRole role : new LoopRole[] {LoopRole.APPLY, LoopRole.RAFT, LoopRole.LOG}) {
                threads.attach(role, role.name(), now -> {
                    order.add(Thread.currentThread().getName() + "/" + role);
                    if (role == LoopRole.LOG) {
                        twice.countDown();
                    }
                    return 1;
                });
            }
            assertTrue(twice.await(30, TimeUnit.SECONDS));
        }
        int log = order.indexOf("tenon-core/LOG");
        assertEquals(List.of("tenon-core/LOG", "tenon-core/APPLY", "tenon-core/RAFT", "tenon-core/LOG"), order.subList(log, log + 4));
    }

    @ParameterizedTest
    @EnumSource(ThreadPlan.class)
    @SuppressWarnings("ThreadPriorityCheck") // It only varies the order of threads.
    void noWakeUpIsLost(ThreadPlan plan) throws Exception {
        int items = 200_000;
        AtomicLong sum = new AtomicLong();
        CompletableFuture<Void> all = new CompletableFuture<>();
        Inbox<Integer> inbox = new Inbox<>(1024);
        try (LoopThreads threads = new LoopThreads(plan, PARK_NANOS, (loop, failure) -> all.completeExceptionally(failure))) {
            LoopHandle handle = threads.attach(LoopRole.APPLY, "sum", now -> inbox.drain(item -> {
                if (sum.addAndGet(item) == items) {
                    all.complete(null);
                }
            }, 64));
            inbox.onOffer(handle::wake);
            Runnable producer = () -> {
                for (int count = 0; count < items / 2; count++) {
                    while (!inbox.offer(1)) {
                        Thread.onSpinWait();
                    }
                    if (count % 1000 == 0) {
                        Thread.yield();
                    }
                }
            };
            Thread one = Thread.ofPlatform().start(producer);
            Thread two = Thread.ofPlatform().start(producer);
            one.join();
            two.join();
            all.get(30, TimeUnit.SECONDS);
        }
    }

    /** The second step runs after the thread has announced its sleep. Waiting for a lock takes the thread's permit in the same way. */
    @Test
    void wakeUpSurvivesAStepThatParks() {
        CompletableFuture<LoopHandle> handle = new CompletableFuture<>();
        CountDownLatch steps = new CountDownLatch(3);
        try (LoopThreads threads = new LoopThreads(ThreadPlan.SHARED, PARK_NANOS, (loop, failure) -> { })) {
            handle.complete(threads.attach(LoopRole.LOG, "wal", now -> {
                steps.countDown();
                if (steps.getCount() > 0) {
                    handle.join().wake();
                    LockSupport.parkNanos(1_000_000);
                }
                return 0;
            }));
            await(steps);
        }
    }

    @Test
    void runningStepIsMeasuredUntilItEnds() throws Exception {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        try (LoopThreads threads = new LoopThreads(ThreadPlan.SHARED, PARK_NANOS, (loop, failure) -> { })) {
            threads.attach(LoopRole.WATCH, "hung", now -> {
                begun.complete(null);
                released.join();
                return 0;
            });
            begun.get(30, TimeUnit.SECONDS);
            threads.look();
            threads.look();
            long whileHung = threads.runningStepNanos(LoopRole.WATCH);
            released.complete(null);
            assertTrue(whileHung > 0);
            assertEquals(0, threads.runningStepNanos(LoopRole.RAFT));
            long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
            while (threads.runningStepNanos(LoopRole.WATCH) > 0) {
                assertTrue(System.nanoTime() - deadlineNanos < 0, "the step still counts as running");
                threads.look();
            }
        }
    }

    @Test
    void aClosedLoopIsNotSteppedAnyMore() throws Exception {
        AtomicLong steps = new AtomicLong();
        CountDownLatch stepped = new CountDownLatch(1);
        try (LoopThreads threads = new LoopThreads(ThreadPlan.SHARED, PARK_NANOS, (loop, failure) -> { })) {
            LoopHandle handle = threads.attach(LoopRole.WATCH, "counted", now -> {
                steps.incrementAndGet();
                stepped.countDown();
                return 1;
            });
            assertTrue(stepped.await(30, TimeUnit.SECONDS));
            handle.close();
            long after = steps.get();
            CountDownLatch other = new CountDownLatch(100);
            threads.attach(LoopRole.WATCH, "other", now -> {
                other.countDown();
                return 1;
            });
            assertTrue(other.await(30, TimeUnit.SECONDS));
            assertEquals(after, steps.get());
        }
    }

    @Test
    void failedStepIsReportedOnceAndEndsThread() throws Exception {
        CompletableFuture<String> told = new CompletableFuture<>();
        try (LoopThreads threads = new LoopThreads(ThreadPlan.SHARED, PARK_NANOS, (loop, failure) -> told.complete(loop + ": " + failure.getMessage()))) {
            threads.attach(LoopRole.APPLY, "apply", now -> {
                throw new IllegalStateException("commit 17 beyond last 12");
            });
            assertEquals("apply: commit 17 beyond last 12", told.get(30, TimeUnit.SECONDS));
        }
    }

    @Test
    void loopIsSteppedAtItsDeadline() throws Exception {
        CountDownLatch reached = new CountDownLatch(1);
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(20);
        try (LoopThreads threads = new LoopThreads(ThreadPlan.SHARED, PARK_NANOS, (loop, failure) -> { })) {
            threads.attach(LoopRole.RAFT, "timer", new Loop() {
                @Override
                public int step(long nowNanos) {
                    if (nowNanos - deadline >= 0) {
                        reached.countDown();
                    }
                    return 0;
                }

                @Override
                public long wakeAtNanos() {
                    return deadline;
                }
            });
            assertTrue(reached.await(30, TimeUnit.SECONDS));
        }
    }

    @Test
    void idleLoopIsNotSteppedWhileOthersWork() throws Exception {
        AtomicLong steps = new AtomicLong();
        CountDownLatch stepped = new CountDownLatch(1);
        CountDownLatch again = new CountDownLatch(2);
        try (LoopThreads threads = new LoopThreads(ThreadPlan.SHARED, PARK_NANOS, (loop, failure) -> { })) {
            LoopHandle atRest = threads.attach(LoopRole.LOG, "at rest", now -> {
                steps.incrementAndGet();
                stepped.countDown();
                again.countDown();
                return 0;
            });
            assertTrue(stepped.await(30, TimeUnit.SECONDS));
            CountDownLatch other = new CountDownLatch(1_000);
            threads.attach(LoopRole.RAFT, "other", now -> {
                other.countDown();
                return 1;
            });
            await(other);
            assertEquals(1, steps.get());
            atRest.wake();
            await(again);
        }
    }

    /** Loops with the same interval tick together, whenever they began. */
    @Test
    void beatsOfAllLoopsAreAligned() {
        long interval = TimeUnit.MILLISECONDS.toNanos(100);
        try (LoopThreads threads = new LoopThreads(ThreadPlan.SHARED, PARK_NANOS, (loop, failure) -> { })) {
            for (long begin : new long[] {threads.nowNanos(), Long.MAX_VALUE - interval}) {
                long first = threads.nextBeatNanos(begin, interval);
                for (long now = begin; now - begin < 3 * interval; now += interval / 7) {
                    long next = threads.nextBeatNanos(now, interval);
                    assertEquals(0, (next - first) % interval);
                    assertTrue(next - now > interval / 2 && next - now <= interval / 2 + interval, next - now + " ns");
                }
            }
        }
    }

    @Test
    void lentLoopIsNotSteppedWhileOthersContinue() throws Exception {
        try (LoopThreads threads = new LoopThreads(ThreadPlan.SHARED, PARK_NANOS, (loop, failure) -> { })) {
            Lender lender = new Lender();
            CountDownLatch mayEnd = new CountDownLatch(1);
            CountDownLatch began = new CountDownLatch(1);
            lender.work = () -> {
                began.countDown();
                await(mayEnd);
                lender.steps++;
            };
            lender.attachTo(threads);
            await(began);
            int before = lender.steps;
            CountDownLatch other = new CountDownLatch(1_000);
            threads.attach(LoopRole.RAFT, "other", now -> {
                other.countDown();
                return 1;
            });
            await(other);
            assertEquals(before, lender.steps);
            mayEnd.countDown();
            await(lender.steppedAgain);
            assertTrue(lender.steps >= before + 2, "what the work wrote is there for the step after it");
        }
    }

    @Test
    void closeWaitsForWorkOfLentLoop() throws Exception {
        try (LoopThreads threads = new LoopThreads(ThreadPlan.SHARED, PARK_NANOS, (loop, failure) -> { })) {
            Lender lender = new Lender();
            CountDownLatch began = new CountDownLatch(1);
            CountDownLatch mayEnd = new CountDownLatch(1);
            lender.work = () -> {
                began.countDown();
                await(mayEnd);
                lender.workEnded = true;
            };
            LoopHandle handle = lender.attachTo(threads);
            await(began);
            CompletableFuture<Boolean> closed = CompletableFuture.supplyAsync(() -> {
                handle.close();
                return lender.workEnded;
            });
            mayEnd.countDown();
            assertTrue(closed.get(30, TimeUnit.SECONDS));
        }
    }

    @Test
    void failedWorkOfLentLoopIsReported() throws Exception {
        CompletableFuture<String> told = new CompletableFuture<>();
        try (LoopThreads threads = new LoopThreads(ThreadPlan.SHARED, PARK_NANOS, (loop, failure) -> told.complete(loop + ": " + failure.getMessage()))) {
            Lender lender = new Lender();
            lender.work = () -> {
                throw new IllegalStateException("row 3 is damaged");
            };
            lender.attachTo(threads);
            assertEquals("lender: row 3 is damaged", told.get(30, TimeUnit.SECONDS));
        }
    }

    @Test
    void hangingLogDoesNotBlockConsensusAndApply() throws Exception {
        try (LoopThreads threads = new LoopThreads(ThreadPlan.SHARED, PARK_NANOS, (loop, failure) -> { })) {
            CountDownLatch hangs = new CountDownLatch(1);
            CountDownLatch disk = new CountDownLatch(1);
            CountDownLatch twice = new CountDownLatch(2);
            LoopHandle log = threads.attach(LoopRole.LOG, "wal", now -> {
                hangs.countDown();
                await(disk);
                twice.countDown();
                return 0;
            });
            await(hangs);
            CountDownLatch others = new CountDownLatch(2);
            for (LoopRole role : new LoopRole[] {LoopRole.RAFT, LoopRole.APPLY}) {
                threads.attach(role, role.name(), now -> {
                    others.countDown();
                    return 0;
                });
            }
            lookUntil(threads, others);
            assertEquals(2, twice.getCount());
            disk.countDown();
            log.wake();
            await(twice);
        }
    }

    @Test
    void closeWaitsForHangingStep() throws Exception {
        try (LoopThreads threads = new LoopThreads(ThreadPlan.SHARED, PARK_NANOS, (loop, failure) -> { })) {
            CountDownLatch hangs = new CountDownLatch(1);
            CountDownLatch disk = new CountDownLatch(1);
            AtomicBoolean done = new AtomicBoolean();
            LoopHandle log = threads.attach(LoopRole.LOG, "wal", now -> {
                hangs.countDown();
                await(disk);
                done.set(true);
                return 0;
            });
            await(hangs);
            CountDownLatch other = new CountDownLatch(1);
            threads.attach(LoopRole.APPLY, "apply", now -> {
                other.countDown();
                return 0;
            });
            lookUntil(threads, other);
            CompletableFuture<Boolean> closed = CompletableFuture.supplyAsync(() -> {
                log.close();
                return done.get();
            });
            disk.countDown();
            assertTrue(closed.get(30, TimeUnit.SECONDS));
        }
    }

    @Test
    void closeReturnsAfterHangingLoopFailed() throws Exception {
        CompletableFuture<String> told = new CompletableFuture<>();
        CountDownLatch mayEnd = new CountDownLatch(1);
        try (LoopThreads threads = new LoopThreads(ThreadPlan.SHARED, PARK_NANOS, (loop, failure) -> told.complete(loop))) {
            CountDownLatch hangs = new CountDownLatch(1);
            CountDownLatch disk = new CountDownLatch(1);
            threads.attach(LoopRole.LOG, "wal", now -> {
                hangs.countDown();
                await(disk);
                throw new IllegalStateException("input/output error");
            });
            await(hangs);
            CountDownLatch other = new CountDownLatch(1);
            AtomicBoolean done = new AtomicBoolean();
            LoopHandle apply = threads.attach(LoopRole.APPLY, "apply", now -> {
                other.countDown();
                await(mayEnd);
                done.set(true);
                return 0;
            });
            lookUntil(threads, other);
            disk.countDown();
            assertEquals("wal", told.get(30, TimeUnit.SECONDS));
            AtomicBoolean doneWhenClosed = new AtomicBoolean();
            Thread closing = Thread.ofPlatform().start(() -> {
                apply.close();
                doneWhenClosed.set(done.get());
            });
            while (closing.getState() != Thread.State.TIMED_WAITING && closing.isAlive()) {
                Thread.onSpinWait();
            }
            mayEnd.countDown();
            closing.join();
            assertTrue(doneWhenClosed.get());
        }
    }

    @Test
    void loopsStayOnThreadIfNewOneCannotStart() throws Exception {
        AtomicInteger made = new AtomicInteger();
        LoopThread threads = new LoopThread("core", (loop, failure) -> { }, (name, work) -> work.run(), new LoopThread.Options(work -> new Thread(work) {

            @Override
            public void start() {
                if (made.incrementAndGet() > 1) {
                    throw new OutOfMemoryError("unable to create native thread");
                }
                super.start();
            }
        }, PARK_NANOS));
        CountDownLatch hangs = new CountDownLatch(1);
        CountDownLatch disk = new CountDownLatch(1);
        threads.attach(LoopRole.LOG, "wal", now -> {
            hangs.countDown();
            await(disk);
            return 0;
        });
        await(hangs);
        CountDownLatch other = new CountDownLatch(1);
        threads.attach(LoopRole.RAFT, "raft", now -> {
            other.countDown();
            return 0;
        });
        assertThrows(OutOfMemoryError.class, () -> {
            while (true) {
                threads.look();
            }
        });
        disk.countDown();
        await(other);
        threads.stop();
    }

    private static void lookUntil(LoopThreads threads, CountDownLatch latch) throws InterruptedException {
        for (int looks = 0; !latch.await(1, TimeUnit.MILLISECONDS); looks++) {
            assertTrue(looks < 30_000, "the other loops wait for the log");
            threads.look();
        }
    }

    /** Steps take random times, so that many are found by a look at the moment when they end. */
    @Test
    void movedLoopsAreNeverSteppedConcurrently() throws Exception {
        CompletableFuture<Void> failed = new CompletableFuture<>();
        try (LoopThreads threads = new LoopThreads(ThreadPlan.SHARED, PARK_NANOS, (loop, failure) -> failed.completeExceptionally(failure))) {
            List<Slow> loops = List.of(new Slow(1), new Slow(2), new Slow(3));
            List<LoopRole> roles = List.of(LoopRole.RAFT, LoopRole.LOG, LoopRole.APPLY);
            for (int i = 0; i < roles.size(); i++) {
                threads.attach(roles.get(i), roles.get(i).name(), loops.get(i));
            }
            for (Slow loop : loops) {
                while (loop.left.getCount() > 0 && !failed.isDone()) {
                    threads.look();
                    Thread.onSpinWait();
                }
            }
            assertFalse(failed.isCompletedExceptionally(), failed::toString);
            assertTrue(loops.stream().mapToInt(loop -> loop.threads.size()).sum() > loops.size(), "no loop changed its thread");
        }
    }

    /** Its fields are plain, as those of real loops. */
    private static final class Slow implements Loop {
        final CountDownLatch left = new CountDownLatch(200);
        final Set<Thread> threads = ConcurrentHashMap.newKeySet();
        private final Random random;
        private boolean stepped;

        Slow(long seed) {
            random = new Random(seed);
        }

        @Override
        public int step(long nowNanos) {
            if (stepped) {
                throw new IllegalStateException("two threads step a loop");
            }
            stepped = true;
            threads.add(Thread.currentThread());
            LockSupport.parkNanos(random.nextInt(20_000));
            left.countDown();
            stepped = false;
            return 1;
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            assertTrue(latch.await(30, TimeUnit.SECONDS));
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException(interrupted);
        }
    }

    /** A loop that lends itself out in its first step; no other thread changes its counter meanwhile. */
    private static final class Lender implements Loop {
        final CountDownLatch steppedAgain = new CountDownLatch(2);
        final CompletableFuture<LoopHandle> handle = new CompletableFuture<>();
        Runnable work = () -> { };
        volatile int steps;
        volatile boolean workEnded;

        LoopHandle attachTo(LoopThreads threads) {
            LoopHandle attached = threads.attach(LoopRole.APPLY, "lender", this);
            handle.complete(attached);
            attached.wake();
            return attached;
        }

        @Override
        public int step(long nowNanos) {
            if (!handle.isDone()) {
                return 0;
            }
            if (steps++ == 0) {
                handle.join().lend("work", work);
            }
            steppedAgain.countDown();
            return 1;
        }
    }
}
