package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A member starts on a store whose keys do not fit into its heap (ADR 100). */
class SmallHeapStartIT {
    private static final int TXNS = 160;
    private static final int TXN_PUTS = 100;
    /** Rows just below 4 KiB are read ahead whole, and fill the buffers of the start soonest. */
    private static final int KEY_BYTES = 4_000;
    private static final Pattern ADVICE = Pattern.compile("start the member with TENON_HEAP=(\\d+m)");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    void startNamesAHeapThatSuffices() throws Exception {
        Path data = folder.resolve("data");
        try (TenonServer server = TenonServer.startWith(Map.of("TENON_HEAP", "512m"), data); EtcdClient client = new EtcdClient(server)) {
            for (int txn = 0; txn < TXNS; txn++) {
                client.ok("KV/Txn", puts(txn));
            }
            server.stop();
        }
        String advised = "";
        for (String heap : List.of("64m", "68m", "80m")) {
            try (TenonServer server = TenonServer.launchWith(Map.of("TENON_HEAP", heap), data)) {
                assertEquals(1, server.awaitExit(), server::log);
                Matcher advice = ADVICE.matcher(server.log());
                assertTrue(advice.find(), server::log);
                advised = advice.group(1);
            }
        }
        try (TenonServer server = TenonServer.startWith(Map.of("TENON_HEAP", advised), data); EtcdClient client = new EtcdClient(server)) {
            client.ok("KV/Txn", puts(TXNS));
        }
    }

    private static TxnRequest puts(int txn) {
        TxnRequest.Builder puts = TxnRequest.newBuilder();
        for (int number = txn * TXN_PUTS; number < (txn + 1) * TXN_PUTS; number++) {
            String key = "%08x".formatted(Integer.reverse(number)) + "k".repeat(KEY_BYTES - Long.BYTES);
            puts.addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(EtcdClient.bytes(key))));
        }
        return puts.build();
    }
}
