package io.tenon.mvcc.index;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Stored rows without their values, numbered as they came. They lie one behind the other in blocks, so there is no object for any and little
 * is copied when there are more. One owner.
 */
final class RowBuffer {
    /** Blocks stay small, because the collector needs contiguous free regions for a large array. */
    private static final int ROW_BITS = 11;
    private static final int ROWS_A_BLOCK = 1 << ROW_BITS;
    private static final int KEY_BYTES = 32;
    private static final int FIRST_ROWS = 1 << 8;
    /** Main and sub revision, creation, version. */
    private static final int NUMBERS = 4;

    private final List<Block> blocks = new ArrayList<>(List.of(new Block(FIRST_ROWS)));
    private Block last = blocks.getFirst();
    private int count;
    private long keyBytes;

    private static final class Block {
        private byte[] keys;
        /** The key of row i ends there. */
        private int[] ends;
        private long[] numbers;
        private int count;

        Block(int rows) {
            keys = new byte[rows * KEY_BYTES];
            ends = new int[rows];
            numbers = new long[rows * NUMBERS];
        }

        int start(int row) {
            return row == 0 ? 0 : ends[row - 1];
        }

        void add(byte[] key, RevisionRow row, long created, long version) {
            int start = start(count);
            int end = start + key.length;
            if (end > keys.length) {
                keys = Arrays.copyOf(keys, Math.max(end, 2 * keys.length));
            }
            if (count == ends.length) {
                ends = Arrays.copyOf(ends, 2 * count);
                numbers = Arrays.copyOf(numbers, 2 * numbers.length);
            }
            System.arraycopy(key, 0, keys, start, key.length);
            ends[count] = end;
            int at = count * NUMBERS;
            numbers[at] = row.main();
            numbers[at + 1] = row.sub();
            numbers[at + 2] = created;
            numbers[at + 3] = version;
            count++;
        }
    }

    void add(byte[] key, RevisionRow row, long created, long version) {
        if (last.count == ROWS_A_BLOCK) {
            last = new Block(ROWS_A_BLOCK);
            blocks.add(last);
        }
        last.add(key, row, created, version);
        count++;
        keyBytes += key.length;
    }

    int count() {
        return count;
    }

    long keyBytes() {
        return keyBytes;
    }

    private Block block(int row) {
        return blocks.get(row >>> ROW_BITS);
    }

    private static int place(int row) {
        return row & ROWS_A_BLOCK - 1;
    }

    byte[] key(int row) {
        Block block = block(row);
        int place = place(row);
        return Arrays.copyOfRange(block.keys, block.start(place), block.ends[place]);
    }

    /** The change in a row, with the creation and version that it came with. */
    NewRevision change(int row, KeyVersion after) {
        long[] numbers = block(row).numbers;
        int at = place(row) * NUMBERS;
        return new NewRevision(numbers[at], numbers[at + 1], numbers[at + 2], numbers[at + 3], after);
    }

    /** {@link KeyHeads} of a key behind what all share. */
    long head(int row, int prefix) {
        Block block = block(row);
        int place = place(row);
        return KeyHeads.of(block.keys, block.start(place) + prefix, block.ends[place]);
    }

    /** Unsigned order of two keys. */
    int compareKeys(int one, int other) {
        Block a = block(one);
        Block b = block(other);
        return Arrays.compareUnsigned(a.keys, a.start(place(one)), a.ends[place(one)], b.keys, b.start(place(other)), b.ends[place(other)]);
    }

    /** How many bytes all keys begin with alike. */
    int commonPrefix() {
        byte[] first = count == 0 ? new byte[0] : key(0);
        int prefix = first.length;
        for (int row = 1; row < count && prefix > 0; row++) {
            Block block = block(row);
            int start = block.start(place(row));
            int mismatch = Arrays.mismatch(first, 0, prefix, block.keys, start, Math.min(block.ends[place(row)], start + prefix));
            prefix = mismatch < 0 ? prefix : mismatch;
        }
        return prefix;
    }

    /** Sorts rows by their keys. Those of one key stay in the order in which they came. */
    static final class KeySort {
        private final RowBuffer rows;
        /** {@link KeyHeads} of the keys. */
        private final long[] heads;
        private int[] sorted;

        KeySort(RowBuffer rows) {
            this.rows = rows;
            int count = rows.count();
            heads = new long[count];
            sorted = new int[count];
            int prefix = rows.commonPrefix();
            for (int row = 0; row < count; row++) {
                heads[row] = rows.head(row, prefix);
                sorted[row] = row;
            }
            sort();
        }

        /** Numbers of the rows, in ascending unsigned byte order of their keys. */
        int[] sorted() {
            return sorted;
        }

        private void sort() {
            int count = sorted.length;
            int[] target = new int[count];
            for (int width = 1; width < count; width *= 2) {
                for (int from = 0; from < count; from += 2 * width) {
                    merge(target, from, Math.min(from + width, count), Math.min(from + 2 * width, count));
                }
                int[] merged = target;
                target = sorted;
                sorted = merged;
            }
        }

        private void merge(int[] target, int from, int middle, int to) {
            if (middle == to || !isAbove(sorted[middle - 1], sorted[middle])) {
                System.arraycopy(sorted, from, target, from, to - from);
                return;
            }
            int left = from;
            int right = middle;
            for (int at = from; at < to; at++) {
                boolean takeRight = left == middle || right < to && isAbove(sorted[left], sorted[right]);
                target[at] = takeRight ? sorted[right++] : sorted[left++];
            }
        }

        private boolean isAbove(int one, int other) {
            int order = Long.compareUnsigned(heads[one], heads[other]);
            return order > 0 || order == 0 && rows.compareKeys(one, other) > 0;
        }
    }
}
