package io.tenon.rollout.probe;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import io.tenon.api.Refusal;
import io.tenon.api.Reply;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.ClientCall.Kind;
import io.tenon.api.call.EndedCall;
import io.tenon.api.call.KeyAccess;
import io.tenon.spi.call.CallFilter;
import io.tenon.spi.call.CallPermit;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongSupplier;

/**
 * Watches the calls of real clients, because a jar may fail or hang those while the probe's own calls work. It neither delays nor refuses a call. Thread-safe.
 *
 * <p>It has two filters, because the filters between them may refuse a call, or delay it for minutes, and be right. So a call is late from its client's
 * deadline on, or from the moment when all filters have admitted it.
 */
final class ClientObserver {
    /** A call that is this late counts even if others of its kind are answered. The node gives up a request after a third of this time. */
    static final Duration HANG_TIMEOUT = Duration.ofSeconds(20);
    /** Fewer failed calls of one kind say nothing about the member. */
    static final int MIN_FAILURES = 3;
    /** A new rule may refuse some calls, but not this many in a row. */
    static final int MIN_REFUSALS = 10;
    /** Only a sample of the open calls is kept. A call that hangs keeps its place. */
    private static final int MAX_OPEN_CALLS = 1024;

    private final LongSupplier clockNanos;
    /** Has the kinds whose errors and times say something about the member. Its keys never change. */
    private final Map<Kind, Tally> tallies = new EnumMap<>(Kind.class);
    private final AtomicReferenceArray<OpenCall> open = new AtomicReferenceArray<>(MAX_OPEN_CALLS);
    private final AtomicInteger nextPlace = new AtomicInteger();
    private final Set<EventExecutor> eventLoops = ConcurrentHashMap.newKeySet();
    private final Set<Shape> succeededBefore = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean hasPutPassed = new AtomicBoolean();
    private final AtomicReference<String> fault = new AtomicReference<>();
    /** Calls that arrived earlier have met the old version or the update itself. Empty until the change is in place. */
    private volatile Optional<Long> judgedFromNanos = Optional.empty();

    /** Separates the calls that an existing problem refuses from others of their kind: during NOSPACE, a transaction succeeds only without a put. */
    private record Shape(String operation, boolean puts) {
        static Shape of(ClientCall call) {
            return new Shape(call.operation(), call.keys().stream().anyMatch(access -> access.use() == KeyAccess.Use.PUT));
        }
    }

    /** The ends of the calls of one kind, since they were last judged. */
    private static final class Tally {
        final AtomicLong answered = new AtomicLong();
        final AtomicLong failed = new AtomicLong();
        /** The calls with an ordinary error since the change, whose shape succeeded before it. */
        final AtomicLong refused = new AtomicLong();
        volatile boolean succeedsNow;
        volatile String lastRefusal = "";
        volatile String lastFailure = "";
        volatile long lastAnswerNanos;

        void clear() {
            answered.set(0);
            failed.set(0);
        }
    }

    ClientObserver(LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
        for (Kind kind : List.of(Kind.GET, Kind.LIST, Kind.WRITE, Kind.LEASE, Kind.RENEWAL)) {
            Tally tally = new Tally();
            tally.lastAnswerNanos = clockNanos.getAsLong();
            tallies.put(kind, tally);
        }
    }

    List<CallFilter> filters() {
        return List.of(new FirstFilter(), new LastFilter());
    }

    /** The change is in place. Only the first call counts. */
    void beginJudging() {
        judgedFromNanos = judgedFromNanos.or(() -> Optional.of(clockNanos.getAsLong()));
    }

    /** The event loops on which calls have arrived, and which still run. */
    List<EventExecutor> eventLoops() {
        eventLoops.removeIf(EventExecutor::isShuttingDown);
        return List.copyOf(eventLoops);
    }

    /** The first error that only a bug explains. */
    Optional<String> fault() {
        return Optional.ofNullable(fault.get());
    }

    /** Names a kind of calls of which most have failed. Each failure is reported once. */
    Optional<String> takeFailures() {
        Optional<String> found = Optional.empty();
        for (Tally tally : tallies.values()) {
            long failed = tally.failed.get();
            long answered = tally.answered.get();
            if (failed > answered && failed >= MIN_FAILURES) {
                found = Optional.of(failed + " of " + (failed + answered) + " calls of clients have failed, such as " + tally.lastFailure);
                tally.clear();
            } else if (failed <= answered) {
                tally.clear();
            }
            if (!tally.succeedsNow && tally.refused.get() >= MIN_REFUSALS) {
                found = Optional.of("calls of clients that succeeded before are all refused, such as " + tally.lastRefusal);
            }
        }
        return found;
    }

    /** True if a client's put has succeeded since the last call of this method. */
    boolean takePassedPut() {
        return hasPutPassed.getAndSet(false);
    }

    /** An election or a partition explains the failures so far. */
    void excuseFailures() {
        tallies.values().forEach(Tally::clear);
    }

    /** Names a call that was late at that time, and is still open. A busy member has such calls too, but it answers others of their kind meanwhile. */
    Optional<String> hangingSince(long thenNanos) {
        long nowNanos = clockNanos.getAsLong();
        for (int place = 0; place < MAX_OPEN_CALLS; place++) {
            OpenCall one = open.get(place);
            if (one != null && thenNanos - one.lateFromNanos > 0
                    && (one.lateFromNanos - tallies.get(one.call.kind()).lastAnswerNanos >= 0 || nowNanos - one.lateFromNanos >= HANG_TIMEOUT.toNanos())) {
                return Optional.of("a client's " + one.call.operation() + " has had no answer for "
                        + Duration.ofNanos(nowNanos - one.call.arrivedNanos()).toSeconds() + " s");
            }
        }
        return Optional.empty();
    }

    private boolean isJudged(ClientCall call) {
        return tallies.containsKey(call.kind()) && judgedFromNanos.filter(from -> call.arrivedNanos() - from >= 0).isPresent()
                && !call.client().isTrial();
    }

    private void count(EndedCall ended) {
        Tally tally = tallies.get(ended.call().kind());
        Optional<Refusal> refusal = ended.outcome().refusal();
        switch (refusal.map(RefusalKind::of).orElse(RefusalKind.ANSWER)) {
            case ANSWER -> {
                tally.answered.incrementAndGet();
                tally.lastAnswerNanos = ended.endedNanos();
                Shape shape = Shape.of(ended.call());
                if (refusal.isEmpty()) {
                    tally.succeedsNow = true;
                    hasPutPassed.compareAndSet(false, shape.puts);
                } else if (succeededBefore.contains(shape)) {
                    tally.lastRefusal = describe(ended.call(), refusal.get());
                    tally.refused.incrementAndGet();
                }
            }
            case TRANSIENT -> {
                tally.lastFailure = describe(ended.call(), refusal.orElseThrow());
                tally.failed.incrementAndGet();
            }
            case FAULT -> noteFault(ended.call(), refusal.orElseThrow());
            case ABANDONED, UNEXPLAINED -> {
                // The first says nothing. The second is judged by the last filter, which sees only the node's own errors.
            }
        }
    }

    private void noteFault(ClientCall call, Refusal refusal) {
        fault.compareAndSet(null, "a call of a client has failed: " + describe(call, refusal));
    }

    private static String describe(ClientCall call, Refusal refusal) {
        return call.operation() + " with \"" + refusal.text() + "\"";
    }

    /** A call that is in the sample, unless its place was taken. */
    private class OpenCall implements CallPermit {
        final ClientCall call;
        final long lateFromNanos;
        private final int place = Math.floorMod(nextPlace.getAndIncrement(), MAX_OPEN_CALLS);

        OpenCall(ClientCall call, long lateFromNanos) {
            this.call = call;
            this.lateFromNanos = lateFromNanos;
        }

        final CallPermit sampled() {
            open.compareAndSet(place, null, this);
            return this;
        }

        /** The answer has begun, and its client decides how long it takes. */
        @Override
        public final void pause(long pieceBytes) {
            open.compareAndSet(place, this, null);
        }

        @Override
        public void release(CallOutcome outcome) {
            open.compareAndSet(place, this, null);
        }
    }

    /** The filters of a stage are ordered by their names, and this one is before all letters. */
    private final class FirstFilter implements CallFilter {
        @Override
        public String name() {
            return "!rollout-trial";
        }

        @Override
        public Stage stage() {
            return Stage.LIMIT;
        }

        @Override
        public void admit(ClientCall call, Reply<CallPermit> reply) {
            EventExecutor loop = ThreadExecutorMap.currentExecutor();
            if (loop != null && !eventLoops.contains(loop)) {
                eventLoops.add(loop);
            }
            reply.accept(isJudged(call) && call.deadlineNanos().isPresent() ? new OpenCall(call, call.deadlineNanos().getAsLong()).sampled() : CallPermit.NONE);
        }

        @Override
        public void onEnd(EndedCall ended) {
            if (isJudged(ended.call())) {
                count(ended);
            } else if (judgedFromNanos.isEmpty() && tallies.containsKey(ended.call().kind()) && ended.outcome().refusal().isEmpty()) {
                succeededBefore.add(Shape.of(ended.call()));
            }
        }
    }

    /** Its name is after all letters. */
    private final class LastFilter implements CallFilter {
        @Override
        public String name() {
            return "~rollout-trial";
        }

        @Override
        public Stage stage() {
            return Stage.SCHEDULE;
        }

        @Override
        public void admit(ClientCall admitted, Reply<CallPermit> reply) {
            reply.accept(!isJudged(admitted) ? CallPermit.NONE : new OpenCall(admitted, clockNanos.getAsLong()) {
                @Override
                public void release(CallOutcome outcome) {
                    super.release(outcome);
                    outcome.refusal().filter(refusal -> RefusalKind.of(refusal) == RefusalKind.UNEXPLAINED).ifPresent(refusal -> noteFault(call, refusal));
                }
            }.sampled());
        }
    }
}
