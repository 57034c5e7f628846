package io.tenon.blackbox.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.tenon.blackbox.EtcdPrograms;
import io.tenon.blackbox.manual.ManualPage.Block;
import io.tenon.harness.ServerKind;
import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs blocks of the manual in Bash, with {@code tenon} and {@code etcdctl} on the path. Variables last from one command to the next, as in a terminal.
 *
 * <p>Every command has to succeed. In a {@code console} block, a command begins with {@code $} and is followed by its output, the standard error included.
 * There {@code …} stands for any text within a line, and a line that has only {@code …} for any number of lines.
 */
final class Terminal {
    private static final String ANY = "…";

    private final UnaryOperator<String> substitution;
    private final Map<String, String> environment;

    /**
     * @param folder       gets the file in which variables are kept between commands
     * @param substitution is applied to each block, to commands and output alike
     * @param variables    for all commands
     */
    Terminal(Path folder, UnaryOperator<String> substitution, Map<String, String> variables) throws IOException {
        this.substitution = substitution;
        environment = new HashMap<>(variables);
        environment.put("PATH", ServerKind.image().resolve("bin") + ":" + EtcdPrograms.program("etcdctl").getParent() + ":" + System.getenv("PATH"));
        environment.put("SAVED_VARIABLES", Files.createFile(folder.resolve("variables")).toString());
    }

    /** Runs a block in a folder, and compares the output that it shows. */
    void run(Path folder, Block block) {
        assertFalse(block.needsRoot(), () -> "the block needs root:\n" + block.text());
        if (block.language().equals("sh")) {
            run(folder, block.text());
            return;
        }
        assertEquals("console", block.language(), block.text());
        assertTrue(block.text().startsWith("$ "), block.text());
        for (String step : block.text().substring(2).split("(?m)^\\$ ", -1)) {
            int end = step.indexOf('\n');
            String shown = substitution.apply(step.substring(end + 1));
            String printed = run(folder, step.substring(0, end));
            assertTrue(matches(shown, printed), () -> "the page shows\n$ " + step + "but the command prints\n" + printed);
        }
    }

    /** Runs commands in a folder, and returns their output. */
    String run(Path folder, String commands) {
        CommandResult result = attempt(folder, commands);
        assertEquals(0, result.exitCode(), () -> commands + "\nprints\n" + result.output());
        return result.output();
    }

    /** Runs commands that may fail. */
    CommandResult attempt(Path folder, String commands) {
        String script = """
                exec 2>&1
                . "$SAVED_VARIABLES"
                cd "$1"
                set -a -e
                %s
                export -p >"$SAVED_VARIABLES"
                """.formatted(substitution.apply(commands));
        return CommandResult.of(List.of("bash", "-c", script, "bash", folder.toString()), environment, "");
    }

    /** Checks the syntax of a block that needs root, and that it has the command which the test replaces. */
    static void check(Block block, String command) {
        assertTrue(block.needsRoot(), () -> "the block is not marked, so it has to run:\n" + block.text());
        CommandResult.of("bash", "-n", "-c", block.text()).ok();
        assertTrue(block.text().lines().anyMatch(command::equals), () -> command + " is missing in\n" + block.text());
    }

    /** Whether a command has printed what a page shows. */
    static boolean matches(String shown, String printed) {
        return Pattern.matches(shown.lines().map(line -> line.equals(ANY) ? "(?:.*\n)*"
                : Stream.of(line.split(ANY, -1)).map(Pattern::quote).collect(Collectors.joining(".*", "", "\n"))).collect(Collectors.joining()), printed);
    }
}
