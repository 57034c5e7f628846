package io.tenon.spi.encryption;

import java.io.IOException;

/**
 * Gets keys from a place such as a key service. A bundle registers this service, and the operator gives {@code SCHEME:NAME} in the place of a key file.
 *
 * <p>A member asks at its start, before it opens its files, and when the operator changes the key. It keeps the key in memory, so a provider that fails or
 * stops later disturbs no request. A provider must not depend on a running member: the start waits for it.
 *
 * <p>{@code tenon util} starts the provider without a member, so of Tenon's services it may refer only to {@code NodeConfig}.
 */
public interface KeyProvider {

    /** Two or more lower-case letters, digits or hyphens, such as {@code vault}. Constant. */
    String scheme();

    /**
     * The key of this name. A name must always give the same key, so a rotation needs a new name. Called on a thread that may block; use a timeout.
     *
     * @param name the text after the colon. It is shown and saved, so it must not be a secret
     * @throws IOException the key is not available. The message is shown to the operator; a start ends, and a change of the key is refused
     */
    MasterKey key(String name) throws IOException;
}
