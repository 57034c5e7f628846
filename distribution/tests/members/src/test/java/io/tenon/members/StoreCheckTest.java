package io.tenon.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.maintenance.StoreCheck;
import io.tenon.api.maintenance.StoreCheck.Phase;
import io.tenon.api.maintenance.StoreChecks;
import io.tenon.api.swap.SwapPlan;
import io.tenon.runtime.member.storage.StorageCoordinator;
import io.tenon.runtime.member.swap.SwapRunner;
import io.tenon.simulator.member.Interception;
import io.tenon.spi.state.RowComparison.Agreement;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.storage.bolt.BoltEngine;
import io.tenon.storage.memory.MemoryEngine;
import io.tenon.storage.mvstore.MvStoreEngine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A member's store is read whole and compared while the cluster writes. */
class StoreCheckTest {
    private static final long FAST = 1L << 40;
    private static final long SLOW = 2_000;

    @TempDir
    Path folder;

    private ManualCluster cluster;
    private InProcessMember member;
    private StoreChecks checks;

    private void start(StorageEngine engine) throws Exception {
        cluster = new ManualCluster(folder, engine);
        cluster.fill("before", 20);
        cluster.converge();
        member = cluster.leader();
        checks = member.storeChecks();
    }

    @AfterEach
    void stop() {
        cluster.stop();
    }

    static Stream<StorageEngine> engines() {
        return Stream.of(new MemoryEngine(), new MvStoreEngine(), new BoltEngine());
    }

    private StoreCheck progress() {
        return checks.progress().orElseThrow();
    }

    private void untilOver(Phase end) {
        cluster.until("the check is over", () -> progress().phase() != Phase.READING);
        assertEquals(end, progress().phase(), progress().text());
    }

    @ParameterizedTest
    @MethodSource("engines")
    void storeAgreesDespiteConcurrentWrites(StorageEngine engine) throws Exception {
        start(engine);
        long index = member.parts.applyLoop().applied().index();
        checks.begin(SLOW);
        cluster.fill("during", 20);
        cluster.compact(10);
        cluster.fill("more", 10);
        assertEquals(Phase.READING, progress().phase(), "it was to last longer than what was written");
        untilOver(Phase.SOUND);
        assertEquals(100, progress().percent());
        assertTrue(progress().at().index() >= index);
        assertEquals(new Agreement(20, 20), progress().index().orElseThrow());
        checks.begin(FAST);
        untilOver(Phase.SOUND);
        assertEquals(new Agreement(50, 50), progress().index().orElseThrow());
    }

    @Test
    void cancelledCheckReleasesStore() throws Exception {
        start(new MemoryEngine());
        checks.begin(1);
        cluster.until("it reads", () -> progress().total() > 0);
        assertThrows(IllegalStateException.class, () -> checks.begin(FAST), "one at a time");
        assertTrue(checks.cancel());
        untilOver(Phase.CANCELLED);
        assertFalse(checks.cancel());
        checks.begin(FAST);
        untilOver(Phase.SOUND);
    }

    /** An operator presses Ctrl-C and enters the command again. */
    @Test
    void checkBeginsRightAfterACancellation() throws Exception {
        start(new MemoryEngine());
        checks.begin(1);
        cluster.until("it reads", () -> progress().total() > 0);
        assertTrue(checks.cancel());
        checks.begin(SLOW);
        assertThrows(IllegalStateException.class, () -> checks.begin(FAST), "one at a time");
        untilOver(Phase.SOUND);
    }

    /** No loop takes a step meanwhile, as when the disk hangs. */
    @Test
    void cancelledChecksDoNotAccumulate() throws Exception {
        start(new MemoryEngine());
        for (int attempt = 0; attempt < 2; attempt++) {
            checks.begin(FAST);
            assertTrue(checks.cancel());
        }
        assertThrows(IllegalStateException.class, () -> checks.begin(FAST));
        untilOver(Phase.CANCELLED);
        checks.begin(FAST);
        untilOver(Phase.SOUND);
    }

    /** The engine gives the view to read only after earlier writes. */
    @Test
    void checkCancelledBeforeReadingReleasesStore() throws Exception {
        start(new MemoryEngine());
        checks.begin(FAST);
        assertTrue(checks.cancel());
        untilOver(Phase.CANCELLED);
        SwapRunner swaps = new SwapRunner(member.parts);
        long begunNanos = member.host.nowNanos();
        swaps.begin(new MvStoreEngine(), new SwapPlan("mvstore", FAST, false));
        cluster.until("the old store is gone", () -> member.folders().equals(List.of("2-mvstore")));
        assertTrue(member.host.nowNanos() - begunNanos < Duration.ofSeconds(10).toNanos(), "it was kept for a view without a reader");
    }

    @Test
    void checkIsRefusedWhileNodeStops() throws Exception {
        start(new MemoryEngine());
        cluster.stop();
        assertThrows(IllegalStateException.class, () -> checks.begin(FAST));
    }

    /** The close of an engine waits for open views. */
    @Test
    void slowCheckEndsSoonWhenTheEngineLeaves() throws Exception {
        start(new MemoryEngine());
        checks.begin(1);
        cluster.until("it reads", () -> progress().bytes() > 0);
        StorageCoordinator.Detached engine = member.parts.storage().detach().orElseThrow();
        cluster.rest(Duration.ofMillis(200));
        assertEquals(Phase.FAILED, progress().phase());
        InProcessMember.close(engine);
    }

    @Test
    void damageIsReportedAndMemberContinues() throws Exception {
        AtomicReference<String> damage = new AtomicReference<>("");
        start(new DamagedEngine(new MemoryEngine(), damage));
        damage.set("row 17 of bucket key does not check");
        checks.begin(FAST);
        untilOver(Phase.DAMAGED);
        assertEquals("row 17 of bucket key does not check", progress().text());
        assertTrue(progress().index().isEmpty());
        damage.set("");
        cluster.fill("after", 10);
        cluster.converge();
    }

    /** Its views throw what the test wants when they are scanned. */
    private record DamagedEngine(StorageEngine engine, AtomicReference<String> damage) implements StorageEngine {

        @Override
        public String id() {
            return engine.id();
        }

        @Override
        public int formatVersion() {
            return engine.formatVersion();
        }

        @Override
        public EngineSession open(Path folder, EngineOptions options) throws EngineException {
            return Interception.of(EngineSession.class, engine.open(folder, options),
                    (method, _, session) -> method.equals("view") ? damaged((EngineView) session.call()) : session.call());
        }

        private EngineView damaged(EngineView inner) {
            return Interception.of(EngineView.class, inner, (method, _, view) -> {
                if (method.equals("scanStored") && !damage.get().isEmpty()) {
                    throw new EngineCorruptException(damage.get());
                }
                return view.call();
            });
        }
    }
}
