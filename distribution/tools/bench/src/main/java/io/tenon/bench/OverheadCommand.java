package io.tenon.bench;

import io.tenon.bench.ClusterUnderTest.NamedCommand;
import io.tenon.bench.ClusterUnderTest.Security;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code tenon-bench overhead}: what the filters of calls cost a client that is alone. */
@Command(name = "overhead", description = {
    "Measures what top, fairness and the audit log cost a client that is alone; prints a table in Markdown.",
    "",
    "Three single members run: without these bundles, with the defaults, and with the audit log too. They get each load in alternating turns of one second, "
        + "so that a change of the machine's speed affects all of them. Further servers are ignored, as they have no bundles."})
final class OverheadCommand extends Preset {
    private static final List<String> LOADS = List.of("put --clients 256 --connections 8", "range --clients 64", "put --clients 1");

    @Option(names = "--turns", defaultValue = "10", description = "measured turns of each member and load (default: ${DEFAULT-VALUE})")
    private int turns;

    @Option(names = "--warmup", converter = UnitConverter.Seconds.class, defaultValue = "10",
            description = "seconds of each load on each member before that (default: ${DEFAULT-VALUE})")
    private int warmupSeconds;

    OverheadCommand() {
        super(1);
    }

    @Override
    List<NamedCommand> servers(List<NamedCommand> given) {
        return given.subList(0, 1);
    }

    @Override
    void run(Runner runner) throws Exception {
        require(turns > 0 && warmupSeconds >= 0, "--turns must be positive, and --warmup must not be negative");
        ColumnTable table = ColumnTable.rowForEachServer("load").median(0, "CPU without, µs")
                .spread(2, "throughput, defaults", "CPU, defaults", "throughput, audit", "CPU, audit");
        runner.rounds(turn -> {
            List<ClusterUnderTest> variants = List.of(turn.start(1, Security.CLEARTEXT, "--tenon-top=false", "--tenon-fairness=false"),
                    turn.start(1, Security.CLEARTEXT), turn.start(1, Security.CLEARTEXT, "--tenon-audit"));
            for (String load : LOADS) {
                String line = load + " --key-space 1000 --warmup 0 --seconds ";
                for (int at = 0; warmupSeconds > 0 && at < variants.size(); at++) {
                    variants.get(at).load(line + warmupSeconds).measure();
                }
                for (int number = 0; number < turns; number++) {
                    LoadResult[] results = new LoadResult[variants.size()];
                    for (ClusterUnderTest variant : Rounds.order(variants, number)) {
                        results[variants.indexOf(variant)] = variant.load(line + 1).measure().withoutFailures();
                    }
                    double perSecond = results[0].perSecond();
                    double cpuMicros = results[0].cpuMicros();
                    turn.row(table, "`" + load + "`", cpuMicros, results[1].perSecond() / perSecond, results[1].cpuMicros() / cpuMicros,
                            results[2].perSecond() / perSecond, results[2].cpuMicros() / cpuMicros);
                }
            }
        });
    }
}
