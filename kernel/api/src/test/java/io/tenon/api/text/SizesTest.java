package io.tenon.api.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SizesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"0|0", "1048576|1048576", "17 B|17", "1,234 bytes|1234", "64MiB|67108864", "64Mi|67108864", "64m|67108864",
        "1.5 GiB|1610612736", "25 kB|25000", "1.2gb|1200000000", "1,024 MiB|1073741824", "0.1 KiB|102", "1EiB|1152921504606846976",
        "9223372036854775806|9223372036854775806", "8.0 EiB|9223372036854775807", "99999999999999999999|9223372036854775807"})
    void usualSpellingIsRead(String text, long expected) {
        assertEquals(OptionalLong.of(expected), Sizes.parse(text));
    }

    @ParameterizedTest
    @CsvSource({"32, 33554432", "0.5, 524288", "32B, 32", "1GiB, 1073741824"})
    void defaultUnitAppliesOnlyToAPlainNumber(String text, long expected) {
        assertEquals(OptionalLong.of(expected), Sizes.parse(text, 1 << 20));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "MiB", "-1", "1.5", "1.5 B", "1,5 GiB", "1 0", "1ib", "1MiB2KiB", "1 Mbit", "1e3"})
    void otherTextIsNoSize(String text) {
        assertEquals(OptionalLong.empty(), Sizes.parse(text));
    }
}
