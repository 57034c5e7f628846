package io.tenon.runtime.host.slot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.apache.felix.framework.FrameworkFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.launch.Framework;

class ProxySlotsTest {
    @TempDir
    Path cache;

    @Test
    void closedSlotsNeitherTrackProvidersNorWait() throws BundleException, InterruptedException {
        Framework felix = new FrameworkFactory().newFramework(Map.of(Constants.FRAMEWORK_STORAGE, cache.toString(), "felix.service.urlhandlers", "false"));
        felix.start();
        BundleContext bundles = felix.getBundleContext();
        ProxySlots slots = new ProxySlots(bundles, Set.of());
        try {
            ServiceRegistration<Runnable> provider = bundles.registerService(Runnable.class, () -> { }, null);
            assertTrue(slots.isProvided(Runnable.class));
            assertEquals(1, provider.getReference().getUsingBundles().length);
            slots.close();
            assertNull(provider.getReference().getUsingBundles());
        } finally {
            felix.stop();
            felix.waitForStop(0);
        }
        assertFalse(slots.awaitProvider(Runnable.class), "the context is invalid by now, and is not used");
    }
}
