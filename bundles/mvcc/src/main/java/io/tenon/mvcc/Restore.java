package io.tenon.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenon.api.memory.StateTooLargeException;
import io.tenon.mvcc.index.KeyIndex;
import io.tenon.mvcc.index.RevisionRow;
import io.tenon.mvcc.index.RowLoader;
import io.tenon.mvcc.index.RowSummaries;
import io.tenon.mvcc.read.MvccView;
import io.tenon.mvcc.read.StoredKeyValue;
import io.tenon.spi.state.LeasePort;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowKeys;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/** Rebuilds the keyspace from rows, in one pass in the order of revisions. Used once. */
final class Restore {
    static final byte[] SCHEDULED = "scheduledCompactRev".getBytes(StandardCharsets.US_ASCII);
    static final byte[] FINISHED = "finishedCompactRev".getBytes(StandardCharsets.US_ASCII);
    static final long MAX_CHECKED_BYTES = 8 << 20;
    /** An entry of {@link #leaseOfKey}, beside the bytes of its key. */
    private static final int LEASED_KEY_BYTES = 88;
    private final KeyIndex index = new KeyIndex();
    private final RowSummaries summaries = new RowSummaries();
    private final RowLoader loader = new RowLoader(index);
    private final SequencedMap<ByteString, Long> leaseOfKey = new LinkedHashMap<>();
    private long leasedBytes;
    private long newest = MvccView.FIRST_REVISION;

    /**
     * A keyspace that was read from a store.
     *
     * @param valuesRead false if the engine has left large values unread, and so unchecked
     */
    record Result(Keyspace keyspace, boolean valuesRead) {
    }

    static Result from(EngineView view, LeasePort leases) {
        return from(view, leases, 0, Long.MAX_VALUE);
    }

    /**
     * @param otherBytes the heap that the other state machines take
     * @param maxBytes   the heap for all state machines
     * @throws StateTooLargeException the keyspace does not fit
     */
    static Result from(EngineView view, LeasePort leases, long otherBytes, long maxBytes) {
        Portions portions = new Portions(maxBytes, otherBytes);
        boolean valuesRead = ReadAheadScan.scanVerified(view, portions::row);
        return new Result(portions.only().finish(view, leases), valuesRead);
    }

    /** Gives up a keyspace that has filled the heap, and begins another one with the next row. The sum of all is the heap that the store needs. */
    private static final class Portions {
        private final long maxBytes;
        private final long otherBytes;
        private Restore current = new Restore();
        private long droppedBytes;

        Portions(long maxBytes, long otherBytes) {
            this.maxBytes = maxBytes;
            this.otherBytes = otherBytes;
        }

        void row(byte[] rowKey, byte[] value, long summary) {
            current.row(rowKey, value, summary);
            if (otherBytes + current.heapBytes() + current.loader.reservedBytes() > maxBytes) {
                dropIfTooLarge();
            }
        }

        private void dropIfTooLarge() {
            current.complete();
            if (otherBytes + current.heapBytes() > maxBytes) {
                droppedBytes += current.neededBytes();
                current = new Restore();
            }
        }

        /** After the last row. @throws StateTooLargeException a portion was dropped */
        Restore only() {
            dropIfTooLarge();
            if (droppedBytes > 0) {
                throw new StateTooLargeException(otherBytes + droppedBytes + current.neededBytes());
            }
            return current;
        }
    }

    /** The heap that the rows so far take, without the buffer of the loader. */
    long heapBytes() {
        return index.heapBytes() + summaries.heapBytes() + leasedBytes;
    }

    private long neededBytes() {
        return heapBytes() + new Keyspace(index, summaries).reservedHeapBytes();
    }

    /**
     * Reads the first values, which are all of a small store, so that the engine checks them (ADR 48). The kernel checks the others while the member serves.
     *
     * @throws EngineCorruptException one of them is damaged
     */
    static void checkFirstValues(EngineView view) {
        long[] bytes = new long[1];
        view.scan(Bucket.KEY, new byte[0], new byte[0], (key, value) -> (bytes[0] += key.length + value.length) < MAX_CHECKED_BYTES);
    }

    /**
     * After {@link #complete}.
     *
     * @param view has the rows
     */
    Keyspace finish(EngineView view, LeasePort leases) {
        attach(leases);
        long scheduled = revisionOf(view, SCHEDULED);
        long finished = revisionOf(view, FINISHED);
        Keyspace keyspace = new Keyspace(index, summaries);
        // After a compaction no row may be left of the newest revision.
        keyspace.advance(Math.max(newest, scheduled));
        keyspace.compacted(Math.max(scheduled, finished));
        keyspace.compactionFinished(finished);
        return keyspace;
    }

    private static long revisionOf(EngineView view, byte[] name) {
        return view.get(Bucket.META, name).map(RowKeys::main).orElse(MvccView.NEVER_COMPACTED);
    }

    /** @throws EngineCorruptException it does not follow from the rows before */
    void row(byte[] rowKey, byte[] value) {
        row(rowKey, value, RowSummaries.summarize(rowKey, value));
    }

    /**
     * @param value   the key's own value in it is ignored
     * @param summary of the complete row
     * @throws EngineCorruptException it does not follow from the rows before
     */
    private void row(byte[] rowKey, byte[] value, long summary) {
        RevisionRow row = RevisionRow.of(rowKey);
        summaries.add(row, summary);
        StoredKeyValue stored = StoredKeyValue.parse(value);
        byte[] key = stored.keyBytes();
        newest = row.main();
        checked(() -> {
            if (row.tombstone()) {
                loader.tombstone(key, row);
            } else if (value.length == 0) {
                // "etcdutl snapshot restore --bump-revision" leaves it: a revision of no key.
                loader.bare(key, row);
            } else {
                loader.put(key, row, stored.created(), stored.version());
            }
        });
        rememberLease(key, row.tombstone() ? 0 : stored.lease());
    }

    /** After the last row. @throws EngineCorruptException a row does not follow from the rows before */
    void complete() {
        checked(loader::finish);
    }

    private static void checked(Runnable step) {
        try {
            step.run();
        } catch (IllegalStateException e) {
            throw new EngineCorruptException("rows of a key do not follow each other: " + e.getMessage(), e);
        }
    }

    private void rememberLease(byte[] key, long lease) {
        if (lease != 0 && leaseOfKey.put(UnsafeByteOperations.unsafeWrap(key), lease) == null) {
            leasedBytes += LEASED_KEY_BYTES + key.length;
        } else if (lease == 0 && !leaseOfKey.isEmpty() && leaseOfKey.remove(UnsafeByteOperations.unsafeWrap(key)) != null) {
            leasedBytes -= LEASED_KEY_BYTES + key.length;
        }
    }

    /** The map shrinks while the attachments grow. */
    private void attach(LeasePort leases) {
        while (!leaseOfKey.isEmpty()) {
            Map.Entry<ByteString, Long> leased = leaseOfKey.pollFirstEntry();
            // A lease without a row was revoked by a log entry that this store has not applied yet; applying it deletes the keys.
            if (leases.exists(leased.getValue())) {
                leases.attach(leased.getValue(), leased.getKey());
            }
        }
    }
}
