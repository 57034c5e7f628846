package io.tenon.api.history;

import java.util.List;
import java.util.stream.Stream;

/**
 * What a purge has removed, or would remove, and where the values remain.
 *
 * @param values          removed from the recycle bins
 * @param bytes           of these values and their keys, as they were stored
 * @param records         of deletions, which were removed or have lost these keys
 * @param notCompacted    deleted values and overwritten keys that were not purged, because the keyspace's history still has them
 * @param compactRevision a compaction up to this revision removes those values from the history; 0 if there are none
 * @param remaining       empty if no source of a restore has the values afterwards
 */
public record PurgeResult(long values, long bytes, long records, long notCompacted, long compactRevision, List<Remainder> remaining) {

    /** The places in which values may remain. */
    public enum Source {
        /** A member that has not confirmed its part, so that all its sources are unknown. */
        MEMBER,
        /** The keyspace's history. */
        HISTORY,
        /** The continuous backup. */
        BACKUP,
        /** Scheduled snapshots. */
        SNAPSHOT,
        /** A store that the member has set aside, with its recycle bin, or the database that it has imported. */
        DISPLACED,
        /** The store that is kept during the trial of an engine. */
        TRIAL
    }

    /**
     * A place that has the values, or could not be searched.
     *
     * @param member its name; its id if it has never started
     * @param reason a part of a sentence, which names the place
     * @param remedy what the operator does before the purge is repeated
     */
    public record Remainder(String member, Source source, String reason, String remedy) {
    }

    /** The result of a member that has removed nothing. */
    public static PurgeResult of(List<Remainder> remaining) {
        return new PurgeResult(0, 0, 0, 0, 0, remaining);
    }

    /** Joins the results of two members. Their histories have the same values, so these count once. */
    public PurgeResult plus(PurgeResult other) {
        return new PurgeResult(values + other.values, bytes + other.bytes, records + other.records, Math.max(notCompacted, other.notCompacted),
                Math.max(compactRevision, other.compactRevision), Stream.concat(remaining.stream(), other.remaining.stream()).toList());
    }
}
