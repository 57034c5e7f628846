package io.tenon.runtime.member.storage;

import io.tenon.api.disk.DurableFiles;
import io.tenon.api.status.BundleFaults;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers damage of the serving store in the file {@value CheckRecord#DAMAGE_FILE}, and checks the store at the next start (ADR 56). The existence of the
 * file is the record; its content only says where to look first. Thread-safe. All calls block on the disk.
 */
public final class DamageRecorder {
    private static final Logger LOG = LoggerFactory.getLogger(DamageRecorder.class);

    private final Optional<Path> file;
    private final LongSupplier wallMillis;
    private final Consumer<String> onFailure;
    private boolean stopping;

    /** @param onFailure stops the node */
    public DamageRecorder(EngineDirectory directory, LongSupplier wallMillis, Consumer<String> onFailure) {
        file = directory.checkFolder().map(folder -> folder.resolve(CheckRecord.DAMAGE_FILE));
        this.wallMillis = wallMillis;
        this.onFailure = onFailure;
    }

    /** Records the damage, and then stops the node. Other readers that find damage wait here, so that none stops the node before the record is durable. */
    public synchronized void recordAndStop(StorePlace place, EngineCorruptException damage) {
        if (!stopping) {
            stopping = true;
            record(place);
            onFailure.accept(damage.getMessage() + BundleFaults.report(damage));
        }
    }

    /** @param place at or shortly before the damage; {@link StorePlace#FIRST} if that is unknown */
    public synchronized void record(StorePlace place) {
        if (file.isEmpty()) {
            return;
        }
        try {
            try {
                new CheckRecord(place, 0, wallMillis.getAsLong()).write(file.get());
            } finally {
                // On a full disk the file stays empty, which is a record, too.
                DurableFiles.sync(file.get().getParent());
            }
        } catch (IOException failure) {
            LOG.error("cannot write the record of the damage error=\"{}\" hint=\"if {} does not exist, create it as an empty file before the next start, so "
                    + "that the member checks its store before it serves\"", failure.toString(), file.get());
        }
    }

    /**
     * If damage was recorded, reads that place and then the whole store, and removes the record if all is intact. The place alone proves nothing: its row may
     * have been compacted, the store may be another one, and a disk seldom damages one place only.
     *
     * @throws EngineCorruptException the store is damaged; the record stays
     */
    public void checkRecorded(EngineSession session) throws IOException {
        if (file.isEmpty() || Files.notExists(file.get())) {
            return;
        }
        LOG.warn("the member has reported damage before, and checks its store before it serves file={}", file.get());
        StorePlace recorded = CheckRecord.read(file.get()).map(CheckRecord::place).orElse(StorePlace.FIRST);
        try (EngineView view = session.view()) {
            recorded.check(view, Long.MAX_VALUE);
            checkAll(RowCursor.ofFiles(view));
        }
        Files.delete(file.get());
        LOG.info("the store is intact, and the record of the damage is removed");
    }

    private void checkAll(RowCursor rows) {
        try {
            while (!rows.isAtEnd()) {
                rows.step((_, _, _) -> true);
            }
        } catch (EngineCorruptException damage) {
            // The next start is then refused at once.
            record(rows.place());
            throw damage;
        }
    }
}
