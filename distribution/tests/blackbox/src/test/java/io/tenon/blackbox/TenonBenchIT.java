package io.tenon.blackbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.tenon.harness.ServerKind;
import io.tenon.servers.CommandResult;
import io.tenon.servers.FreePorts;
import io.tenon.servers.LocalAuthority;
import io.tenon.wire.etcdserverpb.WatchResponse;
import io.tenon.wire.mvccpb.Event;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code bin/tenon-bench}, whose loads a node has to serve without an error. */
class TenonBenchIT {
    @RegisterExtension
    private static final SharedServer SHARED = new SharedServer();

    @ParameterizedTest
    @ValueSource(strings = {"put", "range --key-space 100", "txn-put --operations 128", "stm --key-space 2", "lease-keepalive",
        "lease-keepalive --new-streams", "range --lean --key-space 100"})
    void loadsRunWithoutErrors(String load) {
        List<String> command = new ArrayList<>(List.of(ServerKind.image().resolve("bin/tenon-bench").toString()));
        command.addAll(Arrays.asList(load.split(" ")));
        command.addAll(List.of("--endpoints", SHARED.server().endpoint(), "--clients", "4", "--total", "50", "--warmup", "0", "--seconds", "60", "--json"));
        String said = CommandResult.of(command).ok();
        JsonObject report = JsonParser.parseString(said).getAsJsonObject();
        assertTrue(report.get("requests").getAsInt() > 0, said);
        assertEquals(0, report.getAsJsonObject("errors").size(), said);
    }

    private static CommandResult puts(String url, String... more) {
        List<String> command = new ArrayList<>(List.of(ServerKind.image().resolve("bin/tenon-bench").toString(), "put", "--endpoints", url, "--warmup", "0",
                "--json"));
        command.addAll(List.of(more));
        return CommandResult.of(command);
    }

    /** The server is only the counterpart of the login here, and etcd starts faster. */
    @Test
    void userLogsInOverTlsWithAClientCertificate(@TempDir Path folder) throws IOException {
        LocalAuthority authority = LocalAuthority.in(folder);
        LocalAuthority.Issued own = authority.issue("nobody", "ip:127.0.0.1");
        String url = "https://127.0.0.1:" + FreePorts.next();
        try (var server = EtcdServer.start(folder.resolve("node.etcd"), "--listen-client-urls=" + url, "--advertise-client-urls=" + url, "--bcrypt-cost=4",
                "--cert-file=" + own.certificate(), "--key-file=" + own.key(), "--trusted-ca-file=" + authority.certificate(), "--client-cert-auth")) {
            Etcdctl etcdctl = Etcdctl.withCertificate(url, authority, own);
            etcdctl.run("user", "add", "root:a:b").ok();
            etcdctl.run("auth", "enable").ok();
            Function<String, CommandResult> as = user -> puts(url, "--total=20", "--seconds=60", "--cacert=" + authority.certificate(),
                    "--cert=" + own.certificate(), "--key=" + own.key(), "--user=" + user);
            JsonObject report = JsonParser.parseString(as.apply("root:a:b").ok()).getAsJsonObject();
            assertTrue(report.get("requests").getAsInt() > 0 && report.getAsJsonObject("errors").isEmpty(), report + server.log());
            assertTrue(as.apply("root:wrong").err().contains("cannot log in: INVALID_ARGUMENT: etcdserver: authentication failed"));
        }
    }

    @Test
    @Tag("long")
    void maintenanceUnderLoadHasNoFailures() {
        Path image = ServerKind.image().resolve("bin");
        String said = CommandResult.of(image.resolve("tenon-bench").toString(), "control-plane", "--server", "tenon=" + image.resolve("tenon"), "--members",
                "1", "--pods", "300", "--nodes", "300", "--load", "0.05", "--seconds", "1", "--warmup", "0", "--maintenance").ok();
        assertTrue(said.contains("| failures | 0 |") && said.contains("| swapping the engine under the load, s |"), said);
    }

    @Test
    void quietClientIsMeasuredBesideAHeavyOne() {
        Path image = ServerKind.image().resolve("bin");
        // The heavy client is a JVM of its own, which TENON_BENCH_OPTS does not reach.
        Map<String, String> environment = Map.of("JDK_JAVA_OPTIONS", System.getenv().getOrDefault("TENON_BENCH_OPTS", ""));
        String said = CommandResult.of(List.of(image.resolve("tenon-bench").toString(), "noisy", "--tls", "--server", "tenon=" + image.resolve("tenon"),
                "--loads", "large-puts", "--priority", "normal", "--seconds", "1", "--warmup", "0"), environment, "").ok();
        // A busy machine may delay the key of a short lease until that has expired, so the failures are not asserted.
        assertTrue(said.lines().anyMatch(line -> line.matches("\\| 500 open puts of 100 KB \\| tenon( \\| [1-9][0-9,]*){4}( \\| [0-9,]+){5} \\|")), said);
    }

    @Test
    void controlPlaneLoadHasNoFailures() {
        Path image = ServerKind.image().resolve("bin");
        String said = CommandResult.of(image.resolve("tenon-bench").toString(), "control-plane", "--server", "tenon=" + image.resolve("tenon"), "--members",
                "1", "--pods", "300", "--nodes", "300", "--load", "0.05", "--compact-every", "1", "--seconds", "3", "--warmup", "0").ok();
        assertTrue(said.contains("| failures | 0 |") && said.contains("| restart after a kill, s |"), said);
    }

    @Test
    @Tag("long")
    void watchesSurviveTheRestartOfAMember() {
        Path image = ServerKind.image().resolve("bin");
        String said = CommandResult.of(image.resolve("tenon-bench").toString(), "restart", "--server", "tenon=" + image.resolve("tenon"), "--pods", "100",
                "--nodes", "100", "--load", "0.01", "--seconds", "1", "--windows", "1", "--warmup-requests", "100", "--parts", "local,all").ok();
        assertEquals(2, said.lines().filter(line -> line.equals("| failures | 0 |")).count(), said);
    }

    @Test
    @Tag("long")
    void eachStateOfTwoClustersHasItsCounts() {
        Path image = ServerKind.image().resolve("bin");
        String said = CommandResult.of(image.resolve("tenon-bench").toString(), "states", "--server", "a=" + image.resolve("tenon"), "--server",
                "b=" + image.resolve("tenon"), "--together", "--pods", "100", "--nodes", "100", "--load", "0.02", "--seconds", "1", "--warmup-requests",
                "100").ok();
        for (String row : List.of("failures \\| 0 \\| 0", "wake-ups a request \\| [1-9]", "allocated KB a request \\| [1-9]", "longest pause")) {
            assertEquals(4, said.lines().filter(line -> line.matches("\\| " + row + ".*")).count(), said);
        }
    }

    /** The members are only the counterparts of the relays here, and etcd starts faster. */
    @Test
    void relaysCountBothCopiesOfEachReplayedValue(@TempDir Path folder) throws IOException {
        WatchResponse.Builder writes = WatchResponse.newBuilder();
        for (int number = 0; number < 30; number++) {
            writes.addEvents(Event.newBuilder().setKv(KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("k" + number))
                    .setValue(ByteString.copyFrom(new byte[10_000]))));
        }
        Path recording = Files.write(folder.resolve("writes"), writes.build().toByteArray());
        String said = CommandResult.of(ServerKind.image().resolve("bin/tenon-bench").toString(), "kubernetes", "--server",
                "etcd=" + EtcdPrograms.program("etcd"), "--recording", recording.toString(), "--warmup-replays", "0").ok();
        String row = said.lines().filter(line -> line.startsWith("| recorded values: bytes between members")).findFirst().orElseThrow();
        assertTrue(Integer.parseInt(row.replaceAll("\\D", "")) > 20_000, said);
        assertTrue(said.contains("links of 20 Mbit/s: writes a second"), said);
    }

    @Test
    @Tag("long")
    void warmAndNewClustersAndIdleMembersHaveRatios() {
        Path image = ServerKind.image().resolve("bin");
        Map.of("cluster --tls --clients 6 --warmup-requests 40 --seconds 1 --warmup 0", "linearizable reads a second",
                "cold --lean --tls --members 3 --total 100", "requests a second",
                "start --members 1 --idle 1", "private memory of an idle member, MiB").forEach((line, figure) -> {
                    List<String> command = new ArrayList<>(List.of(image.resolve("tenon-bench").toString()));
                    command.addAll(List.of(line.split(" ", -1)));
                    command.addAll(List.of("--rounds", "1", "--server", "tenon=" + image.resolve("tenon"), "--server", "etcd=" + EtcdPrograms.program("etcd")));
                    String said = CommandResult.of(command).ok();
                    assertTrue(said.lines().anyMatch(row -> row.matches("\\| " + figure + "( \\| [0-9][0-9.,]*){3} \\|")), said);
                });
    }

    @Test
    void requestsInJsonAndToolsAreMeasured() {
        String tables = CommandResult.of(ServerKind.image().resolve("bin/tenon-bench").toString(), "interfaces", "--rounds=1", "--warmups=0", "--percent=1",
                "--server", "tenon=" + ServerKind.image().resolve("bin/tenon")).ok();
        assertTrue(tables.contains("| JSON: a list of those keys | ") && tables.matches("(?s).*\\| `snapshot restore` of that store \\| [1-9].*"), tables);
    }

    @Test
    void trainingRefusesAnOrdinaryCluster() {
        CommandResult refused = CommandResult.of(ServerKind.image().resolve("bin/tenon-bench").toString(), "train", "--endpoints", SHARED.server().endpoint());
        assertTrue(refused.exitCode() == 1 && refused.err().contains("only on the cluster of 'tenon prepare --full'"), refused.output());
        assertEquals("", Etcdctl.ok(SHARED.server().endpoint(), "get", "--prefix", "/registry/"));
    }
}
