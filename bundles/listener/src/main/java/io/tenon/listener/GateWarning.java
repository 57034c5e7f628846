package io.tenon.listener;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of a bundle that serves clients and reads keys, but never asks for permissions. Such reads cannot be refused, because they look like those of the node
 * itself (ADR 90). The warning does not depend on authentication, which may be enabled at any time.
 */
final class GateWarning {
    private static final Logger LOG = LoggerFactory.getLogger(GateWarning.class);
    private static final List<String> READERS = List.of("io.tenon.api.kv.KeyValues", "io.tenon.api.kv.KeyHistory", "io.tenon.api.watch.Watches");

    private GateWarning() {
    }

    /** Examines the services that the bundle's manifest requires, and those that the bundle uses now. */
    static void check(Bundle bundle) {
        var services = new StringBuilder(Objects.requireNonNullElse(bundle.getHeaders("").get(Constants.REQUIRE_CAPABILITY), ""));
        for (ServiceReference<?> used : Objects.requireNonNullElse(bundle.getServicesInUse(), new ServiceReference<?>[0])) {
            services.append(Arrays.toString((String[]) used.getProperty(Constants.OBJECTCLASS)));
        }
        if (services.indexOf("io.tenon.api.auth.Gate") < 0 && READERS.stream().anyMatch(services.toString()::contains)) {
            LOG.warn("a bundle serves clients and reads keys without Gate, so it may bypass authentication; it should use ClientKeys bundle={}",
                    Listener.name(bundle));
        }
    }
}
