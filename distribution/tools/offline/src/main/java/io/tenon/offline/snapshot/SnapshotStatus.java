package io.tenon.offline.snapshot;

import io.tenon.api.config.Compat;
import io.tenon.api.encryption.EncryptableFile;
import io.tenon.api.text.Sizes;
import io.tenon.bolt.BoltException;
import io.tenon.bolt.BoltFile;
import io.tenon.bolt.BoltVisitor;
import io.tenon.mvcc.read.StoredKeyValue;
import io.tenon.offline.command.OutputFormat.Figure;
import io.tenon.offline.command.ProgressLine;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineCorruptException;
import io.tenon.spi.storage.RowKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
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
    private static final byte[] STORAGE_VERSION = "storageVersion".getBytes(StandardCharsets.US_ASCII);

    /** 0 if the value is no revision. */
    static long revisionOfMark(byte[] value) {
        return RowKeys.isWellFormed(value) ? RowKeys.uncheckedMain(value) : 0;
    }

    /** Reads and checks the whole database in the memory of a few pages. */
    static SnapshotStatus of(EncryptableFile file, ProgressLine progress) throws IOException {
        try (BoltFile database = BoltFile.open(file.open())) {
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

    /**
     * The figures of etcdutl 3.6 and later if the file has a storage version, or if the tool follows such a version: they count the keys that exist, and add
     * that version. Otherwise those of etcdutl 3.5.
     */
    List<Figure> figures(EncryptableFile file, Compat tool) throws IOException {
        try (BoltFile database = BoltFile.open(file.open())) {
            Optional<String> version = database.value(Reader.META, STORAGE_VERSION).map(text -> new String(text, StandardCharsets.UTF_8));
            if (version.isEmpty() && !tool.atLeast(Compat.V3_6)) {
                return figures();
            }
            return Stream.concat(new SnapshotStatus(hash, revision, liveKeys(database), sizeBytes).figures().stream(),
                    Stream.of(Figure.ofText("version", "Version", "VERSION", version.orElse("")))).toList();
        } catch (BoltException | EngineCorruptException damage) {
            throw new IOException(file + ": " + damage.getMessage(), damage);
        }
    }

    private static long liveKeys(BoltFile database) throws IOException {
        LiveKeys live = new LiveKeys();
        database.scan(Reader.KEYS, new byte[0], new byte[0], (row, value) -> {
            byte[] key = StoredKeyValue.parse(value).keyBytes();
            if (RowKeys.isTombstone(row)) {
                live.delete(key);
            } else {
                live.put(key);
            }
            return true;
        });
        return live.count();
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
