package io.tenon.runtime.member.encryption;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.RowKeys;
import io.tenon.testkit.TestKey;
import java.util.Random;
import org.junit.jupiter.api.Test;

class OpenedRowCacheTest {
    private static final long MAX_BYTES = 64 << 10;

    private final EncryptedRows rows = new EncryptedRows(new TestKey(1));
    private final OpenedRowCache cache = new OpenedRowCache(MAX_BYTES);

    private byte[] stored(long revision, String value) {
        return rows.seal(Bucket.KEY, RowKeys.put(revision, 0), value.getBytes(UTF_8)).value();
    }

    @Test
    void entryServesOnlyItsOwnStoredRow() {
        byte[] first = stored(2, "first");
        assertSame(cache.open(rows, RowKeys.put(2, 0), first), cache.open(rows, RowKeys.put(2, 0), first));
        assertEquals("second", new String(cache.open(rows, RowKeys.put(2, 0), stored(2, "second")), UTF_8));
        assertThrows(EngineCorruptException.class, () -> cache.open(rows, RowKeys.put(2 + (1 << 20), 0), first));
    }

    @Test
    void rowsOfAnySizeStayWithinTheLimit() {
        var random = new Random(1);
        for (int revision = 1; revision < 5_000; revision++) {
            String value = "v".repeat(random.nextInt(3_000));
            assertEquals(value, new String(cache.open(rows, RowKeys.put(revision, 0), stored(revision, value)), UTF_8));
            assertTrue(cache.sizeBytes() <= MAX_BYTES);
        }
        assertTrue(cache.sizeBytes() > MAX_BYTES / 2);
    }
}
