package io.tenon.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.tenon.wire.etcdserverpb.Compare;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RequestOp;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.WatchCreateRequest;
import io.tenon.wire.etcdserverpb.WatchRequest;

/** Encoded requests in the forms that kube-apiserver 1.34 sends. */
final class StorageRequests {
    /** The size of the pages with which kube-apiserver fills its cache. */
    static final int PAGE_KEYS = 10_000;
    private static final ByteString COMPACT_KEY = ByteString.copyFromUtf8("compact_rev_key");

    private StorageRequests() {
    }

    /** @param lease 0 for none */
    static byte[] create(ByteString key, ByteString value, long lease) {
        return TxnRequest.newBuilder().addCompare(modifiedAt(key, 0)).addSuccess(put(key, value, lease)).build().toByteArray();
    }

    static byte[] update(ByteString key, ByteString value, long modRevision) {
        return TxnRequest.newBuilder().addCompare(modifiedAt(key, modRevision)).addSuccess(put(key, value, 0)).addFailure(read(key)).build().toByteArray();
    }

    static byte[] get(ByteString key) {
        return RangeRequest.newBuilder().setKey(key).setLimit(1).build().toByteArray();
    }

    /** @param revision of the first page, or 0 for the first page itself */
    static byte[] page(String prefix, ByteString from, long revision) {
        return RangeRequest.newBuilder().setKey(from).setRangeEnd(endOf(prefix)).setLimit(PAGE_KEYS).setRevision(revision).build().toByteArray();
    }

    /** @param startRevision 0 for the changes from now on */
    static byte[] watch(String prefix, long startRevision) {
        return WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(prefix)).setRangeEnd(endOf(prefix))
                .setStartRevision(startRevision).setPrevKv(true).setProgressNotify(true)).build().toByteArray();
    }

    /** The transaction by which API servers agree which of them compacts. */
    static byte[] claimCompaction(long version, long revision) {
        return TxnRequest.newBuilder().addCompare(Compare.newBuilder().setKey(COMPACT_KEY).setTarget(Compare.CompareTarget.VERSION).setVersion(version))
                .addSuccess(put(COMPACT_KEY, ByteString.copyFromUtf8(Long.toString(revision)), 0)).addFailure(read(COMPACT_KEY)).build().toByteArray();
    }

    /** Parses without copying keys and values: the generator shares its cores with the servers. */
    static <T> T parse(Parser<T> parser, byte[] message) {
        CodedInputStream in = UnsafeByteOperations.unsafeWrap(message).newCodedInput();
        in.enableAliasing(true);
        try {
            return parser.parseFrom(in);
        } catch (InvalidProtocolBufferException malformed) {
            throw new IllegalStateException("the server sent a malformed message: " + malformed.getMessage(), malformed);
        }
    }

    /** @param prefix ends with a slash */
    private static ByteString endOf(String prefix) {
        return ByteString.copyFromUtf8(prefix.substring(0, prefix.length() - 1) + '0');
    }

    private static Compare.Builder modifiedAt(ByteString key, long revision) {
        return Compare.newBuilder().setKey(key).setTarget(Compare.CompareTarget.MOD).setModRevision(revision);
    }

    private static RequestOp.Builder put(ByteString key, ByteString value, long lease) {
        return RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease));
    }

    private static RequestOp.Builder read(ByteString key) {
        return RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key));
    }
}
