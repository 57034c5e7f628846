package io.tenon.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeyIntervalsTest {
    private static final int KEYS = 24;
    private static final ByteString OPEN_END = ByteString.copyFrom(new byte[1]);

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
                builder.add(KeyIntervals.interval(key(from), key(to)));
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

    /** Roles have more intervals than are copied, or fewer, and a range may need several roles. */
    @Test
    void unionOfRolesDecidesLikeOneRole() {
        Random random = new Random(2);
        for (int round = 0; round < 300; round++) {
            KeyIntervals.Builder all = new KeyIntervals.Builder();
            List<KeyIntervals> roles = new ArrayList<>();
            for (int count = 1 + random.nextInt(6); count > 0; count--) {
                KeyIntervals.Builder role = new KeyIntervals.Builder();
                for (int permissions = random.nextInt(200); permissions > 0; permissions--) {
                    int from = 1 + random.nextInt(600);
                    var interval = KeyIntervals.interval(wideKey(from), random.nextInt(2000) == 0 ? OPEN_END : wideKey(from + random.nextInt(5) - 1));
                    role.add(interval);
                    all.add(interval);
                }
                roles.add(role.build());
            }
            KeyIntervals one = all.build();
            KeyIntervals union = KeyIntervals.union(roles, KeyIntervals::newTree);
            for (int from = 1; from < 610; from += 3) {
                ByteString end = random.nextInt(20) == 0 ? OPEN_END : wideKey(from + random.nextInt(12) - 1);
                assertEquals(one.covers(wideKey(from), end, PermissionTree.Order.BY_BEGIN), union.covers(wideKey(from), end, PermissionTree.Order.BY_BEGIN));
            }
        }
    }

    private static ByteString wideKey(int number) {
        return ByteString.copyFromUtf8(Integer.toString(1000 + number));
    }
}
