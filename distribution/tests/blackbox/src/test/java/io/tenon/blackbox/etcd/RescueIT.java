package io.tenon.blackbox.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.TenonServer;
import io.tenon.blackbox.TenonUtil;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FileTree;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code tenon util rescue} on the directory of a killed server, and a server on what it makes. */
class RescueIT {
    private static final int KEYS = 500;

    private static Path killed;
    private static List<KeyValue> content;

    @TempDir
    private Path folder;
    private Path damaged;

    @BeforeAll
    static void fill(@TempDir Path shared) throws Exception {
        killed = shared.resolve("killed.etcd");
        try (TenonServer server = TenonServer.start(killed); EtcdClient client = new EtcdClient(server)) {
            for (int key = 0; key < KEYS; key++) {
                client.putOk("key" + key % (KEYS / 2), EtcdClient.bytes("value " + key));
            }
            client.ok("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(EtcdClient.bytes("key7")).build());
            content = client.all().getKvsList();
            server.kill();
        }
    }

    @BeforeEach
    void copy() {
        damaged = folder.resolve("damaged.etcd");
        CommandResult.of("cp", "-a", killed.toString(), damaged.toString()).ok();
    }

    private void compareAfterStart(Path rescued) throws Exception {
        try (TenonServer server = TenonServer.start(rescued); EtcdClient client = new EtcdClient(server)) {
            assertEquals(content, client.all().getKvsList());
            client.putOk("new", EtcdClient.bytes("value"));
        }
    }

    @Test
    void damagedStoreIsMadeAgainFromTheLog() throws Exception {
        try (Stream<Path> files = Files.walk(damaged.resolve("member/tenon/1-mvstore"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.write(file, new byte[Math.toIntExact(Files.size(file))]);
            }
        }
        Path rescued = folder.resolve("a.etcd");
        assertTrue(TenonUtil.ok("rescue", damaged, "--to", rescued).contains("written  " + rescued + ", complete"));
        compareAfterStart(rescued);
    }

    @Test
    void lostLogIsNamedAndTheStoreIsUsed() throws Exception {
        TenonServer.start(damaged).stop();
        removeLog();
        Path rescued = folder.resolve("b.etcd");
        CommandResult result = TenonUtil.run("rescue", damaged, "--to", rescued);
        assertEquals(2, result.exitCode(), result.output());
        assertTrue(result.output().contains("missing  log: entries after "), result.output());
        compareAfterStart(rescued);
    }

    private void removeLog() throws IOException {
        FileTree.remove(damaged.resolve("member/wal"));
    }
}
