package io.tenon.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.Compat;
import io.tenon.api.consensus.Message;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.storage.bolt.BoltEngine;
import io.tenon.storage.memory.MemoryEngine;
import io.tenon.testkit.disk.MemoryTempDir;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A follower that gets a snapshot crashes at every point between its first byte and the end of its installation. The next start finds only what the
 * disk had at that moment.
 */
@Tag("full")
class SnapshotInstallCrashTest {
    @TempDir(factory = MemoryTempDir.class)
    Path folder;

    private StorageEngine engine = new MemoryEngine();
    private MemberKey key = MemberKey.NONE;
    private Compat compat = Compat.V3_5;
    private UnaryOperator<Message> announcement = message -> message;
    /** What each restarted member had applied when it started, in the order of the places. */
    private final List<Long> startedAt = new ArrayList<>();

    /** Reads as little at once as an import allows, so that there are places within the stream. */
    private static InputStream inPieces(InputStream stream, CrashPoints crashPoints) {
        return new FilterInputStream(stream) {
            @Override
            public int read(byte[] bytes, int from, int length) throws IOException {
                crashPoints.pass("in the stream");
                return super.read(bytes, from, Math.min(length, 20_000));
            }
        };
    }

    private Path fallenBehind() throws Exception {
        Path base = key.prepare(folder.resolve("base"));
        ManualCluster cluster = new ManualCluster(base, engine, compat);
        cluster.awaitClusterVersion();
        cluster.fallBehind("c");
        cluster.stop();
        return base;
    }

    /** Lets the follower crash at a place; returns the places it passed. */
    private List<String> run(Path base, SnapshotForm form, int crashAt) throws Exception {
        CrashingDirectory.copy(base, folder.resolve("run" + crashAt));
        ManualCluster cluster = new ManualCluster(folder.resolve("run" + crashAt), engine, compat);
        cluster.announcement = announcement;
        cluster.form = form;
        InProcessMember victim = cluster.member("c");
        cluster.wire = stream -> {
            victim.crashPoints.arm(crashAt);
            return inPieces(stream, victim.crashPoints);
        };
        cluster.until("the crash, or the installation", () -> !cluster.members.containsKey("c") || !cluster.snapshotIndexes.isEmpty()
                && victim.applied() >= cluster.snapshotIndexes.getFirst());
        List<String> passed = new ArrayList<>(victim.crashPoints.passed());
        assertEquals(crashAt > 0, victim.crashPoints.crashed().isPresent());
        cluster.wire = stream -> stream;
        if (crashAt > 0) {
            key.assertHides(victim.data.resolveSibling("c-crashed"), "value of");
            InProcessMember restarted = cluster.start("c", victim.data.resolveSibling("c-crashed"));
            startedAt.add(restarted.applied());
            assertEquals(1, restarted.folders().size(), "only MANIFEST's folder is left");
            assertEquals(engine.keepsEtcdDatabase() ? List.of("db") : List.of(), restarted.receivedDatabases());
        }
        cluster.fill("after", 2);
        cluster.converge();
        assertEquals(List.of(), cluster.member("c").failures);
        assertEquals(List.of(), cluster.refusals);
        cluster.stop();
        return passed;
    }

    /** Its database has to be moved, too, to where etcd has it. */
    @Test
    void crashAtAnyPointIsSafeWithEtcdDatabase() throws Exception {
        engine = new BoltEngine();
        crashAtAnyPointIsSafe(SnapshotForm.EXPORT);
    }

    @Test
    void crashAtAnyPointIsSafeWithDatabaseAheadOfMessage() throws Exception {
        compat = Compat.V3_8;
        announcement = SnapshotForm::beforeItsDatabase;
        crashAtAnyPointIsSafe(SnapshotForm.DATABASE);
    }

    @ParameterizedTest
    @EnumSource(SnapshotForm.class)
    void crashAtAnyPointIsSafeAndLeavesNoPlainValue(SnapshotForm form) throws Exception {
        key = MemberKey.FIRST;
        crashAtAnyPointIsSafe(form);
    }

    @ParameterizedTest
    @EnumSource(SnapshotForm.class)
    void crashAtAnyPointIsSafe(SnapshotForm form) throws Exception {
        Path base = fallenBehind();
        List<String> places = run(base, form, 0);
        assertTrue(new TreeSet<>(places).containsAll(List.of("in the stream", "after making a folder", "before the engine's flush",
                "after raft-snapshot", "after a step of LOG", "before MANIFEST", "after MANIFEST", "before removing a folder")), places.toString());
        for (int at = 1; at <= places.size(); at++) {
            run(base, form, at);
        }
        int firstNew = startedAt.indexOf(startedAt.getLast());
        assertTrue(startedAt.subList(0, firstNew).stream().allMatch(startedAt.getFirst()::equals), "the old state until " + firstNew);
        assertTrue(startedAt.subList(firstNew, startedAt.size()).stream().allMatch(startedAt.getLast()::equals), "the new state from then on");
        assertTrue(firstNew > places.indexOf("after raft-snapshot") && firstNew < places.indexOf("before MANIFEST"),
                "the log's record decides, at " + firstNew + " of " + places);
    }
}
