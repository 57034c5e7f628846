package io.tenon.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.ManagedChannel;
import io.tenon.servers.BalancedChannel.FailedCall;
import io.tenon.servers.BalancedChannel;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.PutResponse;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import java.time.Instant;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * The load of {@code tenon-bench rolling}: puts of new keys and linearizable reads at their planned times, from a client that knows all members. It runs
 * from its construction to {@link #finish}. One thread calls its methods.
 */
final class RollingLoad implements AutoCloseable {
    private static final long MAX_WAIT_NANOS = 120_000_000_000L;
    private static final int DIGITS = 3;
    private static final int PAGE_KEYS = 5_000;
    private static final int MAX_PRINTED_FAILURES = 10;
    private static final int MAX_FAILURE_KINDS = 50;
    private static final ByteString VALUE = KeySpace.value(256, 1);

    private final ClusterUnderTest cluster;
    private final ManagedChannel channel;
    private final PutLedger ledger = new PutLedger();
    /** The numbers of the requests in flight. The channel's deadline limits their count. */
    private final NavigableSet<Long> pending = new ConcurrentSkipListSet<>();
    private final ExecutorService sender = Executors.newSingleThreadExecutor();
    private final Future<?> sending;
    private volatile Figures figures;
    private volatile Optional<String> killedEndpoint = Optional.empty();
    /** All requests that were planned before this time have been sent. */
    private volatile long sentUntilNanos = System.nanoTime();
    private volatile boolean stopped;

    /** The results of the requests that ended during one procedure. Thread-safe. */
    static final class Figures {
        /** In nanoseconds from the planned time, of failed requests too. */
        final Histogram waits = new ConcurrentHistogram(MAX_WAIT_NANOS, DIGITS);
        /** Without those of {@link #failedAtKilled}. */
        final LongAdder failed = new LongAdder();
        final LongAdder failedAtKilled = new LongAdder();
        final Map<String, Long> failuresByKind = new ConcurrentSkipListMap<>();
    }

    RollingLoad(ClusterUnderTest cluster, RequestRate rate, Figures first) {
        this.cluster = cluster;
        figures = first;
        channel = BalancedChannel.to(cluster.members().stream().map(member -> member.addresses().endpoint()).toList(), this::onFailure);
        sending = sender.submit(() -> send(rate));
    }

    private void send(RequestRate rate) {
        long fromNanos = System.nanoTime();
        for (long next = 0; !stopped; next++) {
            long number = next;
            long plannedNanos = rate.awaitTurn(fromNanos, number);
            sentUntilNanos = plannedNanos;
            pending.add(number);
            if (rate.isPut(number)) {
                int put = ledger.next();
                byte[] request = PutRequest.newBuilder().setKey(PutLedger.key(put)).setValue(VALUE).build().toByteArray();
                Connections.call(channel, PutCommand.PUT, request, (status, answer) -> {
                    if (status.isOk()) {
                        ledger.acknowledge(put, revision(answer));
                    }
                    onEnd(number, plannedNanos);
                });
            } else {
                byte[] request = RangeRequest.newBuilder().setKey(PutLedger.key(ledger.newest())).build().toByteArray();
                Connections.call(channel, RangeCommand.RANGE, request, (_, _) -> onEnd(number, plannedNanos));
            }
        }
    }

    /** An answer that cannot be parsed gets a revision that no key has, so its put counts as lost. */
    private static long revision(byte[] answer) {
        try {
            return PutResponse.parseFrom(answer).getHeader().getRevision();
        } catch (InvalidProtocolBufferException invalid) {
            return -1;
        }
    }

    private void onEnd(long number, long plannedNanos) {
        figures.waits.recordValue(Math.min(System.nanoTime() - plannedNanos, MAX_WAIT_NANOS));
        pending.remove(number);
    }

    private void onFailure(FailedCall call) {
        Figures current = figures;
        boolean atKilled = call.endpoint().isPresent() && call.endpoint().equals(killedEndpoint);
        (atKilled ? current.failedAtKilled : current.failed).increment();
        // The text of a deadline contains times and addresses, which would make each failure a kind of its own.
        String text = Objects.requireNonNullElse(call.status().getDescription(), "").replaceFirst("(?s)(deadline exceeded) after.*", "$1");
        String kind = call.method() + (atKilled ? " at the killed member" : "") + ", " + call.status().getCode() + ": " + text;
        current.failuresByKind.merge(current.failuresByKind.size() < MAX_FAILURE_KINDS ? kind : "others", 1L, Long::sum);
        if (!atKilled && current.failed.sum() <= MAX_PRINTED_FAILURES) {
            String member = cluster.members().stream().filter(one -> call.endpoint().equals(Optional.of(one.addresses().endpoint())))
                    .map(MemberUnderTest::name).findFirst().orElse("no member");
            System.err.printf("  sent at %s to %s, failed after %,d ms: %s%n", Instant.now().minusNanos(System.nanoTime() - call.fromNanos()), member,
                    (call.toNanos() - call.fromNanos()) / 1_000_000, kind);
        }
    }

    /** Requests that end from now on count here. */
    void countIn(Figures next) {
        figures = next;
    }

    /** Failures at this member count separately, until {@link #onRestarted}. */
    void onKill(MemberUnderTest member) {
        killedEndpoint = Optional.of(member.addresses().endpoint());
    }

    /** Connects to a member that serves again, without gRPC's pause after failed attempts. */
    void onRestarted() {
        killedEndpoint = Optional.empty();
        channel.resetConnectBackoff();
    }

    /** Waits until the requests that are due now have ended, so that a timeout counts for the step that caused it. */
    void awaitPending() throws Exception {
        long nowNanos = System.nanoTime();
        cluster.await("the generator to catch up", () -> sentUntilNanos - nowNanos >= 0 || sending.isDone());
        if (sending.isDone()) {
            sending.get();
        }
        long last = Objects.requireNonNullElse(pending.floor(Long.MAX_VALUE), -1L);
        cluster.await("the end of requests", () -> pending.floor(last) == null);
    }

    /** Stops the load, and compares the acknowledged puts with the keys of every member. */
    PutLedger.Result finish() throws Exception {
        stopped = true;
        sending.get();
        awaitPending();
        for (MemberUnderTest member : cluster.members()) {
            RangeRequest.Builder request = RangeRequest.newBuilder().setKey(PutLedger.PREFIX).setRangeEnd(PutLedger.END).setKeysOnly(true).setLimit(PAGE_KEYS);
            for (boolean more = true; more; ) {
                RangeResponse page = RangeResponse.parseFrom(member.connection().await(RangeCommand.RANGE, request.build().toByteArray()));
                page.getKvsList().forEach(ledger::compare);
                more = page.getMore();
                if (more) {
                    request.setKey(page.getKvsList().getLast().getKey().concat(ByteString.copyFrom(new byte[1])));
                }
            }
            ledger.finishMember();
        }
        return ledger.result();
    }

    @Override
    public void close() {
        stopped = true;
        sender.close();
        channel.shutdownNow();
    }
}
