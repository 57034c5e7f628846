package io.tenon.spi.call;

import io.tenon.api.Reply;
import io.tenon.api.call.CallProgress;
import io.tenon.api.call.ClientCall;
import io.tenon.api.call.EndedCall;
import io.tenon.spi.state.Handover;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Sees the calls of clients on all edges: it admits each now or later, and observes its end (ADR 71). Registered as a service of an immediate component. It
 * decides before a request is logged, so it cannot make the members differ.
 *
 * <p>The methods are called on any thread, mostly on the event loops of the clients, and several at once. They never block, and take a microsecond or two. An
 * exception or error is logged. If {@link #admit} throws it before it has answered, the call is refused, unless the filter only {@linkplain Stage#SCHEDULE
 * schedules} calls, and is neither mandatory nor strict. Renewals and probes still go on, so that a bug lets no lease expire and fails no health check.
 *
 * <p>When the service is unregistered, the kernel lets the calls go on that still wait for it, and uses none of its permits any more. It keeps the ends of
 * calls for the next filter with the same {@link #name}, within limits of time and memory, so that an update of the bundle loses none.
 *
 * <p>A call whose {@link #admit} never answers waits. Unless the filter {@linkplain #isStrict is strict}, the call ends after its client has given up, but not
 * before 10 s. Renewals wait for a missing answer too, so short leases may expire.
 */
@ConsumerType
public interface CallFilter {

    /** The order in which filters admit a call. */
    enum Stage {
        /** The filter only observes, and {@link #admit} is not called. */
        NONE,
        /** The filter refuses calls, or delays them by a rule that does not depend on the node's load. */
        LIMIT,
        /** The filter shares the node among the calls that the other filters have admitted. */
        SCHEDULE
    }

    /** The same in every version of the bundle, and different from those of other filters. Read once. */
    String name();

    /** Read once. */
    default Stage stage() {
        return Stage.NONE;
    }

    /**
     * True if calls must not bypass this filter while its bundle is updated. They wait for the next filter with this name then, except for renewals and probes.
     * If none has come after {@link FilterChain#SUCCESSOR_TIMEOUT}, they are refused until one comes. An operator can still stop the bundle. Read once.
     */
    default boolean isMandatory() {
        return isStrict();
    }

    /**
     * True if a call is also refused when {@link #admit} has not answered after about {@link FilterChain#ANSWER_TIMEOUT}. Renewals and probes go on then. By
     * default, a strict filter is also mandatory. Read once.
     */
    default boolean isStrict() {
        return false;
    }

    /**
     * The state for the next filter with this name. Called when the service is unregistered, so the filter may complete the result later, when its own threads
     * have ended. It has to complete it, and not with an exception. The kernel keeps the state until a successor comes, so the filter has to bound its size.
     */
    default CompletionStage<Optional<Handover>> handover() {
        return CompletableFuture.completedStage(Optional.empty());
    }

    /**
     * Called once, before this filter sees any call.
     *
     * @param previous the {@link #handover} of the previous filter with this name; it is complete and empty if there was none
     */
    default void takeOver(CompletionStage<Optional<Handover>> previous) {
    }

    /**
     * Decides about a call.
     *
     * @param reply answered before this returns, or later on any thread. A filter that delays calls refuses those that are no longer wanted. Only the
     *              first answer counts
     */
    default void admit(ClientCall call, Reply<CallPermit> reply) {
        reply.accept(CallPermit.NONE);
    }

    /** A command of the shell begins. If it stops this filter, only a successor sees its end. */
    default void onCommand(ClientCall command) {
    }

    /** A call has ended: it was answered, or refused by the gate, a filter or the node. It may have begun before this filter was registered. */
    default void onEnd(EndedCall ended) {
    }

    /** A long answer is still being sent, and has come this much further since its arrival or the last report. Called at most twice a second for a call. */
    default void onProgress(ClientCall call, CallProgress added) {
    }

    /** Events were sent to the watcher that this call has created, perhaps before this filter was registered. */
    default void onEvents(ClientCall watcher, int events, long sizeBytes) {
    }

    /** This many calls have ended since the previous filter with this name went, and could not be kept for this one. */
    default void onMissed(long calls) {
    }

    /**
     * The node stops in an orderly way, and has answered its clients. The process may end before it has stopped all bundles, so a filter saves its data now. A
     * few calls may still end afterwards. Only this method may block.
     *
     * @param deadlineNanos when it has to return, by {@link System#nanoTime}
     */
    default void onStop(long deadlineNanos) {
    }
}
