package io.tenon.simulator;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.simulator.disk.EngineKind;
import io.tenon.testkit.TestEffort;
import org.junit.jupiter.api.Test;

/** Runs fixed seeds, so that a failure comes from a change. {@code -Dtenon.simulator.first} and the simulate command run new seeds. */
class SeedRunnerIT {
    private static final long FIRST = 1_000_000 + Long.getLong("tenon.simulator.first", 0);
    private static final long SEEDS = TestEffort.of(200, 600);

    @Test
    void fixedSeedsViolateNoInvariant() throws InterruptedException {
        assertClean(SeedRunner.Membership.STATIC, SEEDS);
    }

    @Test
    void managedMembershipViolatesNoInvariant() throws InterruptedException {
        assertClean(SeedRunner.Membership.MANAGED, TestEffort.of(20, 400));
    }

    @Test
    void backupViolatesNoInvariant() throws InterruptedException {
        assertClean(SeedRunner.Membership.BACKUP, TestEffort.of(100, 600));
    }

    private static void assertClean(SeedRunner.Membership membership, long seeds) throws InterruptedException {
        int threads = Math.min(2, Runtime.getRuntime().availableProcessors());
        SeedRunner.Extent extent = SeedRunner.Extent.of(FIRST, new SeedRunner.Variant(membership, EngineKind.STRICT), seeds);
        assertTrue(new SeedRunner(extent, threads, SeedRunner.OnViolation.STOP, System.out).run(), "see the violation above");
    }
}
