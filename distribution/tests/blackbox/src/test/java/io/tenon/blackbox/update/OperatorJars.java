package io.tenon.blackbox.update;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.framework.Version;

/** Makes good and broken versions of the {@link OperatedBundle}s, from jars that are compiled once. Thread-safe. */
final class OperatorJars {
    /** The symbolic name of a bundle that does nothing. */
    static final String MARKER = "zz.marker";

    private final Map<OperatedBundle, byte[]> originals = new ConcurrentHashMap<>();
    private final byte[] rules;
    private final byte[] activator;

    enum Quality { GOOD, SLOW, THROWING, HANGING, CLASS_MISSING, UNRESOLVABLE, TRUNCATED }

    record JarVariant(OperatedBundle bundle, Version version, Quality quality) {

        boolean works() {
            return quality == Quality.GOOD || quality == Quality.SLOW;
        }

        @Override
        public String toString() {
            return quality + " " + bundle.shortName + " " + version;
        }
    }

    OperatorJars(Path temporary) throws IOException {
        rules = OutsideBundle.build(temporary, "rules");
        activator = OutsideBundle.build(temporary, "activator");
    }

    byte[] marker(String version) {
        return ImageCopy.version(activator, version);
    }

    byte[] bytes(JarVariant variant) {
        byte[] jar = ImageCopy.version(originals.computeIfAbsent(variant.bundle(), this::original), variant.version().toString());
        return switch (variant.quality()) {
            case GOOD -> jar;
            case SLOW, THROWING, HANGING -> ImageCopy.withManifest(ImageCopy.withClassesOf(jar, activator), text -> importing(text, "org.osgi.framework")
                    .replaceFirst("\n", "\nBundle-Activator: com.example.activator.FaultyActivator\nTest-Start: " + variant.quality() + "\n"));
            case CLASS_MISSING -> ImageCopy.without(jar, "/" + variant.bundle().mainClass + ".class");
            case UNRESOLVABLE -> ImageCopy.withManifest(jar, text -> importing(text, "org.nowhere"));
            case TRUNCATED -> Arrays.copyOf(jar, jar.length / 2);
        };
    }

    private static String importing(String manifest, String name) {
        return manifest.contains(name + ";") ? manifest : manifest.replace("\nImport-Package: ", "\nImport-Package: " + name + ",");
    }

    private byte[] original(OperatedBundle bundle) {
        return switch (bundle) {
            case LEASE, WAL, MVSTORE, ROCKSDB, V2, DELETE_LIMIT, TOP, CHECK_QUORUM -> ImageCopy.jar(bundle.shortName);
            case EXAMPLE -> ImageCopy.template();
            case RULES -> rules;
            case FELIX_LOG -> standardBundle(bundle.symbolicName);
        };
    }

    private static byte[] standardBundle(String artifact) {
        try {
            return Files.readAllBytes(Path.of("target/standard-bundles", artifact + ".jar"));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
