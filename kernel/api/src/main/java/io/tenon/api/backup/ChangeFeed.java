package io.tenon.api.backup;

import io.tenon.api.Reply;
import io.tenon.api.cluster.NodeIdentity;
import io.tenon.spi.state.RevisionConsumer;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowDigest;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The rows that applied entries have written, in the order of the log, for one reader. The kernel keeps them in memory from the start of the node if {@code
 * --tenon-backup-url} is set, until the reader releases them. The oldest are dropped at a limit, so a slow reader never delays an entry. Rows that a compaction
 * removes are not reported. It needs the revisions of unreleased entries whose rows are only in the store. Thread-safe; no method blocks. See ADR 51.
 */
@ProviderType
public interface ChangeFeed extends RevisionConsumer {

    /** Empty until the node applies entries, and if the flag is not set. */
    Optional<Backlog> backlog();

    /** The state after an entry; empty if that is before {@link Backlog#start}, or not applied yet. */
    Optional<Position> position(long index);

    /**
     * The CRC-32C of the last entry with data up to an index, also a released one. Entries contain the ids of their requests, so two clusters differ in it
     * even after equal writes. Empty for an entry that is not applied yet, precedes the origin, or is not among the last 262,144.
     */
    OptionalInt checksum(long index);

    /**
     * The entries after an index that have written rows: all, or the first ones that reach {@code maxBytes}.
     *
     * @return empty if some of them were dropped
     */
    Optional<List<Entry>> read(long afterIndex, long maxBytes);

    /** The reader no longer needs the entries up to this index. */
    void release(long index);

    /**
     * The store as it was at the start of the node, or when a snapshot from the leader last replaced it. Empty if it was taken already, or not within a minute.
     * The caller closes it.
     */
    Optional<StoreView> takeOrigin();

    /**
     * Opens a view of all applied entries.
     *
     * @param reply must close it; is refused while there is no storage engine
     */
    void view(Reply<StoreView> reply);

    /**
     * The state after an entry. Members of one cluster have equal positions at equal indexes, except for the term.
     *
     * @param term   of the last entry that has written rows, or of a later one
     * @param anchor a digest of the first row of that revision, to tell different histories apart; 0 if it is unknown
     */
    record Position(long index, long term, long revision, int anchor) {

        /** The anchor of a row of the keyspace; never 0. */
        public static int anchorOf(byte[] key, byte[] value) {
            return (int) RowDigest.of(key, value) | 1;
        }

        /** False if the two cannot be the same state. */
        public boolean mayEqual(Position other) {
            return revision == other.revision && (anchor == 0 || other.anchor == 0 || anchor == other.anchor);
        }
    }

    /**
     * The unreleased entries.
     *
     * @param start             they follow this state
     * @param applied           the last applied entry, which need not have written rows
     * @param oldestEpochMillis when the first of them was applied; 0 if there is none
     * @param isUrgent          they fill half of the limit, a compaction waits for their release, or one could remove rows that are only in the store
     */
    record Backlog(NodeIdentity node, Position start, Position applied, long sizeBytes, long oldestEpochMillis, boolean isUrgent) {
    }

    /**
     * An applied entry. Its arrays must not be changed.
     *
     * @param revision      of the keyspace after it
     * @param epochMillis   when this member has applied it
     * @param storedKeyRows 0, or the number of its rows of the keyspace if these are too many for memory. Then {@code rows} has only those of other buckets,
     *                      and the reader takes the rows of the revision from a view
     */
    record Entry(long index, long term, long revision, long epochMillis, List<Row> rows, long storedKeyRows) {

        /** An entry with all its rows. */
        public Entry(long index, long term, long revision, long epochMillis, List<Row> rows) {
            this(index, term, revision, epochMillis, rows, 0);
        }
    }

    /** @param value empty if the row was deleted */
    record Row(Bucket bucket, byte[] key, Optional<byte[]> value) {
    }

    /**
     * All rows at a position. A thread that reads them must not be interrupted: that may close the engine's file.
     *
     * @param position    of the last entry that has written rows
     * @param epochMillis when the view was opened
     */
    record StoreView(Position position, long epochMillis, EngineView rows) implements AutoCloseable {

        @Override
        public void close() {
            rows.close();
        }
    }
}
