package io.tenon.delete.limit;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.api.config.BadFlagException;
import io.tenon.api.config.Flags;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ProtectFlagCheckTest {

    private static void check(String prefixes) {
        new ProtectFlagCheck().check(Flags.parse(Map.of("tenon-protect", prefixes)));
    }

    @Test
    void onlyListsThatWouldProtectNothingAreRefused() {
        check("/a/,\r\n /my app/ ,b,\n");
        for (String list : List.of("/a/\n/b/", "/a/ /b/", "a b", "/a/;/b/", "\"/a/\"", "'/a/,/b/'", "[/a/, /b/]", "- /a/", "*/a/", "/a/*.b",
                "/a/*/b/", "/a/*", "*", "/app/，/jobs/")) {
            assertTrue(assertThrows(BadFlagException.class, () -> check(list), list).getMessage().startsWith("--tenon-protect: "));
        }
    }
}
