package io.tenon.spi.storage.session;

import io.tenon.spi.storage.Aside;
import java.io.IOException;

/**
 * Syncs a file in the background while more is written to it. Otherwise a bulk load waits for the disk again and again, and so does the log
 * on the same disk, whose syncs queue behind all that was written at once. Owned by the writer.
 */
public final class EarlySync {
    /** A disk that writes 500 MB a second needs 4 ms for these. */
    private static final long PORTION_BYTES = 2L << 20;

    private final Aside.Work sync;
    private final Aside syncs = new Aside("tenon-early-sync");
    private long writtenBytes;

    /** @param sync syncs what was written to the file; called on a thread of its own while more is written */
    public EarlySync(Aside.Work sync) {
        this.sync = sync;
    }

    public void wrote(long bytes) {
        writtenBytes += bytes;
    }

    /** True when enough was written for a sync and the last one is done: time to {@link #begin}. */
    public boolean isDue() {
        return writtenBytes >= PORTION_BYTES && !syncs.isBusy();
    }

    /** Starts a sync, and does not wait for it. @throws IOException the last sync failed, and no other starts */
    public void begin() throws IOException {
        writtenBytes = 0;
        syncs.begin(sync);
    }

    /** Waits for the running sync. The system reports a failed write only once, so a failure of an early sync is thrown here. */
    public void await() throws IOException {
        syncs.await();
    }
}
