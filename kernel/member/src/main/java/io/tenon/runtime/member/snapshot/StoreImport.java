package io.tenon.runtime.member.snapshot;

import io.tenon.api.consensus.LogMark;
import io.tenon.runtime.member.storage.ImportBatch;
import io.tenon.spi.storage.Aside;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.BucketTally;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.export.ExportSource;
import io.tenon.spi.storage.export.ExportedRows;
import java.io.IOException;
import java.util.Map;

/**
 * Fills an empty store with a complete state, in bounded batches; one is committed while the next is read. The last batch sets the store's
 * log position, and is committed after all was checked, so a partly filled store is never taken for a complete one. Used once.
 */
final class StoreImport {
    private final EngineSession session;
    private final ExportedRows witness;
    /** Reading and committing take about as long, and a member that joins has both cores for it. */
    private final Aside commits = new Aside("tenon-import-commit");
    private ImportBatch batch = new ImportBatch();

    /** @param witness gets each row before the store */
    StoreImport(EngineSession session, ExportedRows witness) {
        this.session = session;
        this.witness = witness;
    }

    /**
     * Durable on return.
     *
     * @return the log position of the state
     * @throws EngineCorruptException the state is damaged, or of another log position, or the store does not have the rows that it was given
     */
    LogMark read(IncomingState state) throws IOException {
        IncomingState.Summary sent;
        try (commits) {
            sent = state.read(this::row);
            commits.await();
        }
        LogMark mark = sent.mark();
        session.commit(batch, mark);
        LogMark durable = session.flush();
        if (!durable.equals(mark)) {
            throw new EngineCorruptException("the store has " + durable + " durable after " + mark + " was committed");
        }
        compare(sent.tallies());
        return mark;
    }

    private void row(Bucket bucket, byte[] key, byte[] value) throws IOException {
        if (LogPositionRows.isOne(bucket, key)) {
            // The engine writes them with the last batch.
            return;
        }
        witness.row(bucket, key, value);
        if (!batch.hasRoomFor(key, value)) {
            ImportBatch full = batch;
            commits.begin(() -> session.commit(full, LogMark.ZERO));
            batch = new ImportBatch();
        }
        batch.add(bucket, key, value);
    }

    private void compare(Map<Bucket, BucketTally> sent) {
        try (EngineView view = session.view()) {
            ExportSource stored = ExportSource.of(view);
            sent.forEach((bucket, tally) -> {
                if (!stored.tally(bucket).equals(tally)) {
                    throw new EngineCorruptException("bucket " + bucket.bucketName() + " has " + stored.tally(bucket) + " in the store, sent was "
                            + tally);
                }
            });
        }
    }
}
