package io.tenon.wal;

import io.tenon.api.consensus.Entry;
import io.tenon.api.consensus.HardState;
import io.tenon.api.consensus.Snapshot;
import io.tenon.api.loop.LoopHost;
import io.tenon.api.metrics.MetricSink;
import io.tenon.api.metrics.MetricSource;
import io.tenon.spi.encryption.DataKey;
import io.tenon.spi.log.InspectedLog;
import io.tenon.spi.log.LogBeginning;
import io.tenon.spi.log.LogException;
import io.tenon.spi.log.LogIdentity;
import io.tenon.spi.log.LogLocation;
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

/** Opens logs in etcd's own format, to which encryption adds two types of records. */
@Component(service = {LogStore.class, MetricSource.class})
public final class WalStore implements LogStore, MetricSource {
    private static final String UNFINISHED = "0.tmp";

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
    public boolean supportsEncryption() {
        return true;
    }

    @Override
    public Optional<LogIdentity> identify(LogLocation location) throws LogException {
        List<Segment> segments = Segment.in(disk, location.walDirectory());
        return segments.isEmpty() ? Optional.empty() : Optional.of(LogScan.ofHeader(disk, segments.getLast()).identity(segments.getLast()));
    }

    @Override
    public LogSession create(LogLocation location, LogBeginning beginning, LoopHost loops) throws LogException {
        requireNoLog(location.walDirectory());
        try {
            writeFirstSegment(location, beginning, Snapshot.EMPTY);
            nameFirstSegment(location.walDirectory());
        } catch (IOException failed) {
            throw LogErrors.io("create the log in", location.walDirectory(), failed);
        }
        return open(location, loops);
    }

    @Override
    public LogSession createRestored(LogLocation location, LogBeginning beginning, Snapshot snapshot, LoopHost loops) throws LogException {
        requireNoLog(location.walDirectory());
        LogOfRestore earlier = new LogOfRestore(disk, location);
        try {
            earlier.requireReplaceable(snapshot, this, loops);
            // In this order: a folder that cannot be written leaves the restore as it was, and its log is never used with the new snapshot file.
            writeFirstSegment(location, beginning, snapshot);
            earlier.setAside();
            new SnapshotFiles(disk, location).writeUncounted(snapshot);
            nameFirstSegment(location.walDirectory());
        } catch (IOException failed) {
            throw LogErrors.io("create the log in", location.walDirectory(), failed);
        }
        return open(location, loops);
    }

    private void requireNoLog(Path directory) throws LogException {
        if (!Segment.in(disk, directory).isEmpty()) {
            throw new LogException("there is a log in " + directory + " already");
        }
    }

    /**
     * The first segment gets its name when it is complete. The directory itself is never replaced: it may be a mount point, and have
     * {@code lost+found}.
     */
    private void writeFirstSegment(LogLocation location, LogBeginning beginning, Snapshot snapshot) throws IOException {
        Path directory = location.walDirectory();
        Optional<DataKey> key = location.keys().current();
        disk.createDirectories(directory);
        if (disk.names(directory).contains(SyncMark.FILE)) {
            // It belongs to segments that were removed.
            disk.delete(directory.resolve(SyncMark.FILE));
            disk.syncDirectory(directory);
        }
        try (DiskFile file = disk.create(directory.resolve(UNFINISHED))) {
            RecordWriter records = new RecordWriter(file, 0, 0);
            records.header(beginning.identity(), key);
            records.message(RecordType.SNAPSHOT, RecordMessages.beginning());
            for (Entry entry : beginning.entries()) {
                records.entry(entry, key);
            }
            if (!beginning.hardState().equals(HardState.EMPTY)) {
                records.state(beginning.hardState());
            }
            if (!snapshot.isEmpty()) {
                records.message(RecordType.SNAPSHOT, RecordMessages.mark(snapshot));
            }
            records.flush();
            file.sync();
        }
    }

    private void nameFirstSegment(Path directory) throws IOException {
        disk.rename(directory.resolve(UNFINISHED), new Segment(directory, 0, 0).path());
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
