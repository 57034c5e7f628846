package io.tenon.embedded;

/** An embedded cluster could not do what it was asked to. The message ends with the last lines of its log. */
public final class TenonException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    TenonException(String message, Throwable cause) {
        super(message, cause);
    }
}
