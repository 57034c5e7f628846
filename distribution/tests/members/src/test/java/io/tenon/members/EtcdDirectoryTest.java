package io.tenon.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.Compat;
import io.tenon.cluster.EtcdDatabase;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.spi.storage.export.ExportSource;
import io.tenon.storage.bolt.BoltEngine;
import io.tenon.storage.memory.MemoryEngine;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member starts in a directory as Go etcd leaves it: its log and snapshots, etcd's database, and no file of Tenon's. */
@Tag("full")
class EtcdDirectoryTest {
    private static final Path TENON = Path.of("member", "tenon");
    private static final Path DATABASE = Path.of("member", "snap", "db");

    @TempDir
    Path folder;

    private StorageEngine engine = new MemoryEngine();
    private Compat compat = Compat.V3_5;

    /** Three members that wrote something and ended, the last of them with a directory of etcd. */
    private Path base() throws Exception {
        Path base = folder.resolve("base");
        ManualCluster cluster = new ManualCluster(base, engine, compat);
        cluster.fill("before", 30);
        InProcessMember member = cluster.member("c");
        makeForeign(member, () -> cluster.fill("behind", 7));
        cluster.stop();
        CrashingDirectory.removeAll(member.data.resolve(TENON), () -> { });
        Files.move(folder.resolve("made.db"), member.data.resolve(DATABASE), StandardCopyOption.REPLACE_EXISTING);
        return base;
    }

    /** The database has the state of the engine now, and the log continues after it. */
    private void makeForeign(InProcessMember member, Runnable goOn) throws Exception {
        Path copy = folder.resolve("engine");
        // Saves the applied state, as a snapshot of the log does.
        member.parts.applyLoop().mustRun(() -> member.parts.storage().flush(member.parts.applyLoop().applied(), 0, durable -> { }));
        CrashingDirectory.copy(member.data.resolve(TENON).resolve("1-" + engine.id()), copy);
        if (engine.keepsEtcdDatabase()) {
            Files.copy(member.data.resolve(DATABASE), copy.resolve("db"));
        }
        goOn.run();
        try (EngineSession session = engine.open(copy, new EngineOptions(1 << 20, true)); EngineView view = session.view();
             OutputStream out = Files.newOutputStream(folder.resolve("made.db"))) {
            assertTrue(view.applied().index() > 0, "something was flushed");
            new EtcdDatabase().file(ExportSource.of(view)).writeTo(out);
        }
    }

    private ManualCluster start(Path base, String name) throws Exception {
        return ManualCluster.copyOf(base, folder.resolve(name), engine);
    }

    @Test
    void databaseIsImportedAndLogIsReplayed() throws Exception {
        ManualCluster cluster = start(base(), "run");
        InProcessMember member = cluster.member("c");
        cluster.converge();
        assertEquals(1, member.read("behind6", true).answer().count());
        assertEquals(3, cluster.member("c").parts.machines().membership().confState().voters().size());
        assertEquals(List.of("1-memory"), member.folders());
        assertEquals(List.of("db.imported"), member.receivedDatabases());
        cluster.stop();
    }

    @Test
    void crashAtAnyPointLeavesEtcdOrTenonDirectory() throws Exception {
        Path base = base();
        List<String> places = run(base, 0);
        assertTrue(places.containsAll(List.of("after making a folder", "before the engine's flush", "before MANIFEST", "after MANIFEST")), places.toString());
        for (int at = 1; at <= places.size(); at++) {
            run(base, at);
        }
    }

    /** The inherited database is moved away, and the engine's own takes its place. */
    @Test
    void crashAtAnyPointIsSafeWithEtcdDatabase() throws Exception {
        engine = new BoltEngine();
        Path base = base();
        List<String> places = run(base, 0);
        for (int at = 1; at <= places.size(); at++) {
            run(base, at);
        }
    }

    @Test
    void crashAtAnyPointIsSafeWithoutSnapshotFilesIn38() throws Exception {
        compat = Compat.V3_8;
        Path base = baseWithoutSnapshotFiles();
        List<String> places = run(base, 0);
        for (int at = 1; at <= places.size(); at++) {
            run(base, at);
        }
    }

    /** The file had the only copy of the keys of the v2 API. */
    @Test
    void lostSnapshotFileOf35IsRefusedBeforeAnyChange() throws Exception {
        Path base = baseWithoutSnapshotFiles();
        String refusal = assertThrows(IOException.class, () -> new ManualCluster(base, engine, List.of("c"))).getMessage();
        assertTrue(refusal.contains("no valid snapshot file"), refusal);
        assertEquals(List.of(base.resolve("c").resolve(DATABASE)), list(base.resolve("c/member/snap")));
        assertTrue(Files.notExists(base.resolve("c").resolve(TENON).resolve("MANIFEST")));
    }

    @Test
    void lostSnapshotFileOfOwnStoreIsRefused() throws Exception {
        ManualCluster cluster = new ManualCluster(folder, engine);
        cluster.fill("before", 30);
        cluster.stop();
        removeSnapshotFiles(folder.resolve("c"));
        String refusal = assertThrows(IOException.class, () -> new ManualCluster(folder, engine, List.of("c"))).getMessage();
        assertTrue(refusal.contains("no valid snapshot file"), refusal);
    }

    private Path baseWithoutSnapshotFiles() throws Exception {
        Path base = base();
        removeSnapshotFiles(base.resolve("c"));
        return base;
    }

    /** Also purges the first segment, with which the log would need no snapshot. */
    private static void removeSnapshotFiles(Path data) throws IOException {
        Files.delete(data.resolve("member/wal/0000000000000000-0000000000000000.wal"));
        for (Path file : list(data.resolve("member/snap"))) {
            if (file.toString().endsWith(".snap")) {
                Files.delete(file);
            }
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    private List<String> run(Path base, int crashAt) throws Exception {
        Path data = folder.resolve("run" + crashAt);
        CrashingDirectory.copy(base, data);
        ManualCluster cluster = new ManualCluster(data, engine, List.of("a", "b"), compat);
        List<String> passed = new ArrayList<>();
        if (crashAt > 0) {
            assertThrows(CrashPoints.Crash.class, () -> cluster.startCrashing("c", data.resolve("c"), crashAt, passed));
        } else {
            cluster.startCrashing("c", data.resolve("c"), Integer.MAX_VALUE, passed).stop();
        }
        InProcessMember restarted = cluster.start("c", crashAt > 0 ? data.resolve("c-crashed") : data.resolve("c"));
        cluster.converge();
        assertEquals(1, restarted.read("behind6", true).answer().count());
        assertEquals(1, restarted.folders().size());
        List<String> databases = restarted.receivedDatabases();
        if (engine.keepsEtcdDatabase()) {
            // Only a completed start has kept the inherited database.
            assertTrue(databases.contains("db") && List.of("db", "db.imported").containsAll(databases), databases.toString());
        } else {
            assertEquals(List.of("db.imported"), databases);
        }
        cluster.stop();
        return passed;
    }

    @Test
    void databaseOfOtherLogIsRefused() throws Exception {
        Path base = base();
        Path database = base.resolve("c").resolve(DATABASE);
        byte[] whole = Files.readAllBytes(database);
        whole[2 * 4096 + 8] ^= 8;
        Files.write(database, whole);
        String damaged = assertThrows(IOException.class, () -> start(base, "damaged")).getMessage();
        assertTrue(damaged.contains("cannot be imported: page 2"), damaged);
        // A new log would end long before the database.
        CrashingDirectory.removeAll(base.resolve("c").resolve("member").resolve("wal"), () -> { });
        whole[2 * 4096 + 8] ^= 8;
        Files.write(database, whole);
        Path foreignFolder = folder.resolve("foreign");
        CrashingDirectory.copy(base, foreignFolder);
        String foreign = assertThrows(StartRefusedException.class, () -> new ManualCluster(foreignFolder, engine, List.of("c"))).getMessage();
        assertTrue(foreign.contains("there is no log in") && foreign.contains("snapshot restore"), foreign);
    }

    @Test
    void databaseReceivedBeforeEtcdCrashIsUsed() throws Exception {
        Path base = folder.resolve("base");
        ManualCluster cluster = new ManualCluster(base, engine, compat);
        cluster.fill("before", 70);
        InProcessMember member = cluster.member("c");
        long snapshotIndex = newestSnapshot(member.data);
        makeForeign(member, () -> cluster.fill("behind", 2));
        cluster.stop();
        CrashingDirectory.removeAll(member.data.resolve(TENON), () -> { });
        Files.move(folder.resolve("made.db"), member.data.resolve(DATABASE), StandardCopyOption.REPLACE_EXISTING);
        Path database = member.data.resolve(DATABASE);
        Files.move(database, database.resolveSibling("%016x.snap.db".formatted(snapshotIndex)), StandardCopyOption.ATOMIC_MOVE);
        Files.write(database, new byte[10]);
        ManualCluster again = start(base, "run");
        again.converge();
        assertEquals(List.of("%016x.snap.db.imported".formatted(snapshotIndex), "db.imported"), again.member("c").receivedDatabases());
        again.stop();
    }

    private static long newestSnapshot(Path data) throws IOException {
        try (Stream<Path> files = Files.list(data.resolve("member").resolve("snap"))) {
            String newest = files.map(file -> file.getFileName().toString()).filter(name -> name.endsWith(".snap")).max(Comparator.naturalOrder())
                    .orElseThrow();
            return Long.parseLong(newest.substring(17, 33), 16);
        }
    }
}
