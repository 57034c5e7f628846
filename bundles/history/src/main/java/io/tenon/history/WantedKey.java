package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.history.RestoreItem;
import io.tenon.api.history.RestoreItem.Outcome;
import io.tenon.spi.history.RestorePlan;
import io.tenon.spi.history.RestorePlan.Role;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.Optional;

/**
 * A key as it should be again.
 *
 * @param kind of its object; empty for other keys
 * @param plan present if an interpreter has decided to write it, and for a deletion
 * @param rule present unless an interpreter decides
 */
record WantedKey(KeyValue kv, String kind, Optional<RestorePlan.Write> plan, Optional<PlainUndo.Rule> rule) {
    /** The size of the numbers and tags around a key and its value. */
    private static final int FRAME_BYTES = 64;

    WantedKey(KeyValue kv, String kind, PlainUndo.Rule rule) {
        this(kv, kind, Optional.empty(), Optional.of(rule));
    }

    /** Reads the value. */
    WantedKey(RestorePlan.Write plan) {
        this(KeyValue.newBuilder().setKey(plan.item().key()).setValue(plan.role() == Role.REMOVED ? ByteString.EMPTY : plan.value().get()).build(),
                plan.item().kind(), Optional.of(plan), Optional.empty());
    }

    /** A plain key that is deleted if the rule allows it. */
    static WantedKey absent(ByteString key, PlainUndo.Rule rule) {
        var plan = RestorePlan.Write.deletion(new RestoreItem(key, "", Outcome.OVERWRITE, "it is deleted, because it was created in the span"), 0);
        return new WantedKey(KeyValue.newBuilder().setKey(key).build(), "", Optional.of(plan), Optional.of(rule));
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
