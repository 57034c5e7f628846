package io.tenon.blackbox.rollout;

import static io.tenon.blackbox.rollout.RolloutCluster.NOW;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tenon.api.config.Compat;
import io.tenon.api.config.DeclaredFlags;
import io.tenon.api.config.Flag;
import io.tenon.api.config.FlagKind;
import io.tenon.api.config.FlagTable;
import io.tenon.blackbox.EtcdClient;
import io.tenon.blackbox.ShippedFlags;
import io.tenon.blackbox.TenonServer;
import io.tenon.blackbox.V2Client;
import io.tenon.blackbox.backup.BackupView;
import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Rolls out the values 0, 1, the maximum and an unusable one for each live flag, and the stop of each bundle, on one member with a backup. Afterwards the
 * member serves and backs up. If the command has failed, or else after its undo, all is as before.
 *
 * <p>It runs a sample, or all cases with {@code -Plong}. {@code -Dtenon.rollout.cases=100-200} selects the cases with these numbers, without the second, and
 * {@code -Dtenon.rollout.only=REGEX} those whose command has a match.
 */
@Timeout(4 * 3600)
class EveryRolloutIT {
    private static final int SAMPLE_SIZE = 12;
    private static final long SEED = Long.getLong("tenon.test.seed", 1);
    private static final String RANGE = System.getProperty("tenon.rollout.cases", "");
    private static final String ONLY = System.getProperty("tenon.rollout.only", "");
    /** Some durations are texts in the table, because they may have days or no unit. */
    private static final Pattern DURATION_AS_TEXT = Pattern.compile("[0-9]+[smhd]?");
    private static final String MEMBER = "m1";

    @TempDir
    private Path folder;
    /** Takes the traces, and never answers. */
    private ServerSocket collector;
    private RolloutCluster cluster;
    private TenonServer server;

    @BeforeEach
    void start() throws IOException {
        collector = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        startMember();
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
        collector.close();
    }

    private void startMember() throws IOException {
        Path own = Files.createTempDirectory(folder, "member");
        cluster = new RolloutCluster(own, MEMBER);
        server = cluster.launch(MEMBER, "--tenon-backup-url=" + Files.createDirectory(own.resolve("backup")), BackupView.SHORT_DELAY,
                "--distributed-tracing-address=127.0.0.1:" + collector.getLocalPort());
        cluster.awaitReady();
        BackupView.await(server, 1);
    }

    private static Stream<String> valuesOf(Flag flag) {
        if (flag.kind() == FlagKind.DURATION || (flag.kind() == FlagKind.TEXT && DURATION_AS_TEXT.matcher(flag.defaultValue()).matches())) {
            return Stream.of("0", "1ns", "2562047h", "-1s");
        } else if (flag.kind() == FlagKind.BOOL) {
            return Stream.of("0", "1", "maybe");
        } else if (flag.kind() == FlagKind.TEXT || flag.kind() == FlagKind.COMMA_LIST) {
            return Stream.of("0", "1", "x".repeat(1_000), "/dev/null/unusable");
        }
        return Stream.of("0", "1", flag.kind() == FlagKind.UINT32 ? Integer.toUnsignedString(-1)
                : flag.kind() == FlagKind.UINT ? Long.toUnsignedString(-1) : Long.toString(Long.MAX_VALUE), "-1");
    }

    /** The words after {@code rollout}. */
    private List<String> allCases() {
        DeclaredFlags.replace(ShippedFlags.read());
        Stream<String> settings = FlagTable.newestNames(Compat.V3_8).stream().filter(flag -> FlagTable.isLive(flag.name()))
                .flatMap(flag -> valuesOf(flag).map(value -> "set " + flag.name() + "=" + value));
        return Stream.concat(settings, runningBundles().stream().map(name -> "stop " + name)).toList();
    }

    private static List<Integer> select(List<String> cases) {
        List<Integer> bounds = RANGE.isEmpty() ? List.of(0, cases.size()) : Stream.of(RANGE.split("-", 2)).map(Integer::valueOf).toList();
        List<Integer> numbers = new ArrayList<>(IntStream.range(bounds.getFirst(), Math.min(bounds.getLast(), cases.size()))
                .filter(number -> Pattern.compile(ONLY).matcher(cases.get(number)).find()).boxed().toList());
        if (Boolean.getBoolean("tenon.test.long") || !RANGE.isEmpty() || !ONLY.isEmpty()) {
            return numbers;
        }
        Collections.shuffle(numbers, new Random(SEED));
        return numbers.subList(0, SAMPLE_SIZE);
    }

    @Test
    void memberServesAndBacksUpAfterEachRollout() throws IOException {
        List<String> cases = allCases();
        List<Integer> numbers = select(cases);
        assertFalse(numbers.isEmpty(), "none of the " + cases.size() + " cases is selected");
        List<String> findings = new ArrayList<>();
        for (int number : numbers) {
            String name = "case " + number + " of " + cases.size() + ", rollout " + shortened(cases.get(number), 80) + ": ";
            try {
                System.out.println(name + judge(cases.get(number)));
            } catch (Exception | AssertionError finding) {
                findings.add(name + shortened(finding.toString(), 1_500));
                System.out.println("FINDING in " + findings.getLast());
                cluster.close();
                startMember();
            }
        }
        assertEquals("", String.join("\n", findings));
    }

    private static String shortened(String text, int maxChars) {
        return text.substring(0, Math.min(text.length(), maxChars));
    }

    /** Returns the last line of the command. */
    private String judge(String words) throws Exception {
        List<String> before = configuration();
        CommandResult result = cluster.run(MEMBER, words + NOW);
        assertTrue(result.exitCode() <= 1, result::output);
        assertServesAndBacksUp();
        if (result.exitCode() == 0 && !configuration().equals(before)) {
            cluster.ok(MEMBER, "undo" + NOW);
            assertServesAndBacksUp();
        }
        List<String> after = configuration();
        assertEquals(before.stream().filter(line -> !after.contains(line)).toList(), after.stream().filter(line -> !before.contains(line)).toList(),
                "not as before");
        return shortened(result.output().strip().lines().toList().getLast(), 200);
    }

    private List<String> configuration() {
        return Stream.of(rows("config --all", "flags").map(row -> row.get("flag") + "=" + row.get("value")), runningBundles().stream(),
                cluster.ok(MEMBER, "export").lines()).flatMap(lines -> lines).toList();
    }

    private List<String> runningBundles() {
        return rows("bundles", "bundles").filter(row -> row.get("state").getAsString().equals("active")).map(row -> row.get("name").getAsString()).sorted()
                .toList();
    }

    private Stream<JsonObject> rows(String command, String table) {
        return JsonParser.parseString(server.shell().run(command, "--json").ok()).getAsJsonObject().getAsJsonArray(table).asList().stream()
                .map(JsonElement::getAsJsonObject);
    }

    private void assertServesAndBacksUp() throws Exception {
        long revision;
        try (EtcdClient client = new EtcdClient(server); V2Client http = new V2Client(server.endpoint())) {
            client.assertServed();
            client.putOk("old", EtcdClient.bytes("value"));
            TxnRequest txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(EtcdClient.putOf("new", EtcdClient.bytes("value"))))
                    .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(EtcdClient.bytes("old")))).build();
            revision = TxnResponse.parseFrom(client.ok("KV/Txn", txn)).getHeader().getRevision();
            for (String path : List.of("/livez", "/readyz", "/health")) {
                assertEquals(200, http.send(V2Client.Call.get(path)).status(), path);
            }
        }
        Await.value("revision " + revision + " in the backup", () -> BackupView.of(server.shell()), view -> view.lastRevision() >= revision);
    }
}
