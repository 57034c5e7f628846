package io.tenon.fairness.limit;

import io.tenon.wire.mvccpb.KeyValue;
import java.util.LinkedHashMap;

/**
 * Lets existing keys grow a little beyond a quota of bytes. Kubernetes adds a timestamp, finalizers and a status to an object before it deletes it, so a strict
 * quota would prevent the deletion that frees it. Owned by the timer's thread.
 */
final class GrowthAllowance {
    static final int MAX_WRITE_BYTES = 2 << 10;
    static final int MAX_KEY_BYTES = 16 << 10;
    /** The keys that are remembered, with about 100 bytes each. A forgotten key has its whole allowance again. */
    static final int MAX_KEYS = 16_384;

    /** The size of each key before its first write beyond a quota; the least recently used comes first. */
    private final LinkedHashMap<KeyInEpoch, Long> baseBytes = new LinkedHashMap<>(16, 0.75f, true);

    private record KeyInEpoch(long id, long epoch) {
    }

    /** @param id stands for the key, which may be large, from its creation to its deletion */
    record StoredKey(long id, Usage usage) {
        static StoredKey of(KeyValue stored) {
            return new StoredKey(((long) stored.getKey().hashCode() << Integer.SIZE) ^ stored.getCreateRevision(), Usage.of(stored));
        }
    }

    /** True if a prefix has too many keys to remember, and has used the allowances of all. */
    static boolean isUsedUp(Usage used, Limit quota) {
        return used.keys() > MAX_KEYS && used.bytes() - used.keys() * MAX_KEY_BYTES > quota.bytes();
    }

    /**
     * Returns whether a key may grow to this size, which includes the key itself.
     *
     * @param epoch changes when the prefix has been below its quota, which renews the allowances
     */
    boolean admit(StoredKey key, long sizeBytes, long epoch) {
        long storedBytes = key.usage.bytes();
        long base = baseBytes.computeIfAbsent(new KeyInEpoch(key.id, epoch), _ -> storedBytes);
        if (baseBytes.size() > MAX_KEYS) {
            baseBytes.pollFirstEntry();
        }
        return sizeBytes <= Math.min(storedBytes + MAX_WRITE_BYTES, base + MAX_KEY_BYTES);
    }
}
