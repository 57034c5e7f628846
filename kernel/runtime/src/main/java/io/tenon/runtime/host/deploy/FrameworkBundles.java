package io.tenon.runtime.host.deploy;

import io.tenon.api.deploy.BundleName;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.Version;
import org.osgi.framework.namespace.PackageNamespace;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.startlevel.FrameworkStartLevel;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRequirement;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.BundleWire;
import org.osgi.framework.wiring.BundleWiring;
import org.osgi.framework.wiring.FrameworkWiring;

/** The framework's bundles, for deployment. */
final class FrameworkBundles {
    /** Libraries and the kernel; they are never replaced in a running node. */
    private static final int KERNEL_LEVEL = 2;
    /** Additional bundles of the folder start with the edges. */
    private static final int DEPLOYED_LEVEL = 4;
    /** Location of bundles that the image does not have. */
    private static final String LOCATION_PREFIX = "tenon-deploy:";
    private static final String REFERENCE = "reference:";
    private static final Pattern SERVICE_TYPE = Pattern.compile("\\(objectClass=([\\w.$]+)\\)");

    private final BundleContext bundles;

    FrameworkBundles(BundleContext bundles) {
        this.bundles = bundles;
    }

    Optional<Bundle> find(String symbolicName) {
        return Stream.of(bundles.getBundles()).filter(bundle -> symbolicName.equals(bundle.getSymbolicName())).findFirst();
    }

    static BundleName name(Bundle bundle) {
        return BundleName.of(bundle.getHeaders("")::get, bundle.getLocation());
    }

    /** Another bundle that has the same name for operators. */
    Optional<BundleName> namesake(BundleName name) {
        return Stream.of(bundles.getBundles()).map(FrameworkBundles::name).filter(name::isAlsoOf).findFirst();
    }

    Collection<Bundle> replaceable() {
        return Stream.of(bundles.getBundles()).filter(bundle -> level(bundle) > KERNEL_LEVEL).toList();
    }

    private static int level(Bundle bundle) {
        return bundle.getBundleId() == 0 ? 0 : bundle.adapt(BundleStartLevel.class).getStartLevel();
    }

    /** The framework has reached the start level of this bundle. */
    boolean mayStart(Bundle bundle) {
        return level(bundle) <= bundles.getBundle(0).adapt(FrameworkStartLevel.class).getStartLevel();
    }

    /**
     * The first of these bundles that {@link #mayStart}. A bundle that lacks a service comes after the others: they may provide it, as the listener does
     * for {@code api-grpc}, and its self-check would wait in vain.
     */
    Optional<String> nextToStart(Collection<String> symbolicNames) {
        return symbolicNames.stream().flatMap(name -> find(name).stream()).filter(this::mayStart).min(Comparator.comparing(this::lacksService))
                .map(Bundle::getSymbolicName);
    }

    /** For each reference of a component, bnd writes a requirement with the filter {@code (objectClass=TYPE)}. A bundle provides its own types itself. */
    private boolean lacksService(Bundle bundle) {
        return Stream.ofNullable(bundle.adapt(BundleRevision.class)).flatMap(revision -> revision.getDeclaredRequirements("osgi.service").stream())
                .map(BundleRequirement::getDirectives).filter(need -> !Constants.RESOLUTION_OPTIONAL.equals(need.get(Constants.RESOLUTION_DIRECTIVE)))
                .flatMap(need -> SERVICE_TYPE.matcher(need.getOrDefault(Constants.FILTER_DIRECTIVE, "")).results()).map(match -> match.group(1))
                .anyMatch(type -> bundle.getEntry(type.replace('.', '/') + ".class") == null && bundles.getServiceReference(type) == null);
    }

    /**
     * Why a jar does not have the bundle that an operator wants to update or install.
     *
     * @param asked the symbolic name of an installed bundle, or any name of one that is not installed
     */
    Optional<String> mismatch(String asked, BundleJar jar) {
        Optional<String> installed = find(asked).map(bundle -> name(bundle).text());
        if (installed.isPresent() ? jar.symbolicName().equals(asked) : jar.name().isCalled(asked)) {
            return Optional.empty();
        }
        return Optional.of(installed.filter(jar.name().text()::equals).map(name -> "has another " + name + ": " + jar.symbolicName() + ", not " + asked)
                .orElseGet(() -> "is not " + installed.orElse(asked) + " but " + jar.text()));
    }

    /** The jar of the image that a bundle was installed from. */
    static Optional<Path> imageJar(Bundle bundle) {
        String location = bundle.getLocation();
        String plain = location.startsWith(REFERENCE) ? location.substring(REFERENCE.length()) : location;
        return plain.startsWith("file:") ? Optional.of(Path.of(URI.create(plain))) : Optional.empty();
    }

    static boolean isOfImage(Bundle bundle) {
        return !bundle.getLocation().startsWith(LOCATION_PREFIX);
    }

    /** Why a bundle cannot be replaced or removed while the node runs. */
    static Optional<String> pin(Bundle bundle) {
        Optional<String> user = user(bundle);
        if (isOfImage(bundle) && (level(bundle) <= KERNEL_LEVEL || user.isPresent())) {
            return Optional.of("needs a restart: a running node keeps its kernel and libraries; replace "
                    + imageJar(bundle).map(Path::toString).orElse("it in bundles/") + " and start the node again");
        }
        return user.map(name -> "needs a restart: " + name + " uses packages of the version that runs");
    }

    /** Another bundle that is wired to this one's packages. */
    private static Optional<String> user(Bundle bundle) {
        BundleWiring wiring = bundle.adapt(BundleWiring.class);
        List<BundleWire> wires = wiring == null ? null : wiring.getProvidedWires(PackageNamespace.PACKAGE_NAMESPACE);
        return wires == null ? Optional.empty() : wires.stream().map(wire -> wire.getRequirerWiring())
                .filter(requirer -> requirer != null && requirer.getBundle() != bundle).map(requirer -> name(requirer.getBundle()).text()).findFirst();
    }

    /** Packages and their versions that a replacement of this bundle would find. */
    Map<String, SortedSet<Version>> offered(Optional<Bundle> except) {
        Map<String, SortedSet<Version>> offered = new HashMap<>();
        for (Bundle bundle : bundles.getBundles()) {
            BundleRevision revision = bundle.adapt(BundleRevision.class);
            if (revision == null || except.filter(bundle::equals).isPresent()) {
                continue;
            }
            for (BundleCapability offer : revision.getDeclaredCapabilities(PackageNamespace.PACKAGE_NAMESPACE)) {
                Object version = offer.getAttributes().get(Constants.VERSION_ATTRIBUTE);
                offered.computeIfAbsent((String) offer.getAttributes().get(PackageNamespace.PACKAGE_NAMESPACE), _ -> new TreeSet<>())
                        .add(version instanceof Version known ? known : Version.emptyVersion);
            }
        }
        return offered;
    }

    /** Installs a bundle that the image does not have; it is not started. */
    Bundle install(BundleJar jar) throws BundleException {
        try (InputStream bytes = Files.newInputStream(jar.copy())) {
            Bundle bundle = bundles.installBundle(LOCATION_PREFIX + jar.symbolicName(), bytes);
            bundle.adapt(BundleStartLevel.class).setStartLevel(DEPLOYED_LEVEL);
            return bundle;
        } catch (IOException unreadable) {
            throw new BundleException("its copy cannot be read", unreadable);
        }
    }

    /** Replaces the content of a stopped bundle. */
    static void load(Bundle bundle, BundleJar jar) throws BundleException {
        try (InputStream bytes = Files.newInputStream(jar.copy())) {
            bundle.update(bytes);
        } catch (IOException unreadable) {
            throw new BundleException("its copy cannot be read", unreadable);
        }
    }

    /** Removes a bundle, and its jar and class loader with it. */
    void uninstall(Bundle bundle) throws BundleException {
        bundle.uninstall();
        FrameworkWiring wiring = bundles.getBundle(0).adapt(FrameworkWiring.class);
        Collection<Bundle> pending = wiring.getRemovalPendingBundles();
        if (pending.contains(bundle) && wiring.getDependencyClosure(List.of(bundle)).stream().allMatch(one -> one.getState() == Bundle.UNINSTALLED)) {
            wiring.refreshBundles(List.of(bundle));
        }
    }
}
