package io.tenon.spi.kv;

import io.tenon.api.CallContext;
import io.tenon.wire.etcdserverpb.DeleteRangeRequest;
import io.tenon.wire.etcdserverpb.PutRequest;
import java.util.Optional;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Sees the keys and values of each write before it enters the log, and may refuse it (ADR 90). Registered as a service, without a slot, by any number of
 * bundles; all of them have to agree. Thread-safe. The methods run on the thread of the call, which is mostly an event loop, so they must not block.
 *
 * <p>Every write that this member gets through {@link io.tenon.api.kv.KeyValues} is checked: from gRPC, JSON, locks, elections, the console, undo, and other
 * bundles. In a transaction, each put and delete of both branches is checked, at any depth, because the branch is chosen only when the entry is applied. One
 * refusal refuses the whole request, with the status {@code INVALID_ARGUMENT}. If a method throws or returns null, the request is refused with
 * {@code INTERNAL}, and the log names the bundle.
 *
 * <p>Not checked are the keys of expired or revoked leases, the separate keys of the v2 API, and the writes that other members propose. So deploy the bundle
 * on every member. A client that lacks the permission for its keys is refused before the check.
 *
 * <p>A write that passes may still fail, and may be checked more than once. Use a watch to learn of changes.
 *
 * <p>The client's error is {@code etcdserver: write refused:} with the reason. Existing keys and snapshots are not checked. To keep a key from expiring, refuse
 * the puts that give it a lease. A restore of keys fails at a refused value, and its earlier transactions stay.
 *
 * <p>While the bundle is updated, writes wait for its next version. After 30 s they are refused until it runs.
 */
@ConsumerType
public interface WriteCheck {

    /**
     * Checks one put.
     *
     * @param put  with {@code getIgnoreValue()}, its value is empty: the key keeps its stored value, and only its lease may change
     * @param call {@code call.caller().getUsername()} is the user, and is empty while authentication is off
     * @return the reason to refuse, which the client sees up to its 512th character; empty to allow the put
     */
    Optional<String> checkPut(PutRequest put, CallContext call);

    /**
     * Checks one delete of a key or a range, as {@link #checkPut} checks a put. By default every delete is allowed. {@link DeleteCheck} can count the keys.
     */
    default Optional<String> checkDelete(DeleteRangeRequest delete, CallContext call) {
        return Optional.empty();
    }
}
