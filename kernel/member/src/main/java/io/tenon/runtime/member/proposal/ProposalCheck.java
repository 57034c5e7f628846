package io.tenon.runtime.member.proposal;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.spi.state.RequestKind;
import io.tenon.wire.etcdserverpb.InternalRaftRequest;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;

/** A check before a request is proposed. Thread-safe; cheap. */
@FunctionalInterface
public interface ProposalCheck {
    /** etcd's limit of committed entries that wait to be applied. */
    long MAX_ENTRIES_BEHIND = 5_000;

    /** Why the request is not proposed, or empty. */
    Optional<Refusal> check(RequestKind kind, InternalRaftRequest request);

    /** As {@link #check}, without limits of the load: for a later attempt, and for a request with a reserved place. */
    default Optional<Refusal> checkAgain(RequestKind kind, InternalRaftRequest request) {
        return check(kind, request);
    }

    /**
     * Refuses new requests while too many committed entries wait to be applied, as etcd does; otherwise the other check decides. This limits the load, and
     * is no condition of a request that was taken.
     *
     * @param entriesBehind committed entries that are not applied; 0 while a state machine is being replaced; called on any thread
     */
    static ProposalCheck unlessBehind(LongSupplier entriesBehind, ProposalCheck other) {
        return unlessBusy((_, _) -> entriesBehind.getAsLong() > MAX_ENTRIES_BEHIND, other);
    }

    /** As {@link #unlessBehind}, for any limit of the load. */
    static ProposalCheck unlessBusy(BiPredicate<RequestKind, InternalRaftRequest> busy, ProposalCheck other) {
        return new ProposalCheck() {
            @Override
            public Optional<Refusal> check(RequestKind kind, InternalRaftRequest request) {
                return busy.test(kind, request) ? Optional.of(Refusals.TOO_MANY_REQUESTS) : other.check(kind, request);
            }

            @Override
            public Optional<Refusal> checkAgain(RequestKind kind, InternalRaftRequest request) {
                return other.checkAgain(kind, request);
            }
        };
    }
}
