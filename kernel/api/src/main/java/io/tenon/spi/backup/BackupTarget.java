package io.tenon.spi.backup;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Stores the objects of a continuous backup. A name has lower-case letters, digits, {@code -} and {@code .}, and {@code /} between folders. Thread-safe.
 * Methods block, for a limited time if the target does not answer, and end early if their thread is interrupted. The message of an exception is for the
 * operator, and contains no credentials. {@code BackupTargetContract} of the test kit checks an implementation.
 */
@ConsumerType
public interface BackupTarget extends Closeable {
    /** The limit of one {@link #list}. */
    int MAX_LISTED = 1_000;
    /** The limit of one object. Objects have a few MiB, unless a single value is larger. */
    int MAX_OBJECT_BYTES = 256 << 20;

    /** Stores an object completely or not at all; durable and listed on return. A repeated call replaces it. */
    void put(String name, byte[] content) throws IOException;

    /**
     * Reads an object.
     *
     * @param maxBytes a larger object is a failure, and is not read
     * @throws java.nio.file.NoSuchFileException there is none of this name
     */
    byte[] get(String name, int maxBytes) throws IOException;

    /**
     * Lists the first objects in and below a folder whose names follow a text, in the order of their names. The result has fewer than {@link #MAX_LISTED}
     * only if no more follow.
     *
     * @param folder ends with {@code /}
     * @param after  begins with the folder
     */
    List<StoredObject> list(String folder, String after) throws IOException;

    /** Removes an object; does nothing if there is none. */
    void delete(String name) throws IOException;

    /** @param name with its folders */
    record StoredObject(String name, long sizeBytes) {
    }
}
