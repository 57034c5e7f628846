package io.tenon.offline.snapshot;

import java.util.Arrays;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/** Counts the keys that exist after a sequence of puts and deletions. It keeps a digest of each key in a hash table of 11 to 22 bytes a key. One thread. */
final class LiveKeys {
    private static final int FIRST_SLOTS = 1 << 10;
    private static final long LIVE = 1;
    /** Set in every digest, so that 0 is a free slot. */
    private static final long USED = 2;
    /** Spreads the checksums of similar keys over the table. */
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private long[] slots = new long[FIRST_SLOTS];
    private int used;

    void put(byte[] key) {
        store(digest(key) | LIVE);
    }

    void delete(byte[] key) {
        store(digest(key) & ~LIVE);
    }

    long count() {
        return Arrays.stream(slots).filter(entry -> (entry & LIVE) != 0).count();
    }

    private void store(long entry) {
        if (used >= slots.length / 4 * 3) {
            long[] before = slots;
            slots = new long[2 * before.length];
            used = 0;
            Arrays.stream(before).filter(old -> old != 0).forEach(this::store);
        }
        int at = (int) (((entry | LIVE) * MULTIPLIER) >>> Integer.SIZE) & (slots.length - 1);
        while (slots[at] != 0 && (slots[at] | LIVE) != (entry | LIVE)) {
            at = (at + 1) & (slots.length - 1);
        }
        used += slots[at] == 0 ? 1 : 0;
        slots[at] = entry;
    }

    /** Two checksums with different polynomials. */
    private static long digest(byte[] key) {
        CRC32C high = new CRC32C();
        CRC32 low = new CRC32();
        high.update(key);
        low.update(key);
        return (high.getValue() << Integer.SIZE) | low.getValue() | USED;
    }
}
