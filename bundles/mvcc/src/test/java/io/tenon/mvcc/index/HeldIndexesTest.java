package io.tenon.mvcc.index;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tenon.api.RefusedException;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The old copies may take a third of the index. */
class HeldIndexesTest {
    private static final int KEYS = 20_000;

    private final KeyIndex index = new KeyIndex();
    private HeldIndexes held;
    private long revision;

    @BeforeEach
    void fill() {
        put(0, KEYS);
        long maxBytes = index.heapBytes() / 3;
        held = new HeldIndexes(bytes -> bytes <= maxBytes);
    }

    private void put(int from, int to) {
        for (int number = from; number < to; number++) {
            byte[] key = new byte[100];
            new Random(number).nextBytes(key);
            ByteBuffer.wrap(key).putInt(0, number * 0x9E3779B9);
            index.put(key, ++revision, 0, new KeyVersion());
        }
    }

    @Test
    void newKeysInAllLeavesRevokeTheHold() {
        HeldIndexes.Hold hold = held.hold(index.freeze());
        put(KEYS, KEYS + KEYS / 4);
        held.check(index.current());
        assertThrows(RefusedException.class, hold::view);
    }

    @Test
    void newRevisionsShareTheKeys() {
        IndexView view = index.freeze();
        HeldIndexes.Hold hold = held.hold(view);
        put(0, KEYS);
        held.check(index.current());
        assertSame(view, hold.view());
    }

    @Test
    void holdsOfOneViewCountOnce() {
        IndexView view = index.freeze();
        AtomicInteger revoked = new AtomicInteger();
        for (int reader = 0; reader < 100; reader++) {
            held.hold(view, revoked::incrementAndGet);
        }
        put(KEYS, KEYS + 50);
        held.check(index.current());
        assertEquals(0, revoked.get());
        put(KEYS + 50, 2 * KEYS);
        held.check(index.current());
        assertEquals(100, revoked.get());
    }
}
