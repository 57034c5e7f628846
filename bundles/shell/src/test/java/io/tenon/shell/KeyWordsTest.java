package io.tenon.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyWordsTest {

    @Test
    void patternsAndEscapesAreQuoted() {
        assertEquals("deleted '/registry/*/shop/' | grep a*", KeyWords.quote("deleted /registry/*/shop/ | grep a*"));
        assertEquals("undelete 1 --key '/a\\x20b' --yes", KeyWords.quote("undelete 1 --key /a\\x20b --yes"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"update /opt/*.jar", "restore /a/ --from /backup/*.db", "deleted \"/registry/*/shop/\"", "history /a\\ b"})
    void otherLinesStayAsTheyAre(String line) {
        assertEquals(line, KeyWords.quote(line));
    }
}
