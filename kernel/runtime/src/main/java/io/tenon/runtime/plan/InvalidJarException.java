package io.tenon.runtime.plan;

/** A jar is refused. The message follows the file's name: "is not a bundle". */
public final class InvalidJarException extends Exception {
    private static final long serialVersionUID = 1L;
    private final boolean mayChange;

    private InvalidJarException(String message, boolean mayChange) {
        super(message);
        this.mayChange = mayChange;
    }

    public static InvalidJarException of(String message) {
        return new InvalidJarException(message, false);
    }

    /** The file may still be written to, so it is checked again. */
    public static InvalidJarException yet(String message) {
        return new InvalidJarException(message, true);
    }

    boolean mayChange() {
        return mayChange;
    }
}
