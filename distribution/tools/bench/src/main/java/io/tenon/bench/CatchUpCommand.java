package io.tenon.bench;

import com.google.protobuf.ByteString;
import io.tenon.bench.ClusterUnderTest.Security;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code tenon-bench catch-up}: how fast a new member gets all data, and how that affects puts. */
@Command(name = "catch-up", description = {
    "Fills clusters of three, adds a member to each in turn under a steady load of puts; prints a table in Markdown.",
    "",
    "Each round adds one member. Round 0 is not to be compared: it gets memory that the machine has not used before."})
final class CatchUpCommand extends Preset {
    private static final int VALUE_BYTES = 1_024;
    private static final int KEY_BYTES = 32;
    private static final long LOOK_MILLIS = 50;
    private static final int QUIET_SECONDS = 10;
    private static final int LONGEST_SECONDS = 600;

    @Option(names = "--mib", converter = UnitConverter.Mebibytes.class, defaultValue = "1024",
            description = "MiB of keys and values (default: ${DEFAULT-VALUE})")
    private int sizeMib;

    @Option(names = "--rate", defaultValue = "500", description = "puts per second meanwhile (default: ${DEFAULT-VALUE})")
    private int ratePerSecond;

    CatchUpCommand() {
        super(3);
    }

    @Override
    void run(Runner runner) throws Exception {
        runner.startAll(3, Security.CLEARTEXT);
        runner.prepare(turn -> {
            LoadOptions options = options(turn.running());
            try (Connections connections = new Connections(options)) {
                KeyPreload.fill(connections, options);
            }
        });
        ColumnTable table = ColumnTable.rowForEachServer(ColumnTable.SERVER, "round").spread(0, "MiB").spread(1, "caught up after s", "MiB/s")
                .spread(2, "put p99 ms before", "meanwhile").sum("put errors");
        Runner.Step step = turn -> turn.row(table, Integer.toString(turn.round()), measure(turn.running()));
        // A virtual machine is slow to provide memory that it has not used before, and the first process to need it pays at least a second for each GiB.
        runner.prepare(step);
        runner.rounds(step);
    }

    private LoadOptions options(ClusterUnderTest cluster) {
        return LoadOptions.of(cluster.members().stream().map(member -> member.addresses().endpoint()).toList(),
                "--connections", Integer.toString(cluster.members().size()), "--clients", "64", "--warmup", "0", "--key-size", Integer.toString(KEY_BYTES),
                "--value-size", Integer.toString(VALUE_BYTES), "--key-space", Long.toString(((long) sizeMib << 20) / (KEY_BYTES + VALUE_BYTES)));
    }

    private double[] measure(ClusterUnderTest cluster) throws Exception {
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
        cluster.remove(member);
        return new double[] {sizeMib, seconds, sizeMib / seconds, before.p99Millis(), during.p99Millis(), (double) during.failures()};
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
