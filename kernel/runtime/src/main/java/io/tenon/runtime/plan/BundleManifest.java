package io.tenon.runtime.plan;

import io.tenon.api.deploy.BundleName;
import io.tenon.api.deploy.ManifestClause;
import java.io.IOException;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.osgi.framework.Version;

/**
 * The manifest of a bundle, with its dependencies. Only names are compared: the framework reports versions that do not fit.
 *
 * @param needs  its mandatory requirements, such as {@code the package io.grpc}
 * @param offers its capabilities, in the same words
 */
public record BundleManifest(BundleName name, Version version, Map<String, String> headers, Set<String> needs, Set<String> offers) {
    public static final String PACKAGE = "the package ";
    public static final String SERVICE = "the service ";
    /** A profile installs a bundle with this header, but starts it only if the flag that the header names is on. */
    public static final String STARTS_WITH = "Tenon-Starts-With";
    /** The capability of {@code kernel/api} that has the version of the release (ADR 89). */
    public static final String RELEASE = "tenon.release";
    private static final Pattern OLDEST_RELEASE = Pattern.compile("version>=(\\d+\\.\\d+)");

    /**
     * @param location the file, if its name is one of the bundle's names
     * @throws IllegalArgumentException the version is malformed
     */
    public static BundleManifest of(Map<?, ?> main, String location) {
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        main.forEach((name, value) -> headers.put(name.toString(), value.toString()));
        var made = new BundleManifest(BundleName.of(headers::get, location), Version.parseVersion(headers.get("Bundle-Version")),
                Collections.unmodifiableMap(headers), new LinkedHashSet<>(), new LinkedHashSet<>());
        made.mandatory("Import-Package").forEach(clause -> clause.paths().forEach(name -> made.needs.add(PACKAGE + name)));
        made.mandatory("Export-Package").forEach(clause -> clause.paths().forEach(name -> made.offers.add(PACKAGE + name)));
        made.mandatory("Require-Capability").forEach(clause -> clause.paths().forEach(namespace -> {
            String filter = clause.directives().getOrDefault("filter", "");
            int from = filter.indexOf("(" + key(namespace) + "=");
            if (from >= 0 && filter.indexOf(')', from) > 0) {
                made.needs.add(words(namespace) + filter.substring(filter.indexOf('=', from) + 1, filter.indexOf(')', from)));
            }
        }));
        made.mandatory("Provide-Capability").forEach(clause -> clause.paths().forEach(namespace -> Stream.of(
                clause.attributes().getOrDefault(key(namespace), "").split(",")).forEach(name -> made.offers.add(words(namespace) + name.strip()))));
        return made;
    }

    public static BundleManifest of(JarFile jar, String location) throws IOException {
        return of(jar.getManifest() == null ? Map.of() : jar.getManifest().getMainAttributes(), location);
    }

    /** The attribute that names a capability. */
    private static String key(String namespace) {
        return namespace.equals("osgi.service") ? "objectClass" : namespace;
    }

    private static String words(String namespace) {
        return "the " + namespace.substring(namespace.lastIndexOf('.') + 1) + " ";
    }

    /**
     * Why this jar cannot replace the installation's version of its bundle, as the rest of a sentence about the jar. The contracts between Tenon's own bundles
     * change with each minor release (ADR 89), so a jar of another one would fail at some later call, or bypass a protection that it does not know.
     */
    public Optional<String> misfit(BundleManifest shipped) {
        Optional<String> built = minorRelease();
        return shipped.minorRelease().filter(own -> !built.equals(Optional.of(own))).map(own -> "does not fit: it was built for "
                + built.map(release -> "Tenon " + release).orElse("an earlier Tenon") + ", and this is Tenon " + own + ", which has its own " + name.text());
    }

    /** The oldest release that the bundle requires, such as {@code 0.4}; empty if it states none. */
    private Optional<String> minorRelease() {
        return mandatory("Require-Capability").stream().filter(need -> need.paths().contains(RELEASE))
                .flatMap(need -> OLDEST_RELEASE.matcher(need.directives().getOrDefault("filter", "")).results()).map(found -> found.group(1)).findFirst();
    }

    /** The clauses of a header that are not optional. */
    public List<ManifestClause> mandatory(String header) {
        return ManifestClause.parse(header(header)).stream().filter(clause -> !"optional".equals(clause.directives().get("resolution"))).toList();
    }

    /** Empty if the manifest lacks the header. */
    public String header(String name) {
        return headers.getOrDefault(name, "").strip();
    }
}
