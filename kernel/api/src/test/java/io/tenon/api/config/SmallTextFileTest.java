package io.tenon.api.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tenon.api.config.SmallTextFile.EncodingException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SmallTextFileTest {
    @TempDir
    private Path folder;

    private String read(byte[] bytes) throws IOException {
        return SmallTextFile.read(Files.write(folder.resolve("file"), bytes));
    }

    private void assertRefused(String cause, byte[] bytes) {
        assertEquals(folder.resolve("file") + ": " + cause, assertThrows(IOException.class, () -> read(bytes)).getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void textIsReadWithoutItsByteOrderMark(String encoding) throws IOException {
        for (String text : new String[] {"", "a", "Zürich 東京\r\nb\n"}) {
            assertEquals(text, read(text.getBytes(StandardCharsets.UTF_8)));
            assertEquals(text, read(("\ufeff" + text).getBytes(Charset.forName(encoding))));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
    void utf16WithoutAByteOrderMarkIsRefused(String encoding) {
        assertRefused("line 1: has a zero byte, as UTF-16 without a byte order mark does; save the file in UTF-8",
                "password".getBytes(Charset.forName(encoding)));
    }

    @Test
    void malformedCharacterIsRefusedWithItsLine() {
        byte[] latin1 = "a\nb\nZürich\n".getBytes(StandardCharsets.ISO_8859_1);
        assertEquals(3, assertThrows(EncodingException.class, () -> SmallTextFile.decode(latin1)).line());
        assertRefused("line 3: has a character that is not UTF-8; save the file in UTF-8", latin1);
    }

    @Test
    void fileAboveTheLimitIsRefused() throws IOException {
        String longest = "a".repeat(64 << 10);
        assertEquals(longest, read(longest.getBytes(StandardCharsets.UTF_8)));
        assertRefused("has more than 64 KiB", (longest + "a").getBytes(StandardCharsets.UTF_8));
    }
}
