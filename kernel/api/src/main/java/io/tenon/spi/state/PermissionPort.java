package io.tenon.spi.state;

import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import io.tenon.wire.etcdserverpb.RequestHeader;

/** Checks the permissions of the user that an entry's header names. */
public interface PermissionPort {

    /**
     * Called before every entry is applied; with auth off it is one volatile read. Called on the apply loop.
     *
     * @throws io.tenon.api.RefusedException the entry must have no effect, on every member alike
     */
    void check(ApplyContext context, RequestKind kind, InternalRaftRequest request);

    /** True if the user is known to have the permissions for a request that is not logged yet. Called on the apply loop. */
    default boolean permits(RequestKind kind, InternalRaftRequest request) {
        return false;
    }

    /**
     * The header for proposals of the node itself that need permissions; empty with auth off. It expires with the next change of permissions:
     * a caller that is refused for that gets a new one. Thread-safe.
     */
    RequestHeader asRoot();
}
