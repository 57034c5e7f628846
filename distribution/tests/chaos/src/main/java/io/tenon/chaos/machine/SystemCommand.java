package io.tenon.chaos.machine;

import io.tenon.servers.CommandResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Programs of the machine, run to their end. */
public final class SystemCommand {

    private SystemCommand() {
    }

    /** @throws UncheckedIOException the program is missing or failed; the message is its own */
    public static void run(String... command) {
        feed("", command);
    }

    /** As {@link #run}, with standard input. */
    public static void feed(String input, String... command) {
        whyNot(input, command).ifPresent(reason -> {
            throw new UncheckedIOException(new IOException(String.join(" ", command) + ": " + reason));
        });
    }

    /** Runs it and returns why it failed, in one line; empty if it succeeded. */
    public static Optional<String> whyNot(String input, String... command) {
        try {
            CommandResult result = CommandResult.of(List.of(command), Map.of(), input);
            return result.exitCode() == 0 ? Optional.empty()
                    : Optional.of(result.output().lines().findFirst().orElse("exit code " + result.exitCode()));
        } catch (UncheckedIOException noSuchProgram) {
            return Optional.of(noSuchProgram.getMessage());
        }
    }
}
