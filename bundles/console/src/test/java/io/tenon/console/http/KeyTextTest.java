package io.tenon.console.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeyTextTest {

    @Test
    void visibleCharactersStayAndOthersAreEscaped() {
        assertEquals("/a b/ü/中/😀", KeyText.of(ByteString.copyFromUtf8("/a b/ü/中/😀")));
        assertEquals("\\\\x41", KeyText.of(ByteString.copyFromUtf8("\\x41")));
        assertEquals("\\x00\\x0a\\x7f\\xff\\xe4\\xb8", KeyText.of(ByteString.fromHex("000a7fffe4b8")));
        // The override of the direction of writing, and a space that does not break.
        assertEquals("\\xe2\\x80\\xae\\xc2\\xa0", KeyText.of(ByteString.fromHex("e280aec2a0")));
    }

    @Test
    void backslashWithoutAnEscapeIsItself() {
        for (String typed : List.of("C:\\temp", "end\\", "\\x4", "\\xzz")) {
            assertEquals(typed, KeyText.parse(typed).toStringUtf8());
        }
    }

    @Test
    void everyKeyComesBackFromItsText() {
        Random random = new Random(1);
        List<ByteString> parts = Stream.of("\\", "x", "4a", "中").map(ByteString::copyFromUtf8).toList();
        for (int round = 0; round < 20_000; round++) {
            ByteString key = ByteString.EMPTY;
            for (int part = random.nextInt(8); part > 0; part--) {
                key = key.concat(random.nextBoolean() ? parts.get(random.nextInt(parts.size())) : ByteString.copyFrom(new byte[] {(byte) random.nextInt()}));
            }
            assertEquals(key, KeyText.parse(KeyText.of(key)));
        }
    }
}
