package io.tenon.backup.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.history.KeyVersion;
import io.tenon.bolt.BoltFile;
import io.tenon.spi.history.HistoryArchive;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecoveryTest {
    private final ModelCluster cluster = new ModelCluster(1, 300, 50);
    @TempDir
    private Path folder;
    private ModelBackup backup;

    @BeforeEach
    void begin() throws IOException {
        backup = new ModelBackup(cluster, folder.resolve("plain"), Optional.empty());
        backup.marker(BackupFile.Kind.START, 10);
    }

    @AfterEach
    void close() {
        backup.close();
    }

    private String failureAt(long index) {
        return assertThrows(IOException.class, () -> backup.at(index)).getMessage();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void overlappingFilesOfSeveralMembersGiveEachState(long seed) throws IOException {
        Random random = new Random(seed);
        backup.base(10);
        for (int head = 10; head < 300;) {
            int end = Math.min(300, head + 1 + random.nextInt(30));
            backup.changes(Math.max(10, head - random.nextInt(3) * random.nextInt(20)), end);
            if (random.nextInt(5) == 0) {
                backup.base(head + random.nextInt(end - head + 1));
            }
            head = end;
        }
        for (int count = 0; count < 25; count++) {
            backup.assertRecovers(10 + random.nextInt(291));
        }
        assertEquals(List.of(), Catalog.of(backup.timeline()).gaps());
    }

    @Test
    void bridgeHasExactKeysAndALeaseForEach() throws IOException {
        backup.base(10);
        backup.changes(10, 60);
        backup.bridge(50, 250);
        backup.changes(250, 300);
        for (long index = 70; index < 240; index += 7) {
            Path file = folder.resolve(index + ".db");
            try (RecoveredState state = backup.recovery().stateAt(new RecoveryPoint.Revision(cluster.revision(index)), ByteString.EMPTY);
                    OutputStream out = Files.newOutputStream(file)) {
                assertEquals(cluster.keys(index), ModelBackup.keys(state));
                assertTrue(state.tablesWarning().isPresent());
                state.writeDatabase(out);
            }
            try (BoltFile database = BoltFile.open(file)) {
                database.check();
                for (KeyValue kv : cluster.keys(index).values()) {
                    byte[] id = ByteBuffer.allocate(Long.BYTES).putLong(kv.getLease()).array();
                    assertTrue(kv.getLease() == 0 || database.value("lease".getBytes(StandardCharsets.US_ASCII), id).isPresent());
                }
            }
        }
        backup.assertRecovers(250);
        backup.assertRecovers(280);
    }

    @Test
    void timeWithinABridgeGivesTheStateBeforeAndAWarning() throws IOException {
        backup.base(10);
        backup.bridge(10, 100);
        try (RecoveredState state = backup.at(50)) {
            assertEquals(cluster.revision(10), state.point().revision());
            assertTrue(state.warnings().getFirst().startsWith("the member was down or behind"));
        }
    }

    @Test
    void gapIsNamedAndBothSidesAreRecoverable() throws IOException {
        backup.base(10);
        backup.changes(10, 100);
        backup.marker(BackupFile.Kind.GAP, 150);
        backup.changes(150, 300);
        assertEquals(Optional.empty(), Catalog.of(backup.timeline()).gaps().getFirst().until());
        assertThrows(IOException.class, () -> backup.recovery().stateAt(new RecoveryPoint.Newest(), ByteString.EMPTY));
        backup.base(170);
        assertTrue(failureAt(160).matches("the backup has a gap .*the target was down; the last state before is revision " + cluster.revision(100)
                + " .* revision " + cluster.revision(170) + " .*"), failureAt(160));
        backup.assertRecovers(99);
        backup.assertRecovers(170);
        assertEquals(2, Catalog.of(backup.timeline()).ranges().size());
    }

    @Test
    void laterFileOfAnotherMemberClosesAGap() throws IOException {
        backup.base(10);
        backup.changes(10, 100);
        backup.marker(BackupFile.Kind.GAP, 150);
        backup.changes(100, 200);
        backup.assertRecovers(120);
        assertEquals(List.of(), Catalog.of(backup.timeline()).gaps());
    }

    @Test
    void pointsOutsideOfTheBackupAreRefused() throws IOException {
        assertTrue(failureAt(20).contains("has no complete object in bases/"));
        backup.changes(10, 100);
        backup.base(50);
        assertTrue(failureAt(49).startsWith("the backup begins later"));
        assertTrue(assertThrows(IOException.class, () -> backup.recovery().stateAt(new RecoveryPoint.Revision(1_000), ByteString.EMPTY)).getMessage()
                .startsWith("the backup ends earlier"));
    }

    @Test
    void baseOfAClockThatWentBackIsNotTakenForAnOldOne() throws IOException {
        backup.base(10);
        backup.changes(10, 100);
        backup.base(100);
        backup.changes(100, 200);
        BackupFile.State datedBack = new BackupFile.State(cluster.draft(BackupFile.Kind.BASE, 200, 200).end(), ModelCluster.millis(5));
        new FileUpload(backup.timeline()).base(BackupFile.draft(BackupFile.Kind.BASE, 200, datedBack, 7), cluster.view(200), _ -> { });
        backup.assertRecovers(60);
        try (RecoveredState state = backup.at(250)) {
            assertEquals(cluster.revision(200), state.point().revision());
        }
    }

    @Test
    void changesOfAClockThatWentBackGiveAWarning() throws IOException {
        backup.base(10);
        BackupFile before = backup.changes(10, 100);
        BackupFile.State datedBack = new BackupFile.State(cluster.draft(BackupFile.Kind.CHANGES, 100, 110).end(), ModelCluster.millis(20));
        new FileUpload(backup.timeline()).changes(BackupFile.draft(BackupFile.Kind.CHANGES, 100, datedBack, 7), before, cluster.entries(100, 110), 0);
        try (RecoveredState state = backup.at(50)) {
            assertTrue(state.warnings().getFirst().startsWith("the clock of the member went back"));
        }
    }

    /** What may happen to an object. */
    enum Damage { REMOVE, TRUNCATE, EMPTY, FLIP, REPLACE }

    static void damage(Path file, Damage damage, Path other) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= (byte) (damage == Damage.FLIP ? 1 : 0);
        switch (damage) {
            case REMOVE -> Files.delete(file);
            case TRUNCATE -> Files.write(file, Arrays.copyOf(bytes, bytes.length - 1));
            case EMPTY -> Files.write(file, new byte[0]);
            case FLIP -> Files.write(file, bytes);
            case REPLACE -> Files.write(file, Files.readAllBytes(other));
        }
    }

    @ParameterizedTest
    @EnumSource(Damage.class)
    void damagedChangesAreReportedByName(Damage damage) throws IOException {
        backup.base(10);
        BackupFile first = backup.changes(10, 100);
        BackupFile second = backup.changes(100, 200);
        backup.changes(200, 300);
        damage(backup.file(second.name()), damage, backup.file(first.name()));
        assertTrue(failureAt(250).contains(second.name()), failureAt(250));
        backup.assertRecovers(50);
        Verification verification = backup.verification();
        verification.checkHoles();
        verification.checkObjects();
        assertEquals(1, verification.faults().size(), verification.faults().toString());
        assertTrue(verification.faults().getFirst().contains(second.name()));
    }

    @Test
    void missingEndIsNoticedByALaterHash() throws IOException {
        backup.base(10);
        BackupFile first = backup.changes(10, 100);
        Files.delete(backup.file(backup.changes(100, 200).name()));
        backup.hash(200);
        assertTrue(failureAt(250).contains(first.name() + " are missing"));
    }

    @ParameterizedTest
    @EnumSource(Damage.class)
    void damagedPartOfABaseIsNamedAndAnOlderBaseUsed(Damage damage) throws IOException {
        ModelCluster large = new ModelCluster(2, 60, 150_000);
        try (ModelBackup parts = new ModelBackup(large, folder.resolve("large"), Optional.empty())) {
            parts.marker(BackupFile.Kind.START, 1);
            parts.base(1);
            assertTrue(parts.changes(1, 60).size().parts() > 0);
            BackupFile base = parts.base(55);
            damage(parts.file(base.partName(0)), damage, parts.file(base.name()));
            try (RecoveredState state = parts.at(60)) {
                assertEquals(large.hash(60), state.hash());
                assertTrue(state.warnings().getFirst().contains(base.partName(0)));
            }
        }
    }

    @Test
    void verificationFindsAStateThatDiffersFromTheHash() throws IOException {
        backup.base(10);
        BackupFile end = backup.changes(10, 100);
        assertTrue(backup.verification().compare(backup.hash(100)));
        assertFalse(backup.verification().compare(end.end(), cluster.hash(90)));
        StateHash right = cluster.hash(100);
        assertFalse(backup.verification().compare(end.end(), new StateHash(right.keys(), right.keysDigest(), right.tablesDigest() + 1)));
    }

    @Test
    void retentionKeepsEveryPointFromItsTimeOn() throws IOException {
        for (int index = 10; index < 290; index += 20) {
            backup.changes(index, index + 20);
            backup.base(index + 5);
        }
        for (long from : List.of(15L, 100L, 115L, 200L, 300L)) {
            List<BackupFile> old = Catalog.of(backup.timeline()).bases().stream().filter(base -> base.index() <= from).toList();
            new Retention(backup.timeline()).removeBefore(old.getLast(), old.subList(0, old.size() - 1));
            for (long index = Math.clamp(from, 15, 290); index <= 290; index += 17) {
                backup.assertRecovers(index);
            }
        }
        Catalog left = Catalog.of(backup.timeline());
        assertEquals(List.of(275L), left.bases().stream().map(BackupFile::index).toList());
        assertEquals(List.of(), left.gaps());
        assertEquals(290, backup.timeline().head().orElseThrow().index());
    }

    @Test
    void onlyOldPartsWithoutAFileAreOrphans() throws IOException {
        try (ModelBackup parts = new ModelBackup(new ModelCluster(2, 60, 150_000), folder.resolve("large"), Optional.empty())) {
            List<BackupFile> files = List.of(parts.changes(0, 60), parts.base(58), parts.base(57), parts.base(60));
            Files.delete(parts.file(files.get(2).name()));
            Files.delete(parts.file(files.get(3).name()));
            assertEquals(1, new Retention(parts.timeline()).removeOrphans(orphan -> orphan.file().index() < 60).size());
            assertEquals(List.of(true, true, false, true), files.stream().map(file -> Files.exists(parts.file(file.partName(0)))).toList());
        }
    }

    @Test
    void versionsOfAKeyAreFoundAcrossBasesAndGaps() throws IOException {
        backup.base(10);
        backup.changes(10, 100);
        backup.base(60);
        backup.marker(BackupFile.Kind.GAP, 150);
        backup.changes(150, 300);
        backup.base(150);
        ByteString key = ByteString.copyFromUtf8("/3/2");
        List<Long> expected = new ArrayList<>();
        for (long index = 1; index <= 300; index++) {
            if (!Optional.ofNullable(cluster.keys(index).get(key)).equals(Optional.ofNullable(cluster.keys(index - 1).get(key)))) {
                expected.addFirst(cluster.revision(index));
            }
        }
        assertTrue(expected.size() > 5);
        assertEquals(expected, backup.recovery().versions(key, 1_000).stream().map(KeyVersion::revision).toList());
        assertEquals(expected.subList(0, 2), backup.recovery().versions(key, 2).stream().map(KeyVersion::revision).toList());
    }

    @Test
    void deletedKeysHaveTheValuesBeforeTheirDeletion() throws IOException {
        backup.base(10);
        backup.changes(10, 300);
        int checked = 0;
        for (long index = 11; index <= 300; index++) {
            Map<ByteString, KeyValue> deleted = cluster.keys(index - 1);
            deleted.keySet().removeAll(cluster.keys(index).keySet());
            if (!deleted.isEmpty()) {
                long revision = cluster.revision(index);
                try (RecoveredState state = backup.recovery().deleted(new HistoryArchive.Deletion(revision, revision, revision, (_, _) -> true))) {
                    assertEquals(deleted, ModelBackup.keys(state));
                }
                checked++;
            }
        }
        assertTrue(checked > 10);
    }

    @Test
    void deletionAfterTheNextBaseIsFound() throws IOException {
        long index = 11;
        while (deletedIn(index).isEmpty()) {
            index++;
        }
        backup.base(10);
        backup.changes(10, index);
        backup.base(index);
        backup.changes(index, 300);
        Set<ByteString> again = new HashSet<>();
        for (long later = index + 1; later <= 300; later++) {
            again.addAll(deletedIn(later));
        }
        again.retainAll(deletedIn(index));
        assertFalse(again.isEmpty());
        var deletion = new HistoryArchive.Deletion(cluster.revision(index), cluster.revision(index), cluster.revision(300), (_, _) -> true);
        try (RecoveredState state = backup.recovery().deleted(deletion); RecoveredState.Keys keys = state.keys()) {
            for (Optional<RecoveredState.Key> key = keys.next(); key.isPresent(); key = keys.next()) {
                assertEquals(again.contains(KeyValue.parseFrom(key.get().kv()).getKey()), key.get().deletedAgain());
            }
            assertEquals(cluster.revision(300), state.point().revision());
        }
    }

    private Set<ByteString> deletedIn(long index) throws IOException {
        Set<ByteString> keys = new HashSet<>(cluster.keys(index - 1).keySet());
        keys.removeAll(cluster.keys(index).keySet());
        return keys;
    }
}
