package io.tenon.listener;

import io.tenon.api.status.BundleFaults;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of a bundle that serves clients and reads keys, but never asks for permissions. Such reads cannot be refused, because they look like those of the node
 * itself (ADR 90). The warning does not depend on authentication, which may be enabled at any time.
 */
final class GateWarning implements BundleFaults.Recorder {
    private static final Logger LOG = LoggerFactory.getLogger(GateWarning.class);
    private static final List<String> READERS = List.of("io.tenon.api.kv.KeyValues", "io.tenon.api.kv.KeyHistory", "io.tenon.api.watch.Watches");
    private static final List<String> GRPC_SERVICES = List.of("io.grpc.BindableService", "io.grpc.ServerServiceDefinition");
    private static final String TEXT = "serves clients and reads keys without Gate, so it may bypass authentication; remove it, or let it use ClientKeys";

    private final BundleContext context;

    GateWarning(BundleContext context) {
        this.context = context;
    }

    /** Logs the warning, if it applies to a bundle that begins to serve clients. */
    static void check(Bundle bundle) {
        if (bypassesGate(bundle)) {
            LOG.warn("a bundle {} bundle={}", TEXT, Listener.name(bundle));
        }
    }

    /** Examines the bundles anew, so it also finds one that gets its services at its first request. */
    @Override
    public List<String> warnings() {
        return Stream.of(context.getBundles()).filter(GateWarning::bypassesGate).map(bundle -> "the bundle " + Listener.name(bundle) + " " + TEXT).toList();
    }

    /** Attributes no faults: it is registered only for the readers of warnings. */
    @Override
    public Optional<String> record(BundleFaults.Kind kind, Optional<Class<?>> service, Throwable failure) {
        return Optional.empty();
    }

    private static boolean bypassesGate(Bundle bundle) {
        try {
            return BundleFaults.isAdded(bundle.getLocation()) && servesClients(bundle) && readsWithoutGate(bundle);
        } catch (IllegalStateException uninstalled) {
            return false;
        }
    }

    private static boolean servesClients(Bundle bundle) {
        return Stream.ofNullable(bundle.getRegisteredServices()).flatMap(Arrays::stream)
                .anyMatch(service -> service.getProperty(Listener.HTTP_PATH) != null || types(service).anyMatch(GRPC_SERVICES::contains));
    }

    /** Examines the services that the bundle's manifest requires, and those that the bundle uses now. */
    private static boolean readsWithoutGate(Bundle bundle) {
        String services = Objects.requireNonNullElse(bundle.getHeaders("").get(Constants.REQUIRE_CAPABILITY), "")
                + Stream.ofNullable(bundle.getServicesInUse()).flatMap(Arrays::stream).flatMap(GateWarning::types).toList();
        return !services.contains("io.tenon.api.auth.Gate") && READERS.stream().anyMatch(services::contains);
    }

    private static Stream<String> types(ServiceReference<?> service) {
        return Stream.of((String[]) service.getProperty(Constants.OBJECTCLASS));
    }
}
