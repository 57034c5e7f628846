package io.tenon.spi.log;

import io.tenon.api.encryption.Keyring;
import java.nio.file.Path;

/**
 * Folders and settings of a log.
 *
 * @param walDirectory      segments
 * @param snapshotDirectory {@code *.snap} files
 * @param segmentBytes      size at which a segment is cut; etcd's 64,000,000 outside tests
 * @param sync              false only for {@code --unsafe-no-fsync}
 * @param retention         files that are kept
 * @param keys              seal the data of entries and snapshots
 */
public record LogLocation(Path walDirectory, Path snapshotDirectory, long segmentBytes, boolean sync, Retention retention, Keyring keys) {
    public static final long SEGMENT_BYTES = 64_000_000;

    /** Files to keep beyond what is needed; 0 keeps all. */
    public record Retention(int maxSnapshots, int maxWals) {
        public static final Retention DEFAULT = new Retention(5, 5);
    }

    /** Without encryption. */
    public LogLocation(Path walDirectory, Path snapshotDirectory, long segmentBytes, boolean sync, Retention retention) {
        this(walDirectory, snapshotDirectory, segmentBytes, sync, retention, new Keyring());
    }

    /** This location with other keys. */
    public LogLocation with(Keyring other) {
        return new LogLocation(walDirectory, snapshotDirectory, segmentBytes, sync, retention, other);
    }

    public static LogLocation of(Path walDirectory, Path snapshotDirectory) {
        return new LogLocation(walDirectory, snapshotDirectory, SEGMENT_BYTES, true, Retention.DEFAULT);
    }
}
