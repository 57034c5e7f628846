package io.tenon.chaos.swap;

import io.tenon.chaos.history.Anomaly;
import io.tenon.chaos.history.HistoryChecker;
import io.tenon.chaos.history.Operation;
import io.tenon.chaos.history.RoundHistory;
import io.tenon.chaos.load.ClientFactory;
import io.tenon.chaos.load.ClusterLoad;
import io.tenon.chaos.load.LeaseHolder;
import io.tenon.chaos.load.LoadSettings;
import io.tenon.chaos.machine.PlainDisks;
import io.tenon.chaos.member.HashComparison;
import io.tenon.chaos.member.MemberClient;
import io.tenon.chaos.member.MemberProcess;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.chaos.network.ClusterNetwork;
import io.tenon.harness.CallBacklog;
import io.tenon.harness.OperatorShell;
import io.tenon.harness.ServerKind;
import io.tenon.harness.StrictRun;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Swaps the storage engine of one member after the other while clients read, write, watch and hold leases, and checks what they saw. After
 * each swap it checks whether all members have the same data on any engine.
 */
final class SwapUnderLoad {
    /** A check of the history waits until all leases have expired, so short stretches are checked together. */
    private static final long MIN_CHECKED_OPERATIONS = 5_000;
    private static final int SHOWN = 20;
    private static final int SAID_EVERY = 100_000;

    private final Plan plan;
    private final Path folder;
    private final PrintStream out;
    private final List<Anomaly> anomalies = new ArrayList<>();
    private final Map<String, Long> failures = new TreeMap<>();
    private final List<Report.Line> lines = new ArrayList<>();
    private final PauseDetector pauseDetector = new PauseDetector();
    private volatile RequestTimings timing = new RequestTimings();
    private List<Operation> undecided = List.of();
    private long checkedOperations;

    SwapUnderLoad(Plan plan, Path folder, PrintStream out) {
        this.plan = plan;
        this.folder = folder;
        this.out = out;
    }

    /** @param network of the members; closed at the end */
    Report run(ClusterNetwork network) throws InterruptedException {
        try (pauseDetector; ProcessCluster cluster = new ProcessCluster(folder, plan.flags(), new PlainDisks(PlainDisks.FirstDisk.LIKE_OTHERS), network)) {
            cluster.start(Collections.nCopies(plan.members(), ServerKind.TENON));
            out.printf("%d members serve; seed %d; data and logs in %s%n", plan.members(), plan.settings().seed(), folder);
            fill(cluster);
            List<MemberClient> clients = cluster.members().stream().map(member -> MemberClient.withoutRetries(member.endpoint())).toList();
            try (ClusterLoad load = new ClusterLoad(cluster, plan.settings(), round -> factory(clients, round))) {
                warmUp(cluster, load);
                if (StrictRun.ENABLED) {
                    measureWithLease(cluster, load);
                } else {
                    measure(cluster, load);
                }
                if (load.operations() > checkedOperations) {
                    checkHistory(cluster, load);
                }
            } finally {
                clients.forEach(MemberClient::close);
            }
        }
        return new Report(lines, failures, anomalies);
    }

    private void fill(ProcessCluster cluster) throws InterruptedException {
        AtomicLong said = new AtomicLong();
        plan.constantKeys().write(cluster.members().getFirst().client(), from -> {
            if (from / SAID_EVERY > said.get()) {
                said.set(from / SAID_EVERY);
                out.printf("%,d of %,d keys written%n", from, plan.constantKeys().keys());
            }
        });
    }

    private List<Runnable> factory(List<MemberClient> clients, ClientFactory.Round round) {
        OpenLoopClient.Work work = new OpenLoopClient.Work(plan.settings(), plan.perSecond(), plan.constantKeys(), timing);
        List<Runnable> factory = new ArrayList<>();
        for (int number = 0; number < clients.size(); number++) {
            factory.add(new OpenLoopClient(number, clients.get(number), work, round));
        }
        return factory;
    }

    private void warmUp(ProcessCluster cluster, ClusterLoad load) throws InterruptedException {
        cluster.members().forEach(member -> CallBacklog.warmUp(member.endpoint(), CallBacklog.Writes.EMPTY_DELETES));
        stretch("warm-up", cluster, load, () -> Thread.sleep(plan.times().warmUp()));
        // The answers of cold members are checked, but not timed: no engine was swapped yet.
        lines.clear();
        failures.clear();
    }

    /** The check of the history accepts the loss of a lease whose renewals were not answered. This lease has to outlive all swaps. */
    private void measureWithLease(ProcessCluster cluster, ClusterLoad load) throws InterruptedException {
        LeaseHolder holder = LeaseHolder.begin(cluster);
        try {
            measure(cluster, load);
        } finally {
            if (holder.letGo().lostNanos().isPresent()) {
                report(new Anomaly(Anomaly.Kind.LOST_LEASE, "a lease expired although its client kept renewing it"));
            }
        }
    }

    private void measure(ProcessCluster cluster, ClusterLoad load) throws InterruptedException {
        stretch("before", cluster, load, () -> Thread.sleep(plan.times().before()));
        for (String engine : plan.engines()) {
            for (MemberProcess member : cluster.members()) {
                boolean leads = cluster.leader().filter(member::equals).isPresent();
                stretch(member.name() + (leads ? ", the leader," : "") + " to " + engine, cluster, load, () -> {
                    Thread.sleep(plan.times().around());
                    CallBacklog.during(member.name() + " to " + engine, member.endpoint(), CallBacklog.Writes.EMPTY_DELETES, () -> swap(member, engine));
                    Thread.sleep(plan.times().around());
                });
                if (!anomalies.isEmpty()) {
                    return;
                }
            }
        }
    }

    private void swap(MemberProcess member, String engine) {
        String printed = new OperatorShell(member.data()).run("tenon:storage swap " + engine + " --wait --rate " + plan.mibPerSecond()).ok();
        out.println(member.name() + ": " + printed.lines().reduce("", (_, last) -> last));
    }

    private interface Work {
        void run() throws InterruptedException;
    }

    private void stretch(String name, ProcessCluster cluster, ClusterLoad load, Work work) throws InterruptedException {
        timing = new RequestTimings();
        load.begin();
        long from = System.nanoTime();
        try {
            work.run();
        } catch (IllegalStateException refused) {
            report(new Anomaly(Anomaly.Kind.STUCK, refused.getMessage()));
        }
        long to = System.nanoTime();
        load.end();
        RequestTimings.Summary summary = timing.between(from, to);
        lines.add(new Report.Line(name, summary));
        out.println(Report.row(lines.getLast(), first()));
        tell("the longest time without a write", summary.silence());
        tell("that of one member", summary.memberSilence());
        timing.failures().forEach((reason, times) -> {
            out.printf("  %,d failed: %s%n", times, reason);
            failures.merge(reason, times, Long::sum);
        });
        timing.wrong().forEach(wrong -> report(new Anomaly(Anomaly.Kind.WRONG_READ, wrong)));
        if (load.operations() - checkedOperations >= MIN_CHECKED_OPERATIONS) {
            checkHistory(cluster, load);
        } else {
            HashComparison.differ(cluster, load.revision()).ifPresent(this::report);
        }
    }

    /** Prints the time of a silence, to find it in the members' logs. */
    private void tell(String which, RequestTimings.Silence silence) {
        Instant began = Instant.now().minusNanos(System.nanoTime() - silence.fromNanos());
        out.printf("  %s began at %s; for %.1f ms of it this program itself did not run%n", which, began.truncatedTo(ChronoUnit.MILLIS),
                pauseDetector.nanosWithin(silence) / 1e6);
    }

    private Optional<RequestTimings.Summary> first() {
        return lines.stream().findFirst().map(Report.Line::summary);
    }

    private void checkHistory(ProcessCluster cluster, ClusterLoad load) throws InterruptedException {
        checkedOperations = load.operations();
        RoundHistory roundHistory = load.history(undecided, List.of());
        HistoryChecker.Result result = HistoryChecker.check(roundHistory);
        result.anomalies().stream().limit(SHOWN).forEach(this::report);
        undecided = result.undecided();
        HashComparison.differ(cluster, roundHistory.end()).ifPresent(this::report);
    }

    private void report(Anomaly anomaly) {
        anomalies.add(anomaly);
        out.println("  " + anomaly);
    }

    /** Notices pauses of this program itself, which its clients would blame on the cluster. */
    private static final class PauseDetector implements AutoCloseable {
        private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
        private static final long LEAST_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

        private final Queue<Pause> pauses = new ConcurrentLinkedQueue<>();
        private final Thread watcher = Thread.ofPlatform().name("own-pauses").daemon().start(this::watch);

        private record Pause(long fromNanos, long toNanos) {
        }

        private void watch() {
            long before = System.nanoTime();
            while (!Thread.currentThread().isInterrupted()) {
                try {
                    TimeUnit.NANOSECONDS.sleep(STEP_NANOS);
                } catch (InterruptedException stop) {
                    return;
                }
                long now = System.nanoTime();
                if (now - before > LEAST_NANOS) {
                    pauses.add(new Pause(before, now));
                }
                before = now;
            }
        }

        /** How long this program was paused within a time. Thread-safe. */
        long nanosWithin(RequestTimings.Silence silence) {
            return pauses.stream().mapToLong(pause -> Math.min(pause.toNanos, silence.fromNanos() + silence.nanos())
                    - Math.max(pause.fromNanos, silence.fromNanos())).filter(nanos -> nanos > 0).sum();
        }

        @Override
        public void close() {
            watcher.interrupt();
        }
    }

    /**
     * The plan of swaps and load.
     *
     * @param members       number of members
     * @param flags         of etcd that all members get
     * @param engines       to which all members are swapped, one member after the other; the last should be the one they begin with
     * @param perSecond     requests a member
     * @param mibPerSecond  that a swap copies
     */
    record Plan(int members, List<String> flags, List<String> engines, LoadSettings settings, ConstantKeys constantKeys, int perSecond, int mibPerSecond,
                    Times times) {
    }

    /**
     * The times of load without a swap.
     *
     * @param warmUp is checked, and not timed
     * @param before is the load to compare with
     * @param around comes before and after each swap
     */
    record Times(Duration warmUp, Duration before, Duration around) {
    }

    /**
     * The effect of swaps on clients.
     *
     * @param lines    the first is that before all swaps
     * @param failures reasons of requests that failed, and how often
     */
    record Report(List<Line> lines, Map<String, Long> failures, List<Anomaly> anomalies) {
        private static final String HEAD = """
                | stretch | requests | failed | p50 ms | p99 ms | times before | longest ms | longest without a write ms | at one member ms |
                |---|---:|---:|---:|---:|---:|---:|---:|---:|""";

        record Line(String name, RequestTimings.Summary summary) {
        }

        /** True if no request failed and no error was found. */
        boolean isClean() {
            return anomalies.isEmpty() && failures.isEmpty();
        }

        static String row(Line line, Optional<RequestTimings.Summary> before) {
            RequestTimings.Summary summary = line.summary;
            String ratio = before.map(first -> "%.1f".formatted((double) summary.p99Micros() / Math.max(1, first.p99Micros()))).orElse("");
            return "| %s | %,d | %,d | %.2f | %.2f | %s | %.1f | %.1f | %.1f |".formatted(line.name, summary.requests(), summary.failed(),
                    summary.p50Micros() / 1e3, summary.p99Micros() / 1e3, ratio, summary.longestMicros() / 1e3, summary.silence().nanos() / 1e6,
                    summary.memberSilence().nanos() / 1e6);
        }

        void print(PrintStream out) {
            out.println();
            out.println(HEAD);
            Optional<RequestTimings.Summary> before = lines.stream().findFirst().map(Line::summary);
            lines.forEach(line -> out.println(row(line, before)));
            out.println();
            failures.forEach((reason, times) -> out.printf("%,d failed: %s%n", times, reason));
            out.printf("%,d requests, %,d failed; %s%n", lines.stream().mapToLong(line -> line.summary.requests()).sum(),
                    failures.values().stream().mapToLong(Long::longValue).sum(), anomalies.isEmpty() ? "nothing wrong" : anomalies.size() + " anomalies:");
            anomalies.forEach(anomaly -> out.println("  " + anomaly));
        }
    }
}
