package io.tenon.wal;

import io.tenon.api.encryption.MissingKeyException;
import io.tenon.spi.log.LogException;
import io.tenon.wal.format.BrokenRecordException;
import java.io.IOException;
import java.nio.file.Path;

/** Errors for files that cannot be used. Each message names the file and what the operator can do. */
final class LogErrors {
    private static final String REPLACE = "Nothing was changed. If other members serve, remove this member from the cluster and add it again with an "
            + "empty data directory (a learner with --learner). Otherwise run \"tenon util recover\" with the data directory and your backups. If the "
            + "member has a --wal-dir, empty that too when you add it again, and give it to recover. See docs/recovery.md.";

    private LogErrors() {
    }

    static LogException corrupt(Path file, BrokenRecordException broken) {
        return at(file, broken.offset(), broken.getMessage());
    }

    static LogException at(Path file, long offset, String reason) {
        return new LogException("%s is damaged at byte offset %d: %s. %s".formatted(file, offset, reason, REPLACE));
    }

    /** The log ends before the position of its last sync. */
    static LogException lostSyncedRecords(Segment last, long endOffset, SyncMark mark) {
        String reason = mark.sequence() == last.sequence() ? "its records end there, but it was synced up to offset " + mark.offset()
                : "it is the last segment, but the log was synced up to segment " + mark.sequence();
        return new LogException(at(last.path(), endOffset, reason + " (entry " + mark.lastIndex() + "), so acknowledged writes may be lost").getMessage()
                + " If the segments were replaced on purpose, remove " + last.directory().resolve(SyncMark.FILE) + ".");
    }

    static LogException unusable(Path directory, String reason) {
        return new LogException("the log in %s cannot be used: %s. %s".formatted(directory, reason, REPLACE));
    }

    static LogException io(String doing, Path path, IOException cause) {
        if (cause instanceof LogException already) {
            return already;
        }
        if (cause instanceof MissingKeyException) {
            return new LogException("cannot %s %s: %s. Give that key; see docs/backup.md.".formatted(doing, path, cause.getMessage()), cause);
        }
        return new LogException("cannot %s %s: %s. Check the disk, its free space and the permissions, then start again.".formatted(
                doing, path, cause.getMessage()), cause);
    }
}
