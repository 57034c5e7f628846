package io.tenon.shell.command;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRevision;

/** Describes bundles in the words of operators. */
final class BundleInfo {
    private static final String OWN = "io.tenon.";
    private static final List<String> CONTRACTS = List.of("io.tenon.spi.", "io.tenon.api.");
    /** The namespace in which a bundle declares its services, and the attribute with their types. */
    private static final String SERVICES = "osgi.service";
    private static final String TYPES = "objectClass";
    private static final String BY_REFERENCE = "reference:";
    /** How the kernel begins the location of a bundle that the installation does not have. */
    private static final String ADDED = "tenon-deploy:";

    private BundleInfo() {
    }

    /** For programs; operators read {@link BundleNames#name}. */
    static String symbolicName(Bundle bundle) {
        return Optional.ofNullable(bundle.getSymbolicName()).orElse(bundle.getLocation());
    }

    static boolean isTenons(Bundle bundle) {
        return symbolicName(bundle).startsWith(OWN);
    }

    /** Whether an operator has added the bundle, by the folder {@code deploy} or the shell. */
    static boolean isAdded(Bundle bundle) {
        return bundle.getLocation().startsWith(ADDED);
    }

    /** The parent of all loggers of the bundle: its root package, which has no "lib" if the bundle is one of Tenon's own libraries. */
    static String logger(Bundle bundle) {
        return isTenons(bundle) ? symbolicName(bundle).replaceFirst("^io\\.tenon\\.lib\\.", OWN) : symbolicName(bundle);
    }

    static String state(Bundle bundle) {
        return switch (bundle.getState()) {
            case Bundle.ACTIVE -> "active";
            case Bundle.STARTING -> "starting";
            case Bundle.STOPPING -> "stopping";
            case Bundle.RESOLVED -> "stopped";
            case Bundle.INSTALLED -> "not resolved";
            default -> "uninstalled";
        };
    }

    /** The folder in the image that its jar came from. */
    static String folder(Bundle bundle) {
        String location = bundle.getLocation();
        String plain = location.startsWith(BY_REFERENCE) ? location.substring(BY_REFERENCE.length()) : location;
        if (isAdded(bundle)) {
            return "deployed";
        } else if (!plain.startsWith("file:")) {
            return bundle.getBundleId() == 0 ? "lib" : location;
        }
        return Optional.ofNullable(Path.of(URI.create(plain).getPath()).getParent()).map(Path::getFileName).map(Path::toString).orElse("/");
    }

    /** Names of the contracts that the bundle declares, whether it is started or not. */
    static List<String> contracts(Bundle bundle) {
        return Optional.ofNullable(bundle.adapt(BundleRevision.class)).stream()
                .flatMap(revision -> revision.getDeclaredCapabilities(SERVICES).stream())
                .flatMap(BundleInfo::types).filter(type -> CONTRACTS.stream().anyMatch(type::startsWith)).map(BundleInfo::simple).distinct().sorted().toList();
    }

    private static Stream<String> types(BundleCapability capability) {
        return switch (capability.getAttributes().get(TYPES)) {
            case List<?> several -> several.stream().map(String::valueOf);
            case String one -> Stream.of(one);
            case null, default -> Stream.empty();
        };
    }

    static String simple(String type) {
        return type.substring(type.lastIndexOf('.') + 1);
    }
}
