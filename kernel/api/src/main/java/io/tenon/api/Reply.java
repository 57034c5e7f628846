package io.tenon.api;

import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Receives an answer. Exactly one of the two methods is called, once, on any thread; both return at once and never throw.
 *
 * @param <T> the answer
 */
public interface Reply<T> {

    void accept(T answer);

    void refuse(Refusal refusal);

    /**
     * False once the caller has given up: it has cancelled the call, its deadline has passed, or its connection has closed. No attempt to carry the request out
     * begins after that (ADR 46). The reply is still answered, often with {@link Refusals#REQUEST_CANCELED}. Thread-safe, and as cheap as reading a field.
     */
    default boolean isWanted() {
        return true;
    }

    /** Reports time for which a thread of the node has worked for this call alone, before the answer. One thread at a time calls it. */
    default void onWork(long nanos) {
    }

    /** The reply of one step of this call: it is wanted as long as this one, and its refusal ends the call. */
    default <S> Reply<S> step(Consumer<? super S> onAnswer) {
        return step(onAnswer, this::refuse);
    }

    /** The reply of one step of this call: it calls one of these functions, and is wanted as long as this one. */
    default <S> Reply<S> step(Consumer<? super S> onAnswer, Consumer<Refusal> onRefusal) {
        return derive(onAnswer, onRefusal, () -> true);
    }

    /** The same reply, for a caller that waits as long as this condition holds. The condition must be thread-safe. */
    default Reply<T> wantedWhile(BooleanSupplier waits) {
        return derive(this::accept, this::refuse, waits);
    }

    private <S> Reply<S> derive(Consumer<? super S> onAnswer, Consumer<Refusal> onRefusal, BooleanSupplier waits) {
        return new Reply<>() {
            @Override
            public void accept(S answer) {
                onAnswer.accept(answer);
            }

            @Override
            public void refuse(Refusal refusal) {
                onRefusal.accept(refusal);
            }

            @Override
            public boolean isWanted() {
                return waits.getAsBoolean() && Reply.this.isWanted();
            }

            @Override
            public void onWork(long nanos) {
                Reply.this.onWork(nanos);
            }
        };
    }

    /** A reply that calls one of these functions, and is always wanted. For a part of a client's call, use {@link #step}. */
    static <T> Reply<T> of(Consumer<? super T> onAnswer, Consumer<Refusal> onRefusal) {
        return new Reply<>() {

            @Override
            public void accept(T answer) {
                onAnswer.accept(answer);
            }

            @Override
            public void refuse(Refusal refusal) {
                onRefusal.accept(refusal);
            }
        };
    }

    /** A reply that calls one of these functions on an executor: answers come from loops, which must not wait for a client. */
    static <T> Reply<T> of(Executor executor, Consumer<? super T> onAnswer, Consumer<Refusal> onRefusal) {
        return of(answer -> executor.execute(() -> onAnswer.accept(answer)), refusal -> executor.execute(() -> onRefusal.accept(refusal)));
    }
}
