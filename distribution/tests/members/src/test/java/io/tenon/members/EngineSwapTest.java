package io.tenon.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.DatabasePlaceholder;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.loop.LoopRole;
import io.tenon.api.swap.SwapPhase;
import io.tenon.api.swap.SwapPlan;
import io.tenon.api.swap.SwapProgress;
import io.tenon.api.swap.SwapRefusedException;
import io.tenon.runtime.member.storage.ManifestUndecidedException;
import io.tenon.runtime.member.swap.SwapRunner;
import io.tenon.servers.Await;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.SealedBatch;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.spi.transport.OutgoingSnapshot;
import io.tenon.storage.bolt.BoltEngine;
import io.tenon.storage.memory.MemoryEngine;
import io.tenon.storage.mvstore.MvStoreEngine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A member's engine is swapped while the cluster writes. */
class EngineSwapTest {
    private static final long FAST = 1L << 40;

    @TempDir
    Path folder;

    private ManualCluster cluster;
    private InProcessMember member;
    private SwapRunner swaps;

    private void start(StorageEngine engine) throws Exception {
        start(engine, Map.of());
    }

    private void start(StorageEngine engine, Map<String, String> flags) throws Exception {
        cluster = new ManualCluster(engine, flags, InProcessMember.Setting.MAX_UNSAVED_BYTES);
        for (String name : List.of("a", "b", "c")) {
            cluster.start(name, folder.resolve(name));
        }
        cluster.fill("before", 20);
        cluster.converge();
        member = cluster.leader();
        swaps = new SwapRunner(member.parts);
    }

    @AfterEach
    void stop() {
        cluster.stop();
    }

    static Stream<Arguments> pairs() {
        return Stream.of(Arguments.of(new MemoryEngine(), new MvStoreEngine()), Arguments.of(new MvStoreEngine(), new MemoryEngine()),
                Arguments.of(new MemoryEngine(), new BoltEngine()), Arguments.of(new BoltEngine(), new MvStoreEngine()));
    }

    private void begin(StorageEngine target) throws SwapRefusedException {
        begin(target, FAST);
    }

    private void begin(StorageEngine target, long bytesPerSecond) throws SwapRefusedException {
        SwapPlan plan = new SwapPlan(target.id(), bytesPerSecond, false);
        swaps.check(target, plan);
        swaps.begin(target, plan);
    }

    private SwapProgress progress() {
        return swaps.progress().orElseThrow();
    }

    private void untilOver(SwapPhase end) {
        cluster.until("the swap is over", () -> !progress().phase().isUnderWay());
        assertEquals(end, progress().phase(), progress().text());
    }

    /** The swap has changed nothing, and left nothing behind. */
    private void assertOldEngineServes() {
        assertEquals(List.of("1-memory"), member.folders());
        cluster.fill("after", 3);
        cluster.converge();
        assertEquals(List.of(), member.failures);
    }

    @Test
    void checkEstimatesTheHeapOfTheEngineMemory() throws Exception {
        start(new MvStoreEngine());
        assertEquals(0, swaps.check(new BoltEngine(), SwapPlan.to("bolt")).neededHeapBytes());
        long estimateBytes = swaps.check(new MemoryEngine(), SwapPlan.to("memory")).neededHeapBytes();
        begin(new MemoryEngine());
        untilOver(SwapPhase.SERVING);
        long takenBytes = member.parts.storage().engineHeapBytes();
        assertTrue(estimateBytes >= takenBytes, estimateBytes + " bytes are estimated, and " + takenBytes + " taken");
    }

    @Test
    void swapThatWouldRaiseNospaceIsRefused() throws Exception {
        start(new MvStoreEngine());
        StorageEngine target = new HeapEngine(member.parts.stateMemory().freeBytes() + 1);
        String refusal = assertThrows(SwapRefusedException.class, () -> begin(target)).getMessage();
        assertTrue(refusal.contains("TENON_HEAP="), refusal);
        begin(new HeapEngine(member.parts.stateMemory().freeBytes()));
        untilOver(SwapPhase.SERVING);
    }

    /** The pages of bolt alone are larger than this quota. */
    @Test
    void storeThatWouldExceedTheQuotaDoesNotServe() throws Exception {
        start(new MemoryEngine(), Map.of("quota-backend-bytes", "12000"));
        begin(new BoltEngine());
        untilOver(SwapPhase.FAILED);
        assertTrue(progress().text().endsWith("raise --quota-backend-bytes first"), progress().text());
        assertOldEngineServes();
    }

    /** The engine {@code memory} with a fixed estimate. */
    private record HeapEngine(String id, int formatVersion, long heapBytes) implements StorageEngine {
        HeapEngine(long heapBytes) {
            this("memory", 1, heapBytes);
        }

        @Override
        public long heapBytesFor(long rows, long sizeBytes) {
            return heapBytes;
        }

        @Override
        public EngineSession open(Path folder, EngineOptions options) throws EngineException {
            return new MemoryEngine().open(folder, options);
        }
    }

    @ParameterizedTest
    @MethodSource("pairs")
    void newEngineHasOldDataAndConcurrentWrites(StorageEngine from, StorageEngine to) throws Exception {
        start(from);
        begin(to, 2_000);
        cluster.fill("during", 20);
        cluster.compact(10);
        cluster.fill("more", 10);
        assertEquals(SwapPhase.COPYING, progress().phase(), "it was to last longer than what was written");
        untilOver(SwapPhase.SERVING);
        cluster.fill("after", 10);
        cluster.converge();
        cluster.until("the old folder is gone", () -> member.folders().size() == 1);
        assertEquals(List.of("2-" + to.id()), member.folders());
        assertEquals(to.keepsEtcdDatabase(), hasDatabase());
        assertTrue(Files.exists(database()));
        assertEquals(1, member.read("during19", true).answer().count());
        assertEquals(List.of(), member.failures);
        assertEquals(to.id(), member.parts.generations().engineId());
        assertEquals(100, progress().percent());
    }

    @Test
    void snapshotsComeFromServingEngineAfterSwaps() throws Exception {
        start(new MemoryEngine());
        begin(new MvStoreEngine());
        untilOver(SwapPhase.SERVING);
        begin(member.engine);
        untilOver(SwapPhase.SERVING);
        begin(new MvStoreEngine());
        untilOver(SwapPhase.SERVING);
        String behind = cluster.leader().name.equals("c") ? "b" : "c";
        cluster.cut(behind);
        cluster.fallBehindNow(behind);
        cluster.heal(behind);
        cluster.until("a snapshot", () -> !cluster.snapshotIndexes.isEmpty());
        cluster.converge();
        assertEquals(List.of("4-mvstore"), member.folders());
    }

    @Test
    void cancelledSwapLeavesNothing() throws Exception {
        start(new MemoryEngine());
        begin(new MvStoreEngine(), 1);
        cluster.fill("during", 3);
        assertEquals(List.of("1-memory", "2-mvstore", "2-spool"), member.folders());
        CompletableFuture<Boolean> cancelled = CompletableFuture.supplyAsync(() -> swaps.end("cancelled"));
        assertTrue(cluster.await(cancelled));
        assertEquals(SwapPhase.CANCELLED, progress().phase());
        assertEquals(List.of("1-memory"), member.folders());
        assertFalse(swaps.end("again"), "there is none");
        begin(new MvStoreEngine());
        untilOver(SwapPhase.SERVING);
        cluster.converge();
    }

    /** A defragmentation may take minutes, in which the engine cannot be swapped. */
    @Test
    void cancellationDoesNotWaitForBusyEngine() throws Exception {
        start(new MemoryEngine());
        begin(new MvStoreEngine());
        cluster.until("the copy is verified", () -> progress().phase() == SwapPhase.VERIFYING);
        member.host.busy = Optional.of(LoopRole.ENGINE);
        cluster.until("it waits for the engine", () -> progress().phase() == SwapPhase.SWITCHING);
        assertTrue(cluster.await(CompletableFuture.supplyAsync(() -> swaps.end("cancelled"))));
        assertEquals(SwapPhase.CANCELLED, progress().phase());
        member.host.busy = Optional.empty();
        assertOldEngineServes();
    }

    @Test
    void fullDiskEndsSwapButNotNode() throws Exception {
        start(new MemoryEngine());
        begin(new MvStoreEngine(), 1);
        cluster.fill("during", 3);
        member.disk.free = OptionalLong.of(5 << 20);
        untilOver(SwapPhase.FAILED);
        assertEquals("the disk has only 5 MiB left, which the node needs to go on", progress().text());
        assertOldEngineServes();
    }

    /** The engine gives the view to copy only after earlier writes. */
    @Test
    void swapCancelledBeforeFirstRowReleasesOldEngine() throws Exception {
        start(new MemoryEngine());
        begin(new MvStoreEngine());
        Thread cancelling = Thread.ofPlatform().start(() -> swaps.end("cancelled"));
        while (cancelling.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
        cluster.until("it is cancelled", () -> !progress().phase().isUnderWay());
        cancelling.join();
        assertEquals(SwapPhase.CANCELLED, progress().phase());
        long cancelledNanos = member.host.nowNanos();
        begin(new MvStoreEngine());
        cluster.until("the old store is gone", () -> progress().phase() == SwapPhase.SERVING && member.folders().size() == 1);
        assertTrue(member.host.nowNanos() - cancelledNanos < Duration.ofSeconds(10).toNanos(), "it was kept for a view without a reader");
    }

    @Test
    void concurrentSwapAndSwapToSameEngineAreRefused() throws Exception {
        start(new MemoryEngine());
        assertThrows(SwapRefusedException.class, () -> begin(new MemoryEngine()));
        begin(new MvStoreEngine(), 1);
        assertThrows(SwapRefusedException.class, () -> begin(new MvStoreEngine()));
    }

    @Test
    void snapshotFromLeaderCancelsSwap() throws Exception {
        cluster = new ManualCluster(folder, new MemoryEngine());
        member = cluster.fallBehind("c");
        swaps = new SwapRunner(member.parts);
        begin(new MvStoreEngine(), 1);
        cluster.snapshotsHeld = true;
        cluster.heal("c");
        cluster.until("a snapshot is sent", () -> !cluster.snapshots.isEmpty());
        OutgoingSnapshot sent = cluster.snapshots.remove();
        ByteArrayOutputStream export = new ByteArrayOutputStream();
        sent.writeTo(export);
        CompletableFuture<Void> received = CompletableFuture.runAsync(() -> receive(sent, new ByteArrayInputStream(export.toByteArray())));
        cluster.await(received);
        sent.ended(io.tenon.api.consensus.SnapshotOutcome.DELIVERED);
        cluster.snapshotsHeld = false;
        assertEquals(SwapPhase.CANCELLED, progress().phase());
        cluster.converge();
        assertEquals(List.of("2-memory"), member.folders().stream().map(name -> name.replace("3-", "2-")).toList());
        assertEquals(List.of(), member.failures);
    }

    /** The replaced store may take long to close, and etcd's database is only removed or moved after that. */
    @Test
    void swapAfterSnapshotKeepsDatabase() throws Exception {
        AtomicReference<Runnable> whileItCloses = new AtomicReference<>(() -> { });
        cluster = new ManualCluster(folder, new InterceptedEngine(new MemoryEngine(), new InterceptedEngine.Interceptor() {
            @Override
            public void after(String method) {
                if (method.equals("close")) {
                    whileItCloses.getAndSet(() -> { }).run();
                }
            }
        }));
        member = cluster.fallBehind("c");
        swaps = new SwapRunner(member.parts);
        whileItCloses.set(() -> {
            cluster.until("the snapshot is installed", () -> member.parts.snapshots().installedIndex() > 0);
            swapToBolt();
        });
        cluster.heal("c");
        cluster.converge();
        swapToBolt();
        assertEquals("bolt", member.parts.generations().engineId());
        assertTrue(hasDatabase(), "the store is lost");
    }

    private boolean hasDatabase() {
        return Files.exists(database()) && !DatabasePlaceholder.isAt(database());
    }

    /** etcd's place for it. */
    private Path database() {
        return member.data.resolve("member").resolve("snap").resolve("db");
    }

    /** Begins a swap to bolt, unless it cannot begin now, or is done. */
    private void swapToBolt() {
        try {
            begin(new BoltEngine());
            cluster.until("the database is in its place", this::hasDatabase);
        } catch (SwapRefusedException notNow) {
            assertFalse(notNow.getMessage().isEmpty());
        }
    }

    private void receive(OutgoingSnapshot sent, InputStream export) {
        try {
            member.parts.snapshots().inbox().receiveSnapshot(sent.message(), export);
        } catch (IOException failure) {
            throw new AssertionError(failure);
        }
    }

    @Test
    void stoppedEngineBundleCancelsSwap() throws Exception {
        start(new MemoryEngine());
        StorageEngine target = new MvStoreEngine();
        begin(target, 1);
        CompletableFuture<Void> left = CompletableFuture.runAsync(() -> swaps.leaves(target));
        cluster.await(left);
        assertEquals(SwapPhase.CANCELLED, progress().phase());
        assertOldEngineServes();
    }

    @Test
    void failingTargetLeavesOldEngineServing() throws Exception {
        start(new MemoryEngine());
        begin(new InterceptedEngine(new MvStoreEngine(), new InterceptedEngine.Interceptor() {
            @Override
            public SealedBatch commit(SealedBatch batch, LogMark applied) throws EngineException {
                if (applied.index() > 0) {
                    throw new EngineException("no space left");
                }
                return batch;
            }
        }));
        untilOver(SwapPhase.FAILED);
        assertEquals("no space left", progress().text());
        assertOldEngineServes();
    }

    @Test
    void failedManifestWriteLeavesOldEngineServing() throws Exception {
        start(new MemoryEngine());
        member.disk.replacing = (next, engines) -> {
            throw new IOException("no space left on device");
        };
        begin(new MvStoreEngine());
        untilOver(SwapPhase.FAILED);
        assertEquals("no space left on device", progress().text());
        assertOldEngineServes();
    }

    /** The disk has the new MANIFEST, but the node cannot know: its store must exist at the next start, and nothing may be written after it. */
    @Test
    void undecidedManifestWriteStopsNodeWithoutDataLoss() throws Exception {
        start(new MemoryEngine());
        member.disk.replacing = (next, engines) -> {
            next.write(engines);
            throw new ManifestUndecidedException(engines.resolve("MANIFEST"), new IOException("input/output error"));
        };
        begin(new MvStoreEngine());
        RuntimeException end = assertThrows(RuntimeException.class, () -> untilOver(SwapPhase.FAILED));
        assertTrue(end.getMessage().contains("input/output error"), end.toString());
        for (int turn = 0; progress().phase().isUnderWay() && turn < 100; turn++) {
            member.host.round();
        }
        assertEquals(SwapPhase.FAILED, progress().phase());
        assertEquals(List.of("1-memory", "2-mvstore", "2-spool"), member.folders());
        cluster.kill(member.name);
        Path data = member.data.resolveSibling(member.name + "-crashed");
        CrashingDirectory.copy(member.data, data);
        InProcessMember again = cluster.startWith(member.name, data, new MvStoreEngine());
        cluster.fill("after", 3);
        cluster.converge();
        assertEquals(List.of("2-mvstore"), again.folders());
        assertEquals(List.of(), again.failures);
    }

    @Test
    void oldEngineIsReleasedWhileMachineIsReplaced() throws Exception {
        start(new MemoryEngine());
        member.parts.applyLoop().mustRun(() -> member.parts.applyLoop().pause(true));
        begin(new MvStoreEngine());
        cluster.until("it serves from the new one alone", () -> progress().phase() == SwapPhase.SERVING && member.folders().size() == 1);
        member.parts.applyLoop().mustRun(() -> member.parts.applyLoop().pause(false));
        cluster.fill("after", 3);
        cluster.converge();
        assertEquals(List.of("2-mvstore"), member.folders());
    }

    @Test
    void targetThatLosesRowIsRejected() throws Exception {
        start(new MemoryEngine());
        begin(new InterceptedEngine(new MvStoreEngine(), new InterceptedEngine.Interceptor() {
            @Override
            public SealedBatch commit(SealedBatch batch, LogMark applied) {
                return InterceptedEngine.without(batch, 3);
            }
        }));
        untilOver(SwapPhase.FAILED);
        assertTrue(progress().text().contains("key"), progress().text());
        assertOldEngineServes();
    }

    @Test
    void outgoingSnapshotKeepsOldEngineOpen() throws Exception {
        start(new MvStoreEngine());
        String behind = member.name.equals("c") ? "b" : "c";
        cluster.cut(behind);
        cluster.fallBehindNow(behind);
        cluster.snapshotsHeld = true;
        cluster.heal(behind);
        cluster.until("a snapshot is sent", () -> !cluster.snapshots.isEmpty());
        begin(new MemoryEngine());
        cluster.until("it has switched", () -> progress().phase() == SwapPhase.SERVING);
        for (int round = 0; round < 100; round++) {
            cluster.round();
        }
        assertEquals(2, member.folders().size(), "the old store is still read");
        cluster.snapshotsHeld = false;
        cluster.until("the snapshot came", () -> !cluster.snapshotIndexes.isEmpty());
        cluster.converge();
        assertEquals(1, cluster.snapshotIndexes.size());
        cluster.until("the old store is gone", () -> member.folders().size() == 1);
    }

    /** Its files may be damaged, which is a good reason for a swap. */
    @Test
    void failedCloseOfOldEngineDoesNotAffectNewOne() throws Exception {
        AtomicBoolean damaged = new AtomicBoolean(true);
        start(new InterceptedEngine(new MemoryEngine(), new InterceptedEngine.Interceptor() {
            @Override
            public void after(String method) {
                if (method.equals("close") && damaged.getAndSet(false)) {
                    throw new EngineCorruptException("a page has a wrong checksum");
                }
            }
        }));
        begin(new MvStoreEngine());
        cluster.until("the old store is gone", () -> !damaged.get() && member.folders().size() == 1);
        assertEquals(SwapPhase.SERVING, progress().phase(), progress().text());
        assertEquals(List.of("2-mvstore"), member.folders());
        cluster.fill("after", 3);
        cluster.converge();
        assertEquals(List.of(), member.failures);
    }

    @Test
    void swapThatHasEndedKeepsNoEngineInMemory() throws Exception {
        start(new MemoryEngine());
        WeakReference<StorageEngine> broken = beginWithBrokenEngine();
        untilOver(SwapPhase.FAILED);
        assertOldEngineServes();

        Await.until("the collection of the engine", () -> {
            System.gc();
            return broken.refersTo(null);
        });
        assertEquals(SwapPhase.FAILED, progress().phase());
    }

    private WeakReference<StorageEngine> beginWithBrokenEngine() throws SwapRefusedException {
        StorageEngine engine = new InterceptedEngine(new BoltEngine(), new InterceptedEngine.Interceptor() {
            @Override
            public SealedBatch commit(SealedBatch batch, LogMark applied) {
                throw new IllegalStateException("the engine is broken");
            }
        });
        begin(engine);
        return new WeakReference<>(engine);
    }
}
