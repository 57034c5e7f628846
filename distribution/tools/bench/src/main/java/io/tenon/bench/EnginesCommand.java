package io.tenon.bench;

import com.google.protobuf.ByteString;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tenon-bench engines}: compares storage engines, by the same keys in whole servers, one after the other. */
@Command(name = "engines", description = {
    "For one server after the other: fills a fresh one, restarts it and puts it under load; prints a table in Markdown for each number of keys.",
    "",
    "Keys of 32 and values of 256 random bytes are put in random order, a hundred in a transaction. A log entry then holds a hundred keys, so "
        + "servers are set to compact their log after a hundredth of the entries: log, memory and restart are as if every key had been put alone. "
        + "The only other change is a quota that is large enough.",
    "",
    "Disk use is measured between stop and restart. The loads come after the restart, with 1,000 clients on 100 connections, each request for "
        + "one random key. Each round has rows of its own.",
    "",
    "Example: --server etcd=/usr/bin/etcd --server \"rocksdb=bin/tenon --tenon-storage-engine rocksdb\""})
final class EnginesCommand extends Preset {
    private static final String LOAD = " --connections 100 --clients 1000 --key-space ";
    private static final String[] SERVING = {"--quota-backend-bytes", Long.toString(64L << 30)};
    /** A hundredth of the defaults, see above. */
    private static final String[] FILLING = {SERVING[0], SERVING[1], "--snapshot-count", "1000", "--experimental-snapshot-catchup-entries", "50"};

    @Option(names = "--keys", split = ",", defaultValue = "1000000", description = "a table for each number (default: ${DEFAULT-VALUE})")
    private List<Integer> keyCounts;

    @Mixin
    private final Timing timing = new Timing(10, 15);

    EnginesCommand() {
        super(1);
    }

    @Override
    void run(Runner runner) throws Exception {
        for (int keys : keyCounts) {
            EngineTable table = new EngineTable(System.out, keys);
            runner.rounds(turn -> {
                try (ServerUnderTest server = ServerUnderTest.of(turn.server())) {
                    table.row(server, figures -> measure(server, keys, figures));
                }
            });
            table.end();
        }
    }

    /** Adds the figures in the order of {@link EngineTable#COLUMNS}. */
    private void measure(ServerUnderTest server, int keys, EngineTable.Figures figures) throws Exception {
        server.startMillis(FILLING);
        double idleCpuSeconds = server.usage().cpuSeconds();
        figures.add("%,.0f", fill(server, keys));
        figures.add("%,.1f", (server.usage().cpuSeconds() - idleCpuSeconds) * 1e6 / keys);
        figures.add("%,.0f", server.usage().residentBytes() / MIB);
        say(server, "filled; stopped after %,.0f ms", server.stopMillis());
        DiskUse disk = DiskUse.of(server.data());
        figures.add("%,.0f", disk.totalBytes() / MIB);
        figures.add("%,.0f", disk.logBytes() / MIB);
        figures.add("%,.0f", server.startMillis(SERVING));
        figures.add("%,.0f", server.usage().cpuSeconds() * 1e3);
        figures.add("%,.0f", server.usage().residentBytes() / MIB);
        count(server, keys);
        say(server, "restarted with all keys");
        load(server, "range --no-fill" + LOAD + keys, figures);
        load(server, "put" + LOAD + keys, figures);
    }

    private static double fill(ServerUnderTest server, int keys) throws Exception {
        LoadOptions options = LoadOptions.of(List.of(server.endpoint()), "--connections", "4", "--key-space", Integer.toString(keys));
        RunProgress progress = RunProgress.start(System.nanoTime(), 0);
        PreloadTxns txns = new PreloadTxns(options, done -> progress.show(System.nanoTime(), done,
                () -> String.format("%s: %,d of %,d keys", server.name(), done, keys)));
        try (Connections connections = new Connections(options)) {
            long from = System.nanoTime();
            KeyPreload.fill(connections, txns);
            return keys * 1e9 / (System.nanoTime() - from);
        } finally {
            progress.end();
        }
    }

    /** Fails if the restart has lost a key. */
    private static void count(ServerUnderTest server, int keys) throws Exception {
        ByteString all = ByteString.copyFrom(new byte[1]);
        byte[] request = RangeRequest.newBuilder().setKey(all).setRangeEnd(all).setCountOnly(true).build().toByteArray();
        try (Connections connections = new Connections(LoadOptions.of(List.of(server.endpoint())))) {
            long found = RangeResponse.parseFrom(connections.await(RangeCommand.RANGE, request)).getCount();
            if (found != keys) {
                throw new IllegalStateException(String.format("has %,d of %,d keys after the restart", found, keys));
            }
        }
    }

    private void load(ServerUnderTest server, String line, EngineTable.Figures figures) throws Exception {
        LoadResult result = LoadCommand.parse(List.of((timing.of(line) + " --endpoints " + server.endpoint() + " --pid " + server.pid()).split(" "))).measure()
                .withoutFailures();
        say(server, "%s %,.0f /s", line.split(" ")[0], result.perSecond());
        figures.add("%,.0f", result.perSecond());
        figures.add("%,.2f", result.p99Millis());
        figures.add("%,.1f", result.cpuMicros());
    }

    private static void say(ServerUnderTest server, String format, Object... figures) {
        System.err.println(server.name() + ": " + String.format(format, figures));
    }

    /**
     * The disk space of a data directory; all servers use etcd's layout.
     *
     * @param totalBytes of all files
     * @param logBytes   of these, the write-ahead log
     */
    record DiskUse(long totalBytes, long logBytes) {

        static DiskUse of(Path data) throws IOException {
            return new DiskUse(sizeBytes(data), sizeBytes(data.resolve("member/wal")));
        }

        private static long sizeBytes(Path folder) throws IOException {
            long bytes = 0;
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    bytes += Files.size(file);
                }
            }
            return bytes;
        }
    }
}
