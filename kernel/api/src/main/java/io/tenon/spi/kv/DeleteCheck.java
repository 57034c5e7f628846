package io.tenon.spi.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.tenon.api.CallContext;
import io.tenon.api.Refusal;
import java.util.function.Consumer;
import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Decides whether a client's delete may be proposed. A refused request is not logged; a logged one is never checked again, so members that have different
 * checks stay equal. Registered as a service, without a slot, by any number of bundles; all of them have to agree.
 *
 * <p>Only requests that this member gets from clients are checked. Not checked are expired or revoked leases, and what other members propose.
 *
 * <p>While the bundle is updated, deletes and writing transactions wait for its next version. After 30 s they are refused until it runs.
 */
@ConsumerType
public interface DeleteCheck {

    /**
     * Checks one request. Thread-safe; called on the thread of the call, and never blocks. If it throws, the request is refused. Only its first answer counts.
     *
     * @param request a {@code DeleteRangeRequest}, or a {@code TxnRequest} that writes; its form is valid
     * @param keys    the present keys, during this call only
     * @param refuse  gets the reason once, at once or later, if this returns false
     * @return true if the request may be proposed
     */
    boolean admits(MessageLite request, KeyCount keys, CallContext call, Consumer<Refusal> refuse);

    /** Counts the keys that this member has applied. */
    @ProviderType
    interface KeyCount {

        /**
         * The number of keys in a range. The time is logarithmic in the number of all keys, whatever the size of the range.
         *
         * @param rangeEnd as in requests: empty for one key, a single zero byte for no bound
         */
        long count(ByteString key, ByteString rangeEnd);
    }
}
