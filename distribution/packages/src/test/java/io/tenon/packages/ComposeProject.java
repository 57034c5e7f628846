package io.tenon.packages;

import io.tenon.servers.CommandResult;
import io.tenon.servers.FileTree;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A Compose file, run by Docker Compose against Podman in an {@link IsolatedHost}. Podman has its own storage, and no image can be pulled. Its settings are
 * in {@code src/test/resources/compose-project}. Commands may run on any thread.
 *
 * <p>Without systemd, Podman runs no health check by itself. So {@code up --wait} and the condition {@code service_healthy} wait until another thread calls
 * {@link #awaitHealthy}.
 */
final class ComposeProject implements AutoCloseable {
    private static final Path PREPARE = Path.of("src/test/resources/compose-project/prepare").toAbsolutePath();
    private static final String SOCKET = "unix:///run/podman/podman.sock";

    private final List<String> compose;
    private final Path storage;
    private final IsolatedHost host;

    /**
     * Starts Podman's service, but no container. Skips the test if a program is missing.
     *
     * @param folder gets the images and the volumes
     */
    ComposeProject(Path folder, Path composeFile) throws IOException {
        Packages.requireContainers("busybox", "podman", "runc", "iptables", "/usr/lib/podman/netavark", "/usr/lib/podman/aardvark-dns");
        compose = List.of("env", "DOCKER_HOST=" + SOCKET, "DOCKER_CONFIG=/run/docker-config",
                Packages.fetchedProgram("docker-compose", "fetch-deployment-tools").toString(), "--ansi=never", "--file=" + composeFile.toAbsolutePath());
        storage = folder.toAbsolutePath().resolve("containers");
        host = new IsolatedHost(folder, "compose");
        try {
            CommandResult.of(host.inside(List.of(PREPARE.toString(), storage.toString()))).ok();
            host.launch("podman", List.of("podman", "system", "service", "--time=0", SOCKET));
            host.await("Podman's service to answer", host.inside(List.of("podman", "--url=" + SOCKET, "version")));
        } catch (RuntimeException | AssertionError failure) {
            try (host) {
                throw failure;
            }
        }
    }

    /** Gives Podman all images of an archive. */
    void loadImage(Path archive) {
        podman("load", "--input", archive.toString()).ok();
    }

    /** Runs Docker Compose with the project's file. */
    CommandResult compose(String... arguments) {
        return compose(Map.of(), arguments);
    }

    /** As {@link #compose(String...)}, with values for the variables in the file. */
    CommandResult compose(Map<String, String> variables, String... arguments) {
        return CommandResult.of(host.inside(Stream.concat(compose.stream(), Stream.of(arguments)).toList()), variables, "");
    }

    CommandResult podman(String... arguments) {
        return CommandResult.of(host.inside(Stream.concat(Stream.of("podman"), Stream.of(arguments)).toList()));
    }

    /** Runs the health check of a container, such as {@code PROJECT-SERVICE-1}, until it passes; fails at the deadline. */
    void awaitHealthy(String container, Instant deadline) {
        try {
            host.await(Duration.between(Instant.now(), deadline), container + " to be healthy",
                    host.inside(List.of("podman", "healthcheck", "run", container)));
        } catch (AssertionError unhealthy) {
            throw new AssertionError("the log of " + container + " ends with:\n" + podman("logs", "--tail=30", container).output(), unhealthy);
        }
    }

    /** The command line that runs a program of this machine where the published ports are, at 127.0.0.1. The names of services are unknown there. */
    List<String> inNetwork(List<String> command) {
        return host.inNetwork(command);
    }

    /** Kills all containers, and removes the images and the volumes. */
    @Override
    public void close() throws IOException {
        host.close();
        // JUnit would warn about each link in the images that points outside of its temporary folder.
        FileTree.remove(storage);
    }
}
