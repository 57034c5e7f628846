package io.tenon.history;

import io.tenon.api.backup.BackupStatus;
import io.tenon.api.encryption.EncryptableFile;
import io.tenon.bolt.BoltFile;
import io.tenon.history.DeletedGroups.Group;
import io.tenon.spi.history.HistoryArchive;
import io.tenon.spi.storage.RowKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Finds out which revisions the member's scheduled snapshots have. It reads a few pages of each file, once. Thread-safe; blocks on the disk. */
final class ScheduledSnapshots {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss");
    private static final byte[] META = "meta".getBytes(StandardCharsets.US_ASCII);
    private static final List<String> COMPACTION_MARKS = List.of("scheduledCompactRev", "finishedCompactRev");

    /** Has only the files of the last listing. */
    private final Map<BackupStatus.Snapshot, Revisions> known = new ConcurrentHashMap<>();

    /** A snapshot has the state of each revision from the first to the last. */
    private record Revisions(long first, long last) {
    }

    /**
     * A snapshot with the states from the first to the last revision.
     *
     * @param isOwn its revisions are those of this member's history. A file from before a restore of the cluster has other states under the same numbers
     */
    record Saved(Path file, Instant time, long firstRevision, long lastRevision, boolean isOwn) {

        boolean has(long revision) {
            return isOwn && firstRevision <= revision && revision <= lastRevision;
        }

        /** Whether it has a deletion, and the values before it. */
        boolean has(Group group) {
            return has(group.firstRevision() - 1) && has(group.lastRevision());
        }

        boolean isBefore(long revision) {
            return isOwn && lastRevision < revision;
        }

        /** Its last state, for messages. */
        String state() {
            return TIME.format(time.atZone(ZoneId.systemDefault())) + " (revision " + lastRevision + ")";
        }
    }

    /** @param failures a sentence for each file that cannot be read */
    record Listing(List<Saved> newestFirst, List<String> failures) {
    }

    /** Lists the folders of these archives. */
    Listing list(List<HistoryArchive> archives, RevisionTimes times, long currentRevision) {
        List<BackupStatus.Snapshot> newestFirst = new ArrayList<>();
        try {
            for (HistoryArchive archive : archives) {
                newestFirst.addAll(archive.listSnapshots());
            }
        } catch (IOException unreadable) {
            return new Listing(List.of(), List.of("the folder of scheduled snapshots cannot be read: " + unreadable));
        }
        return describe(newestFirst, BackupKeys.Access.of(archives), times, currentRevision);
    }

    /**
     * A file does not say which history it is of. The records of times begin anew with a restored data directory, so a file counts as the member's own if it
     * is not older than they are, and has a revision that fits its time.
     */
    private Listing describe(List<BackupStatus.Snapshot> newestFirst, BackupKeys.Access access, RevisionTimes times, long currentRevision) {
        known.keySet().retainAll(Set.copyOf(newestFirst));
        if (newestFirst.isEmpty()) {
            return new Listing(List.of(), List.of());
        }
        RevisionTimes.Lookup recorded = times.lookup();
        List<Saved> found = new ArrayList<>();
        List<String> failures = new ArrayList<>();
        for (BackupStatus.Snapshot snapshot : newestFirst) {
            try {
                Revisions revisions = known.get(snapshot);
                if (revisions == null) {
                    revisions = read(access.snapshotAt(snapshot.file()));
                    known.put(snapshot, revisions);
                }
                boolean isOwn = recorded.lastRecorded(snapshot.time()).isPresent() && revisions.last <= currentRevision
                        && revisions.last >= recorded.lastRecorded(snapshot.time().minusSeconds(1)).orElse(0);
                found.add(new Saved(snapshot.file().toAbsolutePath(), snapshot.time(), revisions.first, revisions.last, isOwn));
            } catch (IOException unreadable) {
                failures.add("the snapshot " + snapshot.file() + " cannot be read: " + unreadable.getMessage());
            }
        }
        return new Listing(found, failures);
    }

    private static Revisions read(EncryptableFile snapshot) throws IOException {
        try (BoltFile file = BoltFile.open(snapshot.open())) {
            long first = 1;
            for (String mark : COMPACTION_MARKS) {
                first = Math.max(first, file.value(META, mark.getBytes(StandardCharsets.US_ASCII)).filter(RowKeys::isWellFormed).map(RowKeys::uncheckedMain)
                        .orElse(0L));
            }
            // Found by bisection: a file is only read forwards.
            long low = first;
            long high = Long.MAX_VALUE;
            while (low < high) {
                long middle = high - (high - low) / 2;
                boolean[] hasRow = {false};
                file.scan(BackupKeys.BUCKET, RowKeys.first(middle), new byte[0], (_, _) -> {
                    hasRow[0] = true;
                    return false;
                });
                low = hasRow[0] ? middle : low;
                high = hasRow[0] ? high : middle - 1;
            }
            return new Revisions(first, low);
        }
    }
}
