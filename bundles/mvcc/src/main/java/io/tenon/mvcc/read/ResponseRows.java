package io.tenon.mvcc.read;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenon.api.answer.AnswerMemory;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Rows that a response shows.
 *
 * @param kvs     encoded KeyValue messages, when they are few and small
 * @param listing which rows they are, when they are many or large
 */
public record ResponseRows(List<ByteString> kvs, Optional<RowPieces> listing) {
    public static final ResponseRows NOTHING = new ResponseRows(List.of(), Optional.empty());
    /** More rows than this are not read at once, however small they are. */
    private static final int MANY = 1024;

    /** One row, which was read already. */
    static ResponseRows one(long main, long sub, int field, Projection projection, byte[] row) {
        byte[] shown = projection.of(row);
        if (shown.length <= AnswerMemory.FREE_BYTES) {
            return new ResponseRows(List.of(UnsafeByteOperations.unsafeWrap(shown)), Optional.empty());
        }
        RevisionList only = new RevisionList();
        only.add(main, sub);
        return new ResponseRows(List.of(), Optional.of(RowPieces.ofRead(only, field, projection, shown)));
    }

    /**
     * Reads the rows if they are few and small.
     *
     * @param field of the response that shows them
     */
    public static ResponseRows of(RevisionList revisionList, int field, Projection projection, MvccView view) {
        int size = revisionList.size();
        if (size == 0) {
            return NOTHING;
        }
        if (size > MANY) {
            return new ResponseRows(List.of(), Optional.of(new RowPieces(revisionList, field, projection)));
        }
        ByteString[] kvs = new ByteString[size];
        long[] bytes = {0};
        RowFetch.fetch(view, revisionList, 0, size, (position, row) -> {
            byte[] shown = projection.of(row);
            bytes[0] += shown.length;
            kvs[position] = UnsafeByteOperations.unsafeWrap(shown);
            return bytes[0] <= AnswerMemory.FREE_BYTES;
        });
        return bytes[0] <= AnswerMemory.FREE_BYTES ? new ResponseRows(Arrays.asList(kvs), Optional.empty())
                : new ResponseRows(List.of(), Optional.of(new RowPieces(revisionList, field, projection)));
    }

    /** The small ones as messages. */
    public List<KeyValue> messages() {
        // Most writes return no rows, and an empty stream would allocate 180 bytes for each.
        return kvs.isEmpty() ? List.of() : kvs.stream().map(StoredKeyValue::message).toList();
    }
}
