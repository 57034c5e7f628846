package io.tenon.bench;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code tenon-bench overhead}: what the filters of calls cost a client that is alone. */
@Command(name = "overhead", mixinStandardHelpOptions = true, sortOptions = false, description = {
    "Measures what top, fairness and the audit log cost a client that is alone; prints a table in Markdown.",
    "",
    "Three single members run: without these bundles, with the defaults, and with the audit log too. They get each load in alternating turns of one second, "
        + "so that a change of the machine's speed affects all of them."})
final class OverheadCommand implements Callable<Integer> {
    private static final List<String> BASELINE = List.of("--tenon-top=false", "--tenon-fairness=false");
    private static final List<String> LOADS = List.of("put --clients 256 --connections 8", "range --clients 64", "put --clients 1");

    @Option(names = "--server", required = true, paramLabel = "NAME=COMMAND", description = "bin/tenon; further servers are ignored, as they have no bundles")
    private List<String> servers;

    @Option(names = "--turns", defaultValue = "10", description = "measured turns of each member and load (default: ${DEFAULT-VALUE})")
    private int turns;

    @Option(names = "--warmup", converter = UnitConverter.Seconds.class, defaultValue = "10",
            description = "seconds of each load on each member before that (default: ${DEFAULT-VALUE})")
    private int warmupSeconds;

    @Override
    public Integer call() throws Exception {
        if (turns < 1 || warmupSeconds < 0) {
            throw new IllegalArgumentException("--turns must be positive, and --warmup must not be negative");
        }
        try (ClusterUnderTest without = new ClusterUnderTest(servers.getFirst(), 1); ClusterUnderTest defaults = new ClusterUnderTest(servers.getFirst(), 1);
                ClusterUnderTest audited = new ClusterUnderTest(servers.getFirst(), 1)) {
            List<MemberUnderTest> members = List.of(start(without, BASELINE), start(defaults, List.of()), start(audited, List.of("--tenon-audit")));
            System.out.println("| load | CPU without, µs | throughput, defaults | CPU, defaults | throughput, audit | CPU, audit |");
            System.out.println("|---|---:|---:|---:|---:|---:|");
            for (String load : LOADS) {
                System.err.println(load);
                print(load, measure(members, load + " --key-space 1000 --warmup 0"));
            }
        }
        return 0;
    }

    private static MemberUnderTest start(ClusterUnderTest cluster, List<String> flags) throws Exception {
        cluster.launch(flags);
        cluster.awaitFirstAnswers();
        return cluster.members().getFirst();
    }

    /** The results by member and turn. */
    private LoadResult[][] measure(List<MemberUnderTest> members, String load) throws Exception {
        for (int at = 0; warmupSeconds > 0 && at < members.size(); at++) {
            members.get(at).load(load + " --seconds " + warmupSeconds).measure();
        }
        LoadResult[][] results = new LoadResult[members.size()][turns];
        for (int turn = 0; turn < turns; turn++) {
            for (int place = 0; place < members.size(); place++) {
                int at = (turn + place) % members.size();
                results[at][turn] = members.get(at).load(load + " --seconds 1").measure();
                if (!results[at][turn].errors().isEmpty()) {
                    throw new IllegalStateException("requests have failed: " + results[at][turn].errors());
                }
            }
        }
        return results;
    }

    private void print(String load, LoadResult[][] results) {
        LoadResult[] baseline = results[0];
        System.out.printf("| `%s` | %.0f |", load, ResultTable.median(Stream.of(baseline).mapToDouble(LoadResult::cpuMicros).toArray()));
        for (LoadResult[] own : List.of(results[1], results[2])) {
            System.out.printf(" %s | %s |", ratio(own, baseline, LoadResult::perSecond), ratio(own, baseline, LoadResult::cpuMicros));
        }
        System.out.println();
    }

    private String ratio(LoadResult[] own, LoadResult[] baseline, ToDoubleFunction<LoadResult> figure) {
        return Rounds.withSpread("%.2f",
                IntStream.range(0, turns).mapToDouble(turn -> figure.applyAsDouble(own[turn]) / figure.applyAsDouble(baseline[turn])).toArray());
    }
}
