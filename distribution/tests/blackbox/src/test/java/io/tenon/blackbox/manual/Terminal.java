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

/**
 * Runs blocks of the manual in Bash, with {@code tenon} and {@code etcdctl} on the path. Variables last from one command to the next, as in a terminal.
 *
 * <p>Every command has to succeed. In a {@code console} block, a command begins with {@code $} and is followed by its output, the standard error included.
 * {@link SampleOutput} compares it.
 */
public final class Terminal {
    private final UnaryOperator<String> substitution;
    private final Map<String, String> environment;

    /**
     * @param folder       gets the file in which variables are kept between commands
     * @param substitution is applied to each block, to commands and output alike
     * @param variables    for all commands
     */
    public Terminal(Path folder, UnaryOperator<String> substitution, Map<String, String> variables) throws IOException {
        this(folder, substitution, variables, ServerKind.image().resolve("bin") + ":" + EtcdPrograms.program("etcdctl").getParent() + ":" + System.getenv("PATH"));
    }

    /** A terminal with another path, which needs no {@code etcdctl}. */
    Terminal(Path folder, UnaryOperator<String> substitution, Map<String, String> variables, String path) throws IOException {
        this.substitution = substitution;
        environment = new HashMap<>(variables);
        environment.put("PATH", path);
        environment.put("SAVED_VARIABLES", Files.createFile(folder.resolve("variables")).toString());
    }

    /** Runs all {@code console} blocks below a heading of a page, and fails if there is none. */
    public void runSamples(Path folder, String page, String section) throws IOException {
        List<Block> samples = new ManualPage(page).remaining().stream()
                .filter(block -> block.section().equals(section) && block.language().equals("console")).toList();
        assertFalse(samples.isEmpty(), page + " has no sample in the section " + section);
        samples.forEach(sample -> run(folder, sample));
    }

    /** Runs a block in a folder, and compares the output that it shows. */
    void run(Path folder, Block block) {
        assertFalse(block.needsRoot(), () -> "the block needs root:\n" + block.text());
        if (block.language().equals("sh")) {
            run(folder, block.text());
            return;
        }
        compare(block, substitution, command -> run(folder, command));
    }

    /** Gives each command of a {@code console} block to a runner, and compares the output that the runner returns. */
    static void compare(Block block, UnaryOperator<String> substitution, UnaryOperator<String> runner) {
        assertEquals("console", block.language(), block.text());
        assertTrue(block.text().startsWith("$ "), block.text());
        for (String step : block.text().substring(2).split("(?m)^\\$ ", -1)) {
            int end = step.indexOf('\n');
            String shown = substitution.apply(step.substring(end + 1));
            String printed = runner.apply(step.substring(0, end));
            assertTrue(SampleOutput.matches(shown, printed), () -> "the page shows\n$ " + step + "but the command prints\n" + printed);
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
}
