package io.tenon.runtime.host.deploy;

import io.tenon.api.deploy.ManifestClause;
import io.tenon.runtime.plan.BundleJar;
import io.tenon.runtime.plan.BundleManifest;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.Version;
import org.osgi.framework.VersionRange;

/**
 * Checks that the node has the release, the packages and the modules that a jar needs, before the old version is stopped. The framework checks more when it
 * resolves the bundle; if that fails the old version comes back too, but after an interruption.
 */
final class ImportCheck {
    private static final List<String> CONTRACTS = List.of("io.tenon.api", "io.tenon.spi", "io.tenon.wire");

    private final BundleJar jar;
    private final Map<String, SortedSet<Version>> offered;
    private final JdkModules jdk;

    /** @param offered versions of every package that the framework and its bundles export */
    ImportCheck(BundleJar jar, Map<String, SortedSet<Version>> offered, JdkModules jdk) {
        this.jar = jar;
        this.offered = offered;
        this.jdk = jdk;
    }

    /** One line about all requirements that the node does not satisfy. A wrong release is named alone, because it explains the missing contracts. */
    Optional<String> complaint(Version release) {
        try {
            return wrongRelease(release).or(this::unsatisfiedNeeds).map("does not fit: it needs "::concat);
        } catch (IllegalArgumentException | InvalidSyntaxException malformed) {
            return Optional.of("is no bundle: " + malformed.getMessage());
        } catch (UncheckedIOException unreadable) {
            return Optional.of("cannot be read: " + unreadable.getCause());
        }
    }

    private Optional<String> wrongRelease(Version release) throws InvalidSyntaxException {
        for (ManifestClause need : jar.manifest().mandatory(Constants.REQUIRE_CAPABILITY)) {
            String filter = need.directives().getOrDefault(Constants.FILTER_DIRECTIVE, "(version=*)");
            if (need.paths().contains(BundleManifest.RELEASE) && !FrameworkUtil.createFilter(filter).matches(Map.of(Constants.VERSION_ATTRIBUTE, release))) {
                return Optional.of("Tenon " + filter.replaceFirst("^\\(version>=([^()]*)\\)$", "$1 or newer") + ", and this node is Tenon " + release);
            }
        }
        return Optional.empty();
    }

    private Optional<String> unsatisfiedNeeds() {
        List<String> needs = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        List<String> internal = new ArrayList<>();
        Set<String> ofJdk = jar.isShipped() ? new TreeSet<>() : JdkModules.usedBy(jar.copy());
        for (ManifestClause need : jar.manifest().mandatory(Constants.IMPORT_PACKAGE)) {
            VersionRange range = new VersionRange(need.attributes().getOrDefault(Constants.VERSION_ATTRIBUTE, "0"));
            for (String name : need.paths().stream().filter(path -> !offersItself(path, range)).toList()) {
                SortedSet<Version> there = offered.getOrDefault(name, Collections.emptySortedSet());
                if (there.isEmpty() && jdk.absentModuleOf(name).isPresent()) {
                    ofJdk.add(name);
                } else if (there.isEmpty()) {
                    (jdk.present().containsKey(name) ? internal : missing).add(name);
                } else if (there.stream().noneMatch(range::includes)) {
                    needs.add(wrongVersion(name, range, there.last()));
                }
            }
        }
        if (!missing.isEmpty()) {
            needs.add(packages(missing) + ", which no bundle of this node has: deploy the library as a bundle, or embed it");
        }
        if (!internal.isEmpty()) {
            needs.add(packages(internal) + ", which the JDK does not export: begin Import-Package with " + joined(internal, "!"::concat, ",")
                    + ", and start the node with " + joined(internal, name -> "--add-opens=" + jdk.present().get(name) + "/" + name + "=ALL-UNNAMED", " ")
                    + " in TENON_JAVA_OPTS");
        }
        jdk.needOf(ofJdk).ifPresent(needs::add);
        return needs.isEmpty() ? Optional.empty() : Optional.of(String.join("; it needs ", needs));
    }

    private boolean offersItself(String name, VersionRange range) {
        return jar.manifest().mandatory(Constants.EXPORT_PACKAGE).stream().filter(offer -> offer.paths().contains(name))
                .anyMatch(offer -> range.includes(Version.parseVersion(offer.attributes().get(Constants.VERSION_ATTRIBUTE))));
    }

    private static String packages(List<String> names) {
        return (names.size() == 1 ? "the package " : "the packages ") + String.join(", ", names);
    }

    private static String joined(List<String> names, UnaryOperator<String> form, String separator) {
        return names.stream().map(form).collect(Collectors.joining(separator));
    }

    private static String wrongVersion(String name, VersionRange wanted, Version there) {
        boolean contract = CONTRACTS.stream().anyMatch(root -> name.equals(root) || name.startsWith(root + "."));
        return "the " + (contract ? "contract " : "package ") + name + " in version " + wanted + ", and this node has " + there
                + (contract ? ": build the jar against this release, or upgrade the node" : "");
    }
}
