package io.tenon.launcher.framework;

import io.tenon.api.status.BundleFaults;
import java.io.IOException;
import java.io.InputStream;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.framework.wiring.BundleWiring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers the JDBC drivers of an added bundle before it starts, and removes them with its version. {@link DriverManager} looks for drivers only once in a
 * process, and keeps them for ever. Thread-safe; the framework calls it.
 */
final class JdbcDrivers implements SynchronousBundleListener {
    private static final Logger LOG = LoggerFactory.getLogger(JdbcDrivers.class);

    private final Map<Bundle, ClassLoader> withDrivers = new ConcurrentHashMap<>();

    @Override
    public void bundleChanged(BundleEvent event) {
        Bundle bundle = event.getBundle();
        if (event.getType() == BundleEvent.STARTING && BundleFaults.isAdded(bundle.getLocation())) {
            register(bundle, bundle.adapt(BundleWiring.class).getClassLoader());
        } else if (event.getType() == BundleEvent.UPDATED || event.getType() == BundleEvent.UNINSTALLED) {
            Optional.ofNullable(withDrivers.remove(bundle)).ifPresent(loader -> deregister(bundle, loader));
        }
    }

    private void register(Bundle bundle, ClassLoader loader) {
        if (loader.getResource("META-INF/services/java.sql.Driver") == null) {
            return;
        }
        withDrivers.put(bundle, loader);
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            // A driver registers itself when its class is initialized.
            ServiceLoader.load(Driver.class, loader).forEach(driver -> LOG.debug("JDBC driver loaded class={}", driver.getClass().getName()));
        } catch (ServiceConfigurationError | LinkageError failure) {
            LOG.warn("a JDBC driver cannot be loaded bundle={}", bundle.getSymbolicName(), failure);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    private static void deregister(Bundle bundle, ClassLoader loader) {
        try {
            ((Callable<?>) new DriverView(loader).copyOfDeregistration().getConstructor(ClassLoader.class).newInstance(loader)).call();
        } catch (Exception | LinkageError failure) {
            LOG.warn("the JDBC drivers of an old version stay in memory bundle={}", bundle.getSymbolicName(), failure);
        }
    }

    /** {@link DriverManager} shows a driver only to a class whose loader finds that driver. */
    private static final class DriverView extends ClassLoader {
        private final ClassLoader ofBundle;

        DriverView(ClassLoader ofBundle) {
            super(getPlatformClassLoader());
            this.ofBundle = ofBundle;
        }

        Class<?> copyOfDeregistration() throws IOException {
            String name = Deregistration.class.getName();
            try (InputStream file = Objects.requireNonNull(Deregistration.class.getResourceAsStream("/" + name.replace('.', '/') + ".class"), name)) {
                byte[] bytes = file.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            }
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            return ofBundle.loadClass(name);
        }
    }

    /** Runs as a copy in a {@link DriverView}, so it may use only the JDK. */
    public static final class Deregistration implements Callable<Void> {
        private final ClassLoader ofBundle;

        public Deregistration(ClassLoader ofBundle) {
            this.ofBundle = ofBundle;
        }

        @Override
        public Void call() throws SQLException {
            for (Driver driver : Collections.list(DriverManager.getDrivers())) {
                if (ofBundle.equals(driver.getClass().getClassLoader())) {
                    DriverManager.deregisterDriver(driver);
                }
            }
            return null;
        }
    }
}
