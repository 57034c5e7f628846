package io.tenon.api.history;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A version of a key.
 *
 * @param time    empty if no time was recorded for its revision
 * @param value   empty for a deletion
 * @param lease   0 for none
 * @param changes from the version before, as lines that begin with {@code +}, {@code -} or a blank
 * @param objectChange empty for a deletion, and for a value that no running bundle knows as an object
 */
public record KeyVersion(long revision, Optional<Instant> time, Optional<ByteString> value, long lease, List<String> changes,
                         Optional<ObjectChange> objectChange) {

    /** How an object differs from the next older version that is still there. */
    public enum ObjectChange {
        /** The key did not exist before. */
        CREATED,
        /** The parts that users write differ. */
        SPEC,
        /** Only the parts that the application maintains differ. */
        STATUS,
        /** The deletion of the object began with this version. */
        DELETION_BEGUN,
        /** The values are equal. */
        NONE,
        /** The older version is gone, or the values cannot be compared: one is encrypted, for example. */
        UNKNOWN
    }
}
