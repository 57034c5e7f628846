package io.tenon.servers;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** {@code bin/tenon shell}, as an operator uses it with a running server. */
public final class OperatorShell {
    private final Path data;

    /**
     * Waits until the server's shell is ready, which is a moment after it serves clients.
     *
     * @param data the server's data directory
     */
    public OperatorShell(Path data) {
        this.data = data;
        Path socket = data.resolve("member/tenon/shell/socket");
        Await.until("a socket at " + socket, () -> Files.exists(socket));
    }

    /** The command line of a shell. */
    public static List<String> command(Path data, String... more) {
        List<String> words = new ArrayList<>(List.of(ServerProcess.tenonHome().resolve("bin/tenon").toString(), "shell", "--data-dir", data.toString()));
        words.addAll(List.of(more));
        return words;
    }

    /** @param command one command, perhaps in several words */
    public CommandResult run(String... command) {
        return CommandResult.of(command(data, "-c", String.join(" ", command)));
    }

    /** Runs these commands in one session, one after the other. The exit code is 0 only if all of them succeed. */
    public CommandResult runAll(List<String> commands) {
        return CommandResult.of(command(data), Map.of(), String.join("\n", commands) + "\n");
    }

    /** Repeats the status command until the status matches, and returns it. */
    public String awaitStatus(Predicate<String> wanted) {
        return Await.value("the expected status", () -> run("tenon:status").output(), wanted);
    }

    /** The value of one line of the status. */
    public static String line(String status, String name) {
        return status.lines().filter(line -> line.startsWith(name + "  ")).map(line -> line.substring(name.length()).strip()).findFirst().orElse("");
    }
}
