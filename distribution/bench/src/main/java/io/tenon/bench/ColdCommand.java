package io.tenon.bench;

import io.grpc.Status;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code tenon-bench cold}: the throughput of a new server under full load, second by second from its first answer. */
@Command(name = "cold", mixinStandardHelpOptions = true, sortOptions = false, description = {
    "Sends requests at full load to servers that have just started; prints requests per second and the 99th percentile, second by second, in Markdown.",
    "",
    "A generator that has just started is slow, too. So it first runs the same load for 10 s on a server of its own, which is the last --server, and "
        + "measures none before that. For a load that reads, the server is filled and started again before it is measured."})
final class ColdCommand implements Callable<Integer> {
    private static final int WARM_SECONDS = 10;
    private static final String READS = "range";
    private static final List<String> LOADS = List.of("put", READS, "txn-put", "stm", "lease-keepalive");

    @Option(names = "--server", required = true, paramLabel = "NAME=COMMAND", description = "command that accepts etcd's flags; may be given several times")
    private List<String> servers;

    @Option(names = "--load", defaultValue = "put", description = "put, range, txn-put, stm or lease-keepalive, with options of that command if there are any: "
            + "--load \"txn-put --operations 8\" (default: ${DEFAULT-VALUE})")
    private String load;

    @Option(names = "--seconds", converter = UnitConverter.Seconds.class, defaultValue = "20", description = "measured time (default: ${DEFAULT-VALUE})")
    private int seconds;

    @Option(names = "--clients", defaultValue = "64", description = "requests in flight, on a quarter as many connections (default: ${DEFAULT-VALUE})")
    private int clients;

    @Option(names = "--rounds", defaultValue = "3", description = "starts of each server; the medians are printed (default: ${DEFAULT-VALUE})")
    private int rounds;

    /** The seconds of one server over all rounds. */
    private record Seen(String server, List<List<Histogram>> rounds) {
    }

    @Override
    public Integer call() throws Exception {
        if (!LOADS.contains(load.split(" ")[0])) {
            throw new IllegalArgumentException("--load " + load + " is none of " + String.join(", ", LOADS));
        }
        System.err.println("warming this generator up for " + WARM_SECONDS + " s");
        measure(servers.getLast(), WARM_SECONDS);
        List<Seen> all = new ArrayList<>();
        servers.forEach(text -> all.add(new Seen(text.substring(0, text.indexOf('=')), new ArrayList<>())));
        for (int round = 1; round <= rounds; round++) {
            for (int at : Rounds.order(IntStream.range(0, servers.size()).boxed().toList(), round - 1)) {
                List<Histogram> each = measure(servers.get(at), seconds);
                all.get(at).rounds.add(each);
                System.err.printf("%-12s round %d  %,d requests in %d s%n", all.get(at).server, round,
                        each.stream().mapToLong(Histogram::getTotalCount).sum(), seconds);
            }
        }
        print(all, System.out);
        return 0;
    }

    private List<Histogram> measure(String text, int duration) throws Exception {
        try (ServerUnderTest server = ServerUnderTest.of(text)) {
            server.startMillis();
            String line = load + " --clients " + clients + " --connections " + Math.max(1, clients / 4);
            if (load.startsWith(READS)) {
                LoadCommand.measure(line + " --total 1", server, 1, 0);
                server.stopMillis();
                server.startMillis();
                line += " --no-fill";
            }
            LatencyBySecond bySecond = new LatencyBySecond(duration);
            LoadResult result = LoadCommand.parse(line, server, duration, 0).measure(bySecond::record);
            if (!result.errors().isEmpty()) {
                throw new IllegalStateException(server.name() + ": " + load + " failed: " + result.errors());
            }
            return bySecond.seconds();
        }
    }

    private void print(List<Seen> all, PrintStream out) {
        out.println("| second |" + String.join("", all.stream().map(seen -> " " + seen.server + " /s | p99 ms |").toList()));
        out.println("|---:|" + "---:|---:|".repeat(all.size()));
        for (int second = 0; second < seconds; second++) {
            int at = second;
            StringBuilder row = new StringBuilder("| " + (second + 1) + " |");
            for (Seen seen : all) {
                row.append(String.format(" %,.0f | %,.1f |", median(seen, at, Histogram::getTotalCount),
                        median(seen, at, each -> each.getValueAtPercentile(99)) / 1e6));
            }
            out.println(row);
        }
    }

    private static double median(Seen seen, int second, ToLongFunction<Histogram> figure) {
        return ResultTable.median(seen.rounds.stream().mapToDouble(round -> figure.applyAsLong(round.get(second))).toArray());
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
