package io.tenon.offline.recover;

import io.tenon.bolt.BoltFile;
import io.tenon.offline.recover.Source.State;
import io.tenon.offline.rescue.RescuedMember.Integrity;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.RowKeys;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/** How the keys of two states agree in the revisions that both have reached. A row of the keyspace never changes within one history. */
enum Overlap {
    /** No row is in both, which compactions can explain. */
    NONE,
    /** Some rows are in both, and no revision differs. */
    SHARED,
    /** A revision has other content in each. */
    CONFLICT;

    /** Reads both files. */
    static Overlap of(State one, State other) throws IOException {
        Overlap first = rowsOf(one.file(), other);
        if (first == CONFLICT) {
            return first;
        }
        return rowsOf(other.file(), one) == CONFLICT ? CONFLICT : first;
    }

    private static Overlap rowsOf(Path file, State other) throws IOException {
        Overlap[] found = {NONE};
        try (BoltFile rows = BoltFile.open(file); BoltFile others = BoltFile.open(other.file())) {
            Contents.scan(rows, Bucket.KEY, (key, value) -> {
                long revision = RowKeys.uncheckedMain(key);
                // An empty row only keeps a revision. Versions of etcd differ in the deletions that they keep.
                if (revision <= other.contents().revision() && value.length > 0 && !RowKeys.isTombstone(key)) {
                    Optional<byte[]> same = row(others, key);
                    if (same.isPresent()) {
                        found[0] = Arrays.equals(same.get(), value) ? SHARED : CONFLICT;
                    } else if (revision > other.contents().compacted() && other.integrity() == Integrity.INTACT) {
                        found[0] = CONFLICT;
                    }
                }
                return found[0] != CONFLICT && revision <= other.contents().revision();
            });
            return found[0];
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        }
    }

    private static Optional<byte[]> row(BoltFile file, byte[] key) {
        try {
            return file.value(Contents.bytes(Bucket.KEY.bucketName()), key).filter(value -> value.length > 0);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
