package io.tenon.runtime.member.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.testkit.disk.DiskState;
import io.tenon.testkit.disk.PowerLossDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdDatabaseFilesTest {
    private static final long SNAPSHOT_INDEX = 7;

    @TempDir
    private Path folder;
    private PowerLossDisk disk;

    /** etcd has crashed before it installed the database of a snapshot. */
    @BeforeEach
    void prepareDisk() throws IOException {
        disk = new PowerLossDisk(folder);
        Files.writeString(disk.root().resolve("db"), "outdated");
        Files.writeString(disk.root().resolve("0000000000000007.snap.db"), "received");
        disk.syncAll();
    }

    @Test
    void powerFailureNeverLeavesOnlyTheOutdatedDatabase() throws IOException {
        EtcdDatabaseFiles.in(disk.root()).setInheritedAside(SNAPSHOT_INDEX);
        for (DiskState state : disk.statesSoFar()) {
            Optional<Path> found = EtcdDatabaseFiles.in(state.writeBelow(folder)).inherited(SNAPSHOT_INDEX);
            if (found.isPresent()) {
                assertEquals("received", Files.readString(found.get()), state.toString());
            }
        }
    }

    @Test
    void installedDatabaseSurvivesAPowerFailure() throws IOException {
        EtcdDatabaseFiles.in(disk.root()).putReceivedInPlace(SNAPSHOT_INDEX);
        assertEquals(List.of(Map.of("db", "received")), disk.statesNow().stream().map(DiskState::files).toList());
    }
}
