package io.tenon.runtime.host.slot;

import io.tenon.api.Refusal;
import io.tenon.api.RefusedException;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** The providers of one contract, and the calls that wait for them or run in them. {@link ProxyCalls} makes the calls. Thread-safe. */
final class ProxySlot {
    /** How long a stopping provider waits for its running calls. New calls wait meanwhile, so this is well below their own limit. */
    static final long DRAIN_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** After this time without a provider, its bundle counts as stopped and not as being replaced. */
    static final long REPLACEMENT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final Comparator<ProvidedService> BEST_FIRST = Comparator.<ProvidedService>comparingLong(provider -> -(long) provider.origin.ranking)
            .thenComparingLong(provider -> provider.origin.serviceId);

    final SlotQueue<ProvidedService> queue;
    private final LongSupplier clock;
    private final LongPredicate isInstalled;
    private final List<ProvidedService> providers = new ArrayList<>();
    private volatile Optional<Departure> lastDeparture = Optional.empty();

    /** The bundle and the properties of a provider's service. */
    record Origin(long bundleId, int ranking, long serviceId) {
    }

    private record Departure(long bundleId, long timeNanos) {
    }

    /** @param isInstalled whether the bundle with an id is still installed */
    ProxySlot(String contract, LongSupplier clock, LongPredicate isInstalled) {
        queue = new SlotQueue<>(contract);
        this.clock = clock;
        this.isInstalled = isInstalled;
    }

    synchronized ProvidedService add(Object service, Origin origin) {
        ProvidedService provider = new ProvidedService(service, origin);
        providers.add(provider);
        providers.stream().min(BEST_FIRST).ifPresent(queue::provide);
        return provider;
    }

    /** Blocks until the provider's running calls have ended, or for this time. No call begins in it after that. */
    void remove(ProvidedService provider, long timeoutNanos) {
        synchronized (this) {
            providers.remove(provider);
            lastDeparture = Optional.of(new Departure(provider.origin.bundleId, clock.getAsLong()));
            providers.stream().min(BEST_FIRST).ifPresentOrElse(queue::provide, () -> queue.withdraw(provider));
        }
        Refusal stopped = Refusal.of(StatusCode.UNAVAILABLE, "the provider of " + queue.contract() + " was stopped before it answered");
        provider.drain(timeoutNanos).forEach(call -> call.reply().ifPresent(reply -> queue.refuse(reply, stopped)));
    }

    /** Whether a call should wait for a provider. */
    boolean isBeingReplaced() {
        return lastDeparture.filter(last -> clock.getAsLong() - last.timeNanos < REPLACEMENT_TIMEOUT_NANOS && isInstalled.test(last.bundleId)).isPresent();
    }

    /** The provider in place. Blocks while it is replaced. */
    Optional<ProvidedService> await() {
        try {
            return queue.provider().or(() -> isBeingReplaced() ? Optional.of(queue.await()) : queue.provider());
        } catch (RefusedException late) {
            return Optional.empty();
        }
    }

    /** A call that a stopping provider waits for. */
    interface RunningCall {

        /** The reply to refuse if the provider does not answer in time; empty for a blocking call. */
        default Optional<Reply<?>> reply() {
            return Optional.empty();
        }
    }

    /** One service object. Nothing else in the kernel refers to the classes of its bundle. */
    final class ProvidedService {
        final Object service;
        private final Origin origin;
        private final Map<String, Optional<Method>> methods = new ConcurrentHashMap<>();
        private final Set<RunningCall> running = new HashSet<>();
        private boolean stopping;

        private ProvidedService(Object service, Origin origin) {
            this.service = service;
            this.origin = origin;
        }

        /** The method of the provider's copy of the contract that has this {@link ProxyCalls#signature}. */
        Optional<Method> method(String signature) {
            return methods.computeIfAbsent(signature, _ -> supertypes(service.getClass()).filter(type -> type.getName().equals(queue.contract()))
                    .flatMap(contract -> Stream.of(contract.getMethods()))
                    .filter(method -> ProxyCalls.signature(method).equals(signature) && method.trySetAccessible()).findFirst());
        }

        private static Stream<Class<?>> supertypes(Class<?> type) {
            return Stream.concat(Stream.of(type), Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                    .flatMap(ProvidedService::supertypes));
        }

        /**
         * @return false if the provider stops; the queue has then withdrawn it already
         * @throws RefusedException too many calls are unanswered
         */
        synchronized boolean begin(RunningCall call) {
            if (running.size() >= SlotQueue.MOST_CALLS) {
                throw Refusal.of(StatusCode.RESOURCE_EXHAUSTED, "the provider of " + queue.contract() + " has too many unanswered calls").asException();
            }
            return !stopping && running.add(call);
        }

        synchronized void end(RunningCall call) {
            if (running.remove(call) && stopping) {
                notifyAll();
            }
        }

        /** Returns the calls that have not ended in time. */
        private synchronized List<RunningCall> drain(long timeoutNanos) {
            stopping = true;
            long deadline = System.nanoTime() + timeoutNanos;
            try {
                for (long left = timeoutNanos; left > 0 && !running.isEmpty(); left = deadline - System.nanoTime()) {
                    TimeUnit.NANOSECONDS.timedWait(this, left);
                }
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
            return List.copyOf(running);
        }
    }
}
