package io.tenon.chaos.soak;

import io.tenon.chaos.history.Anomaly;
import io.tenon.chaos.load.ClusterLoad;
import io.tenon.chaos.load.LoadSettings;
import io.tenon.chaos.machine.PlainDisks;
import io.tenon.chaos.member.EtcdMethod;
import io.tenon.chaos.member.MemberProcess;
import io.tenon.chaos.member.ProcessCluster;
import io.tenon.chaos.network.NamespaceNetwork;
import io.tenon.harness.OperatorShell;
import io.tenon.servers.CommandResult;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** One run of {@code chaos updates}. The load only keeps the bundles in use; the soak test checks the answers. One thread. */
final class UpdatesRun implements AutoCloseable {
    /** The members get the timers of a soak test of two hours. */
    private static final SoakPlan TIMERS = new SoakPlan(Duration.ofHours(2), Duration.ZERO, List.of(), 1, 0, Duration.ZERO, Optional.empty());
    private static final LoadSettings LOAD = new LoadSettings(3, 30, 8, 1, 2, 1, 0);

    private final Plan plan;
    private final BackgroundTasks tasks = new BackgroundTasks();
    private final ProcessCluster cluster;
    private final RenewedCertificates certificates;
    private final BackupBucket bucket;
    private final SoakMembers members;
    private final LoggedErrors errors = new LoggedErrors();
    private final MemoryTable table = new MemoryTable();
    private long compactedRevision;

    /**
     * The settings of a run.
     *
     * @param count of updates
     * @param every the number of updates between two measurements
     * @param flags of all members, besides those of the soak test
     */
    record Plan(int count, int every, List<String> bundles, List<String> flags) {
    }

    UpdatesRun(Plan plan, Path folder) throws IOException {
        this.plan = plan;
        cluster = new ProcessCluster(folder, List.of(), new PlainDisks(PlainDisks.FirstDisk.LIKE_OTHERS), new NamespaceNetwork());
        certificates = new RenewedCertificates(folder.resolve("certificates"), TIMERS.period());
        bucket = new BackupBucket(folder.resolve("s3"));
        members = new SoakMembers(cluster, TIMERS, certificates, folder);
    }

    /** Runs to the end or to the first anomaly, prints the results, and returns the anomalies. */
    List<Anomaly> run() throws IOException {
        start();
        try (ClusterLoad load = new ClusterLoad(cluster, LOAD, members.maintained().client())) {
            load.begin();
            updateAndMeasure(load);
            load.counts().forEach((outcome, times) -> System.out.println(times + " " + outcome));
        }
        if (tasks.anomalies().isEmpty()) {
            table.slopes().forEach(System.out::println);
            table.growth().forEach(growth -> tasks.report(new Anomaly(Anomaly.Kind.GROWTH, growth)));
        }
        List<Anomaly> anomalies = tasks.anomalies();
        anomalies.forEach(System.out::println);
        System.out.println(anomalies.isEmpty() ? "The memory has levelled off." : "The run has failed.");
        return anomalies;
    }

    private void start() throws IOException {
        bucket.serve();
        certificates.renew(members.hosts());
        tasks.repeat("the renewal of certificates", TIMERS.period(), () -> certificates.renew(members.hosts()));
        members.start(Stream.concat(bucket.memberFlags().stream(), plan.flags.stream()).toList());
        // A leader would transfer leadership before some of its updates.
        cluster.lead(members.longLived());
    }

    private void updateAndMeasure(ClusterLoad load) throws IOException {
        MemberProcess member = members.maintained();
        OperatorShell shell = new OperatorShell(member.data());
        long startNanos = System.nanoTime();
        System.out.println(MemoryTable.heading());
        System.out.println(table.add(0, Duration.ZERO, ResourceProbe.measure(member)));
        for (int done = 0; done < plan.count && tasks.anomalies().isEmpty(); done += plan.every) {
            int end = Math.min(done + plan.every, plan.count);
            CommandResult result = shell.runAll(IntStream.range(done, end)
                    .mapToObj(index -> "update " + plan.bundles.get(index % plan.bundles.size())).toList());
            if (result.exitCode() != 0) {
                tasks.report(new Anomaly(Anomaly.Kind.FAILED_MAINTENANCE, member.name() + ": " + result.output().strip()));
                return;
            }
            compact(load.everybodyHas());
            System.out.println(table.add(end, Duration.ofNanos(System.nanoTime() - startNanos), ResourceProbe.measure(member)));
            errors.newIn(member.logFile()).forEach(tasks::report);
        }
    }

    /** Otherwise the history of the keys would grow in the heap. */
    private void compact(long revision) {
        if (revision > compactedRevision) {
            members.longLived().client().call(EtcdMethod.COMPACT, CompactionRequest.newBuilder().setRevision(revision).build(),
                    SoakMembers.CALL_TIMEOUT_MILLIS);
            compactedRevision = revision;
        }
    }

    @Override
    public void close() {
        tasks.close();
        cluster.close();
        bucket.close();
    }
}
