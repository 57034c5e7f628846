package io.tenon.api.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class DataVersionsTest {
    private static final DataVersions ALL = new DataVersions(Optional.of("3.7"), Optional.of("3.7.0"), Optional.of("3.6.0"));

    @Test
    void textIsAsDocumented() {
        assertEquals("tenon versions 1\nplayed=3.7\ncluster=3.7.0\ndowngrade=3.6.0\ncrc32c=SUM\n", ALL.text().replaceAll("crc32c=[0-9a-f]{8}", "crc32c=SUM"));
    }

    @Test
    void writtenVersionsAreReadBack() {
        assertEquals(ALL, DataVersions.of(ALL.text()));
        assertEquals(DataVersions.NONE, DataVersions.of(DataVersions.NONE.text()));
    }

    @Test
    void changedOrMissingByteIsReported() {
        String text = ALL.text();
        for (int at = 0; at < text.length(); at++) {
            String changed = text.substring(0, at) + (char) (text.charAt(at) ^ 1) + text.substring(at + 1);
            assertThrows(IllegalArgumentException.class, () -> DataVersions.of(changed), changed);
            String cut = text.substring(0, at);
            assertThrows(IllegalArgumentException.class, () -> DataVersions.of(cut), cut);
        }
    }

    @Test
    void clusterVersionMapsToASupportedRelease() {
        assertEquals(Optional.of(Compat.V3_5), Compat.ofCluster("3.0.0"));
        assertEquals(Optional.of(Compat.V3_5), Compat.ofCluster("3.5.0"));
        assertEquals(Optional.of(Compat.V3_6), Compat.ofCluster("3.6.0"));
        assertEquals(Optional.of(Compat.V3_7), Compat.ofCluster("3.7"));
        assertEquals(Optional.of(Compat.V3_8), Compat.ofCluster(Compat.V3_8.serverVersion()));
        for (String newer : new String[] {"3.9.0", "3.10.0", "4.0.0", "", "three"}) {
            assertEquals(Optional.empty(), Compat.ofCluster(newer), newer);
        }
    }
}
