package io.tenon.cli.profile;

import io.tenon.api.deploy.BundleName;
import io.tenon.classpath.BundlePackages;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.osgi.framework.Bundle;
import org.osgi.framework.wiring.BundleRevision;

/** Finds the bundles of an installation that import a package whose jar was removed, so that the start can say this in one line. */
public final class MissingPackages {
    private MissingPackages() {
    }

    /**
     * A line for each bundle that must start and cannot.
     *
     * @param deployed packages that are exported later
     */
    public static List<String> missing(Bundle[] bundles, Set<String> deployed, Predicate<Bundle> mustStart) {
        Set<String> exported = new HashSet<>(deployed);
        for (Bundle bundle : bundles) {
            BundlePackages.exportedBy(bundle, exported);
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
        return bundle.adapt(BundleRevision.class).getDeclaredRequirements(BundleRevision.PACKAGE_NAMESPACE).stream().filter(BundlePackages::isMandatory)
                .map(BundlePackages::nameOf).filter(name -> !exported.contains(name)).toList();
    }

    /** The name of a bundle for operators. */
    public static String name(Bundle bundle) {
        return BundleName.of(bundle.getHeaders("")::get, bundle.getLocation()).text();
    }
}
