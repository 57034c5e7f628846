package io.tenon.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Sample output in the manual stands in a {@code console} block, whose page and heading a black-box test names. ADRs and formats are exempt. */
class SampleRuleTest {
    private static final Pattern HEADING_OR_BLOCK = Pattern.compile("(?ms)^#+ ([^\\n]*)|^ *```(\\w*)\\n(.*?)^ *```");
    private static final Pattern PROMPT = Pattern.compile("(?m)^ *\\$ ");
    /** The languages of blocks that a reader types or saves. */
    private static final Set<String> INPUT = Set.of("sh", "yaml", "ini", "java", "kotlin", "xml");

    @Test
    void everySampleHasATest() throws IOException {
        SourceTree tree = SourceTree.here();
        List<String> tests = new ArrayList<>();
        for (Path source : tree.sources()) {
            if (source.toString().contains("/tests/blackbox/")) {
                tests.add(Files.readString(source));
            }
        }
        List<String> untested = new ArrayList<>();
        for (Path page : tree.pages()) {
            Path name = tree.root().relativize(page);
            if (name.getNameCount() <= 2) {
                untested.addAll(untested(name.toString(), Files.readString(page), tests));
            }
        }
        assertEquals(List.of(), untested, "see \"The manual\" in docs/internals/changing.md");
    }

    @Test
    void unnamedAndDisguisedSamplesAreFound() {
        String page = "# A\n```console\n$ a\n```\n```sh\n# b\n```\n# C\n```console\n$ c\n```\n# D\n```\nd\n```\n# E\n```sh\n$ e\n```\n";
        assertEquals(List.of("p: C", "p: D", "p: E"), untested("p", page, List.of("\"p\" \"A\" \"D\" \"E\"", "\"other\" \"C\"")));
    }

    private static List<String> untested(String name, String page, List<String> tests) {
        List<String> untested = new ArrayList<>();
        String section = "";
        for (MatchResult found : HEADING_OR_BLOCK.matcher(page).results().toList()) {
            if (found.group(1) != null) {
                section = found.group(1);
                continue;
            }
            String quoted = "\"" + section + "\"";
            boolean isInput = INPUT.contains(found.group(2)) && !PROMPT.matcher(found.group(3)).find();
            boolean isTested = found.group(2).equals("console") && tests.stream().anyMatch(test -> test.contains(name) && test.contains(quoted));
            if (!isInput && !isTested) {
                untested.add(name + ": " + section);
            }
        }
        return untested;
    }
}
