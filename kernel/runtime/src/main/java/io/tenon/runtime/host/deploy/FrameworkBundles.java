package io.tenon.runtime.host.deploy;

import io.tenon.api.deploy.BundleName;
import io.tenon.api.deploy.PlannedBundle.RunState;
import io.tenon.runtime.plan.BundleJar;
import io.tenon.runtime.plan.BundleManifest;
import io.tenon.runtime.plan.Installation;
import io.tenon.runtime.plan.Profiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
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
import org.osgi.framework.FrameworkUtil;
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
record FrameworkBundles(BundleContext bundles) {
    /** Begins the reason why a running node cannot make a change. */
    static final String PINNED = "needs a restart: ";
    /** Location of bundles that the image does not have. */
    private static final String LOCATION_PREFIX = "tenon-deploy:";
    private static final String REFERENCE = "reference:";
    private static final Pattern SERVICE_TYPE = Pattern.compile("\\(objectClass=([\\w.$]+)\\)");

    Optional<Bundle> find(String symbolicName) {
        return Stream.of(bundles.getBundles())
                .filter(bundle -> symbolicName.equals(bundle.getSymbolicName() == null ? name(bundle).symbolicName() : bundle.getSymbolicName())).findFirst();
    }

    static BundleName name(Bundle bundle) {
        return BundleName.of(bundle.getHeaders("")::get, bundle.getLocation());
    }

    /** Another bundle that has the same name for operators. */
    Optional<BundleName> namesake(BundleName name) {
        return Stream.of(bundles.getBundles()).map(FrameworkBundles::name).filter(name::isAlsoOf).findFirst();
    }

    Collection<Bundle> replaceable() {
        return Stream.of(bundles.getBundles()).filter(bundle -> level(bundle) > Installation.KERNEL_LEVEL).toList();
    }

    private static int level(Bundle bundle) {
        return bundle.getBundleId() == 0 ? 0 : bundle.adapt(BundleStartLevel.class).getStartLevel();
    }

    /** The framework has started, and has reached this start level. */
    boolean hasReached(int level) {
        return bundles.getBundle(0).getState() == Bundle.ACTIVE && level <= bundles.getBundle(0).adapt(FrameworkStartLevel.class).getStartLevel();
    }

    /** A bundle that the framework starts at its level counts as running, and so does a fragment, which never starts. */
    static RunState state(Bundle bundle) {
        return bundle.getState() == Bundle.ACTIVE || bundle.adapt(BundleStartLevel.class).isPersistentlyStarted()
                || bundle.getHeaders("").get(Constants.FRAGMENT_HOST) != null ? RunState.RUNNING : RunState.STOPPED;
    }

    /** Adds the bundles that the host of the framework has installed from files. The installation of a server does not change. */
    Installation withBundlesOfHost(Installation known) {
        Installation all = new Installation(new ArrayList<>(known.jars()), new HashMap<>(known.levels()), known.profiles());
        for (Bundle bundle : known.profiles().equals(Profiles.OF_HOST) ? bundles.getBundles() : new Bundle[0]) {
            imageJar(bundle).filter(_ -> all.levels().putIfAbsent(name(bundle).symbolicName(), level(bundle)) == null).ifPresent(
                    file -> all.jars().add(BundleJar.shipped(BundleManifest.of(FrameworkUtil.asMap(bundle.getHeaders("")), file.toString()), file)));
        }
        return all;
    }

    /** For each reference of a component, bnd writes a requirement with the filter {@code (objectClass=TYPE)}. A bundle provides its own types itself. */
    boolean lacksService(Bundle bundle) {
        // Only components wait for services. Felix Log, for example, declares a need and runs without it.
        return bundle.getHeaders("").get("Service-Component") != null
                && Stream.ofNullable(bundle.adapt(BundleRevision.class)).flatMap(revision -> revision.getDeclaredRequirements("osgi.service").stream())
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
        if (isOfImage(bundle) && (level(bundle) <= Installation.KERNEL_LEVEL || user.isPresent())) {
            return Optional.of(pinOfKernel(imageJar(bundle).orElse(Path.of("its jar"))));
        }
        return user.map(name -> PINNED + name + " uses packages of the version that runs");
    }

    static String pinOfKernel(Path shipped) {
        return PINNED + "a running node keeps its kernel and libraries; replace " + shipped + " and start the node again";
    }

    /** Another bundle that is wired to this one's packages. */
    private static Optional<String> user(Bundle bundle) {
        BundleWiring wiring = bundle.adapt(BundleWiring.class);
        List<BundleWire> wires = wiring == null ? null : wiring.getProvidedWires(PackageNamespace.PACKAGE_NAMESPACE);
        return wires == null ? Optional.empty() : wires.stream().map(wire -> wire.getRequirerWiring())
                .filter(requirer -> requirer != null && requirer.getBundle() != bundle).map(requirer -> name(requirer.getBundle()).text()).findFirst();
    }

    /** Packages and their versions that a replacement of this bundle would find. */
    Map<String, SortedSet<Version>> offered(Optional<Bundle> except, JdkModules jdk) {
        Map<String, SortedSet<Version>> offered = new HashMap<>();
        for (Bundle bundle : bundles.getBundles()) {
            BundleRevision revision = bundle.adapt(BundleRevision.class);
            if (revision == null || except.filter(bundle::equals).isPresent()) {
                continue;
            }
            for (BundleCapability offer : revision.getDeclaredCapabilities(PackageNamespace.PACKAGE_NAMESPACE)) {
                Object version = offer.getAttributes().get(Constants.VERSION_ATTRIBUTE);
                String name = (String) offer.getAttributes().get(PackageNamespace.PACKAGE_NAMESPACE);
                // The launcher declares some packages of an absent module, so that Jetty resolves.
                if (bundle.getBundleId() != 0 || jdk.absentModuleOf(name).isEmpty()) {
                    offered.computeIfAbsent(name, _ -> new TreeSet<>()).add(version instanceof Version known ? known : Version.emptyVersion);
                }
            }
        }
        return offered;
    }

    /** The version of Tenon, as the framework compares it with the requirements of bundles. */
    Version release() {
        return Stream.of(bundles.getBundles()).flatMap(bundle -> Stream.ofNullable(bundle.adapt(BundleRevision.class)))
                .flatMap(revision -> revision.getDeclaredCapabilities(BundleManifest.RELEASE).stream())
                .map(offer -> (Version) offer.getAttributes().get(Constants.VERSION_ATTRIBUTE)).findFirst().orElse(Version.emptyVersion);
    }

    /** Installs a bundle without starting it. One of the installation gets its classes from the class path, as it does at a start. */
    void install(BundleJar jar, int level) throws BundleException {
        // A later change of the bundle's own level would be asynchronous.
        bundles.getBundle(0).adapt(FrameworkStartLevel.class).setInitialBundleStartLevel(level);
        try (InputStream bytes = jar.isShipped() ? null : Files.newInputStream(jar.copy())) {
            Bundle bundle = bundles.installBundle(jar.isShipped() ? jar.file().toUri().toString() : LOCATION_PREFIX + jar.symbolicName(), bytes);
            if (find(jar.symbolicName()).isEmpty()) {
                bundle.uninstall();
                throw new BundleException("the framework reads another name in its manifest");
            }
        } catch (IOException unreadable) {
            throw new BundleException("its copy cannot be read", unreadable);
        }
    }

    /** Replaces the content of a stopped bundle. */
    static void load(Bundle bundle, BundleJar jar) throws BundleException {
        boolean isUnresolved = bundle.getState() == Bundle.INSTALLED;
        try {
            update(bundle, jar);
        } catch (BundleException failure) {
            if (!isUnresolved) {
                throw failure;
            }
            // Felix aborts an update while another thread resolves the bundle, which happens only once. Resolving it here could hang in a hook.
            update(bundle, jar);
        }
    }

    private static void update(Bundle bundle, BundleJar jar) throws BundleException {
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
