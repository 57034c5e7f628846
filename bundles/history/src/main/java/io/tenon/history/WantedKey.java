package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.spi.history.RestorePlan;
import io.tenon.spi.history.RestorePlan.Role;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * A key as it should be again.
 *
 * @param deletedAgain whether a later value of the key was deleted, too: then the key stays absent
 * @param kind         of its object; empty for other keys
 * @param plan         present if an interpreter has decided to write it
 */
record WantedKey(KeyValue kv, BooleanSupplier deletedAgain, String kind, Optional<RestorePlan.Write> plan) {
    /** The size of the numbers and tags around a key and its value. */
    private static final int FRAME_BYTES = 64;

    WantedKey(KeyValue kv, BooleanSupplier deletedAgain) {
        this(kv, deletedAgain, "", Optional.empty());
    }

    /** A key that is restored whatever was deleted since. */
    WantedKey(KeyValue kv) {
        this(kv, () -> false);
    }

    /** Reads the value. */
    WantedKey(RestorePlan.Write plan) {
        this(KeyValue.newBuilder().setKey(plan.item().key()).setValue(plan.role() == Role.REMOVED ? ByteString.EMPTY : plan.value().get()).build(),
                () -> false, plan.item().kind(), Optional.of(plan));
    }

    ByteString key() {
        return kv.getKey();
    }

    ByteString value() {
        return kv.getValue();
    }

    boolean isPlain() {
        return kind.isEmpty();
    }

    long lease() {
        return kv.getLease();
    }

    int sizeBytes() {
        return key().size() + value().size();
    }

    long requestBytes() {
        return (long) sizeBytes() + key().size() + FRAME_BYTES + plan.flatMap(RestorePlan.Write::absentKey).map(ByteString::size).orElse(0);
    }

    boolean has(Role role) {
        return plan.filter(write -> write.role() == role).isPresent();
    }

    boolean isFulfilledBy(Optional<KeyValue> now) {
        return has(Role.REMOVED) ? now.isEmpty() : now.isPresent() && now.get().getValue().equals(value());
    }
}
