package io.tenon.launcher.framework;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.apache.felix.framework.Felix;
import org.apache.felix.framework.Logger;
import org.apache.felix.framework.util.FelixConstants;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.wiring.FrameworkWiring;

class TemporaryBundleCacheTest {

    @TempDir
    private Path folder;
    private Path cache;
    private Felix felix;

    @BeforeEach
    void startFramework() throws Exception {
        cache = folder.resolve("cache");
        Map<String, String> properties = Map.of(Constants.FRAMEWORK_STORAGE, cache.toString(), FelixConstants.SERVICE_URLHANDLERS_PROP, "false");
        Map<String, Object> all = new HashMap<>(properties);
        all.put(FelixConstants.FRAMEWORK_BUNDLECACHE_IMPL, new TemporaryBundleCache(new Logger(), properties));
        felix = new Felix(all);
        felix.start();
    }

    @AfterEach
    void stopFramework() throws BundleException, InterruptedException {
        felix.stop();
        felix.waitForStop(0);
    }

    private Path jar(String name, String version) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue(Constants.BUNDLE_MANIFESTVERSION, "2");
        manifest.getMainAttributes().putValue(Constants.BUNDLE_SYMBOLICNAME, name);
        manifest.getMainAttributes().putValue(Constants.BUNDLE_VERSION, version);
        Path file = folder.resolve(name + "-" + version + ".jar");
        new JarOutputStream(Files.newOutputStream(file), manifest).close();
        return file;
    }

    private Bundle installed(Path jar) throws BundleException {
        Bundle bundle = felix.getBundleContext().installBundle("reference:" + jar.toUri());
        bundle.start();
        return bundle;
    }

    @Test
    void bundlesHaveIdsOfTheirOwn() throws BundleException, IOException {
        assertEquals(List.of(1L, 2L), List.of(installed(jar("org.a", "1")).getBundleId(), installed(jar("org.b", "1")).getBundleId()));
        assertFalse(Files.exists(cache.resolve("bundle0").resolve("bundle.id")));
    }

    @Test
    void updatedBundleSurvivesARefresh() throws BundleException, IOException, InterruptedException {
        Bundle bundle = installed(jar("org.a", "1"));
        try (InputStream next = Files.newInputStream(jar("org.a", "2"))) {
            bundle.update(next);
        }
        CountDownLatch refreshed = new CountDownLatch(1);
        felix.adapt(FrameworkWiring.class).refreshBundles(List.of(bundle), _ -> refreshed.countDown());
        refreshed.await();
        assertEquals("2.0.0 " + Bundle.ACTIVE, bundle.getVersion() + " " + bundle.getState());
    }

    @Test
    void removedBundleLeavesNoFolder() throws BundleException, IOException {
        Bundle bundle = installed(jar("org.a", "1"));
        bundle.uninstall();
        assertFalse(Files.exists(cache.resolve("bundle1")));
    }
}
