package io.tenon.cli.file;

/** The configuration file cannot be used. The message is one line that names the file, the line where there is one, and the cause. */
public final class ConfigFileException extends Exception {
    private static final int LENGTH_MAX = 500;

    /** @param message may quote the file, with any characters */
    ConfigFileException(String message) {
        super(shortened(message.replaceAll("\\s+", " ")));
    }

    private static String shortened(String message) {
        return message.length() > LENGTH_MAX ? message.substring(0, LENGTH_MAX) + "…" : message;
    }

    /**
     * A line of the file, for messages.
     *
     * @param file as it was given
     * @param line counted from 1
     */
    record FileLocation(String file, int line) {
        ConfigFileException refuse(String cause) {
            return new ConfigFileException(file + ": line " + line + ": " + cause);
        }
    }
}
