package io.tenon.spi.log;

import io.tenon.api.consensus.Snapshot;
import io.tenon.api.loop.LoopHost;
import io.tenon.spi.state.Handover;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/** Opens write-ahead logs. Provided by the wal bundle. Calls block on the disk: never call it from a loop. */
@ProviderType
public interface LogStore {

    /**
     * True if this version seals its data with {@link LogLocation#keys}. Any other version would write plain entries, so the kernel gives it no log while the
     * keyring has a current or former key, and sets no key while it has the log.
     */
    default boolean supportsEncryption() {
        return false;
    }

    /** The identity of the log that is there; empty if there is none. Reads the first record of the newest segment; changes nothing. */
    Optional<LogIdentity> identify(LogLocation location) throws LogException;

    /**
     * Makes a log (first snapshot record at 0,0, then its initial content) and opens it. Atomic: a crash never leaves a log with an identity
     * but without its first entries.
     */
    LogSession create(LogLocation location, LogBeginning beginning, LoopHost loops) throws LogException;

    /**
     * As {@link #create}, for a member that begins with restored data, which the entries do not contain. The log never exists without its snapshot.
     *
     * @param snapshot at the last of the first entries
     * @throws LogException also if the restore has left a log that this one must not replace; nothing has changed then
     */
    default LogSession createRestored(LogLocation location, LogBeginning beginning, Snapshot snapshot, LoopHost loops) throws LogException {
        throw new LogException("the restored database has no log, and the deployed log cannot begin one; restore again with --wal-dir "
                + location.walDirectory());
    }

    /**
     * Opens the log that is there: picks the newest snapshot that log and files agree on, checks every record after it, repairs a torn
     * tail (a copy is kept as {@code *.broken}) and refuses a corrupt middle with the file and the offset.
     */
    LogSession open(LogLocation location, LoopHost loops) throws LogException;

    /**
     * The first half of {@link #open}: reads and checks the log, and changes no file. A log without this method is repaired at once.
     *
     * @param loops for the session that {@link InspectedLog#open} makes
     * @throws LogException with a {@link io.tenon.api.encryption.MissingKeyException} as its cause if the log needs a key that the location lacks
     */
    default InspectedLog inspect(LogLocation location, LoopHost loops) throws LogException {
        return InspectedLog.of(open(location, loops));
    }

    /**
     * Opens the log as {@link #open} does, but continues with the state that its last session, perhaps of another version, has
     * {@link LogSession#handOver handed over}: it does not read the whole log. The log has to be as that session left it, which is checked at its end.
     *
     * @return empty if the format is unknown, or if the log does not fit the state; nothing has changed then, and {@link #open} decides
     */
    default Optional<LogSession> takeOver(LogLocation location, Handover state, LoopHost loops) throws LogException {
        return Optional.empty();
    }
}
