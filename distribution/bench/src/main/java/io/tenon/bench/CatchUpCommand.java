package io.tenon.bench;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code tenon-bench catch-up}: how fast a new member gets all data, and how that affects puts. */
@Command(name = "catch-up", mixinStandardHelpOptions = true, sortOptions = false,
        description = "Fills clusters of three, adds a member to each in turn under a steady load of puts; prints a table in Markdown.")
final class CatchUpCommand implements Callable<Integer> {
    private static final int VALUE_BYTES = 1_024;
    private static final int KEY_BYTES = 32;
    private static final long LOOK_MILLIS = 50;
    private static final int QUIET_SECONDS = 10;
    private static final int LONGEST_SECONDS = 600;
    /**
     * A virtual machine is slow to provide memory that it has not used before, and the first process to need it pays for all: at least a second of
     * processor time for each GiB. So the first round is shown but not compared.
     */
    private static final int ROUND_WITH_NEW_MEMORY = 0;

    @Option(names = "--server", required = true, paramLabel = "NAME=COMMAND", description = "first the server to measure, then the baseline")
    private List<String> servers;

    @Option(names = "--mib", converter = UnitConverter.Mebibytes.class, defaultValue = "1024",
            description = "MiB of keys and values (default: ${DEFAULT-VALUE})")
    private int sizeMib;

    @Option(names = "--rounds", defaultValue = "3", description = "members added to each cluster, one after the other, after one more in "
            + "round 0, which is not to be compared: it gets memory that the machine has not used before (default: ${DEFAULT-VALUE})")
    private int rounds;

    @Option(names = "--rate", defaultValue = "500", description = "puts per second meanwhile (default: ${DEFAULT-VALUE})")
    private int ratePerSecond;

    @Override
    public Integer call() throws Exception {
        try (ClustersUnderTest clusters = ClustersUnderTest.start(servers)) {
            for (ClusterUnderTest cluster : clusters.all()) {
                long from = System.nanoTime();
                LoadOptions options = options(cluster);
                try (Connections connections = new Connections(options)) {
                    KeyPreload.fill(connections, options);
                }
                System.err.printf("%s: %d MiB put in %.0f s%n", cluster.name(), sizeMib, (System.nanoTime() - from) / 1e9);
            }
            System.out.println("| server | round | MiB | caught up after s | MiB/s | put p99 ms before | meanwhile | put errors |");
            System.out.println("|---|---:|---:|---:|---:|---:|---:|---:|");
            for (int round = ROUND_WITH_NEW_MEMORY; round <= rounds; round++) {
                for (ClusterUnderTest cluster : clusters.all()) {
                    measure(cluster, round);
                }
            }
        }
        return 0;
    }

    private LoadOptions options(ClusterUnderTest cluster) {
        return LoadOptions.of(cluster.members().stream().map(member -> member.addresses().endpoint()).toList(),
                "--connections", Integer.toString(cluster.members().size()), "--clients", "64", "--warmup", "0", "--key-size", Integer.toString(KEY_BYTES),
                "--value-size", Integer.toString(VALUE_BYTES), "--key-space", Long.toString(((long) sizeMib << 20) / (KEY_BYTES + VALUE_BYTES)));
    }

    private void measure(ClusterUnderTest cluster, int round) throws Exception {
        LoadResult before = puts(cluster, QUIET_SECONDS, new CompletableFuture<>());
        CompletableFuture<Void> caughtUp = new CompletableFuture<>();
        CompletableFuture<LoadResult> meanwhile = CompletableFuture.supplyAsync(() -> {
            try {
                return puts(cluster, LONGEST_SECONDS, caughtUp);
            } catch (Exception failure) {
                throw new IllegalStateException(failure);
            }
        }, task -> Thread.ofPlatform().start(task));
        long from = System.nanoTime();
        MemberUnderTest member = cluster.add();
        cluster.await("the new member to catch up", () -> hasCaughtUp(cluster, member));
        double seconds = (System.nanoTime() - from) / 1e9;
        caughtUp.complete(null);
        LoadResult during = meanwhile.join();
        long errors = during.errors().values().stream().mapToLong(LongAdder::sum).sum();
        System.out.printf("| %s | %d | %,d | %,.1f | %,.1f | %,.2f | %,.2f | %,d |%n", cluster.name(), round, sizeMib, seconds, sizeMib / seconds,
                before.histogram().getValueAtPercentile(99) / 1e6, during.histogram().getValueAtPercentile(99) / 1e6, errors);
        cluster.remove(member);
    }

    /** True if it has applied all that the leader had committed when this was called. */
    private static boolean hasCaughtUp(ClusterUnderTest cluster, MemberUnderTest member) throws Exception {
        TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
        return cluster.hasCaughtUp(member);
    }

    /** Steady puts for this many seconds, or until {@code end} is done. */
    private LoadResult puts(ClusterUnderTest cluster, int seconds, CompletableFuture<Void> end) throws Exception {
        LoadOptions options = options(cluster);
        options.seconds = seconds;
        options.ratePerSecond = ratePerSecond;
        try (Connections connections = new Connections(options)) {
            KeySpace keys = new KeySpace(options);
            ByteString value = KeySpace.value(options.valueSizeBytes, options.seed);
            return new LoadRun(options, (client, done) -> Connections.call(connections.channel(client), PutCommand.PUT, PutCommand.put(keys, value),
                    (status, message) -> done.accept(status))).until(end).go();
        }
    }
}
