package io.tenon.spi.call;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The calls that wait for the next version of a {@linkplain CallFilter#isMandatory mandatory} filter. Thread-safe; it answers outside of its lock. */
final class SuccessorQueue {
    private static final int MAX_WAITING_CALLS = 65_536;

    private final Refusal absent;
    private final long deadlineNanos;
    private final List<Reply<GuardedFilter>> waiting = new ArrayList<>();
    private Optional<GuardedFilter> successor = Optional.empty();

    /** @param deadlineNanos from then on calls are refused, until a successor comes */
    SuccessorQueue(String name, long deadlineNanos) {
        this.deadlineNanos = deadlineNanos;
        absent = Refusal.of(StatusCode.UNAVAILABLE, "etcdserver: the call filter " + name + " has not come back from its update");
    }

    void await(Reply<GuardedFilter> reply, long nowNanos) {
        Optional<GuardedFilter> known;
        synchronized (this) {
            known = successor;
            if (known.isEmpty() && nowNanos - deadlineNanos < 0 && waiting.size() < MAX_WAITING_CALLS) {
                waiting.add(reply);
                return;
            }
        }
        known.ifPresentOrElse(reply::accept, () -> reply.refuse(absent));
    }

    void handTo(GuardedFilter next) {
        synchronized (this) {
            successor = Optional.of(next);
        }
        take(_ -> true).forEach(reply -> reply.accept(next));
    }

    void expire(long nowNanos) {
        take(reply -> nowNanos - deadlineNanos >= 0 || !reply.isWanted()).forEach(reply -> reply.refuse(reply.isWanted() ? absent : Refusals.REQUEST_CANCELED));
    }

    private synchronized List<Reply<GuardedFilter>> take(Predicate<Reply<GuardedFilter>> condition) {
        Map<Boolean, List<Reply<GuardedFilter>>> byCondition = waiting.stream().collect(Collectors.partitioningBy(condition));
        waiting.clear();
        waiting.addAll(byCondition.get(false));
        return byCondition.get(true);
    }
}
