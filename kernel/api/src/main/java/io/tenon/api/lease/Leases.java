package io.tenon.api.lease;

import io.tenon.api.CallContext;
import io.tenon.api.Reply;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantResponse;
import io.tenon.wire.etcdserverpb.LeaseKeepAliveRequest;
import io.tenon.wire.etcdserverpb.LeaseKeepAliveResponse;
import io.tenon.wire.etcdserverpb.LeaseLeasesResponse;
import io.tenon.wire.etcdserverpb.LeaseRevokeRequest;
import io.tenon.wire.etcdserverpb.LeaseRevokeResponse;
import io.tenon.wire.etcdserverpb.LeaseTimeToLiveRequest;
import io.tenon.wire.etcdserverpb.LeaseTimeToLiveResponse;
import org.osgi.annotation.versioning.ProviderType;

/** etcd's Lease service. Thread-safe; nothing blocks. Responses carry a complete header. */
@ProviderType
public interface Leases {

    /**
     * The result of a revocation. etcd's response does not tell whether its revision is a new one.
     *
     * @param deletedKeys true if the revocation is known to have deleted keys, and so to have made the revision of the response
     */
    record Revocation(LeaseRevokeResponse response, boolean deletedKeys) {
    }

    void grant(LeaseGrantRequest request, CallContext context, Reply<LeaseGrantResponse> reply);

    void revoke(LeaseRevokeRequest request, CallContext context, Reply<LeaseRevokeResponse> reply);

    /** As {@link #revoke}, and tells whether keys were deleted. */
    default void revokeWithEffect(LeaseRevokeRequest request, CallContext context, Reply<Revocation> reply) {
        revoke(request, context, reply.step(response -> reply.accept(new Revocation(response, false))));
    }

    /** One keep-alive of a stream; an unknown lease is answered with TTL 0. */
    void keepAlive(LeaseKeepAliveRequest request, CallContext context, Reply<LeaseKeepAliveResponse> reply);

    void timeToLive(LeaseTimeToLiveRequest request, CallContext context, Reply<LeaseTimeToLiveResponse> reply);

    void leases(CallContext context, Reply<LeaseLeasesResponse> reply);
}
