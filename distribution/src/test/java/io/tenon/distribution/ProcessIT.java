package io.tenon.distribution;

import static io.tenon.harness.TestedBuild.VERSION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.harness.ServerKind;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.servers.ServerAddresses;
import io.tenon.servers.ServerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node as a process: it serves, it logs, it ends. */
class ProcessIT {
    private static final int SIGTERM_CODE = 143;

    @TempDir
    Path folder;
    private final ServerAddresses addresses = ServerAddresses.loopback();

    /** Starts nothing yet. The data directory is the default one, in the working directory. */
    private ServerProcess node(String name) throws IOException {
        List<String> command = List.of("env", "--chdir", Files.createDirectories(folder.resolve(name)).toString(),
                ServerKind.image().resolve("bin/tenon").toString());
        return new ServerProcess(Stream.concat(command.stream(), addresses.flags().stream()).toList(), Map.of(), folder.resolve(name + ".log"));
    }

    @Test
    void nodeNamesItsBuildKeepsItsPortsAndStopsAtSignal() throws IOException {
        try (var node = node("first")) {
            node.start();
            logAndMetricNameTheBuildThatTheCommandPrints(node);
            portInUseGivesExitCodeOne();
            signalStopsNode(node);
        }
    }

    private void logAndMetricNameTheBuildThatTheCommandPrints(ServerProcess node) {
        List<String> lines = CommandResult.of(ServerKind.image().resolve("bin/tenon").toString(), "--version").ok().lines().toList();
        assertEquals("Tenon Version: " + VERSION, lines.get(1));
        String commit = lines.get(2).replace("Git SHA: ", "");
        assertTrue(node.log().contains("\"tenon-version\":\"%s\",\"git-sha\":\"%s\"".formatted(VERSION, commit)), node.log());
        Await.value("the metric of the build", () -> {
            try (InputStream page = URI.create(addresses.clientUrl() + "/metrics").toURL().openStream()) {
                return new String(page.readAllBytes(), StandardCharsets.UTF_8);
            }
        }, page -> page.contains("tenon_build_info{commit=\"%s\",version=\"%s\"} 1".formatted(commit, VERSION)));
    }

    private void portInUseGivesExitCodeOne() throws IOException {
        try (var second = node("second")) {
            second.launch();
            assertEquals(1, second.awaitExit(), second.log());
            assertTrue(second.log().contains("bind: address already in use"), second.log());
        }
    }

    private void signalStopsNode(ServerProcess node) throws IOException {
        assertEquals(SIGTERM_CODE, node.stop(), node.log());
        assertTrue(node.log().lines().allMatch(line -> line.startsWith("{\"level\":\"") && line.endsWith("}")), node.log());
        Path data = folder.resolve("first/default.etcd");
        assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(data)));
        assertFalse(Files.exists(data.resolve("member/tenon/felix-0")), "bundle cache left behind");
    }

    /** pgrep and {@code ps -C} compare the file comm. kube-bench then checks the first word of the command line, and reads the flags from it. */
    @Test
    void nodeNamedEtcdRestartsWithoutBootstrapFlags() throws IOException {
        String link = Files.createSymbolicLink(folder.resolve("etcd"), ServerKind.image().resolve("bin/tenon")).toString();
        String data = "--data-dir=" + folder.resolve("with a space");
        try (var node = new ServerProcess(List.of(link, data), Map.of(), folder.resolve("etcd.log"))) {
            node.launch(addresses.flags());
            node.awaitReady();
            assertEquals("etcd\n", Files.readString(Path.of("/proc/" + node.pid() + "/comm")));
            List<String> words = List.of(Files.readString(Path.of("/proc/" + node.pid() + "/cmdline")).split("\0"));
            assertEquals(link, words.getFirst());
            assertTrue(words.contains(data), words.toString());
        }
        // The URLs of peers that no longer fit would be refused if they were still looked at.
        try (var again = new ServerProcess(List.of(link, data), Map.of("ETCD_INITIAL_CLUSTER", "other=http://127.0.0.1:1"), folder.resolve("etcd.log"))) {
            again.launch(addresses.flags());
            again.awaitReady();
            assertEquals(SIGTERM_CODE, again.stop(), again.log());
        }
    }
}
