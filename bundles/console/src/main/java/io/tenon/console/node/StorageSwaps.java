package io.tenon.console.node;

import io.tenon.api.swap.EngineSwaps;
import io.tenon.api.swap.SwapCheck;
import io.tenon.api.swap.SwapPhase;
import io.tenon.api.swap.SwapPlan;
import io.tenon.api.swap.SwapProgress;
import io.tenon.api.swap.SwapRefusedException;
import io.tenon.api.text.Sizes;
import io.tenon.console.http.ApiException;
import io.tenon.console.http.Exchange;
import java.time.Duration;
import java.util.Optional;

/** Swaps the storage engine. Thread-safe. */
public record StorageSwaps(EngineSwaps swaps) {
    private static final long MIB = 1 << 20;
    private static final long MOST_MIB = 1 << 20;

    record Check(String from, String to, long rows, long neededBytes, long freeBytes, long shortestSeconds) {
    }

    /** @param text why it has failed or was cancelled */
    record Progress(String from, String to, SwapPhase phase, boolean underWay, int percent, long rows, long elapsedSeconds, Optional<Long> leftSeconds,
                    String text) {
        static Progress of(SwapProgress swap) {
            return new Progress(swap.from(), swap.to(), swap.phase(), swap.phase().isUnderWay(), swap.percent(), swap.total().rows(),
                    swap.elapsed().toSeconds(), swap.left().map(Duration::toSeconds), swap.text());
        }
    }

    /** The running swap, or the last one. */
    public Object progress() {
        return swaps.progress().map(Progress::of);
    }

    /** The dry run. */
    public Object check(Exchange exchange) throws SwapRefusedException {
        SwapCheck check = swaps.check(plan(exchange));
        return new Check(check.from(), check.to(), check.rows(), check.neededBytes(), check.freeBytes(), check.shortest().toSeconds());
    }

    public Object begin(Exchange exchange) throws SwapRefusedException {
        return Progress.of(swaps.begin(plan(exchange)));
    }

    public Object cancel() {
        if (!swaps.cancel()) {
            throw ApiException.unavailable("there is no swap to cancel");
        }
        return progress();
    }

    private static SwapPlan plan(Exchange exchange) {
        String text = exchange.text("rate");
        long rate = text.isEmpty() ? SwapPlan.DEFAULT_BYTES_PER_SECOND
                : Sizes.parseRate(text).orElseThrow(() -> ApiException.badRequest("rate must be a number of MiB, or a size such as 1GiB"));
        if (rate < MIB) {
            throw ApiException.badRequest("a swap copies at least 1 MiB a second");
        }
        return new SwapPlan(exchange.text("engine"), Math.min(rate, MOST_MIB * MIB), exchange.text("handOver").equals("true"));
    }
}
