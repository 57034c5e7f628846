package io.tenon.bench;

import io.tenon.bench.ClusterUnderTest.Security;
import io.tenon.bench.Runner.Turn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.DoubleStream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tenon-bench kubernetes}: the latency that users of a Kubernetes control plane see. */
@Command(name = "kubernetes", description = {
    "Starts a new cluster of three for each server in turn, and kube-apiserver on it with TLS. Creates, reads, replaces and deletes ConfigMaps at a given "
        + "rate, and prints the latencies in Markdown.",
    "",
    "The generator is slow at first, too: before it measures, it runs the same load on the last --server.",
    "",
    "With --workloads it measures the links between the members instead. It records once what kube-apiserver writes while different workloads are "
        + "installed, updated and scaled. Then it replays these writes on each server, through relays that count and limit the bytes between the members."})
final class KubernetesCommand extends Preset {
    private static final List<String> METHODS = List.of("POST", "GET", "PUT", "DELETE");
    private static final String CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
    private static final int DIGITS = 2;

    @Option(names = "--kube-apiserver", paramLabel = "PROGRAM", description = "the program kube-apiserver")
    private Optional<Path> program = Optional.empty();

    @Option(names = "--kubernetes", paramLabel = "DIR",
            description = "instead of that: a folder with kube-apiserver, kube-controller-manager and kube-scheduler, or with a folder bin that has them")
    private Optional<Path> folder = Optional.empty();

    @Option(names = "--rate", defaultValue = "32", description = "ConfigMaps per second; each takes four requests (default: ${DEFAULT-VALUE})")
    private int rate;

    @Option(names = "--seconds", converter = UnitConverter.Seconds.class, defaultValue = "60", description = "measured time (default: ${DEFAULT-VALUE})")
    private int seconds;

    @Option(names = "--warmup", converter = UnitConverter.Seconds.class, defaultValue = "10",
            description = "seconds of load before the first measurement (default: ${DEFAULT-VALUE})")
    private int warmupSeconds;

    @Mixin
    private LinkMeasurement links;

    KubernetesCommand() {
        super(1);
    }

    @Override
    void run(Runner runner) throws Exception {
        if (links.isChosen()) {
            links.measure(runner, this::apiServer);
            return;
        }
        requirePositive("--rate and --seconds", rate, seconds);
        Path apiServer = apiServer();
        ColumnTable table = ColumnTable.rowForEachServer(ColumnTable.SERVER)
                .spread(1, "create p50 ms", "p99", "get p50 ms", "p99", "update p50 ms", "p99", "delete p50 ms", "p99", "CPU s").spread(0, "failed");
        if (warmupSeconds > 0) {
            runner.warmGenerator(turn -> measure(turn, apiServer, warmupSeconds));
        }
        runner.rounds(turn -> turn.row(table, "", measure(turn, apiServer, seconds)));
    }

    private Path apiServer() {
        return program.or(() -> folder.map(KubernetesCommand::apiServerIn)).filter(Files::isExecutable)
                .orElseThrow(() -> new IllegalArgumentException("--kube-apiserver must name a program, or --kubernetes its folder"));
    }

    /** @param folder the option {@code --kubernetes} */
    static Path apiServerIn(Path folder) {
        return (Files.isDirectory(folder.resolve("bin")) ? folder.resolve("bin") : folder).resolve("kube-apiserver");
    }

    /** Returns the values of a row of the table. */
    private double[] measure(Turn turn, Path apiServer, int loadSeconds) throws Exception {
        ClusterUnderTest cluster = turn.start(3, Security.TLS);
        try (KubernetesProcesses api = new KubernetesProcesses(apiServer, cluster)) {
            api.startApiServer();
            ConfigMapUser user = new ConfigMapUser(api);
            double cpuBefore = cluster.cpuSeconds();
            List<CompletableFuture<?>> all = new ArrayList<>();
            long fromNanos = System.nanoTime();
            for (int number = 0; number < rate * loadSeconds; number++) {
                long plannedNanos = fromNanos + TimeUnit.SECONDS.toNanos(number) / rate;
                TimeUnit.NANOSECONDS.sleep(plannedNanos - System.nanoTime());
                all.add(user.use("bench-" + number, 0, plannedNanos));
            }
            all.forEach(CompletableFuture::join);
            DoubleStream millis = user.latencies.stream()
                    .flatMapToDouble(nanos -> DoubleStream.of(nanos.getValueAtPercentile(50) / 1e6, nanos.getValueAtPercentile(99) / 1e6));
            return DoubleStream.concat(millis, DoubleStream.of(cluster.cpuSeconds() - cpuBefore, user.failed.doubleValue())).toArray();
        }
    }

    /** A client of kube-apiserver, and its latencies. Thread-safe. */
    private static final class ConfigMapUser {
        private final KubernetesProcesses api;
        /** In the order of {@link #METHODS}. */
        private final List<Histogram> latencies = METHODS.stream().<Histogram>map(_ -> new ConcurrentHistogram(DIGITS)).toList();
        private final LongAdder failed = new LongAdder();

        ConfigMapUser(KubernetesProcesses api) {
            this.api = api;
        }

        /** Sends the requests for one ConfigMap from a step on, each when the one before is answered. */
        CompletableFuture<?> use(String name, int step, long fromNanos) {
            String method = METHODS.get(step);
            String body = "{\"metadata\":{\"name\":\"" + name + "\"},\"data\":{\"value\":\"" + method.repeat(64) + "\"}}";
            return api.succeeds(method, step == 0 ? CONFIG_MAPS : CONFIG_MAPS + "/" + name, method.startsWith("P") ? body : "").thenCompose(succeeded -> {
                long nowNanos = System.nanoTime();
                if (succeeded) {
                    latencies.get(step).recordValue(Math.max(0, nowNanos - fromNanos));
                } else {
                    failed.increment();
                }
                return succeeded && step + 1 < METHODS.size() ? use(name, step + 1, nowNanos) : CompletableFuture.completedFuture(null);
            });
        }
    }
}
