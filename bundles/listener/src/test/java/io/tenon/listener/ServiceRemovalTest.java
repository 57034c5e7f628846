package io.tenon.listener;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.tenon.grpc.port.KeptPorts;
import io.tenon.listener.grpc.CallCounts;
import io.tenon.listener.grpc.ServiceRegistry;
import io.tenon.listener.http.HttpHandlers;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A stopped bundle cannot load classes any more, so an event that still reached its service would fail a client. */
@Timeout(180)
class ServiceRemovalTest {
    private static final int ROUNDS = 100;
    private static final int CLIENTS = 4;

    /** Events that arrived after the service was removed. */
    private final Collection<String> late = new ConcurrentLinkedQueue<>();
    /** Streams that the service has begun and of whose end it was not notified. */
    private final AtomicInteger begun = new AtomicInteger();
    private final AtomicInteger messages = new AtomicInteger();
    private final ServiceRegistry registry = new ServiceRegistry(TestSettings.NEVER, TestSettings.NEVER, CallCounts.Detail.BASIC);

    /** One registration of the service. */
    private final class Life implements BindableService {
        private volatile boolean gone;

        @Override
        public ServerServiceDefinition bindService() {
            return ServerServiceDefinition.builder("test.Bytes").addMethod(BytesServiceClient.STREAM, (call, headers) -> {
                note("startCall");
                begun.incrementAndGet();
                call.request(Integer.MAX_VALUE);
                return new ServerCall.Listener<>() {
                    @Override
                    public void onMessage(byte[] message) {
                        note("onMessage");
                        messages.incrementAndGet();
                    }

                    @Override
                    public void onCancel() {
                        note("onCancel");
                        begun.decrementAndGet();
                    }

                    @Override
                    public void onComplete() {
                        note("onComplete");
                        begun.decrementAndGet();
                    }
                };
            }).build();
        }

        private void note(String callback) {
            if (gone) {
                late.add(callback);
            }
        }
    }

    /** Opens stream after stream and sends on each until it ends. */
    @SuppressWarnings("ThreadPriorityCheck") // Only lets other threads run; the test does not depend on it.
    private static void talk(ManagedChannel channel, AtomicBoolean over) {
        while (!over.get()) {
            var ended = new CompletableFuture<Status>();
            ClientCall<byte[], byte[]> call = channel.newCall(BytesServiceClient.STREAM, CallOptions.DEFAULT);
            call.start(new ClientCall.Listener<>() {
                @Override
                public void onClose(Status status, Metadata trailers) {
                    ended.complete(status);
                }
            }, new Metadata());
            while (!ended.isDone() && !over.get()) {
                call.sendMessage(new byte[] {1});
                Thread.yield();
            }
            if (!ended.isDone()) {
                call.cancel("over", null);
            }
            Status.Code code = ended.join().getCode();
            assertTrue(code == Status.Code.UNAVAILABLE || over.get(), code.toString());
        }
    }

    @Test
    void removedServiceReceivesNoEvents() throws Exception {
        var sockets = new KeptPorts();
        var ports = new ClientPorts(TestSettings.at(TestSettings.ANY_PORT, 2), new ClientPorts.Parts(registry, new HttpHandlers(TestSettings.HTTP), sockets));
        ports.open();
        ManagedChannel channel = NettyChannelBuilder.forAddress(ports.addresses().getFirst()).usePlaintext().build();
        var over = new AtomicBoolean();
        Life life = new Life();
        ports.addService(life);
        var clients = CompletableFuture.allOf(IntStream.range(0, CLIENTS)
                .mapToObj(_ -> CompletableFuture.runAsync(() -> talk(channel, over), task -> Thread.ofPlatform().start(task)))
                .toArray(CompletableFuture[]::new));
        for (int round = 0; round < ROUNDS; round++) {
            int heard = messages.get();
            while (messages.get() < heard + CLIENTS && !clients.isDone()) {
                LockSupport.parkNanos(100_000);
            }
            ports.removeService(life);
            life.gone = true;
            assertEquals(0, begun.get(), "streams whose end was not reported to their service");
            life = new Life();
            ports.addService(life);
        }
        over.set(true);
        clients.get(30, TimeUnit.SECONDS);
        assertEquals(List.of(), List.copyOf(late));
        channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
        ports.close();
        sockets.close();
    }

    /** A call whose output is ignored. */
    private static final class QuietCall extends ServerCall<byte[], byte[]> {
        @Override
        public void request(int messages) {
        }

        @Override
        public void sendHeaders(Metadata headers) {
        }

        @Override
        public void sendMessage(byte[] message) {
        }

        @Override
        public void close(Status status, Metadata trailers) {
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<byte[], byte[]> getMethodDescriptor() {
            return BytesServiceClient.ECHO;
        }
    }

    /** An event loop finds a method and starts the call a moment later, when the service may have left the table. */
    @Test
    @SuppressWarnings("unchecked")
    void removalWaitsForCallThatHasFoundItsMethod() {
        var answered = new AtomicBoolean();
        var definition = ServerServiceDefinition.builder("test.Bytes").addMethod(BytesServiceClient.ECHO, (_, _) -> new ServerCall.Listener<>() {
            @Override
            public void onComplete() {
                answered.set(true);
            }
        }).build();
        registry.addService(definition);
        var found = (ServerMethodDefinition<byte[], byte[]>) registry.lookupMethod(BytesServiceClient.ECHO.getFullMethodName(), null);
        registry.removeService(definition, Status.UNAVAILABLE, () -> {
            ServerCall.Listener<byte[]> call = found.getServerCallHandler().startCall(new QuietCall(), new Metadata());
            CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS).execute(call::onComplete);
        });
        assertTrue(answered.get());
    }
}
