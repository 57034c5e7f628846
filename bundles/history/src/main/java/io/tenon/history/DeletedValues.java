package io.tenon.history;

import io.tenon.api.RefusedException;
import io.tenon.api.Refusals;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.kv.KeyHistory.DeletedKey;
import io.tenon.api.kv.KeyHistory.DeletedPage;
import io.tenon.api.kv.KeyHistory.Place;
import java.io.Closeable;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;

/**
 * The values of keys that were deleted in some revisions, in this order: from the recycle bin up to the last compaction, and then from the keyspace's history.
 * A compaction in between does no harm, because the bin has the values before the history loses them. Used by one thread; blocks on the disk.
 */
final class DeletedValues implements Iterator<DeletedKey>, Closeable {
    private final KeyHistory history;
    private final RecycleBin bin;
    private final long toRevision;
    /** Where the next page begins; empty after the last one. */
    private Optional<Place> place;
    private Iterator<DeletedKey> page = List.<DeletedKey>of().iterator();
    private Optional<RecycleBin.Values> binned = Optional.empty();

    DeletedValues(KeyHistory history, RecycleBin bin, long fromRevision, long toRevision) {
        this.history = history;
        this.bin = bin;
        this.toRevision = toRevision;
        place = Optional.of(Place.of(fromRevision));
    }

    @Override
    public boolean hasNext() {
        while (!page.hasNext() && place.isPresent()) {
            if (place.get().revision() > toRevision) {
                place = Optional.empty();
            } else {
                fill(place.get());
            }
        }
        return page.hasNext();
    }

    private void fill(Place from) {
        long readable = history.deletedFrom();
        if (from.revision() >= readable) {
            try {
                DeletedPage next = history.deleted(from, toRevision);
                page = next.keys().iterator();
                place = next.next();
                return;
            } catch (RefusedException refused) {
                if (!refused.refusal().equals(Refusals.COMPACTED)) {
                    throw refused;
                }
                readable = history.deletedFrom();
            }
        }
        RecycleBin.Values values = bin.read(from, Math.min(toRevision, readable - 1));
        binned = Optional.of(values);
        page = values;
        place = Optional.of(Place.of(readable));
    }

    @Override
    public DeletedKey next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return page.next();
    }

    @Override
    public void close() throws IOException {
        if (binned.isPresent()) {
            binned.get().close();
        }
    }
}
