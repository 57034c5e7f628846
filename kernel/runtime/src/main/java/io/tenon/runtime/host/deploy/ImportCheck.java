package io.tenon.runtime.host.deploy;

import io.tenon.api.deploy.ManifestClause;
import io.tenon.runtime.plan.BundleJar;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import org.osgi.framework.Constants;
import org.osgi.framework.Version;
import org.osgi.framework.VersionRange;

/**
 * Checks that a jar's imports are available, before the old version is stopped. The framework checks more when it resolves the bundle; if
 * that fails the old version comes back too, but after an interruption.
 */
final class ImportCheck {
    private static final List<String> CONTRACTS = List.of("io.tenon.api", "io.tenon.spi", "io.tenon.wire");

    private ImportCheck() {
    }

    /**
     * One line about the first import that no bundle satisfies.
     *
     * @param offered versions of every package that the framework and its bundles export
     */
    static Optional<String> complaint(BundleJar jar, Map<String, SortedSet<Version>> offered) {
        try {
            return firstUnsatisfied(jar, offered);
        } catch (IllegalArgumentException malformedVersion) {
            return Optional.of("is no bundle: " + malformedVersion.getMessage());
        }
    }

    private static Optional<String> firstUnsatisfied(BundleJar jar, Map<String, SortedSet<Version>> offered) {
        for (ManifestClause need : jar.manifest().mandatory(Constants.IMPORT_PACKAGE)) {
            VersionRange range = new VersionRange(need.attributes().getOrDefault(Constants.VERSION_ATTRIBUTE, "0"));
            for (String name : need.paths()) {
                SortedSet<Version> there = offered.getOrDefault(name, java.util.Collections.emptySortedSet());
                if (there.stream().noneMatch(range::includes) && !offersItself(jar, name, range)) {
                    return Optional.of(there.isEmpty() ? missing(name) : wrongVersion(name, range, there.last()));
                }
            }
        }
        return Optional.empty();
    }

    private static boolean offersItself(BundleJar jar, String name, VersionRange range) {
        return jar.manifest().mandatory(Constants.EXPORT_PACKAGE).stream().filter(offer -> offer.paths().contains(name))
                .anyMatch(offer -> range.includes(Version.parseVersion(offer.attributes().get(Constants.VERSION_ATTRIBUTE))));
    }

    private static String missing(String name) {
        return "does not fit: it needs the package " + name + ", which no bundle of this node has";
    }

    private static String wrongVersion(String name, VersionRange wanted, Version there) {
        boolean contract = CONTRACTS.stream().anyMatch(root -> name.equals(root) || name.startsWith(root + "."));
        return "does not fit: it needs the " + (contract ? "contract " : "package ") + name + " in version " + wanted + ", and this node has " + there;
    }
}
