package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.harness.EtcdVersion;
import io.tenon.harness.ManyProcessors;
import io.tenon.harness.OperatorShell;
import io.tenon.harness.ServerKind;
import io.tenon.servers.Await;
import io.tenon.servers.FreePorts;
import io.tenon.servers.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** A server that is started from the image like by a user, on a free loopback port. */
public final class TenonServer extends ServerProcess {
    private static final Pattern CLUSTER_FLAG = Pattern.compile("--initial-cluster[= ]\\S*,|--tenon-peers[= ]|--discovery(-endpoints|-srv)?[= ]");
    /** The latest server of each data directory. */
    private static final Map<Path, TenonServer> LATEST = new ConcurrentHashMap<>();

    private final Path image;
    private final Path dataDirectory;
    private final int port;
    private final Map<String, String> environment;
    private final boolean manyProcessors;

    private TenonServer(Path image, Path dataDirectory, int port, Map<String, String> environment, String... flags) {
        boolean many = getsManyProcessors(dataDirectory, flags);
        super(command(image, dataDirectory, port, List.of(flags)), many ? ManyProcessors.addTo(environment) : environment,
                dataDirectory.resolveSibling(dataDirectory.getFileName() + ".log"));
        this.image = image;
        this.dataDirectory = dataDirectory;
        this.port = port;
        this.environment = environment;
        manyProcessors = many;
        LATEST.put(dataDirectory, this);
    }

    /**
     * A member of a cluster gets {@link ManyProcessors} if no running member has them, and keeps them in later starts. The members of a cluster are
     * recognized by their flags, and by data directories in the same folder.
     */
    private static boolean getsManyProcessors(Path dataDirectory, String... flags) {
        TenonServer earlier = LATEST.get(dataDirectory);
        if (earlier != null && earlier.manyProcessors) {
            return true;
        }
        return CLUSTER_FLAG.matcher(String.join(" ", flags)).find() && LATEST.values().stream()
                .noneMatch(other -> other.manyProcessors && other.isAlive() && other.dataDirectory.getParent().equals(dataDirectory.getParent()));
    }

    private static List<String> command(Path image, Path dataDirectory, int port, List<String> flags) {
        String url = "http://127.0.0.1:" + port;
        List<String> command = new ArrayList<>(List.of(image.resolve("bin/tenon").toString(), "--data-dir", dataDirectory.toString(),
                "--listen-client-urls", url, "--advertise-client-urls", url));
        if (flags.stream().noneMatch(flag -> flag.startsWith("--listen-peer-urls"))) {
            // 127.0.0.1 is enough for tests, and port 0 avoids conflicts between servers.
            command.addAll(List.of("--listen-peer-urls", "http://127.0.0.1:0"));
        }
        if (!Files.exists(dataDirectory)) {
            // An existing directory has to determine the version.
            command.addAll(EtcdVersion.tested().tenonFlags());
        }
        command.addAll(flags);
        return command;
    }

    /** Starts on this data directory and waits until the server serves. */
    public static TenonServer start(Path dataDirectory, String... flags) {
        return startWith(Map.of(), dataDirectory, flags);
    }

    /** As {@link #start}, with these variables in the environment. */
    public static TenonServer startWith(Map<String, String> environment, Path dataDirectory, String... flags) {
        TenonServer server = launchWith(environment, dataDirectory, flags);
        server.awaitReady();
        return server;
    }

    /** Starts from another image and waits until the server serves. */
    public static TenonServer startFrom(Path image, Path dataDirectory, String... flags) {
        return startFrom(image, Map.of(), dataDirectory, flags);
    }

    /** As {@link #startFrom(Path, Path, String...)}, with these variables in the environment. */
    public static TenonServer startFrom(Path image, Map<String, String> environment, Path dataDirectory, String... flags) {
        TenonServer server = new TenonServer(image, dataDirectory, FreePorts.next(), environment, flags);
        server.start();
        return server;
    }

    /** Starts without waiting. */
    public static TenonServer launch(Path dataDirectory, String... flags) {
        return launchWith(Map.of(), dataDirectory, flags);
    }

    /** As {@link #launch}, with these variables in the environment. */
    public static TenonServer launchWith(Map<String, String> environment, Path dataDirectory, String... flags) {
        TenonServer server = stopped(environment, dataDirectory, flags);
        server.launch();
        return server;
    }

    /** As {@link #launch}, from another image. */
    public static TenonServer launchFrom(Path image, Path dataDirectory, String... flags) {
        TenonServer server = new TenonServer(image, dataDirectory, FreePorts.next(), Map.of(), flags);
        server.launch();
        return server;
    }

    /** Starts nothing yet. */
    public static TenonServer stopped(Map<String, String> environment, Path dataDirectory, String... flags) {
        return new TenonServer(ServerKind.image(), dataDirectory, FreePorts.next(), environment, flags);
    }

    /** The log of a server that cannot start and therefore ends with the exit code 1. */
    public static String logOfFailedStart(Path dataDirectory, String... flags) {
        return logOfFailedStartFrom(ServerKind.image(), dataDirectory, flags);
    }

    /** As {@link #logOfFailedStart}, from another image. */
    public static String logOfFailedStartFrom(Path image, Path dataDirectory, String... flags) {
        try (TenonServer server = new TenonServer(image, dataDirectory, FreePorts.next(), Map.of(), flags)) {
            server.launch();
            assertEquals(1, server.awaitExit(), server::log);
            return server.log();
        }
    }

    /** The same directory and port with other flags, not started yet. */
    public TenonServer withFlags(String... others) {
        return new TenonServer(image, dataDirectory, port, environment, others);
    }

    /** HOST:PORT of the client port. */
    public String endpoint() {
        return "127.0.0.1:" + port;
    }

    public int port() {
        return port;
    }

    public Path dataDirectory() {
        return dataDirectory;
    }

    /** Waits until the server's shell is ready. */
    public OperatorShell shell() {
        return new OperatorShell(dataDirectory);
    }

    /** Swaps the engine, and waits until another swap may begin. The command already ends when the new engine serves, while the old one may have readers. */
    void swapEngine(String engine) {
        long before = endedSwaps();
        shell().run("storage swap", engine, "--wait").ok();
        Await.until("the end of the swap to " + engine, () -> endedSwaps() > before);
    }

    private long endedSwaps() {
        return log().lines().filter(line -> line.contains("swap ended")).count();
    }
}
