package io.tenon.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.metrics.ThreadWatch.ThreadSample;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ThreadWatchTest {
    private static final AddedBundle MINE = new AddedBundle("mine", Set.of("mine.Mine", "org.h2.Store"));
    private static final List<StackTraceElement> CALLED = stack("java.lang.Object", "io.tenon.api.ReplyFuture", "mine.Mine$1", "io.tenon.listener.Loop");
    private static final List<StackTraceElement> OWN = stack("java.lang.Object", "mine.Mine", "java.lang.Thread");
    private static final int NEVER = -1;

    private final ThreadWatch watch = new ThreadWatch(ThreadWatch.WORKER_TIMEOUT);

    private static List<StackTraceElement> stack(String... classes) {
        return Stream.of(classes).map(name -> new StackTraceElement(name, "run", "Source.java", 1)).toList();
    }

    private static ThreadSample waiting(List<StackTraceElement> stack) {
        return new ThreadSample(1, "tenon-core", Thread.State.WAITING, stack, 0);
    }

    private int stepsUntilFault(ThreadSample first, long cpuMillisPerStep) {
        for (int step = 1; step <= 1_000; step++) {
            var next = new ThreadSample(first.id(), first.name(), first.state(), first.stack(), step * cpuMillisPerStep * 1_000_000);
            if (!watch.step(_ -> Optional.of(next)).isEmpty()) {
                return step;
            }
        }
        return NEVER;
    }

    /** The last three cases are a thread that gets a tenth of a core, one that gets none, and samples that come late. */
    @ParameterizedTest
    @CsvSource({"tenon-client-3-1, WAITING, 0, 50", "tenon-core-raft, BLOCKED, 0, 50", "tenon-engine, WAITING, 0, 600", "tenon-node, WAITING, 0, 600",
        "tenon-core, RUNNABLE, 100, 50", "tenon-core, RUNNABLE, 10, 500", "tenon-core, RUNNABLE, 0, -1", "tenon-core, RUNNABLE, 60000, 50"})
    void onlyWaitingAndProcessorTimeCount(String name, Thread.State state, long cpuMillisPerStep, int steps) {
        var thread = new ThreadSample(1, name, state, CALLED, 0);
        watch.suspectBlocked(thread, List.of(MINE));
        assertEquals(steps, stepsUntilFault(thread, cpuMillisPerStep));
    }

    @Test
    void faultIsReportedOnceAndEndsWhenTheBundleReturns() {
        watch.suspectBlocked(waiting(CALLED), List.of(MINE));
        assertEquals(50, stepsUntilFault(waiting(CALLED), 0));
        watch.suspectBlocked(waiting(CALLED), List.of(MINE));
        assertEquals(NEVER, stepsUntilFault(waiting(CALLED), 0));
        assertEquals(1, watch.faults().size());
        watch.step(_ -> Optional.of(waiting(stack("io.tenon.listener.Loop"))));
        assertTrue(watch.isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"tenon-discovery, false", "tenon-shell-command, false", "tenon-backup-io-1, false", "main, false", "tenon-engine, true"})
    void threadsThatMayWaitWithoutLimitAreNotWatched(String name, boolean watched) {
        assertEquals(watched, ThreadWatch.isWatched(name));
    }

    @Test
    void longDefragmentationIsNoFault() {
        watch.suspectBlocked(waiting(List.of(new StackTraceElement("mine.Mine", "defragment", "Mine.java", 1), CALLED.getLast())), List.of(MINE));
        assertTrue(watch.isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"io.tenon.runtime.Commit, 50", "io.tenon.runtime.Flush, -1"})
    void onlyTheTimeOfOneCallerCounts(String nextCaller, int steps) {
        watch.suspectBlocked(waiting(stack("mine.Mine", "io.tenon.runtime.Commit")), List.of(MINE));
        assertEquals(steps, stepsUntilFault(waiting(stack("org.h2.Store", "mine.Mine", nextCaller)), 0));
    }

    @Test
    void interceptorIsNotBlamedForTenonsCode() {
        watch.suspectBlocked(waiting(stack("java.lang.Object", "io.tenon.mvcc.Reads", "mine.Mine", "io.tenon.listener.Loop")), List.of(MINE));
        assertTrue(watch.isEmpty());
    }

    @Test
    void bundleIsNotBlamedForTenonsCopyOfItsLibrary() {
        var shipped = new StackTraceElement("app", null, null, "org.h2.Store", "run", "Store.java", 1);
        watch.suspectBlocked(waiting(List.of(shipped, CALLED.getLast())), List.of(MINE));
        assertTrue(watch.isEmpty());
    }

    @Test
    void ownThreadIsAFaultOnlyAfterTheStopOfItsBundle() {
        watch.suspectBlocked(waiting(OWN), List.of(MINE));
        watch.suspectLeaked(waiting(CALLED), MINE);
        assertTrue(watch.isEmpty());
        watch.suspectLeaked(waiting(OWN), MINE);
        assertEquals(50, stepsUntilFault(waiting(OWN), 0));
        watch.step(_ -> Optional.empty());
        assertTrue(watch.isEmpty());
    }
}
