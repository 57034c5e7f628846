package io.tenon.runtime.host.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;

/** The time limits of an update find a version that hangs, and spare one that is only slow. */
class SlowUpdateIT extends BundleUpdaterFixture {

    @Test
    void startThatComputesMayExceedLimit() throws BundleException, IOException {
        bundleUpdater = updater(Duration.ofMillis(TestActivators.SLOW_MILLIS / 2));
        Bundle bundle = imageOne();
        assertEquals("org.a 2.0.0 runs", deploy(content(jar("2.0.0", TestActivators.Computing.class))).text());
        assertRuns("2.0.0", bundle);
    }

    @Test
    void previousVersionMayExceedLimit() throws BundleException, IOException {
        bundleUpdater = updater(Duration.ofMillis(TestActivators.SLOW_MILLIS / 2));
        Bundle bundle = ofImage(jar("1.0.0", TestActivators.Waiting.class), 3);
        assertEquals("org.a 2.0.0 failed: java.lang.IllegalStateException: broken on purpose; 1.0.0 runs again",
                rolledBack(deploy(content(jar("2.0.0", TestActivators.Broken.class)))));
        assertRuns("1.0.0", bundle);
    }

    @Test
    void waitingStartMayExceedLimitOnABusyMachine() throws BundleException, IOException {
        bundleUpdater = updater(Duration.ofMillis(TestActivators.SLOW_MILLIS / 2));
        machineIsBusy = true;
        Bundle bundle = imageOne();
        assertTrue(deploy(content(jar("2.0.0", TestActivators.Waiting.class))).isDone());
        assertRuns("2.0.0", bundle);
    }

    @Test
    void serviceMayComeLateOnABusyMachine() throws BundleException {
        machineIsBusy = true;
        Bundle bundle = imageOne();
        // Each check is followed by a pause of 20 ms, so these take twice the limit.
        int[] checks = {0};
        node.unusableUntil = () -> checks[0]++ < 30;
        assertTrue(deploy(content(jar("2.0.0", TestActivators.Good.class))).isDone());
        assertRuns("2.0.0", bundle);
    }

    @Test
    void brokenServiceGetsNoMoreTimeOnABusyMachine() throws BundleException {
        machineIsBusy = true;
        Bundle bundle = imageOne();
        int[] checks = {0};
        node.unusableUntil = () -> checks[0]++ < 0;
        assertEquals("org.a 2.0.0 failed: its service java.lang.Runnable is not available after 300 ms; 1.0.0 runs again",
                rolledBack(deploy(content(jar("2.0.0", TestActivators.WithoutService.class)))));
        assertTrue(checks[0] < 20, checks[0] + " checks, each with a pause of 20 ms");
        assertRuns("1.0.0", bundle);
    }

    @Test
    void hangingStartIsRolledBackOnABusyMachine() throws BundleException, IOException {
        bundleUpdater = updater(Duration.ofMillis(100));
        machineIsBusy = true;
        Bundle bundle = imageOne();
        assertEquals("org.a 2.0.0 failed: its start takes longer than 100 ms; 1.0.0 runs again",
                rolledBack(deploy(content(jar("2.0.0", TestActivators.Hanging.class)))));
        assertRuns("1.0.0", bundle);
    }

    @Test
    void slowHandoverDoesNotCountAgainstCheck() throws BundleException {
        Bundle bundle = imageOne();
        int[] checks = {0};
        node.unusableUntil = () -> {
            long untilNanos = System.nanoTime() + (checks[0] == 0 ? LIMIT.toNanos() : 0);
            while (System.nanoTime() - untilNanos < 0) {
                Thread.onSpinWait();
            }
            return checks[0]++ == 0;
        };
        assertRuns("2.0.0", deployGood("2.0.0"));
        assertSame(bundle, find(NAME).orElseThrow());
    }
}
