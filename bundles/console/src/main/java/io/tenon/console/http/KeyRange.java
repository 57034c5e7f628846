package io.tenon.console.http;

import com.google.protobuf.ByteString;
import io.tenon.api.auth.Demand;
import io.tenon.api.kv.KeyPrefix;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import java.util.Optional;

/**
 * The keys {@code [first, end)}.
 *
 * @param end {@link KeyPrefix#UNBOUNDED} for none
 */
public record KeyRange(ByteString first, ByteString end) {

    /** An empty end means the first key alone, as in etcd. */
    public KeyRange {
        first = KeyPrefix.first(first);
        end = end.isEmpty() ? first.concat(KeyPrefix.UNBOUNDED) : end;
    }

    public static KeyRange ofPrefix(ByteString prefix) {
        return new KeyRange(prefix, KeyPrefix.end(prefix));
    }

    public boolean contains(ByteString key) {
        return !isBefore(key, first) && (end.equals(KeyPrefix.UNBOUNDED) || isBefore(key, end));
    }

    /** The keys of both ranges; empty if there are none. */
    public Optional<KeyRange> intersection(KeyRange other) {
        ByteString start = isBefore(first, other.first) ? other.first : first;
        boolean endsFirst = other.end.equals(KeyPrefix.UNBOUNDED) || !end.equals(KeyPrefix.UNBOUNDED) && isBefore(end, other.end);
        return contains(start) && other.contains(start) ? Optional.of(new KeyRange(start, endsFirst ? end : other.end)) : Optional.empty();
    }

    /** The permission to read all these keys. */
    public Demand toRead() {
        return new Demand.Range(first, end, Demand.Freshness.LOCAL);
    }

    /** The permission to write all these keys. */
    public Demand toWrite() {
        RequestOp.Builder delete = RequestOp.newBuilder().setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(first).setRangeEnd(end));
        return new Demand.Transaction(TxnRequest.newBuilder().addSuccess(delete).build(), Demand.Freshness.LOCAL);
    }

    private static boolean isBefore(ByteString one, ByteString other) {
        return ByteString.unsignedLexicographicalComparator().compare(one, other) < 0;
    }
}
