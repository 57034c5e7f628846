package io.tenon.spi.http;

import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.DeleteRangeResponse;
import io.tenon.wire.etcdserverpb.PutRequest;
import io.tenon.wire.etcdserverpb.PutResponse;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.RangeResponse;
import io.tenon.wire.etcdserverpb.TxnRequest;
import io.tenon.wire.etcdserverpb.TxnResponse;
import org.osgi.annotation.versioning.ProviderType;

/**
 * etcd's KV service for the client of one HTTP request, or of one call of an added gRPC service. Each call takes the path of a gRPC call, with its
 * authentication, permissions, limits, filters, checks and audit. The client's token names the user, or else its certificate does. Thread-safe, and valid until
 * {@link HttpApi#handle} returns, or the gRPC call ends.
 *
 * <p>Each method blocks until it has the answer; a write is then durable on a quorum. An error is a {@link io.tenon.api.RefusedException} with etcd's status
 * and text. A write may have had its effect if it has timed out, if the client has left, or if its answer does not fit into the memory for requests.
 *
 * <p>The audit log records each call with the edge {@code json} for an HTTP request, and {@code grpc} for a gRPC call.
 */
@ProviderType
public interface ClientKeys {
    /** The client port binds this while it calls an added gRPC service. Read it with {@link #ofGrpcCall}. */
    ScopedValue<ClientKeys> OF_GRPC_CALL = ScopedValue.newInstance();

    /**
     * The keys for the client of the gRPC call that this thread serves. The result may be passed to other threads. If the service lets a
     * {@link io.tenon.api.RefusedException} escape, or gives it to {@code onError}, its client gets that status and text.
     *
     * <p>Any other exception becomes {@code UNKNOWN}. While 1,024 unary methods of one service have not returned, the next such call gets
     * {@code RESOURCE_EXHAUSTED}.
     *
     * @throws IllegalStateException the thread is not in a method or a listener of an added gRPC service
     */
    static ClientKeys ofGrpcCall() {
        return OF_GRPC_CALL.orElseThrow(() -> new IllegalStateException("this thread serves no call of an added gRPC service"));
    }

    /** Reads a key or a range. The whole answer is held in memory, so give a large range a limit. */
    RangeResponse range(RangeRequest request);

    /** Writes a key. */
    PutResponse put(PutRequest request);

    /** Deletes a key or a range. */
    DeleteRangeResponse deleteRange(DeleteRangeRequest request);

    /** Runs a transaction. */
    TxnResponse txn(TxnRequest request);
}
