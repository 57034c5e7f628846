package io.tenon.classpath;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.connect.ConnectContent;
import org.osgi.framework.connect.ConnectModule;
import org.osgi.framework.connect.ModuleConnector;
import org.osgi.framework.wiring.BundleRevision;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the classes of the image's bundles from the class path, until a bundle is replaced. There the JVM caches classes, lambdas and
 * profiles between starts ({@code tenon prepare}), which it cannot do for class loaders of the framework. A bundle that is updated, added or
 * installed again has a class loader of its own, as usual. Thread-safe; the framework calls it.
 */
public final class ClassPathConnector implements ModuleConnector {
    private static final Logger LOG = LoggerFactory.getLogger(ClassPathConnector.class);
    private static final String REFERENCE = "reference:";

    private final Set<Path> classPath;
    /** Locations. A second request for a location is an update, which brings its own classes. */
    private final Set<String> connected = new HashSet<>();
    /** If true, the framework makes a class loader for every bundle, also for one that is installed later. */
    private volatile boolean isolated;

    /** @param classPath jars that the class loader of this class has */
    public ClassPathConnector(Set<Path> classPath) {
        this.classPath = classPath;
    }

    public static ClassPathConnector ofThisProcess() {
        Set<Path> jars = new HashSet<>();
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator)).map(Path::of).forEach(jars::add);
        return new ClassPathConnector(jars);
    }

    /** The location from which the framework installs a jar. */
    public String location(Path jar) {
        return classPath.contains(jar) ? jar.toUri().toString() : REFERENCE + jar.toUri();
    }

    /**
     * Called when all bundles are installed and none has started. A bundle on the class path sees only classes of the class path; if one of
     * them needs a package that only other bundles export, each gets a class loader of its own.
     *
     * @param deployed packages that later bundles will export. Optional imports stay without them, as they do when such a bundle is deployed live
     */
    public void settle(Bundle[] installed, Set<String> deployed) {
        Set<String> shared = new HashSet<>();
        Set<String> elsewhere = new HashSet<>();
        for (Bundle bundle : installed) {
            BundlePackages.exportedBy(bundle, isShared(bundle) ? shared : elsewhere);
        }
        Set<String> onlyDeployed = new HashSet<>(deployed);
        onlyDeployed.removeAll(shared);
        for (Bundle bundle : installed) {
            if (isShared(bundle) && BundlePackages.importsAny(bundle, elsewhere, onlyDeployed)) {
                LOG.info("this start takes longer: a shipped bundle uses packages from outside the installation bundle={}", bundle.getSymbolicName());
                isolated = true;
                return;
            }
        }
    }

    boolean isShared(Bundle bundle) {
        return Optional.ofNullable(bundle.adapt(BundleRevision.class)).filter(this::isShared).isPresent();
    }

    /** True if the classes are those of the class path. The location does not tell, because an update keeps it. */
    boolean isShared(BundleRevision revision) {
        return revision.getBundle().getBundleId() == 0 || (!isolated && revision.getDeclaredCapabilities("osgi.identity").stream()
                .anyMatch(identity -> identity.getAttributes().get("tags") instanceof List<?> tags && tags.contains(ConnectContent.TAG_OSGI_CONNECT)));
    }

    @Override
    public void initialize(File storage, Map<String, String> configuration) {
        // The framework names its cache folder, which is not needed here.
    }

    @Override
    public synchronized Optional<ConnectModule> connect(String location) {
        if (!location.startsWith("file:")) {
            return Optional.empty();
        }
        Path jar = Path.of(URI.create(location));
        if (!classPath.contains(jar) || !connected.add(location)) {
            return Optional.empty();
        }
        ClassPathContent content = new ClassPathContent(jar);
        return Optional.of(() -> content);
    }

    @Override
    public Optional<BundleActivator> newBundleActivator() {
        return Optional.of(new ClassPathHooks(this));
    }

    /** A jar of the class path as the framework sees it: manifest and resources from the file, classes from the class path. The framework calls it. */
    private final class ClassPathContent implements ConnectContent {
        private final Path jar;
        /** Set by {@link #open}. */
        private volatile ZipFile file;

        ClassPathContent(Path jar) {
            this.jar = jar;
        }

        @Override
        public Optional<Map<String, String>> getHeaders() {
            return Optional.empty();
        }

        @Override
        public Iterable<String> getEntries() {
            ZipFile open = requireOpen();
            return () -> open.stream().map(ZipEntry::getName).iterator();
        }

        @Override
        public Optional<ConnectEntry> getEntry(String path) {
            ZipFile open = requireOpen();
            ZipEntry entry = open.getEntry(path);
            return entry == null ? Optional.empty() : Optional.of(new Entry(open, entry));
        }

        @Override
        public Optional<ClassLoader> getClassLoader() {
            return isolated ? Optional.empty() : Optional.of(ClassPathContent.class.getClassLoader());
        }

        @Override
        public synchronized void open() throws IOException {
            if (file == null) {
                file = new ZipFile(jar.toFile());
            }
        }

        @Override
        public synchronized void close() throws IOException {
            if (file != null) {
                file.close();
                file = null;
            }
        }

        private ZipFile requireOpen() {
            ZipFile open = file;
            if (open == null) {
                throw new IllegalStateException(jar + " is closed");
            }
            return open;
        }

        private record Entry(ZipFile file, ZipEntry entry) implements ConnectEntry {

            @Override
            public String getName() {
                return entry.getName();
            }

            @Override
            public long getContentLength() {
                return entry.getSize();
            }

            @Override
            public long getLastModified() {
                // Only used to detect changes, and the jar never changes; the entry's own time would load the JDK's calendar.
                return 0;
            }

            @Override
            public InputStream getInputStream() throws IOException {
                return file.getInputStream(entry);
            }
        }
    }
}
