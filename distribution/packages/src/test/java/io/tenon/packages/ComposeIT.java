package io.tenon.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Compose file under Docker Compose and Podman. */
class ComposeIT {
    private static final String DIAL_TIMEOUT = "--dial-timeout=15s";
    private static final String COMMAND_TIMEOUT = "--command-timeout=30s";
    /** The Compose file gives its members this time to become healthy. */
    private static final Duration START_PERIOD = Duration.ofMinutes(2);
    private static final Duration REPLACEMENT_TIMEOUT = Duration.ofMinutes(1);

    @Test
    void membersFoundClusterAndReplaceLostVolume(@TempDir Path folder) throws IOException {
        Packages.requireContainers("umoci");
        try (ComposeProject project = new ComposeProject(folder, Path.of("compose/compose.yaml"))) {
            project.loadImage(Packages.image());
            project.compose("up", "--detach").ok();
            Instant deadline = Instant.now().plus(START_PERIOD);
            IntStream.rangeClosed(1, 3).forEach(number -> project.awaitHealthy("tenon-tenon-" + number + "-1", deadline));
            etcdctl(project, "127.0.0.1:22379", "put", "key", "value").ok();
            assertThreeMembers(etcdctl(project, "127.0.0.1:2379", "endpoint", "status", "--cluster"));
            assertThreeMembers(project.compose("exec", "-T", "tenon-2", "etcdctl", DIAL_TIMEOUT, COMMAND_TIMEOUT, "endpoint", "status", "--cluster"));
            project.compose("exec", "-T", "tenon-2", "etcdctl", DIAL_TIMEOUT, COMMAND_TIMEOUT, "--endpoints=tenon-3:2379", "get", "key").ok();
            String before = ownRow(project);

            project.compose("rm", "--stop", "--force", "tenon-1").ok();
            project.podman("volume", "rm", "tenon_data-1").ok();
            project.compose("up", "--detach", "tenon-1").ok();
            project.awaitHealthy("tenon-tenon-1-1", Instant.now().plus(REPLACEMENT_TIMEOUT));

            assertEquals("value", etcdctl(project, "127.0.0.1:2379", "get", "key", "--print-value-only").ok());
            assertNotEquals(before, ownRow(project));

            project.compose("down").ok();
            project.podman("volume", "rm", "tenon_data-1", "tenon_data-2", "tenon_data-3").ok();
            project.compose("up", "--detach").ok();
            Await.value("the refusal to begin empty", () -> project.podman("logs", "tenon-tenon-1-1").output(),
                    log -> log.contains("finds the file /var/lib/etcd-state/founded"));
        }
    }

    /** Each advertised URL leads to another member. */
    private static void assertThreeMembers(CommandResult status) {
        assertEquals(3, status.ok().lines().map(row -> row.split(", ", -1)[1]).distinct().count(), status::output);
    }

    /** The row of the first member in a list of three voters. */
    private static String ownRow(ComposeProject project) {
        List<String> rows = project.compose("exec", "-T", "tenon-1", "etcdctl", DIAL_TIMEOUT, COMMAND_TIMEOUT, "member", "list").ok().lines().toList();
        assertEquals(3, rows.stream().filter(row -> row.endsWith(", false")).count(), rows::toString);
        return rows.stream().filter(row -> row.contains(", tenon-1, http://tenon-1:2380, ")).findFirst().orElseThrow();
    }

    private static CommandResult etcdctl(ComposeProject project, String endpoint, String... arguments) {
        return CommandResult.of(project.inNetwork(Stream.concat(Stream.of(Packages.etcdProgram("etcdctl").toString(), DIAL_TIMEOUT, COMMAND_TIMEOUT,
                "--endpoints=" + endpoint), Stream.of(arguments)).toList()));
    }
}
