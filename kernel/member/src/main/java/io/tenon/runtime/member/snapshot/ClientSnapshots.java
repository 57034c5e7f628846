package io.tenon.runtime.member.snapshot;

import io.tenon.api.maintenance.DatabaseSnapshot;
import io.tenon.runtime.member.storage.StorageTimes;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.export.DatabaseForm;
import io.tenon.spi.storage.export.ExportSource;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Snapshots that clients take. Thread-safe. */
public final class ClientSnapshots {
    /** Limit of open snapshots; each keeps a view of the engine open until its client is done. */
    public static final int MOST_OPEN = 8;

    private final EtcdDatabaseFiles databaseFiles;
    private final Consumer<String> onCorruption;
    private final AtomicInteger open = new AtomicInteger();
    private final StorageTimes times;

    ClientSnapshots(EtcdDatabaseFiles databaseFiles, StorageTimes times, Consumer<String> onCorruption) {
        this.times = times;
        this.databaseFiles = databaseFiles;
        this.onCorruption = onCorruption;
    }

    /** Number of open snapshots. */
    public int open() {
        return open.get();
    }

    /** False while the bundle for etcd's database file is away. */
    public boolean available() {
        return databaseFiles.available();
    }

    /** Reserves a place; false if all are taken. {@link #cancel} or the snapshot's close releases it. */
    public boolean reserve() {
        if (open.incrementAndGet() <= MOST_OPEN) {
            return true;
        }
        open.decrementAndGet();
        return false;
    }

    /** Releases a reserved place. */
    public void cancel() {
        open.decrementAndGet();
    }

    /** @param view the state to write, on a reserved place; closed with the snapshot */
    public DatabaseSnapshot of(EngineView view) {
        return new Taken(new ViewReader(view, onCorruption));
    }

    private final class Taken implements DatabaseSnapshot {
        private final ViewReader reader;
        private Optional<DatabaseForm.DatabaseFile> file = Optional.empty();
        private boolean closed;

        Taken(ViewReader reader) {
            this.reader = reader;
        }

        private DatabaseForm.DatabaseFile file() throws IOException {
            if (file.isEmpty()) {
                DatabaseForm form = databaseFiles.form();
                reader.read(view -> file = Optional.of(form.file(ExportSource.of(view))));
            }
            return file.get();
        }

        @Override
        public long sizeBytes() throws IOException {
            return file().sizeBytes();
        }

        @Override
        public void writeTo(OutputStream stream) throws IOException {
            DatabaseForm.DatabaseFile whole = file();
            long startNanos = System.nanoTime();
            reader.read(view -> whole.writeTo(stream));
            times.snapshots().record(System.nanoTime() - startNanos);
        }

        @Override
        public synchronized void close() {
            if (!closed) {
                closed = true;
                reader.close();
                cancel();
            }
        }
    }
}
