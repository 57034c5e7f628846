package io.tenon.runtime.member.proposal;

import io.tenon.api.config.Compat;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/** Makes a pipeline without a node: it admits every request, and its timeouts have no known cause. */
public final class TestPipeline {
    static final TimeoutCause UNKNOWN = new TimeoutCause(0, Optional::empty, List::of, member -> OptionalLong.empty());

    private TestPipeline() {
    }

    public static ProposalPipeline of(int maxRequestBytes, long timeoutNanos, int mostWaiting, LongSupplier clockNanos) {
        return of(new ProposalPipeline.Bounds(maxRequestBytes, timeoutNanos, mostWaiting, 1 << 20, Duration.ofDays(1)), clockNanos);
    }

    static ProposalPipeline of(ProposalPipeline.Bounds bounds, LongSupplier clockNanos) {
        return new ProposalPipeline(new RequestCodec(Compat.V3_5), new RequestIds(1, 1), bounds,
                new ProposalPipeline.Environment((kind, request) -> Optional.empty(), UNKNOWN, clockNanos, () -> { }));
    }
}
