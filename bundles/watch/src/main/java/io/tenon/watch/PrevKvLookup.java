package io.tenon.watch;

import com.google.protobuf.ByteString;
import io.tenon.api.loop.ShortReads;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Reads the previous values of some changes from the store, on any number of threads at once. It reads whole revisions in their order, until it has enough
 * bytes or a read has failed. It ends within a revision only beyond {@link WatchLimits#MAX_EVENT_BYTES}. Thread-safe.
 */
final class PrevKvLookup {

    private final List<UnreadValue> unread;
    private final HistoryAccess past;
    private final long maxBytes;
    /** One for each change that a thread has taken. */
    private final List<CompletableFuture<Optional<ByteString>>> values = new ArrayList<>();
    private final AtomicLong readBytes = new AtomicLong();
    private volatile boolean failed;

    record UnreadValue(EncodedChange change, long revision) {
    }

    /** @param unread by revision */
    PrevKvLookup(List<UnreadValue> unread, HistoryAccess past, long maxBytes) {
        this.unread = unread;
        this.past = past;
        this.maxBytes = maxBytes;
    }

    /** Reads one value. False if none is left. {@link #finish} reports a failure. */
    boolean readNext() {
        CompletableFuture<Optional<ByteString>> result = new CompletableFuture<>();
        Optional<UnreadValue> taken = take(result);
        taken.ifPresent(next -> {
            try {
                Optional<ByteString> value = past.blockingTasks().shortReads()
                        .timed(() -> past.history().retainedBeforeNow(next.change.key(), next.revision));
                readBytes.addAndGet(value.map(ByteString::size).orElse(0));
                result.complete(value);
            } catch (RuntimeException | Error failure) {
                failed = true;
                result.completeExceptionally(failure);
            }
        });
        return taken.isPresent();
    }

    private void readRest() {
        boolean more;
        do {
            more = readNext();
        } while (more);
    }

    private synchronized Optional<UnreadValue> take(CompletableFuture<Optional<ByteString>> result) {
        int place = values.size();
        if (failed || place == unread.size() || readBytes.get() > past.maxEventBytes()
                || (readBytes.get() >= maxBytes && unread.get(place).revision != unread.get(place - 1).revision)) {
            return Optional.empty();
        }
        values.add(result);
        return Optional.of(unread.get(place));
    }

    private synchronized int untaken() {
        return unread.size() - values.size();
    }

    /** Lets other threads share the remaining reads, if these wait for the disk. A thread that starts late, or not at all, delays nothing. */
    void share() {
        ShortReads reads = past.blockingTasks().shortReads();
        int others = reads.areFast() ? 0 : Math.min(untaken(), WatchLimits.MAX_DISK_READERS) - 1;
        while (others > 0 && reads.executeUrgent(this::readRest)) {
            others--;
        }
    }

    /**
     * Reads the rest, and waits for the reads that other threads have begun. Throws what a read has thrown.
     *
     * @return the values of the first changes; one is empty if it is compacted
     */
    List<Optional<ByteString>> finish() {
        readRest();
        try {
            // No thread adds to the list any more.
            return values.stream().map(CompletableFuture::join).toList();
        } catch (CompletionException wrapped) {
            throw wrapped.getCause() instanceof RuntimeException failure ? failure : wrapped;
        }
    }
}
