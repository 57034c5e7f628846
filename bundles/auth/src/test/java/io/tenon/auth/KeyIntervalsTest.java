package io.tenon.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.util.BitSet;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeyIntervalsTest {
    private static final int KEYS = 24;

    private static ByteString key(int number) {
        return ByteString.copyFrom(new byte[] {(byte) ('a' + number)});
    }

    /** The permissions overlap, touch, begin at the same key, and may end before they begin. */
    @Test
    void rangeIsCoveredIfAllItsKeysAreGranted() {
        Random random = new Random(1);
        for (int round = 0; round < 2_000; round++) {
            KeyIntervals.Builder builder = new KeyIntervals.Builder();
            BitSet granted = new BitSet();
            for (int permissions = random.nextInt(12); permissions > 0; permissions--) {
                int from = 2 + random.nextInt(KEYS);
                int to = from - 2 + random.nextInt(6);
                builder.add(key(from), key(to));
                granted.set(from, Math.max(from, to));
            }
            KeyIntervals intervals = builder.build();
            for (int from = 0; from < KEYS; from++) {
                int to = from + 1 + random.nextInt(3);
                assertEquals(granted.nextClearBit(from) >= to, intervals.covers(key(from), key(to), PermissionTree.Order.BY_BEGIN), "round " + round);
                assertEquals(granted.get(from), intervals.coversPrefix(key(from)), "round " + round);
            }
        }
    }
}
