package io.tenon.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

class KeyTextTest {

    /** The tests of the console's pages read the same table. */
    @ParameterizedTest
    @CsvFileSource(resources = "/key-texts.tsv", delimiter = '\t')
    void keyIsShownTypedAndFoundAsOneText(String name, String hex, String text) {
        ByteString key = ByteString.fromHex(hex);
        assertEquals(text, KeyText.of(key), name);
        assertEquals(key, KeyText.parse(text), name);
        assertTrue(KeyText.contains(ByteString.copyFromUtf8("/folder/").concat(key), key), name);
    }

    @Test
    void searchIgnoresCaseButNotBytes() {
        assertTrue(KeyText.contains(KeyText.parse("/Größe\\xff"), KeyText.parse("GRÖ")));
        assertFalse(KeyText.contains(KeyText.parse("/Größe\\xff"), KeyText.parse("\\xfe")));
    }

    @Test
    void previewIsOneLineOfWholeCharacters() {
        assertEquals("a: 1 b: 中", KeyText.preview(ByteString.copyFromUtf8("a: 1\r\n  b: 中文"), 16));
    }

    @Test
    void everyKeyComesBackFromItsText() {
        Random random = new Random(1);
        List<ByteString> parts = Stream.of("\\", "x", "4a", "5c", "0", " ", "中", "😀", "\u200d").map(ByteString::copyFromUtf8).toList();
        for (int round = 0; round < 20_000; round++) {
            ByteString key = ByteString.EMPTY;
            for (int part = random.nextInt(8); part > 0; part--) {
                key = key.concat(random.nextInt(4) > 0 ? parts.get(random.nextInt(parts.size())) : ByteString.copyFrom(new byte[] {(byte) random.nextInt()}));
            }
            assertEquals(key, KeyText.parse(KeyText.of(key)));
        }
    }
}
