package io.tenon.backup.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.backup.archive.BackupFile;
import io.tenon.backup.archive.BackupStore;
import io.tenon.backup.archive.ModelCluster;
import io.tenon.backup.archive.Progress;
import io.tenon.backup.archive.Timeline;
import io.tenon.backup.archive.TimelineRemoval;
import io.tenon.backup.directory.DirectoryProvider;
import io.tenon.spi.backup.BackupTarget;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RemoveTimelineTest {
    @TempDir
    private Path folder;

    private static int objections(BackupStore store, Timeline.Name name, Duration later) throws IOException {
        TimelineRemoval.Content content = new TimelineRemoval(store, name, new Progress(_ -> { })).content();
        return RemoveTimeline.objections(store, name, content, Instant.now().plus(later)).size();
    }

    @Test
    void onlyAnOldTimelineWithAUsableSuccessorNeedsNoForce() throws IOException {
        String base = new ModelCluster(1, 1, 1).draft(BackupFile.Kind.BASE, 1, 1).name();
        Timeline.Name first = new Timeline.Name(1, 1, "");
        Timeline.Name second = new Timeline.Name(1, 2, "");
        Timeline.Name ofAnotherCluster = new Timeline.Name(2, 3, "");
        try (BackupTarget target = new DirectoryProvider().open(folder.toUri()); BackupStore store = new BackupStore(() -> target, Optional.empty())) {
            store.announce(first);
            store.announce(second);
            store.announce(ofAnotherCluster);
            target.put(first + "/" + base, new byte[1]);
            target.put(ofAnotherCluster + "/" + base, new byte[1]);
            assertEquals(1, objections(store, first, Duration.ofDays(2)));
            target.put(second + "/" + base, new byte[1]);
            assertEquals(0, objections(store, first, Duration.ofDays(2)));
            assertEquals(1, objections(store, second, Duration.ofDays(2)));
            // The name of the base is years old, and the target's clock shows that it was just written.
            assertEquals(1, objections(store, first, Duration.ZERO));
        }
    }
}
