package io.tenon.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Relative links and their anchors resolve, and lead only to files of the manual, because the archive has no sources. The tour is exempt. */
class LinkTest {
    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern CODE_SPAN = Pattern.compile("`[^`]*`");
    /** A link or an image whose target has no scheme. */
    private static final Pattern LINK = Pattern.compile("\\]\\((?![a-z]+:)([^)\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
    private static final Pattern PAGE_NAME = Pattern.compile("\\bdocs/[\\w/-]+\\.md");
    /** What {@code distribution/src/assembly/image.xml} takes from the root. */
    private static final Set<String> SHIPPED = Set.of("README.md", "CHANGELOG.md", "CONTRIBUTING.md", "LICENSE", "docs");

    @Test
    void linksOfAllPagesResolve() throws IOException {
        SourceTree tree = SourceTree.here();
        List<String> broken = new ArrayList<>();
        for (Path page : tree.pages()) {
            brokenLinks(tree.root(), page).forEach(link -> broken.add(tree.root().relativize(page) + ": " + link));
        }
        assertEquals("", String.join("\n", broken));
        assertTrue(tree.pages().size() >= 30, "pages not found");
    }

    @Test
    void pagesThatMessagesAndCommentsNameExist() throws IOException {
        SourceTree tree = SourceTree.here();
        List<Path> files = new ArrayList<>(tree.sources());
        files.addAll(tree.pages());
        files.removeIf(file -> file.endsWith("LinkTest.java"));
        List<String> missing = new ArrayList<>();
        for (Path file : files) {
            PAGE_NAME.matcher(Files.readString(file)).results().filter(name -> !Files.exists(tree.root().resolve(name.group())))
                    .forEach(name -> missing.add(tree.root().relativize(file) + ": " + name.group()));
        }
        assertEquals("", String.join("\n", missing));
    }

    @Test
    void missingFilesAndAnchorsAreFound(@TempDir Path root) throws IOException {
        Files.createFile(root.resolve("pom.xml"));
        Files.writeString(Files.createDirectory(root.resolve("docs")).resolve("b.md"), "# `log`: the 3.6 log\n## Twice\n## Twice\n```\n# comment\n```\n");
        Path page = Files.writeString(root.resolve("README.md"), """
                # Here
                [a](#here) [b](docs) [c](docs/b.md#log-the-36-log) [d](docs/b.md#twice-1) [e](https://example.org/e) `[f](code)`
                [g](#there) [h](docs/h.md) [i](docs/b.md#comment) [j](pom.xml)
                """);
        assertEquals(List.of("#there", "docs/h.md", "docs/b.md#comment", "pom.xml"), brokenLinks(root, page));
    }

    private static List<String> brokenLinks(Path root, Path page) throws IOException {
        List<String> broken = new ArrayList<>();
        for (String link : LINK.matcher(CODE_SPAN.matcher(prose(page)).replaceAll("")).results().map(found -> found.group(1)).toList()) {
            String[] parts = link.split("#", 2);
            Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]).normalize();
            boolean allowed = SHIPPED.contains(root.relativize(target).getName(0).toString()) || (page.endsWith("docs/internals/tour.md") && link.endsWith(".java"));
            boolean exists = Files.exists(target) && allowed;
            if (!exists || (parts.length == 2 && !anchors(target).contains(parts[1]))) {
                broken.add(link);
            }
        }
        return broken;
    }

    private static String prose(Path page) throws IOException {
        return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
    }

    /** The anchors that GitHub and GitLab give to headings: lower case, without punctuation, and with a number if they repeat. */
    private static Set<String> anchors(Path page) throws IOException {
        Set<String> anchors = new HashSet<>();
        HEADING.matcher(prose(page)).results().forEach(heading -> {
            String anchor = heading.group(1).toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-');
            String unique = anchor;
            for (int number = 1; !anchors.add(unique); number++) {
                unique = anchor + "-" + number;
            }
        });
        return anchors;
    }
}
