package io.tenon.bench;

import io.tenon.bench.ClusterUnderTest.NamedCommand;
import io.tenon.servers.FileTree;
import io.tenon.servers.ServerAddresses;
import io.tenon.servers.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A server of the etcd family with one member, in a folder of its own. It gets nothing but etcd's flags. */
final class ServerUnderTest extends ServerProcess {
    private static final Duration START_LIMIT = Duration.ofMinutes(10);
    private static final Duration STOP_LIMIT = Duration.ofMinutes(10);
    private static final Duration END_LIMIT = Duration.ofSeconds(5);

    private final String name;
    private final Path folder;
    private final ServerAddresses addresses;

    private ServerUnderTest(NamedCommand server, Path folder, ServerAddresses addresses) {
        super(Stream.concat(server.command().stream(), addresses.soleMemberFlags(folder.resolve("data")).stream()).toList(), Map.of(), folder.resolve("log"));
        this.name = server.name();
        this.folder = folder;
        this.addresses = addresses;
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    static ServerUnderTest of(NamedCommand server) throws IOException {
        return new ServerUnderTest(server, Files.createTempDirectory("tenon-bench-" + server.name()), ServerAddresses.loopback());
    }

    String name() {
        return name;
    }

    String endpoint() {
        return addresses.endpoint();
    }

    /** The data directory. */
    Path data() {
        return folder.resolve("data");
    }

    /**
     * Starts it on its folder and returns how many milliseconds it took until it served.
     *
     * @param flags besides those that every server gets
     */
    double startMillis(String... flags) throws InterruptedException {
        long startNanos = System.nanoTime();
        launch(List.of(flags));
        awaitReady(START_LIMIT);
        while (!addresses.isOpen()) {
            TimeUnit.MILLISECONDS.sleep(1);
        }
        return (System.nanoTime() - startNanos) / 1e6;
    }

    /** Sends SIGTERM; returns how many milliseconds the process took to end. */
    double stopMillis() {
        long startNanos = System.nanoTime();
        if (!stopWithin(STOP_LIMIT)) {
            kill();
        }
        return (System.nanoTime() - startNanos) / 1e6;
    }

    /** Its exit code and last line, if it has ended or is about to. */
    Optional<String> end() {
        return endsWithin(END_LIMIT)
                ? Optional.of("exit code " + awaitExit() + ", last line: " + log().lines().filter(line -> !line.isBlank()).reduce("", (_, line) -> line))
                : Optional.empty();
    }

    /** Also ends the server and removes its data after an interrupted run. Thread-safe. */
    @Override
    public synchronized void close() {
        super.close();
        try {
            if (Files.exists(folder)) {
                FileTree.remove(folder);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(name + ": " + folder + " is left over", failure);
        }
    }
}
