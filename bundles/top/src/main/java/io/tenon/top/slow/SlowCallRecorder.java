package io.tenon.top.slow;

import com.google.protobuf.ByteString;
import io.tenon.api.call.Client;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.EndedCall;
import io.tenon.api.call.SlowCall;
import io.tenon.api.call.SlowCalls;
import io.tenon.spi.call.CallFilter;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Keeps the slowest recent calls. A call that is not slower than the fastest of them costs no lock and no allocation. Thread-safe. */
public final class SlowCallRecorder implements CallFilter, SlowCalls {
    /** The limit for reads, and again for other calls. Writes wait for the disk, and would otherwise displace every read. */
    static final int MAX_CALLS = 16;
    static final int MAX_KEY_BYTES = 256;
    static final int MAX_TEXT_CHARS = 256;
    static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(15);

    private final Ranking reads = new Ranking();
    private final Ranking others = new Ranking();

    @Override
    public String name() {
        return "slow";
    }

    @Override
    public void onEnd(EndedCall ended) {
        switch (ended.call().kind()) {
            case GET, LIST -> reads.offer(ended);
            case WRITE, WATCH, LEASE, RENEWAL, LOGIN, PROBE, ADMINISTRATION -> others.offer(ended);
            case SNAPSHOT, COMMAND -> { } // These may take minutes on a healthy node.
        }
    }

    @Override
    public List<SlowCall> slowest() {
        return slowest(System.nanoTime());
    }

    List<SlowCall> slowest(long nowNanos) {
        return Stream.of(reads, others).flatMap(ranking -> ranking.calls(nowNanos).stream())
                .sorted(Comparator.comparing(SlowCall::total).reversed()).toList();
    }

    @Override
    public void forget() {
        reads.clear();
        others.clear();
    }

    /** A copy that keeps no part of the request in memory. */
    private static SlowCall copy(EndedCall ended) {
        ClientCall call = ended.call();
        Client client = call.client();
        ByteString key = call.keys().isEmpty() ? ByteString.EMPTY : call.keys().getFirst().key();
        return new SlowCall(Instant.now().minusNanos(System.nanoTime() - ended.endedNanos()),
                new Client(client.edge(), cut(client.user()), cut(client.certificate()), cut(client.host()), client.connection()), call.kind(),
                cut(call.operation()), ByteString.copyFrom(key.substring(0, Math.min(MAX_KEY_BYTES, key.size())).toByteArray()), call.requestBytes(),
                ended.outcome().responseBytes(), Duration.ofNanos(ended.totalNanos()), Duration.ofNanos(ended.queuedNanos()),
                ended.outcome().refusal().map(refusal -> cut(refusal.text())));
    }

    private static String cut(String text) {
        return text.substring(0, Math.min(MAX_TEXT_CHARS, text.length()));
    }

    /** The slowest calls of one class. Old ones are dropped when a call ends or the list is read, so no timer is needed. */
    private static final class Ranking {
        private static final Floor NO_FLOOR = new Floor(Long.MIN_VALUE, 0);

        /** The fastest is first. Guarded by this. */
        private final PriorityQueue<Entry> entries = new PriorityQueue<>(Comparator.comparing(entry -> entry.call.total()));
        /** Written under the lock. */
        private volatile Floor floor = NO_FLOOR;

        private record Entry(long expiresNanos, SlowCall call) {
        }

        /** Calls up to this duration are not recorded, until the oldest entry expires. */
        private record Floor(long totalNanos, long expiresNanos) {
        }

        void offer(EndedCall ended) {
            Floor now = floor;
            if (ended.totalNanos() > now.totalNanos || ended.endedNanos() - now.expiresNanos > 0) {
                add(new Entry(ended.endedNanos() + WINDOW_NANOS, copy(ended)), ended.endedNanos());
            }
        }

        private synchronized void add(Entry entry, long nowNanos) {
            entries.add(entry);
            trim(nowNanos);
        }

        synchronized List<SlowCall> calls(long nowNanos) {
            trim(nowNanos);
            return entries.stream().map(Entry::call).toList();
        }

        synchronized void clear() {
            entries.clear();
            floor = NO_FLOOR;
        }

        private void trim(long nowNanos) {
            entries.removeIf(entry -> nowNanos - entry.expiresNanos > 0);
            if (entries.size() > MAX_CALLS) {
                entries.remove();
            }
            floor = entries.size() < MAX_CALLS ? NO_FLOOR : new Floor(entries.element().call.total().toNanos(),
                    nowNanos + entries.stream().mapToLong(entry -> entry.expiresNanos - nowNanos).min().orElseThrow());
        }
    }
}
