package io.tenon.storage.bolt;

import io.tenon.api.consensus.LogMark;
import io.tenon.bolt.BoltBucket;
import io.tenon.bolt.Change;
import io.tenon.bolt.Meta;
import io.tenon.bolt.TreeEdit;
import io.tenon.spi.storage.Bucket;
import io.tenon.spi.storage.BucketTally;
import io.tenon.spi.storage.EngineSize;
import io.tenon.spi.storage.session.EarlySync;
import io.tenon.spi.storage.session.RowTally;
import io.tenon.storage.bolt.file.Companion;
import io.tenon.storage.bolt.file.DatabaseFile;
import io.tenon.storage.bolt.file.Freelist;
import io.tenon.storage.bolt.file.PageCache;
import io.tenon.storage.bolt.file.PageChecksums;
import io.tenon.storage.bolt.file.PageReader;
import io.tenon.storage.bolt.file.PageWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open file. A commit writes new pages but no meta, so that nothing on disk refers to them. A flush syncs the pages, saves the companion file of the new
 * state, and then writes the meta that makes it the state of the file. Written by the session's owner.
 */
final class BoltStore {
    private static final Logger LOG = LoggerFactory.getLogger(BoltStore.class);

    private final BoltFolder folder;
    private final DatabaseFile file;
    private final PageCache cache;
    private final Freelist free;
    private final EarlySync early;
    private final ByteBuffer buffer = PageWriter.State.newBuffer();
    private PageChecksums sums;
    /** The program that wrote the newest meta. Read by any thread. */
    private volatile Companion.Origin origin;
    /** The file's newest meta; the next one has the next transaction. */
    private Meta durable;
    private BoltState newest;
    private long flushedVersion;
    private long unsyncedBytes;
    private boolean closed;

    /** The facts about a file when it is opened. */
    record Contents(Meta meta, PageChecksums sums, BitSet used, Map<Bucket, BucketTally> tallies, Companion.Origin origin) {
    }

    BoltStore(BoltFolder folder, DatabaseFile file, Contents contents) {
        this.folder = folder;
        this.file = file;
        durable = contents.meta;
        origin = contents.origin;
        sums = contents.sums;
        cache = new PageCache(folder.options().heapCacheBytes(), durable.pageSize());
        free = new Freelist(contents.used, Math.toIntExact(durable.highWater()));
        early = new EarlySync(file.disk()::sync);
        newest = new BoltState(1, durable.root(), reader(sums), new TreeMap<>(), contents.tallies, LogMark.ZERO);
        flushedVersion = newest.version();
    }

    private PageReader reader(PageChecksums of) {
        return new PageReader(file.disk(), durable.pageSize(), cache, of);
    }

    /** Sets the buckets and the position in the log, as read from the pages. */
    void begin(SortedMap<String, BoltBucket> buckets, LogMark applied) {
        newest = new BoltState(newest.version(), newest.root(), newest.pages(), buckets, newest.tallies(), applied);
    }

    Companion.Origin origin() {
        return origin;
    }

    BoltState newest() {
        return newest;
    }

    /** The newest state, with the file that has its pages. They are not overwritten while the session holds it. */
    record Snapshot(BoltStore store, BoltState state) {
    }

    Snapshot snapshot() {
        return new Snapshot(this, newest);
    }

    long unsyncedBytes() {
        return unsyncedBytes;
    }

    int pageBytes() {
        return durable.pageSize();
    }

    long transaction() {
        return durable.transaction();
    }

    /** Pages that wait for a view or a flush do not count as used. */
    EngineSize size() {
        long pageBytes = durable.pageSize();
        return new EngineSize(free.end() * pageBytes, (free.end() - free.unused()) * pageBytes);
    }

    /**
     * Builds the next state; pages that no view can read any more may be overwritten.
     *
     * @param changes    of each bucket, in the order of the keys
     * @param oldestInUse the oldest version that a view may still read
     */
    void commit(SortedMap<String, List<Change>> changes, LogMark applied, long oldestInUse) throws IOException {
        cache.forFilling(applied.equals(LogMark.ZERO));
        free.releaseVersionsBefore(oldestInUse);
        PageWriter writer = new PageWriter(file.disk(), durable.pageSize(), free, new PageWriter.State(cache, sums, buffer));
        boolean done = false;
        try {
            BoltState next = changed(changes, applied, writer);
            free.committed(next.version());
            newest = next;
            unsyncedBytes += writer.writtenBytes();
            early.wrote(writer.writtenBytes());
            done = true;
        } finally {
            if (!done) {
                free.rollBack();
            }
        }
    }

    private BoltState changed(SortedMap<String, List<Change>> changes, LogMark applied, PageWriter writer) throws IOException {
        TreeEdit edit = new TreeEdit(newest.pages(), writer);
        SortedMap<String, BoltBucket> buckets = new TreeMap<>(newest.buckets());
        Map<Bucket, BucketTally> tallies = new EnumMap<>(Bucket.class);
        tallies.putAll(newest.tallies());
        List<Change> roots = new ArrayList<>();
        for (Map.Entry<String, List<Change>> bucket : changes.entrySet()) {
            String name = bucket.getKey();
            Optional<Bucket> known = Bucket.of(name);
            TallyObserver tally = new TallyObserver(known.map(newest::tally).orElse(BucketTally.EMPTY));
            BoltBucket after = edit.bucket(buckets.getOrDefault(name, BoltBucket.empty()), bucket.getValue(), tally);
            buckets.put(name, after);
            roots.add(Change.bucket(name.getBytes(StandardCharsets.ISO_8859_1), after));
            if (known.isPresent() && (!tally.value().equals(BucketTally.EMPTY) || tallies.containsKey(known.get()))) {
                tallies.put(known.get(), tally.value());
            }
        }
        long root = newest.root() == BoltState.NO_ROOT ? edit.newRoot(roots) : edit.root(newest.root(), roots);
        sums = writer.finish();
        return new BoltState(newest.version() + 1, root, reader(sums), buckets, tallies, applied);
    }

    /** Counts the rows that an edit of a tree adds and removes. */
    private record TallyObserver(RowTally rows) implements TreeEdit.Observer {

        TallyObserver(BucketTally start) {
            this(new RowTally(start));
        }

        @Override
        public void added(byte[] key, byte[] value) {
            rows.add(key, value);
        }

        @Override
        public void removed(byte[] key, byte[] value) {
            rows.remove(key, value);
        }

        BucketTally value() {
            return rows.value();
        }
    }

    /** True if enough was committed that the disk should start to write it: see {@link #beginSync}. */
    boolean hasPortionForDisk() {
        return early.isDue() && folder.options().sync();
    }

    /** Does not wait for the disk. A failure has the same effect as one of {@link #flush}. */
    void beginSync() throws IOException {
        early.begin();
    }

    /**
     * Makes the newest state that of the file; durable on return. After a failure the file has the previous state, and it is unknown how much of the new one
     * is on disk.
     */
    void flush() throws IOException {
        if (flushedVersion == newest.version()) {
            return;
        }
        Meta next = nextMeta();
        saveContents(next);
        file.write(next);
        flushed(next);
    }

    /** As {@link #flush}, but writes both metas: the file has no other state. */
    void flushFirst() throws IOException {
        Meta next = nextMeta();
        saveContents(next);
        file.write(new Meta(next.pageSize(), next.root(), next.sequence(), next.freelist(), next.highWater(), next.transaction() - 1));
        file.write(next);
        flushed(next);
    }

    /** The random sequence distinguishes this transaction from one of bolt with the same number: bolt would keep the previous sequence. */
    private Meta nextMeta() {
        return new Meta(durable.pageSize(), newest.root(), ThreadLocalRandom.current().nextLong() | 1, Meta.NO_PAGE, free.end(),
                durable.transaction() + 1);
    }

    /** Makes everything durable that a meta refers to. */
    private void saveContents(Meta next) throws IOException {
        sync();
        folder.saveCompanion(next, Companion.bytes(next, newest.tallies(), sums, free.used(), Companion.Origin.TENON));
    }

    private void flushed(Meta next) throws IOException {
        sync();
        durable = next;
        origin = Companion.Origin.TENON;
        free.flushed();
        flushedVersion = newest.version();
        unsyncedBytes = 0;
    }

    private void sync() throws IOException {
        if (folder.options().sync()) {
            early.await();
            file.disk().sync();
        }
    }

    /** Saves the companion of the file as it was found. */
    void saveCompanion() throws IOException {
        folder.saveCompanion(durable, Companion.bytes(durable, newest.tallies(), sums, free.used(), origin));
    }

    DatabaseFile file() {
        return file;
    }

    Meta durable() {
        return durable;
    }

    /** Closes the file when it has no readers left, or they are no longer allowed. Thread-safe and idempotent. */
    synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        try {
            file.close();
        } catch (IOException failure) {
            // No data is lost: all that matters was synced.
            LOG.warn("cannot close etcd's database file={} error=\"{}\"", file, failure.getMessage());
        }
    }
}
