package io.tenon.api.backup;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The backups of a member at one moment.
 *
 * @param continuous empty without {@code --tenon-backup-url}
 * @param schedule   empty without {@code --tenon-snapshot-every}
 */
public record BackupStatus(Optional<Continuous> continuous, Optional<Schedule> schedule) {

    /**
     * The continuous backup.
     *
     * @param timeline     empty until the target has answered
     * @param uploader     the member that has written the newest changes; 0 if that is unknown
     * @param ranges       oldest first; no point between two of them can be recovered
     * @param gaps         oldest first, also one that follows the last range
     * @param lag          age of the oldest change that is not in the target; zero if there is none
     * @param activity     the base or verification that runs, with its progress
     * @param problems     the texts of those in the member's list of problems
     */
    public record Continuous(String url, Optional<String> timeline, long uploader, List<Range> ranges, List<Gap> gaps, Duration lag, long sizeBytes,
                             Optional<Verification> verification, Optional<String> activity, List<String> problems) {

        public Continuous withProblems(List<String> others) {
            return new Continuous(url, timeline, uploader, ranges, gaps, lag, sizeBytes, verification, activity, others);
        }
    }

    /** A revision, and the time at which the backup has seen it. */
    public record Point(long revision, Instant time) {
    }

    /** Every point from the first to the last one can be recovered. Both are equal for a base that is kept longer than its changes; no gap follows it. */
    public record Range(Point first, Point last) {
    }

    /**
     * The revisions after a point cannot be recovered.
     *
     * @param until the next recoverable point; empty while no base follows the gap
     */
    public record Gap(Point after, Optional<Point> until, String reason) {
    }

    /** @param failure empty if the recovered state had the hash of the member's */
    public record Verification(Point point, Optional<String> failure) {
    }

    /**
     * The scheduled snapshots.
     *
     * @param snapshots newest first
     * @param problem   why the last one was not saved
     */
    public record Schedule(Path folder, Duration interval, List<Snapshot> snapshots, Optional<String> problem) {
    }

    /** A file that etcd can restore. */
    public record Snapshot(Path file, Instant time, long sizeBytes) {
    }
}
