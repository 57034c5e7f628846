package io.tenon.bench;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAdder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code tenon-bench updates}: how long clients wait while a bundle is replaced. */
@Command(name = "updates", mixinStandardHelpOptions = true, sortOptions = false,
        description = "Starts one member of Tenon and updates bundles under 200 puts a second. Prints the longest answer around an update, in Markdown.")
final class UpdatesCommand implements Callable<Integer> {

    @Option(names = "--server", required = true, paramLabel = "NAME=COMMAND", description = "bin/tenon; further servers are ignored, as they have no bundles")
    private List<String> servers;

    @Option(names = "--bundles", split = ",", defaultValue = "raft,wal,mvcc", description = "the bundles to update (default: ${DEFAULT-VALUE})")
    private List<String> bundles;

    @Option(names = "--updates", defaultValue = "5", description = "updates of each bundle (default: ${DEFAULT-VALUE})")
    private int updates;

    @Option(names = "--warmup", converter = UnitConverter.Seconds.class, defaultValue = "15",
            description = "seconds of load before the first update (default: ${DEFAULT-VALUE})")
    private int warmupSeconds;

    @Override
    public Integer call() throws Exception {
        if (updates < 1) {
            throw new IllegalArgumentException("--updates must be positive");
        }
        try (ClusterUnderTest cluster = new ClusterUnderTest(servers.getFirst(), 1); ExecutorService loading = Executors.newSingleThreadExecutor()) {
            cluster.launch();
            cluster.awaitFirstAnswers();
            MemberUnderTest member = cluster.members().getFirst();
            ShellProgram shell = new ShellProgram(member.data());
            member.load("put --clients 16 --rate 200 --seconds 1 --warmup " + warmupSeconds).measure();
            System.out.println("| bundle | updates | longest answer ms, median | longest of all | failed |\n|---|---:|---:|---:|---:|");
            for (String bundle : bundles) {
                double[] millis = new double[updates];
                long failed = 0;
                for (int at = 0; at < updates; at++) {
                    // The shell's client starts more slowly than the load, and has its answer sooner.
                    Future<LoadResult> load = loading.submit(() -> member.load("put --clients 16 --rate 200 --seconds 3 --warmup 0").measure());
                    System.err.println(shell.run("update", bundle).ok());
                    if (load.isDone()) {
                        throw new IllegalStateException("the update of " + bundle + " took longer than the load; the machine is too busy");
                    }
                    millis[at] = load.get().histogram().getMaxValue() / 1e6;
                    failed += load.get().errors().values().stream().mapToLong(LongAdder::sum).sum();
                }
                System.out.printf("| %s | %d | %,.0f | %,.0f | %d |%n", bundle, updates, ResultTable.median(millis), Arrays.stream(millis).max().orElseThrow(),
                        failed);
            }
        }
        return 0;
    }
}
