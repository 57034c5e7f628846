package io.tenon.runtime.member.snapshot;

import io.tenon.api.maintenance.DatabaseSnapshot;
import io.tenon.runtime.member.storage.StorageTimes;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.export.DatabaseForm;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/** Snapshots that clients take. Thread-safe. */
public final class ClientSnapshots {
    /** Limit of open snapshots; each keeps a view of the engine open until its client is done. */
    public static final int MOST_OPEN = 8;

    private final EtcdDatabaseFiles databaseFiles;
    private final Consumer<String> onCorruption;
    private final Semaphore places = new Semaphore(MOST_OPEN);
    private final StorageTimes times;

    ClientSnapshots(EtcdDatabaseFiles databaseFiles, StorageTimes times, Consumer<String> onCorruption) {
        this.times = times;
        this.databaseFiles = databaseFiles;
        this.onCorruption = onCorruption;
    }

    /** Number of open snapshots. */
    public int open() {
        return MOST_OPEN - places.availablePermits();
    }

    /** False while the bundle for etcd's database file is away. */
    public boolean available() {
        return databaseFiles.available();
    }

    /** Reserves a place; false if all are taken. {@link #cancel} or the snapshot's close releases it. */
    public boolean reserve() {
        return places.tryAcquire();
    }

    /** Releases a reserved place. */
    public void cancel() {
        places.release();
    }

    /** @param view the state to write, on a reserved place; closed with the snapshot */
    public DatabaseSnapshot of(EngineView view) {
        ViewReader reader = new ViewReader(view, databaseFiles, onCorruption);
        return new DatabaseSnapshot() {
            @Override
            public long sizeBytes() throws IOException {
                return reader.database().sizeBytes();
            }

            @Override
            public void writeTo(OutputStream stream) throws IOException {
                DatabaseForm.DatabaseFile whole = reader.database();
                long startNanos = System.nanoTime();
                reader.read(view -> whole.writeTo(stream));
                times.snapshots().record(System.nanoTime() - startNanos);
            }

            @Override
            public void close() {
                reader.close(ClientSnapshots.this::cancel);
            }
        };
    }
}
