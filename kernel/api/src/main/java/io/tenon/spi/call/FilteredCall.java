package io.tenon.spi.call;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.call.AdmittedCall;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.CallProgress;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.EndedCall;
import io.tenon.api.status.BundleFaults;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/**
 * One call on its way through the filters that were present when it began. It takes no lock, because a filter lets one call go on while it ends another, and
 * two threads would then take the locks of two calls in opposite orders.
 */
final class FilteredCall implements AdmittedCall {
    /** The state of a question that its filter has left open. */
    private static final Object OPEN = new Object();
    /** The answer to a question whose filter was removed. */
    private static final Object CLOSED = new Object();
    /** The answer to a question whose filter has thrown, or has not answered in time. */
    private static final Object FAILED = new Object();
    private static final long PROGRESS_INTERVAL_NANOS = Duration.ofMillis(500).toNanos();

    private final FilterChain chain;
    /** Shared with other calls, so it is copied when a successor takes the place of a filter. That happens only before the call is admitted. */
    private GuardedFilter[] filters;
    /** By the index of their filters; null if the filter has given none. */
    private final CallPermit[] permits;
    private final ClientCall call;
    private final Reply<AdmittedCall> reply;
    /** One until the call ends, and one more while a permit is asked to resume. The last one releases the permits, so none is used by two threads. */
    private final AtomicInteger holds = new AtomicInteger(1);
    private volatile CallOutcome outcome;
    private volatile long queuedNanos;
    /** The last question that a filter has left open; null if there was none. */
    private volatile Question delayed;
    /** Both are written by the edge when it pauses the call, before the end. */
    private long sentBytes;
    private CallProgress reported = CallProgress.NONE;

    FilteredCall(FilterChain chain, GuardedFilter[] filters, ClientCall call, Reply<AdmittedCall> reply) {
        this.chain = chain;
        this.filters = filters;
        this.permits = new CallPermit[filters.length];
        this.call = call;
        this.reply = reply;
    }

    /** Asks this filter and the following ones to admit the call. */
    void askFrom(int index) {
        if (index == filters.length) {
            reply.accept(this);
            return;
        }
        Question question = new Question(filters[index]) {
            @Override
            void goOn(Object answer) {
                if (answer instanceof Refusal refusal) {
                    endRefused(refusal);
                } else if (answer == CLOSED) {
                    askSuccessor(index);
                } else if (answer == FAILED && !reply.isWanted()) {
                    endRefused(Refusals.REQUEST_CANCELED);
                } else if (answer == FAILED && filters[index].isProtection() && !mayBypassFilter()) {
                    endRefused(Refusal.of(StatusCode.INTERNAL, "etcdserver: the call filter " + filters[index].name() + " has failed"));
                } else {
                    permits[index] = answer == CallPermit.NONE || answer == FAILED ? null : (CallPermit) answer;
                    askFrom(index + 1);
                }
            }
        };
        question.asked(filters[index].run(filter -> filter.admit(call, question)));
    }

    /** The filter was removed before it has decided. The call goes on without it, unless it is mandatory and is being updated. */
    private void askSuccessor(int index) {
        Optional<SuccessorQueue> queue = filters[index].successorQueue();
        if (queue.isEmpty() || mayBypassFilter()) {
            askFrom(index + 1);
            return;
        }
        long sinceNanos = chain.nowNanos();
        queue.get().await(reply.step(successor -> {
            countWait(sinceNanos);
            filters = filters.clone();
            filters[index] = successor;
            askFrom(successor.stage() == CallFilter.Stage.NONE ? index + 1 : index);
        }, this::endRefused), sinceNanos);
    }

    private boolean mayBypassFilter() {
        return call.kind() == ClientCall.Kind.RENEWAL || call.kind() == ClientCall.Kind.PROBE;
    }

    private void endRefused(Refusal refusal) {
        end(CallOutcome.refused(refusal));
        reply.refuse(refusal);
    }

    private void countWait(long sinceNanos) {
        long beforeNanos = queuedNanos;
        queuedNanos = beforeNanos + chain.nowNanos() - sinceNanos;
    }

    @Override
    public void pause(long pieceBytes) {
        sentBytes += pieceBytes;
        long totalNanos = chain.nowNanos() - call.arrivedNanos();
        if (outcome == null && totalNanos - reported.nanos() >= PROGRESS_INTERVAL_NANOS) {
            chain.progressed(call, new CallProgress(totalNanos - reported.nanos(), sentBytes - reported.responseBytes()));
            reported = new CallProgress(totalNanos, sentBytes);
        }
        for (int index = 0; index < permits.length && outcome == null; index++) {
            CallPermit permit = permits[index];
            if (permit != null) {
                filters[index].run(_ -> permit.pause(pieceBytes));
            }
        }
    }

    @Override
    public void resume(Runnable next) {
        resumeFrom(0, next);
    }

    private void resumeFrom(int index, Runnable next) {
        if (outcome != null) {
            return;
        }
        if (index == permits.length) {
            next.run();
        } else if (permits[index] == null) {
            resumeFrom(index + 1, next);
        } else if (holds.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0) {
            Question question = new Question(filters[index]) {
                @Override
                void goOn(Object answer) {
                    resumeFrom(index + 1, next);
                }

                // The end of the call answers this question.
                @Override
                boolean isOverdue() {
                    return false;
                }
            };
            GuardedFilter.Result result = filters[index].run(_ -> permits[index].resume(question::pass));
            letGo();
            question.asked(result);
        }
    }

    @Override
    public void end(CallOutcome given) {
        if (outcome == null) {
            outcome = given;
            letGo();
        }
    }

    private void letGo() {
        if (holds.decrementAndGet() > 0) {
            return;
        }
        if (delayed != null) {
            delayed.pass();
        }
        for (int index = permits.length - 1; index >= 0; index--) {
            CallPermit permit = permits[index];
            if (permit != null) {
                filters[index].run(_ -> permit.release(outcome));
            }
        }
        chain.ended(new EndedCall(call, outcome, queuedNanos, chain.nowNanos(), reported));
    }

    /**
     * Asks one filter whether the call may begin or resume. Only the first answer counts. If it comes at once, the call goes on after the filter's method has
     * returned, and the question costs neither a look at the clock nor an entry in a table.
     */
    abstract class Question implements Reply<CallPermit> {
        private final GuardedFilter filter;
        /** Null while the filter is asked, then perhaps {@link #OPEN}, and in the end a permit, a refusal, {@link #CLOSED} or {@link #FAILED}. */
        private final AtomicReference<Object> state = new AtomicReference<>();
        private long sinceNanos;

        Question(GuardedFilter filter) {
            this.filter = filter;
        }

        abstract void goOn(Object answer);

        /** The filter's method has returned. */
        final void asked(GuardedFilter.Result result) {
            if (result == GuardedFilter.Result.CLOSED) {
                onClosed();
            } else if (result == GuardedFilter.Result.THREW) {
                fail();
            }
            if (state.get() == null) {
                sinceNanos = chain.nowNanos();
                delayed = this;
                if (state.compareAndSet(null, OPEN)) {
                    filter.remember(this);
                    if (outcome != null) {
                        pass();
                    }
                    return;
                }
            }
            goOn(state.get());
        }

        /** Lets the call go on without a new permit. */
        final void pass() {
            answer(CallPermit.NONE);
        }

        final void onClosed() {
            answer(CLOSED);
        }

        final void fail() {
            answer(FAILED);
        }

        /** A filter that is not strict may delay a call for as long as its client waits. */
        boolean isOverdue() {
            return chain.nowNanos() - sinceNanos >= FilterChain.ANSWER_TIMEOUT.toNanos() && (filter.isStrict() || !isWanted());
        }

        final boolean isAnswered() {
            Object now = state.get();
            return now != null && now != OPEN;
        }

        @Override
        public final void accept(CallPermit permit) {
            answerOfFilter(permit);
        }

        @Override
        public final void refuse(Refusal refusal) {
            answerOfFilter(refusal);
        }

        @Override
        public final boolean isWanted() {
            return reply.isWanted();
        }

        private void answerOfFilter(Object answer) {
            if (answer(Objects.requireNonNull(answer, "the answer of a call filter")) || state.get() == CLOSED) {
                return;
            }
            if (state.get() != FAILED) {
                filter.report(BundleFaults.Kind.SECOND_ANSWER, "has answered a call twice");
            } else if (answer instanceof CallPermit late) {
                // The call does not use this permit, and the filter would count it as running for ever.
                filter.run(_ -> late.release(CallOutcome.refused(Refusals.REQUEST_CANCELED)));
            }
        }

        /** False if the question had an answer already. */
        private boolean answer(Object answer) {
            boolean atOnce = state.compareAndSet(null, answer);
            if (!atOnce && state.compareAndSet(OPEN, answer)) {
                filter.forget(this);
                countWait(sinceNanos);
                goOn(answer);
                return true;
            }
            return atOnce;
        }
    }
}
