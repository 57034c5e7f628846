package io.tenon.runtime.host.deploy;

import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.deploy.ManifestClause;
import io.tenon.spi.call.CallFilter;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;

/**
 * Refuses a version of an edge that predates the filters of calls, while a flag asks for a filter such as the audit log (ADR 71). The manifests decide, so
 * this finds a mistake and no malicious jar.
 */
final class FilterCheck {
    /** Marks a bundle that passes calls, or the identity of their clients, to the filters. */
    static final String HEADER = "Tenon-Describes-Calls";

    private FilterCheck() {
    }

    /** Why the content must not replace this bundle. The installation's own version can always come back. */
    static Optional<String> complaint(BundleContent next, Bundle replaced, Collection<Bundle> installed, NodeConfig config) {
        if (next.origin() == BundleContent.Origin.IMAGE || next.jar().describesCalls() || !Boolean.parseBoolean(replaced.getHeaders("").get(HEADER))) {
            return Optional.empty();
        }
        return installed.stream().filter(FilterCheck::hasFilter).map(filter -> FrameworkBundles.name(filter).text())
                .filter(DeclaredFlags.neededBundles(config)::contains).findFirst()
                .map(filter -> "does not fit: it does not describe its calls to filters, and the flags ask for that of " + filter
                        + "; remove the jar, or use a newer version");
    }

    private static boolean hasFilter(Bundle bundle) {
        return ManifestClause.parse(Objects.requireNonNullElse(bundle.getHeaders("").get(Constants.IMPORT_PACKAGE), "")).stream()
                .anyMatch(clause -> clause.paths().contains(CallFilter.class.getPackageName()));
    }
}
