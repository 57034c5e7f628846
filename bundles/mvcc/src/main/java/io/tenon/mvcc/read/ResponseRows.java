package io.tenon.mvcc.read;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenon.mvcc.index.KeyVersion;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.mvccpb.KeyValue;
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

    /** The only row of a range, which was read already. */
    static ResponseRows one(KeyVersion key, Projection projection, byte[] shown, int maxInlineBytes) {
        if (shown.length <= maxInlineBytes) {
            return new ResponseRows(List.of(UnsafeByteOperations.unsafeWrap(shown)), Optional.empty());
        }
        RevisionList only = new RevisionList();
        only.add(key.main(), key.sub());
        return new ResponseRows(List.of(), Optional.of(RowPieces.ofRead(only, RangeResponse.KVS_FIELD_NUMBER, projection, shown)));
    }

    /** Reads the rows if they are few and small, and reserves the memory of their listing otherwise. */
    static ResponseRows of(RowPieces listing, MvccView view, ListMemory memory, int maxInlineBytes) {
        if (listing.size() == 0) {
            return NOTHING;
        }
        Optional<List<ByteString>> kvs = listing.size() > MANY || maxInlineBytes == 0 ? Optional.empty() : listing.readIfWithin(view, maxInlineBytes);
        return kvs.isPresent() ? new ResponseRows(kvs.get(), Optional.empty()) : later(listing, memory);
    }

    /** Rows that are read while the answer is sent. */
    static ResponseRows later(RowPieces listing, ListMemory memory) {
        memory.reserve(listing.heapBytes());
        return new ResponseRows(List.of(), Optional.of(listing));
    }

    /** The small ones as messages. */
    public List<KeyValue> messages() {
        // Most writes return no rows, and an empty stream would allocate 180 bytes for each.
        return kvs.isEmpty() ? List.of() : kvs.stream().map(StoredKeyValue::message).toList();
    }
}
