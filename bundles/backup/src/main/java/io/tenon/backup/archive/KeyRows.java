package io.tenon.backup.archive;

import io.tenon.api.backup.ChangeFeed.Position;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowKeys;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/** The rows of etcd's bucket {@code key}: the row's key is a revision, and its value an encoded {@code KeyValue}. */
public final class KeyRows {
    static final byte[] SCHEDULED_COMPACTION = "scheduledCompactRev".getBytes(StandardCharsets.US_ASCII);
    static final byte[] FINISHED_COMPACTION = "finishedCompactRev".getBytes(StandardCharsets.US_ASCII);

    private KeyRows() {
    }

    /** Every row of a later revision than this one is in the store. */
    public static long compactRevision(EngineView view) {
        return Stream.of(SCHEDULED_COMPACTION, FINISHED_COMPACTION).flatMap(name -> view.get(Bucket.META, name).stream()).mapToLong(RowKeys::uncheckedMain)
                .max().orElse(0);
    }

    /** The anchor of a {@link Position} with this revision; 0 if the store lacks its first row. */
    public static int anchor(EngineView view, long revision) {
        int[] anchor = {0};
        view.scan(Bucket.KEY, RowKeys.put(revision, 0), RowKeys.put(revision, 1), (key, value) -> {
            anchor[0] = Position.anchorOf(key, value);
            return false;
        });
        return anchor[0];
    }
}
