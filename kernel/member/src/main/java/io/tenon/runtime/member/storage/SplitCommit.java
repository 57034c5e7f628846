package io.tenon.runtime.member.storage;

import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowKeys;
import io.tenon.spi.storage.SealedBatch;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves a batch in several commits, because an engine holds a whole commit in memory (ADR 100).
 *
 * <p>The first commits have only new rows of the keyspace, keep the store's place in the log, and write a marker that names the first of these rows. The last
 * commit has all other changes and the new place, and removes the marker. So a store with the marker is the state at its place, plus rows at the end of the
 * keyspace. {@link #rollBack} removes those, and the log brings them again.
 *
 * <p>etcd and release 0.4.0 do not know the marker, and would take these rows for state. So a guard comes and goes with the marker: a row of the keyspace
 * that nobody can parse, which makes them refuse the store. Format: {@code docs/formats/data-directory.md}.
 */
public final class SplitCommit {
    /** The key of the marker in the bucket {@code meta}. */
    public static final String MARKER_NAME = "tenonSplitCommit";
    /** For {@link #rollBack}: the store's place in the log cannot be read, and is taken to be that of the marker. */
    public static final long UNKNOWN_INDEX = -1;

    private static final Logger LOG = LoggerFactory.getLogger(SplitCommit.class);
    private static final byte[] MARKER = MARKER_NAME.getBytes(StandardCharsets.US_ASCII);
    /** The first byte of the marker. It covers the guard too. */
    private static final int FORMAT = 1;
    /** The format and the applied index. */
    private static final int MARKER_HEADER_BYTES = 1 + Long.BYTES;
    /** No message of protobuf begins with this byte: it has the field number 0 and the wire type 7. */
    private static final byte[] GUARD_VALUE = {7};
    private static final byte[] NO_BOUND = {};

    private SplitCommit() {
    }

    /** Makes one commit. */
    @FunctionalInterface
    interface Target {
        void commit(SealedBatch batch, LogMark applied) throws EngineException;
    }

    /**
     * @param store         is only read, and has all earlier batches
     * @param maxPieceBytes a commit ends with the row that reaches this size
     */
    static void save(MemTable batch, EngineSession store, long maxPieceBytes, Target target) throws EngineException {
        // After a replacement of the engine's bundle, the batch at the store's own place is saved again. Its rows must not come under a marker.
        if (store.applied().index() < batch.mark().index()) {
            saveKeyspace(batch, store, maxPieceBytes, target);
        }
        MemTable last = batch.withoutNewRows();
        last.delete(Bucket.KEY, guardKey(batch));
        last.delete(Bucket.META, MARKER);
        target.commit(last, batch.mark());
    }

    /** A batch has whole revisions, so no row ever has this key. It follows the batch's rows, so a rollback removes the guard last. */
    private static byte[] guardKey(MemTable batch) {
        return RowKeys.put(RowKeys.main(batch.lastKey()), RowKeys.sub(batch.lastKey()) + 1);
    }

    /** True if this row of the keyspace is no change of a key, but the guard of an interrupted commit. */
    public static boolean isGuard(byte[] key, byte[] value) {
        return key.length == RowKeys.PUT_BYTES && Arrays.equals(value, GUARD_VALUE);
    }

    private static void saveKeyspace(MemTable batch, EngineSession store, long maxPieceBytes, Target target) throws EngineException {
        LogMark saved = store.applied();
        // No view stays open during a commit, because it would keep the engine from reusing space.
        MemTable.Slice rows = batch.sliceOver(key -> {
            try (EngineView view = store.view()) {
                return view.get(Bucket.KEY, key);
            }
        });
        byte[] firstKey = rows.keys()[0];
        byte[] marker = ByteBuffer.allocate(MARKER_HEADER_BYTES + firstKey.length).put((byte) FORMAT).putLong(saved.index()).put(firstKey).array();
        byte[][] next = {firstKey};
        for (boolean isAtEnd = false; !isAtEnd;) {
            ImportBatch piece = new ImportBatch();
            isAtEnd = rows.scan(next[0], NO_BOUND, (key, value) -> {
                piece.add(Bucket.KEY, key, value);
                next[0] = Arrays.copyOf(key, key.length + 1);
                return piece.operations() < ImportBatch.MOST_ROWS && piece.sizeBytes() < maxPieceBytes;
            });
            piece.add(Bucket.KEY, guardKey(batch), GUARD_VALUE);
            piece.add(Bucket.META, MARKER, marker);
            target.commit(piece, saved);
        }
    }

    /**
     * Removes the rows of a batch whose last commit the end of the process has prevented. Writes nothing to any other store. Called before the rows of a newly
     * opened store are used; blocks on the disk. After a crash in this method, the next call continues.
     *
     * @param appliedIndex the store's place in the log
     * @throws EngineException also if the marker has a later format; the store is then unchanged
     */
    public static void rollBack(EngineSession session, long appliedIndex) throws EngineException {
        Optional<byte[]> marker;
        try (EngineView view = session.view()) {
            marker = view.get(Bucket.META, MARKER);
        }
        if (marker.isEmpty()) {
            return;
        }
        byte[] firstKey = firstKeyOf(marker.get());
        long markedIndex = ByteBuffer.wrap(marker.get()).getLong(1);
        if (appliedIndex == markedIndex || appliedIndex == UNKNOWN_INDEX || hasGuard(firstKey, session)) {
            long rows = removeFrom(firstKey, session);
            LOG.info("removed the rows of an interrupted commit, which the log has too applied-index={} from-revision={} rows={}", markedIndex,
                    RowKeys.main(firstKey), rows);
        } else {
            // Later rows follow those of the interrupted commit, so none may be removed.
            LOG.warn("the saving of a large deletion or transaction was interrupted, and another program has continued this store, so its revisions may "
                    + "differ from those of other members; compare them with \"etcdctl endpoint hashkv --cluster\" from-revision={}", RowKeys.main(firstKey));
        }
        ImportBatch last = new ImportBatch();
        last.change(Bucket.META, MARKER, Optional.empty());
        session.commit(last, session.applied());
        session.flush();
    }

    private static byte[] firstKeyOf(byte[] marker) throws EngineException {
        int format = marker.length == 0 ? 0 : Byte.toUnsignedInt(marker[0]);
        if (format > FORMAT) {
            throw new EngineException("a newer version of Tenon has left a large deletion or transaction unfinished in this store: meta/" + MARKER_NAME
                    + " has format " + format + ", and this version reads format " + FORMAT + "; run the newer version until the member has caught up");
        }
        byte[] firstKey = Arrays.copyOfRange(marker, Math.min(MARKER_HEADER_BYTES, marker.length), marker.length);
        if (format != FORMAT || !RowKeys.isWellFormed(firstKey)) {
            throw new EngineCorruptException("meta/" + MARKER_NAME + " names no revision: " + MemTable.hex(marker));
        }
        return firstKey;
    }

    /** No program continues a store with the guard, but a restore by etcdutl gives it another place in the log. */
    private static boolean hasGuard(byte[] firstKey, EngineSession session) {
        boolean[] found = {false};
        try (EngineView view = session.view()) {
            view.scan(Bucket.KEY, firstKey, NO_BOUND, (key, value) -> {
                found[0] = isGuard(key, value);
                return !found[0];
            });
        }
        return found[0];
    }

    private static long removeFrom(byte[] firstKey, EngineSession session) throws EngineException {
        long removed = 0;
        while (true) {
            ImportBatch piece = new ImportBatch();
            // The values count, because an engine rewrites the pages that contain them.
            long[] bytes = {0};
            try (EngineView view = session.view()) {
                view.scan(Bucket.KEY, firstKey, NO_BOUND, (key, value) -> {
                    piece.change(Bucket.KEY, key, Optional.empty());
                    bytes[0] += key.length + value.length;
                    return piece.operations() < ImportBatch.MOST_ROWS && bytes[0] < ImportBatch.MOST_BYTES;
                });
            }
            if (piece.operations() == 0) {
                return removed;
            }
            session.commit(piece, session.applied());
            removed += piece.operations();
        }
    }
}
