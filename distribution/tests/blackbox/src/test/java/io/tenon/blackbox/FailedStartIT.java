package io.tenon.blackbox;

import static io.tenon.blackbox.EtcdClient.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FileTree;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server that cannot start prints the reason in one line, exits with a non-zero status, and leaves all files unchanged. */
class FailedStartIT {
    @TempDir
    private static Path shared;
    @TempDir
    private Path directory;

    private Path data() {
        return directory.resolve("node.etcd");
    }

    @BeforeAll
    static void writeKeys() throws Exception {
        try (TenonServer server = TenonServer.start(shared.resolve("node.etcd"), "--initial-cluster", "default=http://localhost:2380");
                EtcdClient client = new EtcdClient(server)) {
            for (int number = 0; number < 10; number++) {
                client.putOk("key/" + number, bytes("value".repeat(200)));
            }
            assertNotEquals(0, server.stop());
        }
    }

    /** A stopped node with ten keys. */
    private void makeNode() {
        CommandResult.of("cp", "-a", shared.resolve("node.etcd").toString(), data().toString()).ok();
    }

    private String refused(String... flags) {
        String log = TenonServer.logOfFailedStart(data(), flags);
        List<String> complaints = log.lines().filter(line -> line.contains("\"level\":\"error\"") || line.contains("\"level\":\"fatal\"")
                || !line.startsWith("{")).toList();
        assertEquals(1, complaints.size(), log);
        return complaints.getFirst();
    }

    /** Checks that the start is refused, and that no file of the log and the engine has changed. */
    private String refusedUntouched(String... flags) throws IOException {
        Map<Path, Long> before = files();
        String line = refused(flags);
        assertEquals(before, files());
        return line;
    }

    private Map<Path, Long> files() throws IOException {
        Map<Path, Long> files = new HashMap<>();
        try (Stream<Path> all = Files.walk(data().resolve("member"))) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                files.put(file, Files.size(file));
            }
        }
        return files;
    }

    private static void assertSays(String line, String... words) {
        for (String word : words) {
            assertTrue(line.contains(word), "expected \"" + word + "\": " + line);
        }
    }

    private Path engineFolder() throws IOException {
        try (Stream<Path> all = Files.list(data().resolve("member/tenon"))) {
            return all.filter(Files::isDirectory).findFirst().orElseThrow();
        }
    }

    /** The segment with the entries. */
    private Path segment() throws IOException {
        try (Stream<Path> all = Files.list(data().resolve("member/wal"))) {
            return all.filter(path -> path.toString().endsWith(".wal")).min(Comparator.naturalOrder()).orElseThrow();
        }
    }

    @Test
    void damagedManifest() throws Exception {
        makeNode();
        Path manifest = data().resolve("member/tenon/MANIFEST");
        byte[] bytes = Files.readAllBytes(manifest);
        bytes[bytes.length / 2] ^= (byte) 0x80;
        Files.write(manifest, bytes);
        assertSays(refusedUntouched(), manifest.toString(), "damaged");
        assertEquals(ByteString.copyFrom(bytes), ByteString.copyFrom(Files.readAllBytes(manifest)));
    }

    @Test
    void deletedEngineFolder() throws Exception {
        makeNode();
        Path folder = engineFolder();
        FileTree.remove(folder);
        assertSays(refusedUntouched(), folder.toString(), "not there");
    }

    @Test
    void deletedManifestBesideFolderOfOtherEngine() throws Exception {
        makeNode();
        Files.delete(data().resolve("member/tenon/MANIFEST"));
        Files.move(engineFolder(), data().resolve("member/tenon/2-other"));
        assertSays(refusedUntouched(), "MANIFEST is missing", "2-other");
    }

    @Test
    void logDamagedInTheMiddle() throws Exception {
        makeNode();
        Path segment = segment();
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(3000);
            file.write(new byte[] {1, 2, 3, 4, 5, 6, 7, 8, 9});
        }
        assertSays(refusedUntouched(), segment.getFileName().toString(), "offset");
    }

    @Test
    void logBehindEngine() throws Exception {
        makeNode();
        Path segment = segment();
        long size = Files.size(segment);
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.setLength(2048);
            file.setLength(size);
        }
        String line = refused();
        assertTrue(line.contains("log ends at") || line.contains("offset"), line);
    }

    /** Neither the flags of another cluster, nor a second server on the directory, nor a torn tail of the log keeps a node from serving its data. */
    @Test
    void dataOutlastsOtherFlagsSecondServerAndTornTail() throws Exception {
        makeNode();
        try (TenonServer server = TenonServer.start(data(), "--initial-cluster", "two=http://localhost:1234", "--initial-cluster-token", "other",
                "--initial-cluster-state", "existing"); EtcdClient client = new EtcdClient(server)) {
            assertEquals(bytes("value".repeat(200)), client.get("key/0").getKvs(0).getValue(), "bootstrap flags are ignored");
            System.err.println("second server: " + TenonServer.logOfFailedStart(data()));
            client.assertServed();
            client.putOk("key", bytes("1"));
            server.kill();
        }
        tearLogTail();
        try (TenonServer server = TenonServer.start(data()); EtcdClient client = new EtcdClient(server)) {
            assertEquals(bytes("1"), client.get("key").getKvs(0).getValue());
            client.assertServed();
        }
    }

    private void tearLogTail() throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(segment().toFile(), "rw")) {
            file.seek(endOfRecords(file));
            // A record with a length of 200 bytes, of which only the first few were written.
            file.write(new byte[] {(byte) 200, 0, 0, 0, 0, 0, 0, 0, 8, 2, 16});
        }
    }

    /** The end of the records, where the zeros begin. Each record follows its length and padding. */
    private static long endOfRecords(RandomAccessFile file) throws IOException {
        long at = 0;
        while (true) {
            file.seek(at);
            long field = Long.reverseBytes(file.readLong());
            if (field == 0) {
                return at;
            }
            long length = field & 0x00ff_ffff_ffff_ffffL;
            long padding = field < 0 ? field >> 56 & 7 : 0;
            at += Long.BYTES + length + padding;
        }
    }

    @Test
    void dataDirectoryIsFile() throws Exception {
        Files.writeString(data(), "a file");
        assertSays(refused(), data().toString());
        assertEquals("a file", Files.readString(data()));
    }

    @Test
    void dataDirectoryBelowFile() throws Exception {
        Files.writeString(directory.resolve("plain"), "a file");
        assertSays(refused("--data-dir=" + directory.resolve("plain/node.etcd")), "plain/node.etcd");
    }

    @Test
    void portInUse() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + taken.getLocalPort();
            assertSays(refused("--listen-client-urls=http://" + address), "listen tcp " + address + ": bind: address already in use");
        }
    }

    @Test
    void nameMissingInInitialCluster() {
        assertSays(refused("--name", "a", "--initial-cluster", "b=http://localhost:2380", "--initial-advertise-peer-urls",
                "http://localhost:2380"), "couldn't find local name", "a");
        assertTrue(Files.notExists(data().resolve("member/wal")));
    }
}
