package io.tenon.blackbox.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.EtcdServer;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.TenonServer;
import io.tenon.harness.ServerKind;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FileTree;
import io.tenon.servers.FreePorts;
import io.tenon.servers.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clusters that {@code --tenon-found-from} makes. */
class FoundFromIT {
    private static final String PATIENT = "--dial-timeout=30s";
    private static final String RECOVERS = "recovering the data";

    private final List<ServerProcess> running = new ArrayList<>();
    @TempDir
    private Path folder;

    @AfterEach
    void endAll() {
        running.forEach(ServerProcess::close);
    }

    private static List<String> freeUrls(int count) {
        return Stream.generate(() -> "http://127.0.0.1:" + FreePorts.next()).limit(count).sorted().toList();
    }

    private TenonServer launch(List<String> urls, int number, String... more) {
        TenonServer server = TenonServer.launch(folder.resolve("m" + number), Stream.concat(Stream.of("--name=m" + number,
                "--tenon-peers=" + String.join(",", urls), "--listen-peer-urls=" + urls.get(number), "--initial-advertise-peer-urls=" + urls.get(number)),
                Stream.of(more)).toArray(String[]::new));
        running.add(server);
        return server;
    }

    private static String value(TenonServer server, String... options) {
        return new Etcdctl(server.endpoint(), Stream.concat(Stream.of(PATIENT), Stream.of(options)).toArray(String[]::new))
                .run("get", "key", "--print-value-only").ok().strip();
    }

    private static long voters(TenonServer server) {
        return new Etcdctl(server, PATIENT).run("member", "list").out().lines().filter(row -> row.endsWith(", false")).count();
    }

    private Path snapshot() {
        Path file = folder.resolve("saved.db");
        try (EtcdServer old = EtcdServer.start(folder.resolve("old"))) {
            Etcdctl.ok(old.endpoint(), PATIENT, "put", "key", "saved");
            Etcdctl.ok(old.endpoint(), PATIENT, "snapshot", "save", file.toString());
        }
        return file;
    }

    @Test
    void snapshotIsRestoredOnceAlthoughTheFlagStays() throws IOException {
        Path saved = snapshot();
        Path source = folder.resolve("source.db");
        String flag = "--tenon-found-from=" + source;
        List<String> urls = freeUrls(3);
        TenonServer forgotten = launch(urls, 0);
        TenonServer second = launch(urls, 1, flag);
        TenonServer third = launch(urls, 2, flag);
        forgotten.awaitPrinted("has --tenon-found-from, and the first peer has not");
        forgotten.stop();

        TenonServer first = launch(urls, 0, flag, "--tenon-backup-key-file=" + Files.writeString(folder.resolve("key"), "5a".repeat(32)));
        first.awaitPrinted("because the recovery from " + source + " has failed");
        Files.move(saved, source);
        List.of(first, second, third).forEach(TenonServer::awaitReady);
        String log = first.log();
        int promotion = log.indexOf("promote member");
        assertTrue(promotion >= 0 && promotion < log.indexOf("ready to serve client requests"), log);
        assertFalse(Files.exists(first.dataDirectory().resolve("found-from")));
        assertEquals("saved", value(third));
        Await.until("three voters", () -> voters(second) == 3);
        Etcdctl.ok(second.endpoint(), PATIENT, "put", "key", "newer");

        first.kill();
        FileTree.remove(first.dataDirectory());
        first.start();
        assertEquals("newer", value(first));
        Stream.of(first, second, third).forEach(member -> assertFalse(member.log().contains(RECOVERS), member::log));
    }

    @Test
    void recoveredDataAreUsedAlthoughTheStopTimesOut() throws IOException {
        Path saved = snapshot();
        Path source = folder.resolve("source.db");
        TenonServer member = launch(freeUrls(1), 0, "--tenon-found-from=" + source);
        member.awaitPrinted("because the recovery from " + source + " has failed");
        String hinder = "felix:start " + NeverStops.writeJar(folder).toUri();
        Await.until("the bundle runs", () -> member.shell().run(hinder).exitCode() == 0);

        Files.move(saved, source);
        member.awaitPrinted("the stop has timed out");
        member.awaitReady();
        assertEquals("saved", value(member));
    }

    @Test
    void encryptedBackupIsSourceAndTargetAtOnce() throws IOException {
        Path backup = folder.resolve("backup");
        Path key = Files.writeString(folder.resolve("key"), "5a".repeat(32));
        Path password = Files.writeString(folder.resolve("password"), "old");
        Path founded = folder.resolve("founded");
        List<String> urls = freeUrls(1);
        List<String> flags = List.of("--tenon-backup-url=" + backup, "--tenon-backup-key-file=" + key, "--tenon-root-password-file=" + password,
                "--tenon-founded-file=" + founded);
        TenonServer lost = launch(urls, 0, flags.toArray(String[]::new));
        lost.awaitReady();
        lost.awaitPrinted("saved a base of the backup");
        Etcdctl root = new Etcdctl(lost, PATIENT, "--user=root:old");
        root.run("put", "key", "wanted").ok();
        root.run("put", "key", "accident").ok();
        awaitRecoverable(lost, "3");
        Await.until("the upload", () -> backupList(backup, key).contains(" revision 3 (") && Files.exists(founded));
        lost.kill();
        FileTree.remove(lost.dataDirectory());

        Files.writeString(password, "new");
        Path interrupted = Files.createDirectories(lost.dataDirectory().resolve("found-from/earlier/restore.unfinished"));
        Function<String, TenonServer> found = options -> launch(urls, 0,
                Stream.concat(flags.stream(), Stream.of("--tenon-found-from=" + backup, "--tenon-found-options=" + options)).toArray(String[]::new));
        TenonServer member = found.apply("--revision=2");
        member.awaitPrinted("finds the file " + founded);
        assertFalse(Files.exists(interrupted) || member.log().contains(RECOVERS));
        Files.delete(founded);
        member.awaitPrinted("root keeps its password");
        member.awaitReady();
        assertEquals("wanted", value(member, "--user=root:old"));
        awaitRecoverable(member, "100000000");
        Await.until("a timeline of the new cluster", () -> backupList(backup, key).contains(" revision 100000000") && Files.exists(founded));

        // The options are still set at the next loss.
        member.kill();
        FileTree.remove(member.dataDirectory());
        Files.delete(founded);
        TenonServer again = found.apply("--revision=2");
        again.awaitPrinted("the recovery from " + backup + " has failed");
        Matcher advice = Pattern.compile("--discard-timeline=[\\w-]+").matcher(again.log());
        assertTrue(advice.find(), again::log);
        again.kill();
        TenonServer discarding = found.apply("--revision=2," + advice.group());
        discarding.awaitReady();
        assertEquals("wanted", value(discarding, "--user=root:old"));
    }

    /** The source is a bucket that never answers. A command that lived on would give up that request, and send it again. */
    @Test
    void recoveryEndsWithKilledNode() throws IOException {
        try (ServerSocket bucket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String url = freeUrls(1).getFirst();
            TenonServer node = TenonServer.launchWith(Map.of("AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "key", "AWS_REGION", "us-east-1",
                    "AWS_EC2_METADATA_DISABLED", "true"), folder.resolve("m0"), "--tenon-peers=" + url, "--listen-peer-urls=" + url,
                    "--initial-advertise-peer-urls=" + url, "--tenon-found-from=s3://backups/prod?endpoint=http://127.0.0.1:" + bucket.getLocalPort());
            running.add(node);
            bucket.setSoTimeout(120_000);
            try (Socket request = bucket.accept()) {
                ProcessHandle parent = ProcessHandle.of(node.pid()).orElseThrow();
                ProcessHandle command = parent.children().findFirst().orElseThrow();
                parent.destroyForcibly();
                request.setSoTimeout(60_000);
                request.getInputStream().readAllBytes();
                Await.until("the end of the command", () -> command.info().command().isEmpty());
            }
            bucket.setSoTimeout(1);
            assertThrows(SocketTimeoutException.class, bucket::accept);
        }
    }

    /** Asks the shell, which is much cheaper to poll than {@link #backupList}. */
    private static void awaitRecoverable(TenonServer member, String revisionPrefix) {
        Await.value("the revision in the backup", () -> member.shell().run("backup").out(),
                report -> report.lines().anyMatch(line -> line.contains("from ") && line.contains("(revision " + revisionPrefix)));
    }

    private static String backupList(Path backup, Path key) {
        return CommandResult.of(List.of(ServerKind.image().resolve("bin/tenon").toString(), "util", "backup", "list", backup.toString(),
                "--key-file=" + key)).out();
    }
}
