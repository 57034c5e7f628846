package io.tenon.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.config.Compat;
import io.tenon.api.swap.SwapPhase;
import io.tenon.api.swap.SwapPlan;
import io.tenon.runtime.member.swap.SwapRunner;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.storage.bolt.BoltEngine;
import io.tenon.storage.memory.MemoryEngine;
import io.tenon.storage.mvstore.MvStoreEngine;
import io.tenon.testkit.disk.MemoryTempDir;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.LeaseRevokeRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Members have so little memory for unsaved rows that they save a deletion, or puts that keep their values, in several commits. */
@Tag("full")
class LargeDeletionTest {
    private static final long MAX_UNSAVED_BYTES = 96 << 10;
    private static final int KEYS = 1_500;
    private static final long LEASE = 7;
    /** So many keys have a value, which the transaction "keep" moves off its lease. */
    private static final int VALUES = 8;
    private static final int VALUE_BYTES = 64 << 10;
    private static final String AFTER_COMMIT = "after the engine's commit";
    private static final Map<String, StorageEngine> ENGINES = Map.of("memory", new MemoryEngine(), "mvstore", new MvStoreEngine(), "bolt", new BoltEngine());
    /** After half of its effect, the transaction would take its other branch. */
    private static final Map<String, InternalRaftRequest.Builder> DELETIONS = Map.of(
            "range", InternalRaftRequest.newBuilder().setDeleteRange(range("k", "l")),
            "lease", InternalRaftRequest.newBuilder().setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(LEASE)),
            "txn", InternalRaftRequest.newBuilder().setTxn(TxnRequest.newBuilder()
                    .addCompare(Compare.newBuilder().setKey(bytes("k1")).setVersion(1))
                    .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(range("k1", "k11")))
                    .addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(bytes("other"))))
                    .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(range("k", "l")))),
            "keep", InternalRaftRequest.newBuilder().setTxn(keepValues()));

    @TempDir(factory = MemoryTempDir.class)
    Path folder;

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static DeleteRangeRequest.Builder range(String from, String to) {
        return DeleteRangeRequest.newBuilder().setKey(bytes(from)).setRangeEnd(bytes(to));
    }

    private static TxnRequest.Builder keepValues() {
        TxnRequest.Builder txn = TxnRequest.newBuilder().addCompare(Compare.newBuilder().setKey(bytes("k0")).setVersion(1));
        for (int key = 0; key < VALUES; key++) {
            txn.addSuccessBuilder().getRequestPutBuilder().setKey(bytes("k" + key)).setIgnoreValue(true);
        }
        return txn;
    }

    private static ByteString value(int key) {
        return bytes(key < VALUES ? Integer.toString(key).repeat(VALUE_BYTES) : "");
    }

    private static ManualCluster start(Path data, String engine, long maxUnsavedBytes) throws Exception {
        ManualCluster cluster = new ManualCluster(ENGINES.get(engine), Compat.V3_5, maxUnsavedBytes);
        for (String name : List.of("a", "b", "c")) {
            cluster.start(name, data.resolve(name));
        }
        cluster.until("a leader", cluster::hasLeader);
        return cluster;
    }

    private static void apply(ManualCluster cluster, InternalRaftRequest.Builder request) {
        var reply = cluster.leader().propose(request.build());
        cluster.until("an answer", reply::done);
        reply.answer();
    }

    private Path filled(String engine) throws Exception {
        Path base = folder.resolve("base");
        ManualCluster cluster = start(base, engine, InProcessMember.Setting.MAX_UNSAVED_BYTES);
        cluster.awaitClusterVersion();
        apply(cluster, InternalRaftRequest.newBuilder().setLeaseGrant(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(3_600)));
        TxnRequest.Builder puts = TxnRequest.newBuilder();
        for (int key = 0; key < KEYS; key++) {
            puts.addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(bytes("k" + key)).setValue(value(key)).setLease(LEASE)));
        }
        apply(cluster, InternalRaftRequest.newBuilder().setTxn(puts));
        cluster.converge();
        cluster.stop();
        return base;
    }

    private ManualCluster copy(Path base, String name, String engine, long maxUnsavedBytes) throws Exception {
        CrashingDirectory.copy(base, folder.resolve(name));
        ManualCluster cluster = start(folder.resolve(name), engine, maxUnsavedBytes);
        cluster.converge();
        return cluster;
    }

    /** The hash of all rows if the deletion is saved in one commit. */
    private int expectedHash(Path base, String engine, String deletion) throws Exception {
        ManualCluster cluster = copy(base, "expected", engine, InProcessMember.Setting.MAX_UNSAVED_BYTES);
        apply(cluster, DELETIONS.get(deletion));
        return finalHash(cluster);
    }

    private static int finalHash(ManualCluster cluster) {
        cluster.fill("after", 1);
        cluster.converge();
        cluster.members.values().forEach(member -> assertEquals(List.of(), member.failures));
        int hash = cluster.leader().hash();
        cluster.stop();
        return hash;
    }

    private static InProcessMember follower(ManualCluster cluster) {
        return cluster.members.values().stream().filter(member -> !member.leads()).findFirst().orElseThrow();
    }

    /** Runs the deletion until the victim has saved it or has crashed. Returns the places that the victim has passed. */
    private static List<String> delete(ManualCluster cluster, InProcessMember victim, String deletion, int crashAt) {
        long revision = victim.revision();
        victim.crashPoints.arm(crashAt);
        apply(cluster, DELETIONS.get(deletion));
        cluster.until("the crash, or the end", () -> victim.crashPoints.crashed().isPresent()
                || victim.revision() > revision && !victim.parts.storage().holdsDerivedRows());
        assertEquals(crashAt > 0, victim.crashPoints.crashed().isPresent());
        List<String> passed = List.copyOf(victim.crashPoints.passed());
        victim.crashPoints.arm(0);
        return passed;
    }

    private static Path crashed(Path data) {
        return data.resolveSibling(data.getFileName() + "-crashed");
    }

    private List<String> placesOf(Path base, String engine, String deletion, int expectedHash) throws Exception {
        ManualCluster cluster = copy(base, "whole", engine, MAX_UNSAVED_BYTES);
        List<String> places = delete(cluster, follower(cluster), deletion, 0);
        assertEquals(expectedHash, finalHash(cluster));
        assertTrue(Collections.frequency(places, AFTER_COMMIT) > 3, places::toString);
        return places;
    }

    @ParameterizedTest
    @CsvSource({"mvstore, range, NONE", "mvstore, txn, NONE", "bolt, lease, NONE", "memory, txn, NONE", "mvstore, keep, NONE", "bolt, keep, NONE",
        "mvstore, txn, FIRST"})
    void crashAtAnyWriteLeavesAllOrNothing(String engine, String deletion, MemberKey key) throws Exception {
        key.prepare(folder.resolve("base"));
        Path base = filled(engine);
        int expected = expectedHash(base, engine, deletion);
        List<String> places = placesOf(base, engine, deletion, expected);
        for (int at = 1; at <= places.size(); at++) {
            if (places.get(at - 1).contains("after the engine's")) {
                ManualCluster cluster = copy(base, "run" + at, engine, MAX_UNSAVED_BYTES);
                InProcessMember victim = follower(cluster);
                delete(cluster, victim, deletion, at);
                cluster.start(victim.name, crashed(victim.data));
                assertEquals(expected, finalHash(cluster), "place " + at);
            }
        }
    }

    @Test
    void crashDuringTheRollbackIsSafe() throws Exception {
        Path base = filled("mvstore");
        int expected = expectedHash(base, "mvstore", "txn");
        int afterFirstPiece = placesOf(base, "mvstore", "txn", expected).indexOf(AFTER_COMMIT) + 1;
        // Before and after the commits that remove the rows and the marker.
        for (int at = 1; at <= 4; at++) {
            ManualCluster cluster = copy(base, "run" + at, "mvstore", MAX_UNSAVED_BYTES);
            InProcessMember victim = follower(cluster);
            delete(cluster, victim, "txn", afterFirstPiece);
            List<String> passed = new ArrayList<>();
            try {
                cluster.startCrashing(victim.name, crashed(victim.data), at, passed);
            } catch (CrashPoints.Crash crash) {
                cluster.start(victim.name, crashed(crashed(victim.data)));
            }
            assertTrue(passed.size() == at && passed.getLast().endsWith("the engine's commit"), passed::toString);
            assertEquals(expected, finalHash(cluster), "place " + at);
        }
    }

    @Test
    void swapTakesAllCommitsOfADeletion() throws Exception {
        Path base = filled("memory");
        int expected = expectedHash(base, "memory", "txn");
        ManualCluster cluster = copy(base, "swap", "memory", MAX_UNSAVED_BYTES);
        SwapRunner swaps = new SwapRunner(cluster.leader().parts);
        swaps.begin(ENGINES.get("mvstore"), new SwapPlan("mvstore", 100_000, false));
        delete(cluster, cluster.leader(), "txn", 0);
        assertTrue(swaps.progress().orElseThrow().phase().isUnderWay());
        cluster.until("the swap ends", () -> !swaps.progress().orElseThrow().phase().isUnderWay());
        assertEquals(SwapPhase.SERVING, swaps.progress().orElseThrow().phase());
        assertEquals(expected, finalHash(cluster));
    }

    /** A compaction would remove the keys from which the unsaved rows are computed. */
    @Test
    void nextEntryWaitsUntilTheRowsAreSaved() throws Exception {
        ManualCluster cluster = copy(filled("memory"), "run", "memory", MAX_UNSAVED_BYTES);
        InProcessMember leader = cluster.leader();
        long deletionIndex = leader.applied() + 1;
        leader.propose(DELETIONS.get("range").build());
        var compacted = leader.propose(InternalRaftRequest.newBuilder().setCompaction(CompactionRequest.newBuilder().setRevision(3)).build());
        cluster.until("the deletion is applied", () -> leader.applied() >= deletionIndex);
        assertEquals(deletionIndex, leader.applied());
        assertFalse(compacted.done());
        cluster.until("the compaction is applied", compacted::done);
        compacted.answer();
        finalHash(cluster);
    }
}
