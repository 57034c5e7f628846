package io.tenon.harness;

import com.google.protobuf.StringValue;
import io.grpc.netty.NettyChannelBuilder;
import io.tenon.servers.Await;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAccumulator;

/**
 * Keeps {@link StrictRun#OPEN_CALLS} calls open at one member: each answer starts the next call. Half of them are writes, and half are linearizable reads.
 * A load with a fixed rate has that many open calls only after a pause of many seconds. Outside a {@link StrictRun}, this class makes no calls.
 */
public final class CallBacklog implements AutoCloseable {
    private static final int WARM_UP_CALLS = 3 * StrictRun.OPEN_CALLS;

    private final RawCalls calls;
    private final AtomicInteger open = new AtomicInteger();
    private final AtomicLong ended = new AtomicLong();
    private final LongAccumulator longestNanos = new LongAccumulator(Math::max, 0);
    private final Set<String> failures = ConcurrentHashMap.newKeySet();
    private volatile boolean stopping;

    /** The kind of the writes. */
    public enum Writes {
        PUTS("KV/Put"),
        /** Deletes of missing keys pass through the log, but make no revision. They suit a test that has to account for each revision. */
        EMPTY_DELETES("KV/DeleteRange");

        private final String method;

        Writes(String method) {
            this.method = method;
        }
    }

    /** An update or a swap. */
    public interface Event<E extends Exception> {
        void run() throws E;
    }

    private CallBacklog(String endpoint, Writes writes) {
        // The default executor would start a thread for each answer of a batch.
        calls = new RawCalls(NettyChannelBuilder.forTarget(endpoint).usePlaintext().directExecutor().build());
        for (int number = 0; number < StrictRun.OPEN_CALLS; number++) {
            // The key is field 1 of all these requests.
            call(number % 2 == 0 ? writes.method : "KV/Range", StringValue.of("backlog/" + number / 2).toByteArray());
        }
    }

    /** Lets the JVMs compile the code of these calls, so that the first event is not blamed for a cold start. */
    public static void warmUp(String endpoint, Writes writes) {
        if (StrictRun.ENABLED) {
            try (CallBacklog backlog = new CallBacklog(endpoint, writes)) {
                Await.until("the answers of the warm-up", () -> backlog.ended.get() >= WARM_UP_CALLS || !backlog.failures.isEmpty());
                backlog.drain();
            }
        }
    }

    /**
     * Runs an event. In a strict run, the calls are open from before its start until after its end.
     *
     * @throws AssertionError too few calls were open, or one of them failed or waited too long
     */
    public static <E extends Exception> void during(String name, String endpoint, Writes writes, Event<E> event) throws E {
        if (!StrictRun.ENABLED) {
            event.run();
            return;
        }
        try (CallBacklog backlog = new CallBacklog(endpoint, writes)) {
            // Until the connection exists, the calls only wait in the client.
            Await.until("the first answer", () -> backlog.ended.get() > 0);
            int openBefore = backlog.open.get();
            event.run();
            int leastOpen = Math.min(openBefore, backlog.open.get());
            backlog.drain();
            long longestMillis = TimeUnit.NANOSECONDS.toMillis(backlog.longestNanos.get());
            String figures = "%s: %,d calls open, %,d in all, longest %d ms".formatted(name, leastOpen, backlog.ended.get(), longestMillis);
            System.err.println(figures);
            if (leastOpen < StrictRun.OPEN_CALLS || !backlog.failures.isEmpty()) {
                throw new AssertionError(figures + "; failures: " + backlog.failures);
            }
            StrictRun.assertPause(name, longestMillis);
        }
    }

    private void call(String method, byte[] request) {
        long startNanos = System.nanoTime();
        open.incrementAndGet();
        calls.begin(method, request).status().thenAccept(status -> {
            longestNanos.accumulate(System.nanoTime() - startNanos);
            ended.incrementAndGet();
            if (!status.isOk()) {
                failures.add(method + " " + status.getCode() + " " + status.getDescription());
            } else if (!stopping) {
                call(method, request);
            }
            open.decrementAndGet();
        });
    }

    private void drain() {
        stopping = true;
        Await.value("the end of the open calls", open::get, count -> count == 0);
    }

    @Override
    public void close() {
        stopping = true;
        calls.close();
    }
}
