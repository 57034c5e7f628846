package io.tenon.mvcc;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.spi.call.FilterChain;
import io.tenon.spi.kv.DeleteCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The {@link DeleteCheck}s of other bundles, and the requests that wait while one of these bundles is updated. Thread-safe. A request takes the lock only
 * during an update, and no request is answered under it.
 */
final class DeleteChecks {
    static final int MAX_WAITING_REQUESTS = 65_536;
    static final Refusal ABSENT = Refusal.of(StatusCode.UNAVAILABLE, "etcdserver: a check of deletes has not come back from its update");

    private final List<DeleteCheck> present = new ArrayList<>();
    /** One element for each check that an update has removed. */
    private final List<Provider> awaited = new ArrayList<>();
    private final List<Waiter> waiting = new ArrayList<>();
    /** The first tick since a check is awaited. */
    private OptionalLong awaitedSinceNanos = OptionalLong.empty();
    /** False until the keyspace has published its first view. Calls arrive before that when mvcc itself is updated, and a check would count no keys. */
    private volatile boolean hasKeys;
    private volatile Optional<List<DeleteCheck>> all = Optional.of(List.of());

    /** The bundle of a check. Equal for all its versions. */
    interface Provider {
        boolean isBeingReplaced();

        /** True if it is installed and does not run. After an update, this means that the rollback has failed too. */
        boolean isStopped();
    }

    private record Waiter(Reply<?> reply, Runnable retry) {
    }

    /** The checks that a request has to pass, which are mostly none. Empty while requests have to wait. */
    Optional<List<DeleteCheck>> all() {
        return all;
    }

    void add(DeleteCheck check, Provider provider) {
        synchronized (this) {
            present.add(check);
            awaited.remove(provider);
            publish();
        }
        retryIfComplete();
    }

    synchronized void remove(DeleteCheck check, Provider provider) {
        if (present.remove(check) && provider.isBeingReplaced()) {
            awaited.add(provider);
        }
        publish();
    }

    void onViewPublished() {
        if (!hasKeys) {
            hasKeys = true;
            publish();
            retryIfComplete();
        }
    }

    private synchronized void publish() {
        all = awaited.isEmpty() && (hasKeys || present.isEmpty()) ? Optional.of(List.copyOf(present)) : Optional.empty();
        if (all.isPresent()) {
            awaitedSinceNanos = OptionalLong.empty();
        }
    }

    /** Runs {@code retry} on any thread when no check is awaited any more, or refuses the request. */
    void await(Reply<?> reply, Runnable retry) {
        if (enqueue(new Waiter(reply, retry))) {
            retryIfComplete();
        } else {
            reply.refuse(Refusals.TOO_MANY_REQUESTS);
        }
    }

    private synchronized boolean enqueue(Waiter waiter) {
        return waiting.size() < MAX_WAITING_REQUESTS && waiting.add(waiter);
    }

    /** Ends the wait for a version that runs without a check. After {@link FilterChain#SUCCESSOR_TIMEOUT}, refuses requests until the check is back. */
    void tick(long nowNanos) {
        if (all.isPresent()) {
            return;
        }
        boolean overdue;
        synchronized (this) {
            awaitedSinceNanos = OptionalLong.of(awaitedSinceNanos.orElse(nowNanos));
            overdue = nowNanos - awaitedSinceNanos.getAsLong() >= FilterChain.SUCCESSOR_TIMEOUT.toNanos();
            awaited.removeIf(provider -> !provider.isBeingReplaced() && !provider.isStopped());
            publish();
        }
        retryIfComplete();
        take(waiter -> !waiter.reply.isWanted()).forEach(waiter -> waiter.reply.refuse(Refusals.REQUEST_CANCELED));
        if (overdue) {
            refuseWaiting();
        }
    }

    void refuseWaiting() {
        take(_ -> true).forEach(waiter -> waiter.reply.refuse(ABSENT));
    }

    synchronized int waitingCount() {
        return waiting.size();
    }

    private void retryIfComplete() {
        if (all.isPresent()) {
            take(_ -> true).forEach(waiter -> waiter.retry.run());
        }
    }

    private synchronized List<Waiter> take(Predicate<Waiter> condition) {
        Map<Boolean, List<Waiter>> byCondition = waiting.stream().collect(Collectors.partitioningBy(condition));
        waiting.clear();
        waiting.addAll(byCondition.get(false));
        return byCondition.get(true);
    }
}
