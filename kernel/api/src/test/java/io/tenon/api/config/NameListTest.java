package io.tenon.api.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NameListTest {

    private static String refusal(String value) {
        return assertThrows(BadFlagException.class, () -> NameList.prefixes("flag", value)).getMessage();
    }

    @Test
    void namesOfAnyScriptAreRead() {
        List<String> names = List.of("/registry/apps.k8s.io/", "/my app/", "/größe/", "/配置/", "/हिन्दी/", "/می\u200cخواهم/", "user:a_b@c+d=e~1%");
        assertEquals(names, NameList.prefixes("flag", ", " + String.join(",\r\n ", names) + ",\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/a/，/b/", "/a/、/b/", "/a/،/b/", "/a/|/b/", "/a/;/b/", "/a/ /b/", "/a/\n/b/", "/a/\t/b/", "a b", "/a/ and /b/", "# old /a/",
        "/a/ // old", "/a/\u00a0", "\u200b/a/", "/a/\u200c", "／a／", "“/a/”", "`/a/`", "[/a/]", "{/a/}", "${PREFIX}", "</a/>", "/a/*", "/a?", "^/a/", "- /a/",
        "\\a\\", "/a/\\x2", "/a/\\xff", "/a/:/b/", "/a+/b"})
    void textOutsideTheGrammarIsRefused(String value) {
        assertEquals("--flag: ", refusal(value).substring(0, "--flag: ".length()));
    }

    @Test
    void refusalNamesTheCharacterAndItsEscape() {
        assertEquals("--flag: \"/a，b\" has the unexpected character FULLWIDTH COMMA. Put commas between the items, and use no quotes, comments or wildcards."
                + " If the character is a part of the name, write it as \\xef\\xbc\\x8c", refusal("/a，b"));
        assertEquals(List.of("/a，b", "a b,*"), NameList.prefixes("flag", "/a\\xef\\xbc\\x8cb,a\\x20b\\x2c\\x2A"));
    }
}
