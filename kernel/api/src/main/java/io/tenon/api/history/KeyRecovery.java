package io.tenon.api.history;

import com.google.protobuf.ByteString;
import io.tenon.api.contract.Contract;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.osgi.annotation.versioning.ProviderType;

/**
 * What was deleted on this member, and its way back. Provided by the bundle {@code history}, which a node may lack: then methods that cannot answer
 * empty refuse, and say how to deploy it. Callers have the rights of the node's owner. Thread-safe; methods may block on the disk, so no loop calls them.
 */
@ProviderType
@Contract(duringUpdate = Contract.DuringUpdate.REFUSE, absent = "the bundle history, which restores keys, does not run: "
        + "'start history' starts it if it is stopped; otherwise copy bundles/5-tools/tenon-history-*.jar of the installation into its folder deploy/")
public interface KeyRecovery {

    /** Recorded deletions, newest first. Deletions of single keys of one minute that belong together are one. */
    List<DeletedGroup> deleted();

    /**
     * Waits some seconds at most until {@link #deleted} has every deletion that the cluster acknowledged before this call. A restore does this by itself.
     *
     * @return a warning if recent deletions may be missing, for example without a quorum
     */
    Optional<String> awaitDeletions() throws InterruptedException;

    /**
     * The revisions of which {@link #deleted} lacks the deletions, because they were compacted before this member saw them. That happens when it catches up
     * through a snapshot. A gap is listed as long as another member's recycle bin or the backup may have its values.
     */
    List<Gap> gaps();

    /** The values that were saved before a compaction; empty without the bundle. */
    @Contract.EmptyIfAbsent
    Optional<BinSize> bin();

    /**
     * Versions of a key that are still there, newest first. The list ends when its values add up to 16 MiB.
     *
     * @param most at most this many
     */
    List<KeyVersion> versions(ByteString key, int most, Set<VersionOption> options);

    /** Whether this member has a continuous backup, which has versions that the member no longer has. */
    @Contract.EmptyIfAbsent
    boolean hasBackup();

    /**
     * As {@link #versions}, together with those in the continuous backup. Reading the backup may take minutes.
     *
     * @param progress gets a line about twice a second, on the calling thread
     * @throws io.tenon.api.RefusedException there is no backup, or it cannot be read; the message says why
     */
    List<KeyVersion> versionsWithBackup(ByteString key, int maxVersions, Set<VersionOption> options, Consumer<String> progress)
            throws InterruptedException;

    /**
     * Removes past values from the recycle bins and records of all members, or only finds out what that would do. It then searches the other sources of each
     * member, which may take minutes with a backup. The removal is durable on return. After a failure, a crash or a result with remainders, the same call
     * removes the rest. The keyspace is not changed.
     *
     * @param progress gets lines on the search, on the calling thread
     * @throws io.tenon.api.RefusedException the deletion is unknown, or this member's files cannot be written; the message says why
     * @throws InterruptedException          the calling thread was interrupted; the purge may still be carried out
     */
    PurgeResult purge(PurgeRequest request, Consumer<String> progress) throws InterruptedException;

    /**
     * Restores keys, or only finds out what that would do. Keys are written by transactions that change nothing if the key was changed meanwhile. If this ends
     * early, the same call continues where it ended. Blocks until the last key is written.
     *
     * @param listener gets the outcome of each key, and the state about twice a second, on the calling thread
     * @throws io.tenon.api.RefusedException it cannot begin or continue; the message says what to do
     * @throws InterruptedException          the calling thread was interrupted; keys that were written stay
     */
    RestoreResult restore(RestoreRequest request, RestoreOptions options, RestoreListener listener) throws InterruptedException;

    /**
     * The clients that have made these revisions. Only the role {@code root} and the node's owner may see them.
     *
     * @param revisions the first {@link ChangeAuthors#MAX_REVISIONS} are searched
     * @return empty if this member keeps no audit log
     */
    Optional<ChangeAuthors.Found> authors(List<Long> revisions) throws InterruptedException;

    /** The clients that have made the deletions with these numbers. The search takes some seconds at most, and begins with the first number. */
    DeletionAuthors deletedBy(List<Long> numbers) throws InterruptedException;

    /** Decodes a stored object. Empty if no running bundle knows the value, also without the bundle {@code history}. */
    @Contract.EmptyIfAbsent
    Optional<DecodedValue> decode(ByteString value);

    /** As {@link #decode}, but quick: a few words that name the object, without its content. */
    @Contract.EmptyIfAbsent
    Optional<String> summarize(ByteString value);

    /**
     * The revisions that were made in a span of time. Times are recorded to the second, so the span is widened to whole seconds. An end at which this member
     * did not record is moved inwards.
     *
     * @return empty if no part of the span was recorded
     */
    Optional<TimedRevisions> revisionsBetween(Instant from, Instant to);

    /** The revisions from {@code first} to {@code last}, both included, were made in {@code [from, to)}. Without any, {@code last} is below {@code first}. */
    record TimedRevisions(Instant from, Instant to, long first, long last) {
    }

    /** The revisions from {@code first} to {@code last}, both included. */
    record Gap(long first, long last) {

        /** Whether these revisions are from before the member's records began: before it joined, or took over its data. */
        public boolean isBeforeRecords() {
            return first <= 1;
        }
    }

    /** What a list of versions includes. */
    enum VersionOption {
        /** Versions from the recycle bin. No client can read these, so they are only for the role {@code root} and the node's owner. */
        RECYCLE_BIN,
        /** {@link KeyVersion#changes}, which is empty otherwise. */
        CHANGES,
        /** {@link KeyVersion#objectChange}, which is empty otherwise. */
        OBJECT_CHANGE
    }

    /**
     * The recycle bin: values that were saved before a compaction removed them.
     *
     * @param sizeBytes  of all files
     * @param limitBytes the oldest values make room when this is reached; 0 when the bin is off
     * @param keys       saved values
     */
    record BinSize(long sizeBytes, long limitBytes, long keys) {
    }
}
