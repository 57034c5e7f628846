package io.tenon.api;

/**
 * A thread has waited too long for a part of the node, for example because the disk is stalled. This is no bug, and the operation may still be carried out. It
 * extends {@link IllegalStateException} because the contracts name that type for a timeout.
 */
public final class NodeTimeoutException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    /** @param message names the operation and the time limit */
    public NodeTimeoutException(String message, Throwable cause) {
        super(message, cause);
    }
}
