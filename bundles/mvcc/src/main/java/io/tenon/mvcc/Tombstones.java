package io.tenon.mvcc;

import com.google.protobuf.ByteString;
import io.tenon.mvcc.index.IndexView;
import io.tenon.mvcc.index.RevisionRow;
import io.tenon.mvcc.read.StoredKeyValue;
import io.tenon.spi.state.DerivedRows;
import io.tenon.spi.storage.RowKeys;
import io.tenon.spi.storage.RowVisitor;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The rows of consecutive deletions in one revision. A tombstone contains only its key, and the index has that key, so the rows are computed from the index.
 *
 * @param first the revision of the first row; each further row has the next sub-revision
 * @param index returns a frozen index that has these tombstones, and the revision before them
 */
record Tombstones(RevisionRow first, int count, long sizeBytes, Candidates candidates, Supplier<IndexView> index) implements DerivedRows {

    /** Names the deleted keys in the order of their rows, and may name others between them. */
    @FunctionalInterface
    interface Candidates {

        /** @param visitor returns false to stop */
        void visit(IndexView index, Predicate<byte[]> visitor);

        /** The keys from this one on that had a value at a revision. */
        static Candidates from(byte[] key, long revision) {
            return (index, visitor) -> index.scan(key, new byte[0], revision, found -> visitor.test(found.key()));
        }

        /** @param keys never change */
        static Candidates of(List<ByteString> keys) {
            return (_, visitor) -> {
                for (ByteString key : keys) {
                    if (!visitor.test(key.toByteArray())) {
                        return;
                    }
                }
            };
        }
    }

    @Override
    public byte[] firstKey() {
        return RowKeys.tombstone(first.main(), first.sub());
    }

    @Override
    public byte[] lastKey() {
        return RowKeys.tombstone(first.main(), first.sub() + count - 1);
    }

    @Override
    public boolean scan(EarlierRows earlier, RowVisitor visitor) {
        IndexView view = index.get();
        int[] visited = {0};
        boolean[] isWanted = {true};
        candidates.visit(view, key -> {
            long sub = first.sub() + visited[0];
            // An earlier operation of the same transaction may have deleted this key.
            if (view.knows(key, new RevisionRow(first.main(), sub, true))) {
                visited[0]++;
                isWanted[0] = visitor.row(RowKeys.tombstone(first.main(), sub), StoredKeyValue.tombstone(key));
            }
            return isWanted[0] && visited[0] < count;
        });
        if (isWanted[0] && visited[0] < count) {
            throw new IllegalStateException("the index has " + visited[0] + " of " + count + " tombstones from revision " + first.main() + "/" + first.sub());
        }
        return isWanted[0];
    }
}
