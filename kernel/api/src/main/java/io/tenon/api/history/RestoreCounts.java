package io.tenon.api.history;

import java.util.List;

/**
 * What a restore did so far, or would do.
 *
 * @param total        keys that are to be restored; 0 while this is not known
 * @param restored     keys that were written
 * @param bytes        of their keys and values
 * @param withLease    of these, keys that are attached to their lease again
 * @param same         keys that have this value already
 * @param changed      keys that exist with another value, which was not replaced
 * @param leaseEnded   keys that were left out, or restored without their lease, because it has ended
 * @param gone         deleted keys whose values are no longer on this member
 * @param tooLarge     keys that do not fit into a transaction with {@code --max-request-bytes}
 * @param deletedAgain keys that were left out, because they were written and deleted again after the deletion that is undone
 * @param warnings     about the source of the values, a sentence each
 */
public record RestoreCounts(long total, long restored, long bytes, long withLease, long same, long changed, long leaseEnded, long gone,
                            long tooLarge, long deletedAgain, List<String> warnings) {
}
