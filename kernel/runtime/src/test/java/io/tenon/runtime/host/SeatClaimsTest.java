package io.tenon.runtime.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.runtime.host.deploy.TrialVersions;
import io.tenon.spi.encryption.Encryption;
import io.tenon.spi.encryption.KeyProvider;
import io.tenon.spi.log.LogStore;
import io.tenon.spi.node.StartCheck;
import io.tenon.spi.state.StateMachine;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.spi.watch.WatchEngine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.apache.felix.framework.FrameworkFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.launch.Framework;

class SeatClaimsTest implements ProviderTracker.Listener {
    private final TrialVersions trialVersions = new TrialVersions();
    private final SeatClaims claims = new SeatClaims(trialVersions);
    private final List<String> events = new ArrayList<>();
    private Framework felix;
    private ProviderTracker tracker;
    private Bundle first;
    private Bundle second;

    @BeforeEach
    void startBundles(@TempDir Path cache) throws Exception {
        felix = new FrameworkFactory().newFramework(Map.of(Constants.FRAMEWORK_STORAGE, cache.toString(), "felix.service.urlhandlers", "false"));
        felix.start();
        tracker = new ProviderTracker(felix.getBundleContext(), this, claims);
        tracker.track(List.of(LogStore.class, WatchEngine.class, Encryption.class, StateMachine.class, StorageEngine.class, KeyProvider.class, StartCheck.class));
        first = start("first");
        second = start("second");
    }

    @AfterEach
    void stopFramework() throws BundleException, InterruptedException {
        felix.stop();
        felix.waitForStop(0);
    }

    private Bundle start(String name) throws IOException, BundleException {
        var manifest = new Manifest();
        Map.of("Manifest-Version", "1.0", "Bundle-ManifestVersion", "2", "Bundle-SymbolicName", name).forEach(manifest.getMainAttributes()::putValue);
        var jar = new ByteArrayOutputStream();
        new JarOutputStream(jar, manifest).close();
        Bundle bundle = felix.getBundleContext().installBundle("tenon-deploy:" + name, new ByteArrayInputStream(jar.toByteArray()));
        bundle.start();
        return bundle;
    }

    /** A later bundle has a higher ranking. */
    private static ServiceRegistration<?> provide(Bundle bundle, Class<?> contract, String id) {
        Object provider = Proxy.newProxyInstance(contract.getClassLoader(), new Class<?>[] {contract}, (self, method, arguments) -> switch (method.getName()) {
            case "hashCode" -> System.identityHashCode(self);
            case "equals" -> self == arguments[0];
            default -> id;
        });
        return bundle.getBundleContext().registerService(contract.getName(), provider,
                new Hashtable<>(Map.of(Constants.SERVICE_RANKING, (int) bundle.getBundleId())));
    }

    @Override
    public void added(Object provider, Bundle bundle) {
        events.add("+" + bundle.getSymbolicName());
    }

    @Override
    public void removed(Object provider, Bundle bundle) {
        events.add("-" + bundle.getSymbolicName());
    }

    @ParameterizedTest
    @ValueSource(classes = {LogStore.class, WatchEngine.class, Encryption.class, StateMachine.class, StorageEngine.class, KeyProvider.class})
    void secondProviderIsRefusedWithBothNames(Class<?> contract) throws BundleException {
        provide(first, contract, "a");
        provide(second, contract, "a");
        String refusal = tracker.refusalOf(second).orElseThrow();
        assertTrue(refusal.startsWith("second and first both provide "), refusal);
        assertEquals(List.of(Optional.of("second")), claims.problems().stream().map(problem -> problem.bundle()).toList());
        assertEquals(1, tracker.all(contract).size());
        second.stop();
        assertEquals(List.of("+first"), events);
        assertEquals(List.of(), claims.problems());
    }

    @Test
    void otherIdsAndContractsWithoutSeatAreAdmitted() {
        provide(first, StorageEngine.class, "a");
        provide(second, StorageEngine.class, "b");
        provide(first, StartCheck.class, "a");
        provide(second, StartCheck.class, "a");
        assertEquals(List.of("+first", "+second", "+first", "+second"), events);
    }

    @Test
    void refusedProviderDoesNotInheritFreeSeat() throws BundleException {
        provide(first, LogStore.class, "");
        provide(second, LogStore.class, "");
        first.stop();
        assertEquals(List.of(), tracker.all(LogStore.class));
    }

    @Test
    void seatIsKeptDuringUpdateOfItsBundle() {
        provide(first, LogStore.class, "");
        trialVersions.whileReplacing(first.getBundleId(), () -> {
            try {
                first.stop();
                provide(second, LogStore.class, "");
                first.start();
            } catch (BundleException unexpected) {
                throw new AssertionError(unexpected);
            }
            return provide(first, LogStore.class, "");
        });
        assertEquals(List.of("+first", "-first", "+first"), events);
    }

    @Test
    void seatIsKeptWhileComponentOfRunningBundleIsAway() {
        provide(first, LogStore.class, "").unregister();
        provide(second, LogStore.class, "");
        assertEquals(List.of("+first", "-first"), events);
    }

    @Test
    void bundleOfAnotherNameReplacesStoppedOne() throws BundleException {
        provide(first, LogStore.class, "");
        first.stop();
        provide(second, LogStore.class, "");
        assertEquals(List.of("+first", "-first", "+second"), events);
    }
}
