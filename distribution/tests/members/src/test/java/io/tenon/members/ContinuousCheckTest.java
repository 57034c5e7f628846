package io.tenon.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.Flags;
import io.tenon.api.swap.SwapPlan;
import io.tenon.runtime.member.swap.SwapRunner;
import io.tenon.runtime.member.verify.ContinuousCheck;
import io.tenon.runtime.member.verify.ContinuousCheck.Schedule;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.storage.bolt.BoltEngine;
import io.tenon.storage.memory.MemoryEngine;
import io.tenon.storage.mvstore.MvStoreEngine;
import io.tenon.testkit.RecordedMetrics;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A member reads its whole store again and again. All times are those of the cluster's clock. */
class ContinuousCheckTest {
    private static final Schedule EACH_MINUTE = new Schedule(Duration.ofMinutes(1), false);
    private static final String AGE = "tenon_storage_check_age_seconds";
    private static final String PASSES = "tenon_storage_check_passes_total";
    private static final String BYTES = "tenon_storage_check_bytes_total";
    /** A pass takes 1.6 s. */
    private static final int LARGE_MIB = 16;

    @TempDir
    Path folder;
    private DamagedMember damaged;
    private ContinuousCheck check;
    private long wallMillis = 1_000_000;
    private boolean warmingUp;

    static Stream<Arguments> stores() {
        return Stream.of(Arguments.of(new MvStoreEngine(), MemberKey.NONE), Arguments.of(new MvStoreEngine(), MemberKey.FIRST),
                Arguments.of(new BoltEngine(), MemberKey.NONE));
    }

    @AfterEach
    void stop() {
        damaged.close();
    }

    private void startCheck(Schedule schedule) {
        check = ContinuousCheck.start(damaged.member().parts, schedule, () -> wallMillis, () -> warmingUp);
    }

    private long metric(String name) {
        return RecordedMetrics.of(check).get(name).longValue();
    }

    private void awaitPasses(int count) {
        damaged.cluster.until(count + " passes", () -> metric(PASSES) == count);
    }

    private void assertStoppedWithRecord() {
        List<String> failures = damaged.member().failures;
        assertEquals(1, failures.size(), failures.toString());
        assertTrue(failures.getFirst().contains("is damaged"), failures.getFirst());
        assertTrue(Files.exists(damaged.damageFile()));
    }

    @ParameterizedTest
    @MethodSource("stores")
    void nextPassFindsDamageInAValueWithoutReaders(StorageEngine engine, MemberKey key) throws Exception {
        damaged = new DamagedMember(key.prepare(folder), engine, 0);
        startCheck(EACH_MINUTE);
        awaitPasses(1);
        damaged.flip();
        long bytes = metric(BYTES);
        damaged.cluster.rest(Duration.ofSeconds(55));
        assertEquals(bytes, metric(BYTES), "the check reads during its pause");
        assertEquals(55, metric(AGE));
        assertFalse(Files.exists(damaged.progressFile()), "a short pass writes");

        damaged.cluster.rest(Duration.ofSeconds(10));
        assertStoppedWithRecord();
        assertEquals(1, metric(PASSES));
    }

    @Test
    void checkWaitsDuringAWarmUpAndTheFirstRequests() throws Exception {
        damaged = new DamagedMember(folder, new MvStoreEngine(), 0);
        warmingUp = true;
        startCheck(EACH_MINUTE);
        damaged.cluster.rest(Duration.ofSeconds(5));
        warmingUp = false;
        damaged.cluster.rest(Duration.ofSeconds(30));
        assertEquals(0, metric(BYTES));
        damaged.cluster.rest(Duration.ofSeconds(30));
        assertEquals(1, metric(PASSES));
    }

    @Test
    void shortestIntervalLeavesASecondBetweenPasses() throws Exception {
        damaged = new DamagedMember(folder, new MvStoreEngine(), 0);
        startCheck(new Schedule(Duration.ofNanos(1), false));
        damaged.cluster.until("a pass", () -> metric(PASSES) > 0);
        long before = metric(PASSES);
        damaged.cluster.advanceSlowly(Duration.ofMillis(3_500));
        assertEquals(3, metric(PASSES) - before);
    }

    @Test
    void compactionStartsAPassAtFullSpeedWithHashCheck() throws Exception {
        damaged = new DamagedMember(folder, new MvStoreEngine(), LARGE_MIB);
        startCheck(Schedule.of(Flags.parse(Map.of("tenon-storage-check-interval", "0s", "experimental-compact-hash-check-enabled", "true"))));
        damaged.cluster.rest(Duration.ofSeconds(5));
        assertEquals(0, metric(BYTES));
        damaged.cluster.compact(2);
        awaitPasses(1);
        damaged.cluster.rest(Duration.ofSeconds(5));
        assertEquals(1, metric(PASSES));

        damaged.flip();
        damaged.cluster.compact(3);
        damaged.cluster.advanceSlowly(Duration.ofMillis(500));
        assertStoppedWithRecord();
    }

    @Test
    void passIsThrottledAndContinuesAfterARestart() throws Exception {
        damaged = new DamagedMember(folder, new MvStoreEngine(), LARGE_MIB);
        startCheck(EACH_MINUTE);
        damaged.cluster.until("the pass begins", () -> metric(BYTES) > 0);
        damaged.cluster.advanceSlowly(Duration.ofMillis(1_200));
        assertTrue(metric(BYTES) < 14 << 20, metric(BYTES) + " bytes in 1.2 s");

        damaged.restart();
        wallMillis += 100_000;
        startCheck(EACH_MINUTE);
        assertEquals(101, metric(AGE), "the age is that of the first attempt");
        awaitPasses(1);
        assertTrue(metric(BYTES) < 8 << 20, metric(BYTES) + " bytes were read after the restart");

        damaged.restart();
        wallMillis += 7_000;
        startCheck(EACH_MINUTE);
        assertEquals(7, metric(AGE));
    }

    @Test
    void passEndsAlthoughWritesAreFaster() throws Exception {
        damaged = new DamagedMember(folder, new MvStoreEngine(), 2);
        startCheck(EACH_MINUTE);
        damaged.cluster.until("the pass begins", () -> metric(BYTES) > 0);
        for (int row = 0; row < 4; row++) {
            damaged.put("more" + row, "x".repeat(1 << 20));
        }
        awaitPasses(1);
        assertTrue(metric(BYTES) < 3 << 20, metric(BYTES) + " bytes");
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "FIRST"})
    void checkContinuesInTheEngineOfASwap(MemberKey key) throws Exception {
        damaged = new DamagedMember(key.prepare(folder), new MvStoreEngine(), 0);
        startCheck(EACH_MINUTE);
        awaitPasses(1);
        new SwapRunner(damaged.member().parts).begin(new MemoryEngine(), new SwapPlan("memory", 1L << 40, false));
        damaged.cluster.until("the old store is gone", () -> damaged.member().folders().equals(List.of("2-memory")));
        Path checkpoint = folder.resolve("a/member/tenon/2-memory/checkpoint");
        Files.writeString(checkpoint, "lost");
        awaitPasses(2);
        assertTrue(Files.size(checkpoint) > 10_000, "the checkpoint is not written again");
        assertEquals(List.of(), damaged.member().failures);
    }
}
