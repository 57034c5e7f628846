package io.tenon.spi.command;

import io.tenon.api.backup.BackupStatus;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Reads a continuous backup for {@code tenon util recover} (ADR 65), and never changes it. A jar names its class in {@code META-INF/services}, like an
 * {@link OfflineCommand}. All methods run on the thread of the command, and may block.
 */
@ConsumerType
public interface BackupReader {

    /** True if this directory is the target of a backup. */
    boolean isBackup(Path directory);

    /**
     * @param location a URL, or the path of a directory
     * @param keyFile  the key of encrypted timelines
     * @param call     provides the targets, and shows the progress
     */
    Backup open(String location, Optional<Path> keyFile, CommandCall call) throws IOException;

    /** An open backup. */
    interface Backup extends Closeable {

        /** Lists all timelines, also those that the key cannot read. */
        List<Listing> timelines() throws IOException;

        /**
         * Writes the newest usable state of a timeline, up to a limit, as a snapshot with its hash. Temporary files are beside it.
         *
         * @return empty if damage has left no such state
         * @throws IOException the target or the key is unusable, so that another attempt may succeed; no file is left
         */
        Optional<Written> write(String timeline, Limit limit, Path snapshot) throws IOException;
    }

    /**
     * One history of one cluster.
     *
     * @param ranges recoverable by the names of the objects, oldest first
     * @param last   the newest point that any object names, even if it cannot be recovered
     */
    record Listing(String name, long clusterId, List<BackupStatus.Range> ranges, Optional<BackupStatus.Point> last) {
    }

    /** The latest time or revision that a state may have; at most one is present. */
    record Limit(Optional<Instant> time, OptionalLong revision) {

        /** True if a state with this revision and time is within the limit. */
        public boolean includes(BackupStatus.Point point) {
            return time.filter(point.time()::isAfter).isEmpty() && point.revision() <= revision.orElse(Long.MAX_VALUE);
        }
    }

    /** @param warnings sentences on damage, gaps and clocks */
    record Written(BackupStatus.Point point, List<String> warnings) {
    }
}
