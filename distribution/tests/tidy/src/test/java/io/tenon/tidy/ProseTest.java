package io.tenon.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Lines of prose are short, so that pages can be read in an editor and compared line by line. */
class ProseTest {
    private static final int LINE_MAX = 120;
    /** Written by {@code CompatibilityPageIT}, {@code FlagsPageTest} and {@code ShellPageIT}. */
    private static final Set<String> GENERATED = Set.of("docs/reference/compatibility.md", "docs/reference/flags.md", "docs/reference/shell.md");
    /** A line that is a link or a command and nothing else, perhaps as an item of a list. */
    private static final Pattern LINK = Pattern.compile("\\s*([*-] )?(\\[.*\\]\\(\\S*\\)|`[^`]*`)");

    @Test
    void linesOfProseAreShort() throws IOException {
        var sourceTree = SourceTree.here();
        var complaints = new ArrayList<String>();
        int read = 0;
        for (Path page : sourceTree.pages()) {
            String name = sourceTree.root().relativize(page).toString();
            if (!GENERATED.contains(name)) {
                complaints.addAll(complaints(name, Files.readAllLines(page)));
                read++;
            }
        }
        assertEquals("", String.join("\n", complaints));
        assertTrue(read >= 30, "only " + read + " pages found");
    }

    @Test
    void tablesCodeAndLinksMayBeLonger() {
        String prose = "a ".repeat(60) + "b";
        String link = "* [b](https://example.org/" + "c".repeat(100) + ")";
        assertEquals(List.of(), complaints("a.md", List.of(prose.substring(1), "| " + prose + " |", link, "```sh", prose, "```")));
        assertEquals(List.of("a.md:4 has 121 characters: wrap it at 120"), complaints("a.md", List.of("```", prose, "```", prose)));
    }

    /** One line for each line that is too long, with its place. */
    private static List<String> complaints(String page, List<String> lines) {
        var complaints = new ArrayList<String>();
        boolean isCode = false;
        for (int at = 0; at < lines.size(); at++) {
            String line = lines.get(at);
            if (line.strip().startsWith("```")) {
                isCode = !isCode;
            } else if (!isCode && line.length() > LINE_MAX && !line.strip().startsWith("|") && !LINK.matcher(line).matches()) {
                complaints.add(page + ":" + (at + 1) + " has " + line.length() + " characters: wrap it at " + LINE_MAX);
            }
        }
        return complaints;
    }
}
