package io.tenon.bench;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code tenon-bench start}: from the start of the process until every member of a new cluster has answered a linearizable read. */
@Command(name = "start", mixinStandardHelpOptions = true, sortOptions = false,
        description = "Starts new clusters of each server in turn; prints the time and the processor time until all members answer, in Markdown.")
final class StartTimeCommand implements Callable<Integer> {

    @Option(names = "--server", required = true, paramLabel = "NAME=COMMAND",
            description = "command that accepts etcd's flags; may be given several times, such as cold='env TENON_AOT=/none bin/tenon'")
    private List<String> servers;

    @Option(names = "--members", split = ",", defaultValue = "1,3", description = "sizes of the clusters (default: ${DEFAULT-VALUE})")
    private List<Integer> sizes;

    @Option(names = "--rounds", defaultValue = "7", description = "starts of each (default: ${DEFAULT-VALUE})")
    private int rounds;

    @Option(names = "--tls", description = "give clients and peers RSA certificates, as kubeadm does")
    private boolean tls;

    private record Row(String server, int members) {
    }

    /** @param cpuMillis of all members together, from the first instruction of the start script on */
    private record Start(String server, double millis, double cpuMillis) {
    }

    @Override
    public Integer call() throws Exception {
        Map<Row, List<Start>> starts = new LinkedHashMap<>();
        for (int size : sizes) {
            // The first round warms up this process.
            for (int round = 0; round <= rounds; round++) {
                for (String text : Rounds.order(servers, round + 1)) {
                    Start start = measure(text, size);
                    if (round > 0) {
                        starts.computeIfAbsent(new Row(start.server(), size), _ -> new ArrayList<>()).add(start);
                        System.err.printf("%-12s %d member%s  round %d  %,6.0f ms  %,6.0f ms of processor time%n", start.server(), size, size == 1 ? " " : "s",
                                round, start.millis(), start.cpuMillis());
                    }
                }
            }
        }
        System.out.println("| server | members | ms until all answer | fastest | processor time, ms |");
        System.out.println("|---|---:|---:|---:|---:|");
        starts.forEach((row, all) -> System.out.printf("| %s | %d | %,.0f | %,.0f | %,.0f |%n", row.server(), row.members(),
                ResultTable.median(all.stream().mapToDouble(Start::millis).toArray()),
                all.stream().mapToDouble(Start::millis).min().orElseThrow(),
                ResultTable.median(all.stream().mapToDouble(Start::cpuMillis).toArray())));
        return 0;
    }

    private Start measure(String text, int size) throws Exception {
        try (ClusterUnderTest cluster = new ClusterUnderTest(text, size, tls ? ClusterUnderTest.Security.TLS : ClusterUnderTest.Security.CLEARTEXT)) {
            long from = System.nanoTime();
            cluster.launch();
            cluster.awaitFirstAnswers();
            double millis = (System.nanoTime() - from) / 1e6;
            return new Start(cluster.name(), millis, cluster.members().stream().mapToDouble(member -> member.usage().cpuSecondsWithChildren()).sum() * 1e3);
        }
    }
}
