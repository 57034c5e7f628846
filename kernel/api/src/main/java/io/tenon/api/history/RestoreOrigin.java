package io.tenon.api.history;

import java.util.OptionalLong;

/**
 * Where a restore has found its values.
 *
 * @param inexactRevision present if no source has the state that was asked for: the revision of the older snapshot that is read in its place. Keys are
 *                        written only if {@link RestoreOptions#inexactRevision()} has the same number
 */
public record RestoreOrigin(Kind kind, OptionalLong inexactRevision) {

    /** The sources, in the order in which a restore tries them. */
    public enum Kind {
        /** The keyspace's history. */
        HISTORY,
        /** The recycle bin, for all or some of the keys. */
        BIN,
        /** The continuous backup. */
        BACKUP,
        /** A scheduled snapshot, or the file of a {@link RestoreRequest.Backup}. */
        SNAPSHOT
    }

    /** A source that has the state that was asked for. */
    public static RestoreOrigin exact(Kind kind) {
        return new RestoreOrigin(kind, OptionalLong.empty());
    }
}
