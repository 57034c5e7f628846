package io.tenon.runtime.host.deploy;

import io.tenon.api.deploy.PlannedBundle.JarSource;
import io.tenon.runtime.plan.BundleJar;
import io.tenon.runtime.plan.InvalidJarException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.osgi.framework.Bundle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The current content of each bundle and that of the image, with a copy of each jar for a rollback. Used by the deploy thread. */
final class BundleContents {
    private static final Logger LOG = LoggerFactory.getLogger(BundleContents.class);

    private final FrameworkBundles framework;
    private final JarStore jars;
    private final Map<String, BundleJar> current = new TreeMap<>();
    private final Map<String, BundleJar> image = new TreeMap<>();
    /** Bundles of the image that {@link #copyNext} has tried to copy. */
    private final Set<String> tried = new HashSet<>();
    /** Copies of the image's jars, by symbolic name, that have not been read yet. */
    private final Map<String, Path> unread = new HashMap<>();

    BundleContents(FrameworkBundles framework, JarStore jars) {
        this.framework = framework;
        this.jars = jars;
    }

    /** The current content of a bundle; empty if there is no copy, so that an update could not be rolled back. */
    Optional<BundleJar> current(String symbolicName) {
        return added(symbolicName).or(() -> ofImage(symbolicName));
    }

    /** The current content of a bundle, unless it is the image's. */
    Optional<BundleJar> added(String symbolicName) {
        return Optional.ofNullable(current.get(symbolicName)).filter(jar -> !jar.isShipped());
    }

    /** The image's content of an installed bundle. */
    Optional<BundleJar> ofImage(String symbolicName) {
        return framework.find(symbolicName).flatMap(this::copyOfImage);
    }

    /**
     * Copies the jar of one more bundle of the image, while the image's version runs. Called soon after the start, but one at a time and without reading
     * them, because clients are served meanwhile: an update reads and checks the copy.
     */
    void copyNext() {
        Optional<Bundle> next = framework.replaceable().stream().filter(bundle -> tried.add(bundle.getSymbolicName())).findFirst();
        next.filter(bundle -> !image.containsKey(bundle.getSymbolicName())).ifPresent(this::copyUnread);
    }

    private void copyUnread(Bundle bundle) {
        Optional<Path> jar = FrameworkBundles.imageJar(bundle);
        if (jar.isPresent()) {
            try {
                unread.put(bundle.getSymbolicName(), jars.copyUnread(jar.get(), bundle.getBundleId()));
            } catch (IOException unreadable) {
                warn(bundle, unreadable);
            }
        }
    }

    private Optional<BundleJar> copyOfImage(Bundle bundle) {
        Optional<BundleJar> copied = Optional.ofNullable(image.get(bundle.getSymbolicName()));
        Optional<Path> jar = FrameworkBundles.imageJar(bundle);
        if (copied.isPresent() || jar.isEmpty()) {
            return copied;
        }
        try {
            Path copy = unread.getOrDefault(bundle.getSymbolicName(), jar.get());
            BundleJar content = jars.take(copy.toRealPath()).from(JarSource.INSTALLATION, jar.get());
            unread.remove(bundle.getSymbolicName());
            image.put(bundle.getSymbolicName(), content);
            return Optional.of(content);
        } catch (IOException | InvalidJarException unreadable) {
            warn(bundle, unreadable);
            return Optional.empty();
        }
    }

    private static void warn(Bundle bundle, Exception unreadable) {
        LOG.warn("a shipped bundle cannot be copied, so an update of it cannot be rolled back bundle={} name={} reason=\"{}\"",
                bundle.getSymbolicName(), FrameworkBundles.name(bundle).text(), unreadable.getMessage());
    }

    /** The framework has this content now. */
    void loaded(BundleJar content) {
        current.put(content.symbolicName(), content);
    }

    void removed(String symbolicName) {
        current.remove(symbolicName);
    }

    /** Deletes the copies that no rollback needs, except for these. */
    void retainCopies(List<BundleJar> candidates) throws IOException {
        Set<Path> needed = new HashSet<>(unread.values());
        candidates.forEach(jar -> needed.add(jar.copy()));
        current.values().forEach(content -> needed.add(content.copy()));
        image.values().forEach(content -> needed.add(content.copy()));
        jars.retain(needed);
    }
}
