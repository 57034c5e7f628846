package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.wire.etcdserverpb.StatusRequest;
import io.tenon.wire.etcdserverpb.StatusResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many large values that compress well: what the quota counts, and what a start reads. */
class LargeStoreIT {
    private static final ByteString VALUE = EtcdClient.bytes("pod ".repeat(250_000));
    private static final long QUOTA_BYTES = 150_000_000;
    private static final int MAX_PUTS = 300;

    @Test
    void quotaCountsUncompressedAndStartChecksLater(@TempDir Path data) throws Exception {
        try (TenonServer server = TenonServer.start(data, "--quota-backend-bytes", Long.toString(QUOTA_BYTES))) {
            int puts = 0;
            try (EtcdClient client = new EtcdClient(server)) {
                while (puts < MAX_PUTS && client.put("key" + puts, VALUE).status().isOk()) {
                    puts++;
                }
                assertTrue(puts < MAX_PUTS && puts >= QUOTA_BYTES / VALUE.size() - 2, puts + " puts were accepted");
                StatusResponse status = StatusResponse.parseFrom(client.ok("Maintenance/Status", StatusRequest.getDefaultInstance()));
                assertTrue(status.getDbSizeInUse() >= QUOTA_BYTES - 2L * VALUE.size(), status.toString());
            }
            assertTrue(Files.size(data.resolve("member/tenon/1-mvstore/data.mv")) < QUOTA_BYTES / 10);
            assertFalse(server.log().contains("LZ4"), "the native library is not in the installation");
            // There are far fewer entries than --snapshot-count.
            server.awaitPrinted("saved snapshot");

            server.kill();
            server.start();
            server.awaitPrinted("checked the stored values");
            try (EtcdClient client = new EtcdClient(server)) {
                assertEquals(VALUE, client.get("key" + (puts - 1)).getKvs(0).getValue());
            }
        }
    }
}
