package io.tenon.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DeletedRangesTest {
    private static final int KEYS = 24;

    /** An odd key is the smallest key after the even one before it. The number after the last key is no bound. */
    private static byte[] key(int number) {
        return number == KEYS ? new byte[0] : number % 2 == 0 ? new byte[] {(byte) number} : new byte[] {(byte) (number - 1), 0};
    }

    private static int number(byte[] key) {
        return key.length == 0 ? KEYS : key[0] + key.length - 1;
    }

    @Test
    void partsAreTheKeysThatAreNotDeletedYet() {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            DeletedRanges ranges = new DeletedRanges();
            BitSet deleted = new BitSet();
            for (int step = 0; step < 20; step++) {
                int put = 2 * random.nextInt(KEYS / 2);
                ranges.remove(key(put));
                deleted.clear(put);
                int from = random.nextInt(KEYS);
                int to = random.nextInt(KEYS + 1);
                List<Integer> found = new ArrayList<>();
                ranges.add(key(from), key(to)).forEach(part -> IntStream.range(number(part.from()), number(part.to())).forEach(found::add));
                assertEquals(IntStream.range(from, to).filter(key -> !deleted.get(key)).boxed().toList(), found, "seed " + seed);
                deleted.set(from, Math.max(from, to));
            }
        }
    }
}
