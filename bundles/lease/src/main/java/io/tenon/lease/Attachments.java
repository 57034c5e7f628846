package io.tenon.lease;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.IntUnaryOperator;

/**
 * The keys of all leases. Each attachment is a place in columns: it is found by its key through open addressing, and is linked
 * with the others of its lease. About 30 bytes an attachment beside the key. One owner.
 *
 * <p>Numbers in {@code index}, {@code first}, {@code next} and {@code previous} are a place + 1; 0 is none. The index is at most half full.
 */
final class Attachments {
    /** What {@link #leaseOf} returns for a key without a lease. */
    static final int NONE = -1;
    private static final int FIRST_CAPACITY = 16;
    /** A place in the four columns and in the index. */
    private static final int PLACE_BYTES = 24;
    /** The two objects of a key, without its bytes. */
    private static final int KEY_OBJECT_BYTES = 32;

    private ByteString[] keys = {};
    private int[] lease = {};
    private int[] next = {};
    private int[] previous = {};
    private int[] index = {};
    /** First attachment of each lease, by the lease's place; and how many it has. */
    private int[] first = {};
    private int[] counts = {};
    /** For each lease with keys, the length of a prefix that all of them have. A detachment does not lengthen it. */
    private int[] prefixLengths = {};
    private int firstFree;
    private int used;
    private int size;
    private long keyBytes;

    long heapBytes() {
        return (long) keys.length * PLACE_BYTES + (long) size * KEY_OBJECT_BYTES + keyBytes;
    }

    /** The heap for the next doubling of the columns. */
    long reservedHeapBytes() {
        return Math.max(0, 2L * size - keys.length) * PLACE_BYTES;
    }

    boolean isSparse() {
        return LeaseTable.isSparse(size, keys.length);
    }

    /** The same attachments in columns of the smallest size. */
    Attachments packed() {
        Attachments packed = new Attachments();
        for (int place = 0; place < used; place++) {
            if (keys[place] != null) {
                packed.attach(lease[place], keys[place]);
            }
        }
        return packed;
    }

    /** The leases have got other places, all below {@code places}. */
    void moveLeases(IntUnaryOperator newPlace, int places) {
        int[] movedFirst = new int[places];
        int[] movedCounts = new int[places];
        int[] movedLengths = new int[places];
        for (int from = 0; from < first.length; from++) {
            if (counts[from] > 0) {
                int to = newPlace.applyAsInt(from);
                movedFirst[to] = first[from];
                movedCounts[to] = counts[from];
                movedLengths[to] = prefixLengths[from];
                for (int at = first[from]; at != 0; at = next[at - 1]) {
                    lease[at - 1] = to;
                }
            }
        }
        first = movedFirst;
        counts = movedCounts;
        prefixLengths = movedLengths;
    }

    int size() {
        return size;
    }

    /** The place of a key's lease, or {@link #NONE}. */
    int leaseOf(ByteString key) {
        int found = size == 0 ? NONE : index[find(key)] - 1;
        return found < 0 ? NONE : lease[found];
    }

    int count(int leasePlace) {
        return leasePlace < counts.length ? counts[leasePlace] : 0;
    }

    /** Attaches a key that has no lease to this one. */
    void attach(int leasePlace, ByteString key) {
        reserve(leasePlace);
        int at = find(key);
        if (index[at] != 0) {
            throw new IllegalStateException("key is attached already");
        }
        prefixLengths[leasePlace] = counts[leasePlace] == 0 ? key.size() : commonLength(key, keys[first[leasePlace] - 1], prefixLengths[leasePlace]);
        int place = firstFree == 0 ? used++ : firstFree - 1;
        if (firstFree != 0) {
            firstFree = next[place];
        }
        index[at] = place + 1;
        keys[place] = key;
        lease[place] = leasePlace;
        next[place] = first[leasePlace];
        previous[place] = 0;
        if (next[place] != 0) {
            previous[next[place] - 1] = place + 1;
        }
        first[leasePlace] = place + 1;
        counts[leasePlace]++;
        size++;
        keyBytes += key.size();
    }

    /** Detaches a key from its lease, if it has one. */
    void detach(ByteString key) {
        int at = size == 0 ? NONE : find(key);
        if (at == NONE || index[at] == 0) {
            return;
        }
        int place = index[at] - 1;
        unlink(at);
        if (previous[place] == 0) {
            first[lease[place]] = next[place];
        } else {
            next[previous[place] - 1] = next[place];
        }
        if (next[place] != 0) {
            previous[next[place] - 1] = previous[place];
        }
        counts[lease[place]]--;
        keys[place] = null;
        next[place] = firstFree;
        firstFree = place + 1;
        size--;
        keyBytes -= key.size();
    }

    private static int commonLength(ByteString one, ByteString other, int maxLength) {
        int length = 0;
        while (length < Math.min(maxLength, one.size()) && one.byteAt(length) == other.byteAt(length)) {
            length++;
        }
        return length;
    }

    /** As {@link io.tenon.spi.state.LeasePort#prefixOf}. */
    Optional<ByteString> prefixOf(int leasePlace) {
        return count(leasePlace) == 0 ? Optional.empty() : Optional.of(keys[first[leasePlace] - 1].substring(0, prefixLengths[leasePlace]));
    }

    /** The keys of a lease in byte order. */
    ByteString[] keysOf(int leasePlace) {
        ByteString[] found = unsortedKeysOf(leasePlace);
        Arrays.sort(found, ByteString.unsignedLexicographicalComparator());
        return found;
    }

    long keyBytesOf(int leasePlace) {
        long bytes = 0;
        for (int at = count(leasePlace) == 0 ? 0 : first[leasePlace]; at != 0; at = next[at - 1]) {
            bytes += keys[at - 1].size();
        }
        return bytes;
    }

    ByteString[] unsortedKeysOf(int leasePlace) {
        ByteString[] found = new ByteString[count(leasePlace)];
        int at = found.length == 0 ? 0 : first[leasePlace];
        for (int i = 0; i < found.length; i++) {
            found[i] = keys[at - 1];
            at = next[at - 1];
        }
        return found;
    }

    private void reserve(int leasePlace) {
        if (leasePlace >= first.length) {
            int capacity = Math.max(FIRST_CAPACITY, Math.max(leasePlace + 1, 2 * first.length));
            first = Arrays.copyOf(first, capacity);
            counts = Arrays.copyOf(counts, capacity);
            prefixLengths = Arrays.copyOf(prefixLengths, capacity);
        }
        if (size == keys.length) {
            grow(Math.max(FIRST_CAPACITY, 2 * keys.length));
        }
    }

    private void grow(int capacity) {
        keys = Arrays.copyOf(keys, capacity);
        lease = Arrays.copyOf(lease, capacity);
        next = Arrays.copyOf(next, capacity);
        previous = Arrays.copyOf(previous, capacity);
        index = new int[2 * capacity];
        for (int place = 0; place < used; place++) {
            if (keys[place] != null) {
                index[find(keys[place])] = place + 1;
            }
        }
    }

    /** Where a key is in the index, or where it would be. */
    private int find(ByteString key) {
        int mask = index.length - 1;
        int at = home(key, mask);
        while (index[at] != 0 && !keys[index[at] - 1].equals(key)) {
            at = at + 1 & mask;
        }
        return at;
    }

    /** Empties a place of the index and moves up entries that would no longer be found behind the gap. */
    private void unlink(int from) {
        int mask = index.length - 1;
        int gap = from;
        for (int at = gap + 1 & mask; index[at] != 0; at = at + 1 & mask) {
            int home = home(keys[index[at] - 1], mask);
            if ((at - home & mask) >= (at - gap & mask)) {
                index[gap] = index[at];
                gap = at;
            }
        }
        index[gap] = 0;
    }

    private static int home(ByteString key, int mask) {
        return SeededHash.of(key) & mask;
    }
}
