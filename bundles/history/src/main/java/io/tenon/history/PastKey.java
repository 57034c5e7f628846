package io.tenon.history;

import io.tenon.wire.mvccpb.KeyValue;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * A key as a source has it.
 *
 * @param deletedAgain whether a later value of the key is known to be deleted, too
 */
record PastKey(KeyValue kv, BooleanSupplier deletedAgain) {

    /** Returns the keys one after the other, and is empty at the end. May block. */
    @FunctionalInterface
    interface Source {
        Optional<PastKey> next() throws InterruptedException, IOException;
    }

    /** A key of a past state, which is restored whatever was deleted since. */
    PastKey(KeyValue kv) {
        this(kv, () -> false);
    }
}
