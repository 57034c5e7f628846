package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenon.harness.RawCalls;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.LeaseRevokeRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.PutResponse;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One entry deletes so many keys that their tombstones, their events and one commit of them would not fit into the heap. */
class ManyKeysDeleteIT {
    private static final int PUTS_PER_TXN = 2_000;
    private static final long LEASE = 7;
    private static final String PREFIX = "/registry/events/production-namespace/checkout-service-7d9f8b6c5d-x2x9q.17a3b5c7d9e1f3a5-";
    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(5);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    /** Keys of a lease take more memory, so they are fewer. */
    @ParameterizedTest
    @CsvSource({"mvstore, range, 120", "bolt, txn, 120", "rocksdb, lease, 80"})
    void memberSurvivesTheDeletionOfAllKeys(String engine, String deletion, int txns) throws Exception {
        try (TenonServer server = TenonServer.startWith(Map.of("TENON_HEAP", "128m"), folder.resolve("data"), "--tenon-storage-engine=" + engine,
                "--max-txn-ops=" + PUTS_PER_TXN); RawCalls calls = new RawCalls(server.endpoint(), CALL_TIMEOUT)) {
            ok(server, calls, "Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(3_600));
            TxnRequest.Builder deletions = TxnRequest.newBuilder();
            for (int txn = 0; txn < txns; txn++) {
                ok(server, calls, "KV/Txn", puts(txn, deletion.equals("lease") ? LEASE : 0));
                deletions.addSuccess(RequestOp.newBuilder().setRequestDeleteRange(range(txn, txn + 1)));
            }
            switch (deletion) {
                case "range" -> ok(server, calls, "KV/DeleteRange", range(0, txns));
                case "txn" -> ok(server, calls, "KV/Txn", deletions);
                default -> ok(server, calls, "Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(LEASE));
            }
            byte[] put = ok(server, calls, "KV/Put", PutRequest.newBuilder().setKey(EtcdClient.bytes("after")));
            assertEquals(txns + 3, PutResponse.parseFrom(put).getHeader().getRevision());
            byte[] left = ok(server, calls, "KV/Range", RangeRequest.newBuilder().setKey(key(0)).setRangeEnd(key(txns * PUTS_PER_TXN)).setCountOnly(true));
            assertEquals(0, RangeResponse.parseFrom(left).getCount());
            assertFalse(server.log().contains("OutOfMemoryError"), server::log);
        }
    }

    private static ByteString key(int number) {
        return EtcdClient.bytes(PREFIX + (1_000_000_000 + number));
    }

    private static TxnRequest.Builder puts(int txn, long lease) {
        TxnRequest.Builder puts = TxnRequest.newBuilder();
        for (int put = 0; put < PUTS_PER_TXN; put++) {
            puts.addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(key(txn * PUTS_PER_TXN + put)).setLease(lease)));
        }
        return puts;
    }

    private static DeleteRangeRequest.Builder range(int fromTxn, int toTxn) {
        return DeleteRangeRequest.newBuilder().setKey(key(fromTxn * PUTS_PER_TXN)).setRangeEnd(key(toTxn * PUTS_PER_TXN));
    }

    private static byte[] ok(TenonServer server, RawCalls calls, String method, Message.Builder request) throws Exception {
        RawCalls.Reply reply = calls.call(method, request.build(), "");
        assertTrue(reply.isOk(), () -> reply.status() + "\n" + server.log());
        return reply.first();
    }
}
