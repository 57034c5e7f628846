package io.tenon.runtime.host;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.LogLevels;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

/** The launcher's log. Bundles do not share its classes, so it offers a function of JDK types, registered with a property. */
@SuppressWarnings("rawtypes") // The framework knows services by their raw type.
public final class LauncherLog implements LogLevels {
    private static final String FILTER = "(tenon.log.levels=true)";

    private final BundleContext bundles;

    public LauncherLog(BundleContext bundles) {
        this.bundles = bundles;
    }

    @Override
    public SortedMap<String, String> levels() {
        // An embedded server logs through its application.
        return service().isEmpty() ? new TreeMap<>() : call("", "");
    }

    @Override
    public SortedMap<String, String> set(String logger, String level) {
        return call(logger, level);
    }

    @SuppressWarnings("unchecked") // The launcher's own service; both sides are in the kernel.
    private SortedMap<String, String> call(String logger, String level) {
        Optional<BiFunction<String, String, Map<String, String>>> log = service().map(one -> (BiFunction<String, String, Map<String, String>>) one);
        Map<String, String> levels = log.map(one -> one.apply(logger, level))
                .orElseThrow(() -> new IllegalStateException("the launcher has not set up the log of this process"));
        if (levels.isEmpty()) {
            throw BadFlagException.refused("unrecognized level: \"" + level + "\"; there are debug, info, warn, error");
        }
        return new TreeMap<>(levels);
    }

    private Optional<BiFunction> service() {
        try {
            Collection<ServiceReference<BiFunction>> found = bundles.getServiceReferences(BiFunction.class, FILTER);
            return found.stream().findFirst().map(bundles::getService);
        } catch (InvalidSyntaxException bug) {
            throw new IllegalStateException(bug);
        }
    }
}
