package io.tenon.shell.command;

import io.tenon.api.deploy.BundleName;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;

/** The installed bundles, by name. Used by one thread. */
final class BundleNames {
    private final Map<Bundle, BundleName> names = new LinkedHashMap<>();

    BundleNames(BundleContext context) {
        Stream.of(context.getBundles()).forEach(bundle -> names.put(bundle, nameOf(bundle)));
    }

    private static BundleName nameOf(Bundle bundle) {
        return BundleName.of(bundle.getHeaders("")::get, bundle.getLocation());
    }

    /** The name that operators read, or the symbolic name if another bundle has the same name. */
    String name(Bundle bundle) {
        BundleName name = nameOf(bundle);
        return names.values().stream().anyMatch(name::isAlsoOf) ? name.symbolicName() : name.text();
    }

    /** All names, in alphabetical order. */
    List<String> names() {
        return names.keySet().stream().map(this::name).sorted().toList();
    }

    /** The bundle with this number or, if there is none, all bundles with this name. */
    List<Bundle> called(String word) {
        List<Bundle> numbered = names.keySet().stream().filter(bundle -> word.equals(String.valueOf(bundle.getBundleId()))).toList();
        return numbered.isEmpty() ? names.keySet().stream().filter(bundle -> names.get(bundle).isCalled(word)).toList() : numbered;
    }

    /** Names similar to an unknown one. */
    List<String> nearest(String word, List<BundleName> others) {
        return BundleName.nearest(word, Stream.concat(names.values().stream(), others.stream()).toList());
    }
}
