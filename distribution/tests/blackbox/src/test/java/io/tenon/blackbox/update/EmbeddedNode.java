package io.tenon.blackbox.update;

import io.tenon.api.config.DeclaredFlags;
import io.tenon.blackbox.ShippedFlags;
import io.tenon.harness.ServerKind;
import io.tenon.servers.Await;
import io.tenon.servers.FreePorts;
import io.tenon.servers.ServerAddresses;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.felix.framework.FrameworkFactory;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.wiring.BundleWiring;

/** The image's bundles in a framework within this process, so that a test can manage them like an operator. */
public final class EmbeddedNode implements AutoCloseable {
    private static final long STOP_MILLIS = 60_000;
    /** The node's bundles have start levels up to this one. */
    public static final int NODE_LEVEL = 4;
    /** The logging packages that the framework exports. */
    public static final String SLF4J = List.of("org.slf4j", "org.slf4j.event", "org.slf4j.helpers", "org.slf4j.spi").stream()
            .map(name -> name + ";version=2.0.20").reduce((some, more) -> some + "," + more).orElseThrow();

    private final Framework framework;
    private final int port;
    private final Map<String, Path> jars = new HashMap<>();

    private EmbeddedNode(Framework framework, int port) {
        this.framework = framework;
        this.port = port;
    }

    /**
     * Starts on this data directory and waits until the client port is open.
     *
     * @param cache an empty folder for the framework
     */
    public static EmbeddedNode start(Path cache, Path dataDirectory) throws Exception {
        EmbeddedNode node = launch(cache, dataDirectory, Map.of());
        node.awaitPort();
        return node;
    }

    /**
     * As {@link #start}, but without waiting: a member of a larger cluster serves only once others are there.
     *
     * @param more framework properties besides the usual ones
     */
    public static EmbeddedNode launch(Path cache, Path dataDirectory, Map<String, String> more) throws Exception {
        int port = FreePorts.next();
        String url = "http://127.0.0.1:" + port;
        Map<String, String> properties = new HashMap<>(Map.of(Constants.FRAMEWORK_STORAGE, cache.toString(),
                Constants.FRAMEWORK_BEGINNING_STARTLEVEL, String.valueOf(NODE_LEVEL),
                Constants.FRAMEWORK_SYSTEMPACKAGES_EXTRA, SLF4J,
                "felix.service.urlhandlers", "false",
                "ds.loglevel", "warn",
                "tenon.flag.data-dir", dataDirectory.toString(),
                "tenon.flag.listen-client-urls", url,
                "tenon.flag.listen-peer-urls", "http://127.0.0.1:0",
                "tenon.flag.advertise-client-urls", url));
        properties.put("tenon.flags.shipped", DeclaredFlags.format(ShippedFlags.read()));
        properties.putAll(more);
        EmbeddedNode node = new EmbeddedNode(new FrameworkFactory().newFramework(properties), port);
        node.framework.init();
        node.install();
        node.framework.start();
        return node;
    }

    private void install() throws IOException, BundleException {
        for (int level = 1; level <= NODE_LEVEL; level++) {
            for (Path jar : jarsOf(level)) {
                install(jar, level);
            }
        }
    }

    private void install(Path jar, int level) throws BundleException {
        Bundle bundle = framework.getBundleContext().installBundle(jar.toUri().toString());
        bundle.adapt(BundleStartLevel.class).setStartLevel(level);
        bundle.start();
        jars.put(bundle.getSymbolicName(), jar);
    }

    /** Starts shell and console as well, after their libraries. */
    public void addTools() throws IOException, BundleException {
        for (String name : List.of("gogo.runtime", "tenon-history", "tenon-shell", "tenon-console")) {
            install(jarsOf(NODE_LEVEL + 1).stream().filter(jar -> jar.getFileName().toString().contains(name)).findFirst().orElseThrow(), NODE_LEVEL);
        }
    }

    /** The image's jars of a start level. */
    public static List<Path> jarsOf(int level) throws IOException {
        try (Stream<Path> folders = Files.list(ServerKind.image().resolve("bundles"))) {
            Path folder = folders.filter(one -> one.getFileName().toString().startsWith(level + "-")).findFirst().orElseThrow();
            try (Stream<Path> files = Files.list(folder)) {
                return files.filter(file -> file.toString().endsWith(".jar")).sorted().toList();
            }
        }
    }

    /** Waits until the client port is open. */
    public void awaitPort() {
        ServerAddresses addresses = new ServerAddresses("127.0.0.1", port, 0, 0);
        Await.until("an open port of the embedded node", () -> {
            if (!isActive()) {
                throw new AssertionError("the embedded node has ended, framework state " + framework.getState());
            }
            return addresses.isOpen();
        });
    }

    /** False if the node has stopped by itself. */
    public boolean isActive() {
        return framework.getState() == Bundle.ACTIVE;
    }

    /** HOST:PORT of the client port. */
    public String endpoint() {
        return "127.0.0.1:" + port;
    }

    public Bundle bundle(String symbolicName) {
        return Stream.of(framework.getBundleContext().getBundles()).filter(one -> one.getSymbolicName().equals(symbolicName)).findFirst()
                .orElseThrow(() -> new AssertionError("no bundle " + symbolicName));
    }

    /** Updates a running bundle from its jar, as an operator does: the framework stops it, replaces it and starts it. */
    public void update(String symbolicName) throws BundleException {
        Bundle bundle = bundle(symbolicName);
        try (InputStream jar = Files.newInputStream(jars.get(symbolicName))) {
            bundle.update(jar);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Updates a bundle like the shell and the folder {@code deploy}. Returns the kernel's result as text, since its classes belong to the node. */
    public String updateSupervised(String symbolicName, Path jar) {
        return call("io.tenon.api.deploy.Deployments", "update", symbolicName, jar);
    }

    private String call(String contract, String method, Object... arguments) {
        try {
            BundleContext context = framework.getBundleContext();
            Object service = context.getService(context.getAllServiceReferences(contract, null)[0]);
            return Stream.of(service.getClass().getClassLoader().loadClass(contract).getMethods()).filter(one -> one.getName().equals(method)
                    && one.getParameterCount() == arguments.length).findFirst().orElseThrow().invoke(service, arguments).toString();
        } catch (ReflectiveOperationException | InvalidSyntaxException failure) {
            throw new AssertionError(failure);
        }
    }

    /** The present class loader of a bundle. */
    public ClassLoader loader(String symbolicName) {
        return bundle(symbolicName).adapt(BundleWiring.class).getClassLoader();
    }

    /** The node's status as text, since its classes belong to the node. */
    public String status() {
        return call("io.tenon.api.status.StatusBoard", "read");
    }

    /** Stops everything in order. */
    @Override
    public void close() {
        try {
            framework.stop();
            if (framework.waitForStop(STOP_MILLIS).getType() == FrameworkEvent.WAIT_TIMEDOUT) {
                throw new AssertionError("the framework did not stop within " + STOP_MILLIS + " ms");
            }
        } catch (BundleException failure) {
            throw new AssertionError(failure);
        } catch (InterruptedException hurry) {
            Thread.currentThread().interrupt();
            throw new AssertionError(hurry);
        }
    }
}
