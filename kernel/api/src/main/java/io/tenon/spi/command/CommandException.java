package io.tenon.spi.command;

import java.io.IOException;

/** A command refuses its task. {@code tenon util} prints the whole message for the operator, and ends with the exit code, which is that of etcdutl. */
public final class CommandException extends IOException {
    private static final long serialVersionUID = 1L;
    private static final int ERROR = 1;
    private static final int UNSUPPORTED = 4;
    private static final int BAD_ARGUMENTS = 128;

    private final int exitCode;

    private CommandException(int exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    /** A refusal with the exit code 1. */
    public CommandException(String message) {
        this(ERROR, message);
    }

    /** For an unsupported value, such as an output format. */
    public static CommandException unsupported(String message) {
        return new CommandException(UNSUPPORTED, message);
    }

    /** For options that do not fit together. */
    public static CommandException badArguments(String message) {
        return new CommandException(BAD_ARGUMENTS, message);
    }

    /** The exit code of the process. */
    public int exitCode() {
        return exitCode;
    }
}
