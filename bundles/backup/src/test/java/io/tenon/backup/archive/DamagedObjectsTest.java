package io.tenon.backup.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.backup.BackupStatus;
import io.tenon.backup.archive.RecoveryTest.Damage;
import io.tenon.spi.backup.BackupTarget.StoredObject;
import io.tenon.spi.history.HistoryArchive;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damage costs only the revisions that depend on the damaged object, and a refusal names the nearest others. */
class DamagedObjectsTest {
    private static final int ENTRIES = 30;

    @TempDir
    private Path folder;

    /** The revisions that some files give, by an obvious search. */
    private static NavigableSet<Long> usable(ModelCluster cluster, List<BackupFile> files) {
        NavigableSet<Long> indexes = new TreeSet<>();
        files.stream().filter(file -> file.kind() == BackupFile.Kind.BASE).forEach(base -> indexes.add(base.index()));
        for (long index = 1; index < ENTRIES; index++) {
            long known = index;
            if (indexes.contains(known) && files.stream().anyMatch(file -> file.fromIndex() <= known && known < file.index())) {
                indexes.add(known + 1);
            }
        }
        return new TreeSet<>(indexes.stream().map(cluster::revision).toList());
    }

    private static List<BackupFile> writeFiles(ModelBackup backup, Random random) throws IOException {
        List<BackupFile> files = new ArrayList<>(List.of(backup.marker(BackupFile.Kind.START, 2), backup.base(2)));
        for (int head = 2; head < ENTRIES;) {
            int end = Math.min(ENTRIES, head + 2 + random.nextInt(7));
            files.add(random.nextInt(4) == 0 ? backup.bridge(head, end) : backup.changes(head, end));
            if (random.nextInt(3) == 0) {
                files.add(backup.changes(Math.max(2, head - 1 - random.nextInt(3)), Math.min(ENTRIES, end - 1 + random.nextInt(3))));
            }
            if (random.nextInt(3) == 0) {
                files.add(backup.base(head + 1 + random.nextInt(end - head)));
            }
            head = end;
        }
        files.add(backup.hash(ENTRIES));
        return files.stream().distinct().toList();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void eachDamageOfEachObjectCostsOnlyItsRevisions(long seed) throws IOException {
        ModelCluster cluster = new ModelCluster(seed, ENTRIES, 20);
        Random random = new Random(seed);
        try (ModelBackup backup = new ModelBackup(cluster, folder, Optional.empty())) {
            List<BackupFile> files = writeFiles(backup, random);
            for (BackupFile file : files) {
                NavigableSet<Long> usable = usable(cluster, files.stream().filter(other -> !other.equals(file)).toList());
                byte[] original = Files.readAllBytes(backup.file(file.name()));
                for (Damage damage : Damage.values()) {
                    RecoveryTest.damage(backup.file(file.name()), damage, backup.file(files.get((files.indexOf(file) + 1) % files.size()).name()));
                    for (long index : List.of(file.fromIndex(), Math.min(ENTRIES, file.fromIndex() + 1), file.index(), Math.min(ENTRIES, file.index() + 1),
                            2L + random.nextInt(ENTRIES - 1))) {
                        check(backup, cluster, usable, index);
                    }
                    Files.write(backup.file(file.name()), original);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {4, 5, 6, 7, 8, 9})
    void refusalNamesUsableRevisionsDespiteMoreDamage(long seed) throws IOException {
        ModelCluster cluster = new ModelCluster(seed, ENTRIES, 20);
        Random random = new Random(seed);
        try (ModelBackup backup = new ModelBackup(cluster, folder, Optional.empty())) {
            List<BackupFile> files = new ArrayList<>(writeFiles(backup, random));
            for (int count = 0; count < 3; count++) {
                Path file = backup.file(files.remove(random.nextInt(files.size())).name());
                RecoveryTest.damage(file, Damage.FLIP, file);
            }
            for (long index = 2; index <= ENTRIES; index++) {
                check(backup, cluster, usable(cluster, files), index);
            }
        }
    }

    private static void check(ModelBackup backup, ModelCluster cluster, NavigableSet<Long> usable, long index) throws IOException {
        long revision = cluster.revision(index);
        if (usable.contains(revision)) {
            assertKeys(backup, cluster, index);
            return;
        }
        Recovery.UnreachableException refusal = refusal(backup, new RecoveryPoint.Revision(revision));
        assertEquals(Optional.ofNullable(usable.lower(revision)), refusal.before().map(BackupStatus.Point::revision), refusal.getMessage());
        assertEquals(Optional.ofNullable(usable.higher(revision)), refusal.after().map(BackupStatus.Point::revision), refusal.getMessage());
        for (Optional<BackupStatus.Point> side : List.of(refusal.before(), refusal.after())) {
            assertTrue(refusal.getMessage().contains(side.map(Recovery::text).orElse("")), refusal.getMessage());
        }
    }

    private static void assertKeys(ModelBackup backup, ModelCluster cluster, long index) throws IOException {
        try (RecoveredState state = backup.recovery().stateAt(new RecoveryPoint.Revision(cluster.revision(index)), ByteString.EMPTY)) {
            assertEquals(cluster.revision(index), state.point().revision());
            assertEquals(cluster.keys(index), ModelBackup.keys(state));
        }
    }

    private static Recovery.UnreachableException refusal(ModelBackup backup, RecoveryPoint point) {
        return assertThrows(Recovery.UnreachableException.class, () -> backup.recovery().stateAt(point, ByteString.EMPTY).close());
    }

    @Test
    void damagedPartCostsOnlyTheRevisionsFromItsOwnOn() throws IOException {
        ModelCluster cluster = new ModelCluster(2, 90, 150_000);
        try (ModelBackup backup = new ModelBackup(cluster, folder, Optional.empty())) {
            backup.base(1);
            List<StoredObject> objects = backup.changes(1, 90).objects();
            assertTrue(objects.size() > 2);
            long lastRevision = cluster.revision(90);
            for (StoredObject object : objects.reversed()) {
                RecoveryTest.damage(backup.file(object.name()), Damage.FLIP, backup.file(object.name()));
                long revision = refusal(backup, new RecoveryPoint.Newest()).before().orElseThrow().revision();
                assertTrue(revision < lastRevision);
                assertKeys(backup, cluster, LongStream.rangeClosed(1, 90).filter(index -> cluster.revision(index) == revision).findFirst().orElseThrow());
                assertTrue(refusal(backup, new RecoveryPoint.Revision(revision + 1)).getMessage().contains(object.name()));
                lastRevision = revision;
            }
            assertEquals(cluster.revision(1), lastRevision);
        }
    }

    @Test
    void damagedPartBeforeABaseIsNotNeededAfterIt() throws IOException {
        ModelCluster cluster = new ModelCluster(2, 60, 150_000);
        try (ModelBackup backup = new ModelBackup(cluster, folder, Optional.empty())) {
            backup.base(1);
            Files.delete(backup.file(backup.changes(1, 60).partName(0)));
            backup.base(55);
            assertKeys(backup, cluster, 60);
            assertEquals(cluster.revision(55), refusal(backup, new RecoveryPoint.Revision(cluster.revision(50))).after().orElseThrow().revision());
        }
    }

    @Test
    void deletionIsReadDespiteDamageAroundIt() throws IOException {
        ModelCluster cluster = new ModelCluster(1, 300, 20);
        long index = 50;
        while (cluster.keys(index).size() >= cluster.keys(index - 1).size()) {
            index++;
        }
        try (ModelBackup backup = new ModelBackup(cluster, folder, Optional.empty())) {
            backup.base(10);
            backup.changes(10, index);
            Files.write(backup.file(backup.base(20).name()), new byte[3]);
            Files.write(backup.file(backup.changes(index, 300).name()), new byte[3]);
            Map<ByteString, KeyValue> deleted = cluster.keys(index - 1);
            deleted.keySet().removeAll(cluster.keys(index).keySet());
            var deletion = new HistoryArchive.Deletion(cluster.revision(index), cluster.revision(index), cluster.revision(300), (_, _) -> true);
            try (RecoveredState state = backup.recovery().deleted(deletion)) {
                assertEquals(deleted, ModelBackup.keys(state));
                assertEquals(2, state.warnings().size());
            }
        }
    }

    @Test
    void singleBasesAreRecoveredAndAreNoFault() throws IOException {
        ModelCluster cluster = new ModelCluster(1, 300, 20);
        try (ModelBackup backup = new ModelBackup(cluster, folder, Optional.empty())) {
            List<BackupFile> bases = List.of(backup.base(10), backup.base(100), backup.base(200));
            backup.changes(190, 300);
            for (BackupFile base : bases) {
                assertKeys(backup, cluster, base.index());
                try (RecoveredState state = backup.recovery().stateAt(new RecoveryPoint.Time(base.point().time()), ByteString.EMPTY)) {
                    assertEquals(cluster.hash(base.index()), state.hash());
                }
            }
            Recovery.UnreachableException between = refusal(backup, new RecoveryPoint.Time(Instant.ofEpochMilli(ModelCluster.millis(50))));
            assertTrue(between.getMessage().startsWith("the backup has only single bases"), between.getMessage());
            assertEquals(List.of(bases.get(0).point(), bases.get(1).point()), List.of(between.before().orElseThrow(), between.after().orElseThrow()));
            Verification verification = backup.verification();
            verification.checkHoles();
            assertEquals(List.of(), verification.faults());
        }
    }
}
