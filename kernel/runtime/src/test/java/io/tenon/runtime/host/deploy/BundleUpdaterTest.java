package io.tenon.runtime.host.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.deploy.DeployOutcome;
import io.tenon.runtime.plan.BundleJar;
import io.tenon.spi.node.FlagCheck;
import io.tenon.spi.transport.LocalMember;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.lang.reflect.Proxy;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.startlevel.FrameworkStartLevel;
import org.osgi.framework.wiring.BundleWiring;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.osgi.service.component.runtime.dto.ReferenceDTO;

/** Bundles in a framework of their own, installed, replaced and rolled back. */
class BundleUpdaterTest extends BundleUpdaterFixture {

    @Test
    void newVersionReplacesOldOne() throws BundleException {
        Bundle bundle = imageOne();
        DeployOutcome outcome = deploy(content(jar("2.0.0", TestActivators.Good.class)));
        assertEquals("org.a 2.0.0 runs", assertInstanceOf(DeployOutcome.Done.class, outcome).text());
        assertRuns("2.0.0", bundle);
    }

    @Test
    void updateIsRefusedIfLeadershipStays() throws BundleException {
        Bundle bundle = imageOne();
        ClassLoader before = bundle.adapt(BundleWiring.class).getClassLoader();
        node.handsOver = false;
        ChangeResult result = bundleUpdater.replace(content(jar("2.0.0", TestActivators.Good.class)));
        assertEquals(new DeployOutcome.Refused("org.a 2.0.0 has to wait: this member is the leader, and no other member took leadership over; "
                + "nothing was changed; check the other members"), result.outcome());
        assertEquals(Cause.Kind.STILL_LEADS, result.cause());
        assertFalse(node.leaving);
        assertRuns("1.0.0", bundle);
        assertSame(before, bundle.adapt(BundleWiring.class).getClassLoader());
    }

    @Test
    void removalIsRefusedIfLeadershipStays() {
        Bundle bundle = deployGood("1.0.0");
        node.handsOver = false;
        assertEquals(Cause.Kind.STILL_LEADS, bundleUpdater.remove(NAME).cause());
        assertFalse(node.leaving);
        assertRuns("1.0.0", bundle);
    }

    @Test
    void restartKeepsTheJarAndLetsCallsWait() throws BundleException {
        Bundle bundle = imageOne();
        jar("1.0.0", TestActivators.Broken.class);
        List<Boolean> stopsAsReplaced = new ArrayList<>();
        bundles.addBundleListener((org.osgi.framework.SynchronousBundleListener) event -> {
            if (event.getType() == org.osgi.framework.BundleEvent.STOPPED) {
                stopsAsReplaced.add(trialVersions.isBeingReplaced(bundle.getBundleId()));
            }
        });
        assertEquals("org.a 1.0.0 runs", bundleUpdater.restart(NAME).text());
        assertEquals(List.of(true), stopsAsReplaced);
        assertEquals(1, node.handovers);
        assertRuns("1.0.0", bundle);
    }

    @Test
    void restartRefusesKernelAndStoppedBundles() throws BundleException {
        Bundle bundle = ofImage(jar("1.0.0", TestActivators.Good.class), 1);
        assertEquals(new DeployOutcome.Refused("org.a is part of the kernel or a library, which restarts only with the node"), bundleUpdater.restart(NAME));
        bundle.stop();
        assertEquals(new DeployOutcome.Refused("org.a does not run; to start it, run: start org.a"), bundleUpdater.restart(NAME));
        assertEquals(Bundle.RESOLVED, bundle.getState());
    }

    @Test
    void failedStartIsRolledBack() throws BundleException {
        Bundle bundle = imageOne();
        assertEquals("org.a 2.0.0 failed: java.lang.IllegalStateException: broken on purpose; 1.0.0 runs again",
                rolledBack(deploy(content(jar("2.0.0", TestActivators.Broken.class)))));
        assertRuns("1.0.0", bundle);
        assertRuns("3.0.0", deployGood("3.0.0"));
    }

    @Test
    void hangingStartIsRolledBack() throws BundleException, IOException {
        bundleUpdater = updater(Duration.ofSeconds(2));
        Bundle bundle = imageOne();
        assertEquals("org.a 2.0.0 failed: its start takes longer than 2000 ms; 1.0.0 runs again",
                rolledBack(deploy(content(jar("2.0.0", TestActivators.Hanging.class)))));
        assertRuns("1.0.0", bundle);
    }

    /** Never returns. */
    public static final class HangingCheck implements FlagCheck {
        @Override
        public void check(NodeConfig config) {
            while (!Thread.currentThread().isInterrupted()) {
                LockSupport.park();
            }
            throw new IllegalStateException("interrupted");
        }
    }

    /** Ignores interrupts, as a thread that waits for a lock does, until the system property {@link #RELEASE} is set. */
    public static final class UninterruptibleCheck implements FlagCheck {
        static final String RELEASE = "tenon.test.check.released";

        @Override
        public void check(NodeConfig config) {
            while (!Boolean.getBoolean(RELEASE)) {
                Thread.interrupted();
                LockSupport.parkNanos(50_000_000);
            }
        }
    }

    @Test
    @Timeout(60)
    void hangingFlagCheckIsRolledBack() throws BundleException, IOException {
        assertHangingCheckIsRolledBack(HangingCheck.class);
    }

    @Test
    @Timeout(60)
    void flagCheckThatIgnoresInterruptIsRolledBack() throws BundleException, IOException {
        try {
            assertHangingCheckIsRolledBack(UninterruptibleCheck.class);
        } finally {
            System.setProperty(UninterruptibleCheck.RELEASE, "true");
        }
    }

    @Test
    void trialEndsIfPreviousVersionDoesNotStart() throws BundleException {
        Path broken = jar("1.0.0", TestActivators.Broken.class);
        bundles.getBundle(0).adapt(FrameworkStartLevel.class).setInitialBundleStartLevel(3);
        bundles.installBundle("reference:" + broken.toUri());
        assertTrue(bundleUpdater.load(content(jar("2.0.0", TestActivators.Broken.class)), 4).isDone());
        assertTrue(rolledBack(bundleUpdater.startLoaded(NAME, contents.ofImage(NAME))).contains("1.0.0 does not start again"));
        assertFalse(trialVersions.isStarting(), "the start of the node waits as long as a version is on trial");
    }

    private void assertHangingCheckIsRolledBack(Class<? extends FlagCheck> check) throws BundleException, IOException {
        bundleUpdater = updater(Duration.ofSeconds(2));
        Bundle bundle = imageOne();
        Map<String, String> headers = TestJars.headers(NAME, "2.0.0");
        headers.put(Constants.IMPORT_PACKAGE, CHECK_PACKAGES);
        Path jar = TestJars.write(temp.resolve("checked.jar"), TestJars.bytes(headers, check));
        try (FileSystem entries = FileSystems.newFileSystem(jar)) {
            Path resource = entries.getPath(BundleFlags.RESOURCE);
            Files.createDirectories(resource.getParent());
            Files.writeString(resource, "check = " + check.getName() + "\n[mail-server]\nhelp = x");
        }
        assertEquals("org.a 2.0.0 failed: the check of its flags takes longer than 2000 ms; 1.0.0 runs again", rolledBack(deploy(content(jar))));
        assertRuns("1.0.0", bundle);
    }

    @Test
    void versionWithUnusableServiceIsRolledBack() throws BundleException {
        Bundle bundle = imageOne();
        node.unusable = "2.0.0";
        assertEquals("org.a 2.0.0 failed: the keyspace is not available after 300 ms; 1.0.0 runs again",
                rolledBack(deploy(content(jar("2.0.0", TestActivators.Good.class)))));
        assertRuns("1.0.0", bundle);
    }

    @Test
    void nodeFailureDuringTrialIsBlamedOnNewVersion() throws BundleException {
        Bundle bundle = imageOne();
        bundles.addBundleListener((org.osgi.framework.SynchronousBundleListener) event -> {
            if (event.getType() == org.osgi.framework.BundleEvent.STARTED && bundle.getVersion().getMajor() == 2) {
                assertTrue(trialVersions.recordFailure(event.getBundle().getBundleId(), new IllegalStateException("no such format")));
            }
        });
        assertEquals("org.a 2.0.0 failed: no such format; 1.0.0 runs again",
                rolledBack(deploy(content(jar("2.0.0", TestActivators.Good.class)))));
        assertFalse(trialVersions.recordFailure(bundle.getBundleId(), new IllegalStateException("later")), "what fails afterwards is the node's failure");
    }

    @Test
    void failureOfOneTrialIsNotBlamedOnAnother() throws BundleException {
        long waiting = imageOne().getBundleId() + 1;
        trialVersions.begin(waiting);
        trialVersions.begin(waiting + 1);
        assertTrue(trialVersions.recordFailure(waiting, new IllegalStateException("no such format")));
        assertRuns("2.0.0", deployGood("2.0.0"));
        assertEquals(List.of("no such format"), trialVersions.failures(waiting));
        assertEquals(List.of(), trialVersions.failures(waiting + 1));
    }

    /** From now on, every bundle has one component, which refers to the member. */
    private void describeComponentThatNeedsMember() {
        var component = new ComponentDescriptionDTO();
        component.name = "transport";
        component.serviceInterfaces = new String[0];
        component.references = new ReferenceDTO[] {new ReferenceDTO()};
        component.references[0].interfaceName = LocalMember.class.getName();
        Map<String, Object> answers = Map.of("getComponentDescriptionDTOs", List.of(component), "isComponentEnabled", true,
                "getComponentConfigurationDTOs", List.of());
        Object runtime = Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {ServiceComponentRuntime.class},
                (_, method, _) -> answers.get(method.getName()));
        bundles.registerService(ServiceComponentRuntime.class.getName(), runtime, null);
    }

    @Test
    void provisionalVersionStaysOnTrialAfterARollback() throws BundleException {
        Bundle bundle = imageOne();
        describeComponentThatNeedsMember();
        deployGood("2.0.0");
        assertTrue(rolledBack(deploy(content(jar("3.0.0", TestActivators.Broken.class)))).endsWith("2.0.0 runs again"));
        assertFalse(trialVersions.isStarting(), "the start of the node would wait for a version that waits for the node");

        bundles.registerService(LocalMember.class, new LocalMember(1, 1), null);
        assertTrue(trialVersions.recordFailure(bundle.getBundleId(), new IllegalStateException("no such format")), "the failure would end the node");
        List<String> outcomes = new ArrayList<>();
        bundleUpdater.checkProvisional((_, outcome) -> outcomes.add(rolledBack(outcome)));
        assertEquals(List.of("org.a 2.0.0 failed: no such format; 1.0.0 runs again"), outcomes);
        assertFalse(trialVersions.recordFailure(bundle.getBundleId(), new IllegalStateException("later")), "the image's version is not on trial");
    }

    @Test
    void rollbackIsRetriedWhileLockIsHeld() throws BundleException {
        Bundle bundle = imageOne();
        int[] starts = {0};
        bundles.addBundleListener((org.osgi.framework.SynchronousBundleListener) event -> {
            if (event.getType() == org.osgi.framework.BundleEvent.STARTED && ++starts[0] < 3) {
                trialVersions.recordFailure(event.getBundle().getBundleId(), new IllegalStateException("the store is in use"));
            }
        });
        node.unusableUntil = () -> starts[0] < 3;
        assertEquals("org.a 2.0.0 failed: the store is in use; 1.0.0 runs again",
                rolledBack(deploy(content(jar("2.0.0", TestActivators.Good.class)))));
        assertRuns("1.0.0", bundle);
        assertEquals(Optional.empty(), bundleUpdater.restartReason());
    }

    @Test
    void failedRollbackRequestsRestart() throws BundleException {
        imageOne();
        bundles.addBundleListener((org.osgi.framework.SynchronousBundleListener) event -> {
            if (event.getType() == org.osgi.framework.BundleEvent.STARTED) {
                trialVersions.recordFailure(event.getBundle().getBundleId(), new IllegalStateException("the store is in use"));
            }
        });
        node.unusableUntil = () -> true;
        ChangeResult result = bundleUpdater.replace(content(jar("2.0.0", TestActivators.Good.class)));
        assertEquals("org.a 2.0.0 failed: the store is in use; 1.0.0 does not work again: the store is in use; the node restarts", rolledBack(result));
        assertEquals(Cause.Kind.FORCES_RESTART, result.cause());
        assertEquals(Optional.of("the store is in use"), bundleUpdater.restartReason());
    }

    @Test
    void unsatisfiedImportKeepsRunningVersion() throws BundleException {
        Bundle bundle = imageOne();
        ClassLoader before = bundle.adapt(BundleWiring.class).getClassLoader();
        Map<String, String> headers = TestJars.headers(NAME, "2.0.0", TestActivators.Good.class);
        headers.put("Import-Package", "org.osgi.framework;version=\"[99,100)\"");
        Path jar = TestJars.write(temp.resolve("unfit.jar"), TestJars.bytes(headers, TestActivators.Good.class));
        DeployOutcome outcome = deploy(content(jar));
        assertTrue(assertInstanceOf(DeployOutcome.Refused.class, outcome).text()
                .startsWith("org.a 2.0.0 does not fit: it needs the package org.osgi.framework in version [99.0.0,100.0.0), and this node has 1."),
                outcome.text());
        assertSame(before, bundle.adapt(BundleWiring.class).getClassLoader());
    }

    private DeployOutcome deployNeeding(String release) {
        Map<String, String> headers = TestJars.headers(NAME, "2.0.0", TestActivators.Good.class);
        headers.put("Require-Capability", "tenon.release;filter:=\"(version>=" + release + ")\"");
        return deploy(content(TestJars.write(temp.resolve(release + ".jar"), TestJars.bytes(headers, TestActivators.Good.class))));
    }

    @Test
    void jarForNewerReleaseIsRefusedWithoutAStop() throws BundleException {
        Map<String, String> headers = TestJars.headers("org.api", "1.0.0", TestActivators.Good.class);
        headers.put("Provide-Capability", "tenon.release;version:Version=0.4.0");
        ofImage(TestJars.write(temp.resolve("api.jar"), TestJars.bytes(headers, TestActivators.Good.class)), 1);
        Bundle bundle = imageOne();
        ClassLoader before = bundle.adapt(BundleWiring.class).getClassLoader();
        assertEquals(new DeployOutcome.Refused("org.a 2.0.0 does not fit: it needs Tenon 0.4.1 or newer, and this node is Tenon 0.4.0"),
                deployNeeding("0.4.1"));
        assertSame(before, bundle.adapt(BundleWiring.class).getClassLoader());
        assertTrue(deployNeeding("0.4.0").isDone());
        assertRuns("2.0.0", bundle);
    }

    @Test
    void unresolvableBundleIsRolledBack() throws BundleException {
        Bundle bundle = imageOne();
        Map<String, String> headers = TestJars.headers(NAME, "2.0.0", TestActivators.Good.class);
        headers.put("Require-Capability", "org.nothing");
        Path jar = TestJars.write(temp.resolve("unresolvable.jar"), TestJars.bytes(headers, TestActivators.Good.class));
        assertTrue(rolledBack(deploy(content(jar))).contains("org.nothing"));
        assertRuns("1.0.0", bundle);
    }

    @Test
    void newBundleThatFailsIsRemovedAgain() {
        assertTrue(rolledBack(deploy(content(jar("1.0.0", TestActivators.Broken.class)))).endsWith("broken on purpose; this jar is not used"));
        assertEquals(Optional.empty(), find(NAME));
    }

    @Test
    void additionalBundleIsInstalledUpdatedAndRemoved() throws IOException {
        assertRuns("1.0.0", deployGood("1.0.0"));
        assertRuns("2.0.0", deployGood("2.0.0"));
        long id = find(NAME).orElseThrow().getBundleId();
        assertTrue(Files.exists(temp.resolve("cache/bundle" + id)));
        assertEquals("org.a is removed", bundleUpdater.remove(NAME).text());
        assertEquals(Optional.empty(), find(NAME));
        assertFalse(Files.exists(temp.resolve("cache/bundle" + id)), "the framework keeps the jar");
    }

    @Test
    void rollbackUsesCopyOfOverwrittenImageJar() throws BundleException {
        Bundle bundle = imageOne();
        deployGood("2.0.0");
        TestJars.write(temp.resolve(NAME + "-1.0.0.jar"), new byte[] {1});
        assertEquals("org.a 1.0.0 runs", deploy(contents.ofImage(NAME).orElseThrow()).text());
        assertRuns("1.0.0", bundle);
    }

    @Test
    void rollbackRestoresPreviousVersion() throws BundleException {
        Bundle bundle = imageOne();
        deployGood("2.0.0");
        assertTrue(rolledBack(deploy(content(jar("3.0.0", TestActivators.Broken.class)))).endsWith("2.0.0 runs again"));
        assertRuns("2.0.0", bundle);
    }

    @Test
    void stoppedBundleStaysStopped() throws BundleException {
        Bundle bundle = imageOne();
        bundle.stop();
        assertEquals("org.a 2.0.0 replaces 1.0.0 and is stopped, as that was", deploy(content(jar("2.0.0", TestActivators.Good.class))).text());
        assertEquals(Bundle.ACTIVE, startedByHand(bundle).getState());
    }

    private static Bundle startedByHand(Bundle bundle) throws BundleException {
        assertNotSame(Bundle.ACTIVE, bundle.getState());
        bundle.start();
        return bundle;
    }

    @Test
    void kernelUpdateNeedsRestart() throws BundleException {
        Path image = jar("1.0.0", TestActivators.Good.class);
        Bundle bundle = ofImage(image, 1);
        assertEquals("org.a 2.0.0 needs a restart: a running node keeps its kernel and libraries; replace " + image + " and start the node again",
                assertInstanceOf(DeployOutcome.Refused.class, deploy(content(jar("2.0.0", TestActivators.Good.class)))).text());
        assertRuns("1.0.0", bundle);
    }

    @Test
    void bundleWithUsedPackagesIsNotRemoved() throws BundleException {
        Map<String, String> library = TestJars.headers("org.lib", "1.0.0");
        library.put("Export-Package", "org.lib");
        assertTrue(deploy(content(TestJars.write(temp.resolve("lib.jar"), TestJars.bytes(library)))).isDone());
        Map<String, String> user = TestJars.headers("org.user", "1.0.0");
        user.put("Import-Package", "org.lib");
        assertTrue(deploy(content(TestJars.write(temp.resolve("user.jar"), TestJars.bytes(user)))).isDone());
        assertEquals("org.lib needs a restart: org.user uses packages of the version that runs", bundleUpdater.remove("org.lib").text());
        assertTrue(bundleUpdater.remove("org.user").isDone());
        assertTrue(bundleUpdater.remove("org.lib").isDone());
    }

    private BundleJar named(String name, String symbolicName) {
        Map<String, String> headers = TestJars.headers(symbolicName, "1.0.0");
        headers.put("Bundle-Name", name);
        return content(TestJars.write(temp.resolve(symbolicName + ".jar"), TestJars.bytes(headers)));
    }

    @Test
    void bundlesOfSameNameAreDistinguished() {
        assertEquals("raft 1.0.0 runs", deploy(named("raft", "io.tenon.raft")).text());
        BundleJar other = named("raft", "org.raft");
        assertEquals(Optional.of("has another raft: org.raft, not io.tenon.raft"), framework.mismatch("io.tenon.raft", other));
        assertEquals("raft 1.0.0 runs; it is org.raft, beside io.tenon.raft of the same name", deploy(other).text());
        assertEquals("raft is removed", bundleUpdater.remove("org.raft").text());
    }

    @Test
    void bundleIsInstalledByAnyOfItsNames() {
        BundleJar jar = named("api-own", "io.tenon.edge.own");
        for (String name : List.of("api-own", "edge.own", "io.tenon.edge.own", "tenon-api-own-1.0.0.jar")) {
            assertEquals(Optional.empty(), framework.mismatch(name, jar), name);
        }
        assertEquals(Optional.of("is not own but api-own 1.0.0"), framework.mismatch("own", jar));
        deploy(named("wal", "io.tenon.wal"));
        assertEquals(Optional.of("is not wal but api-own 1.0.0"), framework.mismatch("io.tenon.wal", jar));
    }

    @Test
    void preloadedBundleIsStartedAndChecked() throws BundleException {
        Bundle bundle = imageOne();
        bundle.stop();
        assertTrue(bundleUpdater.load(content(jar("2.0.0", TestActivators.Good.class)), 4).isDone());
        assertTrue(bundleUpdater.startLoaded(NAME, contents.ofImage(NAME)).isDone());
        assertRuns("2.0.0", bundle);
    }

    @Test
    void failedPreloadedBundleIsReplacedByImageVersion() throws BundleException {
        Bundle bundle = imageOne();
        bundle.stop();
        assertTrue(bundleUpdater.load(content(jar("2.0.0", TestActivators.Broken.class)), 4).isDone());
        assertTrue(rolledBack(bundleUpdater.startLoaded(NAME, contents.ofImage(NAME))).endsWith("1.0.0 runs again"));
        assertRuns("1.0.0", bundle);
    }

    @Test
    void replacedVersionsAreGarbageCollected() throws BundleException, InterruptedException {
        Bundle bundle = imageOne();
        List<WeakReference<ClassLoader>> loaders = new ArrayList<>();
        for (int round = 2; round < 12; round++) {
            loaders.add(new WeakReference<>(bundle.adapt(BundleWiring.class).getClassLoader()));
            deploy(content(jar(round + ".0.0", round % 2 == 0 ? TestActivators.Good.class : TestActivators.Broken.class)));
        }
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (left(loaders) > 1 && System.nanoTime() - until < 0) {
            System.gc();
            Thread.onSpinWait();
        }
        assertTrue(left(loaders) <= 1, left(loaders) + " class loaders are left");
    }

    private static long left(List<WeakReference<ClassLoader>> loaders) {
        return loaders.stream().filter(loader -> loader.get() != null).count();
    }
}
