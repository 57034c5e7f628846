package io.tenon.spi.storage;

import io.tenon.api.memory.HeapBudget;

/**
 * Settings every engine understands.
 *
 * @param cacheBytes limit of the engine's page cache; 0 for the engine's default
 * @param sync       false only for {@code --unsafe-no-fsync}
 */
public record EngineOptions(long cacheBytes, boolean sync) {

    /**
     * The limit of the page cache.
     *
     * @param heapParts the engine's default: the heap divided by this
     */
    public long cacheBytesOr(int heapParts) {
        return cacheBytes > 0 ? cacheBytes : HeapBudget.heapBytes() / heapParts;
    }

    /** The size of a cache that lies in the heap: the flag's value, or else the part that the heap's budget has for it. */
    public long heapCacheBytes() {
        return cacheBytes > 0 ? cacheBytes : HeapBudget.ENGINE_CACHE.bytes();
    }
}
