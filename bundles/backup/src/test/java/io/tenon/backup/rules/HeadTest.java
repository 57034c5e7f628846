package io.tenon.backup.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.backup.ChangeFeed.Position;
import io.tenon.backup.archive.BackupFile;
import io.tenon.backup.archive.Timeline;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** What the transcripts of the scenarios do not show: where a listing begins. */
class HeadTest {
    private static final Timeline.Name TIMELINE = new Timeline.Name(1, 1, "");
    private static final Moment NOW = new Moment(Instant.EPOCH, 0);
    private static final long PEER = 1;
    private static final long SELF = 2;

    private static BackupFile changes(long from, long to, long member) {
        return BackupFile.draft(BackupFile.Kind.CHANGES, from, new BackupFile.State(new Position(to, 1, to, 0), 0), member);
    }

    /** Another cluster may have written beside the upload, and then the member has to withdraw it. */
    @Test
    void uploadThatAReportHasOvertakenIsStillChecked() {
        BackupFile continued = changes(1, 2, PEER);
        BackupFile reported = changes(2, 8, PEER);
        BackupFile late = changes(2, 5, SELF);
        Head head = new Head(new Outcome.Joined(TIMELINE, continued), SELF, Duration.ofSeconds(2), NOW);
        head.onReport(new PeerReport(PEER, TIMELINE, reported, 1, true, 0, 0, ""));
        head.onUploaded(continued, late, NOW);
        assertEquals(reported, head.file());
        assertTrue(head.isCheckDue(NOW));
        assertEquals(continued, head.look(false).from());
        assertTrue(head.look(false).known().contains(late));
    }
}
