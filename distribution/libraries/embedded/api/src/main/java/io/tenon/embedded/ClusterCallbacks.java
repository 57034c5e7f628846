package io.tenon.embedded;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * The life cycle of the clusters of {@link TenonTest} and {@link TenonExtension}, with those methods of JUnit that all its versions from 5.9 to 6 have. Each
 * of the two has its own subclass, because JUnit ignores an annotation's extension if an instance of that class is registered already.
 */
abstract class ClusterCallbacks implements TestInstancePreConstructCallback, BeforeAllCallback, BeforeEachCallback, AfterEachCallback, ParameterResolver {
    private static final String ENDPOINTS = "tenon.endpoints";
    /** The key of the extension that resolves parameters. JUnit calls outer extensions first, so the innermost one is stored last. */
    private static final String RESOLVER = "resolver";
    private static final ExtensionContext.Namespace NAMESPACE = ExtensionContext.Namespace.create(ClusterCallbacks.class);

    /** Whether a cluster is reset around each test. */
    enum Reset { EACH_TEST, NEVER }

    /** Tests with equal settings share a cluster. */
    record Settings(TenonBuilder.Snapshot builder, Reset reset) {
    }

    /** The clusters of a class or a test. The instance around a {@code @Nested} class may use another one; the test's own comes last. */
    abstract List<Settings> settings(ExtensionContext context);

    /** Gets the test's own cluster before any code of the test can ask for it. */
    abstract void onCluster(Tenon etcd);

    /** An instance for all tests of a class is made before {@link #beforeAll}, and a framework may read the property then. */
    @Override
    public void preConstructTestInstance(TestInstanceFactoryContext instance, ExtensionContext context) {
        provide(context);
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        provide(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        withoutInterrupt(() -> {
            for (Settings settings : settingsWithReset(context)) {
                clusters(context).claim(settings, context.getUniqueId());
                clusters(context).of(settings).reset();
            }
            provide(context);
        });
    }

    /** A cluster that a test has ruined is replaced before the next instance is given it. */
    @Override
    public void afterEach(ExtensionContext context) {
        Clusters clusters = clusters(context);
        List<Settings> claimed = settingsWithReset(context).stream().filter(settings -> clusters.isClaimed(settings, context.getUniqueId())).toList();
        try {
            withoutInterrupt(() -> claimed.forEach(settings -> resetOrClose(clusters.of(settings), context)));
        } finally {
            claimed.forEach(clusters::release);
        }
    }

    private static void resetOrClose(Tenon etcd, ExtensionContext context) {
        try {
            etcd.reset();
        } catch (TenonException ruined) {
            etcd.close();
            new ServerLog().accept("WARN", "the cluster of " + context.getDisplayName() + " is replaced by one with other ports: " + ruined.getMessage());
        }
    }

    /** A test may leave its thread interrupted. */
    private static void withoutInterrupt(Runnable work) {
        boolean interrupted = Thread.interrupted();
        try {
            work.run();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private List<Settings> settingsWithReset(ExtensionContext context) {
        return settings(context).stream().filter(settings -> settings.reset() == Reset.EACH_TEST).toList();
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Tenon.class && context.getStore(NAMESPACE).get(RESOLVER) == this;
    }

    @Override
    public Tenon resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return provide(context);
    }

    /** Starts the test's own cluster unless it runs, and makes it the one that parameters and the system property name. */
    private Tenon provide(ExtensionContext context) {
        List<Settings> all = settings(context);
        Tenon etcd = clusters(context).of(all.get(all.size() - 1));
        context.getStore(NAMESPACE).put(RESOLVER, this);
        System.setProperty(ENDPOINTS, etcd.endpoints().stream().map(URI::toString).collect(Collectors.joining(",")));
        onCluster(etcd);
        return etcd;
    }

    private static Clusters clusters(ExtensionContext context) {
        synchronized (NAMESPACE) {
            ExtensionContext.Store store = context.getRoot().getStore(NAMESPACE);
            if (store.get(Clusters.class) == null) {
                store.put(Clusters.class, new Clusters());
            }
            return store.get(Clusters.class, Clusters.class);
        }
    }

    /** Takes the settings from {@link TenonTest}. A {@code @Nested} class has those of the class around it, unless it has its own. */
    static final class OfAnnotation extends ClusterCallbacks {
        @Override
        List<Settings> settings(ExtensionContext context) {
            Deque<TenonTest> all = new ArrayDeque<>();
            for (Optional<ExtensionContext> level = Optional.of(context); level.isPresent(); level = level.get().getParent()) {
                AnnotationSupport.findAnnotation(level.get().getTestClass(), TenonTest.class).filter(found -> !all.contains(found)).ifPresent(all::addFirst);
            }
            return all.stream().map(found -> new Settings(builder(found).snapshot(), found.reset() ? Reset.EACH_TEST : Reset.NEVER)).toList();
        }

        @Override
        void onCluster(Tenon etcd) {
            // With the annotation, tests get their cluster only as a parameter.
        }

        private static TenonBuilder builder(TenonTest settings) {
            TenonBuilder builder = (settings.inThisJvm() ? Tenon.inThisJvm() : Tenon.builder()).members(settings.members()).flags(settings.flags());
            for (String jar : settings.bundles()) {
                builder.bundles(Path.of(jar));
            }
            for (String user : settings.users()) {
                String[] parts = user.split(":", 2);
                builder.user(parts[0], parts.length == 2 ? parts[1] : "");
            }
            if (!settings.realTime()) {
                builder.pausedClock();
            }
            if (settings.controlledElections()) {
                builder.controlledElections();
            }
            return settings.tls() ? builder.tls() : builder;
        }
    }

    /**
     * The clusters of a test run by their settings. JUnit closes it at the end: before 5.13 as a {@code CloseableResource}, since then as an AutoCloseable.
     * Thread-safe.
     */
    @SuppressWarnings("deprecation")
    private static final class Clusters implements AutoCloseable, ExtensionContext.Store.CloseableResource {
        private final Map<Settings, Tenon> open = new HashMap<>();
        /** The unique ID of the test that is running on each cluster with resets. */
        private final Map<Settings, String> claims = new ConcurrentHashMap<>();

        /** A test may have closed the one that it was given. */
        synchronized Tenon of(Settings settings) {
            Tenon known = open.get(settings);
            if (known != null && known.isOpen()) {
                return known;
            }
            if (known != null) {
                known.close();
            }
            Tenon started = settings.builder().start();
            open.put(settings, started);
            return started;
        }

        /** A registered extension cannot declare a resource lock. Without this check, a test that runs in parallel would erase the data of another. */
        void claim(Settings settings, String test) {
            String other = claims.putIfAbsent(settings, test);
            if (other != null && !other.equals(test)) {
                throw new IllegalStateException("a test that runs in parallel uses this cluster, and a reset would erase its data: annotate classes that"
                        + " have a TenonExtension with @ResourceLock(TenonExtension.RESOURCE). The other test is " + other);
            }
        }

        boolean isClaimed(Settings settings, String test) {
            return test.equals(claims.get(settings));
        }

        void release(Settings settings) {
            claims.remove(settings);
        }

        @Override
        public synchronized void close() {
            System.clearProperty(ENDPOINTS);
            open.values().forEach(Tenon::close);
            open.clear();
        }
    }
}
