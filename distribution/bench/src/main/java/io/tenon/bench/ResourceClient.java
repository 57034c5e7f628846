package io.tenon.bench;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.tenon.servers.RawMethods;
import io.tenon.wire.etcdserverpb.WatchResponse;
import io.tenon.wire.mvccpb.Event;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/** The clients of one resource of Kubernetes: each API server has a connection for it, and a watcher of its prefix. Thread-safe. */
final class ResourceClient implements AutoCloseable {
    static final int API_SERVERS = 3;
    private static final MethodDescriptor<byte[], byte[]> WATCH = RawMethods.of(MethodType.BIDI_STREAMING, "Watch/Watch");
    private static final long WATCH_TIMEOUT_SECONDS = 60;
    private static final int OBJECTS_IN_NAMESPACE = 100;

    private final String prefix;
    private final Connections connections;
    private final AtomicLong calls = new AtomicLong();
    private final LongAdder written = new LongAdder();
    private final LongAdder events = new LongAdder();
    private volatile boolean closed;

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
        return connections.channel((int) (calls.getAndIncrement() % API_SERVERS));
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
            ClientCall<byte[], byte[]> call = connections.channel(server).newCall(WATCH, CallOptions.DEFAULT);
            call.start(new Watcher(times, created), new Metadata());
            call.request(Integer.MAX_VALUE);
            call.sendMessage(StorageRequests.watch(prefix));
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
        private final Supplier<ControlPlaneTimes> times;
        private final CountDownLatch created;
        private long lastRevision;

        Watcher(Supplier<ControlPlaneTimes> times, CountDownLatch created) {
            this.times = times;
            this.created = created;
        }

        @Override
        public void onMessage(byte[] message) {
            WatchResponse response = StorageRequests.parse(WatchResponse.parser(), message);
            if (response.getCreated()) {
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
            if (!closed) {
                times.get().fail("a watch of " + prefix + " ended: " + status.getCode());
            }
        }
    }
}
