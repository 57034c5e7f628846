package io.tenon.backup.archive;

import io.tenon.api.backup.ChangeFeed;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.RowKeys;
import io.tenon.spi.storage.RowVisitor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Future;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the files of a timeline, one after the other. One part is uploaded while the next one is filled. Used by one thread; blocks. */
public final class FileUpload {
    /** The size of the records in one object, unless a single one is larger. */
    public static final int PART_BYTES = 4 << 20;
    private static final int FIRST_BYTES = 16 << 10;
    /** Larger buffers are dropped at the end of their file, because a member keeps its upload even while another member uploads. */
    private static final int MAX_KEPT_BYTES = 256 << 10;
    /** The largest size of a record beside its key and value. */
    private static final int FRAME_BYTES = 32;
    private static final Logger LOG = LoggerFactory.getLogger(FileUpload.class);

    private final Timeline timeline;
    private final ObjectCodec codec;
    private final LongFunction<OptionalInt> checksums;
    private long rowCount;
    private ByteBuffer records = ByteBuffer.allocate(FIRST_BYTES);

    /** Follows a long upload, and may end it. */
    @FunctionalInterface
    public interface Watcher {
        /** Called before each part, with the bytes so far. */
        void onPart(long sentBytes) throws IOException;
    }

    /** @throws IOException the key is not that of the timeline */
    public FileUpload(Timeline timeline) throws IOException {
        this(timeline, _ -> OptionalInt.empty());
    }

    /** @param checksums of the log's entries by index, as {@link ChangeFeed#checksum} has them */
    public FileUpload(Timeline timeline, LongFunction<OptionalInt> checksums) throws IOException {
        this.timeline = timeline;
        this.checksums = checksums;
        codec = timeline.codec();
    }

    /** The number of rows so far in the file that is being written. */
    public long rowCount() {
        return rowCount;
    }

    /** The size of the buffers that are kept for the next file. */
    long keptBytes() {
        return (long) records.capacity() + codec.keptBytes();
    }

    /** Writes a file of the kind {@code START} or {@code GAP}. */
    public BackupFile marker(BackupFile draft, String reason) throws IOException {
        return write(draft, _ -> { }, file -> file.begin(reason));
    }

    /** @param lateRevision entries up to this revision were applied at an unknown time after their commit */
    public BackupFile changes(BackupFile draft, BackupFile previous, List<ChangeFeed.Entry> entries, long lateRevision) throws IOException {
        return write(draft, _ -> { }, file -> {
            file.begin(previous.name());
            entries.forEach(entry -> file.entry(entry, lateRevision));
        });
    }

    /** An entry whose rows of the keyspace are only in the store, and a view from after that entry. */
    public record LargeEntry(ChangeFeed.Entry entry, EngineView view, Watcher watcher) {

        /** False if a compaction has removed some of the rows. */
        public boolean isComplete() {
            long[] count = {0};
            scanKeys((_, _) -> ++count[0] > 0);
            return count[0] == entry.storedKeyRows();
        }

        private void scanKeys(RowVisitor visitor) {
            view.scan(Bucket.KEY, RowKeys.put(entry.revision(), 0), RowKeys.put(entry.revision() + 1, 0), visitor);
        }
    }

    /** As the other changes, for one entry that {@link LargeEntry#isComplete is complete}. */
    public BackupFile largeChange(BackupFile draft, BackupFile previous, LargeEntry large, long lateRevision) throws IOException {
        return write(draft, large.watcher, file -> {
            file.begin(previous.name());
            file.entry(large.entry, lateRevision);
            large.scanKeys(file.rowsOf(Records.PUT, Bucket.KEY));
        });
    }

    /** The number of rows in the base of a store. */
    public static long rowCountOfBase(EngineView view) {
        return Records.BUCKETS.stream().mapToLong(view::count).sum();
    }

    /** Writes all rows of a store, and checks them against their digest. */
    public BackupFile base(BackupFile draft, EngineView view, Watcher watcher) throws IOException {
        return write(draft, watcher, file -> {
            for (Bucket bucket : Records.BUCKETS) {
                view.scanVerified(bucket, file.rowsOf(Records.PUT, bucket));
            }
        });
    }

    /** Writes the revisions after a file from a store, in which no compaction may have passed that file. */
    public BackupFile bridge(BackupFile draft, BackupFile previous, EngineView view, Watcher watcher) throws IOException {
        return write(draft, watcher, file -> {
            file.begin(previous.name());
            for (Bucket bucket : Records.BUCKETS) {
                if (bucket != Bucket.KEY) {
                    view.scanVerified(bucket, file.rowsOf(Records.FINAL_ROW, bucket));
                }
            }
            long[] revision = {previous.revision()};
            view.scan(Bucket.KEY, RowKeys.put(revision[0] + 1, 0), new byte[0], (key, value) -> {
                if (RowKeys.uncheckedMain(key) == revision[0] + 1) {
                    file.entry(0, ++revision[0], draft.epochMillis(), Records.LATE);
                }
                file.row(Records.PUT, Bucket.KEY, key, value);
                return RowKeys.uncheckedMain(key) == revision[0];
            });
            if (revision[0] != draft.revision()) {
                throw new MissingRevisionException(revision[0] + 1);
            }
            file.entry(draft.index(), draft.revision(), draft.epochMillis(), Records.END_OF_BRIDGE);
        });
    }

    /** Writes a file of the kind {@code VERIFIED} or {@code FAILED}. */
    public BackupFile hash(BackupFile draft, StateHash hash) throws IOException {
        return write(draft, _ -> { }, file -> file.reserve(0).put(Records.HASH).putLong(hash.keys()).putLong(hash.keysDigest()).putLong(hash.tablesDigest()));
    }

    /** A store lacks a revision that no compaction has removed. */
    public static final class MissingRevisionException extends IOException {
        private static final long serialVersionUID = 1L;

        MissingRevisionException(long revision) {
            super("the store lacks revision " + revision);
        }
    }

    private interface Content {
        void writeTo(OpenFile file) throws IOException;
    }

    private BackupFile write(BackupFile draft, Watcher watcher, Content content) throws IOException {
        records.clear();
        rowCount = 0;
        try {
            return send(new OpenFile(draft, watcher), content);
        } finally {
            if (records.capacity() > MAX_KEPT_BYTES) {
                records = ByteBuffer.allocate(FIRST_BYTES);
                codec.dropBuffer();
            }
        }
    }

    private static BackupFile send(OpenFile file, Content content) throws IOException {
        try {
            content.writeTo(file);
            file.awaitPart();
        } catch (UncheckedIOException failure) {
            file.discard();
            throw failure.getCause();
        } catch (IOException | RuntimeException failure) {
            file.discard();
            throw failure;
        }
        try {
            return file.finish();
        } catch (BackupStore.NoSpaceException refused) {
            // After any other failure the object may be stored all the same, so its parts stay.
            file.discard();
            throw refused;
        }
    }

    /** The file that is being written. Its methods are called by visitors of rows, so they throw {@link UncheckedIOException}. */
    private final class OpenFile {
        private final BackupFile draft;
        private final Watcher watcher;
        private Optional<Future<Boolean>> running = Optional.empty();
        private int parts;
        private long partsBytes;

        OpenFile(BackupFile draft, Watcher watcher) {
            this.draft = draft;
            this.watcher = watcher;
        }

        /** Writes the notes of changes or a marker. */
        void begin(String text) {
            note(text);
            checksums.apply(draft.index()).ifPresent(checksum -> note(Records.checksumNote(checksum)));
        }

        private void note(String text) {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            reserve(bytes.length).put(Records.NOTE).putInt(bytes.length).put(bytes);
        }

        void entry(ChangeFeed.Entry entry, long lateRevision) {
            entry(entry.index(), entry.revision(), entry.epochMillis(), entry.revision() <= lateRevision ? Records.LATE : 0);
            for (ChangeFeed.Row row : entry.rows()) {
                row(row.value().isPresent() ? Records.PUT : Records.DELETE, row.bucket(), row.key(), row.value().orElseGet(() -> new byte[0]));
            }
        }

        void entry(long index, long revision, long epochMillis, int flags) {
            reserve(0).put(Records.ENTRY).putLong(index).putLong(revision).putLong(epochMillis).put((byte) flags);
        }

        void row(byte type, Bucket bucket, byte[] key, byte[] value) {
            rowCount++;
            reserve(key.length + value.length).put(type).put((byte) Records.BUCKETS.indexOf(bucket)).putInt(key.length).put(key).putInt(value.length)
                    .put(value);
        }

        RowVisitor rowsOf(byte type, Bucket bucket) {
            return (key, value) -> {
                row(type, bucket, key, value);
                return true;
            };
        }

        ByteBuffer reserve(int bytes) {
            if (records.position() > 0 && records.position() + FRAME_BYTES + bytes > timeline.partBytes()) {
                try {
                    sendPart();
                } catch (IOException failure) {
                    throw new UncheckedIOException(failure);
                }
            }
            if (records.remaining() < FRAME_BYTES + bytes) {
                int capacity = Math.max(records.position() + FRAME_BYTES + bytes, Math.min(2 * records.capacity(), PART_BYTES));
                records = ByteBuffer.allocate(capacity).put(records.flip());
            }
            return records;
        }

        private void sendPart() throws IOException {
            watcher.onPart(partsBytes);
            String name = draft.partName(parts);
            byte[] object = codec.encode(timeline.fullName(name), records.array(), records.position());
            awaitPart();
            running = Optional.of(timeline.put(name, object));
            parts++;
            partsBytes += object.length;
            records.clear();
        }

        void awaitPart() throws IOException {
            if (running.isPresent()) {
                BackupStore.await(running.get());
                running = Optional.empty();
            }
        }

        BackupFile finish() throws IOException {
            String name = draft.sized(new BackupFile.Size(parts, partsBytes, 0)).name();
            byte[] object = codec.encode(timeline.fullName(name), records.array(), records.position());
            BackupStore.await(timeline.put(name, object));
            return draft.sized(new BackupFile.Size(parts, partsBytes, object.length));
        }

        /** Removes the parts of a base or bridge, so that attempts do not fill the target. Changes are sent again, possibly with the same parts. */
        void discard() {
            running.ifPresent(call -> call.cancel(true));
            if (draft.kind() == BackupFile.Kind.CHANGES) {
                return;
            }
            try {
                timeline.delete(IntStream.range(0, parts).mapToObj(draft::partName).toList());
            } catch (IOException failure) {
                LOG.debug("parts of a failed upload stay for a day error=\"{}\"", FailureText.of(failure));
            }
        }
    }
}
