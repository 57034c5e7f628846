package io.tenon.runtime.host;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.LiveFlag;
import io.tenon.api.config.LiveFlags;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The flags that bundles offer to change. Looked up at each request, since requests are rare. */
final class LiveFlagRegistry implements LiveFlags {
    private static final Logger LOG = LoggerFactory.getLogger(LiveFlagRegistry.class);

    private final BundleContext bundles;
    private final Map<String, String> changed = new ConcurrentHashMap<>();

    LiveFlagRegistry(BundleContext bundles) {
        this.bundles = bundles;
    }

    @Override
    public SortedMap<String, String> values() {
        SortedMap<String, String> values = new TreeMap<>();
        references().forEach(reference -> with(reference, flag -> values.put(flag.name(), flag.value())));
        return values;
    }

    @Override
    public void set(String name, String value) {
        boolean found = references().stream().map(reference -> with(reference, flag -> set(flag, name, value))).flatMap(Optional::stream)
                .reduce(false, Boolean::logicalOr);
        if (!found) {
            throw BadFlagException.refused("--" + name + " cannot be changed while the node runs; these can: " + String.join(", ", values().keySet()));
        }
        changed.put(name, value);
    }

    @Override
    public Optional<String> changed(String name) {
        return Optional.ofNullable(changed.get(name));
    }

    private static boolean set(LiveFlag flag, String name, String value) {
        if (!flag.name().equals(name)) {
            return false;
        }
        String before = flag.value();
        flag.set(value);
        LOG.info("flag changed while the node runs flag={} from=\"{}\" to=\"{}\"", name, before, flag.value());
        return true;
    }

    private List<ServiceReference<LiveFlag>> references() {
        try {
            return bundles.getServiceReferences(LiveFlag.class, null).stream().sorted().toList();
        } catch (InvalidSyntaxException bug) {
            throw new IllegalStateException(bug);
        }
    }

    /** Empty if its bundle has just stopped. */
    private <T> Optional<T> with(ServiceReference<LiveFlag> reference, Function<LiveFlag, T> work) {
        Optional<LiveFlag> flag = Optional.ofNullable(bundles.getService(reference));
        try {
            return flag.map(work);
        } finally {
            flag.ifPresent(_ -> bundles.ungetService(reference));
        }
    }
}
