package io.tenon.runtime.member.storage;

import io.tenon.api.consensus.LogMark;
import io.tenon.spi.state.DerivedRows;
import io.tenon.spi.state.DerivedRows.EarlierRows;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.RowVisitor;
import io.tenon.spi.storage.SealedBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * One batch for the engine: open while the apply loop appends to it, then sealed. Rows of the keyspace arrive in ascending key order
 * (revisions only grow), so they are kept in two plain arrays and found by binary search. Readers see the first {@code n} of them, where
 * {@code n} was published with a volatile write; these never change again. One place of the arrays may stand for many {@link DerivedRows}.
 */
final class MemTable implements SealedBatch {
    private static final int FIRST_CAPACITY = 256;
    private static final byte[] NO_BOUND = {};

    private byte[][] keys = new byte[FIRST_CAPACITY][];
    /** The value of a row as a {@code byte[]}, or the {@link DerivedRows} that begin with the key. */
    private Object[] values = new Object[FIRST_CAPACITY];
    private int count;
    private int newRows;
    private byte[] lastKey = {};
    private boolean hasDerivedRows;
    private long derivedBytes;
    private long copiedBytes;
    /** Everything that is not a new row of the keyspace, in order. */
    private final List<Operation> others = new ArrayList<>();
    private int deletions;
    private long sizeBytes;
    private LogMark mark = LogMark.ZERO;

    /** @param value empty for a deletion */
    record Operation(Bucket bucket, byte[] key, Optional<byte[]> value) {
    }

    void put(Bucket bucket, byte[] key, byte[] value) {
        sizeBytes += key.length + value.length;
        if (bucket != Bucket.KEY) {
            others.add(new Operation(bucket, key, Optional.of(value)));
            return;
        }
        append(key, value);
        newRows++;
        lastKey = key;
    }

    /** Adds the rows without computing them. */
    void putAll(DerivedRows rows) {
        append(rows.firstKey(), rows);
        sizeBytes += rows.sizeBytes();
        derivedBytes += rows.sizeBytes();
        newRows += rows.count();
        lastKey = rows.lastKey();
        hasDerivedRows = true;
    }

    private void append(byte[] key, Object value) {
        if (count > 0 && Arrays.compareUnsigned(lastKey, key) >= 0) {
            throw new IllegalStateException("row " + hex(key) + " does not follow " + hex(lastKey));
        }
        if (count == keys.length) {
            keys = Arrays.copyOf(keys, count * 2);
            values = Arrays.copyOf(values, count * 2);
        }
        keys[count] = key;
        values[count] = value;
        count++;
    }

    void delete(Bucket bucket, byte[] key) {
        sizeBytes += key.length;
        deletions++;
        others.add(new Operation(bucket, key, Optional.empty()));
    }

    void seal(LogMark applied) {
        mark = applied;
    }

    LogMark mark() {
        return mark;
    }

    boolean isEmpty() {
        return count == 0 && others.isEmpty();
    }

    /** @param earlier has the rows from which derived ones are computed, also those in this batch */
    Slice slice(EarlierRows earlier) {
        return new Slice(keys, values, count, earlier);
    }

    /** As {@link #slice}, for a store that has all earlier batches. */
    Slice sliceOver(EarlierRows store) {
        return slice(key -> sliceOver(store).get(key).or(() -> store.get(key)));
    }

    /** The key of the last new row of the keyspace. */
    byte[] lastKey() {
        return lastKey;
    }

    List<Operation> others() {
        return others;
    }

    /** A new batch with the {@link #others} of this one. */
    MemTable withoutNewRows() {
        MemTable rest = new MemTable();
        others.forEach(other -> other.value.ifPresentOrElse(value -> rest.put(other.bucket, other.key, value), () -> rest.delete(other.bucket, other.key)));
        return rest;
    }

    boolean hasDerivedRows() {
        return hasDerivedRows;
    }

    /** Notes the heap that copies of derived rows take in this batch. */
    void addCopiedBytes(long bytes) {
        copiedBytes += bytes;
    }

    long copiedBytes() {
        return copiedBytes;
    }

    /** The bytes of the rows that are in memory. */
    long heldBytes() {
        return sizeBytes - derivedBytes;
    }

    int deletions() {
        return deletions;
    }

    @Override
    public int operations() {
        return newRows + others.size();
    }

    @Override
    public long sizeBytes() {
        return sizeBytes;
    }

    /**
     * New rows of the keyspace come before its deletions: a row that was written and compacted in one batch is deleted in the end. Derived rows may need the
     * store, so {@link SplitCommit} saves a batch that has some.
     */
    @Override
    public void replay(Visitor visitor) {
        sliceOver(_ -> Optional.empty()).scan(NO_BOUND, NO_BOUND, (key, value) -> {
            visitor.put(Bucket.KEY, key, value);
            return true;
        });
        for (Bucket bucket : Bucket.values()) {
            for (Operation operation : others) {
                if (operation.bucket == bucket) {
                    operation.value.ifPresentOrElse(value -> visitor.put(bucket, operation.key, value),
                            () -> visitor.delete(bucket, operation.key));
                }
            }
        }
    }

    static String hex(byte[] bytes) {
        return java.util.HexFormat.of().formatHex(bytes);
    }

    /** The keyspace rows that a segment had at some instant. */
    record Slice(byte[][] keys, Object[] values, int count, EarlierRows earlier) {

        Optional<byte[]> get(byte[] key) {
            int place = floor(key);
            if (place < count && values[place] instanceof byte[] value) {
                return Arrays.equals(keys[place], key) ? Optional.of(value) : Optional.empty();
            }
            byte[][] found = new byte[1][];
            scan(key, Arrays.copyOf(key, key.length + 1), (_, value) -> {
                found[0] = value;
                return false;
            });
            return Optional.ofNullable(found[0]);
        }

        boolean mayHold(byte[] key) {
            return count > 0 && Arrays.compareUnsigned(keys[0], key) <= 0;
        }

        /** Returns false when the visitor stopped. */
        boolean scan(byte[] from, byte[] toExclusive, RowVisitor visitor) {
            RowVisitor within = (key, value) -> Arrays.compareUnsigned(key, from) < 0 || !isBefore(key, toExclusive) || visitor.row(key, value);
            for (int place = floor(from); place < count && isBefore(keys[place], toExclusive); place++) {
                boolean isWanted = values[place] instanceof DerivedRows rows ? Arrays.compareUnsigned(rows.lastKey(), from) < 0 || rows.scan(earlier, within)
                        : within.row(keys[place], (byte[]) values[place]);
                if (!isWanted) {
                    return false;
                }
            }
            return true;
        }

        /** An empty end is no bound. */
        static boolean isBefore(byte[] key, byte[] end) {
            return end.length == 0 || Arrays.compareUnsigned(key, end) < 0;
        }

        /** The last place whose key is not above this one, or 0 if there is none. */
        private int floor(byte[] key) {
            int found = Arrays.binarySearch(keys, 0, count, key, Arrays::compareUnsigned);
            return found < 0 ? Math.max(0, -found - 2) : found;
        }
    }
}
