package io.tenon.bench;

import io.grpc.Status;
import io.tenon.bench.ClusterUnderTest.Security;
import io.tenon.bench.Runner.Turn;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code tenon-bench cold}: the throughput of a new server under full load, second by second from its first answer. */
@Command(name = "cold", description = {
    "Sends requests at full load to servers that have just started; prints requests per second and the 99th percentile, second by second, in Markdown.",
    "",
    "A generator that has just started is slow, too. So it first runs the same load for 10 s on a server of its own, which is the last --server, and "
        + "measures none before that. For a load that reads, the server is filled and started again before it is measured."})
final class ColdCommand extends Preset {
    private static final int WARM_SECONDS = 10;
    private static final int MAX_TOTAL_SECONDS = 86_400;
    private static final String READS = "range";
    private static final List<String> LOADS = List.of("put", READS, "txn-put", "stm", "lease-keepalive");

    @Option(names = "--load", defaultValue = "put", description = "put, range, txn-put, stm or lease-keepalive, with options of that command if there are any: "
            + "--load \"txn-put --operations 8\" (default: ${DEFAULT-VALUE})")
    private String load;

    @Option(names = "--seconds", converter = UnitConverter.Seconds.class, defaultValue = "20", description = "measured time (default: ${DEFAULT-VALUE})")
    private int seconds;

    @Option(names = "--clients", defaultValue = "64", description = "requests in flight, on a quarter as many connections (default: ${DEFAULT-VALUE})")
    private int clients;

    @Option(names = "--members", defaultValue = "1", description = "members of a cluster (default: ${DEFAULT-VALUE})")
    private int members;

    @Option(names = "--tls", description = "give clients and peers RSA certificates, as kubeadm does")
    private boolean tls;

    @Option(names = "--total", description = "instead of single seconds, measure this many requests together, however long they take")
    private Optional<Integer> total = Optional.empty();

    @Option(names = "--lean", description = "add this option to the load, which has to be put or range")
    private boolean lean;

    ColdCommand() {
        super(3);
    }

    @Override
    void run(Runner runner) throws Exception {
        require(LOADS.contains(load.split(" ", 2)[0]), "--load " + load + " is none of " + String.join(", ", LOADS));
        requirePositive("--seconds, --members and --total", seconds, members, total.orElse(1));
        runner.warmGenerator(turn -> loadOfNewCluster(turn, " --seconds " + WARM_SECONDS).measure().withoutFailures());
        ColumnTable table = ColumnTable.sideBySide("second").median(0, "/s").median(1, "p99 ms");
        runner.rounds(total.isPresent() ? turn -> turn.table("", this::measureTotal) : turn -> {
            LatencyBySecond bySecond = new LatencyBySecond(seconds);
            loadOfNewCluster(turn, " --seconds " + seconds).measure(bySecond::record).withoutFailures();
            for (int second = 0; second < seconds; second++) {
                Histogram nanos = bySecond.seconds().get(second);
                turn.row(table, Integer.toString(second + 1), (double) nanos.getTotalCount(), nanos.getValueAtPercentile(99) / 1e6);
            }
        });
    }

    private void measureTotal(Turn turn) throws Exception {
        LoadResult result = loadOfNewCluster(turn, " --seconds " + MAX_TOTAL_SECONDS + " --total " + total.orElseThrow()).measure().withoutFailures();
        turn.record("requests a second", result.perSecond());
        turn.record("p99, ms", result.p99Millis());
        turn.record("CPU of all members a request, µs", result.cpuMicros());
        turn.record("CPU of the generator a request, µs", result.generatorCpuMicros());
    }

    private LoadCommand loadOfNewCluster(Turn turn, String length) throws Exception {
        ClusterUnderTest cluster = turn.start(members, Security.of(tls));
        String line = load + (lean ? " --lean" : "") + " --warmup 0 --clients " + clients + " --connections " + Math.max(1, clients / 4);
        if (load.startsWith(READS)) {
            cluster.load(line + " --total 1").measure();
            cluster.members().forEach(MemberUnderTest::stop);
            cluster.start();
            line += LoadRows.EXISTING_KEYS;
        }
        return cluster.load(line + length);
    }

    /** The latencies of one load, second by second. */
    private static final class LatencyBySecond {
        private static final long LONGEST_NANOS = 120_000_000_000L;
        private static final long SECOND_NANOS = 1_000_000_000L;
        private static final int DIGITS = 2;

        private final List<Histogram> seconds;
        private volatile long fromNanos;

        LatencyBySecond(int seconds) {
            this.seconds = IntStream.range(0, seconds).<Histogram>mapToObj(_ -> new ConcurrentHistogram(LONGEST_NANOS, DIGITS)).toList();
        }

        /** Latencies in nanoseconds of the requests that succeeded, by the second in which they ended. */
        List<Histogram> seconds() {
            return seconds;
        }

        /** The same load, recorded here. */
        Load record(Load load) {
            return new Load() {
                @Override
                public void prepare() throws Exception {
                    load.prepare();
                    fromNanos = System.nanoTime();
                }

                @Override
                public void start(int client, Consumer<Status> done) {
                    long begunNanos = System.nanoTime();
                    load.start(client, status -> {
                        ended(status, begunNanos, System.nanoTime());
                        done.accept(status);
                    });
                }
            };
        }

        private void ended(Status status, long begunNanos, long nowNanos) {
            int second = (int) ((nowNanos - fromNanos) / SECOND_NANOS);
            if (status.isOk() && second < seconds.size()) {
                seconds.get(second).recordValue(Math.min(nowNanos - begunNanos, LONGEST_NANOS));
            }
        }
    }
}
