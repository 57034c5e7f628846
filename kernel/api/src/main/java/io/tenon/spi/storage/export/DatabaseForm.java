package io.tenon.spi.storage.export;

import io.tenon.api.cluster.ClusterMember;
import io.tenon.api.consensus.ConfState;
import io.tenon.api.consensus.Message;
import io.tenon.api.consensus.Snapshot;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
    void read(Path file, ExportedRows rows) throws IOException;

    /** The snapshot that a received database stands for: that of its message, or a later one if the file is ahead and has all of that state (ADR 7). */
    default Snapshot snapshotOf(Path file, Message message) throws IOException {
        return message.snapshot();
    }

    /** The snapshot with which a restore of a database begins the log of a new cluster of these members. Empty if restores are not supported. */
    default Snapshot snapshotOfRestore(List<ClusterMember> members) {
        return Snapshot.EMPTY;
    }

    /**
     * Begins to collect the members of one database.
     *
     * @param tree the v2 store that belongs to the database, as JSON; empty without one
     * @throws IOException the provider is from a release that left this to the kernel
     */
    default Members members(String tree) throws IOException {
        throw new IOException("the bundle that reads etcd's database is older than the kernel; use the version of the installation");
    }

    /** The members that a database and its v2 store name. Used by one thread. */
    interface Members {

        /**
         * Takes a row of the bucket {@code members}.
         *
         * @throws IOException the row cannot be read, or there are too many
         */
        void row(byte[] key, byte[] value) throws IOException;

        /** All ids that the database or the v2 store know. */
        Set<Long> ids();

        /** The members of this configuration, by ascending id. */
        Map<Long, ClusterMember> of(ConfState configuration);
    }

    /** A database file that exists only while it is written. */
    interface DatabaseFile {

        /** Its exact size. */
        long sizeBytes();

        /** Writes it whole. */
        void writeTo(OutputStream stream) throws IOException;
    }
}
