package io.tenon.backup.archive;

import com.google.protobuf.CodedOutputStream;
import io.tenon.api.backup.BackupStatus;
import io.tenon.api.backup.ChangeFeed.Position;
import io.tenon.bolt.BoltSource;
import io.tenon.bolt.BoltWriter;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.RowKeys;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The state at a point. It has an index of the rows in a temporary file, and reads their values from the target a second time: no value is stored on the local
 * disk in between. Used by one thread; blocks.
 */
public final class RecoveredState implements Closeable {
    /** For a lease that began and ended while no member uploaded, so that only its id is known. */
    private static final long UNKNOWN_TTL_SECONDS = 60;
    /** That of a new store, which has no row. */
    private static final long FIRST_REVISION = 1;

    private final Timeline timeline;
    private final Replay replay;
    private final RowIndex index;
    private final Progress progress;
    private final List<String> warnings = new ArrayList<>();
    private final List<String> timeDoubts = new ArrayList<>();

    /** A key with its newest value. */
    public record Key(long revision, long sub, byte[] kv, boolean deletedAgain) {
    }

    /** @param index is closed with this */
    RecoveredState(Timeline timeline, Replay replay, RowIndex index, Progress progress) {
        this.timeline = timeline;
        this.replay = replay;
        this.index = index;
        this.progress = progress;
        timeDoubts.addAll(replay.timeDoubts());
    }

    void warn(List<String> more) {
        warnings.addAll(0, more);
    }

    void doubtTime(List<String> more) {
        timeDoubts.addAll(0, more);
    }

    /** Sentences on why the chosen time may have had another state. They are among the {@link #warnings}. */
    public List<String> timeDoubts() {
        return List.copyOf(timeDoubts);
    }

    /** The revision, and the time of the last change up to it. */
    public BackupStatus.Point point() {
        return new BackupStatus.Point(replay.state().position().revision(), Instant.ofEpochMilli(replay.state().epochMillis()));
    }

    /** True if the backup has no later change. */
    public boolean isNewest() {
        return replay.isAtEnd();
    }

    public long keyCount() {
        return index.chosenCount();
    }

    /** Sentences on what is not as asked. */
    public List<String> warnings() {
        return Stream.concat(timeDoubts.stream(), warnings.stream()).toList();
    }

    /** Present if the keys are exact and the other rows are not; the sentence says how. */
    public Optional<String> tablesWarning() {
        return replay.laterTables().map(later -> "no member was uploading at this revision: the keys are exact, but leases without keys"
                + (later.hasAuthOf(replay.tables()) ? "" : ", users and roles") + " are those of an earlier one");
    }

    /** The keys in the order of their revisions. */
    public Keys keys() throws IOException {
        BitSet needed = new BitSet();
        RowIndex.Cursor heads = index.new Cursor();
        for (Optional<RowIndex.Head> head = heads.next(); head.isPresent(); head = heads.next()) {
            needed.set(head.get().object());
        }
        return new Keys(new ObjectReader(timeline, needed.stream().mapToObj(replay.objects()::get).toList(), progress, "reading the values"));
    }

    /** Reads the values. */
    public final class Keys implements AutoCloseable {
        private final RowIndex.Cursor heads = index.new Cursor();
        private final ObjectReader objects;
        private byte[] records = {};
        private int objectNumber = -1;

        private Keys(ObjectReader objects) {
            this.objects = objects;
        }

        /** Empty at the end. */
        public Optional<Key> next() throws IOException {
            Optional<RowIndex.Head> next = heads.next();
            if (next.isEmpty()) {
                return Optional.empty();
            }
            RowIndex.Head head = next.get();
            if (head.object() != objectNumber) {
                records = objects.next().array();
                objectNumber = head.object();
            }
            if (head.offset() + head.length() > records.length) {
                throw new BadObjectException(timeline.fullName(replay.objects().get(objectNumber).name()), "was replaced during the recovery");
            }
            return Optional.of(new Key(head.revision(), head.sub(), Arrays.copyOfRange(records, head.offset(), head.offset() + head.length()),
                    head.deletedAgain()));
        }

        @Override
        public void close() {
            objects.close();
        }
    }

    /** Reads all values. */
    public StateHash hash() throws IOException {
        StateHash hash = StateHash.EMPTY;
        try (Keys all = keys()) {
            for (Optional<Key> key = all.next(); key.isPresent(); key = all.next()) {
                hash = hash.withKey(key.get().kv);
            }
        }
        for (Bucket bucket : StateHash.TABLES) {
            for (Map.Entry<byte[], byte[]> row : replay.tables().of(bucket).entrySet()) {
                hash = hash.withRow(bucket, row.getKey(), row.getValue());
            }
        }
        return hash;
    }

    /** Writes etcd's database, compacted at the revision and without alarms. Its newest row has that revision. */
    public void writeDatabase(OutputStream stream) throws IOException {
        Tables tables = replay.tables();
        if (replay.laterTables().isPresent()) {
            addLeasesOfKeys(tables, replay.laterTables().get());
        }
        tables.of(Bucket.ALARM).clear();
        Position position = replay.state().position();
        Map<byte[], byte[]> meta = tables.of(Bucket.META);
        meta.put(KeyRows.SCHEDULED_COMPACTION, RowKeys.put(position.revision(), 0));
        meta.put(KeyRows.FINISHED_COMPACTION, RowKeys.put(position.revision(), 0));
        meta.put("consistent_index".getBytes(StandardCharsets.US_ASCII), longBytes(position.index()));
        meta.put("term".getBytes(StandardCharsets.US_ASCII), longBytes(position.term()));
        BoltWriter.of(new Database(tables)).writeTo(stream);
    }

    private static byte[] longBytes(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    /** A key whose lease has no row would never expire. */
    private void addLeasesOfKeys(Tables tables, Tables later) throws IOException {
        RowIndex.Cursor heads = index.new Cursor();
        for (Optional<RowIndex.Head> head = heads.next(); head.isPresent(); head = heads.next()) {
            long lease = head.get().lease();
            if (lease != 0 && !tables.of(Bucket.LEASE).containsKey(longBytes(lease))) {
                ByteArrayOutputStream unknown = new ByteArrayOutputStream();
                CodedOutputStream fields = CodedOutputStream.newInstance(unknown);
                fields.writeInt64(1, lease);
                fields.writeInt64(2, UNKNOWN_TTL_SECONDS);
                fields.flush();
                tables.of(Bucket.LEASE).put(longBytes(lease), later.of(Bucket.LEASE).getOrDefault(longBytes(lease), unknown.toByteArray()));
            }
        }
    }

    /** The rows for a bolt file. Its layout comes from the index, without a download. */
    private final class Database implements BoltSource {
        private final Tables tables;

        Database(Tables tables) {
            this.tables = tables;
        }

        @Override
        public List<byte[]> buckets() {
            return Records.BUCKETS.stream().map(bucket -> bucket.bucketName().getBytes(StandardCharsets.UTF_8)).sorted(Arrays::compareUnsigned).toList();
        }

        @Override
        public void rows(byte[] name, Rows rows) throws IOException {
            if (!writeTable(name, rows)) {
                long lastRevision = FIRST_REVISION;
                try (Keys all = keys()) {
                    for (Optional<Key> key = all.next(); key.isPresent(); key = all.next()) {
                        rows.row(RowKeys.put(key.get().revision, key.get().sub), key.get().kv);
                        lastRevision = key.get().revision;
                    }
                }
                endAtRevision(rows, lastRevision);
            }
        }

        @Override
        public void rowsForLayout(byte[] name, Rows rows) throws IOException {
            if (!writeTable(name, rows)) {
                long lastRevision = FIRST_REVISION;
                RowIndex.Cursor heads = index.new Cursor();
                for (Optional<RowIndex.Head> head = heads.next(); head.isPresent(); head = heads.next()) {
                    rows.row(RowKeys.put(head.get().revision(), head.get().sub()), new byte[head.get().length()]);
                    lastRevision = head.get().revision();
                }
                endAtRevision(rows, lastRevision);
            }
        }

        /**
         * etcdutl takes the revision of a snapshot from its newest row, also for {@code --bump-revision}. If no key has the recovered revision, this adds the
         * row of no key that etcdutl itself leaves when it raises one.
         */
        private void endAtRevision(Rows rows, long lastRevision) throws IOException {
            if (lastRevision < point().revision()) {
                rows.row(RowKeys.put(point().revision(), 0), new byte[0]);
            }
        }

        /** False for the keyspace. */
        private boolean writeTable(byte[] name, Rows rows) throws IOException {
            Bucket bucket = Bucket.of(new String(name, StandardCharsets.UTF_8)).orElseThrow();
            for (Map.Entry<byte[], byte[]> row : tables.of(bucket).entrySet()) {
                rows.row(row.getKey(), row.getValue());
            }
            return bucket != Bucket.KEY;
        }
    }

    @Override
    public void close() throws IOException {
        index.close();
    }
}
