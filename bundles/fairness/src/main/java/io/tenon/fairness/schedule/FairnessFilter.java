package io.tenon.fairness.schedule;

import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.ClientCall;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.spi.call.CallFilter;
import io.tenon.spi.call.CallPermit;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link FairScheduler} on the threads of the calls, under one lock. Its timer runs only while a call waits or peers are asked. Thread-safe. */
final class FairnessFilter implements CallFilter, MetricSource {
    private static final Logger LOG = LoggerFactory.getLogger(FairnessFilter.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);
    private static final double NANOS_PER_SECOND = 1e9;

    private final BiConsumer<Flood, Runnable> peers;
    private final BooleanSupplier hasLeader;
    private final LongSupplier clockNanos;
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, Thread.ofPlatform().name("tenon-fairness").daemon().factory());
    /** At most one for each call that has waited. They run outside the lock. */
    private final Queue<Runnable> decisions = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean delivering = new AtomicBoolean();
    private final Object lock = new Object();
    /** Guarded by the lock, as are the next two fields. */
    private final FairScheduler scheduler;
    private boolean ticking;
    private boolean stopped;

    /** @param peers as {@link ContentionProtocol#ask} */
    FairnessFilter(BiConsumer<Flood, Runnable> peers, BooleanSupplier hasLeader, long maxWaitingBytes, LongSupplier clockNanos) {
        this.peers = peers;
        this.hasLeader = hasLeader;
        this.clockNanos = clockNanos;
        scheduler = new FairScheduler(maxWaitingBytes, decisions::add, this::onFlood, clockNanos.getAsLong());
    }

    void stop() {
        synchronized (lock) {
            stopped = true;
            scheduler.flush(clockNanos.getAsLong());
        }
        timer.shutdownNow();
        deliver();
        try {
            if (!timer.awaitTermination(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("the timer of the fair queues has not ended timeout-ms={}", STOP_TIMEOUT.toMillis());
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public String name() {
        return "fairness";
    }

    @Override
    public Stage stage() {
        return Stage.SCHEDULE;
    }

    @Override
    public void admit(ClientCall call, Reply<CallPermit> reply) {
        switch (call.kind()) {
            case WRITE, LEASE -> new Permit(call, Lane.WRITE, reply).admit();
            case GET -> new Permit(call, Lane.GET, reply).admit();
            case LIST -> new Permit(call, Lane.LIST, reply).admit();
            case SNAPSHOT -> new Permit(call, Lane.PIECE, reply).beginAtOnce();
            case WATCH, RENEWAL, LOGIN, PROBE, ADMINISTRATION, COMMAND -> reply.accept(CallPermit.NONE);
        }
    }

    /** Takes note of a peer's flood, and returns true if this member serves a lighter flow. */
    boolean answerPeer(Flood flood) {
        synchronized (lock) {
            long nowNanos = clockNanos.getAsLong();
            scheduler.onPeerFlood(flood, nowNanos);
            return scheduler.hasLighterFlow(flood.lane(), nowNanos);
        }
    }

    /** Called under the lock. The first call to a peer loads many classes, which must not delay an event loop. */
    private void onFlood(Flood flood) {
        if (!stopped) {
            timer.execute(() -> askPeers(flood));
        }
    }

    private void askPeers(Flood flood) {
        try {
            peers.accept(flood, () -> {
                synchronized (lock) {
                    scheduler.onPeerContention(flood.lane(), clockNanos.getAsLong());
                }
            });
        } catch (RuntimeException e) {
            LOG.error("the fair queues cannot ask the peers for contention", e);
        }
    }

    /** A call has begun to wait. Called under the lock. */
    private void onWaiting() {
        if (stopped) {
            scheduler.flush(clockNanos.getAsLong());
        } else if (!ticking) {
            ticking = true;
            var _ = timer.schedule(this::tick, LaneQueue.TICK.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void tick() {
        try {
            synchronized (lock) {
                ticking = false;
                if (scheduler.hasWaitingCalls()) {
                    onWaiting();
                }
                scheduler.tick(clockNanos.getAsLong());
                if (!hasLeader.getAsBoolean()) {
                    scheduler.flushReads(clockNanos.getAsLong());
                }
            }
        } catch (RuntimeException e) {
            LOG.error("a tick of the fair queues failed", e);
        }
        deliver();
    }

    /** One thread at a time delivers the decisions. That keeps their order, and a call that ends as soon as it starts does not deepen the stack. */
    private void deliver() {
        while (!decisions.isEmpty() && delivering.compareAndSet(false, true)) {
            try {
                for (Runnable next = decisions.poll(); next != null; next = decisions.poll()) {
                    next.run();
                }
            } catch (RuntimeException e) {
                LOG.error("a call failed when it left the fair queues", e);
            } finally {
                delivering.set(false);
            }
        }
    }

    @Override
    public void report(MetricSink sink) {
        FairScheduler.Status status;
        synchronized (lock) {
            status = scheduler.status(clockNanos.getAsLong());
        }
        sink.gauge("tenon_fairness_flows", "Clients, connections and prefixes that the fair queues tell apart.", status.flows());
        sink.gauge("tenon_fairness_waiting_bytes", "Heap that the calls in the fair queues take.", status.waitingBytes());
        sink.gauge("tenon_fairness_waiting_limit_bytes", "Heap that waiting calls may take; then the heaviest flow is refused.", status.maxWaitingBytes());
        for (LaneQueue.Status lane : status.lanes()) {
            String[] label = {"lane", lane.lane().label()};
            sink.gauge("tenon_fairness_contended", "Whether a lighter flow is served beside a heavy one.", lane.contended() ? 1 : 0, label);
            sink.gauge("tenon_fairness_waiting_calls", "Calls that wait in the fair queues.", lane.waitingCalls(), label);
            sink.gauge("tenon_fairness_window_cost", "Cost that heavy flows may have open under contention; a small call costs 1.", lane.windowCost(), label);
            sink.gauge("tenon_fairness_target_seconds", "Time of a call above which the window shrinks.", lane.targetNanos() / NANOS_PER_SECOND, label);
            sink.counter("tenon_fairness_refused_total", "Calls of the heaviest flows that were refused as too many requests.", lane.refusedCalls(), label);
            sink.histogram("tenon_fairness_wait_seconds", "Time in the fair queues, of the calls that have had to wait.", lane.waits(), label);
        }
    }

    /** Connects one call with the scheduler. */
    private final class Permit implements CallPermit, ScheduledCall.Waiter {
        private final ScheduledCall call;
        private final Reply<CallPermit> reply;
        /** Makes the piece that the call waits for; null until it is resumed. Written before the lock is taken, and so visible to its decision. */
        private Runnable nextPiece;

        Permit(ClientCall described, Lane lane, Reply<CallPermit> reply) {
            call = new ScheduledCall(described, lane, this);
            this.reply = reply;
        }

        void admit() {
            boolean runs;
            synchronized (lock) {
                runs = scheduler.admit(call, clockNanos.getAsLong());
                if (!runs) {
                    onWaiting();
                }
            }
            if (runs) {
                reply.accept(this);
            } else {
                deliver();
            }
        }

        void beginAtOnce() {
            synchronized (lock) {
                scheduler.register(call, clockNanos.getAsLong());
            }
            reply.accept(this);
        }

        @Override
        public void pause(long pieceBytes) {
            synchronized (lock) {
                scheduler.pause(call, clockNanos.getAsLong());
            }
            deliver();
        }

        @Override
        public void resume(Runnable next) {
            nextPiece = next;
            boolean runs;
            synchronized (lock) {
                runs = scheduler.resume(call, clockNanos.getAsLong());
                if (!runs) {
                    onWaiting();
                }
            }
            deliver();
            if (runs) {
                next.run();
            }
        }

        @Override
        public void release(CallOutcome outcome) {
            synchronized (lock) {
                scheduler.end(call, outcome, clockNanos.getAsLong());
            }
            deliver();
        }

        @Override
        public boolean isWanted() {
            return reply.isWanted();
        }

        @Override
        public void proceed() {
            if (nextPiece == null) {
                reply.accept(this);
            } else {
                nextPiece.run();
            }
        }

        @Override
        public void refuse(Refusal refusal) {
            reply.refuse(refusal);
        }
    }
}
