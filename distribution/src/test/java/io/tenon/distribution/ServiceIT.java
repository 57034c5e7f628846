package io.tenon.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.harness.ServerKind;
import io.tenon.servers.Await;
import io.tenon.servers.ServerAddresses;
import io.tenon.testkit.process.NotifySocket;
import io.tenon.testkit.process.SupervisedProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The unit file of the image, started and stopped as systemd does it. */
class ServiceIT {
    private static final Duration PATIENCE = Duration.ofSeconds(120);
    private static final Duration LONGEST_START = Duration.ofMillis(1_500);
    private static final int SIGTERM = 15;
    /** The options that the build gives all servers. The test of the unit file runs without them. */
    private static final Map<String, String> JAVA_OPTIONS = Map.of("TENON_JAVA_OPTS", System.getenv().getOrDefault("TENON_JAVA_OPTS", ""));

    @TempDir
    Path folder;

    @Test
    void serviceReportsReadyAndStopsCleanly() throws IOException {
        List<String> unit = Files.readAllLines(ServerKind.image().resolve("conf/tenon.service"));
        assertTrue(unit.contains("Type=notify"), unit::toString);
        ServerAddresses addresses = ServerAddresses.loopback();
        Path output = folder.resolve("output");
        try (var manager = new NotifySocket(folder.resolve("notify").toString());
                var supervisedProcess = new SupervisedProcess(List.of(value(unit, "ExecStart")), environment(unit, manager, addresses), output)) {
            assertEquals("READY=1", manager.await(PATIENCE));
            try (var client = new Socket(InetAddress.getLoopbackAddress(), addresses.clientPort())) {
                assertTrue(client.isConnected());
            }
            supervisedProcess.signal(SIGTERM);
            assertEquals("STOPPING=1", manager.await(PATIENCE));
            assertEquals(new SupervisedProcess.End(0, SIGTERM), supervisedProcess.awaitEnd(PATIENCE), () -> read(output));
            assertTrue(read(output).contains("\"msg\":\"stopped\""), () -> read(output));
        }
    }

    @Test
    void nonAsciiNamesAreReadInServiceLocale() throws IOException {
        ServerAddresses addresses = ServerAddresses.loopback();
        Path output = folder.resolve("output");
        var environment = new HashMap<>(Map.of("LC_ALL", "C", "PATH", System.getenv("PATH"), "ETCD_NAME", "zürich", "ETCD_DATA_DIR", folder + "/dätä",
                "ETCD_LOG_OUTPUTS", "stderr," + folder + "/lög"));
        environment.putAll(variables(addresses));
        environment.putAll(JAVA_OPTIONS);
        try (var manager = new NotifySocket("@tenon-locale-" + addresses.clientPort())) {
            environment.put("NOTIFY_SOCKET", manager.name());
            try (var supervisedProcess = new SupervisedProcess(List.of(ServerKind.image().resolve("bin/tenon").toString()), environment, output)) {
                assertEquals("READY=1", manager.await(PATIENCE));
                assertTrue(read(output).contains("\"name\":\"zürich\",\"data-dir\":\"" + folder + "/dätä\""), () -> read(output));
                Path said = folder.resolve("said");
                try (var shell = new SupervisedProcess(List.of(ServerKind.image().resolve("bin/tenon").toString(), "shell", "-c", "status"), environment,
                        said)) {
                    assertEquals(new SupervisedProcess.End(0, 0), shell.awaitEnd(PATIENCE), () -> read(said));
                }
                assertTrue(read(said).lines().findFirst().orElseThrow().matches("member +zürich"), () -> read(said));
                supervisedProcess.signal(SIGTERM);
                supervisedProcess.awaitEnd(PATIENCE);
            }
        }
    }

    /** What a start that is cut off does not find any more is no failure. */
    @Test
    void signalDuringStartStopsCleanly() throws IOException {
        var environment = new HashMap<>(Map.of("PATH", System.getenv("PATH"), "ETCD_DATA_DIR", folder + "/data"));
        environment.putAll(variables(ServerAddresses.loopback()));
        environment.putAll(JAVA_OPTIONS);
        boolean wasReady = false;
        for (int millis = 0; millis <= LONGEST_START.toMillis() && !wasReady; millis += 150) {
            Path output = folder.resolve("output-" + millis);
            try (var supervisedProcess = new SupervisedProcess(List.of(ServerKind.image().resolve("bin/tenon").toString()), environment, output)) {
                Await.until("the first line of the log", () -> Files.exists(output) && read(output).contains("\"msg\":\"starting\""));
                LockSupport.parkNanos(Duration.ofMillis(millis).toNanos());
                // Longer delays would only repeat the stop of a node that serves.
                wasReady = read(output).contains("ready to serve client requests");
                supervisedProcess.signal(SIGTERM);
                assertEquals(new SupervisedProcess.End(0, SIGTERM), supervisedProcess.awaitEnd(PATIENCE), () -> read(output));
                assertTrue(read(output).lines().noneMatch(line -> line.contains("\"logger\":\"stderr\"") || line.contains("\"level\":\"error\"")
                        || line.contains("\"level\":\"fatal\"") || !line.startsWith("{")), () -> read(output));
            }
        }
    }

    /** The addresses as environment variables of etcd. */
    private static Map<String, String> variables(ServerAddresses addresses) {
        return Map.of("ETCD_LISTEN_CLIENT_URLS", addresses.clientUrl(), "ETCD_ADVERTISE_CLIENT_URLS", addresses.clientUrl(),
                "ETCD_LISTEN_PEER_URLS", addresses.peerUrl(), "ETCD_INITIAL_ADVERTISE_PEER_URLS", addresses.peerUrl());
    }

    private Map<String, String> environment(List<String> unit, NotifySocket manager, ServerAddresses addresses) {
        var environment = new HashMap<String, String>();
        unit.stream().filter(line -> line.startsWith("Environment=")).map(line -> line.substring("Environment=".length()).split("=", 2))
                .forEach(variable -> environment.put(variable[0], variable[1].replace("%H", "host").replace("%S", folder.toString())));
        environment.putAll(variables(addresses));
        environment.putAll(Map.of("NOTIFY_SOCKET", manager.name(), "PATH", System.getenv("PATH")));
        return environment;
    }

    private static String value(List<String> unit, String name) {
        return unit.stream().filter(line -> line.startsWith(name + "=")).map(line -> line.substring(name.length() + 1)).findFirst().orElseThrow()
                .replace("/opt/tenon", ServerKind.image().toString());
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
