package io.tenon.bench;

import io.tenon.bench.ClusterUnderTest.Security;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code tenon-bench costs}: what a member takes without any request, and what TLS adds to a request. */
@Command(name = "costs", mixinStandardHelpOptions = true, sortOptions = false,
        description = "Starts one member of each server in turn, with and without TLS. Prints processor time and memory while it is idle, and the processor "
                + "time of a request under full load, in Markdown.")
final class CostsCommand implements Callable<Integer> {
    private static final List<String> LOADS = List.of("put", "range --key-space 1000");

    @Option(names = "--server", required = true, paramLabel = "NAME=COMMAND", description = "command that accepts etcd's flags; may be given several times")
    private List<String> servers;

    @Option(names = "--idle", converter = UnitConverter.Seconds.class, defaultValue = "30",
            description = "seconds to wait after the start, and then to measure without load (default: ${DEFAULT-VALUE})")
    private int idleSeconds;

    @Option(names = "--seconds", converter = UnitConverter.Seconds.class, defaultValue = "4",
            description = "measured time of a load (default: ${DEFAULT-VALUE})")
    private int seconds;

    @Option(names = "--warmup", converter = UnitConverter.Seconds.class, defaultValue = "12",
            description = "seconds of load before the measurement (default: ${DEFAULT-VALUE})")
    private int warmupSeconds;

    @Override
    public Integer call() throws Exception {
        if (idleSeconds < 1 || seconds < 1) {
            throw new IllegalArgumentException("--idle and --seconds must be positive");
        }
        System.out.println("| server | idle, percent of a core | idle MiB | put, CPU us | with TLS | ratio | range, CPU us | with TLS | ratio |");
        System.out.println("|---|" + "---:|".repeat(8));
        for (String server : servers) {
            StringBuilder row = new StringBuilder();
            List<Double> cleartext;
            try (ClusterUnderTest cluster = new ClusterUnderTest(server, 1, Security.CLEARTEXT)) {
                row.append("| ").append(cluster.name()).append(idle(started(cluster)));
                cleartext = cpuMicros(cluster.members().getFirst());
            }
            try (ClusterUnderTest cluster = new ClusterUnderTest(server, 1, Security.TLS)) {
                List<Double> encrypted = cpuMicros(started(cluster));
                for (int at = 0; at < LOADS.size(); at++) {
                    row.append(String.format(" | %.1f | %.1f | %.2f", cleartext.get(at), encrypted.get(at), encrypted.get(at) / cleartext.get(at)));
                }
            }
            System.out.println(row + " |");
        }
        return 0;
    }

    private static MemberUnderTest started(ClusterUnderTest cluster) throws Exception {
        cluster.launch();
        cluster.awaitFirstAnswers();
        return cluster.members().getFirst();
    }

    private String idle(MemberUnderTest member) throws InterruptedException {
        System.err.println("idle for " + 2 * idleSeconds + " s");
        TimeUnit.SECONDS.sleep(idleSeconds);
        double before = member.usage().cpuSeconds();
        TimeUnit.SECONDS.sleep(idleSeconds);
        return String.format(" | %.1f | %,d", (member.usage().cpuSeconds() - before) * 100 / idleSeconds, member.usage().residentBytes() >> 20);
    }

    private List<Double> cpuMicros(MemberUnderTest member) throws Exception {
        List<Double> micros = new ArrayList<>();
        for (String line : LOADS) {
            micros.add(member.load(line + " --connections 16 --clients 64 --seconds " + seconds + " --warmup " + warmupSeconds).measure().cpuMicros());
        }
        return micros;
    }
}
