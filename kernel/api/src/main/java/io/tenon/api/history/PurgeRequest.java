package io.tenon.api.history;

import com.google.protobuf.ByteString;

/** Which past values to remove from the recycle bins and from the records of deletions. */
public record PurgeRequest(Target target, RestoreRequest.Mode mode) {

    /** The deleted keys to purge. */
    public sealed interface Target {
    }

    /** All deleted and overwritten values of one key. */
    public record Key(ByteString key) implements Target {
    }

    /** The same for all keys with a prefix. */
    public record Prefix(ByteString prefix) implements Target {
    }

    /** The keys of one {@link DeletedGroup}. Other deletions of the same keys stay. */
    public record Group(long number) implements Target {
    }
}
