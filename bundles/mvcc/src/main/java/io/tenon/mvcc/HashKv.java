package io.tenon.mvcc;

import io.tenon.mvcc.index.HeldIndexes;
import io.tenon.mvcc.index.KeyVersion;
import io.tenon.mvcc.index.RevisionRow;
import io.tenon.mvcc.index.RowSummaries;
import io.tenon.mvcc.index.SummaryView;
import io.tenon.mvcc.read.MvccView;
import io.tenon.mvcc.read.StoredKeyValue;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.RowKeys;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.zip.CRC32C;

/**
 * etcd's hash of the keyspace at a revision, to the bit: CRC-32C over the bucket's name and then the rows up to the revision in order. Rows
 * that a compaction has passed count only when they are still the newest of their key, so that members agree whether or not they have
 * removed the others already.
 */
final class HashKv {
    private static final long BEFORE_ALL = -1;

    private final MvccView view;
    private final long revision;
    private final long compactRevision;
    private final boolean keepsNothing;
    private final CRC32C crc = new CRC32C();
    private final KeyVersion found = new KeyVersion();

    /** What a compaction at the hashed revision would keep. */
    private enum Kept { NOTHING, SOME_ROWS }

    /**
     * @param revision        at which to hash
     * @param compactRevision of the last compaction before that
     */
    private HashKv(MvccView view, long revision, long compactRevision, Kept kept) {
        this.view = view;
        this.revision = revision;
        this.compactRevision = compactRevision;
        keepsNothing = kept == Kept.NOTHING;
    }

    private static boolean hasKey(MvccView view, long revision) {
        boolean[] any = {false};
        view.index().scan(new byte[0], new byte[0], revision, key -> {
            any[0] = true;
            return false;
        });
        return any[0];
    }

    private static boolean hasTombstoneAt(MvccView view, long revision) {
        boolean[] any = {false};
        view.rows().scan(Bucket.KEY, RowKeys.first(revision), RowKeys.first(revision + 1), (rowKey, _) -> {
            any[0] = RowKeys.isTombstone(rowKey);
            return !any[0];
        });
        return any[0];
    }

    /**
     * The answer to a request with this revision. For a negative one, etcd hashes no rows, even after compactions.
     *
     * @throws io.tenon.api.RefusedException also if the heap has no space for the view beside a keyspace that changes
     */
    static Hash asked(MvccView view, long requested, HeldIndexes indexes) {
        try (HeldIndexes.Hold hold = indexes.hold(view.index())) {
            return over(view, requested < 0 ? BEFORE_ALL : view.readRevision(requested), view.compactRevision()).ofRows(hold::view);
        }
    }

    static Hash of(MvccView view, long revision, long compactRevision) {
        return over(view, revision, compactRevision).ofRows(() -> { });
    }

    private static HashKv over(MvccView view, long revision, long compactRevision) {
        return new HashKv(view, revision, compactRevision, hasKey(view, revision) ? Kept.SOME_ROWS : Kept.NOTHING);
    }

    /** @param beforeRow ends the reading by an exception */
    private Hash ofRows(Runnable beforeRow) {
        crc.update(Bucket.KEY.bucketName().getBytes(StandardCharsets.US_ASCII));
        view.rows().scan(Bucket.KEY, new byte[0], RowKeys.first(revision + 1), (rowKey, value) -> {
            beforeRow.run();
            return row(rowKey, value);
        });
        return new Hash(revision, (int) crc.getValue(), compactRevision);
    }

    /**
     * The hash of a compaction, from the summaries of the rows if the view has them. It reads no value then: the kernel checks those (ADR 56). It is that
     * of {@link #of}, unless the compaction keeps nothing but the tombstones of its own revision.
     *
     * @param view from before the first row behind {@code compactRevision} was removed
     */
    static Hash ofSummaries(MvccView view, long revision, long compactRevision) {
        SummaryView summaries = view.summaries();
        Kept kept = hasKey(view, revision) || hasTombstoneAt(view, revision) ? Kept.SOME_ROWS : Kept.NOTHING;
        if (!summaries.isKnown() || kept == Kept.NOTHING) {
            return new HashKv(view, revision, compactRevision, kept).ofRows(() -> { });
        }
        BitSet newest = new BitSet();
        view.index().scan(new byte[0], new byte[0], revision, key -> {
            if (key.main() <= compactRevision) {
                newest.set(placeOf(key, summaries));
            }
            return true;
        });
        byte[] name = Bucket.KEY.bucketName().getBytes(StandardCharsets.US_ASCII);
        ChecksumChain chain = new ChecksumChain();
        chain.append((int) RowSummaries.summarize(name, new byte[0]), name.length);
        summaries.scan(revision, (place, main) -> {
            if (main > compactRevision || newest.get(place)) {
                int keyBytes = summaries.isTombstone(place) ? RowKeys.TOMBSTONE_BYTES : RowKeys.PUT_BYTES;
                chain.append(summaries.checksum(place), keyBytes + summaries.valueBytes(place));
            }
        });
        return new Hash(revision, chain.value(), compactRevision);
    }

    private static int placeOf(KeyVersion key, SummaryView summaries) {
        int place = summaries.placeOf(new RevisionRow(key.main(), key.sub(), false));
        if (place < 0) {
            throw new IllegalStateException("the index has revision " + key.main() + "/" + key.sub() + ", and its row has no summary");
        }
        return place;
    }

    private boolean row(byte[] rowKey, byte[] value) {
        if (counts(rowKey, value)) {
            crc.update(rowKey);
            crc.update(value);
        }
        return true;
    }

    private boolean counts(byte[] rowKey, byte[] value) {
        long main = RowKeys.main(rowKey);
        if (main > compactRevision) {
            return true;
        }
        // etcd takes an empty set of kept revisions for none at all, and then counts every row that is not removed. Those that a waiting compaction will
        // remove are left out here, because members begin the removal at different times.
        long keptAtRevision = keepsNothing ? compactRevision : revision;
        return !RowKeys.isTombstone(rowKey) && view.index().find(StoredKeyValue.parse(value).keyBytes(), keptAtRevision, found) && found.main() == main
                && found.sub() == RowKeys.sub(rowKey);
    }

    /** A hash and what it was made of. */
    record Hash(long revision, int hash, long compactRevision) {
    }
}
