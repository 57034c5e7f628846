package io.tenon.metrics;

import io.tenon.api.deploy.BundleName;
import io.tenon.api.status.BundleFaults;
import java.net.URL;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleReference;
import org.osgi.framework.wiring.BundleWiring;

/**
 * One version of a bundle that is not Tenon's. It holds only names, so it keeps no class loader alive.
 *
 * @param classes the top-level classes of its jar
 */
record AddedBundle(String name, Set<String> classes) {
    private static final String TENON = "io.tenon.";
    /** Code in these packages works for its caller, as that of a library does. */
    private static final List<String> CONTRACTS = List.of("io.tenon.api.", "io.tenon.spi.", "io.tenon.wire.");
    private static final String CLASS_SUFFIX = ".class";
    /** The causes of an exception may form a cycle. */
    private static final int MAX_CAUSES = 16;

    static boolean isAdded(Bundle bundle) {
        return BundleFaults.isAdded(bundle.getLocation());
    }

    /** The bundle that has loaded a class; empty for a class of the class path. */
    static Optional<Bundle> loading(Class<?> type) {
        return type.getClassLoader() instanceof BundleReference loader ? Optional.ofNullable(loader.getBundle()) : Optional.empty();
    }

    static AddedBundle read(Bundle bundle) {
        Set<String> classes = new HashSet<>();
        // A bundle that is uninstalled meanwhile has no wiring, or no entries.
        List<URL> entries = Optional.ofNullable(bundle.adapt(BundleWiring.class))
                .map(wiring -> wiring.findEntries("/", "*" + CLASS_SUFFIX, BundleWiring.FINDENTRIES_RECURSE)).orElse(List.of());
        for (URL entry : entries) {
            String path = entry.getPath();
            if (path.endsWith(CLASS_SUFFIX)) {
                classes.add(topLevel(path.substring(1, path.length() - CLASS_SUFFIX.length()).replace('/', '.')));
            }
        }
        return new AddedBundle(BundleName.of(bundle.getHeaders()::get, bundle.getLocation()).text(), Set.copyOf(classes));
    }

    private static String topLevel(String className) {
        int nested = className.indexOf('$');
        return nested < 0 ? className : className.substring(0, nested);
    }

    /** A bundle may embed a library that Tenon has, too. Tenon's copy is on the class path, whose loader has the name "app". */
    boolean has(StackTraceElement frame) {
        return !"app".equals(frame.getClassLoaderName()) && classes.contains(topLevel(frame.getClassName()));
    }

    /**
     * The bundle of the first frame that is neither a library's nor a contract's. Empty if that frame is Tenon's: an interceptor is on the stack of every call,
     * and is not to blame for the code that it calls.
     */
    static Optional<AddedBundle> firstIn(List<StackTraceElement> frames, Collection<AddedBundle> bundles) {
        for (StackTraceElement frame : frames) {
            Optional<AddedBundle> owner = bundles.stream().filter(bundle -> bundle.has(frame)).findFirst();
            if (owner.isPresent() || frame.getClassName().startsWith(TENON) && CONTRACTS.stream().noneMatch(frame.getClassName()::startsWith)) {
                return owner;
            }
        }
        return Optional.empty();
    }

    /** The bundle that has thrown the failure or one of its causes. The root cause is asked first. */
    static Optional<AddedBundle> throwing(Throwable failure, Collection<AddedBundle> bundles) {
        return Stream.iterate(failure, cause -> cause != null, Throwable::getCause).limit(MAX_CAUSES).toList().reversed().stream()
                .flatMap(cause -> firstIn(List.of(cause.getStackTrace()), bundles).stream()).findFirst();
    }
}
