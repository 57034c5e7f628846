package io.tenon.runtime.member.snapshot;

import io.tenon.spi.storage.EngineClosedException;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.export.DatabaseForm;
import io.tenon.spi.storage.export.ExportSource;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Reads a whole view of the engine for another member or a client, and reports damage to the node. */
final class ViewReader {
    private final EngineView view;
    private final EtcdDatabaseFiles databaseFiles;
    private final Consumer<String> onCorruption;
    private final AtomicBoolean closed = new AtomicBoolean();
    /** Only used by the reading thread. */
    private Optional<DatabaseForm.DatabaseFile> database = Optional.empty();

    /** @param onCorruption called when reading finds damage in the engine */
    ViewReader(EngineView view, EtcdDatabaseFiles databaseFiles, Consumer<String> onCorruption) {
        this.view = view;
        this.databaseFiles = databaseFiles;
        this.onCorruption = onCorruption;
    }

    /** A task that reads the view. */
    @FunctionalInterface
    interface Reading {
        void of(EngineView view) throws IOException;
    }

    /** @throws IOException the task failed, or the engine went away or is damaged */
    void read(Reading reading) throws IOException {
        try {
            reading.of(view);
        } catch (EngineClosedException gone) {
            throw new IOException("the storage engine went away", gone);
        } catch (EngineCorruptException damage) {
            onCorruption.accept(damage.getMessage());
            throw new IOException("the storage engine is damaged: " + damage.getMessage(), damage);
        }
    }

    /** The view as etcd's database file. The first call reads the view to lay the file out. */
    DatabaseForm.DatabaseFile database() throws IOException {
        if (database.isEmpty()) {
            DatabaseForm form = databaseFiles.form();
            read(rows -> database = Optional.of(form.file(ExportSource.of(rows))));
        }
        return database.get();
    }

    /** Closes the view, and then runs the callback. Later calls do nothing. Thread-safe. */
    void close(Runnable onClosed) {
        if (closed.compareAndSet(false, true)) {
            view.close();
            onClosed.run();
        }
    }
}
