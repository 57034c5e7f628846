package io.tenon.runtime.host;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.LogLevels;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;

/** The launcher's log. Bundles do not share its classes, so it offers a function of JDK types, registered with a property. */
public record LauncherLog(BundleContext bundles) implements LogLevels {
    private static final String FILTER = "(tenon.log.levels=true)";

    @Override
    public SortedMap<String, String> levels() {
        // An embedded server logs through its application.
        return service().isEmpty() ? new TreeMap<>() : set("", "");
    }

    @Override
    public SortedMap<String, String> set(String logger, String level) {
        Map<String, String> levels = service().map(one -> one.apply(logger, level))
                .orElseThrow(() -> new IllegalStateException("the launcher has not set up the log of this process"));
        if (levels.isEmpty()) {
            throw BadFlagException.refused("unrecognized level: \"" + level + "\"; there are debug, info, warn, error");
        }
        return new TreeMap<>(levels);
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // The property names the type of the function.
    private Optional<BiFunction<String, String, Map<String, String>>> service() {
        try {
            return bundles.getServiceReferences(BiFunction.class, FILTER).stream().findFirst()
                    .map(reference -> (BiFunction<String, String, Map<String, String>>) bundles.getService(reference));
        } catch (InvalidSyntaxException bug) {
            throw new IllegalStateException(bug);
        }
    }
}
