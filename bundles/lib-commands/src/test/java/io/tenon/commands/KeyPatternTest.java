package io.tenon.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyPatternTest {

    @ParameterizedTest
    @CsvSource({"/registry/*/shop/, /registry/pods/shop/web, true", "/registry/*/shop/, /registry/services/specs/shop/web, true",
        "/registry/*/shop/, /registry/pods/shop2/web, false", "/registry/*/shop/, /registry/shop/web, false", "/a/*/b/*/c, /a/1/b/2/cd, true",
        "/a*, /ab, false", "/a*, /a*b, true", "/a/\\x2a/, /a/b/, false"})
    void starStandsForFolders(String pattern, String key, boolean matches) {
        assertEquals(matches, KeyPattern.parse(pattern).matches(ByteString.copyFromUtf8(key)));
    }

    @Test
    void mistypedWordsAreKnown() {
        KeySelection selection = KeySelection.of(List.of("/r/*/shop/", "mice"), List.of("sts"), List.of("/absent")).orElseThrow();
        assertTrue(selection.includes(ByteString.copyFromUtf8("/r/namespaces/shop"), "Namespace"));
        assertTrue(selection.includes(ByteString.copyFromUtf8("/r/example.org/mice/office/grey"), "Mouse"));
        assertEquals(List.of("sts", "/absent"), selection.unmatched());
    }

    @ParameterizedTest
    @CsvSource({"/r/secrets/a, Secret, true", "/r/secrets/old, Secret, false", "/exact, '', true", "/exact2, '', false", "/app/x, '', true"})
    void selectionTakesKindsPrefixesAndKeys(String key, String kind, boolean included) {
        var selection = KeySelection.of(List.of("secrets", "/app/"), List.of("/r/*/old"), List.of("/exact")).orElseThrow();
        assertEquals(included, selection.includes(ByteString.copyFromUtf8(key), kind));
    }
}
