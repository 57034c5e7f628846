package io.tenon.spi.history;

import com.google.protobuf.ByteString;
import io.tenon.spi.state.RevisionConsumer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Follows which revisions are made and which keys are deleted, and saves values before a compaction removes them. An OSGi service of any bundle, which the
 * keyspace collects; usually there is none. The methods are called on the apply loop: they return at once, and work on another thread. A keeper that throws
 * misses that call alone; {@link News#completeAfter} of the next news shows that.
 */
@ConsumerType
public interface HistoryKeeper extends RevisionConsumer {
    /**
     * The folder for the files of keepers, relative to the data directory. They describe revisions of the member's store, so a start that sets the store
     * aside moves this folder with it, also if no keeper is installed.
     */
    String FOLDER = "member/tenon/history";
    /** Begins the name of a folder beside {@link #FOLDER}, into which a start has moved a store and the files of its keepers. */
    String DISPLACED_PREFIX = "displaced-";

    /**
     * False for a keeper that only follows when revisions are made. Its news list no deletions, and it does not stand in for a keeper that is still starting:
     * deletions and compactions go on waiting for that one. Called once, on the thread that registers the service.
     */
    default boolean followsDeletions() {
        return true;
    }

    /**
     * Revisions were made, the member has caught up, or a keeper has started, which learns the newest revision in this way. Called about once a second for
     * each {@link Timing}, and never while nothing changes.
     */
    void advanced(News news);

    /**
     * A compaction was applied, and its rows are still there: {@link io.tenon.api.kv.KeyHistory#deleted} reads them. They are removed when the returned stage
     * is complete, and after 30 seconds in any case. {@link #advanced} has told every deletion up to the revision before. Of the compactions
     * that are applied while an earlier one waits, only the newest is told, after that wait.
     *
     * @param revision of the compaction
     */
    CompletionStage<?> compacting(long revision);

    /**
     * What happened since the last call.
     *
     * @param completeAfter all deletions of later revisions are listed; those up to this one may be missing
     * @param revision      the newest
     * @param deletions     ascending by revision; those of expired and revoked leases are left out
     */
    record News(long completeAfter, long revision, List<Deletion> deletions, Timing timing) {
    }

    /** When the revisions of news were made. */
    enum Timing {
        /** Within the last seconds. */
        LIVE,
        /** At any earlier time: the member replays its log or catches up, or no keeper ran. Newer revisions may exist in the cluster. */
        UNKNOWN
    }

    /**
     * Keys that were deleted in one revision.
     *
     * @param keys  how many
     * @param first in key order
     * @param last  in key order
     * @param user  empty without authentication
     */
    record Deletion(long revision, long keys, ByteString first, ByteString last, Request request, String user) {
    }

    /** The request that deleted keys. */
    enum Request { KEY, RANGE, TRANSACTION }
}
