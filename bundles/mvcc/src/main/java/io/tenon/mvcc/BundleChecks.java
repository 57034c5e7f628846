package io.tenon.mvcc;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.spi.call.FilterChain;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The checks of one kind that other bundles provide, and the requests that wait while one of these bundles is updated. Thread-safe. A request takes the lock
 * only during an update, and no request is answered under it.
 *
 * @param <C> the contract of the checks
 */
final class BundleChecks<C> {
    static final int MAX_WAITING_REQUESTS = 65_536;

    final Refusal absent;
    private final List<Bound<C>> present = new ArrayList<>();
    /** One element for each check that an update has removed. */
    private final List<Provider> awaited = new ArrayList<>();
    private final List<Waiter> waiting = new ArrayList<>();
    /** The first tick since a check is awaited. */
    private OptionalLong awaitedSinceNanos = OptionalLong.empty();
    /** False while no view of the keyspace is published. Calls arrive then when mvcc is updated or restored, and a check would count no keys. */
    private volatile boolean hasKeys;
    private volatile Optional<List<Bound<C>>> all = Optional.of(List.of());

    /** The bundle of a check. Equal for all its versions. */
    interface Provider {
        boolean isBeingReplaced();

        /** True if it is installed and does not run. After an update, this means that the rollback has failed too. */
        boolean isStopped();

        /** As the log and the shell call it. */
        String name();
    }

    record Bound<C>(C check, Provider provider) {
    }

    private record Waiter(Reply<?> reply, Runnable retry) {
    }

    /** @param subject the checked requests, for messages */
    BundleChecks(String subject) {
        absent = Refusal.of(StatusCode.UNAVAILABLE, "etcdserver: a check of " + subject + " has not come back from its update");
    }

    /** True if no check is present or awaited. Allocates nothing. */
    boolean isEmpty() {
        Optional<List<Bound<C>>> now = all;
        return now.isPresent() && now.get().isEmpty();
    }

    /** The checks that a request has to pass, which are mostly none. Empty while requests have to wait. */
    Optional<List<Bound<C>>> all() {
        return all;
    }

    void add(C check, Provider provider) {
        synchronized (this) {
            present.add(new Bound<>(check, provider));
            awaited.remove(provider);
            publish();
        }
        retryIfComplete();
    }

    synchronized void remove(C check, Provider provider) {
        if (present.removeIf(bound -> bound.check == check) && provider.isBeingReplaced()) {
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

    void onViewWithdrawn() {
        hasKeys = false;
        publish();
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
        take(_ -> true).forEach(waiter -> waiter.reply.refuse(absent));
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
