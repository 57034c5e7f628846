package io.tenon.api.history;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Instant;

/**
 * Which keys to restore, and how.
 *
 * @param leaseless what happens to keys whose lease has ended
 */
public record RestoreRequest(Source source, Mode mode, Leaseless leaseless) {

    /** Where the values come from. */
    public sealed interface Source {
    }

    /** A {@link DeletedGroup}. Keys that were written since are not changed, even if they were deleted again. */
    public record Deleted(long number) implements Source {
    }

    /** All keys with a prefix as they were at a time. Values that were written since are replaced; keys that were made since stay. */
    public record PastTime(ByteString prefix, Instant time) implements Source {
    }

    /** As {@link PastTime}, by a revision. */
    public record PastRevision(ByteString prefix, long revision) implements Source {
    }

    /**
     * A snapshot of etcd or Tenon. Keys that exist are not changed.
     *
     * @param file   absolute, and readable for the node
     * @param prefix of the keys in the snapshot
     * @param into   takes the place of the prefix
     */
    public record Backup(Path file, ByteString prefix, ByteString into) implements Source {
    }

    /** Whether anything is written. */
    public enum Mode { DRY_RUN, WRITE }

    /** A key that had a lease is meant to go with it: a lock would never be released without. */
    public enum Leaseless { LEAVE_OUT, RESTORE_WITHOUT_LEASE }
}
