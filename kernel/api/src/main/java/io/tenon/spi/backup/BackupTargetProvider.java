package io.tenon.spi.backup;

import java.io.IOException;
import java.net.URI;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Opens the targets of one kind of URL. A node finds it as an OSGi service, and {@code tenon util} by {@link java.util.ServiceLoader}. Thread-safe.
 *
 * <p>After any exception the backup tries again. An {@code IOException} does not count as a fault of the bundle.
 */
@ConsumerType
public interface BackupTargetProvider {

    /** The scheme of its URLs in lower case, such as {@code s3}. */
    String scheme();

    /**
     * Opens a target, which may be empty or unreachable. May block.
     *
     * @throws IOException the URL or the configuration cannot be used; the message says why
     */
    BackupTarget open(URI url) throws IOException;
}
