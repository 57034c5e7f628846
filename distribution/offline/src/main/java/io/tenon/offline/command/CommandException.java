package io.tenon.offline.command;

import java.io.IOException;

/** A command refuses its task. The message is one line for the operator, the same as etcdutl's where it has one. */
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

    public CommandException(String message) {
        this(ERROR, message);
    }

    /** For an unsupported value, such as an output format. */
    static CommandException unsupported(String message) {
        return new CommandException(UNSUPPORTED, message);
    }

    /** For options that do not fit together. */
    public static CommandException badArguments(String message) {
        return new CommandException(BAD_ARGUMENTS, message);
    }

    public int exitCode() {
        return exitCode;
    }
}
