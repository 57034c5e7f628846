package io.tenon.bench;

import com.google.protobuf.ByteString;
import io.tenon.bench.ClusterUnderTest.Security;
import io.tenon.servers.CommandResult;
import io.tenon.wire.etcdserverpb.PutRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code tenon-bench benchmark}: etcd's own load generator against warm clusters of three, with the processor time of their members. */
@Command(name = "benchmark", description = "Starts a cluster of three with TLS for each server, warms it up, and runs etcd's program \"benchmark\" on each in "
        + "turn; prints a table in Markdown. CPU is that of all members, for each request or watcher.")
final class EtcdBenchmarkCommand extends Preset {
    private static final int MEMBERS = 3;
    private static final int LISTED_KEYS = 2000;
    private static final int LISTED_VALUE_BYTES = 2048;
    private static final String MANY = "--conns 30 --clients 300 ";
    private static final String KEYS = " --key-size 32 --key-space-size 100000";
    private static final String PUTS = MANY + "put --val-size 256" + KEYS + " --total";
    private static final Row FIRST_PUTS = new Row("the first puts, 300 clients", PUTS, 80_000);
    private static final List<Row> ROWS = List.of(
            new Row("puts, 300 clients", PUTS, 30_000),
            new Row("puts of 16 KB, 100 clients", "--conns 10 --clients 100 put --val-size 16384 --key-size 32 --key-space-size 1000 --total", 3000),
            new Row("transactions of 4 puts, 300 clients", MANY + "txn-put --txn-ops 4 --val-size 256" + KEYS + " --total", 12_000),
            new Row("gets, 300 clients", MANY + "range /small --total", 50_000),
            new Row("puts, 1 client", "put --val-size 256" + KEYS + " --total", 2000),
            new Row("gets, 1 client", "range /small --total", 5000),
            new Row("guarded updates (STM), 50 clients", "--conns 10 --clients 50 stm --keys 10000 --val-size 256 --txn-wr-percent 100 --total", 8000),
            new Row("renewals of leases, 300 clients", MANY + "lease-keepalive --total", 30_000),
            new Row("renewals of leases, 1 client", "lease-keepalive --total", 4000),
            new Row("lists of 4 MB, 4 clients", "--conns 4 --clients 4 range /list/ /list0 --total", 200),
            new Row("pages of 500 values of 2 KB, 8 clients", "--conns 8 --clients 8 range /list/ /list0 --limit 500 --total", 800),
            new Row("watchers that begin 100 revisions ago, beside gets", "--conns 10 --clients 10 watch-get --streams 10 --events 100 --watchers", 10_000),
            new Row("puts with 100 watchers of previous values",
                    "--conns 10 --clients 10 watch-latency --streams 10 --watchers-per-stream 10 --prevkv --val-size 1024 --put-rate 10000 --put-total", 600));

    @Option(names = "--program", required = true, paramLabel = "PROGRAM", description = "etcd's tools/benchmark, of version 3.7")
    private Path program;

    @Option(names = "--only", defaultValue = "", description = "rows whose name contains this text")
    private String only;

    @Option(names = "--percent", defaultValue = "100", description = "length of each load, in percent of the usual one (default: ${DEFAULT-VALUE})")
    private int percent;

    @Option(names = "--warmups", defaultValue = "3", description = "times that all loads are run before the first round (default: ${DEFAULT-VALUE})")
    private int warmups;

    @Option(names = "--cold", description = "instead, measure the first 80,000 puts of a new cluster in each round")
    private boolean cold;

    /** @param arguments end with the option that takes the count */
    private record Row(String name, String arguments, int count) {
    }

    EtcdBenchmarkCommand() {
        super(3);
    }

    @Override
    void run(Runner runner) throws Exception {
        require(Files.isExecutable(program), "--program " + program + " is not an executable file");
        require(percent > 0 && warmups >= 0, "--percent must be positive, and --warmups must not be negative");
        ColumnTable table = ColumnTable.sideBySideWithRatios("load").median(0, "/s").median(0, "CPU µs").median(1, "p99 ms");
        if (cold) {
            runner.rounds(turn -> turn.row(table, FIRST_PUTS.name, measure(turn.start(MEMBERS, Security.TLS), FIRST_PUTS)));
            return;
        }
        List<Row> rows = ROWS.stream().filter(row -> row.name.contains(only)).toList();
        require(!rows.isEmpty(), "--only matches none of the rows: " + ROWS.stream().map(Row::name).collect(Collectors.joining("; ")));
        runner.startAll(MEMBERS, Security.TLS);
        runner.prepare(turn -> warmUp(turn.running(), rows));
        for (Row row : rows) {
            runner.rounds(turn -> turn.row(table, row.name, measure(turn.running(), row)));
        }
        runner.prepare(turn -> turn.record("private MiB of the largest member afterwards",
                turn.running().members().stream().mapToLong(member -> member.usage().privateBytes()).max().orElseThrow() / MIB));
    }

    private void warmUp(ClusterUnderTest cluster, List<Row> rows) throws Exception {
        put(cluster, "/small", KeySpace.value(256, 0));
        for (int key = 0; key < LISTED_KEYS; key++) {
            put(cluster, String.format(Locale.ROOT, "/list/%06d", key), KeySpace.value(LISTED_VALUE_BYTES, key));
        }
        for (int pass = 1; pass <= warmups; pass++) {
            for (Row row : rows) {
                System.err.println("  " + cluster.name() + ": warm-up " + pass + " of " + warmups + ": " + row.name);
                run(cluster, row);
            }
            // A server without compilers is idle at once, and gains nothing from another pass.
            if (!cluster.members().getFirst().isJvm()) {
                return;
            }
            cluster.awaitCompilers();
        }
    }

    private static void put(ClusterUnderTest cluster, String key, ByteString value) throws Exception {
        cluster.members().getFirst().connection()
                .await(PutCommand.PUT, PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(value).build().toByteArray());
    }

    /** The rate includes the start of the program and its handshakes, because its own rate is not always that of the row. */
    private double[] measure(ClusterUnderTest cluster, Row row) {
        double cpuSeconds = cluster.cpuSeconds();
        long startNanos = System.nanoTime();
        double p99Millis = run(cluster, row);
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        return new double[] {count(row) / seconds, 1e6 * (cluster.cpuSeconds() - cpuSeconds) / count(row), p99Millis};
    }

    private long count(Row row) {
        return Math.max(1, (long) row.count * percent / 100);
    }

    /** Returns the p99 in milliseconds. */
    private double run(ClusterUnderTest cluster, Row row) {
        List<String> words = new ArrayList<>(List.of(program.toString(), "--precise", "--endpoints",
                cluster.members().stream().map(member -> "https://" + member.addresses().endpoint()).collect(Collectors.joining(","))));
        words.addAll(cluster.members().getFirst().clientFlags());
        words.addAll(List.of((row.arguments + " " + count(row)).split(" ")));
        return Summary.slowMillis(cluster.name() + ": " + row.name, CommandResult.of(words).ok());
    }

    /** Reads the output of the program, whose exit code is 0 even if all requests have failed. */
    static final class Summary {
        private static final String ERRORS = "Error distribution:";
        private static final Pattern P99 = Pattern.compile("\\s99% in (\\S+) secs");
        private static final Pattern SLOWEST = Pattern.compile("Slowest:\\s+(\\S+) secs");

        private Summary() {
        }

        /** The p99 of the first report, or its longest time if it has too few requests for that. */
        static double slowMillis(String load, String printed) {
            if (printed.contains(ERRORS)) {
                throw new IllegalStateException(load + ": requests have failed: " + printed.substring(printed.indexOf(ERRORS) + ERRORS.length()).strip());
            }
            MatchResult found = P99.matcher(printed).results().findFirst().or(() -> SLOWEST.matcher(printed).results().findFirst())
                    .orElseThrow(() -> new IllegalStateException(load + ": the program has printed no summary"));
            return 1e3 * Double.parseDouble(found.group(1));
        }
    }
}
