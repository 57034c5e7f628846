package io.tenon.bench;

import io.tenon.bench.ClusterUnderTest.Security;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The measurement of {@code compare} and {@code cluster}: a row for each load, on clusters that run side by side. */
final class LoadRows {
    /** In the line of a load that reads keys which an earlier load has put. */
    static final String EXISTING_KEYS = " --no-fill";

    @Mixin
    final Preset.Timing timing = new Preset.Timing(6, 4);

    @Option(names = "--only", defaultValue = "", description = "rows whose name contains this text")
    private String only;

    /** The members that get the requests of a load. */
    enum Target { ALL, LEADER, FOLLOWER }

    /** @param line the load, as on the command line */
    record Row(String name, String line, Target target) {

        Row(String name, String line) {
            this(name, line, Target.ALL);
        }
    }

    /** The loads come one after the other, each with all its rounds. */
    void measure(Runner runner, int members, Security security, List<Row> rows) throws Exception {
        timing.validate();
        List<Row> chosen = rows.stream().filter(row -> row.name.contains(only)).toList();
        Preset.require(!chosen.isEmpty(), "--only matches none of the rows: " + String.join("; ", rows.stream().map(Row::name).toList()));
        runner.startAll(members, security);
        ColumnTable table = ColumnTable.sideBySideWithRatios("load").median(0, "/s").median(2, "p99 ms").median(1, "CPU us");
        Set<ClusterUnderTest> filled = new HashSet<>();
        for (Row row : chosen) {
            runner.rounds(turn -> {
                ClusterUnderTest cluster = turn.running();
                List<MemberUnderTest> called = switch (row.target) {
                    case ALL -> cluster.members();
                    case LEADER -> List.of(cluster.leader());
                    case FOLLOWER -> cluster.followers().subList(0, 1);
                };
                // The first load that reads, whichever --only leaves, fills the key space for all.
                boolean fill = row.line.contains(EXISTING_KEYS) && filled.add(cluster);
                LoadResult result = cluster.load(timing.of(fill ? row.line.replace(EXISTING_KEYS, "") : row.line), called).measure();
                turn.row(table, row.name, result.perSecond(), result.p99Millis(), result.cpuMicros());
            });
        }
    }
}
