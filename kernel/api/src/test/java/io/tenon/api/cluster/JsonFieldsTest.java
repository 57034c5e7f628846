package io.tenon.api.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Log entries are read by these rules, so a new version of Gson must not change them. */
class JsonFieldsTest {

    @Test
    void lastNameWinsInAnyCase() {
        assertEquals("c", JsonFields.parse("{\"name\":\"a\",\"NAME\":7,\"name\":\"c\"}").text("Name"));
        assertFalse(JsonFields.parse("{\"name\":\"a\",\"Name\":null}").has("name"));
    }

    @Test
    void numbersHave64UnsignedBits() {
        assertEquals(List.of(0L, Long.MAX_VALUE, Long.MIN_VALUE, -1L),
                JsonFields.parse("{\"a\":[0,9223372036854775807,9223372036854775808,18446744073709551615]}").unsignedNumbers("a"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"-0", "-1", "1.0", "1e2", "18446744073709551616", "\"1\"", "true"})
    void otherNumberIsRefusedOnlyWhenItIsRead(String value) {
        JsonFields fields = JsonFields.parse("{\"a\":" + value + "}");
        assertThrows(IllegalArgumentException.class, () -> fields.unsigned("a"));
    }

    @Test
    void escapesAreRead() {
        assertEquals("/\b\f\0\u007f\ud83d\ude00", JsonFields.parse("{\"a\":\"\\/\\b\\f\\u0000\u007f\\uD83D\\ude00\"}").text("a"));
    }

    @Test
    void loneSurrogateBecomesAQuestionMark() {
        assertEquals("??\ud83d\ude00\\ud800?", JsonFields.parse("{\"a\":\"\\uDC00\\ud800\\ud83d\\ude00\\\\ud800\\udc00\"}").text("a"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "\ufeff{}", "{}{}", "{},", "{}\0", "\f{}", "{a:1}", "{'a':1}", "{\"a\"=1}", "{\"a\":1;\"b\":2}", "{\"a\":TRUE}",
        "{\"a\":NaN}", "{\"a\":[1,]}", "{\"a\":[,1]}", "{\"a\":\"\\'\"}", "{\"a\":\"\\\n\"}", "{\"a\":\"\\u12\"}", "{/**/}", "{}#", ")]}'\n{}",
        "{\"a\":01}", "{\"a\":+1}", "{\"a\":\"\t\"}"})
    void textThatGoRefusesIsRefused(String text) {
        assertThrows(IllegalArgumentException.class, () -> JsonFields.parse(text));
    }

    @Test
    void errorNamesThePlaceInOneLine() {
        assertEquals("malformed JSON at $.a in {\"a\":x}", assertThrows(IllegalArgumentException.class, () -> JsonFields.parse("{\"a\":x}")).getMessage());
    }

    @Test
    void nestingIsLimited() {
        assertTrue(JsonFields.parse(nested(512, "")).has("a"));
        for (String text : List.of(nested(512, "1"), nested(513, ""), nested(1_000_000, ""))) {
            assertThrows(IllegalArgumentException.class, () -> JsonFields.parse(text));
        }
    }

    private static String nested(int levels, String content) {
        return "{\"a\":" + "[".repeat(levels) + content + "]".repeat(levels) + "}";
    }
}
