package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.spi.history.HistoryArchive;
import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Predicate;

/** The keys of a restore that come from the continuous backup. Used once, by one thread; blocks. */
final class ArchivedKeys implements PastKey.Source, Closeable {
    private final HistoryArchive.Keys keys;
    private final Predicate<ByteString> isDeletedLater;
    private long count;

    /** A call of the backup. */
    @FunctionalInterface
    interface Reading<T> {
        T read() throws IOException;
    }

    /** @param isDeletedLater finds the deletions that the backup does not have yet */
    ArchivedKeys(HistoryArchive.Keys keys, Predicate<ByteString> isDeletedLater) {
        this.keys = keys;
        this.isDeletedLater = isDeletedLater;
    }

    /** @throws io.tenon.api.RefusedException the backup cannot be read, or lacks that state; the message says why */
    static <T> T read(Reading<T> reading) throws InterruptedException {
        return read(reading, "this member no longer has that state, and its backup does not provide it: ");
    }

    private static <T> T read(Reading<T> reading, String failed) throws InterruptedException {
        try {
            return reading.read();
        } catch (IOException failure) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            throw Refusal.of(StatusCode.OUT_OF_RANGE, failed + failure.getMessage()).asException();
        }
    }

    @Override
    public Optional<PastKey> next() throws InterruptedException {
        Optional<HistoryArchive.Key> next = read(keys::next,
                "the continuous backup has failed while its values were read; the same command continues, from another source if need be: ");
        count += next.isPresent() ? 1 : 0;
        return next.map(key -> new PastKey(key.kv(), () -> key.deletedAgain() || isDeletedLater.test(key.kv().getKey())));
    }

    /** The keys so far. */
    long count() {
        return count;
    }

    @Override
    public void close() throws IOException {
        keys.close();
    }
}
