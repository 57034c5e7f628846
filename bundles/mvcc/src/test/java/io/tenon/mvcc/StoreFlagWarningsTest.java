package io.tenon.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.config.Flags;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StoreFlagWarningsTest {

    /** The warnings, up to their first comma. */
    private static List<String> readings(Map<String, String> flags) {
        return StoreFlagWarnings.of(Flags.parse(flags)).stream().map(warning -> warning.substring(0, warning.indexOf(','))).toList();
    }

    @Test
    void unlikelyValueIsWarnedOf() {
        assertEquals(List.of("--quota-backend-bytes is read as 8192 bytes"), readings(Map.of("quota-backend-bytes", "8192")));
        assertEquals(List.of("--max-request-bytes is read as 10 bytes"), readings(Map.of("max-request-bytes", "10")));
        assertEquals(List.of("--auto-compaction-retention=1000 is read as 1000 hours"), readings(Map.of("auto-compaction-retention", "1000")));
        assertEquals(List.of("--auto-compaction-retention=5ms is read as 5 milliseconds"), readings(Map.of("auto-compaction-retention", "5ms")));
        assertEquals(List.of("--auto-compaction-retention=24 is read as 24 revisions"),
                readings(Map.of("auto-compaction-mode", "revision", "auto-compaction-retention", "24")));
        assertEquals(List.of("--auto-compaction-retention=1h is read as 3600000000000 revisions"),
                readings(Map.of("auto-compaction-mode", "revision", "auto-compaction-retention", "1h")));
    }

    @Test
    void usualValuesHaveNoWarning() {
        assertEquals(List.of(), readings(Map.of()));
        assertEquals(List.of(), readings(Map.of("quota-backend-bytes", "-1")));
        assertEquals(List.of(), readings(Map.of("auto-compaction-retention", "72")));
        assertEquals(List.of(), readings(Map.of("auto-compaction-retention", "5m")));
        assertEquals(List.of(), readings(Map.of("auto-compaction-retention", "8760h")));
        assertEquals(List.of(), readings(Map.of("auto-compaction-mode", "revision", "auto-compaction-retention", "1000")));
    }
}
