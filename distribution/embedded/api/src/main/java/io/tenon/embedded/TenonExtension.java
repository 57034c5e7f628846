package io.tenon.embedded;

import java.net.URI;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

/** Does what {@link TenonTest} promises, with those methods of JUnit that all its versions from 5.9 to 6 have. */
final class TenonExtension implements TestInstancePreConstructCallback, BeforeAllCallback, BeforeEachCallback, AfterEachCallback, ParameterResolver {
    private static final String ENDPOINTS = "tenon.endpoints";
    private static final ExtensionContext.Namespace NAMESPACE = ExtensionContext.Namespace.create(TenonExtension.class);

    /** An instance for all tests of a class is made before {@link #beforeAll}, and a framework may read the property then. */
    @Override
    public void preConstructTestInstance(TestInstanceFactoryContext instance, ExtensionContext context) {
        cluster(context);
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        cluster(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        withoutInterrupt(() -> clustersToReset(context).forEach(Tenon::reset));
    }

    /** A cluster that a test has ruined is replaced before the next instance is given it. */
    @Override
    public void afterEach(ExtensionContext context) {
        withoutInterrupt(() -> clustersToReset(context).forEach(etcd -> {
            try {
                etcd.reset();
            } catch (TenonException ruined) {
                etcd.close();
                new ServerLog().accept("WARN", "the cluster of " + context.getDisplayName() + " is replaced by one with other ports: " + ruined.getMessage());
            }
        }));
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

    /** The instance around a {@code @Nested} class may use another cluster. The test's own comes last, so that the system property names it. */
    private static List<Tenon> clustersToReset(ExtensionContext context) {
        Deque<TenonTest> all = new ArrayDeque<>();
        for (Optional<ExtensionContext> level = Optional.of(context); level.isPresent(); level = level.get().getParent()) {
            AnnotationSupport.findAnnotation(level.get().getTestClass(), TenonTest.class).filter(found -> !all.contains(found)).ifPresent(all::addFirst);
        }
        List<Tenon> clusters = new ArrayList<>();
        for (TenonTest settings : all) {
            Tenon etcd = cluster(context, settings);
            if (settings.reset()) {
                clusters.add(etcd);
            }
        }
        return clusters;
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Tenon.class;
    }

    @Override
    public Tenon resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return cluster(context);
    }

    private static Tenon cluster(ExtensionContext context) {
        return cluster(context, settings(context));
    }

    private static Tenon cluster(ExtensionContext context, TenonTest settings) {
        synchronized (NAMESPACE) {
            ExtensionContext.Store store = context.getRoot().getStore(NAMESPACE);
            if (store.get(Clusters.class) == null) {
                store.put(Clusters.class, new Clusters());
            }
            Tenon etcd = store.get(Clusters.class, Clusters.class).of(settings);
            System.setProperty(ENDPOINTS, etcd.endpoints().stream().map(URI::toString).collect(Collectors.joining(",")));
            return etcd;
        }
    }

    /** A {@code @Nested} class has those of the class around it, unless it has its own. */
    private static TenonTest settings(ExtensionContext context) {
        Optional<TenonTest> own = AnnotationSupport.findAnnotation(context.getTestClass(), TenonTest.class);
        return own.orElseGet(() -> settings(context.getParent().orElseThrow()));
    }

    /** The clusters of a test run by their settings. JUnit closes it at the end: before 5.13 as a {@code CloseableResource}, since then as an AutoCloseable. */
    @SuppressWarnings("deprecation")
    private static final class Clusters implements AutoCloseable, ExtensionContext.Store.CloseableResource {
        private final Map<TenonTest, Tenon> open = new HashMap<>();

        /** A test may have closed the one that it was given. */
        Tenon of(TenonTest settings) {
            Tenon known = open.get(settings);
            if (known != null && known.isOpen()) {
                return known;
            }
            if (known != null) {
                known.close();
            }
            Tenon started = builder(settings).start();
            open.put(settings, started);
            return started;
        }

        private static TenonBuilder builder(TenonTest settings) {
            TenonBuilder builder = (settings.inThisJvm() ? Tenon.inThisJvm() : Tenon.builder()).members(settings.members()).flags(settings.flags());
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

        @Override
        public void close() {
            System.clearProperty(ENDPOINTS);
            open.values().forEach(Tenon::close);
            open.clear();
        }
    }
}
