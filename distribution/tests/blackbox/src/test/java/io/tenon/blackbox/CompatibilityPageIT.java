package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Status;
import io.tenon.harness.RawCalls;
import io.tenon.servers.FreePorts;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Asks a node for everything that etcd serves, and compares {@code docs/reference/compatibility.md} with the answers. With {@code -Dtenon.docs.rewrite=true} it writes
 * the page.
 */
class CompatibilityPageIT {
    private static final Path PAGE = Path.of("../../../docs/reference/compatibility.md");
    private static final long TIMEOUT_MILLIS = 4000;
    private static final String SERVED = "served";
    /** Paths and notes about them; the port for metrics serves those whose note says so. */
    private static final Map<String, String> PATHS = new LinkedHashMap<>();

    static {
        PATHS.put("/version", "versions of server, cluster and, from 3.6 on, storage");
        PATHS.put("/health", "`serializable=true`, `exclude=NOSPACE`; also on the port for metrics");
        PATHS.put("/livez", "also on the port for metrics");
        PATHS.put("/livez/serializable_read", "also on the port for metrics");
        PATHS.put("/readyz", "also on the port for metrics");
        PATHS.put("/readyz/data_corruption", "also on the port for metrics");
        PATHS.put("/readyz/serializable_read", "also on the port for metrics");
        PATHS.put("/readyz/linearizable_read", "also on the port for metrics");
        PATHS.put("/readyz/non_learner", "also on the port for metrics");
        PATHS.put("/metrics", "also on the port for metrics");
        PATHS.put("/debug/vars", "of Go's memory statistics, those that apply to a JVM");
        PATHS.put("/debug/pprof/", "with `--enable-pprof`: thread dumps, live objects, flight recordings");
        PATHS.put("/v2/keys", "the v2 API, with `--enable-v2` or `start api-v2`");
        PATHS.put("/v2/members", "of the v2 API");
        PATHS.put("/v2/machines", "of the v2 API");
        PATHS.put("/v2/stats/self", "of the v2 API; rates of messages are left out");
        PATHS.put("/v2/stats/leader", "of the v2 API");
        PATHS.put("/v2/stats/store", "of the v2 API");
        PATHS.put("/v2/auth/enable", "of the v2 API");
    }

    @TempDir
    private static Path directory;

    @Test
    void compatibilityPageMatchesServer() throws Exception {
        String metrics = "http://127.0.0.1:" + FreePorts.next();
        String text;
        try (TenonServer server = TenonServer.start(directory.resolve("node.etcd"), "--enable-pprof", "--enable-v2", "--listen-metrics-urls=" + metrics,
                "--metrics=extensive")) {
            text = page(server);
        }
        if (Boolean.getBoolean("tenon.docs.rewrite")) {
            Files.writeString(PAGE, text);
        }
        assertEquals(text, Files.readString(PAGE), "docs/reference/compatibility.md is not up to date; -Dtenon.docs.rewrite=true writes it");
    }

    private static String page(TenonServer server) throws Exception {
        var page = new ArrayList<>(List.of("# Methods and paths of etcd", "",
                "A test asks a running node for each of these, and compares this page with the answers. Flags, variables and keys of the configuration file are in",
                "[flags.md](flags.md). [Differences from etcd](../differences.md) lists where answers differ.", "", "## gRPC and the JSON gateway", "",
                "| method | gateway | since | |", "|---|---|---|---|"));
        try (RawCalls calls = new RawCalls(server.endpoint()); GatewayClient gateway = new GatewayClient(server)) {
            Map<String, CompletableFuture<String>> states = new LinkedHashMap<>();
            methods().forEach(method -> states.put(method[0], call(calls, method[0])));
            for (String[] method : methods()) {
                String state = states.get(method[0]).join() + gateway(gateway, method[1]);
                page.add("| `" + method[0] + "` | " + (method[1].equals("-") ? "" : "`" + method[1].replace(";", "`, `") + "`") + " | " + method[2] + " | "
                        + state + " |");
            }
            page.addAll(List.of("", "## HTTP", "", "| path | | |", "|---|---|---|"));
            for (Map.Entry<String, String> path : PATHS.entrySet()) {
                int status = gateway.get(path.getKey()).statusCode();
                page.add("| `" + path.getKey() + "` | " + path.getValue() + " | " + (status == 200 ? SERVED : "answers " + status) + " |");
            }
        }
        return String.join("\n", page) + "\n";
    }

    private static List<String[]> methods() throws IOException {
        try (var in = CompatibilityPageIT.class.getResourceAsStream("/etcd-methods.txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().filter(line -> !line.startsWith("#")).map(line -> line.split(" ")).toList();
        }
    }

    /** A method that does not answer for a while exists, and waits for something. */
    private static CompletableFuture<String> call(RawCalls calls, String method) {
        return calls.begin(method, new byte[0]).status().thenApply(status -> status.getCode() == Status.Code.UNIMPLEMENTED ? "not served" : SERVED)
                .completeOnTimeout(SERVED, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** The path of a method can be checked without calling it: only POST makes a call. */
    private static String gateway(GatewayClient gateway, String paths) throws Exception {
        for (String path : paths.equals("-") ? new String[0] : paths.split(";")) {
            HttpResponse<String> answer = gateway.get(path);
            if (!answer.body().contains("Method Not Allowed")) {
                return ", but not " + path;
            }
        }
        return "";
    }
}
