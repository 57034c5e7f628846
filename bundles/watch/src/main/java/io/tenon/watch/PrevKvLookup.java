package io.tenon.watch;

import com.google.protobuf.ByteString;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.loop.ShortReads;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiConsumer;

/**
 * Reads the previous values of some changes from the store, on any number of threads at once. It reads whole revisions in their order, until it has
 * {@link WatchLimits#MOST_AHEAD_BYTES}. Thread-safe.
 */
final class PrevKvLookup {

    private final List<UnreadValue> unread;
    private final KeyHistory history;
    private final ShortReads reads;
    /** One for each change that a thread has taken. */
    private final List<Optional<ByteString>> values = new ArrayList<>();
    private long readBytes;

    record UnreadValue(EncodedChange change, long revision) {
    }

    /** @param unread by revision */
    PrevKvLookup(List<UnreadValue> unread, KeyHistory history, ShortReads reads) {
        this.unread = unread;
        this.history = history;
        this.reads = reads;
    }

    /** Reads one value. False if none is left. */
    boolean readNext() {
        OptionalInt taken = take();
        taken.ifPresent(place -> {
            UnreadValue next = unread.get(place);
            found(place, reads.timed(() -> history.valueBeforeNow(next.change.key(), next.revision)));
        });
        return taken.isPresent();
    }

    void readRest() {
        boolean more;
        do {
            more = readNext();
        } while (more);
    }

    private synchronized OptionalInt take() {
        int place = values.size();
        if (place == unread.size() || (readBytes >= WatchLimits.MOST_AHEAD_BYTES && unread.get(place).revision != unread.get(place - 1).revision)) {
            return OptionalInt.empty();
        }
        values.add(Optional.empty());
        return OptionalInt.of(place);
    }

    private synchronized void found(int place, Optional<ByteString> value) {
        values.set(place, value);
        readBytes += value.map(ByteString::size).orElse(0);
    }

    /** Call this only if all reads have ended, and none has failed. A value is empty if it is compacted. */
    synchronized void forEach(BiConsumer<UnreadValue, Optional<ByteString>> visitor) {
        for (int place = 0; place < values.size(); place++) {
            visitor.accept(unread.get(place), values.get(place));
        }
    }
}
