package io.tenon.api.history;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Which part of its source a restore takes, and how.
 *
 * @param namespace takes only this namespace of Kubernetes with the objects that belong to it, and replaces their values also from a backup
 * @param selection takes only some keys
 * @param watch     how long restored objects are watched afterwards
 * @param into      takes the place of the prefix of the request or the deletion. Keys that exist there are not changed
 * @param inexactRevision allows writing from the older snapshot with this revision, which a dry run has reported in its {@link RestoreOrigin}
 * @param leased    what happens to plain keys of living leases
 */
public record RestoreOptions(Optional<String> namespace, Optional<Selection> selection, Handling handling, Duration watch, Optional<ByteString> into,
                             OptionalLong inexactRevision, Leased leased) {

    /**
     * A key that a living lease holds, or would get back, may be a lock. A write would take it from its holder, or give it to a client that has released it.
     * {@code LEAVE} makes such a key a conflict, and {@code FORCE} writes or deletes it.
     */
    public enum Leased { LEAVE, FORCE }

    /** Chooses keys. Called on the thread of the restore. */
    @FunctionalInterface
    public interface Selection {
        /** @param kind as in {@link RestoreItem} */
        boolean includes(ByteString key, String kind);
    }

    /** How objects of a known application are written. */
    public enum Handling {
        /** In the state and order in which they stay. */
        INTERPRETED,
        /** Like any other key: the last value, unchanged. */
        RAW
    }
}
