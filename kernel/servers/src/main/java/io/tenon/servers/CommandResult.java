package io.tenon.servers;

import java.io.IOException;
import java.io.OutputStream;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The exit code and the output of a program that was run to its end. */
public record CommandResult(int exitCode, String out, String err) {
    private static final long LIMIT_MINUTES = 20;

    /** Runs a program without input. */
    public static CommandResult of(String... command) {
        return of(List.of(command), Map.of(), "");
    }

    /** Runs a program without input. */
    public static CommandResult of(List<String> command) {
        return of(command, Map.of(), "");
    }

    /**
     * Runs a program.
     *
     * @param environment variables besides those of this process that are not etcd's
     * @param input       standard input
     * @throws UncheckedIOException there is no such program
     */
    public static CommandResult of(List<String> command, Map<String, String> environment, String input) {
        ProcessBuilder builder = ServerProcess.builder(command, environment);
        try {
            Process process = builder.start();
            process.onExit().orTimeout(LIMIT_MINUTES, TimeUnit.MINUTES).exceptionally(_ -> process.destroyForcibly());
            CompletableFuture<String> err = new CompletableFuture<>();
            Thread.startVirtualThread(() -> err.complete(read(process.errorReader(StandardCharsets.UTF_8))));
            try (OutputStream stdin = process.getOutputStream()) {
                stdin.write(input.getBytes(StandardCharsets.UTF_8));
            } catch (IOException endedBefore) {
                // A program need not read its input.
            }
            String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new CommandResult(process.onExit().join().exitValue(), out, err.join());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static String read(Reader reader) {
        try (reader) {
            return reader.readAllAsString();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** The standard output of a program that must succeed, without surrounding whitespace. */
    public String ok() {
        if (exitCode != 0) {
            throw new IllegalStateException("the exit code is " + exitCode + ": " + output());
        }
        return out.strip();
    }

    /** Errors first, then the standard output. */
    public String output() {
        return err + out;
    }
}
