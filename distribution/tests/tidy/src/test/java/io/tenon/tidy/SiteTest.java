package io.tenon.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds the manual's website with {@code distribution/release/site/build}, and checks its HTML. */
@Tag("full")
class SiteTest {
    private static final String BUILD = "../../release/site/build";
    private static final int NOT_INSTALLED = 77;
    private static final Map<String, String> MOVED = Map.of("../README.md", "quick-start.md", "../CONTRIBUTING.md", "contributing.md",
            "../CHANGELOG.md", "changelog.md", "adr/README.md", "adr/index.md");
    private static final Pattern LOCAL_LINK = Pattern.compile("(?:href|src)=\"(?![a-z]+:)([^\"]+)\"");
    private static final Pattern REMOTE_RESOURCE = Pattern.compile("<(?:link|script|img)[^>]*=\"(?:https?:)?//");
    private static final Pattern API_IMPORT = Pattern.compile("import (io\\.tenon\\.(?:api|spi|mapengine)\\.[\\w.]+);");

    @TempDir
    private static Path site;

    @BeforeAll
    static void build() {
        CommandResult result = CommandResult.of(BUILD, site.toString());
        if (result.exitCode() == NOT_INSTALLED && !"required".equals(System.getProperty("tenon.programs"))) {
            abort(result.err().strip());
        }
        assertEquals(0, result.exitCode(), result.output());
    }

    /** The path within the site for each Markdown page of the sources. */
    private static List<String> pages() throws IOException {
        SourceTree tree = SourceTree.here();
        return tree.pages().stream().map(page -> tree.root().resolve("docs").relativize(page).toString())
                .map(name -> MOVED.getOrDefault(name, name).replace(".md", ".html")).toList();
    }

    private static List<String> pagesWithJavadoc() throws IOException {
        try (Stream<Path> files = Files.walk(site.resolve("javadoc"))) {
            return Stream.concat(pages().stream(), files.map(file -> site.relativize(file).toString()).filter(name -> name.endsWith(".html"))).toList();
        }
    }

    @Test
    void everyPageIsInTheNavigation() throws IOException {
        String home = Files.readString(site.resolve("index.html"));
        // The index of a folder is the title of its section, and that link has no class.
        assertEquals(List.of(), pages().stream().filter(page -> !page.endsWith("/index.html"))
                .filter(page -> !home.contains("href=\"" + page + "\" class=\"md-nav__link")).toList(), "list these in docs/index.md");
    }

    @Test
    void everyPageIsInTheSearchIndex() throws IOException {
        String index = Files.readString(site.resolve("search/search_index.json"));
        assertEquals(List.of(), pages().stream().filter(page -> !index.contains("\"" + page + "\"")).toList());
    }

    @Test
    void linksAndAnchorsResolve() throws IOException {
        List<String> broken = new ArrayList<>();
        for (String name : pages()) {
            Path page = site.resolve(name);
            for (String link : LOCAL_LINK.matcher(Files.readString(page)).results().map(found -> found.group(1)).distinct().toList()) {
                String[] parts = link.split("#", 2);
                Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
                if (!Files.isRegularFile(target) || (parts.length == 2 && !Files.readString(target).contains("id=\"" + parts[1] + "\""))) {
                    broken.add(name + ": " + link);
                }
            }
        }
        assertEquals(List.of(), broken);
    }

    @Test
    void pagesLoadNothingFromOtherHosts() throws IOException {
        for (String page : pagesWithJavadoc()) {
            assertFalse(REMOTE_RESOURCE.matcher(Files.readString(site.resolve(page))).find(), page);
        }
    }

    @Test
    void tutorialLinksToJavadocWithWholeSignatures() throws IOException {
        String page = "javadoc/io/tenon/api/kv/KeyValues.html";
        assertTrue(Files.readString(site.resolve("extending.html")).contains("href=\"" + page + "\""));
        assertTrue(Files.readString(site.resolve(page)).replaceAll("<[^>]*>", "").contains("Reply&lt;PutResponse&gt;"));
    }

    @Test
    void javadocHasTheExamplesTypesAndNoInternalOnes() throws IOException {
        List<String> types = new ArrayList<>();
        for (Path source : SourceTree.here().sources()) {
            if (source.toString().contains("/io/tenon/sdk/projects/")) {
                API_IMPORT.matcher(Files.readString(source)).results().forEach(found -> types.add(found.group(1)));
            }
        }
        assertTrue(types.contains("io.tenon.mapengine.OrderedMap"), types.toString());
        types.removeIf(type -> Files.exists(site.resolve("javadoc/" + type.replace('.', '/') + ".html")));
        assertEquals(List.of(), types, "list these in docs/reference/java-api.md");
        assertFalse(Files.exists(site.resolve("javadoc/io/tenon/api/config/FlagTable.html")));
    }

    @Test
    void folderWithOtherFilesIsNotEmptied(@TempDir Path folder) throws IOException {
        Path file = Files.createFile(folder.resolve("mine"));
        assertEquals(2, CommandResult.of(BUILD, folder.toString()).exitCode());
        assertTrue(Files.exists(file));
    }
}
