package io.tenon.backup.rules;

import io.tenon.api.status.Problem;
import io.tenon.backup.archive.FileUpload;
import java.net.URI;
import java.time.Duration;

/**
 * The flags of the continuous backup.
 *
 * @param allowsPlain the member may upload without a key although the target has an encrypted timeline, or a peer may have a key
 * @param delay       how long the uploader collects changes
 * @param baseEvery   zero if a base is saved only at the beginning and after a gap
 * @param verifyEvery zero if there is no schedule
 */
public record BackupSettings(URI url, boolean allowsPlain, Duration delay, Keep keep, Duration baseEvery, Duration verifyEvery, Tuning tuning) {

    /**
     * How long things stay in the target.
     *
     * @param changes      every point of this time stays recoverable; zero if nothing is removed
     * @param daily        for the first base of each day; zero, like the next two, if it is not kept longer than the changes
     * @param oldTimelines zero if they stay for ever
     */
    public record Keep(Duration changes, Duration daily, Duration weekly, Duration monthly, Duration oldTimelines) {

        /** Keeps no base for longer than the changes, and all old timelines. */
        public static Keep of(Duration changes) {
            return new Keep(changes, Duration.ZERO, Duration.ZERO, Duration.ZERO, Duration.ZERO);
        }

        /** Keeps all that either of them keeps. */
        public Keep longest(Keep other) {
            return new Keep(longerOrForever(changes, other.changes), longer(daily, other.daily), longer(weekly, other.weekly), longer(monthly, other.monthly),
                    longerOrForever(oldTimelines, other.oldTimelines));
        }

        private static Duration longer(Duration one, Duration other) {
            return one.compareTo(other) > 0 ? one : other;
        }

        private static Duration longerOrForever(Duration one, Duration other) {
            return one.isZero() || other.isZero() ? Duration.ZERO : longer(one, other);
        }
    }

    /**
     * Constants that a simulation makes smaller.
     *
     * @param listEvery how often each member lists the bases and the changes after the newest one
     * @param orphanAge after which the parts of an unfinished upload are removed
     * @param partBytes the size of the records in one object
     */
    public record Tuning(Duration listEvery, Duration orphanAge, int partBytes) {
        public static final Tuning DEFAULT = new Tuning(Duration.ofHours(1), Duration.ofDays(1), FileUpload.PART_BYTES);
    }

    /** The changes in one file. It leaves space for one more entry, so that most files are one object. */
    public long fileBytes() {
        return tuning.partBytes * 7L / 8;
    }

    /** The subject has the target, so another broken target is another problem. A URL never has credentials. */
    public Problem uploadProblem(String reason) {
        return new Problem(Problem.Kind.BACKUP, "uploads to " + url, "cannot upload changes to the backup: " + reason);
    }

    BackupSettings withKeep(Keep other) {
        return new BackupSettings(url, allowsPlain, delay, other, baseEvery, verifyEvery, tuning);
    }

    /** The times of a directory's files may come from the clock of a member. */
    boolean hasTargetOwnClock() {
        return !url.getScheme().equals("file");
    }
}
