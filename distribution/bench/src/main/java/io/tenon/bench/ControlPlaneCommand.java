package io.tenon.bench;

import io.tenon.bench.ControlPlaneTimes.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tenon-bench control-plane}: the requests, object sizes and watchers of a large Kubernetes cluster. */
@Command(name = "control-plane", mixinStandardHelpOptions = true, sortOptions = false, description = {
    "Starts a new cluster of each server in turn, and uses it as three API servers of a large Kubernetes cluster do. Prints a table in Markdown.",
    "",
    "A round creates node leases and pods. Then it sends guarded updates, gets and events at fixed rates, with three watchers of each resource and periodic "
        + "compactions. Under that load it lists all pods. At the end it kills a member and starts it again.",
    "",
    "Latency counts from the planned time of a request. The generator warms up on a small cluster of the last --server."})
final class ControlPlaneCommand implements Callable<Integer> {
    private static final List<String> FLAGS = List.of("--quota-backend-bytes", Long.toString(64L << 30));
    private static final int WARMUP_PODS = 2_000;
    private static final double MIB = 1 << 20;

    @Option(names = "--server", required = true, paramLabel = "NAME=COMMAND", description = "first the server to measure, then the baseline")
    private List<String> servers;

    @Option(names = "--members", defaultValue = "3", description = "members of a cluster (default: ${DEFAULT-VALUE})")
    private int members;

    @Mixin
    private ControlPlaneOptions options;

    @Option(names = "--seconds", converter = UnitConverter.Seconds.class, defaultValue = "60",
            description = "measured time of the load (default: ${DEFAULT-VALUE})")
    private int seconds;

    @Option(names = "--warmup", converter = UnitConverter.Seconds.class, defaultValue = "5",
            description = "seconds of load that warm up the generator (default: ${DEFAULT-VALUE})")
    private int warmupSeconds;

    @Option(names = "--rounds", defaultValue = "1", description = "clusters of each server, in alternating order (default: ${DEFAULT-VALUE})")
    private int rounds;

    @Option(names = "--maintenance", description = "after the restart, and under the load: takes a snapshot, adds a learner, and swaps Tenon's engine to "
            + "rocksdb. The disk needs twice the size of the pods")
    private boolean maintenance;

    @Override
    public Integer call() throws Exception {
        options.validate();
        if (members < 1 || seconds < 1 || rounds < 1) {
            throw new IllegalArgumentException("--members, --seconds and --rounds must be positive");
        }
        List<String> names = ClusterUnderTest.NamedCommand.names(servers);
        if (warmupSeconds > 0) {
            System.err.println("warming this generator up");
            try (ClusterUnderTest cluster = new ClusterUnderTest(servers.getLast(), 1, options.security())) {
                new Round(cluster, options.withPods(WARMUP_PODS)).load(warmupSeconds);
            }
        }
        FigureTable table = new FigureTable(names);
        for (int round = 0; round < rounds; round++) {
            for (String server : Rounds.order(servers, round)) {
                try (ClusterUnderTest cluster = new ClusterUnderTest(server, members, options.security())) {
                    System.err.printf("%s, round %d of %d%n", cluster.name(), round + 1, rounds);
                    Round measured = new Round(cluster, options);
                    HostTime before = HostTime.now();
                    ControlPlaneLoad ended = measured.load(seconds);
                    measured.restart();
                    if (maintenance) {
                        measured.maintain(ended);
                    }
                    measured.record(HostTime.FIGURE, HostTime.now().stolenPercentSince(before));
                    measured.record("failures", (double) measured.failures);
                    table.add(cluster.name(), measured.figures);
                }
            }
        }
        table.print(System.out);
        return 0;
    }

    /** The steps on one new cluster, and their figures. */
    private static final class Round {
        private final ClusterUnderTest cluster;
        private final ControlPlaneOptions options;
        private final Map<String, Double> figures = new LinkedHashMap<>();
        private long failures;

        Round(ClusterUnderTest cluster, ControlPlaneOptions options) {
            this.cluster = cluster;
            this.options = options;
        }

        /** Long rounds show each figure as soon as it is known. */
        void record(String name, double value) {
            System.err.printf("  %s: %,.1f%n", name, value);
            figures.put(name, value);
        }

        /** Returns the load, which has ended. */
        ControlPlaneLoad load(int seconds) throws Exception {
            cluster.launch(FLAGS);
            cluster.awaitFirstAnswers();
            try (var load = new ControlPlaneLoad(options, cluster.access())) {
                long startNanos = System.nanoTime();
                double cpuBefore = cluster.cpuSeconds();
                load.create();
                record("creating the objects, s", secondsSince(startNanos));
                double cpuCreated = cluster.cpuSeconds();
                record("CPU of all members meanwhile, s", cpuCreated - cpuBefore);
                long faultsCreated = majorFaults();
                load.watch();
                ControlPlaneTimes times = counted(load.runFor(seconds));
                for (Kind kind : Kind.values()) {
                    record(kind.title() + " p50, ms", times.millis(kind, 50));
                    record(kind.title() + " p99, ms", times.millis(kind, 99));
                }
                record("CPU of all members under the load, s", cluster.cpuSeconds() - cpuCreated);
                record("major page faults meanwhile", (double) (majorFaults() - faultsCreated));
                load.stopCompacting();
                under(load, "listing all pods", load::listPods);
                record("resident memory of the largest member, MiB",
                        cluster.members().stream().mapToLong(member -> member.usage().residentBytes()).max().orElseThrow() / MIB);
                record("store on disk, MiB", cluster.leader().storeBytes() / MIB);
                return load;
            }
        }

        /** etcd maps its store, so each page that the system has evicted is a fault. */
        private long majorFaults() {
            return cluster.members().stream().mapToLong(member -> member.usage().majorFaults()).sum();
        }

        void maintain(ControlPlaneLoad before) throws Exception {
            MaintenanceSteps steps = new MaintenanceSteps(cluster);
            try (var load = new ControlPlaneLoad(before)) {
                load.watch();
                under(load, "taking a snapshot", steps::takeSnapshot);
                List<MemberUnderTest> learners = new ArrayList<>();
                under(load, "adding a member", () -> learners.add(steps.addLearner(FLAGS)));
                steps.remove(learners.getFirst());
                if (steps.canSwap()) {
                    under(load, "swapping the engine", () -> steps.swapTo("rocksdb"));
                }
            }
        }

        /** An operation that blocks. */
        private interface Step {
            void run() throws Exception;
        }

        /** Measures a step, and the load meanwhile. */
        private void under(ControlPlaneLoad load, String name, Step step) throws Exception {
            try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
                Future<Double> stepSeconds = thread.submit(() -> {
                    long startNanos = System.nanoTime();
                    step.run();
                    return secondsSince(startNanos);
                });
                ControlPlaneTimes times = counted(load.runUntil(stepSeconds::isDone));
                record(name + " under the load, s", stepSeconds.get());
                record("node lease p99 while " + name + ", ms", times.millis(Kind.NODE_LEASE, 99));
            }
        }

        private ControlPlaneTimes counted(ControlPlaneTimes times) {
            failures += times.printFailures(cluster.name());
            return times;
        }

        void restart() throws Exception {
            MemberUnderTest member = cluster.followers().stream().findFirst().orElse(cluster.members().getFirst());
            member.kill();
            long startNanos = System.nanoTime();
            member.launch();
            cluster.awaitFirstAnswer(member);
            record("restart after a kill, s", secondsSince(startNanos));
        }

        private static double secondsSince(long startNanos) {
            return (System.nanoTime() - startNanos) / 1e9;
        }
    }
}
