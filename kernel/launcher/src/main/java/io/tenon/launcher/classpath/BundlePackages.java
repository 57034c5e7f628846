package io.tenon.launcher.classpath;

import io.tenon.api.deploy.BundleName;
import io.tenon.launcher.profile.ImageBundle;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Names of the packages that installed bundles export and import, resolved or not. It runs at every start, hence the plain loops. Only names are compared: the
 * framework reports versions that do not fit.
 */
public final class BundlePackages {
    private static final Logger LOG = LoggerFactory.getLogger(BundlePackages.class);
    private static final String PACKAGE = BundleRevision.PACKAGE_NAMESPACE;
    private static final String BEFORE_NAME = "(" + PACKAGE + "=";

    private BundlePackages() {
    }

    /** Adds what a bundle exports. */
    static void exportedBy(Bundle bundle, Set<? super String> names) {
        for (BundleCapability offer : bundle.adapt(BundleRevision.class).getDeclaredCapabilities(PACKAGE)) {
            names.add((String) offer.getAttributes().get(PACKAGE));
        }
    }

    static boolean importsAny(Bundle bundle, Set<String> names) {
        for (BundleRequirement need : bundle.adapt(BundleRevision.class).getDeclaredRequirements(PACKAGE)) {
            if (names.contains(nameOf(need))) {
                return true;
            }
        }
        return false;
    }

    /** The framework writes an import as a filter that has the name in it. */
    private static String nameOf(BundleRequirement need) {
        String filter = need.getDirectives().get(Constants.FILTER_DIRECTIVE);
        int from = filter.indexOf(BEFORE_NAME) + BEFORE_NAME.length();
        return filter.substring(from, filter.indexOf(')', from));
    }

    /** The packages that the jars of a folder export; empty if there is no such folder. */
    public static Set<String> exportedIn(Path folder) {
        Set<String> exported = new HashSet<>();
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(folder, "*.jar")) {
            jars.forEach(jar -> exported.addAll(exportedBy(jar)));
        } catch (IOException | DirectoryIteratorException none) {
            LOG.debug("no deployed bundles in {}: {}", folder, none.getMessage());
        }
        return exported;
    }

    private static Set<String> exportedBy(Path jar) {
        try {
            return ImageBundle.read(jar).packages();
        } catch (IOException incomplete) {
            LOG.debug("packages of {} are not counted: {}", jar, incomplete.getMessage());
            return Set.of();
        }
    }

    /**
     * A line for each bundle that must start and cannot.
     *
     * @param deployed packages that are exported later
     */
    public static List<String> missing(Bundle[] bundles, Set<String> deployed, Predicate<Bundle> mustStart) {
        Set<String> exported = new HashSet<>(deployed);
        for (Bundle bundle : bundles) {
            exportedBy(bundle, exported);
        }
        List<String> lines = new ArrayList<>();
        for (Bundle bundle : bundles) {
            List<String> missing = lacking(bundle, exported);
            if (!missing.isEmpty() && mustStart.test(bundle)) {
                String more = missing.size() > 1 ? " and " + (missing.size() - 1) + " more" : "";
                lines.add(name(bundle) + " needs the package " + missing.getFirst() + more
                        + ", and no bundle of this installation exports it: a jar is missing below bundles/");
            }
        }
        return lines;
    }

    private static List<String> lacking(Bundle bundle, Set<String> exported) {
        List<String> missing = new ArrayList<>(0);
        for (BundleRequirement need : bundle.adapt(BundleRevision.class).getDeclaredRequirements(PACKAGE)) {
            if (isMandatory(need) && !exported.contains(nameOf(need))) {
                missing.add(nameOf(need));
            }
        }
        return missing;
    }

    private static boolean isMandatory(BundleRequirement need) {
        String resolution = need.getDirectives().get(Constants.RESOLUTION_DIRECTIVE);
        return resolution == null || resolution.equals(Constants.RESOLUTION_MANDATORY);
    }

    /** The name of a bundle for operators. */
    public static String name(Bundle bundle) {
        return BundleName.of(bundle.getHeaders("")::get, bundle.getLocation()).text();
    }
}
