package io.tenon.bench;

import io.tenon.bench.ClusterUnderTest.NamedCommand;
import io.tenon.bench.ControlPlaneTimes.Kind;
import io.tenon.servers.CommandResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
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
@Command(name = "restart", mixinStandardHelpOptions = true, sortOptions = false, description = {
    "Restarts one member of each server under the load of control-plane, and prints a table in Markdown for each part. The member has one core. Two members "
            + "of the last --server and the load have the other cores. Clients keep sending, and resume their watches. It needs taskset, and two cores.",
    "",
    "idle: the member restarts without load.",
    "local: one API server knows only this member, as with kubeadm, and gets all requests while the member is healthy.",
    "all: each API server knows all members, and uses the connected ones in turn.",
    "warm: as local, without a restart, after --warmup-requests."})
final class RestartCommand implements Callable<Integer> {
    private static final List<Integer> THIS_MEMBER = List.of(0);
    private static final List<Integer> OTHER_MEMBERS = List.of(1, 2);
    private static final int SECONDS_BEFORE_RESTART = 2;
    private static final int OPEN_IN_WARMUP = 8;
    private static final int MAX_GENERATOR_WARMUP_REQUESTS = 10_000;

    @Option(names = "--server", required = true, paramLabel = "NAME=COMMAND", description = "first the server to measure, then the baseline")
    private List<String> servers;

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

    @Option(names = "--rounds", defaultValue = "1", description = "clusters of each server, in alternating order (default: ${DEFAULT-VALUE})")
    private int rounds;

    /** By their titles. */
    private final Map<String, FigureTable> tables = new LinkedHashMap<>();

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

    @Override
    public Integer call() throws Exception {
        options.validate();
        if (seconds < 1 || windows < 1 || rounds < 1 || warmupRequests < 1) {
            throw new IllegalArgumentException("--seconds, --windows, --warmup-requests and --rounds must be positive");
        }
        List<String> names = NamedCommand.names(servers);
        String allowed = Files.readAllLines(Path.of("/proc/self/status")).stream().filter(line -> line.startsWith("Cpus_allowed_list:")).findFirst()
                .orElseThrow().split(":", 2)[1].strip();
        Cores cores = sharedCores ? new Cores(allowed, allowed) : Cores.of(allowed);
        System.err.println("warming this generator up with " + names.getLast());
        try (ClusterUnderTest one = new ClusterUnderTest(servers.getLast(), 1, options.security());
                ControlPlaneLoad load = new ControlPlaneLoad(options, one.access())) {
            one.launch();
            one.awaitFirstAnswers();
            load.create();
            load.watch();
            load.run(Math.min(warmupRequests, MAX_GENERATOR_WARMUP_REQUESTS), OPEN_IN_WARMUP);
        }
        runOn(cores.others());
        try {
            runRounds(cores);
        } finally {
            // The report runs further commands in this process.
            runOn(allowed);
        }
        tables.forEach((title, table) -> {
            System.out.printf("**%s**%n%n", title);
            table.print(System.out);
            System.out.println();
        });
        return 0;
    }

    /** Moves all threads of this process. Processes that it starts later inherit the cores. */
    private static void runOn(String cores) {
        CommandResult.of("taskset", "-a", "-c", "-p", cores, Long.toString(ProcessHandle.current().pid())).ok();
    }

    private void runRounds(Cores cores) throws Exception {
        for (int round = 0; round < rounds; round++) {
            System.err.printf("round %d of %d%n", round + 1, rounds);
            for (String server : Rounds.order(servers, round)) {
                NamedCommand peer = NamedCommand.parse(sharedCores ? server : servers.getLast());
                try (ClusterUnderTest cluster = new ClusterUnderTest(List.of(peer, peer, NamedCommand.parse(server).on(cores.member())), options.security())) {
                    new Round(cluster).run();
                }
            }
        }
    }

    /** The steps beside which a load runs. */
    private interface Steps {
        void run(ControlPlaneTimes times) throws Exception;
    }

    /** The parts on one cluster, whose last member is measured. */
    private final class Round {
        private final ClusterUnderTest cluster;
        private final MemberUnderTest member;
        private final Map<String, Double> figures = new LinkedHashMap<>();

        Round(ClusterUnderTest cluster) {
            this.cluster = cluster;
            member = cluster.members().getLast();
        }

        void run() throws Exception {
            cluster.launch();
            cluster.awaitFirstAnswers();
            // A leader would first hand over, which "rolling" measures. So each server is restarted as a follower.
            if (member.leads()) {
                member.stop();
                member.launch();
                cluster.awaitFirstAnswer(member);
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
            figures.clear();
            HostTime before = HostTime.now();
            load.clients().forEach(ResourceClient::surviveRestarts);
            String title = switch (part) {
                case IDLE -> idle();
                case LOCAL -> local(load);
                case ALL -> all(load);
                case WARM -> warm(load);
            };
            figures.put(HostTime.FIGURE, HostTime.now().stolenPercentSince(before));
            System.err.printf("%s: %s%n", cluster.name(), title);
            figures.forEach((name, value) -> System.err.printf("  %s: %,.1f%n", name, value));
            tables.computeIfAbsent(title, _ -> new FigureTable(NamedCommand.names(servers))).add(cluster.name(), figures);
        }

        private String idle() throws Exception {
            restart();
            return "An idle cluster";
        }

        private String local(ControlPlaneLoad load) throws Exception {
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
                figures.put(span + "CPU, % of the core", 100 * cores.get(window));
            }
            figures.put("failures", (double) whole.printFailures(cluster.name()));
            return "Clients that know only this member, from the time when it is healthy";
        }

        private String all(ControlPlaneLoad load) throws Exception {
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
            figures.put("failures", (double) whole.printFailures(cluster.name()));
            return "Clients that know all members, from the stop until " + seconds + " s after the member is healthy";
        }

        private String warm(ControlPlaneLoad load) throws Exception {
            route(load, THIS_MEMBER);
            load.watch();
            load.run(warmupRequests, OPEN_IN_WARMUP).printFailures(cluster.name());
            double cpuBefore = member.usage().cpuSeconds();
            ControlPlaneTimes times = load.runFor(seconds);
            figures.put("CPU a request, µs", 1e6 * (member.usage().cpuSeconds() - cpuBefore) / times.requests().getTotalCount());
            putLatencies("", times);
            figures.put("failures", (double) times.printFailures(cluster.name()));
            return "Warm";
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
            long startNanos = System.nanoTime();
            member.launch();
            cluster.awaitFirstAnswer(member);
            figures.put("from the start of the process until healthy, s", (System.nanoTime() - startNanos) / 1e9);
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
            figures.put(span + "p50, ms", nanos.getValueAtPercentile(50) / 1e6);
            figures.put(span + "p99, ms", nanos.getValueAtPercentile(99) / 1e6);
            figures.put(span + "watch delay p99, ms", times.millis(Kind.WATCH, 99));
        }
    }
}
