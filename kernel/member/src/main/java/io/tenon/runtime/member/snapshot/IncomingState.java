package io.tenon.runtime.member.snapshot;

import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.BucketTally;
import io.tenon.spi.storage.export.CanonicalReader;
import io.tenon.spi.storage.export.ExportedRows;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;

/** A complete state for an empty store. */
interface IncomingState {

    /**
     * Reads every row, including those of the log position. Everything was checked when this returns.
     *
     * @throws io.tenon.spi.storage.EngineCorruptException it is damaged, or not the state that was announced
     */
    Summary read(ExportedRows rows) throws IOException;

    /**
     * What was read.
     *
     * @param mark    its log position
     * @param tallies count and digest of each bucket's rows, as the store must have them
     */
    record Summary(LogMark mark, Map<Bucket, BucketTally> tallies) {
    }

    /**
     * A state as the canonical export, read as it comes.
     *
     * @param expected the log position that it must have
     */
    record IncomingExport(InputStream stream, LogMark expected) implements IncomingState {
        /** Limit of a key or a value; far above every limit of requests. */
        private static final long MOST_BYTES_OF_A_FIELD = 512L << 20;

        @Override
        public Summary read(ExportedRows rows) throws IOException {
            LogPositionRows position = new LogPositionRows();
            Map<Bucket, BucketTally> tallies = new CanonicalReader(stream, MOST_BYTES_OF_A_FIELD)
                    .readIntoStore((bucket, key, value) -> {
                        position.see(bucket, key, value);
                        rows.row(bucket, key, value);
                    });
            LogPositionRows.require(position.mark(), expected);
            return new Summary(expected, tallies);
        }
    }
}
