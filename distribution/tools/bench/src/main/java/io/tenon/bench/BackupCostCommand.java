package io.tenon.bench;

import io.tenon.bench.ClusterUnderTest.NamedCommand;
import io.tenon.bench.ClusterUnderTest.Security;
import io.tenon.wire.etcdserverpb.PutRequest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tenon-bench backup}: what a continuous backup adds to writes. */
@Command(name = "backup", description = {
    "Starts one member with a continuous backup and one without, in turn, and sends puts of pods at a fixed rate. Prints a table in Markdown.",
    "",
    "Latency counts from the planned time of a request. The processor time is the member's, without that of a server of the target. Further "
        + "servers are ignored."})
final class BackupCostCommand extends Preset {
    private static final String WITH = "with backup";
    private static final int KEYS = 10_000;
    private static final long MAX_NANOS = TimeUnit.MINUTES.toNanos(2);

    @Mixin
    private BackupOptions options;

    @Option(names = "--rate", defaultValue = "1000", description = "puts per second (default: ${DEFAULT-VALUE})")
    private int rate;

    @Mixin
    private final Timing timing = new Timing(30, 30);

    BackupCostCommand() {
        super(1);
    }

    @Override
    List<NamedCommand> servers(List<NamedCommand> given) {
        return List.of(new NamedCommand(WITH, given.getFirst().command()), new NamedCommand("without", given.getFirst().command()));
    }

    @Override
    void run(Runner runner) throws Exception {
        requirePositive("--rate", rate);
        timing.validate();
        runner.rounds(turn -> {
            ClusterUnderTest cluster = turn.cluster(1, Security.CLEARTEXT);
            cluster.start(turn.server().name().equals(WITH) ? options.flags(options.newUrl(cluster)) : new String[0]);
            send(cluster.members().getFirst(), timing.warmupSeconds);
            send(cluster.members().getFirst(), timing.seconds).forEach(turn::record);
        });
    }

    private Map<String, Double> send(MemberUnderTest member, int length) throws Exception {
        ObjectValues values = new ObjectValues(BackupOptions.POD_BYTES);
        Histogram times = new ConcurrentHistogram(MAX_NANOS, 2);
        AtomicLong failures = new AtomicLong();
        CountDownLatch answers = new CountDownLatch(Math.multiplyExact(rate, length));
        double cpuBefore = member.usage().cpuSeconds();
        long fromNanos = System.nanoTime();
        for (long number = 0; number < (long) rate * length; number++) {
            byte[] put = PutRequest.newBuilder().setKey(BackupOptions.key(number % KEYS)).setValue(values.next(number)).build().toByteArray();
            long plannedNanos = fromNanos + number * TimeUnit.SECONDS.toNanos(1) / rate;
            for (long left = plannedNanos - System.nanoTime(); left > 0; left = plannedNanos - System.nanoTime()) {
                LockSupport.parkNanos(left);
            }
            Connections.call(member.connection().channel(0), PutCommand.PUT, put, (status, _) -> {
                times.recordValue(Math.min(MAX_NANOS, System.nanoTime() - plannedNanos));
                failures.addAndGet(status.isOk() ? 0 : 1);
                answers.countDown();
            });
        }
        if (!answers.await(MAX_NANOS, TimeUnit.NANOSECONDS)) {
            throw new IllegalStateException(answers.getCount() + " puts were not answered");
        }
        Map<String, Double> figures = new LinkedHashMap<>();
        figures.put("put p50, ms", times.getValueAtPercentile(50) / 1e6);
        figures.put("put p99, ms", times.getValueAtPercentile(99) / 1e6);
        figures.put("processor time, s", member.usage().cpuSeconds() - cpuBefore);
        figures.put("failures", (double) failures.get());
        // A backup that uploads nothing would cost nothing.
        member.metrics().filter(metrics -> metrics.containsKey("tenon_backup_lag_seconds")).ifPresent(metrics -> {
            figures.put("lag at the end, s", metrics.get("tenon_backup_lag_seconds"));
            figures.put("failed uploads", metrics.get("tenon_backup_errors_total"));
        });
        return figures;
    }
}
