package io.tenon.blackbox.v2;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.EtcdServer;
import io.tenon.blackbox.Etcdctl;
import io.tenon.blackbox.TenonServer;
import io.tenon.blackbox.TenonUtil;
import io.tenon.blackbox.V2Client.Answer;
import io.tenon.blackbox.V2Client.Call;
import io.tenon.blackbox.V2Client;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keys of the v2 API are moved from etcd to Tenon, and from v2 to v3. */
class V2StateIT {
    private static final String ALL = "/v2/keys/?recursive=true&sorted=true";

    @TempDir
    private Path directory;

    private static void fill(String endpoint) throws InterruptedException {
        try (V2Client client = new V2Client(endpoint)) {
            for (int i = 0; i < 30; i++) {
                assertEquals(201, client.send(Call.of("PUT", "/v2/keys/dir" + i % 3 + "/key" + i, "value=" + i)).status());
            }
            assertEquals(201, client.send(Call.of("PUT", "/v2/keys/leased", "value=gone+later&ttl=5000")).status());
            assertEquals(201, client.send(Call.of("PUT", "/v2/keys/dir1/%C3%BC%20b", "value=%E2%82%AC")).status());
        }
    }

    private static Answer all(String endpoint) throws InterruptedException {
        try (V2Client client = new V2Client(endpoint)) {
            return client.send(Call.get(ALL)).comparable(true);
        }
    }

    @Test
    void keysWrittenByEtcdAreServedAndCopiedToV3() throws Exception {
        Path data = directory.resolve("data");
        Answer before;
        // Some of them are in a snapshot, the others in the log after it.
        try (EtcdServer go = EtcdServer.start(data, "--enable-v2", "--snapshot-count", "20")) {
            fill(go.endpoint());
            before = all(go.endpoint());
            go.stop();
        }
        assertTrue(before.body().contains("dir2"), before.body());
        try (TenonServer tenon = TenonServer.start(data, "--enable-v2")) {
            assertEquals(before.body(), all(tenon.endpoint()).body());
            keysAreCopiedToV3(tenon);
        }
    }

    private static void keysAreCopiedToV3(TenonServer tenon) {
        Etcdctl v3 = new Etcdctl(tenon);
        assertTrue(TenonUtil.ok("migrate-v2", "--endpoints", tenon.endpoint(), "--prefix", "/dir1", "--dry-run").endsWith("11 keys would be copied"));
        assertEquals("", v3.run("get", "/", "--prefix").ok());
        v3.run("put", "/dir1/key1", "newer").ok();
        assertEquals("10 keys copied, 1 existed already", TenonUtil.ok("migrate-v2", "--endpoints", tenon.endpoint(), "--prefix", "/dir1"));
        assertEquals("32 keys copied", TenonUtil.ok("migrate-v2", "--endpoints", tenon.endpoint(), "--to", "/old"));
        assertEquals("/dir1/key1\nnewer", v3.run("get", "/dir1/key1").ok());
        assertEquals("/old/dir1/ü b\n€", v3.run("get", "/old/dir1/ü b").ok());
        assertEquals("2", v3.run("lease", "list").ok().lines().count() + "");
    }
}
