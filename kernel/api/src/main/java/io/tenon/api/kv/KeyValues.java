package io.tenon.api.kv;

import com.google.protobuf.MessageLite;
import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.wire.etcdserverpb.CompactionRequest;
import io.tenon.wire.etcdserverpb.CompactionResponse;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeResponse;
import io.tenon.wire.etcdserverpb.HashKVRequest;
import io.tenon.wire.etcdserverpb.HashKVResponse;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.PutResponse;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import java.util.List;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/**
 * etcd's KV service. Thread-safe; nothing blocks. Requests are checked here as etcd checks them, so that every edge refuses alike. Responses
 * carry a complete header.
 *
 * <p><b>Reads check no permission, and no call passes the filters or the audit.</b> To serve clients, implement {@link io.tenon.spi.http.HttpApi}.
 */
@ProviderType
public interface KeyValues {

    /** Linearizable unless the request says serializable. Short reads run on {@link CallContext#home()}, others on the worker pool. */
    void range(RangeRequest request, CallContext context, Reply<RangeResult> reply);

    /** As {@link #range}, in pages, for {@code RangeStream}. Only in key order and without filters, as etcd has it. */
    default void rangePages(RangeRequest request, CallContext context, Reply<RangePages> reply) {
        reply.refuse(Refusal.of(StatusCode.UNIMPLEMENTED, "etcdserver: the deployed keyspace does not support pages"));
    }

    void put(PutRequest request, CallContext context, Reply<PutResponse> reply);

    void deleteRange(DeleteRangeRequest request, CallContext context, Reply<DeleteRangeResponse> reply);

    void txn(TxnRequest request, CallContext context, Reply<TxnResponse> reply);

    void compact(CompactionRequest request, CallContext context, Reply<CompactionResponse> reply);

    /** The refusal of a malformed request; the calls here refuse the same. For edges that check permissions: etcd checks the form first. */
    default Optional<Refusal> complaint(MessageLite request) {
        return Optional.empty();
    }

    /** HashKV; bit-equal to etcd's for the same history. Runs on the worker pool. */
    void hashKv(HashKVRequest request, CallContext context, Reply<HashKVResponse> reply);

    /**
     * The hashes of the last few compactions of this process, ascending by revision. {@link #hashKv} answers with the same ones. Empty
     * without a keyspace, or if it keeps none.
     */
    default List<CompactionHash> compactionHashes() {
        return List.of();
    }

    /**
     * HashKV as it was when a compaction was applied.
     *
     * @param revision        of the compaction
     * @param hash            32 bits, not negative
     * @param compactRevision of the compaction before it; -1 when there was none
     */
    record CompactionHash(long revision, long hash, long compactRevision) {
    }
}
