package io.tenon.runtime.member.start;

import io.tenon.api.Reply;
import io.tenon.runtime.member.LifecycleExecutor;
import io.tenon.runtime.member.NodeParts;
import io.tenon.runtime.member.bootstrap.StartRefusedException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * Waits until a node that was started may serve. It is ready when there is a leader, this member has published its addresses, the cluster's
 * version is decided, a linearizable read was answered, and all start checks have passed. Used by the lifecycle thread.
 */
public final class Readiness {
    private static final long SHORTEST_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    /** Limits the polling, because the other members of a new cluster may start much later. */
    private static final long LONGEST_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final LifecycleExecutor thread;
    private final LongPredicate checks;
    private final Supplier<Optional<String>> clusterVersion;
    private final BooleanSupplier over;
    private long sinceNanos;

    /**
     * @param checks gets the time in nanoseconds, and answers whether the {@link StartChecks} have passed
     * @param over   true once the node stops and waiting is useless
     */
    public Readiness(LifecycleExecutor thread, LongPredicate checks, Supplier<Optional<String>> clusterVersion, BooleanSupplier over) {
        this.thread = thread;
        this.checks = checks;
        this.clusterVersion = clusterVersion;
        this.over = over;
    }

    /** @param ready run once, on the lifecycle thread */
    public void await(NodeParts parts, LifecycleExecutor.Step ready) {
        sinceNanos = System.nanoTime();
        look(parts, ready);
    }

    private void look(NodeParts parts, LifecycleExecutor.Step ready) {
        if (over.getAsBoolean()) {
            return;
        }
        if (clusterVersion.get().isEmpty()) {
            // The member publishes itself, and the leader the cluster's version, in ticks, one after the other.
            parts.applyLoop().tickSoon();
            thread.executeIn(pollNanos(), () -> look(parts, ready));
            return;
        }
        parts.applyLoop().awaitLinearizable(Reply.of(index -> thread.execute(() -> awaitChecks(ready)),
                refusal -> thread.execute(() -> look(parts, ready))));
    }

    /** A tenth of the time waited so far. */
    private long pollNanos() {
        return Math.clamp((System.nanoTime() - sinceNanos) / 10, SHORTEST_POLL_NANOS, LONGEST_POLL_NANOS);
    }

    private void awaitChecks(LifecycleExecutor.Step ready) throws IOException, StartRefusedException {
        if (over.getAsBoolean()) {
            return;
        }
        if (checks.test(System.nanoTime())) {
            ready.run();
        } else {
            thread.executeIn(pollNanos(), () -> awaitChecks(ready));
        }
    }
}
