package io.tenon.bench;

import java.io.IOException;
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
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tenon-bench states}: three members under the load of a control plane when they are new, warm, and after a restart of one. */
@Command(name = "states", mixinStandardHelpOptions = true, sortOptions = false, description = {
    "Measures three members of each server under the load of control-plane: new, warm, and after one member's restart. Prints a table in Markdown for each "
            + "state, with the latency of all requests and the work of all members for a request.",
    "",
    "A round in which the host of a virtual machine steals over a tenth of the processor time is marked."})
final class StatesCommand implements Callable<Integer> {

    private static final int MEMBERS = 3;
    private static final int OPEN_IN_WARMUP = 32;
    private static final int MAX_GENERATOR_WARMUP_REQUESTS = 30_000;

    @Option(names = "--server", required = true, paramLabel = "NAME=COMMAND", description = "first the server to measure, then the baseline")
    private List<String> servers;

    @Mixin
    private ControlPlaneOptions options;

    @Option(names = "--states", split = ",", defaultValue = "new,warm,restarted", paramLabel = "STATE",
            description = "the states to measure (default: ${DEFAULT-VALUE})")
    private Set<State> states;

    @Option(names = "--seconds", converter = UnitConverter.Seconds.class, defaultValue = "30",
            description = "length of a window. A new cluster has two, and the one after a restart is twice as long (default: ${DEFAULT-VALUE})")
    private int seconds;

    @Option(names = "--warmup-requests", defaultValue = "150000", description = "requests that make a cluster warm (default: ${DEFAULT-VALUE})")
    private int warmupRequests;

    @Option(names = "--together", description = "run all clusters at the same time with the same windows, so that the host disturbs them alike. "
            + "With few cores they also delay each other")
    private boolean together;

    @Option(names = "--rounds", defaultValue = "1", description = "clusters of each server, in alternating order (default: ${DEFAULT-VALUE})")
    private int rounds;

    /** By their titles. Guarded by this. */
    private final Map<String, FigureTable> tables = new LinkedHashMap<>();

    private enum State { NEW, WARM, RESTARTED }

    private interface Step {
        void run(LoadedCluster cluster) throws Exception;
    }

    @Override
    public Integer call() throws Exception {
        options.validate();
        if (seconds < 1 || rounds < 1 || warmupRequests < 1) {
            throw new IllegalArgumentException("--seconds, --warmup-requests and --rounds must be positive");
        }
        System.err.println("warming this generator up with " + ClusterUnderTest.NamedCommand.names(servers).getLast());
        try (LoadedCluster one = new LoadedCluster(servers.getLast(), 1)) {
            one.start();
            one.warmUp(Math.min(warmupRequests, MAX_GENERATOR_WARMUP_REQUESTS));
        }
        for (int round = 0; round < rounds; round++) {
            System.err.printf("round %d of %d%n", round + 1, rounds);
            List<String> order = Rounds.order(servers, round);
            for (List<String> group : together ? List.of(order) : order.stream().map(List::of).toList()) {
                run(group);
            }
        }
        tables.forEach((title, table) -> {
            System.out.printf("**%s**%n%n", title);
            table.print(System.out);
            System.out.println();
        });
        return 0;
    }

    private List<Step> steps() {
        List<Step> steps = new ArrayList<>(List.of(LoadedCluster::start));
        if (states.contains(State.NEW)) {
            steps.add(one -> one.measure("New, seconds 0 to " + seconds + " of the load", seconds));
            steps.add(one -> one.measure("New, seconds " + seconds + " to " + 2 * seconds, seconds));
        }
        if (states.contains(State.WARM) || states.contains(State.RESTARTED)) {
            steps.add(one -> one.warmUp(warmupRequests));
        }
        if (states.contains(State.WARM)) {
            steps.add(one -> one.measure("Warm", seconds));
        }
        if (states.contains(State.RESTARTED)) {
            steps.add(LoadedCluster::restartFollower);
            steps.add(one -> one.measure("The first " + 2 * seconds + " s after a follower's restart", 2 * seconds));
        }
        return steps;
    }

    /** All clusters of the group begin each step at the same time. */
    private void run(List<String> group) throws Exception {
        List<LoadedCluster> clusters = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(group.size())) {
            for (String server : group) {
                clusters.add(new LoadedCluster(server, MEMBERS));
            }
            for (Step step : steps()) {
                List<Callable<LoadedCluster>> tasks = clusters.stream().<Callable<LoadedCluster>>map(one -> () -> {
                    step.run(one);
                    return one;
                }).toList();
                for (Future<LoadedCluster> ended : threads.invokeAll(tasks)) {
                    ended.get();
                }
            }
        } catch (ExecutionException failed) {
            throw new IllegalStateException(failed.getCause().getMessage(), failed);
        } finally {
            for (LoadedCluster cluster : clusters) {
                cluster.close();
            }
        }
    }

    private synchronized void record(String title, String server, Map<String, Double> figures) {
        System.err.printf("%s: %s: p99 %.1f ms%n", server, title, figures.get("p99, ms"));
        tables.computeIfAbsent(title, _ -> new FigureTable(ClusterUnderTest.NamedCommand.names(servers))).add(server, figures);
    }

    /** A cluster and its clients. One thread at a time. */
    private final class LoadedCluster implements AutoCloseable {

        private final ClusterUnderTest cluster;
        private ControlPlaneLoad load;

        LoadedCluster(String server, int members) throws IOException {
            cluster = new ClusterUnderTest(server, members, options.security());
            load = new ControlPlaneLoad(options, cluster.access());
        }

        void start() throws Exception {
            cluster.launch();
            cluster.awaitFirstAnswers();
            load.create();
            load.watch();
        }

        void warmUp(int requests) throws InterruptedException {
            load.run(requests, OPEN_IN_WARMUP).printFailures(cluster.name());
        }

        /** The load rests meanwhile, because its connections do not move to other members. */
        void restartFollower() throws Exception {
            load.close();
            MemberUnderTest follower = cluster.followers().getFirst();
            follower.stop();
            follower.launch();
            cluster.awaitFirstAnswer(follower);
            load = new ControlPlaneLoad(load);
            load.watch();
        }

        void measure(String title, int lengthSeconds) throws IOException, InterruptedException {
            WorkMeter work = new WorkMeter(cluster);
            HostTime before = HostTime.now();
            ControlPlaneTimes times = load.runFor(lengthSeconds);
            Histogram nanos = times.requests();
            Map<String, Double> figures = new LinkedHashMap<>();
            figures.put("p50, µs", nanos.getValueAtPercentile(50) / 1e3);
            figures.put("p99, ms", nanos.getValueAtPercentile(99) / 1e6);
            figures.put("watch delay p99, ms", times.millis(ControlPlaneTimes.Kind.WATCH, 99));
            figures.putAll(work.figures((double) nanos.getTotalCount()));
            figures.put(HostTime.FIGURE, HostTime.now().stolenPercentSince(before));
            figures.put("failures", (double) times.printFailures(cluster.name()));
            record(title, cluster.name(), figures);
        }

        @Override
        public void close() throws IOException {
            load.close();
            cluster.close();
        }
    }
}
