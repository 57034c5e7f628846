package io.tenon.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenon.api.Refusals;
import io.tenon.api.kv.KeyHistory;
import io.tenon.mvcc.index.KeyVersion;
import io.tenon.mvcc.index.RevisionRow;
import io.tenon.mvcc.read.MvccView;
import io.tenon.mvcc.read.Reads;
import io.tenon.mvcc.read.StoredKeyValue;
import io.tenon.spi.state.Change;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.RowKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * The past of the keyspace, for watchers. A service of its own, because its newest revision is the one that readers see, and that of the
 * state machine is the one being made.
 */
@Component(immediate = true)
public final class MvccHistory implements KeyHistory {
    private final Mvcc mvcc;
    private final Reads reads;

    @Activate
    public MvccHistory(@Reference Mvcc mvcc) {
        this.mvcc = mvcc;
        reads = mvcc.reads();
    }

    @Override
    public long revision() {
        return reads.newest().revision();
    }

    @Override
    public long compactRevision() {
        return reads.newest().compactRevision();
    }

    @Override
    public Page read(Place from, int mostRevisions, long mostBytes) {
        return reads.runNow(view -> {
            requireUncompacted(from, view.compactRevision());
            return new Scan(mostRevisions, mostBytes).read(view, from);
        });
    }

    @Override
    public long retainedRevision() {
        return mvcc.keepers().retainedRevision();
    }

    @Override
    public Page readRetained(Place from, int maxRevisions, long maxBytes) {
        Page page = reads.runNow(view -> new Scan(maxRevisions, maxBytes).read(view, from));
        // Checked afterwards, because the removal may have begun during the scan.
        requireUncompacted(from, retainedRevision());
        mvcc.keepers().noteRead(from.revision());
        return page;
    }

    private static void requireUncompacted(Place from, long compactRevision) {
        if (from.revision() < compactRevision) {
            throw Refusals.COMPACTED.asException();
        }
    }

    @Override
    public Optional<ByteString> valueBefore(ByteString key, long revision) {
        return reads.runNow(view -> revision - 1 < view.compactRevision() ? Optional.<ByteString>empty()
                : view.stored(key.toByteArray(), revision - 1).map(UnsafeByteOperations::unsafeWrap));
    }

    @Override
    public Optional<ByteString> retainedBefore(ByteString key, long revision) {
        return reads.runNow(view -> {
            KeyVersion version = new KeyVersion();
            return view.index().find(key.toByteArray(), Math.min(revision - 1, view.revision()), version)
                    ? view.rows().get(Bucket.KEY, RowKeys.put(version.main(), version.sub())).map(UnsafeByteOperations::unsafeWrap)
                    : Optional.<ByteString>empty();
        });
    }

    @Override
    public DeletedPage deleted(Place from, long toRevision) {
        Optional<DeletedPage> page = reads.runNow(view -> new DeletedScan(view).read(from, toRevision));
        if (from.revision() < deletedFrom()) {
            throw Refusals.COMPACTED.asException(); // perhaps while they were read
        }
        mvcc.keepers().noteRead(from.revision());
        return page.orElseThrow(() -> new EngineCorruptException("a deleted key after revision " + from.revision() + " has lost the row of its value"));
    }

    @Override
    public long deletedFrom() {
        return mvcc.keepers().removedRevision() + 1;
    }

    @Override
    public List<KeyRevision> revisions(ByteString key) {
        return reads.runNow(view -> {
            List<KeyRevision> kept = new ArrayList<>();
            for (RevisionRow row : view.index().revisions(key.toByteArray())) {
                boolean compacted = row.main() < view.compactRevision();
                if (row.main() <= view.revision() && (!compacted || !row.tombstone())) {
                    kept.add(new KeyRevision(row.main(), row.tombstone()));
                }
                if (row.main() <= view.compactRevision()) {
                    break;
                }
            }
            return kept;
        });
    }

    /** Finds the values that deleted keys had. Used once, by one thread. */
    private static final class DeletedScan {
        private static final int MOST_KEYS = 1024;
        private static final int ENOUGH_BYTES = 1 << 20;
        private final MvccView view;
        private final List<Place> places = new ArrayList<>();
        private final List<byte[]> keys = new ArrayList<>();

        DeletedScan(MvccView view) {
            this.view = view;
        }

        /** Empty if a value has no row. */
        Optional<DeletedPage> read(Place from, long toRevision) {
            long last = Math.min(toRevision, view.revision());
            if (from.revision() <= last) {
                view.rows().scan(Bucket.KEY, RowKeys.put(from.revision(), from.sub()), RowKeys.first(last + 1), this::row);
            }
            List<DeletedKey> found = new ArrayList<>();
            long sizeBytes = 0;
            KeyVersion version = new KeyVersion();
            int at = 0;
            for (; at < keys.size() && at < MOST_KEYS && sizeBytes < ENOUGH_BYTES; at++) {
                // Rows that a compaction removes at a restart may have left their tombstone alone.
                if (view.index().find(keys.get(at), places.get(at).revision() - 1, version)) {
                    Optional<byte[]> row = view.rows().get(Bucket.KEY, RowKeys.put(version.main(), version.sub()));
                    if (row.isEmpty()) {
                        return Optional.empty();
                    }
                    found.add(new DeletedKey(places.get(at), UnsafeByteOperations.unsafeWrap(row.get())));
                    sizeBytes += row.get().length;
                }
            }
            return Optional.of(new DeletedPage(found, at < keys.size() ? Optional.of(places.get(at)) : Optional.empty()));
        }

        /** Gathers one key more than a page has, to know where the next one begins. */
        private boolean row(byte[] rowKey, byte[] value) {
            if (RowKeys.isTombstone(rowKey)) {
                places.add(new Place(RowKeys.main(rowKey), RowKeys.sub(rowKey)));
                keys.add(StoredKeyValue.parse(value).keyBytes());
            }
            return keys.size() <= MOST_KEYS;
        }
    }

    /** Reads the changes of successive revisions back from their rows. Used once, by one thread. */
    private static final class Scan {
        /** The objects of a change. */
        private static final int CHANGE_OVERHEAD_BYTES = 160;
        private final int mostRevisions;
        private final long mostBytes;
        private final List<Revision> runs = new ArrayList<>();
        /** Those of the open run. */
        private final List<Change> changes = new ArrayList<>();
        private long openRevision;
        private long openSub;
        private int revisionCount;
        private long sizeBytes;
        private Optional<Place> unread = Optional.empty();

        Scan(int mostRevisions, long mostBytes) {
            this.mostRevisions = mostRevisions;
            this.mostBytes = mostBytes;
        }

        Page read(MvccView view, Place from) {
            if (from.revision() > view.revision()) {
                return new Page(List.of(), from, view.revision());
            }
            view.rows().scan(Bucket.KEY, RowKeys.put(from.revision(), from.sub()), RowKeys.first(view.revision() + 1), this::row);
            closeRun();
            return new Page(List.copyOf(runs), unread.orElse(Place.of(view.revision() + 1)), view.revision());
        }

        private boolean row(byte[] rowKey, byte[] value) {
            long main = RowKeys.main(rowKey);
            long sub = RowKeys.sub(rowKey);
            boolean beginsRevision = main != openRevision;
            if (revisionCount > 0 && (sizeBytes >= mostBytes || (beginsRevision && revisionCount >= mostRevisions))) {
                unread = Optional.of(new Place(main, beginsRevision ? 0 : sub));
                return false;
            }
            if (beginsRevision || sub != openSub + changes.size()) {
                closeRun();
                revisionCount += beginsRevision ? 1 : 0;
                openRevision = main;
                openSub = sub;
            }
            sizeBytes += CHANGE_OVERHEAD_BYTES + value.length;
            changes.add(RowKeys.isTombstone(rowKey) ? deletion(main, value) : put(value));
            return true;
        }

        private void closeRun() {
            if (!changes.isEmpty()) {
                runs.add(new Revision(openRevision, openSub, List.copyOf(changes)));
                changes.clear();
            }
        }

        private static Change put(byte[] value) {
            StoredKeyValue stored = StoredKeyValue.parse(value);
            return new Change(Change.Type.PUT, keyOf(stored), stored.encoded(), stored.version() == 1);
        }

        private static Change deletion(long main, byte[] value) {
            StoredKeyValue stored = StoredKeyValue.parse(value);
            ByteString kv = UnsafeByteOperations.unsafeWrap(StoredKeyValue.deletion(stored.keyBytes(), main));
            return new Change(Change.Type.DELETE, keyOf(stored), kv, false);
        }

        private static ByteString keyOf(StoredKeyValue stored) {
            return UnsafeByteOperations.unsafeWrap(stored.bytes(), stored.key().start(), stored.key().length());
        }
    }
}
