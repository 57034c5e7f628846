package io.tenon.runtime.host.deploy;

import io.tenon.api.deploy.ManifestClause;
import io.tenon.runtime.plan.BundleJar;
import io.tenon.runtime.plan.BundleManifest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.Version;
import org.osgi.framework.VersionRange;

/**
 * Checks that the node has the release and the packages that a jar needs, before the old version is stopped. The framework checks more when it resolves
 * the bundle; if that fails the old version comes back too, but after an interruption.
 */
final class ImportCheck {
    private static final List<String> CONTRACTS = List.of("io.tenon.api", "io.tenon.spi", "io.tenon.wire");

    private ImportCheck() {
    }

    /**
     * One line about the first requirement that the node does not satisfy. The release comes first, because it explains a missing contract.
     *
     * @param offered versions of every package that the framework and its bundles export
     */
    static Optional<String> complaint(BundleJar jar, Version release, Map<String, SortedSet<Version>> offered) {
        try {
            return firstUnsatisfied(jar, release, offered);
        } catch (IllegalArgumentException | InvalidSyntaxException malformedVersion) {
            return Optional.of("is no bundle: " + malformedVersion.getMessage());
        }
    }

    private static Optional<String> firstUnsatisfied(BundleJar jar, Version release, Map<String, SortedSet<Version>> offered) throws InvalidSyntaxException {
        for (ManifestClause need : jar.manifest().mandatory(Constants.REQUIRE_CAPABILITY)) {
            String filter = need.directives().getOrDefault(Constants.FILTER_DIRECTIVE, "(version=*)");
            if (need.paths().contains(BundleManifest.RELEASE) && !FrameworkUtil.createFilter(filter).matches(Map.of(Constants.VERSION_ATTRIBUTE, release))) {
                String wanted = filter.replaceFirst("^\\(version>=([^()]*)\\)$", "$1 or newer");
                return Optional.of("does not fit: it needs Tenon " + wanted + ", and this node is Tenon " + release);
            }
        }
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
