package io.tenon.bench;

import io.tenon.bench.ClusterUnderTest.NamedCommand;
import io.tenon.bench.ControlPlaneTimes.Kind;
import io.tenon.bench.Runner.Turn;
import io.tenon.servers.CommandResult;
import io.tenon.servers.ServerAddresses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tenon-bench restart}: what the clients of a control plane notice when a member with a core of its own restarts. */
@Command(name = "restart", description = {
    "Restarts one member of each server under the load of control-plane, and prints a table in Markdown for each part. The member has one core. Two members "
            + "of the last --server and the load have the other cores. Clients keep sending, and resume their watches. It needs taskset, and two cores.",
    "",
    "idle: the member restarts without load.",
    "local: one API server knows only this member, as with kubeadm, and gets all requests while the member is healthy.",
    "all: each API server knows all members, and uses the connected ones in turn.",
    "warm: as local, without a restart, after --warmup-requests."})
final class RestartCommand extends Preset {
    private static final List<Integer> THIS_MEMBER = List.of(0);
    private static final List<Integer> OTHER_MEMBERS = List.of(1, 2);
    private static final int SECONDS_BEFORE_RESTART = 2;
    private static final int OPEN_IN_WARMUP = 8;
    private static final int MAX_GENERATOR_WARMUP_REQUESTS = 10_000;

    @Mixin
    private ControlPlaneOptions options;

    @Option(names = "--parts", split = ",", defaultValue = "idle,local,all,warm", paramLabel = "PART",
            description = "the parts to measure (default: ${DEFAULT-VALUE})")
    private Set<Part> parts;

    @Option(names = "--seconds", converter = UnitConverter.Seconds.class, defaultValue = "10", description = "length of a window (default: ${DEFAULT-VALUE})")
    private int seconds;

    @Option(names = "--windows", defaultValue = "2", description = "windows of the part local, after the member is healthy (default: ${DEFAULT-VALUE})")
    private int windows;

    @Option(names = "--warmup-requests", defaultValue = "60000", description = "requests that make a member warm (default: ${DEFAULT-VALUE})")
    private int warmupRequests;

    @Option(names = "--shared-cores", description = "measure three members of each server instead, which share all cores with the load. They get "
            + "--warmup-requests before the first part")
    private boolean sharedCores;

    private enum Part { IDLE, LOCAL, ALL, WARM }

    /** The core of the measured member, and those of all other processes, as taskset reads them. */
    record Cores(String member, String others) {
        /** @param allowed as Linux lists them, such as {@code 0-3,8} */
        static Cores of(String allowed) {
            List<String> all = Stream.of(allowed.strip().split(",")).map(range -> range.split("-"))
                    .flatMapToInt(ends -> IntStream.rangeClosed(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1])))
                    .mapToObj(Integer::toString).toList();
            if (all.size() < 2) {
                throw new IllegalArgumentException("restart needs two cores, and this process may use only core " + all.getFirst());
            }
            return new Cores(all.getFirst(), String.join(",", all.subList(1, all.size())));
        }
    }

    RestartCommand() {
        super(1);
    }

    @Override
    void run(Runner runner) throws Exception {
        options.validate();
        requirePositive("--seconds, --windows and --warmup-requests", seconds, windows, warmupRequests);
        String allowed = Files.readAllLines(Path.of("/proc/self/status")).stream().filter(line -> line.startsWith("Cpus_allowed_list:")).findFirst()
                .orElseThrow().split(":", 2)[1].strip();
        Cores cores = sharedCores ? new Cores(allowed, allowed) : Cores.of(allowed);
        runner.warmGenerator(turn -> ControlPlaneLoad.warmGenerator(turn.start(1, options.security()), options,
                Math.min(warmupRequests, MAX_GENERATOR_WARMUP_REQUESTS), OPEN_IN_WARMUP));
        runOn(cores.others());
        try {
            runner.rounds(turn -> {
                NamedCommand peer = sharedCores ? turn.server() : runner.servers().getLast();
                List<NamedCommand> members = List.of(peer, peer, turn.server().on(cores.member()));
                new Round(turn, turn.own(new ClusterUnderTest(members, options.security(), ServerAddresses::loopback))).run();
            });
        } finally {
            // The report runs further commands in this process.
            runOn(allowed);
        }
    }

    /** Moves all threads of this process. Processes that it starts later inherit the cores. */
    private static void runOn(String cores) {
        CommandResult.of("taskset", "-a", "-c", "-p", cores, Long.toString(ProcessHandle.current().pid())).ok();
    }

    /** The steps beside which a load runs. */
    private interface Steps {
        void run(ControlPlaneTimes times) throws Exception;
    }

    /** The parts on one cluster, whose last member is measured. */
    private final class Round {
        private final ClusterUnderTest cluster;
        private final MemberUnderTest member;
        private final Turn turn;

        Round(Turn turn, ClusterUnderTest cluster) {
            this.turn = turn;
            this.cluster = cluster;
            member = cluster.members().getLast();
        }

        void run() throws Exception {
            cluster.start();
            // A leader would first hand over, which "rolling" measures. So each server is restarted as a follower.
            if (member.leads()) {
                member.stop();
                cluster.relaunchSeconds(member);
            }
            ControlPlaneLoad ended;
            try (ControlPlaneLoad load = new ControlPlaneLoad(options, cluster.access())) {
                load.create();
                if (sharedCores) {
                    load.watch();
                    load.run(warmupRequests, OPEN_IN_WARMUP).printFailures(cluster.name());
                }
                ended = load;
            }
            for (Part part : Stream.of(Part.values()).filter(parts::contains).toList()) {
                try (ControlPlaneLoad load = new ControlPlaneLoad(ended, access(part))) {
                    measure(part, load);
                    ended = load;
                }
            }
        }

        /** The first API server has the measured member. */
        private LoadOptions access(Part part) {
            LoadOptions access = cluster.access();
            access.endpoints = access.endpoints.reversed();
            access.balanced = part == Part.ALL;
            return access;
        }

        private void measure(Part part, ControlPlaneLoad load) throws Exception {
            load.clients().forEach(ResourceClient::surviveRestarts);
            switch (part) {
                case IDLE -> turn.table("An idle cluster", _ -> restart());
                case LOCAL -> turn.table("Clients that know only this member, from the time when it is healthy", _ -> local(load));
                case ALL -> turn.table("Clients that know all members, from the stop until " + seconds + " s after the member is healthy", _ -> all(load));
                case WARM -> turn.table("Warm", _ -> warm(load));
            }
        }

        private void local(ControlPlaneLoad load) throws Exception {
            List<ControlPlaneTimes> measured = new ArrayList<>();
            List<Double> cores = new ArrayList<>();
            route(load, THIS_MEMBER);
            ControlPlaneTimes whole = beside(load, times -> {
                route(load, OTHER_MEMBERS);
                restart();
                reconnect(load);
                route(load, THIS_MEMBER);
                for (int window = 0; window < windows; window++) {
                    long fromNanos = System.nanoTime();
                    double cpuBefore = member.usage().cpuSeconds();
                    measured.add(times.window(fromNanos, fromNanos + TimeUnit.SECONDS.toNanos(seconds)));
                    TimeUnit.SECONDS.sleep(seconds);
                    cores.add((member.usage().cpuSeconds() - cpuBefore) / seconds);
                }
            });
            for (int window = 0; window < windows; window++) {
                String span = "seconds " + window * seconds + " to " + (window + 1) * seconds + ": ";
                putLatencies(span, measured.get(window));
                turn.record(span + "CPU, % of the core", 100 * cores.get(window));
            }
            turn.record("failures", (double) whole.printFailures(cluster.name()));
        }

        private void all(ControlPlaneLoad load) throws Exception {
            List<ControlPlaneTimes> measured = new ArrayList<>();
            ControlPlaneTimes whole = beside(load, times -> {
                long fromNanos = System.nanoTime();
                measured.add(times.window(fromNanos, fromNanos + TimeUnit.DAYS.toNanos(1)));
                restart();
                reconnect(load);
                long healthyNanos = System.nanoTime();
                measured.add(times.window(healthyNanos, healthyNanos + TimeUnit.SECONDS.toNanos(seconds)));
                TimeUnit.SECONDS.sleep(seconds);
            });
            putLatencies("whole restart: ", measured.getFirst());
            putLatencies("first " + seconds + " s when healthy: ", measured.getLast());
            turn.record("failures", (double) whole.printFailures(cluster.name()));
        }

        private void warm(ControlPlaneLoad load) throws Exception {
            route(load, THIS_MEMBER);
            load.watch();
            load.run(warmupRequests, OPEN_IN_WARMUP).printFailures(cluster.name());
            double cpuBefore = member.usage().cpuSeconds();
            ControlPlaneTimes times = load.runFor(seconds);
            turn.record("CPU a request, µs", 1e6 * (member.usage().cpuSeconds() - cpuBefore) / times.requests().getTotalCount());
            putLatencies("", times);
            turn.record("failures", (double) times.printFailures(cluster.name()));
        }

        /** Runs the load on this thread, from some seconds before the steps until their end. Returns when all requests are answered. */
        private ControlPlaneTimes beside(ControlPlaneLoad load, Steps steps) throws Exception {
            load.watch();
            ControlPlaneTimes times = new ControlPlaneTimes();
            try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
                Future<ControlPlaneTimes> done = thread.submit(() -> {
                    TimeUnit.SECONDS.sleep(SECONDS_BEFORE_RESTART);
                    steps.run(times);
                    return times;
                });
                load.runUntil(done::isDone, times);
                return done.get();
            } catch (ExecutionException failed) {
                throw new IllegalStateException(failed.getCause().getMessage(), failed);
            }
        }

        private void restart() throws Exception {
            member.stop();
            turn.record("from the start of the process until healthy, s", cluster.relaunchSeconds(member));
        }

        private static void route(ControlPlaneLoad load, List<Integer> apiServers) {
            load.clients().forEach(client -> client.route(apiServers));
        }

        /** The worst case for the member. Real clients wait for their next attempt, which gives it more time. */
        private static void reconnect(ControlPlaneLoad load) {
            load.clients().forEach(ResourceClient::reconnect);
        }

        private void putLatencies(String span, ControlPlaneTimes times) {
            Histogram nanos = times.requests();
            turn.record(span + "p50, ms", nanos.getValueAtPercentile(50) / 1e6);
            turn.record(span + "p99, ms", nanos.getValueAtPercentile(99) / 1e6);
            turn.record(span + "watch delay p99, ms", times.millis(Kind.WATCH, 99));
        }
    }
}
