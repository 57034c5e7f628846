package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What others learn from a node: by its log, its port, its shell, and its files. */
class DisclosureIT {
    private static final String SECRET = "open-sesame";
    private static final Set<PosixFilePermission> OTHERS = PosixFilePermissions.fromString("---rwxrwx");
    @TempDir
    private Path folder;

    @Test
    void passwordsAreNeverLoggedOrShown() throws Exception {
        var environment = Map.of("ETCD_DISCOVERY_USER", "root:" + SECRET, "ETCD_ROOT_PASSWORD", SECRET, "APPLICATION_PASSWORD", SECRET,
                "TENON_JAVA_OPTS", "-Dtrust.store.password=" + SECRET);
        try (TenonServer node = TenonServer.startWith(environment, folder.resolve("node.etcd"), "--discovery-password", SECRET, "--enable-pprof",
                "--log-level=debug", "--tenon-require-auth=false"); GatewayClient client = new GatewayClient(node)) {
            var shell = node.shell();
            for (String command : List.of("config", "config --all", "config --all --json", "status", "diag")) {
                String text = shell.run(command).output();
                assertFalse(text.contains(SECRET), text);
            }
            assertTrue(shell.run("config").output().contains("discovery-password"), "the flag itself is listed");
            for (String path : List.of("vars", "pprof/goroutine", "pprof/heap")) {
                String text = client.get("/debug/" + path).body();
                assertFalse(text.contains(SECRET), path);
            }
            assertFalse(node.log().contains(SECRET), node.log());
            Path recording = client.get("/debug/pprof/profile?seconds=1", HttpResponse.BodyHandlers.ofFile(folder.resolve("node.jfr"))).body();
            List<RecordedEvent> events = RecordingFile.readAllEvents(recording);
            assertFalse(events.isEmpty());
            events.forEach(event -> assertFalse(event.toString().contains(SECRET), event::toString));
            Set<String> others = Set.of("jdk.SystemProcess", "jdk.InitialEnvironmentVariable");
            assertEquals(List.of(), events.stream().filter(event -> others.contains(event.getEventType().getName())).toList());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"mvstore", "rocksdb", "memory", "bolt"})
    void dataIsReadableByOwnerOnly(String engine) throws Exception {
        Path data = folder.resolve(engine + ".etcd");
        Path log = folder.resolve(engine + ".json");
        Path socket = folder.resolve(engine + ".sock");
        try (TenonServer node = TenonServer.start(data, "--tenon-storage-engine=" + engine, "--snapshot-count=5", "--log-outputs=stderr," + log,
                "--listen-client-http-urls=unix://" + socket)) {
            var etcdctl = new Etcdctl(node);
            for (int i = 0; i < 20; i++) {
                etcdctl.run("put", "key", "value" + i).ok();
            }
            try (Stream<Path> all = Files.walk(data)) {
                assertEquals(List.of(), all.filter(DisclosureIT::isOpenToOthers).toList());
            }
            // As other programs make them, by the umask of the user.
            Path usual = Files.createFile(folder.resolve("usual"));
            assertEquals(Files.getPosixFilePermissions(usual), Files.getPosixFilePermissions(log));
            assertTrue(Files.getPosixFilePermissions(socket).containsAll(Files.getPosixFilePermissions(usual)));
        }
    }

    private static boolean isOpenToOthers(Path file) {
        try {
            return Files.getPosixFilePermissions(file).stream().anyMatch(OTHERS::contains);
        } catch (IOException gone) {
            // The node removes files meanwhile.
            return false;
        }
    }
}
