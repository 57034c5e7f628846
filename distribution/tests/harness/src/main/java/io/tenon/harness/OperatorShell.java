package io.tenon.harness;

import io.tenon.servers.Await;
import io.tenon.servers.CommandResult;
import io.tenon.shell.client.NodeConnection;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/**
 * The shell of a running server. The commands go to its socket from this JVM, through the connection that {@code bin/tenon shell} uses, and have the exit codes
 * of that program. A test of the program itself uses {@link #runProgram} or {@link #command}.
 */
public final class OperatorShell {
    private static final int FAILED = 1;
    private static final int UNREACHABLE = 2;
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(20);

    private final Path data;
    private final Path socket;

    /**
     * Waits until the server's shell is ready, which is a moment after it serves clients.
     *
     * @param data the server's data directory
     */
    public OperatorShell(Path data) {
        this.data = data;
        socket = data.resolve("member/tenon/shell/socket");
        Await.until("a socket at " + socket, () -> Files.exists(socket));
    }

    /** The command line of a shell. */
    public static List<String> command(Path data, String... more) {
        List<String> words = new ArrayList<>(List.of(ServerKind.image().resolve("bin/tenon").toString(), "shell", "--data-dir", data.toString()));
        words.addAll(List.of(more));
        return words;
    }

    /** @param command one command, perhaps in several words */
    public CommandResult run(String... command) {
        return runAll(List.of(String.join(" ", command)));
    }

    /** As {@link #run}, by a start of {@code bin/tenon shell}. */
    public CommandResult runProgram(String... command) {
        return CommandResult.of(command(data, "-c", String.join(" ", command)));
    }

    /** Runs these commands in one session, one after the other. The exit code is 0 only if all of them succeed. */
    public CommandResult runAll(List<String> commands) {
        var session = new FutureTask<>(() -> send(commands));
        Thread.ofPlatform().daemon().name("operator-shell").start(session);
        try {
            return session.get(COMMAND_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", stop);
        } catch (ExecutionException | TimeoutException failure) {
            throw new IllegalStateException("the shell has not answered " + commands, failure);
        } finally {
            // The interrupt closes the connection of a session that still waits.
            session.cancel(true);
        }
    }

    private CommandResult send(List<String> commands) {
        var printed = new ByteArrayOutputStream();
        int exitCode = 0;
        try (NodeConnection connection = NodeConnection.open(socket, NodeConnection.PATIENCE)) {
            for (String command : commands) {
                if (!connection.run(command, printed)) {
                    exitCode = FAILED;
                }
            }
            return new CommandResult(exitCode, printed.toString(StandardCharsets.UTF_8), "");
        } catch (IOException gone) {
            return new CommandResult(UNREACHABLE, printed.toString(StandardCharsets.UTF_8), socket + ": " + gone.getMessage() + "\n");
        }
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
