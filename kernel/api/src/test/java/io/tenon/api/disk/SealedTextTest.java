package io.tenon.api.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class SealedTextTest {
    private static final String BODY = "tenon test 1\nvalue=\u00e4 crc32c=\n";

    /** The check value of CRC-32C. */
    @Test
    void sealIsTheChecksumInLowerCase() {
        assertEquals("123456789crc32c=e3069283\n", SealedText.UTF_8.seal("123456789"));
    }

    @Test
    void bodyMayContainTheNameOfTheSeal() {
        assertEquals(Optional.of(BODY), SealedText.UTF_8.unseal(SealedText.UTF_8.seal(BODY)));
    }

    @Test
    void checksumCoversTheEncodedBytes() {
        assertNotEquals(SealedText.UTF_8.seal(BODY), SealedText.ISO_8859_1.seal(BODY));
    }

    @Test
    void changedOrShortenedTextIsDamaged() {
        String text = SealedText.UTF_8.seal(BODY);
        for (int at = 0; at < text.length(); at++) {
            assertEquals(Optional.empty(), SealedText.UTF_8.unseal(text.substring(0, at)));
            assertEquals(Optional.empty(), SealedText.UTF_8.unseal(text.substring(0, at) + (char) (text.charAt(at) ^ 1) + text.substring(at + 1)));
        }
    }
}
