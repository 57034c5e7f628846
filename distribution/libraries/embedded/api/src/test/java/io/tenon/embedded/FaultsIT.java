package io.tenon.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.Cluster;
import io.etcd.jetcd.options.GetOption;
import io.tenon.servers.Await;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Faults of a cluster of three; each test begins with all of them repaired. */
@TenonTest(members = 3, controlledElections = true, flags = {"--snapshot-count=20", "--experimental-snapshot-catchup-entries=5"})
class FaultsIT {

    private static TenonMember next(Tenon etcd, TenonMember member) {
        return etcd.member(member.number() % 3 + 1);
    }

    private static void assertStillWaits(CompletableFuture<?> call) {
        assertThrows(TimeoutException.class, () -> call.get(300, TimeUnit.MILLISECONDS));
    }

    @Test
    void leaseOutlivesItsLeaderAndEndsUnderTheNext(Tenon etcd) {
        TenonMember leader = etcd.leader();
        try (var client = new TextClient(next(etcd, leader).endpoint())) {
            long lease = client.putFor("a", 60);
            TextClient.renewOnce(next(etcd, leader).endpoint(), lease);
            leader.kill();
            assertFalse(leader.isRunning());
            etcd.clock().advance(Duration.ofSeconds(59));
            assertNotEquals(leader, etcd.leader());
            assertEquals(List.of("a"), client.keys());
            etcd.clock().advance(Duration.ofSeconds(3));
            assertEquals(List.of(), client.keys(GetOption.builder().withSerializable(true)));
        }
    }

    @Test
    void electionWaitsUntilItsTimeoutHasBeenSkipped(Tenon etcd) throws Exception {
        TenonMember leader = etcd.leader();
        try (var client = new TextClient(next(etcd, leader).endpoint())) {
            long term = TextClient.await(client.jetcd.getMaintenanceClient().statusMember(next(etcd, leader).endpoint())).getRaftTerm();
            leader.kill();
            TimeUnit.MILLISECONDS.sleep(2_500);
            etcd.clock().advance(Duration.ofMillis(100));
            assertEquals(term, TextClient.await(client.jetcd.getMaintenanceClient().statusMember(next(etcd, leader).endpoint())).getRaftTerm());
            etcd.clock().advance(Duration.ofMinutes(1));
            client.put("a");
        }
    }

    @Test
    void killedMemberKeepsItsPortAndCatchesUpByASnapshot(Tenon etcd) {
        TenonMember follower = next(etcd, etcd.leader());
        follower.kill();
        assertThrows(BindException.class, () -> new ServerSocket(URI.create(follower.endpoint()).getPort(), 1, InetAddress.ofLiteral("127.0.0.1")).close());
        try (var client = new TextClient(etcd.leader().endpoint())) {
            IntStream.range(0, 100).forEach(number -> client.put("k" + number));
        }
        // A member that is restarted has no entries in memory, and its log keeps few.
        etcd.leader().restart();
        follower.restart();
        try (var client = new TextClient(follower.endpoint())) {
            assertEquals(100, client.keys(GetOption.builder().withSerializable(true)).size());
        }
    }

    @Test
    void isolatedMemberServesOldDataUntilItIsReconnected(Tenon etcd) {
        TenonMember isolated = etcd.leader();
        isolated.isolate();
        try (var majority = new TextClient(etcd.leader().endpoint()); var minority = new TextClient(isolated.endpoint())) {
            majority.put("a");
            assertEquals(List.of(), minority.keys(GetOption.builder().withSerializable(true)));
            etcd.reconnect();
            assertEquals(List.of("a"), minority.keys(GetOption.builder().withSerializable(true)));
        }
    }

    @Test
    void clusterWithoutAMajorityRevokesNothing(Tenon etcd) {
        try (var client = new TextClient(etcd.endpoint())) {
            client.putFor("a", 10);
            etcd.member(2).kill();
            etcd.member(3).kill();
            etcd.clock().advance(Duration.ofHours(1));
            assertEquals(List.of("a"), client.keys(GetOption.builder().withSerializable(true)));
            assertTrue(assertThrows(TenonException.class, etcd::leader).getMessage().contains("no member reaches a majority"));
        }
    }

    @Test
    void writeWaitsForAMajorityOfDisks(Tenon etcd) {
        TenonMember leader = etcd.leader();
        try (var client = new TextClient(leader.endpoint())) {
            next(etcd, leader).slowDisk(Duration.ofHours(1));
            client.putFor("a", 10);
            etcd.clock().advance(Duration.ofSeconds(10));
            assertEquals(List.of(), client.keys());
            next(etcd, next(etcd, leader)).slowDisk(Duration.ofHours(1));
            CompletableFuture<Long> put = client.beginPut("b");
            assertStillWaits(put);
            next(etcd, leader).slowDisk(Duration.ofMillis(20));
            TextClient.await(put);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"add", "remove", "move"})
    void resetUndoesAChangeOfMembersOnTheSamePorts(String change, Tenon etcd) {
        TenonMember leader = etcd.leader();
        try (var client = new TextClient(leader.endpoint())) {
            client.put("a");
            Cluster cluster = client.jetcd.getClusterClient();
            long other = TextClient.await(client.jetcd.getMaintenanceClient().statusMember(next(etcd, leader).endpoint())).getHeader().getMemberId();
            Supplier<List<String>> members = () -> TextClient.await(cluster.listMember()).getMembers().stream()
                    .map(member -> member.getId() + " " + member.getPeerURIs()).sorted().toList();
            List<String> before = members.get();
            List<URI> elsewhere = List.of(URI.create("http://m4.invalid:2380"));
            // etcd refuses some changes until its members have been connected for a while.
            Await.until("the change", () -> (change.equals("add") ? cluster.addMember(elsewhere, true) : change.equals("remove") ? cluster.removeMember(other)
                    : cluster.updateMember(other, elsewhere)).handle((_, failure) -> failure == null).join());
            etcd.reset();
            assertEquals(List.of(), client.keys());
            assertEquals(before, members.get());
        }
    }

    @Test
    void leasesEndInTheSameOrderUnderANewLeader(Tenon etcd) {
        TenonMember leader = etcd.leader();
        try (var client = new TextClient(next(etcd, leader).endpoint())) {
            List<String> keys = IntStream.range(0, 20).mapToObj(number -> "k" + number).toList();
            keys.forEach(key -> client.putFor(key, 60));
            BlockingQueue<String> events = client.watchAfter(client.put("last"));
            leader.kill();
            etcd.clock().advance(Duration.ofSeconds(61));
            assertEquals(keys.stream().map(key -> "DELETE " + key).toList(), TextClient.take(events, keys.size()));
        }
    }

    @Test
    void leaseEndsWhenTheDisksAreQuickAgain(Tenon etcd) {
        try (var client = new TextClient(etcd.leader().endpoint())) {
            client.putFor("a", 10);
            etcd.members().forEach(member -> member.slowDisk(Duration.ofHours(1)));
            etcd.clock().advance(Duration.ofSeconds(10));
            assertEquals(List.of("a"), client.keys(GetOption.builder().withSerializable(true)));
            etcd.members().forEach(member -> member.slowDisk(Duration.ZERO));
            etcd.clock().advance(Duration.ZERO);
            assertEquals(List.of(), client.keys());
        }
    }

    @Test
    void membersAreNumberedFromOne(Tenon etcd) {
        assertEquals(etcd.endpoint(), etcd.member(1).endpoint());
        assertThrows(IllegalArgumentException.class, () -> etcd.member(0));
    }
}
