package io.tenon.runtime.host.deploy;

import io.tenon.api.call.ClientCalls;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.deploy.ManifestClause;
import io.tenon.spi.call.CallFilter;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;

/**
 * Refuses a version of an edge that predates the filters of calls, while a flag asks for a filter such as the audit log (ADR 71). The imports of the jars
 * decide, so this finds a mistake and no malicious jar.
 */
final class FilterCheck {

    private FilterCheck() {
    }

    /** Why the jar must not replace this bundle. */
    static Optional<String> complaint(BundleJar jar, Bundle replaced, Collection<Bundle> installed, NodeConfig config) {
        if (!hasPackageOf(ClientCalls.class, imports(replaced)) || hasPackageOf(ClientCalls.class, jar.needs())) {
            return Optional.empty();
        }
        Map<String, String> startingFlags = DeclaredFlags.startedBundles(config);
        return installed.stream().filter(bundle -> hasPackageOf(CallFilter.class, imports(bundle)))
                .flatMap(filter -> Stream.ofNullable(startingFlags.get(FrameworkBundles.name(filter).text()))).findFirst()
                .map(flag -> "does not fit: its calls would bypass --" + flag + "; remove the jar, or use a newer version");
    }

    private static List<ManifestClause> imports(Bundle bundle) {
        return ManifestClause.parse(Objects.requireNonNullElse(bundle.getHeaders("").get(Constants.IMPORT_PACKAGE), ""));
    }

    private static boolean hasPackageOf(Class<?> type, List<ManifestClause> imports) {
        return imports.stream().anyMatch(clause -> clause.paths().contains(type.getPackageName()));
    }
}
