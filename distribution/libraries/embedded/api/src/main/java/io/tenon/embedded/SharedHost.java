package io.tenon.embedded;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * What runs the clusters of this JVM: one process for all, which ends with the last of them, or one class loader. It takes the commands of {@code ClusterHost}
 * in the module {@code embedded-host}. Thread-safe.
 */
final class SharedHost {
    private static final int JAVA_OF_SERVER = 25;
    /** These two, and the users of each, are guarded by the class. */
    private static Optional<SharedHost> ofProcess = Optional.empty();
    private static Optional<SharedHost> ofThisJvm = Optional.empty();

    private final ServerLog log;
    private final Path server;
    private final Path javaHome;
    private final Function<List<String>, List<String>> commands;
    private final Optional<HostConnection> process;
    private int users;

    private SharedHost(ServerLog log, Path server, Path javaHome, Function<List<String>, List<String>> commands) {
        this.log = log;
        this.server = server;
        this.javaHome = javaHome;
        this.commands = commands;
        process = commands instanceof HostConnection connection ? Optional.of(connection) : Optional.empty();
    }

    /** The caller has to {@link #release} it. */
    static synchronized SharedHost ofProcess() {
        if (ofProcess.filter(SharedHost::isAlive).isEmpty()) {
            ServerLog log = new ServerLog();
            try {
                Path server = UnpackedFiles.server();
                Path javaHome = JavaSearch.find(JAVA_OF_SERVER);
                ofProcess = Optional.of(new SharedHost(log, server, javaHome, new HostConnection(javaHome, server, log)));
            } catch (IOException failure) {
                throw log.failure("cannot start Tenon: " + UnpackedFiles.reason(failure), failure);
            }
        }
        ofProcess.get().users++;
        return ofProcess.get();
    }

    /** The class loader stays for later clusters; without one it has no thread. */
    static synchronized SharedHost ofThisJvm() {
        if (Runtime.version().feature() < JAVA_OF_SERVER) {
            throw new UnsupportedOperationException("inThisJvm() needs Java " + JAVA_OF_SERVER + ", and this is Java " + Runtime.version().feature()
                    + "; without it Tenon runs in a process of its own");
        }
        if (ofThisJvm.isEmpty()) {
            ServerLog log = new ServerLog();
            try {
                Path server = UnpackedFiles.server();
                ofThisJvm = Optional.of(new SharedHost(log, server, Path.of(System.getProperty("java.home")), load(server, log)));
            } catch (IOException | ReflectiveOperationException failure) {
                throw log.failure("cannot start Tenon: " + failure, failure);
            }
        }
        return ofThisJvm.get();
    }

    /** Its parent has the JDK alone, and so has the thread's context meanwhile: libraries on either side do not find those of the other. */
    @SuppressWarnings("unchecked")
    private static Function<List<String>, List<String>> load(Path server, ServerLog log) throws IOException, ReflectiveOperationException {
        List<URL> jars = new ArrayList<>();
        for (Path jar : UnpackedFiles.classPath(server)) {
            jars.add(jar.toUri().toURL());
        }
        // By this name the bundle lib-tls knows that the JVM is not its own.
        ClassLoader loader = new URLClassLoader("tenon-embedded", jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        var host = (Function<List<String>, List<String>>) loader.loadClass("io.tenon.embedded.host.ClusterHost").getConstructor(Path.class, BiConsumer.class)
                .newInstance(server, log);
        return words -> {
            ClassLoader before = Thread.currentThread().getContextClassLoader();
            Thread.currentThread().setContextClassLoader(loader);
            try {
                return host.apply(words);
            } finally {
                Thread.currentThread().setContextClassLoader(before);
            }
        };
    }

    boolean isAlive() {
        return process.map(HostConnection::isAlive).orElse(true);
    }

    /** @param failed how the message of a failure begins */
    List<String> call(String failed, List<String> words) {
        try {
            return commands.apply(words);
        } catch (RuntimeException failure) {
            throw log.failure(failed + ": " + failure.getMessage(), failure);
        }
    }

    /** @param scratch the temporary folder of the cluster, which a process that was killed has left */
    void close(String cluster, Path scratch) {
        try {
            if (isAlive()) {
                call("cannot close Tenon", List.of("close", cluster));
            } else {
                UnpackedFiles.delete(scratch);
            }
        } catch (IOException failure) {
            throw log.failure("cannot remove " + scratch, failure);
        }
    }

    void release() {
        if (process.isPresent() && releaseProcess()) {
            process.get().close();
        }
    }

    /** True for the last user. */
    private boolean releaseProcess() {
        synchronized (SharedHost.class) {
            users--;
            if (users == 0) {
                ofProcess = ofProcess.filter(current -> current != this);
            }
            return users == 0;
        }
    }

    /** A command line for a POSIX shell. */
    String toolCommand(String tool, Path dataDirectory) {
        return "JAVA_HOME=" + quoted(javaHome) + " sh " + quoted(server.resolve("bin/tenon")) + " " + tool + " --data-dir " + quoted(dataDirectory);
    }

    private static String quoted(Path path) {
        return path.toString().matches("[\\w/.+-]*") ? path.toString() : "'" + path.toString().replace("'", "'\\''") + "'";
    }
}
