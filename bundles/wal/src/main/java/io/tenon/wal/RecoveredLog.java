package io.tenon.wal;

import io.tenon.spi.log.LogIdentity;
import io.tenon.spi.log.LogRecovery;
import io.tenon.wal.disk.DiskFile;
import java.util.List;
import java.util.Optional;

/**
 * An opened log: its content, and the state that its writer continues with.
 *
 * @param held     segments that are needed, oldest first; the last one is the one being written
 * @param unneeded segments before them, oldest first
 */
record RecoveredLog(LogIdentity identity, LogRecovery recovery, OffsetIndex offsetIndex, Tail tail, List<Segment.Locked> held, List<Segment> unneeded) {

    /**
     * The end of the log.
     *
     * @param offset where the next record goes; all zeros from there on
     * @param crc    the running checksum there
     * @param keyId  of the last segment; empty if that is plain
     * @param next   the file for the next segment, if the session before had prepared it
     */
    record Tail(DiskFile file, long offset, int crc, Optional<String> keyId, Optional<SegmentPreallocator.Prepared> next) {
    }
}
