package io.tenon.spi.log;

import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.EntryType;
import io.tenon.spi.storage.EngineSession;
import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A log that was read and checked, and whose files are unchanged so far. The kernel compares it with the store before it lets {@link #open} cut a torn
 * tail, and tools that only read never call that method. The log is locked against other processes until it is closed. One thread; calls block on the disk.
 */
@ProviderType
public interface InspectedLog extends AutoCloseable {

    /** The member that the log belongs to. */
    LogIdentity identity();

    /** The state that {@link #open} will report; {@link LogRecovery#repaired} is the size of the torn tail that it will cut. */
    LogRecovery recovery();

    /**
     * True if the log is known to begin with a restored snapshot. Its entries then do not contain the restored data, although it goes back to its first
     * entry.
     */
    boolean beginsWithRestore();

    /**
     * True if the log is known to be the copy that {@code etcdctl backup} or {@code etcdutl backup} makes. These tools blank the changes of members, with
     * which every other log begins, and may blank the requests of the v3 API.
     */
    default boolean isFromBackup() throws LogException {
        return recovery().firstIndex() == 1 && recovery().lastIndex() > 0 && read(1, 2, 0).getFirst().type() == EntryType.NORMAL;
    }

    /**
     * Refuses a log that has only the record of its snapshot, as etcd 3.8 writes it, if the version of this store keeps data in the snapshot's file.
     * {@link #open} refuses such a log until this has passed.
     */
    default void requireSnapshotFile(EngineSession store) throws LogException {
    }

    /** As {@link LogSession#read}. */
    List<Entry> read(long fromIndex, long toIndexExclusive, long maxBytes) throws LogException;

    /** Repairs the log as {@link LogStore#open} does, and passes it and its lock on to a session. Called at most once. */
    LogSession open() throws LogException;

    /** Releases the lock, unless a session has it. Idempotent. */
    @Override
    void close();

    /** For a log that is open already, such as a new one. */
    static InspectedLog of(LogSession session) {
        return new InspectedLog() {
            private boolean passedOn;

            @Override
            public LogIdentity identity() {
                return session.identity();
            }

            @Override
            public LogRecovery recovery() {
                return session.recovery();
            }

            @Override
            public boolean beginsWithRestore() {
                return false;
            }

            @Override
            public List<Entry> read(long fromIndex, long toIndexExclusive, long maxBytes) throws LogException {
                return session.read(fromIndex, toIndexExclusive, maxBytes);
            }

            @Override
            public LogSession open() {
                passedOn = true;
                return session;
            }

            @Override
            public void close() {
                if (!passedOn) {
                    session.close();
                }
            }
        };
    }
}
