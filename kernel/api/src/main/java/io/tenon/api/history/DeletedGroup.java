package io.tenon.api.history;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.Optional;

/**
 * Deleted keys that come back together.
 *
 * @param number    names this deletion on this member, and is never used for another one
 * @param time      of the first deletion, to the second; with {@link Request#UNKNOWN} the keys were deleted at any time before it
 * @param keys      how many were deleted
 * @param prefix    what their keys have in common
 * @param namespace of Kubernetes, if objects of several kinds were deleted there; otherwise empty
 * @param first     in key order; cut if it is long
 * @param last      in key order; cut if it is long
 * @param user      empty without authentication
 * @param values    whether their values are still there
 * @param title     names the action that has deleted them, such as {@code namespace shop}; empty if none is known
 * @param isRoutine whether all keys are known to be the application's own cleanup, such as the pods of a living controller
 * @param undone    how far restores on this member have brought the keys back
 * @param burst     the deletions that one command seems to have made together with this one
 */
public record DeletedGroup(long number, Instant time, long keys, ByteString prefix, String namespace, ByteString first, ByteString last,
                           Request request, String user, Values values, String title, boolean isRoutine, Undone undone, Optional<Burst> burst) {

    /** Deletions without a pause between them: all with a number from the first to the last one, both included, that are not routine. */
    public record Burst(long firstNumber, long lastNumber) {

        /** As commands take it: {@code 4-157}. */
        public String range() {
            return firstNumber + "-" + lastNumber;
        }
    }

    /** How far a deletion was undone, in ascending order. */
    public enum Undone {
        NO,
        /** Some keys are back. Others were not chosen, had a conflict or no exact value, or were deleted after the restore had begun. */
        PARTLY,
        /** Every key is back, or was left out on purpose. */
        YES
    }

    /** How the keys were deleted. */
    public enum Request {
        /** By requests for one key each. */
        KEYS,
        /** By a request for a range. */
        RANGE,
        /** By a transaction. */
        TRANSACTION,
        /** That was not recorded: the deletion was found or applied later, and the time is when that was. */
        UNKNOWN
    }

    /** Where the values are. */
    public enum Values {
        /** In the keyspace's history. */
        HISTORY,
        /** In the recycle bin, all or some of them. */
        BIN,
        /** Neither on this member, nor in its backup, nor in its scheduled snapshots. */
        GONE,
        /** Only in the continuous backup. */
        BACKUP,
        /** In a scheduled snapshot that still has the revisions of the deletion. */
        SNAPSHOT,
        /** Only a scheduled snapshot from before the deletion is left, which may have older values and other keys. */
        OLDER_SNAPSHOT,
        /** Neither on this member nor in its backup, and the folder of its scheduled snapshots has not answered in time. */
        UNKNOWN
    }
}
