package com.example.planted;

import io.tenon.mapengine.OrderedMap;
import io.tenon.spi.storage.EngineSize;
import io.tenon.spi.storage.RowVisitor;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;

/** A map in memory. A sync appends the changes since the last one to a journal, as one record. */
final class PlantedMap implements OrderedMap {
    private static final int GOOD_COMMITS = 30;
    private static final int COLUMN_BYTES = 65_535;

    private final String mistake;
    private final NavigableMap<byte[], byte[]> rows;
    private final RandomAccessFile journal;
    private final ByteArrayOutputStream unsynced = new ByteArrayOutputStream();
    private int commits;

    PlantedMap(Path file, String mistake) throws IOException {
        this.mistake = mistake;
        if (mistake.equals("HANGS_AT_OPEN")) {
            new Semaphore(0).acquireUninterruptibly();
        }
        rows = new ConcurrentSkipListMap<>(mistake.equals("SIGNED_ORDER") ? Arrays::compare : Arrays::compareUnsigned);
        journal = new RandomAccessFile(file.toFile(), "rw");
        ByteBuffer records = ByteBuffer.wrap(Files.readAllBytes(file));
        while (records.remaining() >= Integer.BYTES && records.getInt(records.position()) <= records.remaining() - Integer.BYTES) {
            for (ByteBuffer changes = ByteBuffer.wrap(take(records)); changes.hasRemaining(); ) {
                apply(take(changes), take(changes));
            }
        }
        journal.setLength(records.position());
        journal.seek(records.position());
    }

    private static byte[] take(ByteBuffer source) {
        byte[] bytes = new byte[source.getInt()];
        source.get(bytes);
        return bytes;
    }

    private static byte[] withLength(byte[] bytes) {
        return ByteBuffer.allocate(Integer.BYTES + bytes.length).putInt(bytes.length).put(bytes).array();
    }

    private void apply(byte[] key, byte[] value) {
        rows.compute(key, (_, _) -> value.length == 0 ? null : value);
    }

    @Override
    public void scan(byte[] from, byte[] toExclusive, RowVisitor visitor) {
        for (var row : rows.tailMap(from).entrySet()) {
            int order = rows.comparator().compare(row.getKey(), toExclusive);
            if (order > 0 || order == 0 && !mistake.equals("SCAN_INCLUDES_END") || !visitor.row(row.getKey(), row.getValue())) {
                return;
            }
        }
    }

    @Override
    public void commit(List<OrderedMap.Change> changes) {
        commits++;
        if (commits > GOOD_COMMITS && mistake.equals("THROWS_LATER")) {
            throw new IllegalStateException("the pool has no connection left");
        }
        if (commits > GOOD_COMMITS && mistake.equals("HANGS_LATER")) {
            new Semaphore(0).acquireUninterruptibly();
        }
        for (OrderedMap.Change change : changes) {
            byte[] value = change.value().orElse(new byte[0]);
            if (value.length > COLUMN_BYTES && mistake.equals("TRUNCATES_LARGE_VALUES")) {
                value = Arrays.copyOf(value, COLUMN_BYTES);
            }
            if (value.length > 0 || !mistake.equals("IGNORES_DELETES")) {
                apply(change.key(), value);
                unsynced.writeBytes(withLength(change.key()));
                unsynced.writeBytes(withLength(value));
            }
        }
    }

    @Override
    public void sync() throws IOException {
        if (!mistake.equals("SAVES_NOTHING")) {
            journal.write(withLength(unsynced.toByteArray()));
            journal.getFD().sync();
            unsynced.reset();
        }
    }

    @Override
    public EngineSize size() throws IOException {
        long sizeBytes = journal.length() + unsynced.size();
        return new EngineSize(sizeBytes, sizeBytes);
    }

    @Override
    public void compact() {
    }

    @Override
    public void close() throws IOException {
        sync();
        journal.close();
    }
}
