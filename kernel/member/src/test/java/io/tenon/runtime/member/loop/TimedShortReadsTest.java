package io.tenon.runtime.member.loop;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TimedShortReadsTest {

    private long nowNanos;
    private final TimedShortReads reads = new TimedShortReads(_ -> true, _ -> true, () -> nowNanos);

    private void read(int count, long micros) {
        for (int done = 0; done < count; done++) {
            reads.timed(() -> nowNanos += micros * 1000);
        }
    }

    @Test
    void rareMissesOfTheCacheKeepReadsOnTheLoop() {
        for (int miss = 0; miss < 100; miss++) {
            read(99, 30);
            read(1, 2000);
            assertTrue(reads.areFast());
        }
    }

    @Test
    void frequentMissesKeepReadsOffTheLoop() {
        read(10, 2000);
        for (int miss = 0; miss < 100; miss++) {
            read(9, 30);
            assertFalse(reads.areFast());
            read(1, 2000);
        }
    }

    @Test
    void oneStalledReadCountsForAShortTime() {
        read(1, 60_000_000);
        assertFalse(reads.areFast());
        read(64, 30);
        assertTrue(reads.areFast());
    }

    @Test
    void urgentWorkPassesAFullQueue() throws InterruptedException {
        CompletableFuture<Void> disk = new CompletableFuture<>();
        CountDownLatch ran = new CountDownLatch(1);
        try (ReadWorkers workers = new ReadWorkers(1)) {
            try {
                assertTrue(Stream.generate(() -> workers.shortReads().execute(disk::join)).limit(2L * ReadWorkers.MOST_WAITING).anyMatch(queued -> !queued));
                assertTrue(workers.shortReads().executeUrgent(ran::countDown));
                assertTrue(ran.await(1, TimeUnit.MINUTES));
            } finally {
                disk.complete(null);
            }
        }
    }
}
