package io.tenon.bench;

import static io.tenon.bench.LoadRows.EXISTING_KEYS;

import io.tenon.bench.ClusterUnderTest.Security;
import io.tenon.bench.LoadRows.Row;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * {@code tenon-bench compare}: the same loads on several servers in turn, in one run. The speed of a machine varies, so compare by the ratio of
 * two figures that were taken one after the other, and by its median over the rounds.
 */
@Command(name = "compare", description = "Starts servers that take etcd's flags and runs the same loads on each in turn; prints a table in Markdown.")
final class CompareServersCommand extends Preset {
    private static final String WIDE = " --connections 100 --clients 1000";
    private static final String NARROW = " --connections 16 --clients 64";
    private static final List<Row> ROWS = List.of(
            new Row("put, 1,000 clients", "put" + WIDE),
            new Row("put, 64 clients", "put" + NARROW),
            new Row("put, 1 client", "put"),
            new Row("range of 1 key, linearizable, 1,000 clients", "range" + EXISTING_KEYS + WIDE),
            new Row("range of 1 key, linearizable, 64 clients", "range" + EXISTING_KEYS + NARROW),
            new Row("range of 1 key, serializable, 1,000 clients", "range --serializable" + EXISTING_KEYS + WIDE),
            new Row("range of 1 key, linearizable, 1 client", "range" + EXISTING_KEYS),
            new Row("range of 1,000 keys, 10 clients", "range --keys 1000 --connections 10 --clients 10" + EXISTING_KEYS),
            new Row("txn of 4 puts, 64 clients", "txn-put --operations 4" + NARROW),
            new Row("txn, half reads of 100 keys, half guarded puts", "txn-mixed --connections 10 --clients 100"),
            new Row("STM, 16 clients", "stm --key-space 1000 --connections 16 --clients 16"),
            new Row("100 watchers x 1,000 events/s", "watch --watchers 100 --rate 1000 --connections 10 --clients 10"),
            new Row("lease keep-alive, 1,000 streams", "lease-keepalive" + WIDE),
            new Row("lease keep-alive, a new stream each, 64 clients", "lease-keepalive --new-streams" + NARROW));

    @Mixin
    private LoadRows rows;

    CompareServersCommand() {
        super(3);
    }

    @Override
    void run(Runner runner) throws Exception {
        rows.measure(runner, 1, Security.CLEARTEXT, ROWS);
    }
}
