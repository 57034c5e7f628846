package io.tenon.classpath;

import java.util.Set;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;

/**
 * Names of the packages that installed bundles export and import, resolved or not. It runs at every start, hence the plain loops. Only names are compared: the
 * framework reports versions that do not fit.
 */
public final class BundlePackages {
    private static final String PACKAGE = BundleRevision.PACKAGE_NAMESPACE;
    private static final String BEFORE_NAME = "(" + PACKAGE + "=";

    private BundlePackages() {
    }

    /** Adds what a bundle exports. */
    public static void exportedBy(Bundle bundle, Set<? super String> names) {
        for (BundleCapability offer : bundle.adapt(BundleRevision.class).getDeclaredCapabilities(PACKAGE)) {
            names.add((String) offer.getAttributes().get(PACKAGE));
        }
    }

    /** @param ifMandatory further names, for which an optional or dynamic import does not count */
    static boolean importsAny(Bundle bundle, Set<String> names, Set<String> ifMandatory) {
        for (BundleRequirement need : bundle.adapt(BundleRevision.class).getDeclaredRequirements(PACKAGE)) {
            if (names.contains(nameOf(need)) || (isMandatory(need) && ifMandatory.contains(nameOf(need)))) {
                return true;
            }
        }
        return false;
    }

    /** False for an optional or dynamic import. */
    public static boolean isMandatory(BundleRequirement need) {
        return need.getDirectives().getOrDefault(Constants.RESOLUTION_DIRECTIVE, Constants.RESOLUTION_MANDATORY).equals(Constants.RESOLUTION_MANDATORY);
    }

    /** The framework writes an import as a filter that has the name in it. */
    public static String nameOf(BundleRequirement need) {
        String filter = need.getDirectives().get(Constants.FILTER_DIRECTIVE);
        int from = filter.indexOf(BEFORE_NAME) + BEFORE_NAME.length();
        return filter.substring(from, filter.indexOf(')', from));
    }
}
