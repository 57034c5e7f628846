package io.tenon.edge.grpc.concurrency;

import io.netty.util.concurrent.Future;
import io.tenon.wire.etcdserverpb.LeaseGrantRequest;
import io.tenon.wire.etcdserverpb.LeaseGrantResponse;
import io.tenon.wire.etcdserverpb.LeaseKeepAliveRequest;
import io.tenon.wire.etcdserverpb.LeaseKeepAliveResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The lease of a client that waits for a lock or an election. A lease that the client has brought is the client's to renew (ADR 43). One that was granted
 * for the call is kept alive while the client waits, since the client does not know it yet. Runs on the event loop of the client's call.
 */
final class Session {
    /** For clients that bring no lease. */
    private static final int TTL_SECONDS = 60;
    /** A lease is renewed after this fraction of its TTL. */
    private static final int RENEWALS = 3;

    private final NodeClient node;
    private final long lease;
    private final Owner owner;
    private Optional<Future<?>> renewal = Optional.empty();
    private boolean over;

    /** Who renews the lease. */
    private enum Owner { CLIENT, CALL }

    private Session(NodeClient node, long lease, Owner owner) {
        this.node = node;
        this.lease = lease;
        this.owner = owner;
    }

    /** @param lease the client's, or 0 for a new one */
    static CompletableFuture<Session> open(NodeClient node, long lease) {
        return lease != 0 ? CompletableFuture.completedFuture(new Session(node, lease, Owner.CLIENT))
                : node.call("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build(), LeaseGrantResponse.parser())
                        .thenApply(granted -> new Session(node, granted.getID(), Owner.CALL));
    }

    long lease() {
        return lease;
    }

    /** Keeps a lease that was granted for the call alive until this future completes. */
    <T> CompletableFuture<T> during(CompletableFuture<T> waiting) {
        if (owner == Owner.CALL) {
            renewAfter(TTL_SECONDS / RENEWALS);
        }
        return waiting.whenComplete((value, failure) -> {
            over = true;
            renewal.ifPresent(timer -> timer.cancel(false));
        });
    }

    private void renew() {
        node.call("Lease/LeaseKeepAlive", LeaseKeepAliveRequest.newBuilder().setID(lease).build(), LeaseKeepAliveResponse.parser())
                .thenAccept(renewed -> renewAfter(renewed.getTTL() / RENEWALS))
                .exceptionally(failure -> {
                    renewAfter(1);
                    return null;
                });
    }

    /** An expired lease has no time left. */
    private void renewAfter(long seconds) {
        if (!over && seconds > 0) {
            renewal = Optional.of(node.loopQueue().loop().schedule(this::renew, seconds, TimeUnit.SECONDS));
        }
    }
}
