package io.tenon.runtime.host.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.framework.hooks.resolver.ResolverHookFactory;
import org.osgi.framework.wiring.FrameworkWiring;

class BundleStarterTest extends BundleUpdaterFixture {

    /** A start that is stuck would not be rolled back, and would run as soon as the lock is free. */
    @Test
    void startThatWaitsForTheGlobalLockEndsAtItsLimit() throws Exception {
        Bundle bundle = bundles.installBundle("reference:" + jar("2.0.0", TestActivators.Good.class).toUri());
        var locked = new CompletableFuture<Void>();
        var released = new CompletableFuture<Void>();
        // Felix calls the hooks of a resolution under its global lock.
        bundles.registerService(ResolverHookFactory.class, _ -> {
            locked.complete(null);
            released.join();
            return null;
        }, null);
        Thread resolver = Thread.ofPlatform().start(() -> felix.adapt(FrameworkWiring.class).resolveBundles(List.of(bundle)));
        try {
            locked.join();
            var starter = new BundleStarter(Duration.ofSeconds(1), new DeployClock(() -> false));
            assertEquals("its start takes longer than 1000 ms", assertThrows(BundleException.class, () -> starter.start(bundle, () -> { })).getMessage());
        } finally {
            released.complete(null);
            resolver.join();
        }
        assertEquals(Bundle.RESOLVED, bundle.getState());
    }
}
