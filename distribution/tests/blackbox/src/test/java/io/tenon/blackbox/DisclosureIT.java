package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What others learn from a node: by its log, its port, its shell, and its files. */
class DisclosureIT {
    private static final String SECRET = "open-sesame";
    private static final Set<PosixFilePermission> OTHERS = PosixFilePermissions.fromString("---rwxrwx");
    @TempDir
    private Path folder;

    @Test
    void passwordsAreNeverLoggedOrShown() throws Exception {
        var environment = Map.of("ETCD_DISCOVERY_USER", "root:" + SECRET, "ETCD_ROOT_PASSWORD", SECRET, "APPLICATION_PASSWORD", SECRET,
                "TENON_JAVA_OPTS", System.getenv().getOrDefault("TENON_JAVA_OPTS", "") + " -Dtrust.store.password=" + SECRET);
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

    @Test
    void dataOfEveryEngineIsReadableByOwnerOnly() throws Exception {
        Path data = folder.resolve("node.etcd");
        Path log = folder.resolve("node.json");
        Path socket = folder.resolve("node.sock");
        try (TenonServer node = TenonServer.start(data, "--tenon-storage-engine=memory", "--snapshot-count=5", "--log-outputs=stderr," + log,
                "--listen-client-http-urls=unix://" + socket); EtcdClient client = new EtcdClient(node)) {
            writeAndAssertOwnerOnly(client, data, "memory");
            for (String engine : List.of("mvstore", "rocksdb", "bolt")) {
                node.swapEngine(engine);
                writeAndAssertOwnerOnly(client, data, engine);
            }
            // As other programs make them, by the umask of the user.
            Path usual = Files.createFile(folder.resolve("usual"));
            assertEquals(Files.getPosixFilePermissions(usual), Files.getPosixFilePermissions(log));
            assertTrue(Files.getPosixFilePermissions(socket).containsAll(Files.getPosixFilePermissions(usual)));
        }
    }

    private static void writeAndAssertOwnerOnly(EtcdClient client, Path data, String engine) throws Exception {
        assertTrue(Files.readString(data.resolve("member/tenon/MANIFEST")).contains("engine=" + engine + "\n"), engine);
        for (int i = 0; i < 20; i++) {
            client.putOk("key", EtcdClient.bytes("value" + i));
        }
        List<Path> open = new ArrayList<>();
        Files.walkFileTree(data, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                return visitFile(directory, attributes);
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (isOpenToOthers(file)) {
                    open.add(file);
                }
                return FileVisitResult.CONTINUE;
            }

            // The node removes old snapshots and the folder of the former engine meanwhile.
            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                return failure instanceof NoSuchFileException ? FileVisitResult.CONTINUE : super.visitFileFailed(file, failure);
            }
        });
        assertEquals(List.of(), open, engine);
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
