package io.tenon.console.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tenon.commands.KeyText;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyRangeTest {

    private static KeyRange range(String text) {
        String[] bounds = text.split("-", -1);
        return new KeyRange(KeyText.parse(bounds[0]), KeyText.parse(bounds[1]));
    }

    @ParameterizedTest
    @CsvSource({"a-c, b-d, b-c", "a-d, b-c, b-c", "a-b, b-c,", "a-\\x00, b-\\xff, b-\\xff", "-\\x00, b-\\x00, b-\\x00", "b-, a-c, b-b\\x00", "c-a, a-d,"})
    void intersectionHasTheKeysOfBoth(String one, String other, String both) {
        Optional<KeyRange> expected = Optional.ofNullable(both).map(KeyRangeTest::range);
        assertEquals(expected, range(one).intersection(range(other)));
        assertEquals(expected, range(other).intersection(range(one)));
    }
}
