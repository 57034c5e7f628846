package io.tenon.yaml;

/** A file is not YAML, or exceeds a limit. The message is the cause, without the file and the line. */
public final class YamlException extends Exception {
    private static final long serialVersionUID = 1L;

    private final int line;

    YamlException(int line, String cause) {
        super(cause);
        this.line = line;
    }

    /** The line of the fault, counted from 1. */
    public int line() {
        return line;
    }
}
