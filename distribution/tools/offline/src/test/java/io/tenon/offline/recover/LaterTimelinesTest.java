package io.tenon.offline.recover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.backup.BackupStatus.Point;
import io.tenon.api.backup.BackupStatus.Range;
import io.tenon.spi.command.BackupReader.Listing;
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
    void pointOfTheNewestClusterMeetsNone() {
        assertEquals(List.of(), LaterTimelines.after(1_010, OptionalLong.of(2), TIMELINES));
    }
}
