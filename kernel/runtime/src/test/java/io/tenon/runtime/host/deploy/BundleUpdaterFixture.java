package io.tenon.runtime.host.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.BundleFlags;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.deploy.DeployOutcome;
import io.tenon.runtime.plan.BundleJar;
import io.tenon.runtime.plan.Installation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.felix.framework.FrameworkFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.startlevel.FrameworkStartLevel;

/** A framework of its own for each test, with an updater and a node that the test controls. */
abstract class BundleUpdaterFixture {
    static final String NAME = "org.a";
    static final Duration LIMIT = Duration.ofMillis(300);
    /** For starts that are to succeed, however busy the machine is. */
    static final Duration START_TIMEOUT = Duration.ofSeconds(30);
    static final String CHECK_PACKAGES = "io.tenon.api.config,io.tenon.spi.node";

    @TempDir
    Path temp;
    org.osgi.framework.launch.Framework felix;
    BundleContext bundles;
    FrameworkBundles framework;
    BundleContents contents;
    BundleUpdater bundleUpdater;
    final TrialVersions trialVersions = new TrialVersions();
    final Node node = new Node();
    boolean machineIsBusy;
    private final DeployClock clock = new DeployClock(() -> machineIsBusy);
    private final List<BundleFlags> flagsBefore = List.copyOf(DeclaredFlags.bundles());

    /** Reports problems while a version of the bundle runs that it cannot use. */
    final class Node implements NodeHealth {
        boolean isFollower;
        String unusable = "none";
        /** Called from the second time on; the first time is before the change. */
        java.util.function.BooleanSupplier unusableUntil = () -> false;
        private boolean asked;
        boolean handsOver = true;
        boolean leaving;
        int handovers;
        Set<String> engines = Set.of("mvstore");

        @Override
        public void supervise(StartListener listener) {
            listener.onBoot();
        }

        @Override
        public Set<String> engines() {
            return engines;
        }

        @Override
        public List<String> enginesOf(Bundle bundle) {
            return Stream.ofNullable(bundle.getHeaders().get("Engine")).toList();
        }

        @Override
        public Optional<String> refusalOf(Bundle bundle) {
            return Optional.ofNullable(bundle.getHeaders().get("Refusal"));
        }

        @Override
        public boolean leaveForUpdate(Bundle bundle) {
            leaving = true;
            handovers++;
            return handsOver;
        }

        @Override
        public void stayAfterUpdate() {
            leaving = false;
        }

        @Override
        public Set<Complaint> complaints() {
            assertFalse(leaving, "a member that is leaving cannot be elected, so the check must not wait for it");
            boolean first = !asked;
            asked = true;
            if (!first && unusableUntil.getAsBoolean()) {
                return Set.of(new Complaint("the storage engine is not attached"), new Complaint("old trouble"));
            }
            return find(NAME).filter(bundle -> bundle.getVersion().toString().equals(unusable)).isPresent()
                    ? Set.of(new Complaint("the keyspace is not available"), new Complaint("old trouble")) : Set.of(new Complaint("old trouble"));
        }

        @Override
        public void followFlags(Set<String> changed) {
            // There is no member.
        }

        @Override
        public boolean isFollower() {
            return isFollower;
        }

        @Override
        public void fail(String reason) {
            throw new AssertionError(reason);
        }

        @Override
        public Duration electionPatience() {
            return Duration.ofMillis(1);
        }
    }

    @BeforeEach
    void startFramework() throws BundleException, IOException {
        felix = new FrameworkFactory().newFramework(Map.of(Constants.FRAMEWORK_STORAGE, temp.resolve("cache").toString(),
                Constants.FRAMEWORK_BEGINNING_STARTLEVEL, "4", "felix.service.urlhandlers", "false", Constants.FRAMEWORK_SYSTEMPACKAGES_EXTRA, CHECK_PACKAGES));
        felix.start();
        bundles = felix.getBundleContext();
        bundleUpdater = updater(START_TIMEOUT);
    }

    BundleUpdater updater(Duration startLimit) throws IOException {
        SelfCheck check = new SelfCheck(new ComponentCheck(bundles), node, trialVersions, clock, LIMIT);
        framework = new FrameworkBundles(bundles);
        contents = new BundleContents(framework, new JarStore(temp.resolve("copies")));
        return new BundleUpdater(framework, contents, check, trialVersions, new BundleStarter(startLimit, clock), node,
                new NodeFlags(_ -> Optional.empty(), _ -> Map.of("mail-server", "a")));
    }

    @AfterEach
    void stopFramework() throws BundleException, InterruptedException {
        DeclaredFlags.replace(flagsBefore);
        felix.stop();
        felix.waitForStop(0);
    }

    Optional<Bundle> find(String name) {
        return List.of(bundles.getBundles()).stream().filter(bundle -> name.equals(bundle.getSymbolicName())).findFirst();
    }

    Path jar(String version, Class<?> activator) {
        return TestJars.write(temp.resolve(NAME + "-" + version + ".jar"), TestJars.bytes(TestJars.headers(NAME, version, activator), activator));
    }

    static BundleJar content(Path file) {
        return TestJars.read(file);
    }

    /** Replaces the bundle, or installs and starts it. */
    DeployOutcome deploy(BundleJar jar) {
        if (find(jar.symbolicName()).isPresent()) {
            return bundleUpdater.replace(jar).outcome();
        }
        assertTrue(bundleUpdater.load(jar, Installation.NODE_LEVEL).isDone());
        return bundleUpdater.startLoaded(jar.symbolicName(), Optional.empty()).outcome();
    }

    Bundle ofImage(Path jar, int level) throws BundleException {
        // As the launcher does. A change of the bundle's own level is asynchronous, and could start a later version on the framework's thread.
        bundles.getBundle(0).adapt(FrameworkStartLevel.class).setInitialBundleStartLevel(level);
        Bundle bundle = bundles.installBundle("reference:" + jar.toUri());
        bundle.start();
        contents.copyNext();
        return bundle;
    }

    Bundle imageOne() throws BundleException {
        return ofImage(jar("1.0.0", TestActivators.Good.class), 3);
    }

    Bundle deployGood(String version) {
        assertTrue(deploy(content(jar(version, TestActivators.Good.class))).isDone());
        return find(NAME).orElseThrow();
    }

    static void assertRuns(String version, Bundle bundle) {
        assertEquals(Bundle.ACTIVE, bundle.getState());
        assertEquals(version, bundle.getVersion().toString());
    }

    static String rolledBack(ChangeResult result) {
        return rolledBack(result.outcome());
    }

    static String rolledBack(DeployOutcome outcome) {
        return assertInstanceOf(DeployOutcome.RolledBack.class, outcome).text();
    }
}
