package io.tenon.bench;

import io.tenon.bench.ClusterUnderTest.NamedCommand;
import io.tenon.bench.ClusterUnderTest.Security;
import io.tenon.servers.ProcessUsage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code tenon-bench start}: from the start of the process until every member of a new cluster has answered a linearizable read. */
@Command(name = "start",
        description = "Starts new clusters of each server in turn; prints the time and the processor time until all members answer, in Markdown.")
final class StartTimeCommand extends Preset {

    @Option(names = "--members", split = ",", defaultValue = "1,3", description = "sizes of the clusters (default: ${DEFAULT-VALUE})")
    private List<Integer> sizes;

    @Option(names = "--tls", description = "give clients and peers RSA certificates, as kubeadm does")
    private boolean tls;

    @Option(names = "--idle", converter = UnitConverter.Seconds.class,
            description = "leave each cluster idle for this many seconds, and print the time and the memory of a member with their ratios instead")
    private Optional<Integer> idleSeconds = Optional.empty();

    StartTimeCommand() {
        super(7);
    }

    @Override
    void run(Runner runner) throws Exception {
        sizes.forEach(size -> requirePositive("--members", size));
        ColumnTable table = ColumnTable.rowForEachServer(ColumnTable.SERVER, "members").median(0, "ms until all answer").min(0, "fastest")
                .median(0, "processor time, ms");
        for (int size : sizes) {
            // This process warms up, and the system caches the files of each server.
            for (NamedCommand server : runner.servers()) {
                runner.rehearse(server, turn -> turn.start(size, Security.of(tls)));
            }
            runner.rounds(turn -> {
                ClusterUnderTest cluster = turn.cluster(size, Security.of(tls));
                long fromNanos = System.nanoTime();
                cluster.start();
                double millis = (System.nanoTime() - fromNanos) / 1e6;
                // It counts from the first instruction of the start script on.
                double cpuMillis = 1e3 * cluster.members().stream().mapToDouble(member -> member.usage().cpuSecondsWithChildren()).sum();
                if (idleSeconds.isEmpty()) {
                    turn.row(table, Integer.toString(size), millis, millis, cpuMillis);
                    return;
                }
                turn.table(size == 1 ? "One member" : size + " members", _ -> {
                    turn.record("from the start of the processes until healthy, ms", millis);
                    turn.record("processor time until then, ms", cpuMillis);
                    TimeUnit.SECONDS.sleep(idleSeconds.get());
                    turn.record("private memory of an idle member, MiB", averageMib(cluster, ProcessUsage::privateBytes));
                    turn.record("resident memory of an idle member, MiB", averageMib(cluster, ProcessUsage::residentBytes));
                });
            });
        }
    }

    private static double averageMib(ClusterUnderTest cluster, ToDoubleFunction<ProcessUsage> bytes) {
        return cluster.members().stream().map(MemberUnderTest::usage).mapToDouble(bytes).average().orElseThrow() / MIB;
    }
}
