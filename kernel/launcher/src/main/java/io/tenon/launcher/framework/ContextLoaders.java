package io.tenon.launcher.framework;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenon.api.deploy.ManifestClause;
import io.tenon.api.status.BundleFaults;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleReference;
import org.osgi.framework.Constants;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.framework.hooks.weaving.WeavingHook;
import org.osgi.framework.hooks.weaving.WovenClass;
import org.osgi.framework.wiring.BundleWiring;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the code of each added bundle with that bundle's context class loader, by which libraries find their providers and resources (ADR 91). Only the
 * classes that the node can call are changed: those in the package of a component or of the activator, and those that use a type of Tenon. The embedded
 * libraries below them inherit the loader. Thread-safe; the framework calls it.
 */
final class ContextLoaders implements WeavingHook, SynchronousBundleListener {
    private static final Logger LOG = LoggerFactory.getLogger(ContextLoaders.class);
    private static final Pattern COMPONENT_CLASS = Pattern.compile("implementation\\s+class\\s*=\\s*[\"']([^\"']+)");

    /** The packages of the components and of the activator, for the current version of each bundle. */
    private final Map<Bundle, Set<String>> ownPackages = new ConcurrentHashMap<>();

    @Override
    public void weave(WovenClass type) {
        BundleWiring wiring = type.getBundleWiring();
        if (!BundleFaults.isAdded(wiring.getBundle().getLocation())) {
            return;
        }
        try {
            if (ownPackages(wiring).contains(packageOf(type.getClassName())) || new String(type.getBytes(), ISO_8859_1).contains("io/tenon/")) {
                type.setBytes(ContextLoaderWeaver.weave(type.getBytes(), wiring.getClassLoader()));
            }
        } catch (IOException | RuntimeException failure) {
            // The framework would never again call a hook that has thrown.
            LOG.warn("a class runs with the context class loader of its caller bundle={} class={}", wiring.getBundle().getSymbolicName(),
                    type.getClassName(), failure);
        }
    }

    private Set<String> ownPackages(BundleWiring wiring) throws IOException {
        Set<String> known = ownPackages.get(wiring.getBundle());
        if (known == null && wiring.isCurrent()) {
            known = readOwnPackages(wiring);
            ownPackages.put(wiring.getBundle(), known);
        }
        return Objects.requireNonNullElse(known, Set.of());
    }

    private static Set<String> readOwnPackages(BundleWiring wiring) throws IOException {
        var headers = wiring.getBundle().getHeaders("");
        Set<String> packages = new HashSet<>();
        Optional.ofNullable(headers.get(Constants.BUNDLE_ACTIVATOR)).ifPresent(activator -> packages.add(packageOf(activator.strip())));
        List<ManifestClause> descriptions = ManifestClause.parse(Objects.requireNonNullElse(headers.get("Service-Component"), ""));
        for (String path : descriptions.stream().flatMap(clause -> clause.paths().stream()).toList()) {
            int name = path.lastIndexOf('/') + 1;
            for (URL description : wiring.findEntries("/" + path.substring(0, name), path.substring(name), 0)) {
                try (InputStream xml = description.openStream()) {
                    COMPONENT_CLASS.matcher(new String(xml.readAllBytes(), UTF_8)).results().forEach(found -> packages.add(packageOf(found.group(1))));
                }
            }
        }
        return packages;
    }

    private static String packageOf(String className) {
        return className.substring(0, Math.max(0, className.lastIndexOf('.')));
    }

    @Override
    public void bundleChanged(BundleEvent event) {
        boolean hasEnded = event.getType() == BundleEvent.UPDATED || event.getType() == BundleEvent.UNINSTALLED;
        if (hasEnded && ownPackages.remove(event.getBundle()) != null) {
            releaseThreads(event.getBundle());
        }
    }

    /** A pool of the node or of the JDK may have grown during a call of the bundle. Its new thread has inherited the loader, and would keep that version. */
    private static void releaseThreads(Bundle bundle) {
        ThreadGroup root = Thread.currentThread().getThreadGroup();
        while (root.getParent() != null) {
            root = root.getParent();
        }
        Thread[] threads = new Thread[2 * root.activeCount()];
        for (Thread thread : Arrays.asList(threads).subList(0, root.enumerate(threads))) {
            if (Stream.iterate(thread.getContextClassLoader(), Objects::nonNull, ClassLoader::getParent)
                    .anyMatch(loader -> loader instanceof BundleReference own && bundle.equals(own.getBundle()))) {
                thread.setContextClassLoader(ContextLoaders.class.getClassLoader());
            }
        }
    }
}
