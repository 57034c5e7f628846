package io.tenon.runtime.member.encryption;

import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.RowKeys;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Plain rows of the keyspace that were read before, so that a repeated list decrypts nothing. The engine still decides which rows exist: an entry is used only
 * for the stored bytes from which it was made. The table is direct-mapped by revision, so a scan reads it in order. Thread-safe; a hit takes no lock.
 */
final class OpenedRowCache {
    private static final int ENTRY_OVERHEAD_BYTES = 72;
    private static final int BYTES_PER_SLOT = 384;
    /** A full cache takes only one in so many rows. A list that does not fit then keeps some hits, and fills the old generation slowly. */
    private static final int ADMISSION_INTERVAL = 32;
    private static final int SUB_REVISION_SPREAD = 0x9E3779B1;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

    /** Written under the lock. A reader may see an older entry, whose fields are final. */
    private final Entry[] slots;
    private final long maxBytes;
    private long sizeBytes;
    private int nextEvicted;
    private int refused;

    /** @param tail the last bytes of the stored row, which are a part of its authentication tag */
    private record Entry(long main, long sub, long tail, byte[] row) {
        long sizeBytes() {
            return (long) row.length + ENTRY_OVERHEAD_BYTES;
        }
    }

    OpenedRowCache(long maxBytes) {
        slots = new Entry[Integer.highestOneBit(Math.clamp(maxBytes / BYTES_PER_SLOT, 1, 1 << 24))];
        this.maxBytes = maxBytes - (long) slots.length * Integer.BYTES;
    }

    /** The plain form of a stored row of {@link Bucket#KEY}. The caller must not change it. */
    byte[] open(EncryptedRows rows, byte[] key, byte[] stored) {
        if (!RowKeys.isWellFormed(key) || stored.length < Long.BYTES) {
            return rows.open(Bucket.KEY, key, stored).value();
        }
        long main = RowKeys.uncheckedMain(key);
        long sub = RowKeys.sub(key);
        long tail = (long) LONGS.get(stored, stored.length - Long.BYTES);
        int slot = (int) (main + sub * SUB_REVISION_SPREAD) & (slots.length - 1);
        Entry known = slots[slot];
        if (known != null && known.main == main && known.sub == sub && known.tail == tail) {
            return known.row;
        }
        byte[] row = rows.open(Bucket.KEY, key, stored).value();
        offer(slot, new Entry(main, sub, tail, row));
        return row;
    }

    private synchronized void offer(int slot, Entry entry) {
        boolean displaces = slots[slot] != null || sizeBytes + entry.sizeBytes() > maxBytes;
        if (entry.sizeBytes() > maxBytes / ADMISSION_INTERVAL || displaces && ++refused % ADMISSION_INTERVAL != 0) {
            return;
        }
        evict(slot);
        while (sizeBytes + entry.sizeBytes() > maxBytes) {
            nextEvicted = (nextEvicted + 1) % slots.length;
            evict(nextEvicted);
        }
        slots[slot] = entry;
        sizeBytes += entry.sizeBytes();
    }

    private void evict(int slot) {
        sizeBytes -= slots[slot] == null ? 0 : slots[slot].sizeBytes();
        slots[slot] = null;
    }

    synchronized long sizeBytes() {
        return sizeBytes;
    }
}
