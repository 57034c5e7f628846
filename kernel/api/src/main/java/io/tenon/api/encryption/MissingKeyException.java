package io.tenon.api.encryption;

import java.io.IOException;

/** Intact bytes are sealed with a key that was not given. This is no damage: the caller must not repair, cut or remove the file. */
public final class MissingKeyException extends IOException {
    private static final long serialVersionUID = 1L;
    private final String keyId;

    /** @param keyId of the key that is needed */
    public MissingKeyException(String keyId) {
        super("the data is encrypted with the key " + keyId + ", which was not given");
        this.keyId = keyId;
    }

    /** The id of the key that is needed. */
    public String keyId() {
        return keyId;
    }
}
