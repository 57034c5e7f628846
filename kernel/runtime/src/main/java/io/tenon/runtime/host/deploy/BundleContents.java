package io.tenon.runtime.host.deploy;

import io.tenon.runtime.host.deploy.BundleContent.Origin;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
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
    private final Map<String, BundleContent> current = new TreeMap<>();
    private final Map<String, BundleContent> image = new TreeMap<>();
    /** Bundles of the image that {@link #copyNext} has tried to copy. */
    private final Set<String> tried = new HashSet<>();
    /** Copies of the image's jars, by symbolic name, that have not been read yet. */
    private final Map<String, Path> unread = new HashMap<>();

    BundleContents(FrameworkBundles framework, JarStore jars) {
        this.framework = framework;
        this.jars = jars;
    }

    /** The current content of a bundle; empty if there is no copy, so that an update could not be rolled back. */
    Optional<BundleContent> current(String symbolicName) {
        return Optional.ofNullable(current.get(symbolicName)).or(() -> framework.find(symbolicName).flatMap(this::copyOfImage));
    }

    /** The image's content of a bundle; it runs again when the jar in the folder is removed. */
    Optional<BundleContent> ofImage(String symbolicName) {
        return Optional.ofNullable(image.get(symbolicName))
                .or(() -> unread.containsKey(symbolicName) ? framework.find(symbolicName).flatMap(this::copyOfImage) : Optional.empty());
    }

    /**
     * Copies the jar of one more bundle of the image, while the image's version runs. Called soon after the start, but one at a time and without reading
     * them, because clients are served meanwhile: an update reads and checks the copy.
     *
     * @return false if none was left
     */
    boolean copyNext() {
        Optional<Bundle> next = framework.replaceable().stream().filter(bundle -> tried.add(bundle.getSymbolicName())).findFirst();
        next.filter(bundle -> !image.containsKey(bundle.getSymbolicName())).ifPresent(this::copyUnread);
        return next.isPresent();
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

    private Optional<BundleContent> copyOfImage(Bundle bundle) {
        Optional<BundleContent> copied = Optional.ofNullable(image.get(bundle.getSymbolicName()));
        Optional<Path> jar = FrameworkBundles.imageJar(bundle);
        if (copied.isPresent() || jar.isEmpty()) {
            return copied;
        }
        try {
            Path copy = unread.getOrDefault(bundle.getSymbolicName(), jar.get());
            BundleContent content = new BundleContent(jars.takeTrusted(copy), Origin.IMAGE, jar.get());
            unread.remove(bundle.getSymbolicName());
            image.put(bundle.getSymbolicName(), content);
            current.putIfAbsent(bundle.getSymbolicName(), content);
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
    void loaded(BundleContent content) {
        current.put(content.jar().symbolicName(), content);
    }

    void removed(String symbolicName) {
        current.remove(symbolicName);
    }

    /** Deletes the copies that no rollback needs, except for these. */
    void retainCopies(Set<BundleJar> candidates) throws IOException {
        Set<Path> needed = new HashSet<>(unread.values());
        candidates.forEach(jar -> needed.add(jar.copy()));
        current.values().forEach(content -> needed.add(content.jar().copy()));
        image.values().forEach(content -> needed.add(content.jar().copy()));
        jars.retain(needed);
    }
}
