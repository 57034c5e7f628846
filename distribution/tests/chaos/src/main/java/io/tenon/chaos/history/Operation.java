package io.tenon.chaos.history;

import java.util.OptionalLong;

/**
 * An action of a client from its call to its answer.
 *
 * @param fromNanos of one clock for all clients
 * @param toNanos   when the client had the answer, or gave up
 */
public record Operation(String client, long fromNanos, long toNanos, ClientAction action, Outcome outcome) {

    /** Revision of the answer's header, if there was an answer. */
    public OptionalLong revision() {
        return switch (outcome) {
            case Outcome.Done done -> OptionalLong.of(done.revision());
            case Outcome.Refused refused -> OptionalLong.of(refused.revision());
            case Outcome.Failed _, Outcome.Unknown _ -> OptionalLong.empty();
        };
    }

    @Override
    public String toString() {
        return String.format("%s of %s from %s to %s: %s", action, client, WallClock.at(fromNanos), WallClock.at(toNanos), outcome);
    }

    /** True if the answer confirms a change of the store. */
    public boolean changed() {
        return outcome instanceof Outcome.Done done && switch (action) {
            case ClientAction.Put _, ClientAction.Swap _ -> true;
            case ClientAction.Delete delete -> done.seen().isPresent();
            case ClientAction.Get _, ClientAction.GetLocal _ -> false;
        };
    }
}
