package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.MessageLite;
import io.tenon.harness.RawCalls;
import io.tenon.servers.Await;
import io.tenon.servers.FreePorts;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.LeaseRevokeRequest;
import io.tenon.wire.etcdserverpb.MemberAddRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.v3lockpb.UnlockRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A member without a quorum keeps writes for the next leader, and forgets those whose clients have given up, at every edge. In each case an earlier write
 * still waits at the end, which shows that the request timeout is not the cause.
 */
class CancelledWritesIT {
    private static final PutRequest PUT = EtcdClient.putOf("key", EtcdClient.bytes("value"));
    private static final Duration DEADLINE = Duration.ofSeconds(1);

    @TempDir
    private static Path directory;
    private static TenonServer server;

    @BeforeAll
    static void loseQuorum() {
        server = TenonServer.start(directory.resolve("data"), "--enable-v2", "--election-timeout=3000");
        try (EtcdClient client = new EtcdClient(server)) {
            client.ok("Cluster/MemberAdd", MemberAddRequest.newBuilder().addPeerURLs("http://127.0.0.1:" + FreePorts.next()).build());
        }
        Await.until("the member has no leader", () -> metric("etcd_server_has_leader") == 0);
    }

    @AfterAll
    static void stop() {
        server.kill();
    }

    private static long metric(String name) {
        try {
            return (long) MetricsScrape.of("http://" + server.endpoint()).value(name);
        } catch (Exception failure) {
            throw new AssertionError("the metrics cannot be read", failure);
        }
    }

    private static long pending() {
        return metric("etcd_server_proposals_pending");
    }

    /**
     * A client's write.
     *
     * @param ended  true if its deadline has passed
     * @param giveUp ends it from the client's side
     */
    private record Write(BooleanSupplier ended, AutoCloseable giveUp) {
    }

    private static void assertForgotten(Callable<Write> begin) throws Exception {
        Await.until("no write waits", () -> pending() == 0);
        try (RawCalls calls = new RawCalls(server.endpoint())) {
            RawCalls.Pending earlier = calls.begin("KV/Put", PUT.toByteArray());
            Await.until("the earlier write waits", () -> pending() == 1);
            Write write = begin.call();
            Await.until("both writes wait", () -> pending() == 2 || write.ended.getAsBoolean());
            write.giveUp.close();
            Await.until("a write has ended", () -> pending() < 2);
            assertEquals(1, pending());
            assertFalse(earlier.status().isDone());
        }
    }

    static Stream<Arguments> writes() {
        return Stream.of(Arguments.of("KV/Put", PUT.toBuilder().setPrevKv(true).build()),
                Arguments.of("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(PUT.getKey()).build()),
                Arguments.of("KV/Txn", TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(PUT)).build()),
                Arguments.of("KV/Compact", CompactionRequest.newBuilder().setRevision(1).setPhysical(true).build()),
                Arguments.of("Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(1).build()),
                Arguments.of("v3lockpb.Lock/Unlock", UnlockRequest.newBuilder().setKey(PUT.getKey()).build()));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("writes")
    void cancelledCallIsForgotten(String method, MessageLite request) throws Exception {
        try (RawCalls calls = new RawCalls(server.endpoint())) {
            assertForgotten(() -> {
                RawCalls.Stream call = calls.stream(method);
                call.send(request.toByteArray());
                call.halfClose();
                return new Write(() -> false, call::cancel);
            });
        }
    }

    @Test
    void callOfAClosedConnectionIsForgotten() throws Exception {
        assertForgotten(() -> {
            RawCalls calls = new RawCalls(server.endpoint());
            calls.begin("KV/Put", PUT.toByteArray());
            return new Write(() -> false, calls);
        });
    }

    @Test
    void callPastItsDeadlineIsForgotten() throws Exception {
        try (RawCalls calls = new RawCalls(server.endpoint(), DEADLINE)) {
            assertForgotten(() -> {
                CompletableFuture<RawCalls.Reply> call = CompletableFuture.supplyAsync(() -> calls.call("KV/Put", PUT, ""));
                return new Write(call::isDone, call::join);
            });
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            POST /v3/kv/put         | {"key":"YQ=="}
            PUT /v2/keys/a          | value=1
            DELETE /v2/auth/roles/a | ''
            """)
    void requestOfAClosedHttpConnectionIsForgotten(String line, String body) throws Exception {
        assertForgotten(() -> new Write(() -> false, send(line, "", body)));
    }

    @Test
    void gatewayRequestPastItsTimeoutIsForgotten() throws Exception {
        String timeout = "Grpc-Timeout: " + DEADLINE.toMillis() + "m\r\n";
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            assertForgotten(() -> {
                send(socket, "POST /v3/kv/put", timeout, "{\"key\":\"YQ==\"}");
                socket.getInputStream().read();
                return new Write(() -> true, () -> { });
            });
        }
    }

    private static Socket send(String line, String headers, String body) throws IOException {
        return send(new Socket(InetAddress.getLoopbackAddress(), server.port()), line, headers, body);
    }

    private static Socket send(Socket socket, String line, String headers, String body) throws IOException {
        String request = line + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/x-www-form-urlencoded\r\n" + headers
                + "Content-Length: " + body.length() + "\r\n\r\n" + body;
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }
}
