package io.tenon.spi.command;

import com.google.protobuf.ByteString;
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
    /** In the folder {@code member} of a recovered member: how far the timelines of its target went at the recovery. Format: {@code docs/formats/backup.md}. */
    String ORIGIN_FILE = "tenon/backup/origin";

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

        /**
         * The last document of the cluster's choices up to a limit; see {@link io.tenon.api.backup.SavedChoices}.
         *
         * @return empty if the timeline has none
         * @throws IOException it cannot be read, or is damaged
         */
        default Optional<ByteString> choices(String timeline, Limit limit) throws IOException {
            return Optional.empty();
        }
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
