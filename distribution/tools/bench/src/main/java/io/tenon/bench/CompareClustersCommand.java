package io.tenon.bench;

import static io.tenon.bench.LoadRows.EXISTING_KEYS;

import io.tenon.bench.ClusterUnderTest.Security;
import io.tenon.bench.LoadRows.Row;
import io.tenon.bench.LoadRows.Target;
import io.tenon.bench.Runner.Turn;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tenon-bench cluster}: runs loads on clusters of three. CPU time is of all members. */
@Command(name = "cluster", description = "Starts a cluster of three for each server and runs the same loads on each in turn; prints a table in Markdown.")
final class CompareClustersCommand extends Preset {
    private static final int MEMBERS = 3;
    private static final int CLIENTS_ON_A_CONNECTION = 10;
    /** The compilers get a rest after each of these parts of the warm-up. */
    private static final int WARMUP_PARTS = 4;
    private static final String READ = "range --key-space 10000";
    private static final List<Row> ROWS = List.of(
            new Row("put, 3 members, 1,000 clients", "put" + clients(1_000)),
            new Row("put, 3 members, 1 client", "put", Target.LEADER),
            new Row("range of 1 key, linearizable, through a follower, 1,000 clients", READ + EXISTING_KEYS + clients(1_000), Target.FOLLOWER),
            new Row("range of 1 key, linearizable, through a follower, 1 client", READ + EXISTING_KEYS, Target.FOLLOWER));

    @Mixin
    private LoadRows rows;

    @Option(names = "--tls", description = "give clients and peers RSA certificates, as kubeadm does")
    private boolean tls;

    @Option(names = "--clients", description = "instead of the usual rows, measure warm members: puts and linearizable reads of this many clients, which "
            + "call all members with --lean")
    private Optional<Integer> clients = Optional.empty();

    @Option(names = "--warmup-requests", defaultValue = "200000",
            description = "with --clients: puts that make a cluster warm. It gets as many reads (default: ${DEFAULT-VALUE})")
    private int warmupRequests;

    CompareClustersCommand() {
        super(3);
    }

    @Override
    void run(Runner runner) throws Exception {
        if (clients.isEmpty()) {
            rows.measure(runner, MEMBERS, Security.of(tls), ROWS);
            return;
        }
        rows.timing.validate();
        require(clients.get() >= MEMBERS && warmupRequests >= WARMUP_PARTS, "--clients must be at least 3, and --warmup-requests at least 4");
        String put = "put --lean" + clients(clients.get());
        String read = READ + " --lean" + clients(clients.get());
        runner.startAll(MEMBERS, Security.of(tls));
        runner.prepare(turn -> {
            String length = " --warmup 0 --seconds 3600 --total " + warmupRequests / WARMUP_PARTS;
            for (int part = 0; part < WARMUP_PARTS; part++) {
                turn.running().load(put + length).measure();
                turn.running().load(read + (part == 0 ? "" : EXISTING_KEYS) + length).measure();
                turn.running().awaitCompilers();
            }
        });
        runner.rounds(turn -> turn.table("", _ -> {
            long failures = measure(turn, "puts", put) + measure(turn, "linearizable reads", read + EXISTING_KEYS);
            turn.record("failures", (double) failures);
        }));
    }

    /** Each member has the same number of connections. */
    private static String clients(int count) {
        return " --connections " + Math.max(1, count / CLIENTS_ON_A_CONNECTION / MEMBERS) * MEMBERS + " --clients " + count;
    }

    /** Returns the number of failures. */
    private long measure(Turn turn, String name, String load) throws Exception {
        LoadResult result = turn.running().load(rows.timing.of(load)).measure();
        turn.record(name + " a second", (result.requests() - result.failures()) / result.seconds());
        turn.record(name + ": p99, ms", result.p99Millis());
        turn.record(name + ": CPU of all members a request, µs", result.cpuMicros());
        turn.record(name + ": CPU of the generator a request, µs", result.generatorCpuMicros());
        return result.failures();
    }
}
