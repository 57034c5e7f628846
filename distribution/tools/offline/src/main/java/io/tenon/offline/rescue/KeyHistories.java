package io.tenon.offline.rescue;

import com.google.protobuf.ByteString;
import io.tenon.api.consensus.LogMark;
import io.tenon.mvcc.read.StoredKeyValue;
import io.tenon.offline.store.RowChanges;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowKeys;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * The versions of all keys of a store that lacks some. A start refuses a version that does not follow from the one before, so of each key only those behind the
 * last gap can stay. Needs memory for all keys, as a start does.
 */
final class KeyHistories {
    private static final int MOST_ROWS_AT_ONCE = 10_000;
    private static final byte[] UNBOUNDED = {};

    private final Map<ByteString, Version> newest = new HashMap<>();
    /** The first row that stays, for each key that has a gap. */
    private final Map<ByteString, byte[]> firstKept = new HashMap<>();

    /** @param number 0 after a deletion */
    private record Version(long created, long number) {

        boolean isFollowedBy(StoredKeyValue put) {
            return number == 0 ? put.created() == put.modified() && put.version() == 1 : put.created() == created && put.version() == number + 1;
        }
    }

    private KeyHistories() {
    }

    /** Removes the versions before a gap, and returns their number. */
    static long removeBeforeGaps(EngineSession session) throws EngineException {
        KeyHistories histories = new KeyHistories();
        try (EngineView view = session.view()) {
            view.scan(Bucket.KEY, UNBOUNDED, UNBOUNDED, histories::add);
            return histories.firstKept.isEmpty() ? 0 : histories.remove(session, view);
        }
    }

    private boolean add(byte[] row, byte[] value) {
        StoredKeyValue stored = StoredKeyValue.parse(value);
        ByteString key = ByteString.copyFrom(stored.keyBytes());
        if (RowKeys.isTombstone(row)) {
            newest.put(key, new Version(0, 0));
        } else if (!key.isEmpty()) { // The row of a restore with a higher revision has no key.
            Version before = newest.put(key, new Version(stored.created(), stored.version()));
            if (before != null && !before.isFollowedBy(stored)) {
                firstKept.put(key, row);
            }
        }
        return true;
    }

    private long remove(EngineSession session, EngineView view) throws EngineException {
        long removed = 0;
        byte[][] next = {UNBOUNDED};
        boolean more = true;
        while (more) {
            RowChanges changes = new RowChanges();
            view.scan(Bucket.KEY, next[0], UNBOUNDED, (row, value) -> {
                byte[] first = firstKept.get(ByteString.copyFrom(StoredKeyValue.parse(value).keyBytes()));
                if (first != null && Arrays.compareUnsigned(row, first) < 0) {
                    changes.delete(Bucket.KEY, row);
                    next[0] = Arrays.copyOf(row, row.length + 1);
                }
                return changes.operations() < MOST_ROWS_AT_ONCE;
            });
            session.commit(changes, LogMark.ZERO);
            removed += changes.operations();
            more = changes.operations() == MOST_ROWS_AT_ONCE;
        }
        return removed;
    }
}
