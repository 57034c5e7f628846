package io.tenon.watch;

import com.google.protobuf.ByteString;
import io.tenon.spi.state.Change;
import java.util.List;
import java.util.Optional;

/**
 * A change and the event made of it: encoded at most once, when the first watcher needs it, and shared by all. The list holds one event, so that the many
 * replies of a single change share the list as well.
 *
 * <p>Filled by the loops of shards without a lock: two shards that race write equal immutable values.
 */
final class EncodedChange {
    private final Change change;
    private List<ByteString> plain;

    EncodedChange(Change change) {
        this.change = change;
    }

    Change change() {
        return change;
    }

    ByteString key() {
        return change.key();
    }

    List<ByteString> plain() {
        List<ByteString> events = plain;
        if (events == null) {
            events = List.of(change.toEvent(Optional.empty()));
            plain = events;
        }
        return events;
    }

    /**
     * Encoded anew at each call, and not kept: deletions are small and the deleted values may be large, so the log would hold far more than it counts.
     *
     * @param kv the previous key-value; empty if it is compacted, or there was none
     */
    List<ByteString> withPrevious(Optional<ByteString> kv) {
        return change.created() || kv.isEmpty() ? plain() : List.of(change.toEvent(kv));
    }
}
