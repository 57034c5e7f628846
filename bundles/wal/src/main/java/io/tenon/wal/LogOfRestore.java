package io.tenon.wal;

import io.tenon.api.consensus.Snapshot;
import io.tenon.api.loop.LoopHost;
import io.tenon.spi.log.InspectedLog;
import io.tenon.spi.log.LogException;
import io.tenon.spi.log.LogLocation;
import io.tenon.spi.log.LogRecovery;
import io.tenon.spi.log.LogStore;
import io.tenon.wal.disk.WalDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * The log that a restore has written to another folder than the member's, and that a new log replaces. A restore without {@code --wal-dir} leaves it in
 * {@code member/wal}. Otherwise only its snapshot file shows that it exists.
 *
 * @param location of the new log
 */
record LogOfRestore(WalDisk disk, LogLocation location) {
    private static final String REPLACED = ".replaced";
    /** The term of a restore; leaders have later terms. */
    private static final long FIRST_TERM = 1;

    private Path usual() {
        return location.snapshotDirectory().resolveSibling("wal");
    }

    /**
     * Changes no file.
     *
     * @param next the snapshot of the new log
     * @throws LogException the member would forget votes or writes, or could form a second cluster beside the restored one
     */
    void requireReplaceable(Snapshot next, LogStore store, LoopHost loops) throws IOException {
        if (!Segment.in(disk, usual()).isEmpty()) {
            LogLocation there = new LogLocation(usual(), location.snapshotDirectory(), location.segmentBytes(), location.sync(), location.retention(),
                    location.keys());
            try (InspectedLog log = store.inspect(there, loops)) {
                requireUnused(log.recovery(), next);
            }
        } else if (disk.names(usual()).stream().noneMatch(name -> name.endsWith(REPLACED))) {
            requireSameMembers(next);
        }
    }

    /** The ids may differ: a restore without the member's {@code --wal-dir} often lacks its cluster token too. */
    private void requireUnused(LogRecovery found, Snapshot next) throws LogException {
        boolean hasMore = found.lastIndex() > found.snapshot().index() || found.hardState().term() > FIRST_TERM;
        int voters = found.snapshot().confState().voters().size();
        if (hasMore || (voters > 1 && voters != next.confState().voters().size())) {
            throw new LogException("there is no log in " + location.walDirectory() + ", but the log in " + usual()
                    + (hasMore ? " has more than the restored database" : " was restored for " + voters + " members, unlike --initial-cluster")
                    + "; move its files to " + location.walDirectory() + ", or start without --wal-dir");
        }
    }

    /** The restore was given a {@code --wal-dir}, so the other members probably use their restored logs, and expect the restored ids. */
    private void requireSameMembers(Snapshot next) throws IOException {
        SnapshotFiles files = new SnapshotFiles(disk, location);
        for (SnapshotFiles.SnapshotName name : files.names().stream().filter(each -> each.term() == FIRST_TERM).toList()) {
            List<Long> voters = files.read(name).map(restored -> restored.withoutData().confState().voters()).orElse(List.of());
            if (voters.size() > 1 && !Set.copyOf(voters).equals(Set.copyOf(next.confState().voters()))) {
                throw new LogException("there is no log in " + location.walDirectory() + ", but the database was restored for " + voters.size()
                        + " members, and the flags name other ones; give the --wal-dir of the restore. To form a cluster from the flags instead, remove "
                        + location.snapshotDirectory().resolve(name.toString()) + " on each member");
            }
        }
    }

    /** Renames the segments in {@code member/wal}, so that a later start without {@code --wal-dir} does not take them for the log. Durable on return. */
    void setAside() throws IOException {
        for (Segment segment : Segment.in(disk, usual())) {
            disk.rename(segment.path(), usual().resolve(segment.name() + REPLACED));
            disk.syncDirectory(usual());
        }
    }

    /** Removes the segments that {@link #setAside} has renamed. Durable on return. */
    void remove() throws IOException {
        List<String> names = disk.names(usual());
        for (String name : names) {
            if (name.endsWith(".wal" + REPLACED)) {
                disk.delete(usual().resolve(name));
            }
        }
        if (!names.isEmpty()) {
            disk.syncDirectory(usual());
        }
    }
}
