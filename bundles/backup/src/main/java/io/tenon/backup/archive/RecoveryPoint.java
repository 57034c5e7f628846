package io.tenon.backup.archive;

import java.time.Instant;

/** The state that a recovery ends at: the last one that the point includes. */
public sealed interface RecoveryPoint {

    /** @param index 0 for a revision within a bridge */
    default boolean includes(long index, long revision, long epochMillis) {
        return switch (this) {
            case Newest _ -> true;
            case Revision wanted -> revision <= wanted.revision;
            case Time wanted -> !Instant.ofEpochMilli(epochMillis).isAfter(wanted.time);
            case Entry wanted -> index <= wanted.index && revision <= wanted.revision;
        };
    }

    /** Whether it includes the end of a file. */
    default boolean includes(BackupFile file) {
        return includes(file.index(), file.revision(), file.epochMillis());
    }

    /** The end of the timeline. */
    record Newest() implements RecoveryPoint {
    }

    /** Leases, users and roles change without a revision. They are as they were just before the next one. */
    record Revision(long revision) implements RecoveryPoint {
    }

    /** By the clock of the member that has uploaded the changes. */
    record Time(Instant time) implements RecoveryPoint {
    }

    /** The state after an entry of the log. */
    record Entry(long index, long revision) implements RecoveryPoint {
    }
}
