package io.tenon.console.keys;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.tenon.api.ReplyFuture;
import io.tenon.api.auth.Demand;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.kv.KeyPrefix;
import io.tenon.api.kv.KeyValues;
import io.tenon.api.kv.RangeResult;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.HexFormat;
import java.util.Optional;

/** Reads this member's keys without asking the leader, so that it also works without a quorum. Checks no permission. Blocks; thread-safe. */
record StoredKeys(KeyValues service) {

    static Demand toReadKey(ByteString key) {
        return new Demand.Range(key, ByteString.EMPTY, Demand.Freshness.LOCAL);
    }

    /** The first keys of {@code [from, end)} without their values, and the number of all, which the index knows. */
    RangeResult seek(ByteString from, ByteString end, int limit) throws InterruptedException {
        return range(RangeRequest.newBuilder().setKey(KeyPrefix.first(from)).setRangeEnd(end).setLimit(limit).setKeysOnly(true));
    }

    /** @param revision 0 for the newest */
    Optional<KeyValue> get(ByteString key, long revision) throws InterruptedException {
        return range(RangeRequest.newBuilder().setKey(key).setRevision(revision)).kvs().stream().findFirst().map(StoredKeys::parse);
    }

    private RangeResult range(RangeRequest.Builder request) throws InterruptedException {
        return ReplyFuture.of(reply -> service.range(request.setSerializable(true).build(), NodeOwner.READER, reply));
    }

    static KeyValue parse(ByteString encoded) {
        try {
            return KeyValue.parseFrom(encoded);
        } catch (InvalidProtocolBufferException malformed) {
            throw new IllegalStateException("the keyspace returned a malformed KeyValue", malformed);
        }
    }

    /** The id of a lease as etcd's tools write it; JavaScript's numbers are too short for it. */
    static Optional<String> lease(long id) {
        return id == 0 ? Optional.empty() : Optional.of(HexFormat.of().toHexDigits(id));
    }
}
