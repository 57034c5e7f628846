package io.tenon.spi.backup;

import java.io.Closeable;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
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

    /**
     * Stores an object completely or not at all; durable and listed on return. A repeated call replaces it.
     *
     * @throws TargetFullException there is no space for it; a target that cannot tell this from other failures throws an {@link IOException}
     */
    void put(String name, byte[] content) throws IOException;

    /**
     * Like {@link #put}, but may also use the target's {@linkplain Space#reserveBytes reserve}. This is for the objects without which a full target cannot be
     * made smaller: older objects can only be removed once there is a newer base.
     */
    default void putUsingReserve(String name, byte[] content) throws IOException {
        put(name, content);
    }

    /** How much more the target takes at this moment. Empty if it does not know, as a bucket does not. */
    default Optional<Space> space() throws IOException {
        return Optional.empty();
    }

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

    /**
     * An entry of a listing.
     *
     * @param name     with its folders
     * @param modified when it was last put, by the target's clock and perhaps in whole seconds; empty if the target does not know. Copying a backup may set
     *                 the time of all its objects to that of the copy.
     */
    record StoredObject(String name, long sizeBytes, Optional<Instant> modified) {

        /** An object whose modification time is unknown. */
        public StoredObject(String name, long sizeBytes) {
            this(name, sizeBytes, Optional.empty());
        }
    }

    /**
     * The space that is left in a target. Other writers may use it up at any time.
     *
     * @param freeBytes    what {@link #put} can store, at least 0
     * @param reserveBytes what {@link #putUsingReserve} can store beyond that, at least 0
     */
    record Space(long freeBytes, long reserveBytes) {
    }
}
