package io.tenon.wal;

import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.HardState;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.spi.log.InspectedLog;
import io.tenon.spi.log.LogBeginning;
import io.tenon.spi.log.LogException;
import io.tenon.spi.log.LogIdentity;
import io.tenon.spi.log.LogLocation;
import io.tenon.spi.log.LogRecovery;
import io.tenon.spi.log.LogSession;
import io.tenon.spi.log.LogStore;
import io.tenon.spi.state.Handover;
import io.tenon.wal.disk.DiskFile;
import io.tenon.wal.disk.LocalDisk;
import io.tenon.wal.disk.WalDisk;
import io.tenon.wal.format.RecordMessages;
import io.tenon.wal.format.RecordType;
import io.tenon.wal.format.RecordWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

/** Opens logs in etcd's own format. */
@Component(service = {LogStore.class, MetricSource.class})
public final class WalStore implements LogStore, MetricSource {
    private final WalDisk disk;
    private final Supplier<BackgroundExecutor> backgrounds;
    private final WalCounts times = new WalCounts();

    @Activate
    public WalStore() {
        this(new LocalDisk(), () -> BackgroundExecutor.thread("wal-background"));
    }

    /** With another disk, and other threads, for tests and simulations that fail or crash it. */
    public WalStore(WalDisk disk, Supplier<BackgroundExecutor> backgrounds) {
        this.disk = disk;
        this.backgrounds = backgrounds;
    }

    @Override
    public Optional<LogIdentity> identify(LogLocation location) throws LogException {
        List<Segment> segments = Segment.in(disk, location.walDirectory());
        return segments.isEmpty() ? Optional.empty() : Optional.of(LogScan.identify(disk, segments.getLast()));
    }

    @Override
    public LogSession create(LogLocation location, LogBeginning beginning, LoopHost loops) throws LogException {
        Path directory = location.walDirectory();
        if (!Segment.in(disk, directory).isEmpty()) {
            throw new LogException("there is a log in " + directory + " already");
        }
        if (!beginning.snapshot().isEmpty()) {
            refuseOtherLog(location, beginning, loops);
            new SnapshotFiles(disk, location.snapshotDirectory()).writeMissing(beginning.snapshot());
        }
        try {
            createDirectory(directory, beginning);
        } catch (IOException failed) {
            throw LogErrors.io("create the log in", directory, failed);
        }
        return open(location, loops);
    }

    /**
     * A restore without {@code --wal-dir} leaves its log in {@code member/wal}. A new log may replace that one only if it has nothing but its beginning:
     * {@code tenon util} puts the last requests of a backup there, and a member that has run there has votes and writes in it. If the
     * restore was told of several members, the flags must name as many, or this member could form a second cluster beside the restored one.
     */
    private void refuseOtherLog(LogLocation location, LogBeginning beginning, LoopHost loops) throws LogException {
        Path usual = location.snapshotDirectory().resolveSibling("wal");
        if (Segment.in(disk, usual).isEmpty()) {
            return;
        }
        try (InspectedLog log = inspect(new LogLocation(usual, location.snapshotDirectory(), location.segmentBytes(), location.sync(), location.retention()),
                loops)) {
            LogRecovery found = log.recovery();
            boolean hasMore = found.lastIndex() > found.snapshot().index() || found.hardState().term() > 1;
            int voters = found.snapshot().confState().voters().size();
            if (hasMore || (voters > 1 && voters != beginning.snapshot().confState().voters().size())) {
                throw new LogException("there is no log in " + location.walDirectory() + ", but the log in " + usual
                        + (hasMore ? " has more than the restored database" : " was restored for " + voters + " members, unlike --initial-cluster")
                        + "; move its files to " + location.walDirectory() + ", or start without --wal-dir");
            }
        }
    }

    /**
     * The first segment gets its name when it is complete. The directory itself is never replaced: it may be a mount point, and have
     * {@code lost+found}.
     */
    private void createDirectory(Path directory, LogBeginning beginning) throws IOException {
        Path unfinished = directory.resolve("0.tmp");
        disk.createDirectories(directory);
        if (disk.names(directory).contains(SyncMark.FILE)) {
            // It belongs to segments that were removed.
            disk.delete(directory.resolve(SyncMark.FILE));
            disk.syncDirectory(directory);
        }
        try (DiskFile file = disk.create(unfinished)) {
            RecordWriter records = new RecordWriter(file, 0, 0);
            records.anchor();
            records.message(RecordType.METADATA, RecordMessages.metadata(beginning.identity()));
            records.message(RecordType.SNAPSHOT, RecordMessages.beginning());
            for (Entry entry : beginning.entries()) {
                records.entry(entry);
            }
            if (!beginning.hardState().equals(HardState.EMPTY)) {
                records.state(beginning.hardState());
            }
            if (!beginning.snapshot().isEmpty()) {
                records.message(RecordType.SNAPSHOT, RecordMessages.mark(beginning.snapshot()));
            }
            records.flush();
            file.sync();
        }
        disk.rename(unfinished, new Segment(directory, 0, 0).path());
        disk.syncDirectory(directory);
        disk.syncDirectory(directory.toAbsolutePath().getParent());
    }

    @Override
    public LogSession open(LogLocation location, LoopHost loops) throws LogException {
        return inspect(location, loops).open();
    }

    @Override
    public InspectedLog inspect(LogLocation location, LoopHost loops) throws LogException {
        return new WalRecovery(disk, location, recovered -> begin(recovered, location, loops));
    }

    @Override
    public Optional<LogSession> takeOver(LogLocation location, Handover state, LoopHost loops) {
        return new LogHandover(disk, location).open(state).map(recovered -> begin(recovered, location, loops));
    }

    private LogSession begin(RecoveredLog recovered, LogLocation location, LoopHost loops) {
        return new WalSession(disk, location, recovered, new WalSession.Resources(backgrounds.get(), loops, times));
    }

    @Override
    public void report(MetricSink sink) {
        times.report(sink);
    }
}
