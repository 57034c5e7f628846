package io.tenon.api.auth;

import io.tenon.api.CallContext;
import io.tenon.api.ReplyFuture;
import io.tenon.api.proposal.Proposals;
import io.tenon.wire.etcdserverpb.AuthStatusRequest;
import io.tenon.wire.etcdserverpb.AuthStatusResponse;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.RequestHeader;

/** Calls of the node's owner, who has all permissions and no password. They do not pass the {@link Gate}. */
public final class NodeOwner {
    /** For calls that are not logged. */
    public static final CallContext READER = new CallContext(Runnable::run, "");

    private NodeOwner() {
    }

    /**
     * The context for logged calls, valid until users or roles change. Every member checks the user of an entry when it applies it, and refuses one without
     * a user while authentication is on. Then the user is {@code root}: etcd does not enable authentication without it. Blocks for a request.
     */
    public static CallContext writer(Gate gate, Proposals proposals) throws InterruptedException {
        if (gate.isOpen()) {
            return READER;
        }
        RequestHeader root = RequestHeader.newBuilder().setUsername("root").build();
        AuthStatusResponse status = ReplyFuture.of(reply -> proposals.propose(
                InternalRaftRequest.newBuilder().setHeader(root).setAuthStatus(AuthStatusRequest.getDefaultInstance()).build(), reply));
        return status.getEnabled() ? READER.by(root.toBuilder().setAuthRevision(status.getAuthRevision()).build()) : READER;
    }
}
