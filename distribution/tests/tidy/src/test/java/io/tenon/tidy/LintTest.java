package io.tenon.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** ShellCheck, ESLint and Flake8 check all shell, JavaScript and Python files that {@code lint/older-files.txt} does not list. */
@Tag("full")
class LintTest {
    private static final int NOT_INSTALLED = 77;
    private static final String BAD_SHELL = "#!/usr/bin/env bash\nrm $1\n";

    @TempDir
    private Path tree;

    /** Skips the test if the tool is missing, unless the build requires all programs. */
    private static CommandResult lint(String language, Path root) {
        CommandResult result = CommandResult.of("lint/run", language, root.toString());
        if (result.exitCode() == NOT_INSTALLED && !"required".equals(System.getProperty("tenon.programs"))) {
            abort(result.err().strip());
        }
        return result;
    }

    private void write(String name, String content) throws IOException {
        Files.createDirectories(tree.resolve(name).getParent());
        Files.writeString(tree.resolve(name), content);
    }

    @ParameterizedTest
    @ValueSource(strings = {"shell", "javascript", "python"})
    void newFilesHaveNoFindings(String language) throws IOException {
        CommandResult result = lint(language, SourceTree.here().root());
        assertEquals(0, result.exitCode(), result.output());
    }

    @Test
    void shellFindingsAreReportedForNewFilesOnly() throws IOException {
        write("bin/by-first-line", BAD_SHELL);
        write("lib/by-name.sh", "# shellcheck shell=sh\nrm $1\n");
        write("distribution/src/image/bin/tenon", BAD_SHELL);
        write("target/generated", BAD_SHELL);
        CommandResult result = lint("shell", tree);
        assertEquals(1, result.exitCode(), result.output());
        assertEquals(List.of("bin/by-first-line", "lib/by-name.sh"), result.out().lines().map(line -> line.split(":")[0]).toList());
    }

    @Test
    void javaScriptFindingsAreReportedForNewFilesOnly() throws IOException {
        write("pages/bad.js", "export const a = misspelled;\n");
        write("pages/modern.js", "export class A { #b = document.body?.id ?? ''; b() { return this.#b; } }\n");
        write("bundles/console/src/main/resources/console-web/api.js", "export const a = misspelled;\n");
        CommandResult result = lint("javascript", tree);
        assertEquals(1, result.exitCode(), result.output());
        assertTrue(result.out().contains("bad.js") && result.out().contains("'misspelled' is not defined"), result.output());
        assertFalse(result.out().contains("modern.js") || result.out().contains("api.js"), result.output());
    }

    /** Otherwise a new file could take the name of a deleted one and escape the check. */
    @Test
    void olderFilesStillExist() throws IOException {
        Path root = SourceTree.here().root();
        assertEquals(List.of(), Files.readAllLines(Path.of("lint/older-files.txt")).stream().filter(name -> !Files.exists(root.resolve(name))).toList(),
                "remove these from lint/older-files.txt");
    }
}
