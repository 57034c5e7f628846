package io.tenon.listener;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.handler.codec.http2.Http2StreamFrame;
import io.netty.util.ReferenceCountUtil;
import io.tenon.api.request.RequestMemory;
import io.tenon.grpc.port.KeptPorts;
import io.tenon.listener.LargeRequestsTest.PiecewiseClient.Call;
import io.tenon.listener.grpc.ServiceRegistry;
import io.tenon.listener.http.HttpHandlers;
import io.tenon.listener.port.ClientPortException;
import io.tenon.testkit.RecordedMetrics;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients that share a limit of 2 MiB for large requests. The tests set its clock. */
@Timeout(60)
class LargeRequestsTest {
    private static final PortSettings SETTINGS = TestSettings.at(TestSettings.ANY_PORT, 2);
    private static final int HALF = 1 << 20;
    private static final int FRAME = 16 << 10;
    private static final String ECHO = "/test.Bytes/Echo";
    private static final String TOO_MANY = "UNKNOWN: etcdserver: too many requests";
    private static final String TIMED_OUT = "14 etcdserver: request timed out";
    private static final String OK = "0 null";

    private final AtomicLong nowNanos = new AtomicLong();
    private final RequestMemory memory = new RequestMemory(SETTINGS.maxMessageBytes(), RequestMemory.STALL_TIME, nowNanos::get);
    private final EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final KeptPorts sockets = new KeptPorts();
    private final ServiceRegistry services = TestSettings.registry();
    private final ClientPorts ports = new ClientPorts(SETTINGS, new ClientPorts.Parts(services, new HttpHandlers(SETTINGS.http(), memory), sockets), memory);
    /** Echo answers once this is complete. */
    private volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);
    private final CompletableFuture<Void> arrived = new CompletableFuture<>();
    private final BindableService service = BytesServiceClient.service(() -> {
        CompletableFuture<Void> its = gate;
        arrived.complete(null);
        return its;
    });
    private PiecewiseClient slow;
    private ManagedChannel other;

    @BeforeEach
    void open() throws ClientPortException {
        ports.addService(service);
        ports.open();
        slow = connect();
        other = NettyChannelBuilder.forAddress(ports.addresses().getFirst()).usePlaintext().build();
    }

    private PiecewiseClient connect() {
        return new PiecewiseClient(group, ports.addresses().getFirst());
    }

    @AfterEach
    void everythingIsGivenBack() throws Exception {
        slow.close();
        other.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
        awaitWhole();
        ports.close();
        sockets.close();
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    private double refusals() {
        return RecordedMetrics.of(sink -> memory.report(sink, "tenon_")).get("tenon_large_requests_refused_total");
    }

    private void awaitWhole() throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (memory.takenBytes() > 0) {
            assertTrue(System.nanoTime() - deadlineNanos < 0, "memory is still taken");
            TimeUnit.MILLISECONDS.sleep(1);
        }
    }

    private void pass(Duration time) {
        nowNanos.addAndGet(time.toNanos());
    }

    private void assertServed() {
        assertEquals(HALF, BytesServiceClient.echo(other, new byte[HALF]).length);
    }

    private void assertRefused() {
        var status = assertThrows(StatusRuntimeException.class, () -> BytesServiceClient.echo(other, new byte[HALF])).getStatus();
        assertEquals(TOO_MANY, status.getCode() + ": " + status.getDescription());
    }

    private static String end(Call call) throws Exception {
        return call.ended().get(30, TimeUnit.SECONDS);
    }

    @Test
    void stalledRequestIsAbortedWhenMemoryIsNeeded() throws Exception {
        Call first = slow.begin(ECHO, HALF);
        Call second = slow.begin(ECHO, HALF);
        slow.settle();
        assertRefused();
        pass(RequestMemory.STALL_TIME);
        assertServed();
        assertEquals(TIMED_OUT, end(first));
        assertFalse(second.ended().isDone(), "there is memory for two");
        assertEquals(2, refusals());
    }

    @Test
    void requestBelowMinimumRateCountsAsStalled() throws Exception {
        Call trickle = slow.begin(ECHO, 2 * HALF);
        for (int part = 0; part < 2; part++) {
            trickle.send(FRAME / 4);
            slow.settle();
            assertRefused();
            pass(Duration.ofSeconds(5));
        }
        assertServed();
        assertEquals(TIMED_OUT, end(trickle));
    }

    @Test
    void slowSteadyRequestIsServed() throws Exception {
        int bytes = 3 * HALF / 2;
        Call steady = slow.begin(ECHO, bytes);
        for (int sent = FRAME; sent < bytes; sent += FRAME) {
            steady.send(FRAME);
            slow.settle();
            pass(Duration.ofSeconds(9));
            assertRefused();
        }
        steady.finish(FRAME);
        assertEquals(OK, end(steady));
    }

    @Test
    void completeRequestIsAnsweredAfterLosingItsMemory() throws Exception {
        gate = new CompletableFuture<>();
        Call waiting = slow.begin(ECHO, 2 * HALF);
        waiting.finish(2 * HALF);
        arrived.get(30, TimeUnit.SECONDS);
        CompletableFuture<Void> closed = gate;
        gate = CompletableFuture.completedFuture(null);
        assertRefused();
        pass(RequestMemory.STALL_TIME);
        assertServed();
        closed.complete(null);
        assertEquals(OK, end(waiting));
    }

    @Test
    void requestWaitingForServiceKeepsItsMemory() throws Exception {
        gate = new CompletableFuture<>();
        ports.removeService(service);
        Call waiting = slow.begin(ECHO, HALF - FRAME);
        waiting.finish(HALF - FRAME);
        slow.settle();
        ports.addService(service);
        arrived.get(30, TimeUnit.SECONDS);
        assertTrue(memory.takenBytes() > 0);
        gate.complete(null);
        assertEquals(OK, end(waiting));
    }

    @Test
    void earlyAnswerReleasesMemoryAndKeepsConnection() throws Exception {
        for (int call = 0; call < 2; call++) {
            assertEquals("12 unknown service test.Nobody", end(slow.begin("/test.Nobody/Nothing", HALF)));
        }
        assertRefused();
        pass(RequestMemory.STALL_TIME);
        assertServed();
        Call next = slow.begin(ECHO, 1);
        next.finish(1);
        assertEquals(OK, end(next));
    }

    @Test
    void nextMessageOfStreamReleasesMemory() throws Exception {
        BlockingQueue<Integer> answers = new LinkedBlockingQueue<>();
        ClientCall<byte[], byte[]> call = other.newCall(BytesServiceClient.STREAM, CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {
            @Override
            public void onMessage(byte[] message) {
                answers.add(message.length);
            }
        }, new Metadata());
        call.request(10);
        for (int bytes : List.of(HALF, 1, 2 * HALF, HALF)) {
            call.sendMessage(new byte[bytes]);
            assertEquals(bytes, answers.poll(30, TimeUnit.SECONDS));
            awaitWhole();
        }
        call.cancel("done", null);
    }

    /** Three of them fit into the megabyte for requests that are not complete: a field takes six times its bytes. */
    @Test
    void incompleteHttp1HeadsShareOneLimit() throws Exception {
        byte[] head = ("GET / HTTP/1.1\r\nHost: x\r\n" + "X-A: b\r\n".repeat(6000) + "X").getBytes(StandardCharsets.US_ASCII);
        List<Socket> open = new ArrayList<>();
        for (int count = 0; count < 4; count++) {
            long before = memory.parts().takenBytes();
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), ports.addresses().getFirst().getPort());
            open.add(socket);
            socket.setSoTimeout(30_000);
            socket.getOutputStream().write(head);
            while (count < 3 && memory.parts().takenBytes() < before + 5L * head.length) {
                TimeUnit.MILLISECONDS.sleep(1);
            }
        }
        assertTrue(isClosed(open.getLast()));
        assertServed();
        for (Socket socket : open) {
            socket.close();
        }
        while (memory.parts().takenBytes() > 0) {
            TimeUnit.MILLISECONDS.sleep(1);
        }
    }

    private static boolean isClosed(Socket socket) throws IOException {
        try {
            return socket.getInputStream().read() < 0;
        } catch (SocketException reset) {
            return true;
        }
    }

    /** The limit of 2 MiB is that of a thousand open calls, too. */
    @Test
    void oneClientCannotUseAllStreams() throws Exception {
        gate = new CompletableFuture<>();
        List<Call> open = new ArrayList<>();
        for (int count = 0; count < 1024; count++) {
            open.add(slow.begin(ECHO, 0));
        }
        assertEquals("2 etcdserver: too many requests", end(slow.begin(ECHO, 0)));
        try (PiecewiseClient another = connect()) {
            another.settle();
        }
        open.forEach(Call::reset);
        gate.complete(null);
    }

    @Test
    void randomSequencesLeakNoMemory() throws Exception {
        var random = new Random(20260501);
        List<PiecewiseClient> clients = new ArrayList<>(List.of(connect(), connect(), connect()));
        for (int step = 0; step < 1000; step++) {
            int one = random.nextInt(clients.size());
            int frames = 5 + random.nextInt(5);
            int sent = random.nextInt(frames);
            Call call = clients.get(one).begin(random.nextBoolean() ? ECHO : "/test.Bytes/Stream", frames * FRAME);
            call.send(sent * FRAME);
            switch (random.nextInt(4)) {
                case 0 -> call.finish((frames - sent) * FRAME);
                case 1 -> call.send((frames - sent) * FRAME);
                case 2 -> call.reset();
                default -> pass(Duration.ofMillis(random.nextInt(2000)));
            }
            if (random.nextInt(20) == 0) {
                clients.set(one, connect()).close();
            }
        }
        assertTrue(refusals() > 0, "the memory was never exhausted");
        clients.forEach(PiecewiseClient::close);
        awaitWhole();
    }

    /** A connection that sends requests piece by piece, and perhaps never completes them. */
    static final class PiecewiseClient implements AutoCloseable {
        private static final int PREFIX_BYTES = 5;

        private final Channel connection;

        PiecewiseClient(EventLoopGroup group, InetSocketAddress address) {
            connection = new Bootstrap().group(group).channel(NioSocketChannel.class).handler(new ChannelInitializer<>() {
                @Override
                protected void initChannel(Channel channel) {
                    channel.pipeline().addLast(Http2FrameCodecBuilder.forClient().build(), new Http2MultiplexHandler(new ChannelInboundHandlerAdapter()));
                }
            }).connect(address).syncUninterruptibly().channel();
        }

        /** Sends only the length of the message. */
        Call begin(String method, int messageBytes) {
            var ended = new CompletableFuture<String>();
            Http2StreamChannel stream = new Http2StreamChannelBootstrap(connection).handler(new Answer(ended)).open().syncUninterruptibly().getNow();
            var headers = new DefaultHttp2Headers().method("POST").scheme("http").path(method);
            headers.set("content-type", "application/grpc").set("te", "trailers");
            stream.write(new DefaultHttp2HeadersFrame(headers));
            stream.writeAndFlush(new DefaultHttp2DataFrame(Unpooled.buffer(PREFIX_BYTES).writeByte(0).writeInt(messageBytes)));
            return new Call(stream, ended);
        }

        /** Returns when the server has read everything sent before: it reads a connection in order, and refuses an unknown method at once. */
        void settle() throws Exception {
            begin("/test.Nobody/Nothing", 0).ended.get(30, TimeUnit.SECONDS);
        }

        @Override
        public void close() {
            connection.close().syncUninterruptibly();
        }

        /** @param ended the status and its message */
        record Call(Http2StreamChannel stream, CompletableFuture<String> ended) {

            void send(int bytes) {
                stream.writeAndFlush(new DefaultHttp2DataFrame(Unpooled.buffer(bytes).writeZero(bytes)));
            }

            void finish(int bytes) {
                stream.writeAndFlush(new DefaultHttp2DataFrame(Unpooled.buffer(bytes).writeZero(bytes), true));
            }

            void reset() {
                stream.close();
            }
        }

        private static final class Answer extends SimpleChannelInboundHandler<Http2StreamFrame> {
            private final CompletableFuture<String> ended;

            Answer(CompletableFuture<String> ended) {
                this.ended = ended;
            }

            @Override
            protected void channelRead0(ChannelHandlerContext ctx, Http2StreamFrame frame) {
                if (frame instanceof Http2HeadersFrame head && head.headers().contains("grpc-status")) {
                    ended.complete(head.headers().get("grpc-status") + " " + head.headers().get("grpc-message"));
                }
            }

            @Override
            public void channelInactive(ChannelHandlerContext ctx) {
                ended.complete("closed without a status");
            }

            @Override
            public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
                ReferenceCountUtil.release(event);
            }
        }
    }
}
