package io.tenon.offline.convert;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class V2KeysTest {
    @Test
    void controlCharactersOfKeysAreEscaped() {
        assertEquals("/a\\u001b[2J\\u202e/\u00e9", new V2Keys.Key("/a\u001b[2J\u202e/é", "", 0).shown());
    }
}
