package io.tenon.sdk.check;

import java.io.IOException;

/** The checked jar has a mistake, which the message explains to its author. */
final class RejectedJarException extends IOException {
    private static final long serialVersionUID = 1L;

    RejectedJarException(String reason) {
        super(reason);
    }
}
