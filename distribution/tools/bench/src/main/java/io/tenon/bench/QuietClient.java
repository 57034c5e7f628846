package io.tenon.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantResponse;
import io.tenon.wire.etcdserverpb.LeaseKeepAliveRequest;
import io.tenon.wire.etcdserverpb.LeaseKeepAliveResponse;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchRequest;
import io.tenon.wire.etcdserverpb.WatchResponse;
import io.tenon.wire.mvccpb.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * The client that {@link NoisyCommand} measures, on one connection. In each second it puts 100 keys, half of them with 10 KB, gets 100, watches them, renews
 * 100 leases, and lets ten others expire. Latencies count from the planned time of a request. An object measures once.
 */
final class QuietClient {
    private static final int STEPS_PER_SECOND = 100;
    private static final int STEPS_PER_EXPIRY = 10;
    private static final int KEYS = 100;
    private static final int RENEWED_TTL_SECONDS = 5;
    private static final int EXPIRING_TTL_SECONDS = 2;
    private static final long END_TIMEOUT_SECONDS = 30;
    private static final int DIGITS = 2;
    private static final List<ByteString> VALUES = List.of(KeySpace.value(10_000, 1), KeySpace.value(256, 1));

    private final Connections connection;
    private final String prefix;
    private final Histogram puts = new ConcurrentHistogram(DIGITS);
    private final Histogram gets = new ConcurrentHistogram(DIGITS);
    private final Histogram events = new ConcurrentHistogram(DIGITS);
    private final Histogram expiries = new ConcurrentHistogram(DIGITS);
    /** The answers and events that have yet to come. */
    private final AtomicLong expected = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final Set<Long> lostLeases = ConcurrentHashMap.newKeySet();
    /** When the lease of a key ends, as {@link System#nanoTime}. */
    private final Map<ByteString, Long> expiryNanos = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> watching = new CompletableFuture<>();

    /** @param failed requests that were refused, and answers and events that never came */
    record Result(double putP99Millis, double getP99Millis, double watchP99Millis, double longestMillis, long failed, long lostLeases, double lateMillis) {
    }

    /** @param prefix of its keys; no earlier client has used it */
    QuietClient(Connections connection, String prefix) {
        this.connection = connection;
        this.prefix = prefix;
    }

    /** Sends the load, and waits for the last answers and expiries. */
    Result run(int seconds) throws Exception {
        ClientCall<byte[], byte[]> watch = open(WatchCommand.WATCH, message -> onEvents(parse(WatchResponse.parser(), message)));
        watch.sendMessage(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(key("")).setRangeEnd(key("~"))).build()
                .toByteArray());
        watching.get(END_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        List<Long> leases = grantRenewed();
        ClientCall<byte[], byte[]> renewals = open(KeepAliveCommand.KEEP_ALIVE, message -> onRenewed(parse(LeaseKeepAliveResponse.parser(), message)));
        long fromNanos = System.nanoTime();
        for (int step = 0; step < seconds * STEPS_PER_SECOND; step++) {
            put(step, awaitTurn(fromNanos, 2L * step));
            expected.incrementAndGet();
            renewals.sendMessage(LeaseKeepAliveRequest.newBuilder().setID(leases.get(step % leases.size())).build().toByteArray());
            get(step, awaitTurn(fromNanos, 2L * step + 1));
            if (step % STEPS_PER_EXPIRY == 0) {
                letExpire(key("expiring/" + step));
            }
        }
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(END_TIMEOUT_SECONDS);
        while (expected.get() > 0 && System.nanoTime() - deadlineNanos < 0) {
            TimeUnit.MILLISECONDS.sleep(10);
        }
        long longestNanos = Math.max(puts.getMaxValue(), Math.max(gets.getMaxValue(), events.getMaxValue()));
        Result result = new Result(p99Millis(puts), p99Millis(gets), p99Millis(events), longestNanos / 1e6, failed.get() + Math.max(0, expected.get()),
                lostLeases.size(), expiries.getMaxValue() / 1e6);
        watch.cancel("measured", null);
        renewals.cancel("measured", null);
        return result;
    }

    private static double p99Millis(Histogram nanos) {
        return nanos.getValueAtPercentile(99) / 1e6;
    }

    /** Waits for the planned time of a put or a get, and returns it. */
    private static long awaitTurn(long fromNanos, long number) {
        long plannedNanos = fromNanos + number * TimeUnit.SECONDS.toNanos(1) / (2 * STEPS_PER_SECOND);
        for (long left = plannedNanos - System.nanoTime(); left > 0; left = plannedNanos - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
        return plannedNanos;
    }

    /** All at once: one after the other, the first would expire on a busy server before the last is granted. */
    private List<Long> grantRenewed() throws Exception {
        List<CompletableFuture<Long>> grants = new ArrayList<>();
        for (int number = 0; number < STEPS_PER_SECOND; number++) {
            var granted = new CompletableFuture<Long>();
            grants.add(granted);
            // A lease that was not granted has the ID 0, and counts as lost at its renewal.
            call(KeepAliveCommand.GRANT, grant(RENEWED_TTL_SECONDS), answer -> granted.complete(parse(LeaseGrantResponse.parser(), answer).getID()),
                    () -> granted.complete(0L));
        }
        CompletableFuture.allOf(grants.toArray(CompletableFuture<?>[]::new)).get(END_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        return grants.stream().map(CompletableFuture::join).toList();
    }

    private static byte[] grant(int ttlSeconds) {
        return LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build().toByteArray();
    }

    /** The value begins with the planned time, for the watcher. */
    private void put(int step, long plannedNanos) {
        ByteString value = ByteString.copyFromUtf8("%020d".formatted(plannedNanos)).concat(VALUES.get(step % VALUES.size()));
        expected.incrementAndGet();
        call(PutCommand.PUT, PutRequest.newBuilder().setKey(key("value/" + step % KEYS)).setValue(value).build().toByteArray(),
                _ -> puts.recordValue(System.nanoTime() - plannedNanos), expected::decrementAndGet);
    }

    private void get(int step, long plannedNanos) {
        call(RangeCommand.RANGE, RangeRequest.newBuilder().setKey(key("value/" + step % KEYS)).build().toByteArray(),
                _ -> gets.recordValue(System.nanoTime() - plannedNanos), () -> { });
    }

    /** The lease counts from the answer to its grant, so that a slow grant is not taken for a late expiry. */
    private void letExpire(ByteString key) {
        expected.incrementAndGet();
        call(KeepAliveCommand.GRANT, grant(EXPIRING_TTL_SECONDS), answer -> {
            LeaseGrantResponse lease = parse(LeaseGrantResponse.parser(), answer);
            expiryNanos.put(key, System.nanoTime() + TimeUnit.SECONDS.toNanos(lease.getTTL()));
            call(PutCommand.PUT, PutRequest.newBuilder().setKey(key).setLease(lease.getID()).build().toByteArray(), _ -> { }, expected::decrementAndGet);
        }, expected::decrementAndGet);
    }

    private void onEvents(WatchResponse response) {
        watching.complete(null);
        for (Event event : response.getEventsList()) {
            if (event.getType() == Event.EventType.DELETE) {
                expiries.recordValue(Math.max(0, System.nanoTime() - expiryNanos.remove(event.getKv().getKey())));
                expected.decrementAndGet();
            } else if (event.getKv().getLease() == 0) {
                events.recordValue(System.nanoTime() - Long.parseLong(event.getKv().getValue().substring(0, 20).toStringUtf8()));
                expected.decrementAndGet();
            }
        }
    }

    private void onRenewed(LeaseKeepAliveResponse response) {
        if (response.getTTL() <= 0) {
            lostLeases.add(response.getID());
        }
        expected.decrementAndGet();
    }

    private void call(MethodDescriptor<byte[], byte[]> method, byte[] request, Consumer<byte[]> onAnswer, Runnable onFailure) {
        expected.incrementAndGet();
        Connections.call(connection.channel(0), method, request, (status, answer) -> {
            if (status.isOk()) {
                onAnswer.accept(answer);
            } else {
                failed.incrementAndGet();
                onFailure.run();
            }
            expected.decrementAndGet();
        });
    }

    private ClientCall<byte[], byte[]> open(MethodDescriptor<byte[], byte[]> method, Consumer<byte[]> onMessage) {
        ClientCall<byte[], byte[]> stream = connection.channel(0).newCall(method, CallOptions.DEFAULT);
        stream.start(new ClientCall.Listener<>() {
            @Override
            public void onMessage(byte[] message) {
                onMessage.accept(message);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                failed.incrementAndGet();
            }
        }, new Metadata());
        stream.request(Integer.MAX_VALUE);
        return stream;
    }

    private ByteString key(String name) {
        return ByteString.copyFromUtf8(prefix + name);
    }

    private static <M> M parse(Parser<M> parser, byte[] message) {
        try {
            return parser.parseFrom(message);
        } catch (InvalidProtocolBufferException malformed) {
            throw new IllegalStateException("the server sent a malformed answer: " + malformed.getMessage(), malformed);
        }
    }
}
