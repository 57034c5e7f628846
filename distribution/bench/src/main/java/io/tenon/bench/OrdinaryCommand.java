package io.tenon.bench;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.tenon.bench.ClusterUnderTest.Security;
import io.tenon.wire.etcdserverpb.RangeRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tenon-bench ordinary}: the latency of members that have just started and get the few requests of a usual cluster. */
@Command(name = "ordinary", mixinStandardHelpOptions = true, sortOptions = false, description = {
    "Starts new clusters of each server in turn and sends puts and linearizable reads at a given rate; prints latencies, processor time and garbage "
        + "collections, window by window, in Markdown.",
    "",
    "Requests have planned times, from which their latency counts. The generator is slow at first, too: before it measures, it runs the same load on a "
        + "cluster of its own, which is the last --server."})
final class OrdinaryCommand implements Callable<Integer> {
    /** How long the load goes on beside a restart. */
    private static final int RESTART_SECONDS = 15;
    private static final int KEYS = 1_000;
    private static final long LONGEST_NANOS = 120_000_000_000L;
    private static final int DIGITS = 2;

    @Option(names = "--server", required = true, paramLabel = "NAME=COMMAND", description = "command that accepts etcd's flags; may be given several times")
    private List<String> servers;

    @Option(names = "--members", defaultValue = "3", description = "members of a cluster (default: ${DEFAULT-VALUE})")
    private int members;

    @Mixin
    private RequestRate rate;

    @Option(names = "--tls", description = "clients connect with TLS and certificates of their own, as kube-apiserver does")
    private boolean tls;

    @Option(names = "--windows", converter = UnitConverter.Seconds.class, split = ",", defaultValue = "30,30",
            description = "lengths of the measured windows in seconds, one after the other "
            + "(default: ${DEFAULT-VALUE})")
    private List<Integer> windows;

    @Option(names = "--rest", converter = UnitConverter.Seconds.class, defaultValue = "0",
            description = "seconds between a cluster's first answers and the load (default: ${DEFAULT-VALUE})")
    private int restSeconds;

    @Option(names = "--warmup", converter = UnitConverter.Seconds.class, defaultValue = "10",
            description = "seconds of load before the first measurement (default: ${DEFAULT-VALUE})")
    private int warmupSeconds;

    @Option(names = "--rounds", defaultValue = "1", description = "starts of each server; the medians are printed (default: ${DEFAULT-VALUE})")
    private int rounds;

    @Option(names = "--restarts", defaultValue = "0", description = "after the windows, kill a follower this many times and measure how long it takes until it "
            + "answers again, while the other members are under load (default: ${DEFAULT-VALUE})")
    private int restarts;

    /** What was measured in one cluster. */
    private record Round(List<Window> windows, List<Double> restartMillis) {
    }

    /** The latencies of a window in nanoseconds, and what the members had used when it began and when it ended. */
    private static final class Window {
        private final Histogram puts = new ConcurrentHistogram(LONGEST_NANOS, DIGITS);
        private final Histogram reads = new ConcurrentHistogram(LONGEST_NANOS, DIGITS);
        private final LongAdder failed = new LongAdder();
        private Usage used = new Usage(0, 0, 0);

        private void record(boolean put, Status status, long nanos) {
            if (status.isOk()) {
                (put ? puts : reads).recordValue(Math.min(nanos, LONGEST_NANOS));
            } else {
                failed.increment();
            }
        }
    }

    /** Of all members together. */
    private record Usage(double cpuSeconds, double collections, double collectionSeconds) {

        static Usage of(ClusterUnderTest cluster) throws IOException {
            double cpuSeconds = cluster.cpuSeconds();
            double collections = 0;
            double collectionSeconds = 0;
            for (MemberUnderTest member : cluster.members()) {
                Optional<Map<String, Double>> metrics = member.metrics();
                collections += ofCollector(metrics, "count");
                collectionSeconds += ofCollector(metrics, "sum");
            }
            return new Usage(cpuSeconds, collections, collectionSeconds);
        }

        /** Of the JVM or of Go; no number if the server does not tell. */
        private static double ofCollector(Optional<Map<String, Double>> metrics, String figure) {
            return metrics.map(all -> all.getOrDefault("jvm_gc_collection_seconds_" + figure, 0.0) + all.getOrDefault("go_gc_duration_seconds_" + figure, 0.0))
                    .orElse(Double.NaN);
        }

        Usage minus(Usage before) {
            return new Usage(cpuSeconds - before.cpuSeconds, collections - before.collections, collectionSeconds - before.collectionSeconds);
        }
    }

    @Override
    public Integer call() throws Exception {
        rate.validate();
        if (members < 1 || rounds < 1 || windows.stream().anyMatch(seconds -> seconds < 1)) {
            throw new IllegalArgumentException("--members, --rounds and --windows must be positive");
        }
        if (restarts > 0 && members < 3) {
            throw new IllegalArgumentException("--restarts needs --members 3 or more: the others must serve while one is down");
        }
        if (warmupSeconds > 0) {
            System.err.println("warming this generator up for " + warmupSeconds + " s");
            measure(servers.getLast(), List.of(warmupSeconds), 0);
        }
        Map<String, List<Round>> all = new LinkedHashMap<>();
        for (int round = 1; round <= rounds; round++) {
            for (String text : Rounds.order(servers, round - 1)) {
                Round each = measure(text, windows, restarts);
                String name = ClusterUnderTest.NamedCommand.parse(text).name();
                all.computeIfAbsent(name, _ -> new ArrayList<>()).add(each);
                System.err.printf("%-12s round %d  %,d answers, %,d failures%n", name, round,
                        each.windows.stream().mapToLong(window -> window.puts.getTotalCount() + window.reads.getTotalCount()).sum(),
                        each.windows.stream().mapToLong(window -> window.failed.sum()).sum());
            }
        }
        print(all);
        return 0;
    }

    private Round measure(String text, List<Integer> lengths, int kills) throws Exception {
        try (ClusterUnderTest cluster = new ClusterUnderTest(text, members, tls ? Security.TLS : Security.CLEARTEXT)) {
            cluster.launch();
            cluster.awaitFirstAnswers();
            TimeUnit.SECONDS.sleep(restSeconds);
            List<Window> all = IntStream.range(0, lengths.size()).mapToObj(_ -> new Window()).toList();
            // Looking at the members must not delay a request.
            try (ExecutorService looking = Executors.newSingleThreadExecutor()) {
                // No scrape competes with the first requests, so the first window also counts the collections of the start.
                List<Future<Usage>> looks = new ArrayList<>(List.of(looking.submit(() -> new Usage(cluster.cpuSeconds(), 0, 0))));
                long fromNanos = System.nanoTime();
                for (int at = 0; at < all.size(); at++) {
                    send(cluster.members(), all.get(at), fromNanos, lengths.get(at));
                    fromNanos += TimeUnit.SECONDS.toNanos(lengths.get(at));
                    looks.add(looking.submit(() -> Usage.of(cluster)));
                }
                for (int at = 0; at < all.size(); at++) {
                    all.get(at).used = looks.get(at + 1).get().minus(looks.get(at).get());
                }
            }
            List<Double> restartMillis = new ArrayList<>();
            for (int kill = 0; kill < kills; kill++) {
                restartMillis.add(restartMillis(cluster));
            }
            return new Round(all, restartMillis);
        }
    }

    private double restartMillis(ClusterUnderTest cluster) throws Exception {
        MemberUnderTest member = cluster.followers().getFirst();
        List<MemberUnderTest> others = cluster.members().stream().filter(other -> other != member).toList();
        try (ExecutorService loading = Executors.newSingleThreadExecutor()) {
            Future<?> load = loading.submit(() -> send(others, new Window(), System.nanoTime(), RESTART_SECONDS));
            member.kill();
            long fromNanos = System.nanoTime();
            member.launch();
            cluster.awaitFirstAnswer(member);
            double millis = (System.nanoTime() - fromNanos) / 1e6;
            load.get();
            return millis;
        }
    }

    /** Starts the requests of a window at their times, answered or not, spread evenly over the members. */
    private void send(List<MemberUnderTest> targets, Window window, long fromNanos, int seconds) {
        KeySpace keys = new KeySpace(LoadOptions.of(List.of(), "--key-space", Integer.toString(KEYS)));
        ByteString value = KeySpace.value(256, 1);
        for (long number = 0; number < (long) rate.perSecond() * seconds; number++) {
            long plannedNanos = rate.awaitTurn(fromNanos, number);
            boolean put = rate.isPut(number);
            byte[] request = put ? PutCommand.put(keys, value) : RangeRequest.newBuilder().setKey(keys.next()).build().toByteArray();
            MemberUnderTest member = targets.get((int) (number / 2 % targets.size()));
            Connections.call(member.connection().channel(0), put ? PutCommand.PUT : RangeCommand.RANGE, request,
                    (status, _) -> window.record(put, status, System.nanoTime() - plannedNanos));
        }
    }

    private void print(Map<String, List<Round>> all) {
        System.out.println("| seconds | server | put p50 ms | p99 | longest | read p50 ms | p99 | longest | CPU s | collections | ms in them | failed |");
        System.out.println("|---|---|" + "---:|".repeat(10));
        int from = 0;
        for (int at = 0; at < windows.size(); at++) {
            int to = from + windows.get(at);
            for (Map.Entry<String, List<Round>> server : all.entrySet()) {
                int number = at;
                List<Window> seen = server.getValue().stream().map(round -> round.windows.get(number)).toList();
                System.out.printf("| %d to %d | %s | %s | %s | %.1f | %.0f | %,.0f | %.0f |%n", from, to, server.getKey(),
                        latencies(seen, window -> window.puts), latencies(seen, window -> window.reads), median(seen, window -> window.used.cpuSeconds),
                        median(seen, window -> window.used.collections), median(seen, window -> window.used.collectionSeconds * 1e3),
                        median(seen, window -> window.failed.sum()));
            }
            from = to;
        }
        if (restarts > 0) {
            System.out.printf("%n| server | restarts | median ms | longest |%n|---|---:|---:|---:|%n");
            all.forEach((name, each) -> {
                double[] millis = each.stream().flatMap(round -> round.restartMillis.stream()).mapToDouble(took -> took).toArray();
                System.out.printf("| %s | %d | %,.0f | %,.0f |%n", name, millis.length, ResultTable.median(millis), Arrays.stream(millis).max().orElseThrow());
            });
        }
    }

    private static String latencies(List<Window> seen, Function<Window, Histogram> kind) {
        return DoubleStream.of(50, 99, 100).mapToObj(percentile -> {
            double[] millis = seen.stream().mapToDouble(window -> kind.apply(window).getValueAtPercentile(percentile) / 1e6).toArray();
            return percentile == 100 ? String.format("%.1f", Arrays.stream(millis).max().orElseThrow()) : Rounds.withSpread("%.1f", millis);
        }).collect(Collectors.joining(" | "));
    }

    private static double median(List<Window> seen, ToDoubleFunction<Window> figure) {
        return ResultTable.median(seen.stream().mapToDouble(figure).toArray());
    }
}
