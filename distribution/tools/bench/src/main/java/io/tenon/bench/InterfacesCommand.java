package io.tenon.bench;

import io.tenon.bench.ClusterUnderTest.Security;
import io.tenon.bench.Runner.Turn;
import io.tenon.servers.CommandResult;
import io.tenon.servers.ProcessUsage;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code tenon-bench interfaces}: the processor time of requests over HTTP, and of the programs that operators run. */
@Command(name = "interfaces", description = "Starts one member of each server, and measures the processor time of requests in JSON, of probes and metrics, "
        + "and of \"tenon util\" and the shell. For etcd these are etcdutl and etcdctl, if they are beside its program. Prints tables in Markdown.")
final class InterfacesCommand extends Preset {
    private static final int TXN_PUTS = 100;
    private static final int TOOL_RUNS = 5;
    private static final List<Job> JOBS = List.of(
            new Job("JSON: a put of 300 bytes", 3000, "/v3/kv/put", number -> put("/small/" + number, 300)),
            new Job("JSON: a put of 700 KB", 20, "/v3/kv/put", number -> put("/large/" + number, 700_000)),
            new Job("JSON: a transaction of 100 puts", 100, "/v3/kv/txn", number -> IntStream.range(TXN_PUTS * number, TXN_PUTS * (number + 1))
                    .mapToObj(key -> "{\"requestPut\":" + put("/list/" + key, 300) + "}").collect(Collectors.joining(",", "{\"success\":[", "]}"))),
            new Job("JSON: a list of those keys", 20, "/v3/kv/range", _ -> "{\"key\":" + quoted("/list/") + ",\"range_end\":" + quoted("/list0") + "}"),
            new Job("JSON: the status", 2000, "/v3/maintenance/status", _ -> "{}"),
            new Job("`/health`", 3000, "/health", _ -> ""),
            new Job("`/metrics`", 200, "/metrics", _ -> ""));

    @Option(names = "--warmups", defaultValue = "3", description = "times that the requests are sent before the first round (default: ${DEFAULT-VALUE})")
    private int warmups;

    @Option(names = "--percent", defaultValue = "100", description = "number of requests, in percent of the usual one (default: ${DEFAULT-VALUE})")
    private int percent;

    /** @param body of the request with a number; empty for a GET */
    private record Job(String name, int count, String path, IntFunction<String> body) {
    }

    InterfacesCommand() {
        super(3);
    }

    private static String put(String key, int valueBytes) {
        return "{\"key\":" + quoted(key) + ",\"value\":\"" + Base64.getEncoder().encodeToString(KeySpace.value(valueBytes, key.hashCode()).toByteArray()) + "\"}";
    }

    private static String quoted(String key) {
        return '"' + Base64.getEncoder().encodeToString(key.getBytes(StandardCharsets.UTF_8)) + '"';
    }

    @Override
    void run(Runner runner) throws Exception {
        require(percent > 0 && warmups >= 0, "--percent must be positive, and --warmups must not be negative");
        runner.startAll(1, Security.CLEARTEXT);
        runner.prepare(turn -> {
            save(turn, "empty.db");
            for (int pass = 0; pass < warmups; pass++) {
                for (Job job : JOBS) {
                    send(turn, job);
                }
                turn.running().awaitCompilers();
            }
        });
        runner.rounds(turn -> turn.table("Processor time of the member for each request, µs", _ -> {
            for (Job job : JOBS) {
                double before = turn.running().cpuSeconds();
                int count = send(turn, job);
                turn.record(job.name, 1e6 * (turn.running().cpuSeconds() - before) / count);
            }
        }));
        runner.prepare(turn -> save(turn, "full.db"));
        runner.rounds(turn -> turn.table("Processor time of a program, ms", InterfacesCommand::measureTools));
    }

    /** Returns the number of requests. */
    private int send(Turn turn, Job job) throws IOException {
        URI url = URI.create(member(turn).addresses().clientUrl() + job.path);
        int count = Math.max(1, job.count * percent / 100);
        for (int number = 0; number < count; number++) {
            HttpURLConnection connection = (HttpURLConnection) url.toURL().openConnection();
            String body = job.body.apply(number);
            if (!body.isEmpty()) {
                connection.setDoOutput(true);
                connection.setRequestProperty("Content-Type", "application/json");
                try (OutputStream out = connection.getOutputStream()) {
                    out.write(body.getBytes(StandardCharsets.UTF_8));
                }
            }
            // Throws for the status of an error.
            try (InputStream answer = connection.getInputStream()) {
                answer.transferTo(OutputStream.nullOutputStream());
            }
        }
        return count;
    }

    private static MemberUnderTest member(Turn turn) {
        return turn.running().members().getFirst();
    }

    private static String file(Turn turn, String name) {
        return member(turn).data().resolveSibling(name).toString();
    }

    private static void save(Turn turn, String name) {
        CommandResult.of(ShellProgram.tenon().toString(), "util", "snapshot", "save", "--endpoints", member(turn).addresses().clientUrl(), file(turn, name)).ok();
    }

    private static void measureTools(Turn turn) {
        Path program = Path.of(turn.server().command().getFirst());
        boolean isTenon = member(turn).isJvm();
        List<String> util = isTenon ? List.of(program.toString(), "util") : List.of(program.resolveSibling("etcdutl").toString());
        measure(turn, "`version`", util, _ -> List.of("version"));
        measure(turn, "`snapshot status` of an empty store", util, _ -> List.of("snapshot", "status", file(turn, "empty.db")));
        measure(turn, "`snapshot status` of the store after those requests", util, _ -> List.of("snapshot", "status", file(turn, "full.db")));
        measure(turn, "`snapshot restore` of that store", util,
                run -> List.of("snapshot", "restore", file(turn, "full.db"), "--data-dir", file(turn, "restored-" + turn.round() + "-" + run)));
        measure(turn, "`shell -c status`, beside `etcdctl endpoint status`", List.of((isTenon ? program : program.resolveSibling("etcdctl")).toString()),
                _ -> isTenon ? List.of("shell", "--data-dir", member(turn).data().toString(), "-c", "status")
                        : List.of("endpoint", "status", "--endpoints", member(turn).addresses().clientUrl()));
    }

    /** @param arguments for each run */
    private static void measure(Turn turn, String name, List<String> tool, IntFunction<List<String>> arguments) {
        if (!Files.isExecutable(Path.of(tool.getFirst()))) {
            System.err.println("  " + tool.getFirst() + " is missing, so its row stays empty");
            return;
        }
        var own = new ProcessUsage(ProcessHandle.current().pid());
        double before = own.cpuSecondsWithChildren() - own.cpuSeconds();
        for (int run = 0; run < TOOL_RUNS; run++) {
            CommandResult.of(Stream.concat(tool.stream(), arguments.apply(run).stream()).toList()).ok();
        }
        turn.record(name, 1e3 * (own.cpuSecondsWithChildren() - own.cpuSeconds() - before) / TOOL_RUNS);
    }
}
