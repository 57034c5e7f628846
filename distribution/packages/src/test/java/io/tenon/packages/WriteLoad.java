package io.tenon.packages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.harness.BackgroundLoad;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Clients that write numbered keys with etcdctl, one process for each, and remember which writes were acknowledged. Thread-safe. */
final class WriteLoad implements AutoCloseable {
    private static final int WRITERS = 2;
    private static final Duration PAUSE = Duration.ofMillis(600);

    private final Function<List<String>, CommandResult> etcdctl;
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final AtomicLong next = new AtomicLong();
    private final BackgroundLoad writers = new BackgroundLoad();

    WriteLoad(Function<List<String>, CommandResult> etcdctl) {
        this.etcdctl = etcdctl;
        IntStream.range(0, WRITERS).forEach(number -> writers.repeat("writer " + number, PAUSE, this::write));
    }

    private void write() {
        String key = "load/" + next.incrementAndGet();
        CommandResult put = etcdctl.apply(List.of("put", key, "value"));
        if (put.exitCode() == 0) {
            acknowledged.add(key);
        } else {
            failures.add(Instant.now() + " " + put.output());
        }
    }

    /** Waits for some more writes, so that none from before is still under way. */
    void awaitProgress() {
        int wanted = acknowledged.size() + 2 * WRITERS;
        Await.value("writes are acknowledged", () -> acknowledged.size() >= wanted ? List.of() : List.of("failures: " + failures), List::isEmpty);
    }

    List<String> failures() {
        return List.copyOf(failures);
    }

    /** Ends the load, and fails unless the cluster has every acknowledged key. */
    void assertNothingIsLost() {
        close();
        assertStored(acknowledged, etcdctl.apply(List.of("get", "--prefix", "--keys-only", "load/")), failures.size());
    }

    /**
     * Fails unless a listing has every acknowledged key, and prints the numbers of writes.
     *
     * @param listing of {@code etcdctl get --keys-only}, which has begun after the last of these keys was acknowledged
     */
    static void assertStored(Collection<String> acknowledged, CommandResult listing, int failedWrites) {
        Set<String> lost = new TreeSet<>(acknowledged);
        listing.ok().lines().forEach(lost::remove);
        assertEquals(Set.of(), lost, "of " + acknowledged.size() + " acknowledged writes");
        System.out.println(acknowledged.size() + " writes were acknowledged, and " + failedWrites + " failed");
    }

    @Override
    public void close() {
        writers.close();
    }
}
