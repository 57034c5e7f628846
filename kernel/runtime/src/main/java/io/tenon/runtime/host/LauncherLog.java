package io.tenon.runtime.host;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.LogLevels;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.osgi.framework.BundleContext;

/** The launcher's log. Bundles do not share its classes, so it offers a function of JDK types, registered with a property. */
public record LauncherLog(BundleContext bundles) implements LogLevels {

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

    @Override
    public List<String> tail() {
        return Kernel.<Supplier<List<String>>>offeredByHost(bundles, Supplier.class, "tenon.log.tail").map(Supplier::get).orElse(List.of());
    }

    /** Applies the flags of the log. An embedded server logs through its application, and so refuses that. */
    void follow(Map<String, String> flags, Set<String> changed) {
        Kernel.<BiConsumer<Map<String, String>, Set<String>>>offeredByHost(bundles, BiConsumer.class, "tenon.log.flags")
                .orElseThrow(() -> BadFlagException.refused("the launcher has not set up the log of this process")).accept(flags, changed);
    }

    private Optional<BiFunction<String, String, Map<String, String>>> service() {
        return Kernel.offeredByHost(bundles, BiFunction.class, "tenon.log.levels");
    }
}
