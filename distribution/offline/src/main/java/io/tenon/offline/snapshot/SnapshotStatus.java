package io.tenon.offline.snapshot;

import io.tenon.api.text.Sizes;
import io.tenon.bolt.BoltException;
import io.tenon.bolt.BoltFile;
import io.tenon.bolt.BoltVisitor;
import io.tenon.offline.command.OutputFormat.Figure;
import io.tenon.offline.command.ProgressLine;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.RowKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The status of a snapshot, as etcdutl prints it.
 *
 * @param hash      CRC-32C of all buckets, their names, keys and values
 * @param revision  the newest. Unlike etcdutl's, it is that of the last compaction if no row is as new
 * @param totalKeys rows of all buckets
 * @param sizeBytes of the pages in use
 */
record SnapshotStatus(int hash, long revision, long totalKeys, long sizeBytes) {
    /** The rows of the bucket {@code meta} that have the revision of a compaction. */
    static final List<String> COMPACTION_MARKS = List.of("scheduledCompactRev", "finishedCompactRev");

    /** 0 if the value is no revision. */
    static long revisionOfMark(byte[] value) {
        return RowKeys.isWellFormed(value) ? RowKeys.uncheckedMain(value) : 0;
    }

    /** Reads and checks the whole database in the memory of a few pages. */
    static SnapshotStatus of(Path file, ProgressLine progress) throws IOException {
        try (BoltFile database = BoltFile.open(file)) {
            progress.begin("reading", database.sizeBytes());
            Reader reader = new Reader(progress);
            database.read(reader);
            return new SnapshotStatus((int) reader.crc.getValue(), Math.max(reader.revision, reader.compacted), reader.rows, database.sizeBytes());
        } catch (BoltException damage) {
            throw new IOException(file + ": " + damage.getMessage(), damage);
        } finally {
            progress.end();
        }
    }

    List<Figure> figures() {
        return List.of(Figure.ofHash("Hash", hash), Figure.of("revision", "Revision", "REVISION", revision),
                Figure.of("totalKey", "Keys", "TOTAL KEYS", totalKeys),
                new Figure("totalSize", "Size", "TOTAL SIZE", sizeBytes, Sizes.format(sizeBytes)));
    }

    private static final class Reader implements BoltVisitor {
        private static final byte[] KEYS = Bucket.KEY.bucketName().getBytes(StandardCharsets.US_ASCII);
        private static final byte[] META = Bucket.META.bucketName().getBytes(StandardCharsets.US_ASCII);
        private final ProgressLine progress;
        private final CRC32C crc = new CRC32C();
        private long rows;
        private long revision;
        private long compacted;
        private boolean inKeys;
        private boolean inMeta;

        Reader(ProgressLine progress) {
            this.progress = progress;
        }

        @Override
        public void bucket(int depth, byte[] name) {
            inKeys = Arrays.equals(name, KEYS);
            inMeta = Arrays.equals(name, META);
            crc.update(name);
        }

        @Override
        public void row(int depth, byte[] key, byte[] value) throws IOException {
            if (inKeys && key.length < Long.BYTES) {
                throw new IOException("bucket key has a row that is not a revision");
            }
            revision = inKeys ? RowKeys.uncheckedMain(key) : revision;
            if (inMeta && COMPACTION_MARKS.contains(new String(key, StandardCharsets.US_ASCII))) {
                compacted = Math.max(compacted, revisionOfMark(value));
            }
            rows++;
            crc.update(key);
            crc.update(value);
            progress.advance(key.length + value.length);
        }
    }
}
