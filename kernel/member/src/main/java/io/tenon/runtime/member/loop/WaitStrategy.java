package io.tenon.runtime.member.loop;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** How the lifecycle thread waits for loops and other members. A simulated member lets virtual time pass instead of blocking. */
public interface WaitStrategy {

    /**
     * Waits for an answer.
     *
     * @param from the source of the answer, for error messages
     * @throws IllegalStateException it failed, did not come in time, or the thread was interrupted
     */
    <T> T await(CompletableFuture<T> answer, Duration most, String from);

    /** Waits until a condition holds, which is looked at every millisecond or so. False when time is up first. */
    boolean until(BooleanSupplier condition, Duration most);
}
