package io.tenon.listener;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.request.RequestMemory;
import io.tenon.api.status.BundleFaults;
import io.tenon.grpc.call.ClientToken;
import io.tenon.listener.added.AddedService;
import io.tenon.listener.added.ApiLimits;
import io.tenon.servers.Await;
import io.tenon.spi.http.ClientKeys;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class AddedServiceTest extends ClientPortsFixture {
    private static final int MEMORY_BYTES = 1 << 20;
    private static final MethodDescriptor<byte[], byte[]> LIST = BytesServiceClient.ECHO.toBuilder().setFullMethodName("test.Bytes/List")
            .setType(MethodDescriptor.MethodType.SERVER_STREAMING).build();

    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private Duration timeout = TestSettings.NEVER;

    /** One call may be open. The node's range answers with the token of its caller. */
    private void serve(ServerServiceDefinition.Builder added) {
        MethodDescriptor<RangeRequest, RangeResponse> range = MethodDescriptor
                .newBuilder(ProtoUtils.marshaller(RangeRequest.getDefaultInstance()), ProtoUtils.marshaller(RangeResponse.getDefaultInstance()))
                .setType(MethodDescriptor.MethodType.UNARY).setFullMethodName("etcdserverpb.KV/Range").build();
        ports.addService(() -> ServerServiceDefinition.builder("etcdserverpb.KV").addMethod(range, (call, headers) ->
                ServerCalls.<RangeRequest, RangeResponse>asyncUnaryCall((_, answer) -> {
                    RangeResponse.Builder found = RangeResponse.newBuilder();
                    found.addKvsBuilder().setValue(ByteString.copyFromUtf8(ClientToken.of(headers)));
                    answer.onNext(found.build());
                    answer.onCompleted();
                }).startCall(call, headers)).build());
        ports.removeService(service);
        var limits = new ApiLimits(() -> MEMORY_BYTES, 1, new RequestMemory(MEMORY_BYTES, TestSettings.NEVER, () -> 0), new LongAdder(), timeout);
        ports.addService(() -> new AddedService(this, ports.calls(), limits).wrap(added.build()));
    }

    private void serveUnary(ServerCalls.UnaryMethod<byte[], byte[]> method) {
        serve(ServerServiceDefinition.builder("test.Bytes").addMethod(BytesServiceClient.ECHO, ServerCalls.asyncUnaryCall(method)));
    }

    private void serveBlocking() {
        serveUnary((request, answer) -> {
            arrived.complete(null);
            released.join();
            answer.onNext(request);
            answer.onCompleted();
        });
    }

    private String refusal(byte[] request) {
        return assertThrows(StatusRuntimeException.class, () -> BytesServiceClient.echo(channel, request)).getMessage();
    }

    @Test
    void keysActAsTheCaller() {
        serveUnary((_, answer) -> {
            answer.onNext(ClientKeys.ofGrpcCall().range(RangeRequest.getDefaultInstance()).getKvs(0).getValue().toByteArray());
            answer.onCompleted();
        });
        var headers = new Metadata();
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), "of-bob");
        byte[] answer = BytesServiceClient.echo(ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers)), new byte[1]);
        assertEquals("of-bob", new String(answer, UTF_8));
    }

    @Test
    void refusalKeepsItsStatus() {
        serveUnary((_, _) -> {
            throw Refusals.REQUEST_IS_TOO_LARGE.asException();
        });
        assertEquals("INVALID_ARGUMENT: etcdserver: request is too large", refusal(new byte[1]));
    }

    @Test
    void keysEndWithTheirCall() throws Exception {
        var kept = new CompletableFuture<ClientKeys>();
        serveUnary((_, answer) -> {
            ((ServerCallStreamObserver<byte[]>) answer).setOnCloseHandler(() -> kept.complete(ClientKeys.ofGrpcCall()));
            answer.onNext(new byte[0]);
            answer.onCompleted();
        });
        BytesServiceClient.echo(channel, new byte[1]);
        ClientKeys keys = kept.get();
        assertEquals(Refusals.REQUEST_CANCELED, assertThrows(RefusedException.class, () -> keys.range(RangeRequest.getDefaultInstance())).refusal());
    }

    @Test
    void blockedCallLeavesLoopFreeAndCountsAgainstLimit() throws Exception {
        serveBlocking();
        var blocked = ClientCalls.futureUnaryCall(channel.newCall(BytesServiceClient.ECHO, CallOptions.DEFAULT), new byte[3]);
        arrived.get();
        assertEquals("RESOURCE_EXHAUSTED: etcdserver: too many requests", refusal(new byte[1]));
        released.complete(null);
        assertEquals(3, blocked.get().length);
    }

    @Test
    void longPollDoesNotCountAgainstLimit() {
        var waiting = new ConcurrentLinkedQueue<StreamObserver<byte[]>>();
        serveUnary((_, answer) -> waiting.add(answer));
        Await.until("three open calls", () -> {
            var _ = ClientCalls.futureUnaryCall(channel.newCall(BytesServiceClient.ECHO, CallOptions.DEFAULT), new byte[1]);
            return waiting.size() >= 3;
        });
    }

    @Test
    void requestWithoutMemoryIsRefused() {
        released.complete(null);
        serveBlocking();
        assertEquals("RESOURCE_EXHAUSTED: etcdserver: too many requests", refusal(new byte[MEMORY_BYTES / 2 + 1]));
    }

    @Test
    void blockedServiceIsReported() throws Exception {
        var fault = new CompletableFuture<String>();
        Runnable unsubscribe = BundleFaults.subscribe((kind, _, failure) -> {
            fault.complete(kind + " " + failure.getMessage());
            return Optional.empty();
        });
        try {
            timeout = Duration.ofSeconds(1);
            serveBlocking();
            var _ = ClientCalls.futureUnaryCall(channel.newCall(BytesServiceClient.ECHO, CallOptions.DEFAULT), new byte[1]);
            assertTrue(fault.get().startsWith("NO_ANSWER the gRPC service has not answered within 1 s"), fault.get());
        } finally {
            unsubscribe.run();
            released.complete(null);
        }
    }

    @Test
    void streamThatFollowsFlowControlIsComplete() {
        int messages = 5000;
        serve(ServerServiceDefinition.builder("test.Bytes").addMethod(LIST, ServerCalls.asyncServerStreamingCall((_, answers) -> {
            var stream = (ServerCallStreamObserver<byte[]>) answers;
            var left = new AtomicInteger(messages);
            stream.setOnReadyHandler(() -> {
                while (left.get() > 0 && stream.isReady()) {
                    stream.onNext(new byte[100]);
                    if (left.decrementAndGet() == 0) {
                        stream.onCompleted();
                    }
                }
            });
        })));
        var received = new AtomicInteger();
        ClientCalls.blockingServerStreamingCall(channel, LIST, CallOptions.DEFAULT, new byte[1]).forEachRemaining(_ -> received.incrementAndGet());
        assertEquals(messages, received.get());
    }
}
