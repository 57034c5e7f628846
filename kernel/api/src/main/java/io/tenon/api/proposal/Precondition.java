package io.tenon.api.proposal;

import io.tenon.api.Refusal;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What a caller has checked before it proposed a request, and what applying the entry does not check. A proposal that was lost in a change of leader, or had to
 * wait for one, is proposed again only if this still holds (ADR 46).
 */
@FunctionalInterface
public interface Precondition {
    /** For a request that has no checks but those of its entry. */
    Precondition NONE = (holds, _) -> holds.run();

    /**
     * Checks again, before each attempt but the first. Called on the apply loop, and never blocks. Calls one of the two arguments once: at once, or later on
     * any thread.
     *
     * @param refuse ends the request with this answer; no attempt has had an effect
     */
    void check(Runnable holds, Consumer<Refusal> refuse);

    /** This check, and then the next one. The next one runs on the thread on which this one ends. */
    default Precondition andThen(Precondition next) {
        return (holds, refuse) -> check(() -> next.check(holds, refuse), refuse);
    }

    /** A check that ends at once, and holds if it finds no reason to refuse. */
    static Precondition of(Supplier<Optional<Refusal>> reason) {
        return (holds, refuse) -> reason.get().ifPresentOrElse(refuse, holds);
    }
}
