package io.tenon.runtime.host.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.runtime.plan.BundleJar;
import io.tenon.servers.Await;
import java.lang.reflect.Method;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.osgi.framework.Bundle;

class FrameworkBundlesTest extends BundleUpdaterFixture {

    private static Object call(Object target, String name) throws ReflectiveOperationException {
        Method method = target.getClass().getDeclaredMethod(name);
        method.setAccessible(true);
        return method.invoke(target);
    }

    /** Felix calls no other code between its two locks. It reads the bundle's archive there, so the monitor of that object pauses the update. */
    @Test
    void updateOutlastsAConcurrentResolution() throws Exception {
        Bundle bundle = bundles.installBundle("reference:" + jar("1.0.0", TestActivators.Good.class).toUri());
        BundleJar next = content(jar("2.0.0", TestActivators.Good.class));
        var update = new FutureTask<Void>(() -> {
            FrameworkBundles.load(bundle, next);
            return null;
        });
        Thread updater = Thread.ofPlatform().unstarted(update);
        synchronized (call(bundle, "getArchive")) {
            updater.start();
            Await.until("the update has the lock of the bundle", () -> updater.getState() == Thread.State.BLOCKED);
            assertEquals(updater, call(bundle, "getLockingThread"));
            call(felix, "acquireGlobalLock");
        }
        try {
            Await.until("the update waits for the global lock", () -> updater.getState() == Thread.State.WAITING);
            bundle.findEntries("/", "META-INF", false);
        } finally {
            call(felix, "releaseGlobalLock");
        }
        update.get(START_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertEquals("2.0.0", bundle.getVersion().toString());
    }
}
