package io.tenon.offline.store;

import io.tenon.api.config.Flags;
import io.tenon.api.config.NodeConfig;
import io.tenon.api.deploy.DeploySettings;
import io.tenon.api.disk.DurableFiles;
import io.tenon.classpath.ClassPathConnector;
import io.tenon.cli.image.InstalledFlags;
import io.tenon.launcher.framework.NodeFramework;
import io.tenon.runtime.plan.BundleJar;
import io.tenon.runtime.plan.Installation;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Hashtable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.launch.Framework;
import org.slf4j.LoggerFactory;

/**
 * An OSGi framework without a member, in which added bundles register their engines, ciphers and providers of keys (ADR 92). The installation's
 * libraries take their classes from the class path, so a service implements this program's contract. A framework runs until the process ends. Used by one
 * thread.
 */
final class EngineFramework {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);
    /** By the digests of the added jars. A bundle is loaded once, because a native library can belong to only one class loader. */
    private static final Map<List<String>, EngineFramework> RUNNING = new HashMap<>();

    private final BundleContext context;
    private final List<BundleJar> added;
    private final Semaphore serviceEvents = new Semaphore(0);

    private EngineFramework(BundleContext context, List<BundleJar> added) {
        this.context = context;
        this.added = added;
        context.addServiceListener(_ -> serviceEvents.release());
    }

    static EngineFramework of(PlannedJars jars) throws IOException, BundleException {
        List<String> digests = jars.added().stream().map(BundleJar::digest).toList();
        if (!RUNNING.containsKey(digests)) {
            RUNNING.put(digests, new EngineFramework(startLibraries(jars), jars.added()));
        }
        return RUNNING.get(digests);
    }

    private static BundleContext startLibraries(PlannedJars jars) throws IOException, BundleException {
        Installation installation = Installation.read(jars.home());
        List<Path> libraries = installation.jars().stream()
                .filter(jar -> installation.levels().get(jar.symbolicName()) < Installation.KERNEL_LEVEL || jar.name().jar().startsWith("lib-"))
                .map(jar -> jar.file().toAbsolutePath()).toList();
        ClassPathConnector connector = new ClassPathConnector(Set.copyOf(libraries));
        NodeConfig config = configOf(jars);
        Path cache = Files.createTempDirectory("tenon-engines");
        Framework framework = new NodeFramework(connector, () -> false).create(config, Map.of(), cache);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(framework, cache), "tenon-engines-stop"));
        BundleContext context = framework.getBundleContext();
        for (Path library : libraries) {
            Bundle bundle = context.installBundle(connector.location(library));
            if (bundle.getHeaders().get(Constants.BUNDLE_ACTIVATOR) != null) {
                bundle.start();
            }
        }
        framework.start();
        context.registerService(NodeConfig.class, config, new Hashtable<>());
        return context;
    }

    /** The flags of the added bundles come from their environment variables. All others have their defaults. */
    private static NodeConfig configOf(PlannedJars jars) throws IOException {
        InstalledFlags.declare(jars.home(), jars.added());
        Map<String, String> values = new HashMap<>();
        jars.added().stream().flatMap(jar -> jar.flags().stream()).flatMap(flags -> flags.flags().stream()).map(declared -> declared.flag().name())
                .forEach(name -> values.put(name, System.getenv().getOrDefault("ETCD_" + name.toUpperCase(Locale.ROOT).replace('-', '_'), "")));
        values.values().removeIf(String::isEmpty);
        return Flags.parse(values);
    }

    private static void stop(Framework framework, Path cache) {
        try {
            framework.stop();
            framework.waitForStop(STOP_TIMEOUT.toMillis());
            DurableFiles.deleteTree(cache);
        } catch (BundleException | IOException failed) {
            LoggerFactory.getLogger(EngineFramework.class).warn("the temporary folder {} is not removed: {}", cache, failed.toString());
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * The service of a contract that has a certain id.
     *
     * @param kind names such services in a message
     */
    record Wanted<T>(Class<T> contract, String kind, Function<T, String> idOf, String id) {
    }

    /**
     * Starts one candidate after the other, with the added bundles that it needs, until the service is registered.
     *
     * @param problems gets the possible reasons for an empty result
     */
    <T> Optional<T> find(Wanted<T> wanted, List<BundleJar> candidates, Consumer<String> problems) {
        Map<BundleJar, Bundle> installed = new LinkedHashMap<>();
        for (BundleJar jar : added) {
            try (InputStream content = Files.newInputStream(jar.copy())) {
                // By this location, the framework gives the bundle its context class loader, as in a member.
                installed.put(jar, context.installBundle("tenon-deploy:" + jar.digest(), content));
            } catch (IOException | BundleException refused) {
                problems.accept(jar.copy() + " cannot be installed: " + refused.getMessage());
            }
        }
        for (BundleJar candidate : candidates) {
            if (!services(wanted).containsKey(wanted.id)) {
                start(candidate, installed, problems);
            }
        }
        await(wanted);
        Map<String, T> services = services(wanted);
        if (!services.containsKey(wanted.id)) {
            problems.accept("the added bundles (" + candidates.stream().map(BundleJar::text).collect(Collectors.joining(", ")) + ") register "
                    + (services.isEmpty() ? "no " + wanted.kind : String.join(", ", services.keySet())) + " without a running member");
        }
        return Optional.ofNullable(services.get(wanted.id));
    }

    private void start(BundleJar jar, Map<BundleJar, Bundle> waiting, Consumer<String> problems) {
        Bundle bundle = waiting.remove(jar);
        if (bundle == null) {
            return;
        }
        added.stream().filter(other -> !Collections.disjoint(other.manifest().offers(), jar.manifest().needs()))
                .forEach(needed -> start(needed, waiting, problems));
        try {
            bundle.start();
        } catch (BundleException failed) {
            problems.accept(jar.copy() + " does not start: " + (failed.getCause() == null ? failed.getMessage() : failed.getCause().toString()));
        }
    }

    /** A bundle may register its services on another thread. */
    private void await(Wanted<?> wanted) {
        long endNanos = System.nanoTime() + DeploySettings.DEFAULT.selfCheck().toNanos();
        try {
            while (!services(wanted).containsKey(wanted.id) && serviceEvents.tryAcquire(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                serviceEvents.drainPermits();
            }
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        }
    }

    private <T> Map<String, T> services(Wanted<T> wanted) {
        Map<String, T> services = new TreeMap<>();
        try {
            for (ServiceReference<T> reference : context.getServiceReferences(wanted.contract, null)) {
                Optional.ofNullable(context.getService(reference)).ifPresent(service -> services.putIfAbsent(wanted.idOf.apply(service), service));
            }
        } catch (InvalidSyntaxException impossible) {
            throw new IllegalStateException("there is no filter", impossible);
        }
        return services;
    }
}
