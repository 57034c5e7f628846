package io.tenon.runtime.member.storage;

import io.tenon.api.encryption.Keyring;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** MANIFEST and the engines' folders beside it. All calls block on the disk. */
public interface EngineDirectory {

    /** The keys of the files in this data directory; none on a disk that has no place for their record. */
    default Keyring keys() {
        return new Keyring();
    }

    /** Makes missing folders of the data directory. */
    void prepare() throws IOException;

    /** @throws IOException the file is damaged; the message says what to do */
    Optional<Manifest> manifest() throws IOException;

    /**
     * Replaces MANIFEST in one step; durable on return.
     *
     * @throws ManifestUndecidedException the disk may show either; after any other failure it shows the one before
     */
    void replaceManifest(Manifest next) throws IOException;

    /** The fingerprint of the log that the store belongs to; empty in a new directory, and in one of etcd or of an earlier version. */
    Optional<LogFingerprint> fingerprint() throws IOException;

    /** Replaces the fingerprint in one step; durable on return. May be called while another thread calls the other methods. */
    void replaceFingerprint(LogFingerprint next) throws IOException;

    /**
     * Moves the store and all that belongs to it into a new folder, so that the directory has no store; durable on return. The fingerprint is moved last, so
     * the start after a crash decides the same again.
     *
     * @param others further files to move there
     * @return the new folder
     */
    Path displace(List<Path> others) throws IOException;

    /** The folder of the engine that a manifest names. */
    Path folder(Manifest manifest);

    boolean exists(Path folder);

    /** Makes an empty folder; durable on return. */
    void create(Path folder) throws IOException;

    /** Every folder that has the name of an engine's, in the order of their names. */
    List<Path> folders() throws IOException;

    /** Where etcd has its database file; empty on a disk that has no place for it. */
    default Optional<Path> etcdDatabase() {
        return Optional.empty();
    }

    /** The folder for the files of a {@link CheckRecord}; empty on a disk that has no place for them. */
    default Optional<Path> checkFolder() {
        return Optional.empty();
    }

    /** Removes a folder with its content. */
    void remove(Path folder) throws IOException;

    /** Free space of the disk for this process. */
    long freeBytes() throws IOException;
}
