package io.tenon.bench;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code tenon-bench compare}: the same loads on several servers in turn, in one run. The speed of a machine varies, so compare by the ratio of
 * two figures that were taken one after the other, and by its median over the rounds.
 */
@Command(name = "compare", mixinStandardHelpOptions = true, sortOptions = false,
        description = "Starts servers that take etcd's flags and runs the same loads on each in turn; prints a table in Markdown.")
final class CompareServersCommand implements Callable<Integer> {
    private static final String WIDE = " --connections 100 --clients 1000";
    private static final String NARROW = " --connections 16 --clients 64";
    private static final String EXISTING_KEYS = " --no-fill";
    /** Load and arguments by the name of the row. */
    private static final Map<String, String> ROWS = new LinkedHashMap<>();

    static {
        ROWS.put("put, 1,000 clients", "put" + WIDE);
        ROWS.put("put, 64 clients", "put" + NARROW);
        ROWS.put("put, 1 client", "put");
        ROWS.put("range of 1 key, linearizable, 1,000 clients", "range" + EXISTING_KEYS + WIDE);
        ROWS.put("range of 1 key, linearizable, 64 clients", "range" + EXISTING_KEYS + NARROW);
        ROWS.put("range of 1 key, serializable, 1,000 clients", "range --serializable" + EXISTING_KEYS + WIDE);
        ROWS.put("range of 1 key, linearizable, 1 client", "range" + EXISTING_KEYS);
        ROWS.put("range of 1,000 keys, 10 clients", "range --keys 1000 --connections 10 --clients 10" + EXISTING_KEYS);
        ROWS.put("txn of 4 puts, 64 clients", "txn-put --operations 4" + NARROW);
        ROWS.put("txn, half reads of 100 keys, half guarded puts", "txn-mixed --connections 10 --clients 100");
        ROWS.put("STM, 16 clients", "stm --key-space 1000 --connections 16 --clients 16");
        ROWS.put("100 watchers x 1,000 events/s", "watch --watchers 100 --rate 1000 --connections 10 --clients 10");
        ROWS.put("lease keep-alive, 1,000 streams", "lease-keepalive" + WIDE);
        ROWS.put("lease keep-alive, a new stream each, 64 clients", "lease-keepalive --new-streams" + NARROW);
    }

    @Option(names = "--server", required = true, paramLabel = "NAME=COMMAND", description = "first the server to measure, then the baseline")
    private List<String> servers;

    @Option(names = "--rounds", defaultValue = "3", description = "times each load is run on each server (default: ${DEFAULT-VALUE})")
    private int rounds;

    @Option(names = "--seconds", converter = UnitConverter.Seconds.class, defaultValue = "6",
            description = "measured time of a load (default: ${DEFAULT-VALUE})")
    private int seconds;

    @Option(names = "--warmup", converter = UnitConverter.Seconds.class, defaultValue = "4",
            description = "seconds of load before the measurement (default: ${DEFAULT-VALUE})")
    private int warmupSeconds;

    @Option(names = "--only", defaultValue = "", description = "rows whose name contains this text")
    private String only;

    @Override
    public Integer call() throws Exception {
        List<ServerUnderTest> running = new ArrayList<>();
        try {
            for (String text : servers) {
                ServerUnderTest server = ServerUnderTest.of(text);
                running.add(server);
                System.err.printf("%s serves after %.0f ms%n", server.name(), server.startMillis());
            }
            measure(running).print(System.out);
            return 0;
        } finally {
            for (ServerUnderTest server : running) {
                server.close();
            }
        }
    }

    private ResultTable measure(List<ServerUnderTest> running) throws Exception {
        ResultTable table = new ResultTable(running.stream().map(ServerUnderTest::name).toList());
        Set<ServerUnderTest> filled = new HashSet<>();
        for (Map.Entry<String, String> named : ROWS.entrySet()) {
            for (int round = 0; named.getKey().contains(only) && round < rounds; round++) {
                for (ServerUnderTest server : Rounds.order(running, round)) {
                    String line = named.getValue();
                    // The first load that reads, whichever --only leaves, fills the key space for all.
                    boolean fill = line.contains(EXISTING_KEYS) && filled.add(server);
                    LoadResult result = LoadCommand.measure(fill ? line.replace(EXISTING_KEYS, "") : line, server, seconds, warmupSeconds);
                    table.add(named.getKey(), server.name(), result);
                    System.err.printf("%-46s round %d %-8s %,10.0f /s%n", named.getKey(), round + 1, server.name(), result.perSecond());
                }
            }
        }
        return table;
    }
}
