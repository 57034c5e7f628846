package io.tenon.api.kv;

import com.google.protobuf.ByteString;
import io.tenon.spi.state.Change;
import java.util.List;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/** Past revisions of the keyspace, for watchers that catch up. Provided by mvcc. May block on the disk: never call it from a loop. */
@ProviderType
public interface KeyHistory {

    /** The newest revision that readers see. */
    long revision();

    /** Revisions below this one are gone; -1 when nothing was ever compacted. */
    long compactRevision();

    /**
     * Changes from a place on: at least one if there is one, and those of at most this many revisions. The page ends once it takes this many bytes of memory,
     * which may be within a revision.
     *
     * @throws io.tenon.api.RefusedException {@link io.tenon.api.Refusals#COMPACTED} when {@code from} is below the compact revision
     */
    Page read(Place from, int mostRevisions, long mostBytes);

    /**
     * As {@link #read}, but it does not wait for a keyspace that is being replaced. A loop may call it for a small page while
     * {@link io.tenon.api.loop.ShortReads} are fast.
     *
     * @throws io.tenon.api.RefusedException also if there is no keyspace at the moment
     */
    default Page readNow(Place from, int maxRevisions, long maxBytes) {
        return read(from, maxRevisions, maxBytes);
    }

    /** The rows of this revision and of later ones are still there. It is below {@link #compactRevision} while a compaction waits for their consumers. */
    default long retainedRevision() {
        return compactRevision();
    }

    /** As {@link #read}, with {@link #retainedRevision} in the place of the compact revision. A call shows a waiting compaction that its consumers progress. */
    default Page readRetained(Place from, int maxRevisions, long maxBytes) {
        return read(from, maxRevisions, maxBytes);
    }

    /** The encoded KeyValue of a key as it was before a revision, if there was one and it is not compacted. */
    Optional<ByteString> valueBefore(ByteString key, long revision);

    /**
     * As {@link #retainedBefore}, but it does not wait for a keyspace that is being replaced. A loop may call it while
     * {@link io.tenon.api.loop.ShortReads} are fast.
     *
     * @throws io.tenon.api.RefusedException there is no keyspace at the moment
     */
    default Optional<ByteString> retainedBeforeNow(ByteString key, long revision) {
        return retainedBefore(key, revision);
    }

    /** As {@link #valueBefore}, but also reads what a compaction is about to remove, and what it has kept. The revision may be in the future. */
    default Optional<ByteString> retainedBefore(ByteString key, long revision) {
        return valueBefore(key, Math.min(revision, revision() + 1));
    }

    /**
     * Deleted keys with the values that they had before, by revision. Also reads what a compaction is about to remove, as long as it has not begun to.
     *
     * @param from       where to begin
     * @param toRevision the last revision to read
     * @throws io.tenon.api.RefusedException {@link io.tenon.api.Refusals#COMPACTED} if it begins before {@link #deletedFrom}
     */
    DeletedPage deleted(Place from, long toRevision);

    /** The first revision whose deletions can be read. */
    long deletedFrom();

    /** The revisions of a key that can still be read, newest first. Empty for a key that never had a value. */
    List<KeyRevision> revisions(ByteString key);

    /**
     * A place among all changes.
     *
     * @param sub number of the change within its revision
     */
    record Place(long revision, long sub) {

        /** The first change of a revision. */
        public static Place of(long revision) {
            return new Place(revision, 0);
        }
    }

    /**
     * Some of the deleted keys, about a MiB.
     *
     * @param next where to continue; empty at the end
     */
    record DeletedPage(List<DeletedKey> keys, Optional<Place> next) {
    }

    /** @param kv the encoded KeyValue before the deletion */
    record DeletedKey(Place place, ByteString kv) {
    }

    /** @param deleted the key was deleted in this revision; otherwise it was put */
    record KeyRevision(long revision, boolean deleted) {
    }

    /**
     * @param revisions ascending
     * @param next      where to continue: everything before it was read. Its sub-revision is 0 unless the last revision has more changes
     * @param current   the newest revision when this was read
     */
    record Page(List<Revision> revisions, Place next, long current) {
    }

    /** Changes of one revision with consecutive sub-revisions. A page has several of these for a revision of which a compaction has removed some changes. */
    record Revision(long revision, long firstSub, List<Change> changes) {
    }
}
