package io.tenon.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.maintenance.StoreCheck;
import io.tenon.api.maintenance.StoreChecks;
import io.tenon.api.swap.SwapPlan;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import io.tenon.runtime.member.storage.CheckRecord;
import io.tenon.runtime.member.storage.ImportBatch;
import io.tenon.runtime.member.storage.SplitCommit;
import io.tenon.runtime.member.storage.StorageCoordinator;
import io.tenon.runtime.member.swap.SwapRunner;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowKeys;
import io.tenon.storage.memory.MemoryEngine;
import io.tenon.storage.mvstore.MvStoreEngine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A member that has found damage does not start again while the damage is there. */
class RememberedDamageTest {
    /** More than a start reads of the values. */
    private static final int LARGE_MIB = 9;

    @TempDir
    Path folder;
    private DamagedMember damaged;

    private void damage(int mebibytes) throws Exception {
        damaged = new DamagedMember(folder, new MvStoreEngine(), mebibytes);
        damaged.flip();
    }

    @AfterEach
    void stop() {
        damaged.close();
    }

    private void assertStartRefused() {
        String message = assertThrows(StartRefusedException.class, damaged::restart).getMessage();
        assertTrue(message.contains("has reported damage before") && message.contains("tenon util recover") && message.contains("--wal-dir"), message);
        assertTrue(message.contains("a learner with --learner"), message);
    }

    private void assertStoppedAndRefused() {
        assertTrue(damaged.member().failures.getFirst().contains("is damaged"), damaged.member().failures.toString());
        assertStartRefused();
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "FIRST"})
    void damageFoundByAClientRefusesStartsUntilRepaired(MemberKey key) throws Exception {
        key.prepare(folder);
        damage(LARGE_MIB);
        damaged.restart();
        damaged.cluster.rest(Duration.ofSeconds(1));
        damaged.member().read(DamagedMember.KEY, true);
        assertEquals(Bucket.KEY, CheckRecord.read(damaged.damageFile()).orElseThrow().place().bucket());
        assertStoppedAndRefused();
        assertStartRefused();

        // A full disk leaves an empty file.
        for (String record : List.of("", "tenon check 2\n")) {
            Files.writeString(damaged.damageFile(), record);
            assertStartRefused();
            assertEquals(Bucket.KEY, CheckRecord.read(damaged.damageFile()).orElseThrow().place().bucket(), "the next start has to search again");
        }

        damaged.flip();
        damaged.restart();
        assertFalse(Files.exists(damaged.damageFile()));
        damaged.put("after", "the repair");
    }

    @Test
    void refusedStartDoesNotRollBackAnInterruptedCommit() throws Exception {
        damage(0);
        verifyOnDemand();
        damaged.member().stop();
        damaged.cluster.kill("a");
        byte[] marker = SplitCommit.MARKER_NAME.getBytes(StandardCharsets.US_ASCII);
        try (EngineSession store = openStore()) {
            ImportBatch rows = new ImportBatch();
            rows.add(Bucket.META, marker, ByteBuffer.allocate(1 + Long.BYTES + RowKeys.PUT_BYTES).put((byte) 1).putLong(store.applied().index())
                    .put(RowKeys.first(99)).array());
            store.commit(rows, store.applied());
            store.flush();
        }
        assertStartRefused();
        try (EngineSession store = openStore(); EngineView view = store.view()) {
            assertTrue(view.get(Bucket.META, marker).isPresent());
        }
    }

    private EngineSession openStore() throws IOException {
        return new MvStoreEngine().open(damaged.damageFile().resolveSibling("1-mvstore"), new EngineOptions(1L << 20, true));
    }

    /** Snapshots, backups and hashes read such a view. */
    @ParameterizedTest
    @EnumSource(names = {"NONE", "FIRST"})
    void damageIsRememberedEvenIfItsReaderIgnoresIt(MemberKey key) throws Exception {
        key.prepare(folder);
        damage(0);
        InProcessMember member = damaged.member();
        EngineView[] taken = new EngineView[1];
        member.parts.applyLoop().mustRun(() -> member.parts.storage().viewAt(member.parts.applyLoop().applied(), member.host.nowNanos(),
                new StorageCoordinator.Outcome<>(view -> taken[0] = view, () -> { })));
        damaged.cluster.until("a view", () -> taken[0] != null);
        try (EngineView view = taken[0]) {
            assertThrows(EngineCorruptException.class, () -> view.scanVerified(Bucket.KEY, (_, _) -> true));
        }
        assertStoppedAndRefused();
    }

    @Test
    void exceptionOfAVisitorIsNoDamageOfTheStore() throws Exception {
        damaged = new DamagedMember(folder, new MvStoreEngine(), 0);
        try (EngineView view = damaged.member().parts.storage().openView()) {
            assertThrows(EngineCorruptException.class, () -> view.scanVerified(Bucket.KEY, (_, _) -> {
                throw new EngineCorruptException("another file is damaged");
            }));
        }
        assertEquals(List.of(), damaged.member().failures);
        assertFalse(Files.exists(damaged.damageFile()));
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "FIRST"})
    void damageFoundByASwapIsRemembered(MemberKey key) throws Exception {
        key.prepare(folder);
        damage(0);
        new SwapRunner(damaged.member().parts).begin(new MemoryEngine(), new SwapPlan("memory", 1L << 40, false));
        damaged.cluster.until("the swap has failed", () -> !damaged.member().failures.isEmpty() && damaged.member().folders().size() == 1);
        assertStoppedAndRefused();
    }

    @Test
    void damageFoundByTheEnginesLoopIsRemembered() throws Exception {
        damage(0);
        InProcessMember member = damaged.member();
        member.parts.applyLoop().mustRun(() -> member.parts.storage().defragment(member.parts.applyLoop().applied(), member.host.nowNanos(),
                new StorageCoordinator.Outcome<>(_ -> { }, () -> { })));
        assertThrows(EngineCorruptException.class, () -> damaged.cluster.rest(Duration.ofSeconds(1)));
        assertStoppedAndRefused();
    }

    private void verifyOnDemand() {
        StoreChecks checks = damaged.member().storeChecks();
        checks.begin(1L << 40);
        damaged.cluster.until("the damage is found", () -> checks.progress().orElseThrow().phase() == StoreCheck.Phase.DAMAGED);
        assertEquals(List.of(), damaged.member().failures);
        assertTrue(Files.exists(damaged.damageFile()));
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "FIRST"})
    void memberStartsIfTheRecordedRowWasCompacted(MemberKey key) throws Exception {
        key.prepare(folder);
        damage(0);
        verifyOnDemand();
        // The removal of a row reads its page.
        damaged.flip();
        damaged.put(DamagedMember.KEY, "newer");
        damaged.cluster.compact(4);
        damaged.cluster.rest(Duration.ofSeconds(2));
        damaged.flush();
        damaged.restart();
        assertFalse(Files.exists(damaged.damageFile()));
    }

    @Test
    void memberStopsAlthoughTheRecordCannotBeWritten() throws Exception {
        damage(0);
        Files.createDirectory(damaged.damageFile());
        damaged.member().read(DamagedMember.KEY, true);
        assertStoppedAndRefused();
    }
}
