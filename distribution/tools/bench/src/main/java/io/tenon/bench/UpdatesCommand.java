package io.tenon.bench;

import io.tenon.bench.ClusterUnderTest.NamedCommand;
import io.tenon.bench.ClusterUnderTest.Security;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code tenon-bench updates}: how long clients wait while a bundle is replaced. */
@Command(name = "updates", description = "Starts one member of Tenon and updates bundles under 200 puts a second. Prints the longest answer around an "
        + "update, in Markdown. Further servers are ignored, as they have no bundles.")
final class UpdatesCommand extends Preset {

    @Option(names = "--bundles", split = ",", defaultValue = "raft,wal,mvcc", description = "the bundles to update (default: ${DEFAULT-VALUE})")
    private List<String> bundles;

    @Option(names = "--updates", defaultValue = "5", description = "updates of each bundle (default: ${DEFAULT-VALUE})")
    private int updates;

    @Option(names = "--warmup", converter = UnitConverter.Seconds.class, defaultValue = "15",
            description = "seconds of load before the first update (default: ${DEFAULT-VALUE})")
    private int warmupSeconds;

    UpdatesCommand() {
        super(1);
    }

    @Override
    List<NamedCommand> servers(List<NamedCommand> given) {
        return given.subList(0, 1);
    }

    @Override
    void run(Runner runner) throws Exception {
        requirePositive("--updates", updates);
        ColumnTable table = ColumnTable.rowForEachServer("bundle").sum("updates").median(0, "longest answer ms, median").max(0, "longest of all").sum("failed");
        runner.rounds(turn -> {
            ClusterUnderTest cluster = turn.start(1, Security.CLEARTEXT);
            cluster.load("put --clients 16 --rate 200 --seconds 1 --warmup " + warmupSeconds).measure();
            for (String bundle : bundles) {
                for (int at = 0; at < updates; at++) {
                    LoadResult result = loadDuringUpdate(cluster, bundle);
                    double millis = result.histogram().getMaxValue() / 1e6;
                    turn.row(table, bundle, 1, millis, millis, (double) result.failures());
                }
            }
        });
    }

    private static LoadResult loadDuringUpdate(ClusterUnderTest cluster, String bundle) throws Exception {
        try (ExecutorService loading = Executors.newSingleThreadExecutor()) {
            // The shell's client starts more slowly than the load, and has its answer sooner.
            Future<LoadResult> load = loading.submit(() -> cluster.load("put --clients 16 --rate 200 --seconds 3 --warmup 0").measure());
            System.err.println(new ShellProgram(cluster.members().getFirst().data()).run("update", bundle).ok());
            if (load.isDone()) {
                throw new IllegalStateException("the update of " + bundle + " took longer than the load; the machine is too busy");
            }
            return load.get();
        }
    }
}
