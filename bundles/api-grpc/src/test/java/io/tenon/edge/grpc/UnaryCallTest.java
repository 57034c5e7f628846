package io.tenon.edge.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.memory.HeapBudget;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.CompactionResponse;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.MemberListRequest;
import io.tenon.wire.etcdserverpb.MemberListResponse;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.PutResponse;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.etcdserverpb.StatusRequest;
import io.tenon.wire.etcdserverpb.StatusResponse;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import io.tenon.wire.health.HealthCheckRequest;
import io.tenon.wire.health.HealthCheckResponse;
import io.tenon.wire.health.HealthListRequest;
import io.tenon.wire.health.HealthListResponse;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class UnaryCallTest {
    private static final String PUT = "etcdserverpb.KV/Put";
    private static final String RANGE = "etcdserverpb.KV/Range";

    private GrpcFixture grpcFixture;

    @BeforeEach
    void open() throws Exception {
        grpcFixture = new GrpcFixture(0);
    }

    @AfterEach
    void close() throws Exception {
        grpcFixture.close();
    }

    private static PutRequest put(String key, int valueBytes) {
        return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(ByteString.copyFrom(new byte[valueBytes])).build();
    }

    private PutResponse put(PutRequest request) {
        return grpcFixture.call(PUT, request, PutResponse.getDefaultInstance());
    }

    private RangeResponse range(RangeRequest.Builder request) {
        return grpcFixture.call(RANGE, request.build(), RangeResponse.getDefaultInstance());
    }

    private static RangeRequest.Builder from(String key) {
        return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
    }

    private Status refused(Runnable call) {
        return assertThrows(StatusRuntimeException.class, call::run).getStatus();
    }

    private void assertStatus(Status.Code code, String text, Status status) {
        assertEquals(code + ": " + text, status.getCode() + ": " + status.getDescription());
    }

    @Test
    void putValueIsRead() {
        assertEquals(2, put(put("a", 3)).getHeader().getRevision());
        var found = range(from("a"));
        assertEquals(1, found.getCount());
        assertEquals("a", found.getKvs(0).getKey().toStringUtf8());
        assertEquals(3, found.getKvs(0).getValue().size());
        assertEquals(11, found.getHeader().getClusterId());
    }

    @Test
    void largeValuesPassInBothDirections() {
        for (int bytes : List.of(0, 100, 4096, 20_000, 1_500_000)) {
            put(put("large" + bytes, bytes));
            assertEquals(bytes, range(from("large" + bytes)).getKvs(0).getValue().size());
        }
        var all = range(from("large").setRangeEnd(ByteString.copyFromUtf8("largf")));
        assertEquals(5, all.getKvsCount());
        assertEquals(1_500_000, all.getKvs(2).getValue().size());
    }

    @Test
    void concurrentCallsAreAllAnswered() throws Exception {
        var method = GrpcFixture.method(MethodType.UNARY, PUT, PutRequest.getDefaultInstance(), PutResponse.getDefaultInstance());
        List<Future<PutResponse>> answers = new ArrayList<>();
        for (int i = 0; i < 2000; i++) {
            answers.add(ClientCalls.futureUnaryCall(grpcFixture.channel.newCall(method, CallOptions.DEFAULT), put("k" + i, 10)));
        }
        for (Future<PutResponse> answer : answers) {
            answer.get(30, TimeUnit.SECONDS);
        }
        assertEquals(2000, range(from("k").setRangeEnd(ByteString.copyFromUtf8("l"))).getCount());
    }

    @Test
    void readsBeyondTheMemoryOfTheEventLoopAreRepeated() throws Exception {
        int valueBytes = 1_500_000;
        long calls = HeapBudget.ANSWERS.bytes() / 2 / valueBytes + 2;
        put(put("a", valueBytes));
        // All answers arrive while the event loop is in the last call.
        CompletableFuture<Void> allAsked = new CompletableFuture<>();
        grpcFixture.applyLoop.execute(allAsked::join);
        AtomicLong reads = new AtomicLong();
        grpcFixture.keyValues.onRange = () -> {
            if (reads.incrementAndGet() == calls) {
                allAsked.complete(null);
                CompletableFuture.runAsync(() -> { }, grpcFixture.applyLoop).join();
            }
        };
        var method = GrpcFixture.method(MethodType.UNARY, RANGE, RangeRequest.getDefaultInstance(), RangeResponse.getDefaultInstance());
        List<Future<RangeResponse>> answers = new ArrayList<>();
        for (int i = 0; i < calls; i++) {
            answers.add(ClientCalls.futureUnaryCall(grpcFixture.channel.newCall(method, CallOptions.DEFAULT), from("a").build()));
        }
        for (Future<RangeResponse> answer : answers) {
            assertEquals(valueBytes, answer.get(30, TimeUnit.SECONDS).getKvs(0).getValue().size());
        }
        assertTrue(reads.get() > calls, reads + " reads");
    }

    /** Two bytes on the wire are a hundred in the heap. */
    @Test
    void manyTinyFieldsCountAsObjectMemory() {
        Status.Code code = grpcFixture.calls.status(Refusals.TOO_MANY_REQUESTS).getCode();
        TxnRequest compares = TxnRequest.newBuilder().addAllCompare(Collections.nCopies(1_000_000, Compare.getDefaultInstance())).build();
        assertStatus(code, "etcdserver: too many requests", refused(() -> grpcFixture.call("etcdserverpb.KV/Txn", compares, TxnResponse.getDefaultInstance())));
        var unknown = UnknownFieldSet.Field.newBuilder();
        LongStream.range(0, 1_000_000).forEach(number -> unknown.addVarint(1));
        PutRequest put = put("a", 1).toBuilder().setUnknownFields(UnknownFieldSet.newBuilder().addField(15, unknown.build()).build()).build();
        assertStatus(code, "etcdserver: too many requests", refused(() -> put(put)));
        TxnRequest fewer = TxnRequest.newBuilder().addAllCompare(compares.getCompareList().subList(0, 10_000)).build();
        assertStatus(Status.Code.UNKNOWN, "a bug in the state machine",
                refused(() -> grpcFixture.call("etcdserverpb.KV/Txn", fewer, TxnResponse.getDefaultInstance())));
        assertEquals(0, grpcFixture.requests.takenBytes());
    }

    @Test
    void refusalsKeepTheirCodeAndText() {
        assertStatus(Status.Code.INVALID_ARGUMENT, "etcdserver: key is not provided", refused(() -> put(put("", 1))));
        assertStatus(Status.Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision is a future revision",
                refused(() -> range(from("a").setRevision(99))));
        assertStatus(Status.Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision has been compacted",
                refused(() -> grpcFixture.call("etcdserverpb.KV/Compact", CompactionRequest.getDefaultInstance(),
                        CompactionResponse.getDefaultInstance())));
    }

    @Test
    void exceptionInServiceKeepsTheConnection() {
        assertStatus(Status.Code.UNKNOWN, "a bug in the state machine", refused(() -> grpcFixture.call("etcdserverpb.KV/Txn",
                TxnRequest.getDefaultInstance(), TxnResponse.getDefaultInstance())));
        put(put("still", 1));
    }

    @Test
    void unknownMethodGetsEtcdErrorText() {
        assertStatus(Status.Code.UNIMPLEMENTED, "unknown method Nope for service etcdserverpb.KV",
                refused(() -> grpcFixture.call("etcdserverpb.KV/Nope", Empty.getDefaultInstance(), Empty.getDefaultInstance())));
        assertStatus(Status.Code.UNIMPLEMENTED, "unknown service etcdserverpb.Nope",
                refused(() -> grpcFixture.call("etcdserverpb.Nope/Range", Empty.getDefaultInstance(), Empty.getDefaultInstance())));
    }

    @Test
    void malformedRequestKeepsTheConnection() {
        Status status = refused(() -> raw(PUT, new byte[] {0x0a, 0x7f, 1}));
        assertEquals(Status.Code.INTERNAL, status.getCode());
        assertTrue(status.getDescription().startsWith("grpc: error unmarshalling request: "), status.getDescription());
        put(put("still", 1));
    }

    /** The lease of a put is a string here: alone, and two transactions deep. */
    @ParameterizedTest
    @CsvSource({"Put, 0a016b1a0178", "Txn, 120c220a120812060a016b1a0178"})
    void fieldOfAnotherWireTypeIsRefusedAtAnyDepth(String method, String hex) {
        assertStatus(Status.Code.INTERNAL, "grpc: error unmarshalling request: proto: wrong wireType = 2 for field lease",
                refused(() -> raw("etcdserverpb.KV/" + method, HexFormat.of().parseHex(hex))));
    }

    @Test
    void oversizedRequestGetsEtcdErrorText() {
        put(put("fits", 2097152 - 50));
        int bytes = put("large", 2097152).getSerializedSize();
        assertStatus(Status.Code.RESOURCE_EXHAUSTED, "grpc: received message larger than max (" + bytes + " vs. 2097152)",
                refused(() -> put(put("large", 2097152))));
        put(put("still", 1));
    }

    @Test
    void compressedRequestIsReadUpToTheLimit() {
        var method = GrpcFixture.method(MethodType.UNARY, PUT, PutRequest.getDefaultInstance(), PutResponse.getDefaultInstance());
        CallOptions compressed = CallOptions.DEFAULT.withCompression("gzip");
        for (int bytes : List.of(0, 3, 20_000, 1_500_000)) {
            ClientCalls.blockingUnaryCall(grpcFixture.channel, method, compressed, put("packed", bytes));
            assertEquals(bytes, range(from("packed")).getKvs(0).getValue().size());
        }
        Status status = refused(() -> ClientCalls.blockingUnaryCall(grpcFixture.channel, method, compressed, put("packed", 50_000_000)));
        assertEquals(Status.Code.INTERNAL, status.getCode(), status.toString());
        put(put("still", 1));
    }

    @Test
    void callRequiringLeaderIsRefusedWithoutOne() {
        grpcFixture.node.leaderKnown = false;
        var headers = new Metadata();
        headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        var method = GrpcFixture.method(MethodType.UNARY, PUT, PutRequest.getDefaultInstance(), PutResponse.getDefaultInstance());
        var asking = ClientInterceptors.intercept(grpcFixture.channel, MetadataUtils.newAttachHeadersInterceptor(headers));
        assertStatus(Status.Code.UNAVAILABLE, "etcdserver: no leader",
                refused(() -> ClientCalls.blockingUnaryCall(asking, method, CallOptions.DEFAULT, put("a", 1))));
        put(put("does not ask for one", 1));
    }

    @Test
    void callsAreRefusedBeforeClusterVersionIsKnown() {
        grpcFixture.node.version = Optional.empty();
        assertStatus(Status.Code.UNAVAILABLE, "etcdserver: not capable", refused(() -> put(put("a", 1))));
        grpcFixture.node.version = Optional.of("3.5.0");
        put(put("a", 1));
    }

    @Test
    void learnerServesOnlySerializableReadsAndStatus() {
        grpcFixture.node.learner = true;
        assertStatus(Status.Code.UNAVAILABLE, "etcdserver: rpc not supported for learner", refused(() -> put(put("a", 1))));
        assertStatus(Status.Code.UNAVAILABLE, "etcdserver: rpc not supported for learner", refused(() -> range(from("a"))));
        range(from("a").setSerializable(true));
        grpcFixture.call("etcdserverpb.Maintenance/Status", StatusRequest.getDefaultInstance(), StatusResponse.getDefaultInstance());
    }

    @Test
    void membersStatusAndHealthAreAnswered() {
        assertEquals("one", grpcFixture.call("etcdserverpb.Cluster/MemberList", MemberListRequest.getDefaultInstance(),
                MemberListResponse.getDefaultInstance()).getMembers(0).getName());
        assertEquals("3.5.30", grpcFixture.call("etcdserverpb.Maintenance/Status", StatusRequest.getDefaultInstance(),
                StatusResponse.getDefaultInstance()).getVersion());
        assertEquals(HealthCheckResponse.ServingStatus.SERVING, grpcFixture.call("grpc.health.v1.Health/Check",
                HealthCheckRequest.getDefaultInstance(), HealthCheckResponse.getDefaultInstance()).getStatus());
        assertEquals(Map.of("", HealthCheckResponse.newBuilder().setStatus(HealthCheckResponse.ServingStatus.SERVING).build()),
                grpcFixture.call("grpc.health.v1.Health/List",
                HealthListRequest.getDefaultInstance(), HealthListResponse.getDefaultInstance()).getStatusesMap());
        assertStatus(Status.Code.NOT_FOUND, "unknown service", refused(() -> grpcFixture.call("grpc.health.v1.Health/Check",
                HealthCheckRequest.newBuilder().setService("x").build(), HealthCheckResponse.getDefaultInstance())));
    }

    @Test
    void healthCheckReportsPause() {
        var method = GrpcFixture.method(MethodType.SERVER_STREAMING, "grpc.health.v1.Health/Watch", HealthCheckRequest.getDefaultInstance(),
                HealthCheckResponse.getDefaultInstance());
        var told = ClientCalls.blockingServerStreamingCall(grpcFixture.channel, method, CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS),
                HealthCheckRequest.getDefaultInstance());
        assertEquals(HealthCheckResponse.ServingStatus.SERVING, told.next().getStatus());
        var answered = new CompletableFuture<String>();
        var reply = grpcFixture.calls.serving().pauseUntil(new Reply<String>() {
            @Override
            public void accept(String answer) {
                answered.complete(answer);
            }

            @Override
            public void refuse(Refusal refusal) {
                answered.cancel(false);
            }
        });
        assertEquals(HealthCheckResponse.ServingStatus.NOT_SERVING, told.next().getStatus());
        assertEquals(HealthCheckResponse.ServingStatus.NOT_SERVING, grpcFixture.call("grpc.health.v1.Health/Check",
                HealthCheckRequest.getDefaultInstance(), HealthCheckResponse.getDefaultInstance()).getStatus());
        reply.accept("done");
        assertEquals("done", answered.join());
        assertEquals(HealthCheckResponse.ServingStatus.SERVING, told.next().getStatus());
    }

    @Test
    void callWaitsWhileServiceIsReplaced() throws Exception {
        var kv = grpcFixture.services.getFirst();
        put(put("a", 1));
        grpcFixture.ports.removeService(kv);
        var call = CompletableFuture.runAsync(() -> put(put("a", 1)), Thread::startVirtualThread);
        assertThrows(TimeoutException.class, () -> call.get(100, TimeUnit.MILLISECONDS));
        grpcFixture.ports.addService(kv);
        call.get(30, TimeUnit.SECONDS);
    }

    private byte[] raw(String path, byte[] request) {
        var method = MethodDescriptor.<byte[], byte[]>newBuilder().setType(MethodType.UNARY).setFullMethodName(path)
                .setRequestMarshaller(new RawBytes()).setResponseMarshaller(new RawBytes()).build();
        return ClientCalls.blockingUnaryCall(grpcFixture.channel, method, CallOptions.DEFAULT, request);
    }

    /** Messages as they are on the wire. */
    private static final class RawBytes implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
