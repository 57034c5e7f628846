package io.tenon.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.api.config.Flags;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RecycleBinWarningsTest {

    /** The warnings, up to their first comma. */
    private static List<String> readings(Map<String, String> flags) {
        return RecycleBinWarnings.of(Flags.parse(flags)).stream().map(warning -> warning.substring(0, warning.indexOf(','))).toList();
    }

    @Test
    void unlikelyValueIsWarnedOf() {
        assertEquals(List.of("--tenon-recycle-bin-age=3m is read as 180 seconds"), readings(Map.of("tenon-recycle-bin-age", "3m")));
        assertEquals(List.of("--tenon-recycle-bin-bytes is read as 500 bytes"), readings(Map.of("tenon-recycle-bin-bytes", "500")));
    }

    @Test
    void usualValuesHaveNoWarning() {
        assertEquals(List.of(), readings(Map.of()));
        assertEquals(List.of(), readings(Map.of("tenon-recycle-bin-age", "0s")));
        assertEquals(List.of(), readings(Map.of("tenon-recycle-bin-age", "1h", "tenon-recycle-bin-bytes", "1048576")));
    }
}
