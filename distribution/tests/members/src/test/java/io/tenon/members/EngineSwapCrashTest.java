package io.tenon.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.DatabasePlaceholder;
import io.tenon.api.swap.SwapPlan;
import io.tenon.api.swap.SwapRefusedException;
import io.tenon.runtime.member.storage.Manifest;
import io.tenon.runtime.member.swap.SwapRunner;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.storage.bolt.BoltEngine;
import io.tenon.storage.memory.MemoryEngine;
import io.tenon.storage.mvstore.MvStoreEngine;
import io.tenon.testkit.disk.MemoryTempDir;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member crashes at every point of a swap of its engine or key. The next start finds only what the disk had at that moment. */
@Tag("full")
class EngineSwapCrashTest {
    private static final long FAST = 1L << 40;
    private static final Map<String, StorageEngine> ENGINES = Map.of("memory", new MemoryEngine(), "mvstore", new MvStoreEngine(), "bolt", new BoltEngine());

    @TempDir(factory = MemoryTempDir.class)
    Path folder;

    /** After each crash, in the order of the places: whether the member has the new engine and the new key. */
    private final List<Boolean> swapped = new ArrayList<>();
    private MemberKey newKey;

    private Path filled(String from, MemberKey key) throws Exception {
        Path base = key.prepare(folder.resolve("base"));
        ManualCluster cluster = new ManualCluster(base, ENGINES.get(from));
        cluster.fill("before", 10);
        cluster.converge();
        cluster.stop();
        return base;
    }

    /** Lets the member crash at a place; returns the places it passed. */
    private List<String> run(Path base, String from, int crashAt) throws Exception {
        ManualCluster cluster = ManualCluster.copyOf(base, folder.resolve("run" + crashAt), ENGINES.get(from));
        cluster.fill("unsaved", 1);
        InProcessMember victim = cluster.leader();
        newKey.giveTo(victim);
        SwapRunner swaps = new SwapRunner(victim.parts);
        victim.crashPoints.arm(crashAt);
        begin(swaps, InterceptedEngine.crashing(ENGINES.get("mvstore"), victim.crashPoints), cluster, victim);
        victim.put("during", "without waiting for the answer");
        cluster.until("the crash, or the end", () -> !cluster.members.containsKey(victim.name)
                || !swaps.progress().orElseThrow().phase().isUnderWay() && victim.folders().size() == 1);
        List<String> passed = new ArrayList<>(victim.crashPoints.passed());
        assertEquals(crashAt > 0, victim.crashPoints.crashed().isPresent());
        victim.crashPoints.arm(0);
        if (crashAt > 0) {
            restart(cluster, victim);
        }
        cluster.fill("after", 2);
        cluster.converge();
        assertEquals(List.of(), cluster.member(victim.name).failures);
        assertEquals(1, cluster.member(victim.name).read("unsaved0", true).answer().count());
        if (crashAt == 0) {
            newKey.assertHides(victim.data.resolve("member/tenon"), "value of");
        }
        cluster.stop();
        return passed;
    }

    private static void begin(SwapRunner swaps, StorageEngine target, ManualCluster cluster, InProcessMember victim) throws SwapRefusedException {
        try {
            swaps.begin(target, new SwapPlan(target.id(), FAST, false));
        } catch (CrashPoints.Crash crash) {
            cluster.kill(victim.name);
        }
    }

    private void restart(ManualCluster cluster, InProcessMember victim) throws Exception {
        Path data = victim.data.resolveSibling(victim.name + "-crashed");
        String engine = Manifest.read(data.resolve("member").resolve("tenon")).orElseThrow().engine();
        InProcessMember restarted = cluster.startWith(victim.name, data, ENGINES.get(engine));
        swapped.add(engine.equals("mvstore") && restarted.parts.generations().hasCurrentKey());
        assertEquals(1, restarted.folders().size(), "only MANIFEST's folder is left of " + restarted.folders());
        Path snapshots = data.resolve("member").resolve("snap");
        assertTrue(Files.exists(snapshots.resolve("db")));
        assertEquals(!ENGINES.get(engine).keepsEtcdDatabase(), DatabasePlaceholder.isAt(snapshots.resolve("db")), "etcd's database is the engine's");
        assertFalse(Files.exists(snapshots.resolve("db.imported")), "nothing was imported");
    }

    @ParameterizedTest
    @CsvSource({"memory, NONE, NONE", "bolt, NONE, NONE", "mvstore, NONE, FIRST", "mvstore, FIRST, SECOND", "mvstore, FIRST, NONE"})
    void crashAtAnyPointIsSafe(String from, MemberKey fromKey, MemberKey toKey) throws Exception {
        newKey = toKey;
        Path base = filled(from, fromKey);
        List<String> places = run(base, from, 0);
        assertTrue(new TreeSet<>(places).containsAll(List.of("before making a folder", "after making a folder", "before the engine's commit",
                "after the engine's flush", "after a step of SWAP", "before MANIFEST", "after MANIFEST", "before removing a folder",
                "after removing a folder")), places.toString());
        for (int at = 1; at <= places.size(); at++) {
            try {
                run(base, from, at);
            } catch (AssertionError wrong) {
                throw new AssertionError("place " + at + ", " + places.get(at - 1) + ": " + wrong.getMessage(), wrong);
            }
        }
        int firstNew = swapped.indexOf(true);
        assertEquals(places.indexOf("after MANIFEST"), firstNew, "MANIFEST's rename decides");
        assertFalse(swapped.subList(firstNew, swapped.size()).contains(false), "and nothing after it");
    }
}
