package io.tenon.bench;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.tenon.servers.RawMethods;
import io.tenon.wire.etcdserverpb.WatchResponse;
import io.tenon.wire.mvccpb.Event;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The clients of one resource of Kubernetes: each API server has a connection for it, and a watcher of its prefix. Thread-safe. */
final class ResourceClient implements AutoCloseable {
    static final int API_SERVERS = 3;
    private static final MethodDescriptor<byte[], byte[]> WATCH = RawMethods.of(MethodType.BIDI_STREAMING, "Watch/Watch");
    private static final long WATCH_TIMEOUT_SECONDS = 60;
    /** A server that is stopping would end each new watch at once. */
    private static final long RESUME_DELAY_MILLIS = 25;
    private static final int OBJECTS_IN_NAMESPACE = 100;
    private static final ClientInterceptor WAIT_FOR_CONNECTION = new ClientInterceptor() {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            return next.newCall(method, options.withWaitForReady());
        }
    };

    private final String prefix;
    private final Connections connections;
    private final AtomicLong calls = new AtomicLong();
    private final LongAdder written = new LongAdder();
    private final LongAdder events = new LongAdder();
    private volatile boolean closed;
    private volatile boolean survivesRestarts;
    /** The API servers that get requests. All of them watch. */
    private volatile List<Integer> serving = IntStream.range(0, API_SERVERS).boxed().toList();

    ResourceClient(String resource, LoadOptions access) {
        prefix = "/registry/" + resource + "/";
        connections = new Connections(access, API_SERVERS);
    }

    String prefix() {
        return prefix;
    }

    /** Names have a random part, as those that controllers generate, so keys are not created in their order. */
    ByteString key(long number) {
        long mixed = number * 0x9E3779B97F4A7C15L;
        long namespace = number / OBJECTS_IN_NAMESPACE * 0x9E3779B97F4A7C15L;
        return ByteString.copyFromUtf8(prefix + "team-" + Long.toHexString(namespace >>> 40) + "/workload-" + Long.toHexString(mixed));
    }

    /** The connection of the API server whose turn it is. */
    Channel nextChannel() {
        List<Integer> servers = serving;
        Channel channel = connections.channel(servers.get((int) (calls.getAndIncrement() % servers.size())));
        return survivesRestarts ? ClientInterceptors.intercept(channel, WAIT_FOR_CONNECTION) : channel;
    }

    /** Sends further requests only through these API servers, as a load balancer does. Their numbers begin with 0. */
    void route(List<Integer> apiServers) {
        serving = List.copyOf(apiServers);
    }

    /** From now on, as in kube-apiserver, a request waits for its connection, and a watch that ends is opened again from its next revision. */
    void surviveRestarts() {
        survivesRestarts = true;
    }

    void reconnect() {
        connections.reconnect();
    }

    /** Counts a write that every watcher has to get. */
    void written() {
        written.increment();
    }

    /** The number of events that the watchers have yet to get. */
    long missingEvents() {
        return Math.max(0, written.sum() * API_SERVERS - events.sum());
    }

    /** Opens the watchers, and waits until they exist. */
    void watch(Supplier<ControlPlaneTimes> times) throws InterruptedException {
        written.reset();
        CountDownLatch created = new CountDownLatch(API_SERVERS);
        for (int server = 0; server < API_SERVERS; server++) {
            new Watcher(connections.channel(server), times, created).open();
        }
        if (!created.await(WATCH_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException("the watchers of " + prefix + " were not created within " + WATCH_TIMEOUT_SECONDS + " s");
        }
    }

    @Override
    public void close() {
        closed = true;
        connections.close();
    }

    private final class Watcher extends ClientCall.Listener<byte[]> {
        private final Channel channel;
        private final Supplier<ControlPlaneTimes> times;
        private final CountDownLatch created;
        /** Of the last event; before the first, that at which the watcher was created; before that 0. */
        private volatile long lastRevision;

        Watcher(Channel channel, Supplier<ControlPlaneTimes> times, CountDownLatch created) {
            this.channel = channel;
            this.times = times;
            this.created = created;
        }

        void open() {
            ClientCall<byte[], byte[]> call = channel.newCall(WATCH, CallOptions.DEFAULT.withWaitForReady());
            call.start(this, new Metadata());
            call.request(Integer.MAX_VALUE);
            call.sendMessage(StorageRequests.watch(prefix, lastRevision == 0 ? 0 : lastRevision + 1));
        }

        @Override
        public void onMessage(byte[] message) {
            WatchResponse response = StorageRequests.parse(WatchResponse.parser(), message);
            if (response.getCreated() && lastRevision == 0) {
                lastRevision = response.getHeader().getRevision();
                created.countDown();
            }
            if (response.getCanceled()) {
                times.get().fail("a watcher of " + prefix + " was canceled: compact revision " + response.getCompactRevision());
            }
            response.getEventsList().forEach(this::check);
        }

        private void check(Event event) {
            events.increment();
            if (event.getKv().getModRevision() <= lastRevision) {
                times.get().fail("an event was repeated or out of order");
            }
            if (event.getKv().getVersion() > 1 && !event.hasPrevKv()) {
                times.get().fail("an event lacks the previous value");
            }
            lastRevision = event.getKv().getModRevision();
            if (event.getType() == Event.EventType.PUT) {
                times.get().record(ControlPlaneTimes.Kind.WATCH, Status.OK, ObjectValues.plannedNanos(event.getKv().getValue()));
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (closed) {
                return;
            }
            if (survivesRestarts) {
                CompletableFuture.delayedExecutor(RESUME_DELAY_MILLIS, TimeUnit.MILLISECONDS).execute(this::open);
            } else {
                times.get().fail("a watch of " + prefix + " ended: " + status.getCode());
            }
        }
    }
}
