package io.tenon.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What etcd 3.5.16 answered. */
class CleanPathTest {

    @Test
    void cleanPathIsNotRedirected() {
        for (String path : List.of("/", "/health", "/health/", "/v3/kv/range", "/a%20b", "/...", "/%zz//")) {
            assertEquals(Optional.empty(), CleanPath.redirect(path, Optional.empty()), path);
        }
    }

    @Test
    void uncleanPathIsRedirected() {
        assertRedirect("/health", "//health");
        assertRedirect("/health", "/./health");
        assertRedirect("/health/", "/health//");
        assertRedirect("/health", "/%2Fhealth");
        assertRedirect("/", "//");
        assertRedirect("/", "/..");
        assertRedirect("/host/health", "//host/health");
        assertRedirect("/a%20b/c", "/a%20b//c");
        assertEquals(Optional.of("/health?serializable=true"), CleanPath.redirect("/x/../health", Optional.of("serializable=true")));
    }

    @Test
    void plusSignIsNoSpaceAndBadEscapesAreLeftAlone() {
        assertRedirect("/a+b/%C3%A4", "/a+b//%c3%a4");
        for (String path : List.of("//%", "//%2", "//%-0", "//%+1")) {
            assertEquals(Optional.empty(), CleanPath.redirect(path, Optional.empty()), path);
        }
    }

    private static void assertRedirect(String expected, String path) {
        assertEquals(Optional.of(expected), CleanPath.redirect(path, Optional.empty()), path);
    }

    @Test
    void redirectPageLinksToTheEscapedPath() {
        assertEquals("<a href=\"/health?a=&lt;b&gt;&amp;c=&#34;d&#34;\">Moved Permanently</a>.\n\n", CleanPath.page("/health?a=<b>&c=\"d\""));
    }
}
