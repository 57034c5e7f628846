package io.tenon.bench;

import io.tenon.bench.ClusterUnderTest.Security;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tenon-bench costs}: what a member takes without any request, and what TLS adds to a request. */
@Command(name = "costs", description = "Starts one member of each server in turn, with and without TLS. Prints processor time and memory while it is idle, "
        + "and the processor time of a request under full load, in Markdown.")
final class CostsCommand extends Preset {
    private static final String PUT = "put";
    private static final String RANGE = "range --key-space 1000";

    @Option(names = "--idle", converter = UnitConverter.Seconds.class, defaultValue = "30",
            description = "seconds to wait after the start, and then to measure without load (default: ${DEFAULT-VALUE})")
    private int idleSeconds;

    @Mixin
    private final Timing timing = new Timing(4, 12);

    CostsCommand() {
        super(1);
    }

    @Override
    void run(Runner runner) throws Exception {
        requirePositive("--idle", idleSeconds);
        timing.validate();
        ColumnTable table = ColumnTable.rowForEachServer(ColumnTable.SERVER).spread(1, "idle, percent of a core").spread(0, "idle MiB")
                .spread(1, "put, CPU us", "with TLS").spread(2, "ratio").spread(1, "range, CPU us", "with TLS").spread(2, "ratio");
        runner.rounds(turn -> {
            ClusterUnderTest cleartext = turn.start(1, Security.CLEARTEXT);
            MemberUnderTest member = cleartext.members().getFirst();
            TimeUnit.SECONDS.sleep(idleSeconds);
            double before = cleartext.cpuSeconds();
            TimeUnit.SECONDS.sleep(idleSeconds);
            double idlePercent = (cleartext.cpuSeconds() - before) * 100 / idleSeconds;
            double idleMib = member.usage().residentBytes() / MIB;
            double put = cpuMicros(cleartext, PUT);
            double range = cpuMicros(cleartext, RANGE);
            member.kill();
            ClusterUnderTest encrypted = turn.start(1, Security.TLS);
            double tlsPut = cpuMicros(encrypted, PUT);
            double tlsRange = cpuMicros(encrypted, RANGE);
            turn.row(table, "", idlePercent, idleMib, put, tlsPut, tlsPut / put, range, tlsRange, tlsRange / range);
        });
    }

    private double cpuMicros(ClusterUnderTest cluster, String load) throws Exception {
        return cluster.load(timing.of(load + " --connections 16 --clients 64")).measure().cpuMicros();
    }
}
