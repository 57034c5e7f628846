package io.tenon.chaos.history;

import java.util.Optional;

/** An action of a client. Every value is written by one action alone, so a value identifies its action. */
public sealed interface ClientAction {

    String key();

    record Put(String key, String value) implements ClientAction {
    }

    /** A linearizable read of one key. */
    record Get(String key) implements ClientAction {
    }

    /** A serializable read of one key, from a member that may be behind. */
    record GetLocal(String key) implements ClientAction {
    }

    record Delete(String key) implements ClientAction {
    }

    /** Puts if the key still has this value, or is still absent; else reads it. */
    record Swap(String key, Optional<String> expected, String value) implements ClientAction {
    }

    /** The value that the action would write. */
    static Optional<String> written(ClientAction action) {
        return switch (action) {
            case Put put -> Optional.of(put.value());
            case Swap swap -> Optional.of(swap.value());
            case Get _, GetLocal _, Delete _ -> Optional.empty();
        };
    }
}
