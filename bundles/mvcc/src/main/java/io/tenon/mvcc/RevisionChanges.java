package io.tenon.mvcc;

import com.google.protobuf.ByteString;
import io.tenon.api.memory.HeapBudget;
import io.tenon.spi.state.Change;
import io.tenon.spi.state.EventPort;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The changes of the revision that is being made, for its watchers. Beyond a limit it keeps only their lowest and highest key, and watchers read the
 * revision from the store. Owned by the apply loop.
 */
final class RevisionChanges {
    /**
     * The heap for the list. Events from the store are read several times, so the limit is as large as the heap allows. A single change may be
     * larger, because its entry is in memory too.
     */
    static final int MAX_LISTED_BYTES = Math.clamp(HeapBudget.WATCHERS.bytes() / 4, 4 << 20, 256 << 20);
    /** The objects of a change, beside its key and its value. */
    static final int CHANGE_BYTES = 200;
    private static final Comparator<ByteString> KEY_ORDER = ByteString.unsignedLexicographicalComparator();

    /** All changes, or none once they have passed a limit. */
    private final List<Change> listed = new ArrayList<>(1);
    private long count;
    private long sizeBytes;
    /** Of all changes, once they are not listed. */
    private ByteString lowestKey = ByteString.EMPTY;
    private ByteString highestKey = ByteString.EMPTY;

    /** The number of changes, which is the sub-revision of the next one. */
    long count() {
        return count;
    }

    void add(Change change) {
        count++;
        sizeBytes += (long) CHANGE_BYTES + change.key().size() + change.kv().size();
        if (isListed()) {
            listed.add(change);
            return;
        }
        listed.forEach(earlier -> include(earlier.key()));
        listed.clear();
        include(change.key());
    }

    private boolean isListed() {
        return count == 1 || sizeBytes <= MAX_LISTED_BYTES;
    }

    private void include(ByteString key) {
        if (lowestKey.isEmpty() || KEY_ORDER.compare(key, lowestKey) < 0) {
            lowestKey = key;
        }
        if (KEY_ORDER.compare(key, highestKey) > 0) {
            highestKey = key;
        }
    }

    /** Called once, after the last change, of which there is at least one. */
    void announce(long revision, EventPort events) {
        if (isListed()) {
            events.changed(revision, listed);
        } else {
            events.changedMany(revision, lowestKey, highestKey);
        }
    }
}
