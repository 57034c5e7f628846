package io.tenon.launcher.framework;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tenon.api.config.Flags;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.Cleaner;
import java.lang.ref.WeakReference;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.logging.Logger;
import javax.naming.spi.InitialContextFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleException;
import org.osgi.framework.connect.ConnectModule;
import org.osgi.framework.connect.ModuleConnector;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.wiring.BundleWiring;

@Timeout(60)
class ContextLoadersTest {
    private static final String ADDED = "tenon-deploy:mine";

    private Framework framework;

    /** The code of a bundle. Each answer is a lambda, as a session or a listener is an object that the node gets from a service. */
    public static final class Plugin implements Function<String, Callable<Object>> {
        private final ClassLoader atConstruction = Thread.currentThread().getContextClassLoader();

        @Override
        public Callable<Object> apply(String question) {
            return () -> switch (question) {
                case "constructor" -> atConstruction;
                case "call" -> Thread.currentThread().getContextClassLoader();
                case "caught" -> {
                    try {
                        yield Long.parseLong(question);
                    } catch (NumberFormatException own) {
                        yield Thread.currentThread().getContextClassLoader();
                    }
                }
                case "child" -> {
                    try (var child = new URLClassLoader(new URL[0], Plugin.class.getClassLoader())) {
                        use(child);
                        yield child.equals(apply("call").call());
                    }
                }
                case "pool" -> {
                    ExecutorService pool = Executors.newSingleThreadExecutor();
                    pool.submit(System::nanoTime).get();
                    yield pool;
                }
                case "cleaner" -> {
                    var cleaned = new CompletableFuture<Boolean>();
                    Cleaner.create().register(new Object(), () -> cleaned.complete(true));
                    yield cleaned;
                }
                case "dns" -> ServiceLoader.load(InitialContextFactory.class).stream().anyMatch(one -> one.type().getName().contains("Dns"));
                case "internal" -> Class.forName("sun.nio.ch.DirectBuffer").getName();
                case "jdbc" -> DriverManager.getConnection("jdbc:mine:") != null;
                default -> throw new IOException(question);
            };
        }

        private static void use(ClassLoader loader) {
            Thread.currentThread().setContextClassLoader(loader);
        }
    }

    /** Registers itself as JDBC prescribes. */
    public static final class PluginDriver implements Driver {
        static {
            try {
                DriverManager.registerDriver(new PluginDriver());
            } catch (SQLException unexpected) {
                throw new IllegalStateException(unexpected);
            }
        }

        @Override
        public Connection connect(String url, Properties info) {
            return (Connection) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Connection.class}, (_, _, _) -> null);
        }

        @Override
        public boolean acceptsURL(String url) {
            return true;
        }

        @Override
        public DriverPropertyInfo[] getPropertyInfo(String url, Properties info) {
            return new DriverPropertyInfo[0];
        }

        @Override
        public int getMajorVersion() {
            return 1;
        }

        @Override
        public int getMinorVersion() {
            return 0;
        }

        @Override
        public boolean jdbcCompliant() {
            return false;
        }

        @Override
        public Logger getParentLogger() {
            return Logger.getGlobal();
        }
    }

    private static final class NoConnector implements ModuleConnector {
        @Override
        public void initialize(File storage, Map<String, String> configuration) {
            // No bundle is on the class path.
        }

        @Override
        public Optional<ConnectModule> connect(String location) {
            return Optional.empty();
        }

        @Override
        public Optional<BundleActivator> newBundleActivator() {
            return Optional.empty();
        }
    }

    @BeforeEach
    void startFramework(@TempDir Path cache) throws BundleException {
        framework = new NodeFramework(new NoConnector(), () -> false).create(Flags.parse(Map.of()), Map.of(), cache);
        framework.start();
    }

    @AfterEach
    void stopFramework() throws BundleException, InterruptedException {
        for (Bundle bundle : framework.getBundleContext().getBundles()) {
            if (bundle.getBundleId() != 0) {
                bundle.uninstall();
            }
        }
        framework.stop();
        framework.waitForStop(0);
    }

    private static InputStream jar() throws IOException {
        var manifest = new Manifest();
        Map.of("Manifest-Version", "1.0", "Bundle-ManifestVersion", "2", "Bundle-SymbolicName", "mine").forEach(manifest.getMainAttributes()::putValue);
        var bytes = new ByteArrayOutputStream();
        try (var jar = new JarOutputStream(bytes, manifest)) {
            for (Class<?> type : List.of(Plugin.class, PluginDriver.class)) {
                jar.putNextEntry(new JarEntry(type.getName().replace('.', '/') + ".class"));
                try (InputStream file = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
                    file.transferTo(jar);
                }
            }
            jar.putNextEntry(new JarEntry("META-INF/services/java.sql.Driver"));
            jar.write(PluginDriver.class.getName().getBytes(UTF_8));
        }
        return new ByteArrayInputStream(bytes.toByteArray());
    }

    private Bundle start(String location) throws IOException, BundleException {
        Bundle bundle = framework.getBundleContext().installBundle(location, jar());
        bundle.start();
        return bundle;
    }

    @SuppressWarnings("unchecked") // The bundle has its own copy of the class.
    private static Object ask(Bundle bundle, String question) throws Exception {
        return ((Function<String, Callable<Object>>) bundle.loadClass(Plugin.class.getName()).getConstructor().newInstance()).apply(question).call();
    }

    private static ClassLoader loaderOf(Bundle bundle) {
        return bundle.adapt(BundleWiring.class).getClassLoader();
    }

    @Test
    void addedCodeHasItsLoaderAndCallerKeepsItsOwn() throws Exception {
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Bundle bundle = start(ADDED);
        for (String question : List.of("constructor", "call", "caught")) {
            assertSame(loaderOf(bundle), ask(bundle, question), question);
            assertSame(before, Thread.currentThread().getContextClassLoader());
        }
        assertThrows(IOException.class, () -> ask(bundle, "failure"));
        assertSame(before, Thread.currentThread().getContextClassLoader());
    }

    @Test
    void childLoaderThatTheBundleSetsStaysUntilTheCallEnds() throws Exception {
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        assertEquals(true, ask(start(ADDED), "child"));
        assertSame(before, Thread.currentThread().getContextClassLoader());
    }

    @Test
    void versionOfShippedBundleIsNotChanged() throws Exception {
        assertSame(Thread.currentThread().getContextClassLoader(), ask(start("tenon-deploy:io.tenon.wal"), "call"));
    }

    @Test
    void threadThatRefusesLoaderStillRunsCode() throws Exception {
        var cleaned = (CompletableFuture<?>) ask(start(ADDED), "cleaner");
        System.gc();
        assertEquals(true, cleaned.get(30, TimeUnit.SECONDS));
    }

    @Test
    void bundleSeesProvidersAndInternalClassesOfJdk() throws Exception {
        Bundle bundle = start(ADDED);
        assertEquals(true, ask(bundle, "dns"));
        assertEquals("sun.nio.ch.DirectBuffer", ask(bundle, "internal"));
    }

    @Test
    void threadInheritsLoaderOnlyUntilUpdate() throws Exception {
        Bundle bundle = start(ADDED);
        ClassLoader old = loaderOf(bundle);
        try (var pool = (ExecutorService) ask(bundle, "pool")) {
            Thread thread = pool.submit(Thread::currentThread).get();
            assertSame(old, thread.getContextClassLoader());
            bundle.update(jar());
            assertNotSame(old, thread.getContextClassLoader());
        }
    }

    @Test
    void threadKeepsAChildLoaderOnlyUntilUpdate() throws Exception {
        Bundle bundle = start(ADDED);
        try (var pool = (ExecutorService) ask(bundle, "pool"); var child = new URLClassLoader(new URL[0], loaderOf(bundle))) {
            Thread thread = pool.submit(Thread::currentThread).get();
            thread.setContextClassLoader(child);
            bundle.update(jar());
            assertNotSame(child, thread.getContextClassLoader());
        }
    }

    @Test
    void eachVersionHasItsDriverAndOldOneIsCollected() throws Exception {
        Bundle bundle = start(ADDED);
        var old = new WeakReference<>(loaderOf(bundle));
        assertEquals(true, ask(bundle, "jdbc"));
        bundle.update(jar());
        assertEquals(true, ask(bundle, "jdbc"));
        for (int attempt = 0; attempt < 10 && !old.refersTo(null); attempt++) {
            System.gc();
        }
        assertNull(old.get());
    }
}
