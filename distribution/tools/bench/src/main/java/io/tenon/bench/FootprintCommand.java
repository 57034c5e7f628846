package io.tenon.bench;

import com.google.protobuf.ByteString;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code tenon-bench footprint}: the memory of a server with a million keys, and the time of its restart. */
@Command(name = "footprint", description = "Fills a fresh server, reads all keys, restarts it; prints memory and times in Markdown.")
final class FootprintCommand extends Preset {

    @Option(names = "--keys", defaultValue = "1000000", description = "keys of 32 + 256 bytes (default: ${DEFAULT-VALUE})")
    private int keys;

    FootprintCommand() {
        super(1);
    }

    @Override
    void run(Runner runner) throws Exception {
        ColumnTable table = ColumnTable.rowForEachServer(ColumnTable.SERVER).spread(0, "first start ms", "idle MiB", "fill /s", "MiB with keys")
                .spread(2, "list all s").spread(0, "MiB after", "stop ms", "restart ms", "MiB restarted");
        runner.rounds(turn -> {
            try (ServerUnderTest server = ServerUnderTest.of(turn.server())) {
                turn.row(table, "", measure(server));
            }
        });
    }

    private double[] measure(ServerUnderTest server) throws Exception {
        double firstStart = server.startMillis();
        double idle = server.usage().residentBytes() / MIB;
        LoadOptions options = LoadOptions.of(List.of(server.endpoint()), "--connections", "4", "--clients", "4", "--key-space", Integer.toString(keys),
                "--sequential");
        try (Connections connections = new Connections(options)) {
            long from = System.nanoTime();
            KeyPreload.fill(connections, options);
            double fillPerSecond = keys * 1e9 / (System.nanoTime() - from);
            double filled = server.usage().residentBytes() / MIB;
            double listSeconds = list(connections);
            double listed = server.usage().residentBytes() / MIB;
            double stop = server.stopMillis();
            double restart = server.startMillis();
            return new double[] {firstStart, idle, fillPerSecond, filled, listSeconds, listed, stop, restart, server.usage().residentBytes() / MIB};
        }
    }

    private double list(Connections connections) throws Exception {
        ByteString all = ByteString.copyFrom(new byte[1]);
        byte[] request = RangeRequest.newBuilder().setKey(all).setRangeEnd(all).build().toByteArray();
        long from = System.nanoTime();
        byte[] answer = connections.await(RangeCommand.RANGE, request);
        double seconds = (System.nanoTime() - from) / 1e9;
        long count = RangeResponse.parseFrom(answer).getKvsCount();
        if (count != keys) {
            throw new IllegalStateException("listed " + count + " of " + keys + " keys");
        }
        return seconds;
    }
}
