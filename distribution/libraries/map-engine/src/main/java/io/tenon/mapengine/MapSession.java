package io.tenon.mapengine;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenon.api.consensus.LogMark;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.BucketTally;
import io.tenon.spi.storage.EngineException;
import io.tenon.spi.storage.EngineSession;
import io.tenon.spi.storage.EngineSize;
import io.tenon.spi.storage.EngineView;
import io.tenon.spi.storage.SealedBatch;
import io.tenon.spi.storage.session.AppliedRows;
import io.tenon.spi.storage.session.HeldSnapshots;
import io.tenon.spi.storage.session.RowTally;
import io.tenon.spi.storage.session.SessionGuard;
import io.tenon.spi.storage.session.StoreFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** An open store of a {@link MapEngine}. The guard admits one writer at a time. */
final class MapSession implements EngineSession {
    /** The row with the number of commits, and the file with that number at the last close. Together they reveal a map that has lost whole commits. */
    private static final String COMMITS = "commits";
    private static final byte[] COMMITS_KEY = COMMITS.getBytes(UTF_8);

    private final StoreFolder folder;
    private final OrderedMap map;
    private final MapRows rows;
    private final SessionGuard guard;
    private final HeldSnapshots<Long> commits;
    private final UndoLog undo;
    private volatile EngineSize size;

    private MapSession(StoreFolder folder, OrderedMap map, UnaryOperator<Throwable> translation) throws Exception {
        this.folder = folder;
        this.map = map;
        rows = new MapRows(map, folder.path(), translation);
        guard = new SessionGuard(folder.path(), thrown -> translation.apply(thrown instanceof UncheckedIOException read ? read.getCause() : thrown));
        commits = new HeldSnapshots<>(AppliedRows.read(folder.path(), key -> rows.verified(MapRows.key(Bucket.META, key))), recoverCount(), _ -> { });
        size = map.size();
        undo = new UndoLog(folder.path().resolve("undo"));
    }

    /** Closes the map if it fails. */
    static MapSession open(StoreFolder folder, OrderedMap map, UnaryOperator<Throwable> translation) throws Exception {
        try {
            return new MapSession(folder, map, translation);
        } catch (Exception failure) {
            try {
                map.close();
            } catch (Exception second) {
                failure.addSuppressed(second);
            }
            throw failure instanceof UncheckedIOException read ? read.getCause() : failure;
        }
    }

    private long recoverCount() throws Exception {
        Path file = folder.path().resolve(COMMITS);
        long count = rows.stored(COMMITS_KEY).map(this::decodeCount).orElse(0L);
        long expected = Files.exists(file) ? decodeCount(Files.readAllBytes(file)) : 0;
        if (count < expected) {
            throw rows.corrupt("the map has " + count + " commits, but has had " + expected);
        }
        if (expected == 0) {
            // From now on, an empty map is one that has lost its files.
            count++;
            map.commit(List.of(new OrderedMap.Change(COMMITS_KEY, Optional.of(encodeCount(count)))));
            syncAndRecord(count);
        }
        return count;
    }

    private long decodeCount(byte[] stored) {
        return ByteBuffer.wrap(rows.verify(COMMITS_KEY, stored)).getLong();
    }

    private static byte[] encodeCount(long count) {
        return MapRows.withChecksum(COMMITS_KEY, ByteBuffer.allocate(Long.BYTES).putLong(count).array());
    }

    private void syncAndRecord(long count) throws Exception {
        map.sync();
        Path next = Files.write(folder.path().resolve(COMMITS + ".next"), encodeCount(count));
        folder.sync(next);
        folder.rename(next, folder.path().resolve(COMMITS));
    }

    @Override
    public void commit(SealedBatch batch, LogMark applied) throws EngineException {
        guard.write("commit to", () -> {
            pruneUndoLog();
            Transaction transaction = new Transaction(commits.newest() + 1);
            batch.replay(transaction);
            AppliedRows.put(applied, transaction);
            map.commit(transaction.finish());
            size = map.size();
            commits.publish(applied, transaction.number);
        });
    }

    private void pruneUndoLog() throws IOException {
        undo.prune(commits.held().min(Comparator.naturalOrder()).orElseThrow());
    }

    /** Collects the changes of one commit, and records the before-image of each row. */
    private final class Transaction implements SealedBatch.Visitor {
        private final long number;
        private final NavigableMap<byte[], Optional<byte[]>> changes = new TreeMap<>(Arrays::compareUnsigned);
        private final Map<Bucket, RowTally> tallies = new EnumMap<>(Bucket.class);

        Transaction(long number) {
            this.number = number;
        }

        @Override
        public void put(Bucket bucket, byte[] key, byte[] value) {
            RowTally tally = tallyOf(bucket);
            replace(MapRows.key(bucket, key), Optional.of(value)).ifPresent(old -> tally.remove(key, old));
            tally.add(key, value);
        }

        @Override
        public void delete(Bucket bucket, byte[] key) {
            RowTally tally = tallyOf(bucket);
            replace(MapRows.key(bucket, key), Optional.empty()).ifPresent(old -> tally.remove(key, old));
        }

        private RowTally tallyOf(Bucket bucket) {
            if (bucket == Bucket.TENON) {
                throw new IllegalArgumentException("the bucket " + bucket.bucketName() + " belongs to the engine");
            }
            return tallies.computeIfAbsent(bucket, _ -> new RowTally(rows.verified(tallyKey(bucket)).map(BucketTally::of).orElse(BucketTally.EMPTY)));
        }

        private static byte[] tallyKey(Bucket bucket) {
            return MapRows.key(Bucket.TENON, BucketTally.key(bucket));
        }

        /** Returns the previous value. */
        private Optional<byte[]> replace(byte[] key, Optional<byte[]> value) {
            Optional<byte[]> before = changes.computeIfAbsent(key, this::saveImage);
            changes.put(key, value.map(bytes -> MapRows.withChecksum(key, bytes)));
            return before.map(stored -> rows.verify(key, stored));
        }

        private Optional<byte[]> saveImage(byte[] key) {
            Optional<byte[]> stored = rows.stored(key);
            try {
                undo.add(key, number, stored);
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
            return stored;
        }

        List<OrderedMap.Change> finish() {
            tallies.forEach((bucket, tally) -> {
                if (tally.takeChanged()) {
                    replace(tallyKey(bucket), Optional.of(tally.value().toBytes()));
                }
            });
            changes.put(COMMITS_KEY, Optional.of(encodeCount(number)));
            return changes.entrySet().stream().map(change -> new OrderedMap.Change(change.getKey(), change.getValue())).toList();
        }
    }

    @Override
    public LogMark applied() {
        return commits.applied();
    }

    @Override
    public LogMark flush() throws EngineException {
        guard.write("flush", () -> {
            map.sync();
            size = map.size();
        });
        return applied();
    }

    @Override
    public EngineView view() {
        return new MapView(commits.acquire(), guard, rows, undo);
    }

    @Override
    public EngineSize size() {
        return size;
    }

    @Override
    public boolean reclaim(long budgetNanos) throws EngineException {
        guard.attempt("reclaim space in", this::pruneUndoLog);
        return false;
    }

    @Override
    public void defragment() throws EngineException {
        guard.attempt("defragment", map::compact);
        flush();
    }

    @Override
    public void close() throws EngineException {
        guard.close(commits, () -> {
            try (folder; undo) {
                try {
                    if (!guard.hasFailed()) {
                        syncAndRecord(commits.newest());
                    }
                } finally {
                    rows.close();
                }
            }
        });
    }
}
