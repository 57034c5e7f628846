package io.tenon.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.consensus.LogMark;
import io.tenon.storage.memory.MemoryEngine;
import io.tenon.testkit.disk.MemoryTempDir;
import io.tenon.testkit.state.RecordedReply;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The bundles of consensus and of the log are replaced under a member. */
@Tag("full")
class ConsensusReplacementTest {
    @TempDir(factory = MemoryTempDir.class)
    Path folder;

    private ManualCluster cluster;

    @AfterEach
    void stop() {
        cluster.stop();
    }

    private void start() throws Exception {
        cluster = new ManualCluster(folder, new MemoryEngine());
        cluster.fill("before", 5);
    }

    /** Hands over leadership first, as a node does: messages of the others to a leader without consensus are lost. */
    private void handOver(InProcessMember member) {
        if (member.leads()) {
            InProcessMember heir = cluster.members.values().stream().filter(other -> other != member).findFirst().orElseThrow();
            member.parts.consensus().get().orElseThrow().transferLeadership(heir.id());
            cluster.until("another leads", heir::leads);
        }
    }

    /** Runs a step on a thread that may block, while the loops are stepped on this one. */
    private void await(Executable step) {
        cluster.await(CompletableFuture.runAsync(() -> {
            try {
                step.execute();
            } catch (Throwable failure) {
                throw new AssertionError(failure);
            }
        }));
    }

    @Test
    void consensusUpdateOnLeaderFailsNoRequest() throws Exception {
        start();
        InProcessMember leader = cluster.leader();
        List<RecordedReply<Object>> puts = new ArrayList<>();
        for (int at = 0; at < 20; at++) {
            puts.add(leader.put("during" + at, "taken or not"));
        }
        await(leader::stopConsensus);
        puts.add(leader.put("away", "waits"));
        var read = leader.read("away", false);
        LogMark before = leader.parts.applyLoop().applied();
        for (int round = 0; round < 10; round++) {
            cluster.round();
        }
        assertEquals(before, leader.parts.applyLoop().applied(), "nothing is applied without consensus");
        assertFalse(read.done());
        await(leader::startConsensus);
        cluster.until("every request is answered", () -> puts.stream().allMatch(RecordedReply::done) && read.done());
        puts.forEach(RecordedReply::answer);
        read.answer();
        cluster.fill("after", 3);
        cluster.converge();
        assertEquals(List.of(), leader.failures);
        assertEquals(1, leader.read("away", true).answer().count());
    }

    @Test
    void updatedFollowerContinuesFromItsLog() throws Exception {
        start();
        InProcessMember follower = cluster.member(cluster.leader().name.equals("a") ? "b" : "a");
        await(follower::stopConsensus);
        cluster.fill("meanwhile", 10);
        await(follower::startConsensus);
        cluster.fill("after", 3);
        cluster.converge();
        assertTrue(cluster.snapshotIndexes.isEmpty(), "the log is enough");
        assertEquals(List.of(), follower.failures);
    }

    @Test
    void followerStoppedForLongGetsSnapshot() throws Exception {
        start();
        InProcessMember follower = cluster.member(cluster.leader().name.equals("a") ? "b" : "a");
        await(follower::stopConsensus);
        cluster.fill("meanwhile", 150);
        await(follower::startConsensus);
        cluster.converge();
        assertFalse(cluster.snapshotIndexes.isEmpty());
    }

    /** Consensus may end at any moment between the last byte of a snapshot and its installation. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 6})
    void snapshotDuringConsensusStopDoesNotBlockNextOne(int roundsBetween) throws Exception {
        cluster = new ManualCluster(folder, new MemoryEngine());
        InProcessMember member = cluster.fallBehind("c");
        cluster.snapshotsHeld = true;
        cluster.heal("c");
        cluster.until("a snapshot is sent", () -> !cluster.snapshots.isEmpty());
        cluster.deliver(cluster.snapshots.remove());
        for (int round = 0; round < roundsBetween; round++) {
            cluster.round();
        }
        member.parts.consensus().get().orElseThrow().close();
        await(member::stopConsensus);
        await(member::startConsensus);
        cluster.snapshotsHeld = false;
        cluster.converge();
        assertEquals(List.of(), member.failures);
        cluster.cut("c");
        cluster.until("another leader", () -> cluster.hasLeader() && !cluster.leader().name.equals("c"));
        // Until then the log is kept for the member that has just got a snapshot.
        cluster.rest(Duration.ofSeconds(31));
        cluster.fallBehindNow("c");
        int before = cluster.snapshotIndexes.size();
        cluster.heal("c");
        cluster.converge();
        assertTrue(cluster.snapshotIndexes.size() > before, "the next one came");
        assertEquals(1, member.folders().size(), "nothing is left over");
    }

    @Test
    void repeatedUpdatesDuringWrites() throws Exception {
        start();
        for (int turn = 0; turn < 15; turn++) {
            InProcessMember member = cluster.member(List.of("a", "b", "c").get(turn % 3));
            RecordedReply<Object> put = member.put("turn" + turn, "x");
            handOver(member);
            await(member::stopConsensus);
            cluster.fill("meanwhile" + turn + "-", 3);
            await(member::startConsensus);
            cluster.until("answered", put::done);
            put.answer();
        }
        cluster.converge();
        for (int turn = 0; turn < 15; turn++) {
            assertEquals(1, cluster.member("a").read("turn" + turn, true).answer().count());
        }
    }
}
