package io.tenon.spi.encryption;

import java.io.IOException;

/** Sealed bytes fail their authentication. The caller reports this as damage of its file. */
public final class BrokenSealException extends IOException {
    private static final long serialVersionUID = 1L;

    /** @param message contains nothing of the bytes */
    public BrokenSealException(String message) {
        super(message);
    }
}
