package io.tenon.mvcc.index;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The keys of a leaf in one byte array, with their common prefix only once. A block never changes, so all copies of a leaf share it until a key is added or
 * removed.
 *
 * <p>Layout: the number of keys in one byte; for each key the start of its suffix and its head; the prefix; the suffixes, in strictly ascending order. A head
 * is the first two bytes of a suffix. It decides most comparisons without the cache miss that the suffix would cost.
 */
final class KeyBlock {
    static final byte[] EMPTY = {0};
    private static final int ENTRY_BYTES = Integer.BYTES + Character.BYTES;
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle CHARS = MethodHandles.byteArrayViewVarHandle(char[].class, ByteOrder.LITTLE_ENDIAN);

    private KeyBlock() {
    }

    /** @param keys at least one, and at most 127, strictly ascending */
    static byte[] of(List<byte[]> keys) {
        int prefix = KeyHeads.common(keys.getFirst(), keys.getLast());
        int at = entry(keys.size()) + prefix;
        int sizeBytes = at;
        for (byte[] key : keys) {
            sizeBytes += key.length - prefix;
        }
        byte[] block = new byte[sizeBytes];
        block[0] = (byte) keys.size();
        System.arraycopy(keys.getFirst(), 0, block, at - prefix, prefix);
        for (int i = 0; i < keys.size(); i++) {
            byte[] key = keys.get(i);
            setEntry(block, i, at, headOf(key, prefix));
            System.arraycopy(key, prefix, block, at, key.length - prefix);
            at += key.length - prefix;
        }
        return block;
    }

    static int count(byte[] block) {
        return block[0];
    }

    /** The sum of the lengths of the keys. */
    static long keyBytes(byte[] block) {
        return block.length - start(block, 0) + (long) count(block) * prefixLength(block);
    }

    static byte[] key(byte[] block, int i) {
        int prefix = prefixLength(block);
        int start = start(block, i);
        byte[] key = new byte[prefix + start(block, i + 1) - start];
        System.arraycopy(block, entry(count(block)), key, 0, prefix);
        System.arraycopy(block, start, key, prefix, key.length - prefix);
        return key;
    }

    /** The place of a key, or {@code -(place + 1)} where it would be inserted. */
    static int find(byte[] block, byte[] key) {
        int order = compareWithPrefix(block, key);
        if (order != 0) {
            return order < 0 ? -1 : -(count(block) + 1);
        }
        int prefix = prefixLength(block);
        char head = headOf(key, prefix);
        int low = 0;
        int high = count(block) - 1;
        while (low <= high) {
            int middle = low + high >>> 1;
            order = head(block, middle) - head;
            if (order == 0) {
                order = Arrays.compareUnsigned(block, start(block, middle), start(block, middle + 1), key, prefix, key.length);
            }
            if (order == 0) {
                return middle;
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -(low + 1);
    }

    /** A block with one more key, which belongs at this place. */
    static byte[] with(byte[] block, int place, byte[] key) {
        int count = count(block);
        if (count == 0 || compareWithPrefix(block, key) != 0) {
            List<byte[]> keys = new ArrayList<>(count + 1);
            for (int i = 0; i < count; i++) {
                keys.add(key(block, i));
            }
            keys.add(place, key);
            return of(keys);
        }
        int prefix = prefixLength(block);
        int suffix = key.length - prefix;
        int at = start(block, place);
        byte[] larger = new byte[block.length + ENTRY_BYTES + suffix];
        System.arraycopy(block, entry(count), larger, entry(count + 1), at - entry(count));
        System.arraycopy(key, prefix, larger, at + ENTRY_BYTES, suffix);
        System.arraycopy(block, at, larger, at + ENTRY_BYTES + suffix, block.length - at);
        larger[0] = (byte) (count + 1);
        for (int i = 0; i < count; i++) {
            setEntry(larger, i < place ? i : i + 1, start(block, i) + ENTRY_BYTES + (i < place ? 0 : suffix), head(block, i));
        }
        setEntry(larger, place, at + ENTRY_BYTES, headOf(key, prefix));
        return larger;
    }

    /** A block without the key at this place. */
    static byte[] without(byte[] block, int place) {
        int count = count(block);
        if (count == 1) {
            return EMPTY;
        }
        int at = start(block, place);
        int suffix = start(block, place + 1) - at;
        byte[] smaller = new byte[block.length - ENTRY_BYTES - suffix];
        System.arraycopy(block, entry(count), smaller, entry(count - 1), at - entry(count));
        System.arraycopy(block, at + suffix, smaller, at - ENTRY_BYTES, block.length - at - suffix);
        smaller[0] = (byte) (count - 1);
        for (int i = 0; i < count - 1; i++) {
            int from = i < place ? i : i + 1;
            setEntry(smaller, i, start(block, from) - ENTRY_BYTES - (i < place ? 0 : suffix), head(block, from));
        }
        return smaller;
    }

    /** 0 if the key begins with the prefix. Otherwise the sign says whether it is below or above all keys of the block. */
    private static int compareWithPrefix(byte[] block, byte[] key) {
        int from = entry(count(block));
        int to = start(block, 0);
        return Arrays.compareUnsigned(key, 0, Math.min(to - from, key.length), block, from, to);
    }

    private static int prefixLength(byte[] block) {
        return start(block, 0) - entry(count(block));
    }

    private static int entry(int i) {
        return 1 + i * ENTRY_BYTES;
    }

    /** Where suffix i begins, which is where the one before ends. */
    private static int start(byte[] block, int i) {
        return i < count(block) ? (int) INTS.get(block, entry(i)) : block.length;
    }

    private static char head(byte[] block, int i) {
        return (char) CHARS.get(block, entry(i) + Integer.BYTES);
    }

    private static char headOf(byte[] key, int prefix) {
        return (char) (KeyHeads.of(key, prefix, key.length) >>> Long.SIZE - Character.SIZE);
    }

    private static void setEntry(byte[] block, int i, int start, char head) {
        INTS.set(block, entry(i), start);
        CHARS.set(block, entry(i) + Integer.BYTES, head);
    }
}
