package io.tenon.listener;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.tenon.api.request.RequestMemory;
import io.tenon.grpc.port.KeptPorts;
import io.tenon.listener.http.HttpHandlers;
import io.tenon.listener.port.ClientPortException;
import io.tenon.testkit.RecordedMetrics;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client opens more requests than the memory of a node with a heap of 256 MiB can hold. */
@Timeout(120)
class ThrottledRequestsTest {
    private static final PortSettings SETTINGS = TestSettings.at(TestSettings.ANY_PORT, 1);
    private static final int LIMIT_BYTES = 32 << 20;
    private static final byte[] LARGE = random(100_000);
    /** This many large requests are the share of a connection that is alone. */
    private static final int SHARE = LIMIT_BYTES / 4 / LARGE.length;

    private final RequestMemory memory = new RequestMemory(LIMIT_BYTES, RequestMemory.STALL_TIME, () -> 0);
    private final AtomicLong nowNanos = new AtomicLong();
    /** Echo answers once this is complete. */
    private final CompletableFuture<Void> gate = new CompletableFuture<>();
    private final AtomicInteger arrived = new AtomicInteger();
    private volatile Supplier<CompletableFuture<Void>> answerTime = () -> gate;
    private KeptPorts sockets;
    private ClientPorts ports;
    private ManagedChannel heavy;
    private ManagedChannel quiet;

    private static byte[] random(int sizeBytes) {
        byte[] bytes = new byte[sizeBytes];
        new Random(sizeBytes).nextBytes(bytes);
        return bytes;
    }

    @BeforeEach
    void open() throws ClientPortException {
        open(TestSettings.timing(nowNanos::get));
    }

    private void open(ClientPorts.Timing timing) throws ClientPortException {
        sockets = new KeptPorts();
        ports = new ClientPorts(SETTINGS, TestSettings.parts(new HttpHandlers(SETTINGS.http(), memory), sockets, timing), memory);
        ports.addService(BytesServiceClient.service(() -> {
            arrived.incrementAndGet();
            return answerTime.get();
        }));
        ports.open();
        heavy = NettyChannelBuilder.forAddress(ports.addresses().getFirst()).usePlaintext().build();
        quiet = NettyChannelBuilder.forAddress(ports.addresses().getFirst()).usePlaintext().build();
    }

    @AfterEach
    @Timeout(60)
    void everythingIsGivenBack() throws InterruptedException {
        heavy.shutdownNow();
        quiet.shutdownNow();
        await(() -> memory.takenBytes() == 0 && metric("tenon_requests_throttled_bytes") == 0);
        ports.close();
        sockets.close();
    }

    private double metric(String name) {
        return RecordedMetrics.of(ports::report).get(name);
    }

    private void await(BooleanSupplier condition) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - deadlineNanos < 0, () -> arrived + " arrived, " + metric("tenon_requests_throttled_total") + " were delayed, "
                    + metric("tenon_requests_throttled_bytes") + " bytes wait, " + memory.takenBytes() + " are taken");
            TimeUnit.MILLISECONDS.sleep(1);
        }
    }

    private static Future<byte[]> echo(ManagedChannel channel, byte[] request) {
        return ClientCalls.futureUnaryCall(channel.newCall(BytesServiceClient.ECHO, CallOptions.DEFAULT), request);
    }

    /** Returns when the server has seen all calls, and the first share of them has reached the service. */
    private List<Future<byte[]>> flood(int calls) throws InterruptedException {
        List<Future<byte[]>> open = IntStream.range(0, calls).mapToObj(_ -> echo(heavy, LARGE)).toList();
        await(() -> open.stream().anyMatch(Future::isDone) || (metric("tenon_requests_throttled_total") >= calls - SHARE && arrived.get() >= SHARE));
        return open;
    }

    private void assertAllAnswered(List<Future<byte[]>> calls) throws Exception {
        gate.complete(null);
        for (Future<byte[]> call : calls) {
            assertArrayEquals(LARGE, call.get());
        }
    }

    @Test
    void heavyClientIsSlowedAndNoClientIsRefused() throws Exception {
        List<Future<byte[]>> open = flood(500);
        assertTrue(metric("tenon_requests_throttled_bytes") < 4 << 20, "flow control leaves the requests with the client");
        byte[] largest = random(1 << 20);
        Future<byte[]> other = echo(quiet, largest);
        assertAllAnswered(open);
        assertArrayEquals(largest, other.get());
    }

    /** The stream has used up more than the narrow window before, and less than what makes the server renew it. */
    @Test
    void streamOfThrottledConnectionGoesOn() throws Exception {
        BlockingQueue<Integer> answers = new LinkedBlockingQueue<>();
        ClientCall<byte[], byte[]> stream = heavy.newCall(BytesServiceClient.STREAM, CallOptions.DEFAULT);
        stream.start(new ClientCall.Listener<>() {
            @Override
            public void onMessage(byte[] message) {
                answers.add(message.length);
            }
        }, new Metadata());
        stream.request(2);
        stream.sendMessage(LARGE);
        assertEquals(LARGE.length, answers.take());
        List<Future<byte[]>> open = flood(SHARE + 100);
        stream.sendMessage(new byte[1 << 20]);
        assertEquals(1 << 20, answers.take());
        assertTrue(metric("tenon_requests_throttled_bytes") > 0, "the stream had to wait until the throttling ended");
        assertAllAnswered(open);
    }

    @Test
    void smallerRequestsOfTheSameConnectionDoNotWait() throws Exception {
        List<Future<byte[]>> open = flood(SHARE + 5);
        List<Future<byte[]>> smaller = List.of(echo(heavy, new byte[3000]), echo(heavy, new byte[10_000]));
        await(() -> arrived.get() >= SHARE + smaller.size());
        assertAllAnswered(open);
        assertEquals(13_000, smaller.getFirst().get().length + smaller.getLast().get().length);
        assertEquals(5, metric("tenon_requests_throttled_total"));
    }

    @Test
    void callsThatNeverEndDoNotBlockTheirConnection() throws Exception {
        everythingIsGivenBack();
        open(ClientPorts.Timing.SYSTEM);
        List<Future<byte[]>> open = IntStream.range(0, SHARE + 5).mapToObj(_ -> echo(heavy, LARGE)).toList();
        await(() -> arrived.get() == open.size());
        assertTrue(metric("tenon_requests_throttled_total") > 0);
        assertAllAnswered(open);
    }

    /** The five shares take longer than the second that a drain gives to incomplete requests. */
    @Test
    void drainWaitsForThrottledRequests() throws Exception {
        answerTime = () -> {
            nowNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(600) / SHARE);
            return gate.thenRunAsync(() -> { }, CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS));
        };
        List<CompletableFuture<Status.Code>> ends = IntStream.range(0, 5 * SHARE).mapToObj(_ -> echoWithoutHalfClose()).toList();
        await(() -> metric("tenon_requests_throttled_total") >= 4 * SHARE);
        gate.complete(null);
        ports.drain(() -> true);
        assertEquals(List.of(Status.Code.OK), ends.stream().map(CompletableFuture::join).distinct().toList());
    }

    /** For a drain, this request is incomplete until it is answered. */
    private CompletableFuture<Status.Code> echoWithoutHalfClose() {
        var end = new CompletableFuture<Status.Code>();
        ClientCall<byte[], byte[]> call = heavy.newCall(BytesServiceClient.ECHO.toBuilder().setType(MethodType.BIDI_STREAMING).build(), CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
                end.complete(status.getCode());
            }
        }, new Metadata());
        call.request(1);
        call.sendMessage(LARGE);
        return end;
    }

    @Test
    void cancelledCallsLeaveNothingBehind() throws Exception {
        flood(SHARE + 50).forEach(call -> call.cancel(true));
        await(() -> memory.takenBytes() == 0 && metric("tenon_requests_throttled_bytes") == 0);
        assertAllAnswered(List.of(echo(heavy, LARGE)));
    }
}
