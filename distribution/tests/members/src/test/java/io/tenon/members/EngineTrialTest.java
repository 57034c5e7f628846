package io.tenon.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.disk.DurableFiles;
import io.tenon.api.swap.SwapPlan;
import io.tenon.api.swap.SwapRefusedException;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import io.tenon.runtime.member.storage.Manifest;
import io.tenon.runtime.member.swap.EngineTrial;
import io.tenon.runtime.member.swap.SwapRunner;
import io.tenon.simulator.member.Interception;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.storage.bolt.BoltEngine;
import io.tenon.storage.memory.MemoryEngine;
import io.tenon.storage.mvstore.MvStoreEngine;
import io.tenon.testkit.disk.MemoryTempDir;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member tries an added engine, and can return to its previous store. The memory engine plays the added one. */
@Tag("full")
class EngineTrialTest {
    private static final Map<String, StorageEngine> ENGINES = Map.of("memory", new MemoryEngine(), "mvstore", new MvStoreEngine(), "bolt", new BoltEngine());

    @TempDir(factory = MemoryTempDir.class)
    Path folder;
    private ManualCluster cluster;
    private InProcessMember member;
    private SwapRunner swaps;

    private void start(String from) throws Exception {
        cluster = new ManualCluster(folder, ENGINES.get(from));
        cluster.fill("before", 30);
        cluster.converge();
        use(cluster.member(cluster.leader().name.equals("c") ? "b" : "c"));
    }

    private void use(InProcessMember started) {
        member = started;
        swaps = new SwapRunner(member.parts);
        // FaultyEngineSwapIT tests the real reopening, which needs the lifecycle thread.
        swaps.trial().reopenWith(() -> true);
    }

    @AfterEach
    void stop() {
        cluster.stop();
    }

    private static SwapPlan plan(StorageEngine engine) {
        return new SwapPlan(engine.id(), 1L << 40, false);
    }

    private void tryEngine(StorageEngine engine) throws SwapRefusedException {
        swaps.beginTrial(engine, plan(engine), () -> 0);
        cluster.until("the swap is over", () -> !swaps.progress().orElseThrow().phase().isUnderWay());
        cluster.fill("first", 3);
    }

    private Path engines() {
        return member.data.resolve("member/tenon");
    }

    /** Kills the member, and starts it with the engine that its MANIFEST names. */
    private void restart() throws Exception {
        cluster.kill(member.name);
        Path data = member.data.resolveSibling(member.data.getFileName() + "-again");
        CrashingDirectory.copy(member.data, data);
        startOn(data);
    }

    private void startOn(Path data) throws Exception {
        use(cluster.startWith(member.name, data, ENGINES.get(Manifest.read(data.resolve("member/tenon")).orElseThrow().engine())));
        cluster.fill("restarted", 1);
        cluster.converge();
    }

    private void assertReverts(String engine) throws Exception {
        swaps.trial().revert(ENGINES.get(engine));
        assertThrows(StartRefusedException.class, () -> member.node.reopen(new MemoryEngine()), "an update of its bundle must not open the good store");
        cluster.fill("until-the-stop", 30);
        cluster.converge();
        restart();
        assertEquals(List.of("1-" + engine), member.folders());
        assertEquals(List.of(), cluster.snapshotIndexes, "the member's own log has all writes");
        assertEquals(List.of(), member.failures);
    }

    private Optional<String> accept() {
        CompletableFuture<Optional<String>> refusal = new CompletableFuture<>();
        swaps.trial().accept(refusal::complete);
        return cluster.await(refusal);
    }

    private void assertTrialHasEnded(String store) throws IOException {
        cluster.until("the previous store is removed", () -> member.folders().equals(List.of(store)));
        assertEquals(Optional.empty(), swaps.trial().status());
        assertEquals(Optional.empty(), Manifest.read(engines()).orElseThrow().previous());
    }

    /** Writes until the leader has removed all entries that exist now. */
    private void writeLongLog() {
        long last = member.applied();
        for (int turn = 0; turn < 100 && cluster.leader().parts.log().firstIndex() <= last; turn++) {
            cluster.fill("turn" + turn + "-", 20);
        }
        assertTrue(cluster.leader().parts.log().firstIndex() > last);
        cluster.converge();
    }

    @ParameterizedTest
    @ValueSource(strings = {"mvstore", "bolt"})
    void revertHasAllWritesAfterARestartAndALongLog(String from) throws Exception {
        start(from);
        tryEngine(new MemoryEngine());
        writeLongLog();
        restart();
        cluster.compact(40);
        writeLongLog();
        assertReverts(from);
    }

    @Test
    void secondAddedEngineKeepsTheFirstPreviousStore() throws Exception {
        start("bolt");
        tryEngine(new MemoryEngine());
        tryEngine(new MvStoreEngine());
        assertEquals(List.of("1-bolt", "3-mvstore"), member.folders());
        assertReverts("bolt");
    }

    /** The database file moves before MANIFEST is replaced. */
    @ParameterizedTest
    @ValueSource(strings = {"before", "after"})
    void crashAtTheSwitchLosesNoDatabase(String moment) throws Exception {
        start("bolt");
        member.disk.replacing = (next, engines) -> {
            CrashingDirectory.copy(member.data, folder.resolve("before"));
            next.write(engines);
            CrashingDirectory.copy(member.data, folder.resolve("after"));
        };
        swaps.beginTrial(new MemoryEngine(), plan(new MemoryEngine()), () -> 0);
        cluster.until("the switch", () -> Files.exists(folder.resolve("after")));
        cluster.kill(member.name);
        startOn(folder.resolve(moment));
        if (moment.equals("after")) {
            assertReverts("bolt");
        }
        assertEquals(List.of("1-bolt"), member.folders());
    }

    @Test
    void failedSwitchPutsTheDatabaseBack() throws Exception {
        start("bolt");
        member.disk.replacing = (_, _) -> {
            throw new IOException("no space left on device");
        };
        tryEngine(new MemoryEngine());
        assertTrialHasEnded("1-bolt");
        assertTrue(Files.exists(member.data.resolve("member/snap/db")));
    }

    @Test
    void acceptedEngineLetsTheLogBeCut() throws Exception {
        start("mvstore");
        tryEngine(new MemoryEngine());
        long atSwap = member.applied();
        writeLongLog();
        assertTrue(member.parts.log().firstIndex() <= atSwap);
        assertEquals(Optional.empty(), accept());
        assertTrialHasEnded("2-memory");
        writeLongLog();
        assertTrue(member.parts.log().firstIndex() > atSwap);
    }

    @Test
    void engineThatCannotReturnItsRowsIsNotAccepted() throws Exception {
        start("mvstore");
        AtomicBoolean losesRows = new AtomicBoolean();
        tryEngine(Interception.of(StorageEngine.class, new MemoryEngine(), (_, _, open) -> losingRows(open.call(), losesRows)));
        losesRows.set(true);
        assertTrue(accept().orElseThrow().startsWith("the previous store stays: bucket"));
        assertEquals(List.of("1-mvstore", "2-memory"), member.folders());
    }

    @Test
    void storeThatWasNotReopenedKeepsTheWayBack() throws Exception {
        start("mvstore");
        tryEngine(new MemoryEngine());
        swaps = new SwapRunner(member.parts);
        assertTrue(accept().orElseThrow().contains("was not reopened"));
        writeLongLog();
        assertReverts("mvstore");
    }

    @Test
    void memberThatIsEndingKeepsTheWayBack() throws Exception {
        start("mvstore");
        tryEngine(new MemoryEngine());
        swaps.trial().keepWhen(() -> true);
        assertEquals(Optional.of("the previous store stays: the member is stopping"), accept());
        assertReverts("mvstore");
    }

    @Test
    void storeThatLosesRowsAtReopeningStopsTheMember() throws Exception {
        start("mvstore");
        AtomicBoolean losesRows = new AtomicBoolean();
        tryEngine(Interception.of(StorageEngine.class, new MemoryEngine(), (_, _, open) -> losingRows(open.call(), losesRows)));
        swaps.trial().reopenWith(() -> losesRows.compareAndSet(false, true));
        assertTrue(accept().orElseThrow().startsWith("the previous store stays: bucket"));
        assertEquals(1, member.failures.size());
        assertReverts("mvstore");
    }

    private static Object losingRows(Object result, AtomicBoolean isOn) {
        if (result instanceof EngineView view) {
            return Interception.of(EngineView.class, view, (method, _, target) -> method.equals("scanStored") && isOn.get() ? view : target.call());
        }
        return result instanceof EngineSession session ? Interception.of(EngineSession.class, session, (_, _, target) -> losingRows(target.call(), isOn))
                : result;
    }

    private void tickAfter(Duration time) {
        cluster.advance(time);
        swaps.trial().tick(member.host.nowNanos());
        cluster.rest(Duration.ofSeconds(5));
    }

    @Test
    void trialEndsAtItsTimeLimit() throws Exception {
        start("mvstore");
        tryEngine(new MemoryEngine());
        tickAfter(EngineTrial.MAX_DURATION.minusHours(1));
        assertEquals(59, swaps.trial().status().orElseThrow().timeLeft().toMinutes());
        tickAfter(Duration.ofHours(1));
        assertTrialHasEnded("2-memory");
    }

    @Test
    void trialEndsAtItsLimitOfTheLog() throws Exception {
        start("mvstore");
        tryEngine(new MemoryEngine());
        try (RandomAccessFile sparse = new RandomAccessFile(member.parts.logFolder().resolve("growth").toFile(), "rw")) {
            sparse.setLength(2 * swaps.trial().status().orElseThrow().logBytesLeft());
        }
        tickAfter(Duration.ofMinutes(1));
        assertTrialHasEnded("2-memory");
    }

    @Test
    void swapToAShippedEngineEndsTheTrial() throws Exception {
        start("mvstore");
        tryEngine(new MemoryEngine());
        swaps.begin(new BoltEngine(), plan(new BoltEngine()));
        assertTrialHasEnded("3-bolt");
    }

    @Test
    void snapshotFromTheLeaderEndsTheTrial() throws Exception {
        start("mvstore");
        tryEngine(new MemoryEngine());
        cluster.fallBehind(member.name);
        cluster.heal(member.name);
        cluster.converge();
        assertTrialHasEnded("3-memory");
    }

    @Test
    void damagedPreviousStoreIsNotUsed() throws Exception {
        start("bolt");
        tryEngine(new MemoryEngine());
        Path database = engines().resolve("1-bolt/db");
        Files.writeString(database, Files.readString(database, StandardCharsets.ISO_8859_1).replace("before17", "before71"), StandardCharsets.ISO_8859_1);
        String refusal = assertThrows(SwapRefusedException.class, () -> swaps.trial().revert(new BoltEngine())).getMessage();
        assertTrue(refusal.endsWith("'storage accept' if the added engine is sound, otherwise see docs/recovery.md"), refusal);
        assertEquals("memory", Manifest.read(engines()).orElseThrow().engine());
        assertEquals(Optional.empty(), accept());
    }

    /** Releases up to 0.3.0 remove the previous store, and leave its lines in MANIFEST. */
    @Test
    void trialThatAnOlderReleaseEndedStaysOver() throws Exception {
        start("mvstore");
        tryEngine(new MemoryEngine());
        DurableFiles.deleteTree(engines().resolve("1-mvstore"));
        restart();
        assertEquals(Optional.empty(), swaps.trial().status());
        assertThrows(SwapRefusedException.class, () -> swaps.trial().revert(new MvStoreEngine()));
        tryEngine(new MvStoreEngine());
        assertEquals("memory", swaps.trial().status().orElseThrow().engine());
    }
}
