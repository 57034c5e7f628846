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
 * etcd's KV service for the client of one HTTP request. Each call takes the path of a gRPC call, with its authentication, permissions, limits, filters, checks
 * and audit. The token in the header {@code Authorization} names the user, or else the client's certificate does. Thread-safe, and valid until
 * {@link HttpApi#handle} returns.
 *
 * <p>Each method blocks until it has the answer; a write is then durable on a quorum. An error is a {@link io.tenon.api.RefusedException} with etcd's status
 * and text. A write may have had its effect if it has timed out, if the client has left, or if its answer does not fit into the memory for requests.
 */
@ProviderType
public interface ClientKeys {

    /** Reads a key or a range. The whole answer is held in memory, so give a large range a limit. */
    RangeResponse range(RangeRequest request);

    /** Writes a key. */
    PutResponse put(PutRequest request);

    /** Deletes a key or a range. */
    DeleteRangeResponse deleteRange(DeleteRangeRequest request);

    /** Runs a transaction. */
    TxnResponse txn(TxnRequest request);
}
