package io.tenon.spi.backup;

import java.io.IOException;
import java.io.Serial;

/** A target has refused an object because its disk or its quota is used up. The object is not stored. Listing, reading and deleting still work. */
public final class TargetFullException extends IOException {
    @Serial
    private static final long serialVersionUID = 1;

    /** @param message for the operator, without credentials */
    public TargetFullException(String message) {
        super(message);
    }
}
