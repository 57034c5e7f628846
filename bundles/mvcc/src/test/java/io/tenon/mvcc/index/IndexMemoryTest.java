package io.tenon.mvcc.index;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The heap that keys take: as the index counts it, and as it is measured after a full collection. */
@Tag("full")
class IndexMemoryTest {
    private static final int KEY_BYTES = 100;
    private static final byte[] ALL = {};

    enum Order {
        ASCENDING, DESCENDING, RANDOM;

        /** Random keys, which have next to nothing in common. */
        List<byte[]> keys(int count) {
            Random random = new Random(7);
            List<byte[]> keys = IntStream.range(0, count).mapToObj(_ -> {
                byte[] key = new byte[KEY_BYTES];
                random.nextBytes(key);
                return key;
            }).toList();
            Comparator<byte[]> ascending = Arrays::compareUnsigned;
            return this == RANDOM ? keys : keys.stream().sorted(this == ASCENDING ? ascending : ascending.reversed()).toList();
        }
    }

    @ParameterizedTest
    @EnumSource
    void keyTakesLessThan20MoreBytesInAnyOrder(Order order) {
        KeyIndex index = indexOf(order.keys(100_000));
        assertEquals(KEY_BYTES + 15, index.heapBytes() / 100_000.0, 4.5);
    }

    @Test
    void descendingKeysBehindFullLeafShareLeaves() {
        List<byte[]> keys = Order.ASCENDING.keys(10_000);
        KeyIndex index = indexOf(keys.subList(0, Leaf.MAX_KEYS));
        keys.subList(Leaf.MAX_KEYS, keys.size()).reversed().forEach(key -> index.put(key, 2_000_000, 0, new KeyVersion()));
        assertEquals(KEY_BYTES + 15, index.heapBytes() / 10_000.0, 5);
    }

    @Test
    void commonPrefixIsKeptOnceForEachLeaf() {
        KeyIndex index = indexOf(IntStream.range(0, 10_000).mapToObj(i -> ByteBuffer.allocate(KEY_BYTES).putInt(KEY_BYTES - 4, i).array()).toList());
        assertTrue(index.heapBytes() < 10_000 * 35, index.heapBytes() + " bytes");
    }

    @Test
    void compactionOfAllKeysFreesAllBytes() {
        KeyIndex index = indexOf(Order.RANDOM.keys(10_000));
        deleteAll(index);
        index.compact(ALL, Long.MAX_VALUE, Integer.MAX_VALUE, (_, _, _) -> { });
        assertEquals(new KeyIndex().heapBytes(), index.heapBytes());
    }

    @Test
    void countedBytesAreThoseOfTheHeap() {
        List<byte[]> keys = Order.RANDOM.keys(300_000);
        long before = usedBytes();
        KeyIndex index = indexOf(keys);
        assertEquals(1, (double) (usedBytes() - before) / index.heapBytes(), 0.1, "keys");
        for (int change = 0; change < 3_000_000; change++) {
            index.put(keys.get(change % 30_000), 2_000_000L + change, 0, new KeyVersion());
        }
        assertEquals(1, (double) (usedBytes() - before) / index.heapBytes(), 0.1, "keys and histories");
        assertEquals(300_000, keys.size(), "the keys of the test were reachable in both measurements");
    }

    @Test
    void deletionOfAllKeysDoesNotCopyThem() {
        KeyIndex index = indexOf(Order.RANDOM.keys(300_000));
        IndexView ofReaders = index.freeze();
        long before = usedBytes();
        deleteAll(index);
        long perKey = (usedBytes() - before) / ofReaders.size();
        assertTrue(perKey < KEY_BYTES / 3, perKey + " bytes for each key");
        assertEquals(0, index.current().size());
    }

    private static KeyIndex indexOf(List<byte[]> keys) {
        KeyIndex index = new KeyIndex();
        for (int i = 0; i < keys.size(); i++) {
            index.put(keys.get(i), 1_000_000L + i, 0, new KeyVersion());
            index.freeze();
        }
        return index;
    }

    private static void deleteAll(KeyIndex index) {
        int[] sub = {0};
        index.freeze().scan(ALL, ALL, Long.MAX_VALUE, found -> index.remove(found.key(), 2_000_000, sub[0]++));
    }

    /** The serial collector leaves some garbage in place, except at every fourth collection. */
    private static long usedBytes() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            System.gc();
            least = Math.min(least, Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory());
        }
        return least;
    }
}
