package io.tenon.spi.call;

import io.tenon.api.LogPace;
import io.tenon.api.call.EndedCall;
import io.tenon.api.status.BundleFaults;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One version of a filter. Its exceptions reach no call, and no call reaches it after {@link #close}. Thread-safe. */
final class GuardedFilter {
    private static final Logger LOG = LoggerFactory.getLogger(GuardedFilter.class);
    private static final long CLOSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(100);
    /** The grace of a filter is counted in calls of {@link #expire}, so that a pause of the process does not use it up. */
    private static final int MIN_OVERDUE_TICKS = 10;

    private final CallFilter filter;
    private final LongSupplier clockNanos;
    private final String name;
    private final CallFilter.Stage stage;
    private final boolean mandatory;
    private final boolean strict;
    private final LogPace pace = new LogPace();
    /** The methods of the filter and of its permits that are running. */
    private final AtomicInteger running = new AtomicInteger();
    /** Each with the number of times that {@link #expire} has found it overdue. */
    private final Map<FilteredCall.Question, Integer> unanswered = new ConcurrentHashMap<>();
    private volatile boolean closed;
    /** Present if calls wait for the next version. Set before the filter is closed. */
    private volatile Optional<SuccessorQueue> successorQueue = Optional.empty();

    /** The result of calling a method of the filter. */
    enum Result { RETURNED, THREW, CLOSED }

    GuardedFilter(CallFilter filter, LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
        this.filter = filter;
        name = filter.name();
        stage = filter.stage();
        mandatory = filter.isMandatory();
        strict = filter.isStrict();
    }

    String name() {
        return name;
    }

    CallFilter.Stage stage() {
        return stage;
    }

    boolean isStrict() {
        return strict;
    }

    /** True if the filter is there to refuse calls, so none may pass because it has failed. */
    boolean isProtection() {
        return stage == CallFilter.Stage.LIMIT || mandatory || strict;
    }

    /** The bundle is being updated. */
    void expectSuccessor(long deadlineNanos) {
        if (mandatory) {
            successorQueue = Optional.of(new SuccessorQueue(name, deadlineNanos));
        }
    }

    Optional<SuccessorQueue> successorQueue() {
        return successorQueue;
    }

    boolean guards(CallFilter other) {
        return filter == other;
    }

    /** Runs a method of the filter or of one of its permits, unless the filter is closed. */
    Result run(Consumer<CallFilter> method) {
        running.incrementAndGet();
        try {
            if (closed) {
                return Result.CLOSED;
            }
            method.accept(filter);
            return Result.RETURNED;
        } catch (Throwable bug) {
            if (!BundleFaults.report(BundleFaults.Kind.EXCEPTION, filter, bug)) {
                pace.pass(System.nanoTime()).ifPresent(leftOut -> LOG.error("call filter failed filter={} left-out={}", name, leftOut, bug));
            }
            return Result.THREW;
        } finally {
            running.decrementAndGet();
        }
    }

    /** False if the filter is closed, and has not seen this end. */
    boolean onEnd(EndedCall ended) {
        return run(open -> open.onEnd(ended)) != Result.CLOSED;
    }

    /** Records a question that the filter has left open, so that {@link #close} can answer it. */
    void remember(FilteredCall.Question question) {
        unanswered.put(question, 0);
        if (closed) {
            question.onClosed();
        }
        if (question.isAnswered()) {
            forget(question);
        }
    }

    void forget(FilteredCall.Question question) {
        unanswered.remove(question);
    }

    /** Ends the calls that the filter has forgotten, which would keep their memory and the permits of other filters for ever. */
    void expire() {
        unanswered.forEach((question, ticks) -> {
            if (question.isOverdue() && unanswered.replace(question, ticks, ticks + 1) && ticks == MIN_OVERDUE_TICKS) {
                report(BundleFaults.Kind.NO_ANSWER, "has not answered a call");
                question.fail();
            }
        });
    }

    void report(BundleFaults.Kind kind, String mistake) {
        BundleFaults.report(kind, filter, new IllegalStateException("the call filter " + name + " " + mistake));
    }

    /** Waits for the running methods, because an end that reached the filter after its bundle has stopped would be lost. */
    void close() {
        closed = true;
        long deadlineNanos = clockNanos.getAsLong() + CLOSE_TIMEOUT_NANOS;
        while (running.get() > 0 && clockNanos.getAsLong() - deadlineNanos < 0) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        unanswered.keySet().forEach(FilteredCall.Question::onClosed);
    }
}
