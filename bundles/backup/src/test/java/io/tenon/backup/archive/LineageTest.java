package io.tenon.backup.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.tenon.api.history.KeyVersion;
import io.tenon.spi.history.HistoryArchive;
import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first timeline has the entries from 10 to 200. The second one began with the state after entry 150, and a third one with that after entry 250. */
class LineageTest {
    private final ModelCluster cluster = new ModelCluster(1, 300, 50);
    @TempDir
    private Path folder;

    private ModelBackup timeline(ModelCluster source, long from, long to) throws IOException {
        ModelBackup backup = new ModelBackup(source, folder, Optional.empty(), from);
        backup.marker(BackupFile.Kind.START, from);
        backup.base(from);
        backup.changes(from, to);
        return backup;
    }

    @Test
    void statesBeforeTwoRecoveriesAreRead() throws IOException {
        timeline(cluster, 10, 200).close();
        timeline(new ModelCluster(2, 300, 50), 100, 300).close();
        timeline(cluster, 150, 260).close();
        try (ModelBackup last = timeline(cluster, 250, 300)) {
            for (long index : List.of(20, 149, 150, 220, 280)) {
                try (RecoveredState state = last.lineage().stateAt(new RecoveryPoint.Revision(cluster.revision(index)), ByteString.EMPTY)) {
                    assertEquals(cluster.keys(index), ModelBackup.keys(state));
                    assertEquals(List.of(), state.warnings());
                }
            }
        }
    }

    @Test
    void replayAcrossARecoveryHasEachWriteOnce() throws IOException {
        try (ModelBackup first = timeline(cluster, 10, 200); ModelBackup second = timeline(cluster, 150, 260)) {
            assertEquals(writes(first), writes(second));
        }
    }

    private List<String> writes(ModelBackup backup) throws IOException {
        List<String> writes = new ArrayList<>();
        backup.lineage().replay(cluster.revision(100), cluster.revision(190), new HistoryArchive.Rows() {
            @Override
            public void onPut(long revision, ByteString key, Supplier<KeyValue> version) {
                writes.add(version.get().toString());
            }

            @Override
            public void onDeletion(long revision, ByteString key) {
                writes.add(revision + " " + key.toStringUtf8());
            }
        });
        return writes;
    }

    @Test
    void versionsBeforeARecoveryHaveTheirTimes() throws IOException {
        ByteString key = ByteString.copyFromUtf8("/3/3");
        try (ModelBackup first = timeline(cluster, 10, 200); ModelBackup second = timeline(cluster, 150, 200)) {
            assertNotEquals(first.recovery().versions(key, 100), second.recovery().versions(key, 100));
            assertEquals(first.recovery().versions(key, 100), second.lineage().versions(key, 100));
        }
    }

    @Test
    void timelineOfAnotherClusterIsNotRead() throws IOException {
        timeline(new ModelCluster(2, 300, 50), 10, 200).close();
        try (ModelBackup second = timeline(cluster, 150, 260)) {
            String message = assertThrows(IOException.class, () -> writes(second)).getMessage();
            assertTrue(message.contains("No other timeline is known to lead to this cluster's state"), message);
        }
    }

    @Test
    void damagedEarlierTimelineDoesNotHideTheOwnVersions() throws IOException {
        ByteString key = ByteString.copyFromUtf8("/3/3");
        try (ModelBackup first = timeline(cluster, 10, 200); ModelBackup second = timeline(cluster, 150, 200)) {
            Files.writeString(first.file(Catalog.of(first.timeline()).bases().getFirst().name()), "damaged");
            assertEquals(second.recovery().versions(key, 100), second.lineage().versions(key, 100));
            String message = assertThrows(IOException.class, () -> writes(second)).getMessage();
            assertTrue(message.contains("cannot be read"), message);
        }
    }

    @Test
    void searchFindsEachVersionThatTheHistoryOfAKeyHas() throws IOException {
        ByteString key = ByteString.copyFromUtf8("/3/3");
        timeline(cluster, 10, 200).close();
        try (ModelBackup second = timeline(cluster, 150, 200)) {
            Lineage lineage = second.lineage();
            List<KeyVersion> versions = lineage.versions(key, 100);
            for (KeyVersion version : versions) {
                assertEquals(version.value().isPresent(), lineage.searchVersions(key::equals, kv -> kv.getModRevision() == version.revision()).isFound());
            }
            HistoryArchive.Search nothing = lineage.searchVersions(_ -> false, _ -> true);
            assertTrue(!nothing.isFound() && nothing.lastRevision() >= versions.getFirst().revision(), nothing::toString);
        }
    }
}
