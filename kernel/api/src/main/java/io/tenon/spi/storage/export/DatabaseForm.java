package io.tenon.spi.storage.export;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.encryption.EncryptableFile;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The state in the form of etcd's own database file: for peers that run etcd, for clients' snapshots, and for data directories that etcd
 * wrote. Provided by one bundle and used by the kernel alone. Thread-safe; blocks on disk and streams; memory is bounded whatever the size.
 */
@ProviderType
public interface DatabaseForm {

    /**
     * Reads the lengths of the source's rows to learn the size.
     *
     * @param source does not change while the file is used
     */
    DatabaseFile file(ExportSource source) throws IOException;

    /**
     * Reads a database file, checking every page; buckets that etcd does not have are refused.
     *
     * @param rows gets all rows, bucket by bucket in byte order of their names, each in key order; the bucket {@code tenon} is not among them
     * @throws IOException the file cannot be read or is damaged, with the page and what is wrong with it
     */
    void read(EncryptableFile file, ExportedRows rows) throws IOException;

    /** The snapshot that a received database stands for: that of its message, or a later one if the file is ahead and has all of that state (ADR 7). */
    Snapshot snapshotOf(EncryptableFile file, Message message) throws IOException;

    /** The snapshot with which a restore of a database begins the log of a new cluster of these members. */
    Snapshot snapshotOfRestore(List<ClusterMember> members) throws IOException;

    /** A database file that exists only while it is written. */
    interface DatabaseFile {

        /** Its exact size. */
        long sizeBytes();

        /** Writes it whole. */
        void writeTo(OutputStream stream) throws IOException;
    }
}
