package io.tenon.watch;

import com.google.protobuf.ByteString;
import io.tenon.spi.state.Change;
import java.util.List;
import java.util.function.Consumer;

/** All changes of one revision, and how much memory they keep alive. Of a revision that is too large for that, it has only the outer keys. */
final class LoggedRevision {
    private static final int OVERHEAD_BYTES = 64;
    private final long revision;
    private final EncodedChange[] changes;
    private final long sizeBytes;
    /** Both are empty if the changes are here. */
    private final ByteString lowestKey;
    private final ByteString highestKey;

    LoggedRevision(long revision, List<Change> changes) {
        this.revision = revision;
        this.changes = new EncodedChange[changes.size()];
        long size = OVERHEAD_BYTES;
        for (int i = 0; i < this.changes.length; i++) {
            Change change = changes.get(i);
            this.changes[i] = new EncodedChange(change);
            size += OVERHEAD_BYTES + change.key().size() + change.kv().size();
        }
        sizeBytes = size;
        lowestKey = ByteString.EMPTY;
        highestKey = ByteString.EMPTY;
    }

    /** A revision whose changes are only in the store. */
    LoggedRevision(long revision, ByteString lowestKey, ByteString highestKey) {
        this.revision = revision;
        this.lowestKey = lowestKey;
        this.highestKey = highestKey;
        changes = new EncodedChange[0];
        sizeBytes = (long) OVERHEAD_BYTES + lowestKey.size() + highestKey.size();
    }

    boolean isOnlyInStore() {
        return changes.length == 0;
    }

    /** True if a watcher of this range has to read the revision from the store. */
    boolean lacksChangesOf(KeyRange range) {
        return isOnlyInStore() && range.overlaps(lowestKey, highestKey);
    }

    long revision() {
        return revision;
    }

    int changeCount() {
        return changes.length;
    }

    EncodedChange change(int i) {
        return changes[i];
    }

    void forEach(Consumer<? super EncodedChange> consumer) {
        for (EncodedChange change : changes) {
            consumer.accept(change);
        }
    }

    long sizeBytes() {
        return sizeBytes;
    }
}
