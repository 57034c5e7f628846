package io.tenon.listener;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.CallOptions;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One connection sends many requests; another one, on the same event loop, a few. */
@Timeout(60)
class BusyConnectionTest {
    private static final int WAITING = 2000;
    /** These fill the 64 KB of one read. */
    private static final int MOST_AT_ONCE = 300;

    private final EventLoopGroup clients = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final CompletableFuture<Void> paused = new CompletableFuture<>();
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private final AtomicInteger served = new AtomicInteger();

    private ManagedChannel connect(ClientPorts ports) {
        ManagedChannel channel = NettyChannelBuilder.forAddress(ports.addresses().getFirst()).usePlaintext().eventLoopGroup(clients)
                .channelType(NioSocketChannel.class).build();
        BytesServiceClient.echo(channel, new byte[1]);
        return channel;
    }

    /** Called on the event loop of the ports for each call. */
    private CompletableFuture<Void> onCall() {
        if (served.incrementAndGet() == 3) {
            paused.complete(null);
            resumed.join();
        }
        return CompletableFuture.completedFuture(null);
    }

    private static ListenableFuture<byte[]> call(ManagedChannel channel) {
        return call(channel, 200);
    }

    private static ListenableFuture<byte[]> call(ManagedChannel channel, int sizeBytes) {
        return ClientCalls.futureUnaryCall(channel.newCall(BytesServiceClient.ECHO, CallOptions.DEFAULT), new byte[sizeBytes]);
    }

    /** The values are 200 KB. Equal bytes for both connections would let all small requests go first. */
    @Test
    void largeValuesAreNotStarvedBySmallRequests() throws Exception {
        List<Integer> sizes = new CopyOnWriteArrayList<>();
        try (var ports = new ClientPorts(TestSettings.at(TestSettings.ANY_PORT, 1))) {
            ports.addService(() -> ServerInterceptors.intercept(BytesServiceClient.service(this::onCall), new SizeRecorder(sizes)));
            ports.open();
            ManagedChannel busy = connect(ports);
            ManagedChannel other = connect(ports);
            call(other);
            paused.join();
            List<ListenableFuture<byte[]>> calls = new ArrayList<>();
            IntStream.range(0, 20).forEach(_ -> calls.add(call(other, 10_000)));
            IntStream.range(0, WAITING).forEach(_ -> calls.add(call(busy, 1)));
            clients.submit(() -> { }).get();
            clients.submit(() -> { }).get();
            resumed.complete(null);
            Futures.allAsList(calls).get();
            busy.shutdownNow();
            other.shutdownNow();
            assertTrue(sizes.lastIndexOf(10_000) < WAITING / 2, sizes.lastIndexOf(10_000) + " calls were served first");
        } finally {
            clients.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    /** Records the sizes of requests in the order in which they are read. */
    private record SizeRecorder(List<Integer> sizes) implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
                @Override
                public void onMessage(Q message) {
                    sizes.add(((byte[]) message).length);
                    super.onMessage(message);
                }
            };
        }
    }

    @Test
    void otherConnectionsAreServedInBetween() throws Exception {
        try (var ports = new ClientPorts(TestSettings.at(TestSettings.ANY_PORT, 1))) {
            var servedBefore = new CompletableFuture<Integer>();
            ports.addService(BytesServiceClient.service(() -> {
                if (served.get() == MOST_AT_ONCE - 1) {
                    // The answer has to be written by now, but the client may not have had a core to read it.
                    servedBefore.completeOnTimeout(MOST_AT_ONCE, 30, TimeUnit.SECONDS).join();
                }
                return onCall();
            }));
            ports.open();
            ManagedChannel busy = connect(ports);
            ManagedChannel other = connect(ports);
            call(other);
            paused.join();
            for (int number = 1; number < WAITING; number++) {
                call(busy);
            }
            ListenableFuture<byte[]> last = call(busy);
            call(other).addListener(() -> servedBefore.complete(served.get()), Runnable::run);
            // All calls are on their way once the clients' event loop has nothing left to do.
            clients.submit(() -> { }).get();
            clients.submit(() -> { }).get();
            resumed.complete(null);
            int count = servedBefore.get();
            last.get();
            busy.shutdownNow();
            other.shutdownNow();
            assertTrue(count < MOST_AT_ONCE, count + " calls were served first");
        } finally {
            clients.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }
}
