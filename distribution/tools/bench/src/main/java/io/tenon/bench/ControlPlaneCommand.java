package io.tenon.bench;

import io.tenon.bench.ControlPlaneTimes.Kind;
import io.tenon.bench.Runner.Turn;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tenon-bench control-plane}: the requests, object sizes and watchers of a large Kubernetes cluster. */
@Command(name = "control-plane", description = {
    "Starts a new cluster of each server in turn, and uses it as three API servers of a large Kubernetes cluster do. Prints a table in Markdown.",
    "",
    "A round creates node leases and pods. Then it sends guarded updates, gets and events at fixed rates, with three watchers of each resource and periodic "
        + "compactions. Under that load it lists all pods. At the end it kills a member and starts it again.",
    "",
    "Latency counts from the planned time of a request. The generator warms up on a small cluster of the last --server."})
final class ControlPlaneCommand extends Preset {
    private static final List<String> FLAGS = List.of("--quota-backend-bytes", Long.toString(64L << 30));
    private static final int WARMUP_PODS = 2_000;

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

    @Option(names = "--maintenance", description = "after the restart, and under the load: takes a snapshot, adds a learner, and swaps Tenon's engine to "
            + "rocksdb. The disk needs twice the size of the pods")
    private boolean maintenance;

    ControlPlaneCommand() {
        super(1);
    }

    @Override
    void run(Runner runner) throws Exception {
        options.validate();
        requirePositive("--members and --seconds", members, seconds);
        if (warmupSeconds > 0) {
            runner.warmGenerator(turn -> new Round(turn, turn.cluster(1, options.security()), options.withPods(WARMUP_PODS)).load(warmupSeconds));
        }
        runner.rounds(turn -> turn.table("", _ -> {
            Round round = new Round(turn, turn.cluster(members, options.security()), options);
            ControlPlaneLoad ended = round.load(seconds);
            round.restart();
            if (maintenance) {
                round.maintain(ended);
            }
            turn.record("failures", (double) round.failures);
        }));
    }

    /** The steps on one new cluster. */
    private static final class Round {
        private final Turn turn;
        private final ClusterUnderTest cluster;
        private final ControlPlaneOptions options;
        private long failures;

        Round(Turn turn, ClusterUnderTest cluster, ControlPlaneOptions options) {
            this.turn = turn;
            this.cluster = cluster;
            this.options = options;
        }

        /** Returns the load, which has ended. */
        ControlPlaneLoad load(int seconds) throws Exception {
            cluster.start(FLAGS.toArray(String[]::new));
            try (var load = new ControlPlaneLoad(options, cluster.access())) {
                long startNanos = System.nanoTime();
                double cpuBefore = cluster.cpuSeconds();
                load.create();
                turn.record("creating the objects, s", secondsSince(startNanos));
                double cpuCreated = cluster.cpuSeconds();
                turn.record("CPU of all members meanwhile, s", cpuCreated - cpuBefore);
                long faultsCreated = majorFaults();
                load.watch();
                ControlPlaneTimes times = counted(load.runFor(seconds));
                for (Kind kind : Kind.values()) {
                    turn.record(kind.title() + " p50, ms", times.millis(kind, 50));
                    turn.record(kind.title() + " p99, ms", times.millis(kind, 99));
                }
                turn.record("CPU of all members under the load, s", cluster.cpuSeconds() - cpuCreated);
                turn.record("major page faults meanwhile", (double) (majorFaults() - faultsCreated));
                load.stopCompacting();
                under(load, "listing all pods", load::listPods);
                turn.record("resident memory of the largest member, MiB",
                        cluster.members().stream().mapToLong(member -> member.usage().residentBytes()).max().orElseThrow() / MIB);
                turn.record("store on disk, MiB", cluster.leader().storeBytes() / MIB);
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
                turn.record(name + " under the load, s", stepSeconds.get());
                turn.record("node lease p99 while " + name + ", ms", times.millis(Kind.NODE_LEASE, 99));
            }
        }

        private ControlPlaneTimes counted(ControlPlaneTimes times) {
            failures += times.printFailures(cluster.name());
            return times;
        }

        void restart() throws Exception {
            MemberUnderTest member = cluster.followers().stream().findFirst().orElse(cluster.members().getFirst());
            member.kill();
            turn.record("restart after a kill, s", cluster.relaunchSeconds(member));
        }

        private static double secondsSince(long startNanos) {
            return (System.nanoTime() - startNanos) / 1e9;
        }
    }
}
