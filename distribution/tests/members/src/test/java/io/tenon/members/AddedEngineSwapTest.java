package io.tenon.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.LogMark;
import io.tenon.api.swap.SwapPhase;
import io.tenon.api.swap.SwapPlan;
import io.tenon.api.swap.SwapRefusedException;
import io.tenon.runtime.member.storage.ImportBatch;
import io.tenon.runtime.member.swap.SwapRunner;
import io.tenon.servers.Await;
import io.tenon.simulator.member.Interception;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowVisitor;
import io.tenon.spi.storage.SealedBatch;
import io.tenon.spi.storage.StorageEngine;
import io.tenon.storage.memory.MemoryEngine;
import io.tenon.storage.mvstore.MvStoreEngine;
import io.tenon.testkit.disk.MemoryTempDir;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A swap to an engine whose author has made a mistake fails, and the old engine goes on serving. */
@Tag("full")
class AddedEngineSwapTest {
    private static final SwapPlan PLAN = new SwapPlan("memory", 1L << 40, false);

    @TempDir(factory = MemoryTempDir.class)
    Path folder;
    private final AtomicLong stepNanos = new AtomicLong();
    private final CompletableFuture<Void> release = new CompletableFuture<>();
    private ManualCluster cluster;
    private InProcessMember member;
    private SwapRunner swaps;

    @BeforeEach
    void start() throws Exception {
        cluster = new ManualCluster(folder, new MvStoreEngine());
        cluster.fill("before", 5);
        cluster.converge();
        member = cluster.leader();
        swaps = new SwapRunner(member.parts);
    }

    @AfterEach
    void stop() {
        release.complete(null);
        cluster.stop();
    }

    /** Returns the reason of the failure, which is empty after a success. */
    private String swapTo(StorageEngine engine) {
        AtomicLong clockNanos = new AtomicLong();
        stepNanos.set(0);
        try {
            swaps.beginTrial(engine, PLAN, () -> clockNanos.addAndGet(stepNanos.get()));
        } catch (SwapRefusedException refused) {
            return refused.getMessage();
        }
        cluster.until("the swap is over", () -> !swaps.progress().orElseThrow().phase().isUnderWay());
        return swaps.progress().orElseThrow().text();
    }

    private void assertFails(String reason, StorageEngine engine) {
        String text = swapTo(engine);
        assertTrue(text.contains(reason), text);
        assertOldEngineServes();
    }

    private void assertOldEngineServes() {
        assertEquals(List.of("1-mvstore"), member.folders());
        cluster.fill("after", 1);
        cluster.converge();
        assertEquals(List.of(), member.failures);
    }

    private interface Opener {
        EngineSession open(Path store, EngineOptions options) throws EngineException;
    }

    private static StorageEngine opening(Opener opener) {
        return Interception.of(StorageEngine.class, new MemoryEngine(),
                (method, arguments, target) -> method.equals("open") ? opener.open((Path) arguments[0], (EngineOptions) arguments[1]) : target.call());
    }

    /** An engine whose views are replaced. */
    private static StorageEngine viewing(BiFunction<EngineSession, EngineView, EngineView> replacement) {
        return opening((store, options) -> {
            EngineSession session = new MemoryEngine().open(store, options);
            return Interception.of(EngineSession.class, session,
                    (method, _, target) -> method.equals("view") ? replacement.apply(session, session.view()) : target.call());
        });
    }

    private static StorageEngine before(Consumer<String> call) {
        return new InterceptedEngine(new MemoryEngine(), new InterceptedEngine.Interceptor() {
            @Override
            public void before(String method) {
                call.accept(method);
            }
        });
    }

    @Test
    void probeFindsAnEngineThatSavesNothing() {
        AtomicLong opened = new AtomicLong();
        assertFails("closed and opened again", opening((store, options) -> new MemoryEngine().open(store.resolve("n" + opened.incrementAndGet()), options)));
    }

    @Test
    void copyIsVerifiedAfterItWasOpenedAgain() {
        AtomicLong opened = new AtomicLong();
        assertFails("the copy is at", opening((store, options) ->
                new MemoryEngine().open(store.getParent().endsWith("2-spool") ? store : store.resolve("n" + opened.incrementAndGet()), options)));
    }

    @Test
    void probeFindsAFlushThatDoesNothing() {
        assertFails("its files lack rows after a flush", opening((store, options) -> {
            EngineSession session = new MemoryEngine().open(store, options);
            return Interception.of(EngineSession.class, session, (method, _, target) -> method.equals("flush") ? session.applied() : target.call());
        }));
    }

    @Test
    void probeFindsIgnoredDeletes() {
        assertFails("does not delete", new InterceptedEngine(new MemoryEngine(), new InterceptedEngine.Interceptor() {
            @Override
            public SealedBatch commit(SealedBatch batch, LogMark applied) {
                ImportBatch puts = new ImportBatch();
                batch.replay(new SealedBatch.Visitor() {
                    @Override
                    public void put(Bucket bucket, byte[] key, byte[] value) {
                        puts.add(bucket, key, value);
                    }

                    @Override
                    public void delete(Bucket bucket, byte[] key) {
                        // This is the mistake.
                    }
                });
                return puts;
            }
        }));
    }

    @Test
    void probeFindsSignedOrder() {
        assertFails("order of unsigned bytes", viewing((_, view) -> Interception.of(EngineView.class, view, (method, arguments, target) -> {
            if (!method.equals("scan")) {
                return target.call();
            }
            Map<ByteBuffer, byte[]> signed = new TreeMap<>();
            view.scan((Bucket) arguments[0], (byte[]) arguments[1], (byte[]) arguments[2], (key, value) -> signed.put(ByteBuffer.wrap(key), value) == null);
            signed.forEach((key, value) -> ((RowVisitor) arguments[3]).row(ByteString.copyFrom(key.duplicate()).toByteArray(), value));
            return signed;
        })));
    }

    @Test
    void probeFindsViewsWithoutIsolation() {
        assertFails("a later commit changes a view", viewing((session, view) -> Interception.of(EngineView.class, view, (method, arguments, target) -> {
            if (!method.equals("scan")) {
                return target.call();
            }
            try (EngineView newest = session.view()) {
                newest.scan((Bucket) arguments[0], (byte[]) arguments[1], (byte[]) arguments[2], (RowVisitor) arguments[3]);
                return newest;
            }
        })));
    }

    /** Plants the fault in the first call of a session, then in the second one, and so on, until the swap is over before it. */
    private void assertFailsAtEveryCall(String reason, Runnable fault) {
        Set<SwapPhase> phases = ConcurrentHashMap.newKeySet();
        for (int call = 1; ; call++) {
            AtomicLong left = new AtomicLong(call);
            String text = swapTo(before(_ -> {
                if (member.parts.generations().engineId().equals("mvstore") && left.decrementAndGet() == 0) {
                    // The first calls belong to the opening of the store, before the swap has a phase.
                    swaps.progress().map(progress -> progress.phase()).filter(SwapPhase::isUnderWay).ifPresent(phases::add);
                    fault.run();
                }
            }));
            if (left.get() > 0) {
                break;
            }
            assertTrue(text.contains(reason), call + ": " + text);
            assertOldEngineServes();
        }
        assertEquals(SwapPhase.SERVING, swaps.progress().orElseThrow().phase());
        assertEquals(Set.of(SwapPhase.CHECKING, SwapPhase.COPYING, SwapPhase.CATCHING_UP, SwapPhase.SWITCHING), phases);
    }

    @Test
    void errorInAnyCallEndsOnlyTheSwap() {
        assertFailsAtEveryCall("NoClassDefFoundError: org/sqlite/JDBC", () -> {
            throw new NoClassDefFoundError("org/sqlite/JDBC");
        });
    }

    /** Blocks until the end of the test. The clock of the present swap advances by an hour at each look from now on. */
    private void hang() {
        stepNanos.set(Duration.ofHours(1).toNanos());
        release.join();
    }

    @Test
    void hangInAnyCallEndsOnlyTheSwap() {
        assertFailsAtEveryCall("engine memory did not return from", this::hang);
    }

    @Test
    void sessionThatOpensTooLateIsRefusedAndClosed() {
        Set<String> calls = ConcurrentHashMap.newKeySet();
        assertFails("did not return from open", opening((store, options) -> {
            EngineSession session = before(calls::add).open(store, options);
            hang();
            return session;
        }));
        release.complete(null);
        Await.until("the session is closed", () -> calls.contains("close"));
    }

    @Test
    void cancelEndsASwapWhoseEngineHangsInOpen() {
        CompletableFuture<Void> hangs = new CompletableFuture<>();
        CompletableFuture<Boolean> cancelled = hangs.thenApplyAsync(_ -> swaps.end("cancelled")).orTimeout(15, TimeUnit.SECONDS);
        StorageEngine engine = opening((store, options) -> {
            hangs.complete(null);
            release.join();
            throw new IllegalStateException("opened too late");
        });
        assertThrows(SwapRefusedException.class, () -> swaps.beginTrial(engine, PLAN, System::nanoTime));
        assertTrue(cancelled.join());
        assertOldEngineServes();
    }

    @Test
    void cancelDoesNotWaitForAnEngineThatHangs() throws SwapRefusedException {
        CompletableFuture<Void> hangs = new CompletableFuture<>();
        CompletableFuture<Boolean> cancelled = hangs.thenApplyAsync(_ -> swaps.end("cancelled"));
        swaps.beginTrial(before(_ -> {
            if (swaps.progress().filter(progress -> progress.phase() == SwapPhase.COPYING).isPresent()) {
                hangs.complete(null);
                release.join();
            }
        }), PLAN, System::nanoTime);
        assertTrue(cluster.await(cancelled));
        assertEquals(SwapPhase.CANCELLED, swaps.progress().orElseThrow().phase());
        assertOldEngineServes();
        assertEquals("", swapTo(new MemoryEngine()));
        assertEquals(List.of("1-mvstore", "3-memory"), member.folders(), "the call that hangs may still write to the second generation");
    }
}
