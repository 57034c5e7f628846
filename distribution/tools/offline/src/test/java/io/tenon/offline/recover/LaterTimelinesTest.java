package io.tenon.offline.recover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.backup.BackupStatus.Point;
import io.tenon.api.backup.BackupStatus.Range;
import io.tenon.spi.command.BackupReader;
import io.tenon.spi.command.BackupReader.Listing;
import io.tenon.spi.command.CommandCall;
import io.tenon.spi.command.CommandException;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class LaterTimelinesTest {
    /** The first cluster has changed its key once. The second one was recovered from it. */
    private static final List<Listing> TIMELINES = List.of(timeline("1-1", 1, 1, 50), timeline("1-2", 1, 50, 90), timeline("2-1", 2, 1_000, 1_020),
            new Listing("3-1", 3, List.of(), Optional.empty()));

    private static Listing timeline(String name, long clusterId, long first, long last) {
        return new Listing(name, clusterId, List.of(new Range(new Point(first, Instant.EPOCH), new Point(last, Instant.EPOCH))), Optional.empty());
    }

    @Test
    void pointOfTheFirstClusterMeetsOnlyItsSuccessor() {
        assertEquals(List.of("2-1"), LaterTimelines.after(20, OptionalLong.of(1), TIMELINES));
    }

    @Test
    void snapshotMeetsNoTimelineThatBeganBeforeIt() {
        assertEquals(List.of("2-1"), LaterTimelines.after(60, OptionalLong.empty(), TIMELINES));
    }

    @Test
    void backupThatCannotBeListedIsRefusedWithAWayOn() {
        BackupReader lost = new BackupReader() {
            @Override
            public boolean isBackup(Path directory) {
                return false;
            }

            @Override
            public Backup open(String location, Optional<Path> keyFile, CommandCall call) throws IOException {
                throw new IOException("NoSuchBucket");
            }
        };
        var call = (CommandCall) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {CommandCall.class}, (_, _, _) -> List.of(lost));
        String refusal = assertThrows(CommandException.class, () -> LaterTimelines.list("s3://lost/prod", Optional.of(call))).getMessage();
        assertTrue(refusal.contains("s3://lost/prod") && refusal.contains("NoSuchBucket") && refusal.contains("another --tenon-backup-url"), refusal);
    }

    @Test
    void pointOfTheNewestClusterMeetsNone() {
        assertEquals(List.of(), LaterTimelines.after(1_010, OptionalLong.of(2), TIMELINES));
    }
}
