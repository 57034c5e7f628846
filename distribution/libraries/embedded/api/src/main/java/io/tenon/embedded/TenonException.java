package io.tenon.embedded;

/** An embedded cluster could not do what it was asked to. The message ends with the last lines of its log. */
public final class TenonException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /**
     * Makes a failure without a cause, such as for a fake.
     *
     * @param message describes the failure
     */
    public TenonException(String message) {
        super(message);
    }

    /**
     * Makes a failure with a cause.
     *
     * @param message describes the failure
     * @param cause   the failure behind it
     */
    public TenonException(String message, Throwable cause) {
        super(message, cause);
    }
}
