package io.tenon.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.etcd.jetcd.options.WatchOption;
import io.tenon.servers.Await;
import io.tenon.servers.SlowMachine;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Names, addresses, flags, logs and orderly stops of single members. */
class MembersIT {
    private static Tenon etcd;

    @BeforeAll
    static void start() {
        etcd = Tenon.builder().memberFlags(2, "--max-request-bytes", "1000").members("red", "green", "blue").controlledElections()
                .flags("--max-request-bytes=100000", "--tenon-compat", "3.6").start();
    }

    @AfterAll
    static void close() {
        etcd.close();
    }

    @BeforeEach
    void reset() {
        etcd.reset();
    }

    private static StatusResponse status(TenonMember member) {
        try (var client = new TextClient(member.endpoint())) {
            return TextClient.await(client.jetcd.getMaintenanceClient().statusMember(member.endpoint()));
        }
    }

    private static long count(TenonMember member, String text) {
        return member.log().stream().filter(line -> line.contains(text)).count();
    }

    @Test
    void memberListHasTheNamesAndAddressesOfMembers() {
        TenonMember green = etcd.member("green");
        assertEquals(etcd.member(2), green);
        try (var client = new TextClient("http://" + green.host() + ":" + green.port())) {
            assertEquals(etcd.members().stream().map(member -> member.name() + List.of(member.peerUrl()) + List.of(member.endpoint())).sorted().toList(),
                    TextClient.await(client.jetcd.getClusterClient().listMember()).getMembers().stream()
                            .map(member -> member.getName() + member.getPeerURIs() + member.getClientURIs()).sorted().toList());
        }
        assertEquals(List.of("red", "green", "blue"), etcd.members().stream().map(TenonMember::name).toList());
        assertEquals(URI.create(green.endpoint()).getPort(), green.port());
        assertTrue(assertThrows(IllegalArgumentException.class, () -> etcd.member("m1")).getMessage().contains("[red, green, blue]"));
    }

    @Test
    void laterCountOfMembersReplacesTheirNames() {
        try (Tenon single = Tenon.builder().members("a", "b").members(1).start()) {
            assertEquals(List.of("m1"), single.members().stream().map(TenonMember::name).toList());
        }
    }

    @Test
    void unusableNamesAndNumbersAreRefused() {
        assertThrows(IllegalArgumentException.class, () -> Tenon.builder().members("a", "a"));
        assertThrows(IllegalArgumentException.class, () -> Tenon.builder().members("a,b"));
        assertThrows(IllegalArgumentException.class, () -> Tenon.builder().members(new String[0]));
        assertThrows(IllegalArgumentException.class, () -> Tenon.builder().memberFlags(0, "--auto-tls"));
        assertTrue(assertThrows(TenonException.class, () -> Tenon.builder().memberFlags(2, "--auto-tls").start()).getMessage().contains("flags for member 2"));
    }

    @Test
    void flagOfOneMemberOverridesThatOfAll() {
        try (var red = new TextClient(etcd.member("red").endpoint()); var green = new TextClient(etcd.member("green").endpoint())) {
            red.put("k".repeat(2_000));
            assertTrue(TextClient.refusal(() -> green.put("k".repeat(2_000))).contains("request is too large"));
            assertTrue(TextClient.refusal(() -> red.put("k".repeat(200_000))).contains("request is too large"));
        }
    }

    @Test
    void flagChoosesTheVersionOfEtcd() {
        String version = status(etcd.member(1)).getVersion();
        assertTrue(version.startsWith("3.6."), version);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --strict-reconfig-check false | --strict-reconfig-check takes no further word
            --auto-tls --auth-token       | --auth-token needs a value
            --name a                      | give the names to members
            """)
    void wordsThatDoNotFitTheirFlagAreRefused(String words, String reason) {
        String message = assertThrows(TenonException.class, () -> Tenon.builder().flags(words.split(" ")).start()).getMessage();
        assertTrue(message.lines().findFirst().orElseThrow().contains(reason), message);
    }

    @Test
    void logHasOnlyOwnLinesAndOutlastsARestart() {
        TenonMember blue = etcd.member("blue");
        long starts = count(blue, "the node has booted");
        blue.kill();
        assertTrue(starts > 0 && count(blue, "INFO Lifecycle: the node has booted name=blue") == starts, blue.log().toString());
        blue.restart();
        Await.until("the line of the second start", () -> count(blue, "the node has booted") == starts + 1);
        try (Tenon other = Tenon.builder().members("blue").start()) {
            Await.until("the line of the other cluster", () -> count(other.member(1), "the node has booted") == 1);
            assertEquals(starts + 1, count(blue, "the node has booted"));
        }
    }

    @Test
    void stoppedLeaderHandsOverAndStartsAgain() {
        TenonMember leader = etcd.leader();
        TenonMember other = etcd.member(leader.number() % 3 + 1);
        long transfers = count(leader, "leadership transfer starting");
        int linesBefore = leader.log().size();
        StatusResponse before = status(other);
        leader.stop();
        leader.stop();
        assertFalse(leader.isRunning());
        StatusResponse after = status(other);
        assertNotEquals(0, after.getLeader());
        assertNotEquals(before.getLeader(), after.getLeader());
        assertTrue(count(leader, "leadership transfer starting") > transfers, leader.log().toString());
        assertEquals(List.of(), leader.log().stream().skip(linesBefore).filter(line -> !line.contains(" INFO ") && !SlowMachine.explains(line)).toList());
        try (var client = new TextClient(other.endpoint())) {
            client.put("a");
        }
        leader.restart();
        try (var client = new TextClient(leader.endpoint())) {
            assertEquals(List.of("a"), client.keys());
        }
    }

    /** On a busy machine the put may end before the stop begins. That shows nothing, so the test then begins again. */
    @Test
    void stopAnswersAWriteThatHasBegun() {
        Await.until("a put that is open when the stop begins", () -> {
            etcd.reset();
            return stopDuringAPut(etcd.member(etcd.leader().number() % 3 + 1));
        });
    }

    /** The put has to succeed. Returns whether it was still open when the stop ended the streams of clients, which is its first step. */
    private static boolean stopDuringAPut(TenonMember follower) {
        try (var client = new TextClient(Client.builder().endpoints(follower.endpoint()).retryMaxAttempts(0))) {
            var created = new CompletableFuture<Object>();
            var streamEnded = new CompletableFuture<Throwable>();
            client.jetcd.getWatchClient().watch(TextClient.bytes("other"), WatchOption.builder().withCreateNotify(true).build(), created::complete,
                    streamEnded::complete);
            TextClient.await(created);
            // Longer than the second that a stop gives any open connection.
            etcd.members().forEach(member -> member.slowDisk(Duration.ofSeconds(2)));
            CompletableFuture<Long> put = client.beginPut("b");
            CompletableFuture<Boolean> wasOpen = streamEnded.thenApply(_ -> !put.isDone());
            Await.until("the proposal", () -> put.isDone() || metrics(follower).lines().anyMatch(line -> line.matches("etcd_server_proposals_pending 1.*")));
            follower.stop();
            TextClient.await(put);
            return TextClient.await(wasOpen);
        }
    }

    private static String metrics(TenonMember member) throws IOException {
        try (var text = URI.create(member.endpoint() + "/metrics").toURL().openStream()) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void resetStartsAllMembersAfterTheirStops() {
        try (var client = new TextClient(etcd.endpoint())) {
            client.watchAfter(client.put("a"));
            etcd.members().forEach(TenonMember::stop);
        }
        assertTrue(etcd.members().stream().noneMatch(TenonMember::isRunning));
        etcd.reset();
        assertTrue(etcd.members().stream().allMatch(TenonMember::isRunning));
    }
}
