package io.tenon.api.encryption;

import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The state of a member's encryption at rest.
 *
 * @param keys     those that the member or its next start needs
 * @param progress what the change of the key does or waits for; empty if no file has a byte of a former key
 */
public record EncryptionStatus(KeyRecord keys, Optional<String> progress) {

    /** The kernel's slot for this status. */
    @FunctionalInterface
    @ProviderType
    public interface Source {
        /** Any thread; never blocks. */
        EncryptionStatus read();
    }
}
