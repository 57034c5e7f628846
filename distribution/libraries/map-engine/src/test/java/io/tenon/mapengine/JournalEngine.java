package io.tenon.mapengine;

import io.tenon.spi.storage.EngineOptions;
import io.tenon.spi.storage.EngineSize;
import io.tenon.spi.storage.RowDigest;
import io.tenon.spi.storage.RowVisitor;
import io.tenon.spi.storage.session.FileDisk;
import io.tenon.spi.storage.session.StoreDisk;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** An engine on a map in memory with a journal of its commits. Scans see a running commit row by row, which is the weakest isolation that a map may have. */
public final class JournalEngine extends MapEngine {
    static final String FILE = "journal";
    private static final int HEADER_BYTES = Integer.BYTES + Long.BYTES;

    private final StoreDisk.Opener disks;
    /** The rows of the map that was opened last, which tests may damage. */
    NavigableMap<byte[], byte[]> lastRows;

    public JournalEngine() {
        this(FileDisk::open);
    }

    JournalEngine(StoreDisk.Opener disks) {
        this.disks = disks;
    }

    @Override
    public String id() {
        return "journal";
    }

    @Override
    public int formatVersion() {
        return 1;
    }

    @Override
    protected OrderedMap openMap(Path folder, EngineOptions options) throws IOException {
        lastRows = new ConcurrentSkipListMap<>(Arrays::compareUnsigned);
        Journal journal = new Journal(disks.open(folder.resolve(FILE)), lastRows);
        journal.replay();
        return journal;
    }

    private record Journal(StoreDisk disk, NavigableMap<byte[], byte[]> rows) implements OrderedMap {
        /** Drops everything from the first bad record on without an error, so the adapter has to notice a loss. */
        void replay() throws IOException {
            ByteBuffer file = ByteBuffer.allocate((int) disk.sizeBytes());
            disk.read(file, 0);
            file.flip();
            int end = 0;
            while (file.remaining() >= HEADER_BYTES) {
                long digest = file.getLong();
                byte[] record = take(file);
                if (digest != RowDigest.of(record, new byte[0])) {
                    break;
                }
                apply(record);
                end = file.position();
            }
            if (end < file.limit()) {
                disk.truncate(end);
                disk.sync();
            }
        }

        private static byte[] take(ByteBuffer source) {
            byte[] bytes = new byte[Math.clamp(source.getInt(), 0, source.remaining())];
            source.get(bytes);
            return bytes;
        }

        private void apply(byte[] record) {
            for (ByteBuffer changes = ByteBuffer.wrap(record); changes.hasRemaining(); ) {
                byte[] key = take(changes);
                byte[] value = take(changes);
                rows.compute(key, (_, _) -> value.length == 0 ? null : value);
            }
        }

        @Override
        public void scan(byte[] from, byte[] toExclusive, RowVisitor visitor) {
            for (var row : rows.subMap(from, toExclusive).entrySet()) {
                if (!visitor.row(row.getKey(), row.getValue())) {
                    return;
                }
            }
        }

        @Override
        public void commit(List<OrderedMap.Change> changes) throws IOException {
            var bytes = new ByteArrayOutputStream();
            var out = new DataOutputStream(bytes);
            for (OrderedMap.Change change : changes) {
                for (byte[] part : List.of(change.key(), change.value().orElse(new byte[0]))) {
                    out.writeInt(part.length);
                    out.write(part);
                }
            }
            byte[] record = bytes.toByteArray();
            // Before the write, so that a failed commit stays visible in the map.
            apply(record);
            long end = disk.sizeBytes();
            try {
                disk.write(ByteBuffer.allocate(HEADER_BYTES + record.length).putLong(RowDigest.of(record, new byte[0])).putInt(record.length).put(record)
                        .flip(), end);
            } catch (IOException full) {
                disk.truncate(end);
                throw full;
            }
        }

        @Override
        public void sync() throws IOException {
            disk.sync();
        }

        @Override
        public EngineSize size() throws IOException {
            return new EngineSize(disk.sizeBytes(), disk.sizeBytes());
        }

        /** Frees nothing, but writes, so that it can fail. */
        @Override
        public void compact() throws IOException {
            commit(List.of());
        }

        @Override
        public void close() throws IOException {
            disk.close();
        }
    }
}
