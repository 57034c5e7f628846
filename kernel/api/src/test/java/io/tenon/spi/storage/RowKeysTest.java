package io.tenon.spi.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class RowKeysTest {
    private static final String PUT = "00000000000001025f0000000000000003";

    @Test
    void keysHaveTheBytesOfEtcd() {
        assertEquals(PUT, HexFormat.of().formatHex(RowKeys.put(258, 3)));
        assertEquals(PUT + "74", HexFormat.of().formatHex(RowKeys.tombstone(258, 3)));
        byte[] tombstone = HexFormat.of().parseHex(PUT + "74");
        assertEquals(List.of(258L, 3L), List.of(RowKeys.main(tombstone), RowKeys.sub(tombstone)));
        assertTrue(RowKeys.isTombstone(tombstone));
        assertFalse(RowKeys.isTombstone(HexFormat.of().parseHex(PUT)));
    }

    @Test
    void damagedKeyIsReadOnlyWithoutTheCheck() {
        for (String damaged : List.of(PUT.substring(0, 16), PUT + "75", PUT + "7474", PUT.replace("5f", "5e"))) {
            byte[] key = HexFormat.of().parseHex(damaged);
            assertThrows(EngineCorruptException.class, () -> RowKeys.main(key), damaged);
            assertEquals(258, RowKeys.uncheckedMain(key));
        }
    }
}
