package io.tenon.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.servers.Await;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** {@link TenonExtension} in static fields and in fields of instances, beside {@link TenonTest}, and with parallel execution. */
class RegisteredExtensionIT {
    private static final String NAME = "of-" + ProcessHandle.current().pid();
    private static final TenonBuilder BUILDER = Tenon.builder().members(NAME);

    @RegisterExtension
    static final TenonExtension ETCD = TenonExtension.of(BUILDER);

    static {
        BUILDER.members("changed-later");
    }

    /** Without it, the replacement of each closed cluster would start a new process. */
    private static Tenon.KeptProcess process;

    private final Tenon ofConstructor;

    RegisteredExtensionIT(Tenon etcd) {
        ofConstructor = etcd;
    }

    private static void requireEmptyAndFill(Tenon etcd) {
        try (var client = new TextClient(etcd.endpoint())) {
            assertEquals(List.of(), client.keys());
            client.put("a");
        }
    }

    @BeforeAll
    static void requireCluster(Tenon etcd) {
        process = Tenon.keepProcess();
        assertEquals(etcd, ETCD.cluster());
    }

    @AfterAll
    static void endProcess() {
        process.close();
    }

    @RepeatedTest(2)
    void clusterHasTheComputedSettingsAndIsReset(Tenon etcd) {
        assertEquals(List.of(etcd, etcd), List.of(ofConstructor, ETCD.cluster()));
        assertEquals(NAME, etcd.member(1).name());
        assertEquals(etcd.endpoint(), System.getProperty("tenon.endpoints"));
        requireEmptyAndFill(etcd);
    }

    @RepeatedTest(2)
    void clusterThatATestClosedIsReplaced() {
        requireEmptyAndFill(ETCD.cluster());
        ETCD.cluster().close();
    }

    @Test
    void extensionThatIsNotRegisteredHasNoCluster() {
        assertThrows(IllegalStateException.class, TenonExtension.of(Tenon.builder())::cluster);
    }

    @Nested
    class WithEqualSettings {
        @RegisterExtension
        final TenonExtension own = TenonExtension.of(Tenon.builder().members(NAME));

        @Test
        void clusterIsShared(Tenon etcd) {
            assertEquals(List.of(etcd, etcd), List.of(own.cluster(), ETCD.cluster()));
        }
    }

    @Nested
    class WithoutReset {
        @RegisterExtension
        static final TenonExtension KEPT = TenonExtension.of(Tenon.builder().members(NAME)).withoutReset();

        @BeforeAll
        static void fill(Tenon own) {
            requireEmptyAndFill(own);
        }

        @RepeatedTest(2)
        void onlyTheOuterClusterIsReset(Tenon own) {
            assertEquals(KEPT.cluster(), own);
            assertEquals(own.endpoint(), System.getProperty("tenon.endpoints"));
            requireEmptyAndFill(ofConstructor);
            try (var client = new TextClient(own.endpoint())) {
                assertEquals(List.of("a"), client.keys());
            }
        }
    }

    @Nested
    @TenonTest
    class WithAnnotation {
        @Test
        void parameterIsTheClusterOfTheAnnotation(Tenon own) {
            assertNotEquals(ETCD.cluster(), own);
            assertEquals("m1", own.member(1).name());
        }
    }

    private static TestExecutionSummary runInParallel(Class<?> tests) {
        var listener = new SummaryGeneratingListener();
        String prefix = "junit.jupiter.execution.parallel.";
        LauncherFactory.create().execute(LauncherDiscoveryRequestBuilder.request().selectors(DiscoverySelectors.selectClass(tests))
                .configurationParameter(prefix + "enabled", "true").configurationParameter(prefix + "mode.default", "concurrent")
                .configurationParameter(prefix + "config.strategy", "fixed").configurationParameter(prefix + "config.fixed.parallelism", "4").build(), listener);
        return listener.getSummary();
    }

    /** Run by {@link #parallelTestFailsInsteadOfErasingData}. The test that gets the cluster waits until the other has ended. */
    static class Unlocked {
        private static final AtomicInteger ENDED = new AtomicInteger();

        @RegisterExtension
        static final AfterEachCallback COUNTER = _ -> ENDED.incrementAndGet();

        /** JUnit registers it after the static field, so its {@code afterEach} comes before the counter's. */
        @RegisterExtension
        final TenonExtension extension = TenonExtension.of(Tenon.builder());

        @RepeatedTest(2)
        void keyOutlastsTheOtherTest(Tenon etcd) {
            try (var client = new TextClient(etcd.endpoint())) {
                client.put("a");
                Await.until("the end of the other test", () -> ENDED.get() > 0);
                assertEquals(List.of("a"), client.keys());
            }
        }
    }

    @Test
    void parallelTestFailsInsteadOfErasingData() {
        TestExecutionSummary summary = runInParallel(Unlocked.class);
        assertEquals(1, summary.getTestsSucceededCount());
        assertTrue(summary.getFailures().getFirst().getException().getMessage().contains("@ResourceLock(TenonExtension.RESOURCE)"));
    }

    /** Run by {@link #lockedTestsPassAndTheirClusterEndsWithTheRun}. */
    @ResourceLock(TenonExtension.RESOURCE)
    static class Locked {
        @RegisterExtension
        static final TenonExtension EXTENSION = TenonExtension.of(Tenon.builder());

        @RepeatedTest(3)
        void clusterIsEmpty(Tenon etcd) {
            requireEmptyAndFill(etcd);
        }
    }

    @Test
    void lockedTestsPassAndTheirClusterEndsWithTheRun() {
        assertEquals(3, runInParallel(Locked.class).getTestsSucceededCount());
        assertFalse(Locked.EXTENSION.cluster().isOpen());
    }
}
