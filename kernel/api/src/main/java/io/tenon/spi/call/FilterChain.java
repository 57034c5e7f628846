package io.tenon.spi.call;

import io.tenon.api.Reply;
import io.tenon.api.call.AdmittedCall;
import io.tenon.api.call.CallOutcome;
import io.tenon.api.call.CallProgress;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.ClientCalls;
import io.tenon.api.call.EndedCall;
import io.tenon.api.memory.HeapBudget;
import io.tenon.spi.state.Handover;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * The {@link ClientCalls} of a node: it passes calls through the filters that were added (ADR 71). The kernel has one, and the tests of edges and filters make
 * their own. Thread-safe. A call takes no lock of the chain unless a filter is being replaced.
 */
public final class FilterChain implements ClientCalls {
    /** How long the ends of calls are kept for the successor of a filter. The update of a bundle takes less, even if it goes back to the old version. */
    public static final Duration SUCCESSOR_TIMEOUT = Duration.ofSeconds(30);
    /** A call that has waited this long for a filter is refused, if its client has given up or if the filter is strict. */
    public static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);

    private final long maxBacklogBytes;
    private final LongSupplier clockNanos;
    /** Includes the closed filters whose calls wait for a successor. */
    private final List<GuardedFilter> filters = new ArrayList<>();
    /** The ends that were lost, by the name of a filter whose successor has not come in time. */
    private final Map<String, Long> missed = new HashMap<>();
    /** The state of removed filters, by name, until a successor takes it. */
    private final Map<String, CompletionStage<Optional<Handover>>> handovers = new ConcurrentHashMap<>();
    /** In the order of their stages. Both arrays are replaced as a whole. */
    private volatile GuardedFilter[] admitting = {};
    private volatile EndReceiver[] receivers = {};

    /** A chain that fits this process. */
    public FilterChain() {
        this(HeapBudget.OPEN_CALLS.bytes() / 4, System::nanoTime);
    }

    /** @param maxBacklogBytes limits the memory of the ends that are kept for the successor of one filter */
    public FilterChain(long maxBacklogBytes, LongSupplier clockNanos) {
        this.maxBacklogBytes = maxBacklogBytes;
        this.clockNanos = clockNanos;
    }

    /** Adds a filter. Before this returns, the filter gets the state and the ends that were kept for it. */
    public void add(CallFilter filter) {
        GuardedFilter added = new GuardedFilter(filter, clockNanos);
        CompletionStage<Optional<Handover>> previous = handovers.remove(added.name());
        added.run(next -> next.takeOver(Objects.requireNonNullElse(previous, CompletableFuture.completedStage(Optional.empty()))));
        receiverFor(added).handTo(added);
        takePredecessors(added).forEach(old -> old.successorQueue().orElseThrow().handTo(added));
    }

    /** Puts the filter in the place of those that wait for it, in one step, so that each call is admitted exactly once. */
    private synchronized List<GuardedFilter> takePredecessors(GuardedFilter added) {
        List<GuardedFilter> replaced = filters.stream().filter(old -> old.successorQueue().isPresent() && old.name().equals(added.name())).toList();
        filters.removeAll(replaced);
        filters.add(added);
        orderFilters();
        return replaced;
    }

    private synchronized EndReceiver receiverFor(GuardedFilter added) {
        for (EndReceiver receiver : receivers) {
            if (receiver.reserveFor(added)) {
                return receiver;
            }
        }
        Long lost = missed.remove(added.name());
        EndReceiver receiver = new EndReceiver(added, maxBacklogBytes, lost == null ? 0 : lost);
        List<EndReceiver> all = new ArrayList<>(List.of(receivers));
        all.add(receiver);
        receivers = all.toArray(EndReceiver[]::new);
        return receiver;
    }

    /** Removes a filter, and lets the calls go on that wait for it. Blocks until its running methods have returned, so a filter must not call this. */
    public void remove(CallFilter filter) {
        present().stream().filter(one -> one.guards(filter)).forEach(one -> one.run(old -> handovers.put(one.name(), old.handover())));
        takeOut(filter).forEach(GuardedFilter::close);
    }

    /** As {@link #remove}, for a filter whose bundle is being updated. If it is {@linkplain CallFilter#isMandatory mandatory}, calls wait for its successor. */
    public void removeForUpdate(CallFilter filter) {
        present().stream().filter(one -> one.guards(filter)).forEach(one -> one.expectSuccessor(nowNanos() + SUCCESSOR_TIMEOUT.toNanos()));
        remove(filter);
    }

    /** Refuses the calls that have waited too long for an answer or a successor, or are no longer wanted. The kernel calls it at least twice a second. */
    public void expire() {
        for (GuardedFilter filter : admitting) {
            filter.successorQueue().ifPresent(queue -> queue.expire(nowNanos()));
            filter.expire();
        }
    }

    private synchronized List<GuardedFilter> takeOut(CallFilter filter) {
        List<GuardedFilter> gone = filters.stream().filter(present -> present.guards(filter)).toList();
        filters.removeIf(one -> one.guards(filter) && one.successorQueue().isEmpty());
        orderFilters();
        for (EndReceiver receiver : receivers) {
            gone.forEach(one -> receiver.vacate(one, nowNanos() + SUCCESSOR_TIMEOUT.toNanos()));
        }
        return gone;
    }

    /** Calls {@link CallFilter#onStop} of each filter, and blocks meanwhile. */
    public void stop(long deadlineNanos) {
        present().forEach(one -> one.run(filter -> filter.onStop(deadlineNanos)));
    }

    private synchronized List<GuardedFilter> present() {
        return List.copyOf(filters);
    }

    private void orderFilters() {
        admitting = filters.stream().filter(filter -> filter.stage() != CallFilter.Stage.NONE)
                .sorted(Comparator.comparing(GuardedFilter::stage).thenComparing(GuardedFilter::name)).toArray(GuardedFilter[]::new);
    }

    /** Also true while the ends of calls are kept for the successor of a filter. */
    @Override
    public boolean hasFilters() {
        return receivers.length > 0;
    }

    @Override
    public void admit(ClientCall call, Reply<AdmittedCall> reply) {
        new FilteredCall(this, admitting, call, reply).askFrom(0);
    }

    @Override
    public void announce(ClientCall command) {
        present().forEach(one -> one.run(filter -> filter.onCommand(command)));
    }

    @Override
    public void report(ClientCall call, CallOutcome outcome) {
        ended(new EndedCall(call, outcome, 0, nowNanos()));
    }

    @Override
    public void reportEvents(ClientCall watcher, int events, long sizeBytes) {
        for (EndReceiver receiver : receivers) {
            receiver.runIfPresent(filter -> filter.onEvents(watcher, events, sizeBytes));
        }
    }

    long nowNanos() {
        return clockNanos.getAsLong();
    }

    void progressed(ClientCall call, CallProgress added) {
        for (EndReceiver receiver : receivers) {
            receiver.runIfPresent(filter -> filter.onProgress(call, added));
        }
    }

    void ended(EndedCall ended) {
        for (EndReceiver receiver : receivers) {
            if (!receiver.onEnd(ended)) {
                giveUp(receiver, ended.endedNanos());
            }
        }
    }

    /** The end of a call finds that no successor has come, so an idle node needs no timer. */
    private synchronized void giveUp(EndReceiver receiver, long nowNanos) {
        List<EndReceiver> all = new ArrayList<>(List.of(receivers));
        // Without any receiver, the edges would not ask for admission.
        boolean isAwaited = filters.stream().anyMatch(filter -> filter.successorQueue().isPresent() && filter.name().equals(receiver.name()));
        if (!isAwaited && receiver.isOverdue(nowNanos) && all.remove(receiver)) {
            receivers = all.toArray(EndReceiver[]::new);
            missed.merge(receiver.name(), receiver.undelivered(), Long::sum);
        }
    }
}
