package io.tenon.storage.mvstore.file;

import io.tenon.spi.storage.session.EarlySync;
import io.tenon.spi.storage.session.StoreDisk;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import java.util.zip.ZipOutputStream;
import org.h2.mvstore.Chunk;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.FileStore;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.RandomAccessStore;
import org.h2.mvstore.SFChunk;
import org.h2.mvstore.cache.CacheLongKeyLIRS;

/**
 * MVStore's file, with a checksum on every block; MVStore itself has none on data. MVStore writes whole blocks only: two of header, then chunks, each in one
 * write. A read returns the unchanged bytes of a single write, or throws.
 *
 * <p>Written by the owner of the session; read by any thread.
 */
public final class BlockFileStore extends RandomAccessStore {
    /** With a time of 0, MVStore would retain chunks whose time is later than the clock, and a single one makes all later chunks seem so. */
    private static final int RELEASE_AT_ONCE = -1;
    /** Empties the chosen chunks, however full they are. */
    private static final int EVERYTHING_PERCENT = 101;
    private static final VarHandle LAST_NUMBER = field("lastChunkId", int.class);
    private static final VarHandle CACHE = field("cache", CacheLongKeyLIRS.class);

    private final StoreDisk disk;
    private final Blocks blocks;
    private final OpenPlan openPlan;
    private final boolean synced;
    private final EarlySync early;
    private final PageReadAhead readAhead = new PageReadAhead(this);
    private volatile long unsyncedBytes;
    private boolean opening = true;
    /** The version of the newest chunk whose commit has returned: now, and at the last sync. MVStore also syncs in the middle of a commit. */
    private long committedVersion;
    private long durableVersion;
    /** True until a commit of this session is durable, which lets a later search recognize abandoned chunks ({@link OpenPlan}). */
    private boolean syncsNextCommit = true;
    /** Positions of the saved pages that the next commit replaces or removes. */
    private LongStream.Builder replaced = LongStream.builder();
    private List<SFChunk> cleaned = List.of();
    /** Chunks of the file that were chosen for cleaning. One that is still live has a page of MVStore's own tables that cannot be moved. */
    private final Set<SFChunk> tried = new HashSet<>();

    /** How the state of a file that was not closed is found. */
    public enum Recovery {
        /** At the commit that the header names, if there is one and its own chunk is complete; otherwise by a search. */
        BY_HEADER,
        /** By reading the whole file. */
        BY_SEARCH
    }

    /** How much work {@link #clean} spends on a byte of free space. */
    public enum Effort {
        /** Clients are writing: only chunks with many dead pages are emptied. */
        UNDER_LOAD,
        /** The disk has nothing else to write. */
        AT_REST
    }

    /**
     * How a file is opened.
     *
     * @param formatOfNewFile applies if the file is empty
     * @param synced          false if the operator has disabled syncs
     */
    public record Mode(FileFormat formatOfNewFile, Recovery recovery, boolean synced) {
    }

    /** The commit that the header names is incomplete, as after a power failure. Nothing was written, and the file can be opened by a search. */
    public static final class IncompleteCommitException extends IOException {
        private static final long serialVersionUID = 1L;

        private IncompleteCommitException(Throwable cause) {
            super(cause.getMessage(), cause);
        }
    }

    /** @param settings as of MVStore's builder: {@code cacheSize}, {@code pageSplitSize} */
    public BlockFileStore(StoreDisk disk, Map<String, Object> settings, Mode mode) throws IOException {
        super(new HashMap<>(settings));
        this.disk = disk;
        synced = mode.synced;
        blocks = new Blocks(disk, Blocks.formatOf(disk).orElse(mode.formatOfNewFile));
        openPlan = new OpenPlan(blocks, disk.sizeBytes(), mode.recovery);
        if (format() == FileFormat.V2) {
            blocks.beginSessionAfter(openPlan.lastSession());
        }
        early = new EarlySync(disk::sync);
        init(disk.toString(), false);
        setRetentionTime(RELEASE_AT_ONCE);
        setSize(disk.sizeBytes() / Blocks.STORED_BYTES * Blocks.DATA_BYTES);
    }

    /**
     * Opens MVStore on this file. Marks the file as open, so that it does not count as closed. Invalidates chunks that are newer than the state that MVStore
     * has chosen, since the next ones get the same numbers. Durable on return.
     *
     * @throws IncompleteCommitException only with {@link Recovery#BY_HEADER}
     */
    public MVStore openStore(MVStore.Builder builder) throws IOException {
        MVStore store;
        List<Long> newer;
        try {
            store = builder.fileStore(this).autoCommitDisabled().autoCommitBufferSize(0).open();
            opening = false;
            newer = openPlan.newerThan(newestChunk());
        } catch (OpenPlan.LostStateError | RuntimeException | AssertionError failure) {
            if (openPlan.followsPointer()) {
                throw new IncompleteCommitException(failure);
            }
            if (failure instanceof OpenPlan.LostStateError) {
                throw DataUtils.newMVStoreException(DataUtils.ERROR_FILE_CORRUPT, "{0}", failure.getMessage(), failure);
            }
            throw failure;
        }
        committedVersion = lastChunkVersion();
        for (long block : newer) {
            disk.write(ByteBuffer.allocate(Blocks.STORED_BYTES), block * Blocks.STORED_BYTES);
        }
        if (openPlan.wasLeftOpen()) {
            // After a kill, the chosen state may be in the system's cache alone.
            unsyncedBytes++;
        }
        sync();
        if (format() == FileFormat.V2) {
            writeOpenHeader();
        } else if (openPlan.wasClosed()) {
            write(0, OpenHeader.withoutPointer());
        }
        beforeCommit();
        sync();
        return store;
    }

    public FileFormat format() {
        return blocks.format();
    }

    /** Lets the header point to the commit that MVStore has just written. */
    public void afterCommit() {
        if (format() == FileFormat.V2 && lastChunkVersion() > committedVersion) {
            committedVersion = lastChunkVersion();
            writeOpenHeader();
            if (syncsNextCommit) {
                sync();
                syncsNextCommit = false;
            }
        }
    }

    private void writeOpenHeader() {
        newestChunk().ifPresent(chunk -> write(0, new OpenHeader(chunk.block, chunk.id, chunk.version, durableVersion).toBlocks()));
    }

    /** Called by MVStore with the description in the head of a chunk, which lacks the position, or in a state. */
    @Override
    public SFChunk createChunk(String description) {
        SFChunk chunk = super.createChunk(description);
        if (opening) {
            openPlan.check(chunk);
        }
        return chunk;
    }

    /**
     * Gives the chunk of the next commit an unused number. There are 2^26 numbers, enough for 77 days at ten commits a second; then they start again. MVStore
     * skips numbers that are still in use, but only if its counter has passed the end since the file was opened. Otherwise it would reuse the number, and with
     * it the rows, of a live chunk. So its counter is always kept past the end. The format on disk is the same.
     */
    public void beforeCommit() {
        newestChunk().ifPresent(chunk -> continueAfter(chunk.id));
    }

    /** The next chunk gets the next unused number after this one. */
    void continueAfter(int number) {
        LAST_NUMBER.set(this, number | Chunk.MAX_ID + 1);
    }

    /** Removes a saved page from MVStore's cache, which takes every page that is written or removed. Called between two commits. */
    public void evict(long page) {
        ((CacheLongKeyLIRS<?>) CACHE.get(this)).remove(page);
    }

    /** Called by MVStore on the thread that changes a map. */
    @Override
    public void accountForRemovedPage(long position, long version, boolean pinned, int pageNumber) {
        super.accountForRemovedPage(position, version, pinned, pageNumber);
        replaced.add(position);
    }

    /** MVStore keeps replaced pages in its cache until others displace them, and the collector would copy them meanwhile. Called after each commit. */
    public void evictReplaced() {
        replaced.build().forEach(this::evict);
        replaced = LongStream.builder();
    }

    private static VarHandle field(String name, Class<?> type) {
        try {
            return MethodHandles.privateLookupIn(FileStore.class, MethodHandles.lookup()).findVarHandle(FileStore.class, name, type);
        } catch (ReflectiveOperationException otherVersion) {
            throw new ExceptionInInitializerError(otherVersion);
        }
    }

    Optional<SFChunk> newestChunk() {
        return Optional.ofNullable(lastChunk);
    }

    /** All chunks, by number. */
    Map<Integer, SFChunk> chunks() {
        return getChunks();
    }

    /**
     * Moves about this many bytes of live pages, to make the file smaller. The next commit saves them, and after a sync their old space is free. False if
     * there is not enough to gain.
     */
    public boolean clean(long liveBytes, Effort effort) {
        cleaned = chunksToClean(liveBytes, effort);
        tried.addAll(cleaned);
        try {
            return !cleaned.isEmpty() && compact(EVERYTHING_PERCENT, Integer.MAX_VALUE);
        } finally {
            cleaned = List.of();
        }
    }

    /** Whether {@link #clean} would move pages. */
    public boolean canClean(long liveBytes, Effort effort) {
        return !chunksToClean(liveBytes, effort).isEmpty();
    }

    private List<SFChunk> chunksToClean(long liveBytes, Effort effort) {
        tried.removeIf(chunk -> chunk.maxLenLive == 0);
        ChunkCleaner chunkCleaner = new ChunkCleaner(getChunks().values(), tried, lastChunkVersion(), effort);
        return chunkCleaner.isDue() ? chunkCleaner.next(liveBytes) : List.of();
    }

    /** The chunks that MVStore may choose from. */
    @Override
    public Collection<SFChunk> getRewriteCandidates() {
        return cleaned;
    }

    /** Bytes written since this was opened. */
    public long writtenBytes() {
        return writeBytes.get();
    }

    /** Bytes that a power failure may destroy. */
    public long unsyncedBytes() {
        return unsyncedBytes;
    }

    @Override
    protected void writeFully(SFChunk chunk, long position, ByteBuffer source) {
        int length = source.remaining();
        if (position % Blocks.DATA_BYTES != 0 || length % Blocks.DATA_BYTES != 0) {
            throw DataUtils.newMVStoreException(DataUtils.ERROR_INTERNAL, "write of {0} bytes at {1} is not in blocks", length, position);
        }
        if (position == 0 && OpenPlan.saysClosed(source)) {
            // Data must be on disk before a header marks it as complete.
            sync();
        } else if (position == 0 && format() == FileFormat.V2 && size() > 0) {
            // The header of an open file is written by afterCommit.
            return;
        }
        write(position, source);
    }

    private void write(long position, ByteBuffer source) {
        int length = source.remaining();
        setSize(Math.max(size(), position + length));
        try {
            blocks.write(position / Blocks.DATA_BYTES, source);
            early.wrote(length);
            if (synced && early.isDue()) {
                early.begin();
            }
        } catch (IOException failure) {
            throw DataUtils.newMVStoreException(DataUtils.ERROR_WRITING_FAILED, "cannot write {0}: {1}", disk, failure, failure);
        }
        unsyncedBytes += length;
        writeCount.incrementAndGet();
        writeBytes.addAndGet(length);
    }

    @Override
    public void sync() {
        if (synced && unsyncedBytes > 0) {
            try {
                early.await();
                disk.sync();
            } catch (IOException failure) {
                throw DataUtils.newMVStoreException(DataUtils.ERROR_WRITING_FAILED, "cannot sync {0}: {1}", disk, failure, failure);
            }
        }
        unsyncedBytes = 0;
        durableVersion = committedVersion;
    }

    @Override
    public ByteBuffer readFully(SFChunk chunk, long position, int length) {
        if (position < 0 || length <= 0 || position + length > size()) {
            throw blocks.corrupt("has " + size() + " bytes of data, wanted are " + length + " at " + position);
        }
        readCount.incrementAndGet();
        readBytes.addAndGet(length);
        if (position < Blocks.HEADER_BLOCKS * Blocks.DATA_BYTES) {
            return openPlan.header().slice((int) position, length);
        }
        return opening && chunk == null ? openPlan.search(position, length, size()) : blocks.data(position, length);
    }

    /**
     * Reads a saved page in MVStore's format, bypassing its cache.
     *
     * @param page its position, in a referenced state
     */
    public ByteBuffer page(long page) {
        return page(page, (chunk, start, length, _) -> readFully(chunk, start, length));
    }

    /** As {@link #page(long)}, for a reader that may go on with the next pages. The bytes may be those of an earlier read, and must not be changed. */
    public ByteBuffer nextPage(long page) {
        return page(page, readAhead::read);
    }

    private interface PageSource {
        ByteBuffer read(SFChunk chunk, long start, int length, long chunkEnd);
    }

    private ByteBuffer page(long page, PageSource source) {
        SFChunk chunk = getChunks().get(DataUtils.getPageChunkId(page));
        if (chunk == null) {
            throw blocks.corrupt("has no chunk " + DataUtils.getPageChunkId(page));
        }
        long start = chunk.block * Blocks.DATA_BYTES + DataUtils.getPageOffset(page);
        long end = (chunk.block + chunk.len) * Blocks.DATA_BYTES;
        int length = DataUtils.getPageMaxLength(page);
        if (length == DataUtils.PAGE_LARGE) {
            length = readFully(chunk, start, Integer.BYTES).getInt();
        }
        return source.read(chunk, start, (int) Math.min(length, end - start), end);
    }

    @Override
    protected void truncate(long sizeBytes) {
        try {
            disk.truncate(sizeBytes / Blocks.DATA_BYTES * Blocks.STORED_BYTES);
        } catch (IOException failure) {
            throw DataUtils.newMVStoreException(DataUtils.ERROR_WRITING_FAILED, "cannot shorten {0}: {1}", disk, failure, failure);
        }
        setSize(Math.min(size(), sizeBytes));
        unsyncedBytes++;
        writeCount.incrementAndGet();
    }

    /** Size of the file itself in bytes. */
    public long storedBytes() {
        return size() / Blocks.DATA_BYTES * Blocks.STORED_BYTES;
    }

    @Override
    public void close() {
        try (disk) {
            early.await();
        } catch (IOException failure) {
            throw DataUtils.newMVStoreException(DataUtils.ERROR_WRITING_FAILED, "cannot close {0}: {1}", disk, failure, failure);
        } finally {
            super.close();
        }
    }

    @Override
    public void open(String fileName, boolean readOnly, char[] encryptionKey) {
        throw new UnsupportedOperationException("is open from the start");
    }

    @Override
    public BlockFileStore open(String fileName, boolean readOnly) {
        throw new UnsupportedOperationException("is open from the start");
    }

    @Override
    public void backup(ZipOutputStream out) {
        throw new UnsupportedOperationException("a view is the way to copy a store");
    }

    @Override
    public String toString() {
        return disk.toString();
    }

    /**
     * Whole blocks on a disk: {@value #DATA_BYTES} bytes of data, the number of their write (8 bytes), the position within that write (4), and a CRC-32C (4)
     * over all of this and the number of the block, and in format 2 the format's number. This detects a changed bit, a block of an older write within a newer
     * one, and a block at the wrong position. Written by the owner of the session; read by any thread.
     */
    static final class Blocks {
        static final int DATA_BYTES = 4096;
        /** Two copies of MVStore's header, each valid by itself. */
        static final int HEADER_BLOCKS = 2;
        private static final int WRITE_AT = DATA_BYTES;
        private static final int PLACE_AT = WRITE_AT + Long.BYTES;
        private static final int CRC_AT = PLACE_AT + Integer.BYTES;
        static final int STORED_BYTES = CRC_AT + Integer.BYTES;
        private static final int STAGE_BLOCKS = 256;

        /** In format 2 the number of a write has the number of its session above these bits. */
        private static final int WRITE_BITS = 40;
        /** A new file begins with a random session below this one, which leaves numbers for four million more. */
        private static final long MAX_FIRST_SESSION = 1L << 22;

        private final StoreDisk disk;
        private final FileFormat format;
        private final ByteBuffer stage = ByteBuffer.allocateDirect(STAGE_BLOCKS * STORED_BYTES);
        /** Starts at a random number and counts up, so that no two writes to a file have the same number. */
        private long writeNumber = ThreadLocalRandom.current().nextLong();

        Blocks(StoreDisk disk, FileFormat format) {
            this.disk = disk;
            this.format = format;
        }

        /** The format by which the first intact block is intact; empty if the file has none. */
        static Optional<FileFormat> formatOf(StoreDisk disk) throws IOException {
            ByteBuffer stored = ByteBuffer.allocate(STORED_BYTES);
            long count = disk.sizeBytes() / STORED_BYTES;
            for (long block = 0; block < count; block++) {
                disk.read(stored.clear(), block * STORED_BYTES);
                for (FileFormat format : FileFormat.values()) {
                    if (stored.getInt(CRC_AT) == crc(format, stored, 0, block)) {
                        return Optional.of(format);
                    }
                }
            }
            return Optional.empty();
        }

        FileFormat format() {
            return format;
        }

        /** @param last the highest session in the file, or 0 if the file is new */
        private void beginSessionAfter(long last) {
            ThreadLocalRandom random = ThreadLocalRandom.current();
            writeNumber = (last == 0 ? random.nextLong(1, MAX_FIRST_SESSION) : last + 1) << WRITE_BITS | random.nextLong(1L << WRITE_BITS - 1);
        }

        /** The write of a block, and its position within that write. */
        record Origin(long write, int place) {
            boolean follows(Origin before) {
                return write == before.write && place == before.place + 1;
            }

            long session() {
                return write >>> WRITE_BITS;
            }
        }

        private void write(long first, ByteBuffer source) throws IOException {
            writeNumber++;
            long block = first;
            while (source.hasRemaining()) {
                stage.clear();
                long stageFirst = block;
                while (source.hasRemaining() && stage.hasRemaining()) {
                    int start = stage.position();
                    stage.put(source.slice(source.position(), DATA_BYTES)).putLong(writeNumber).putInt((int) (block - first));
                    stage.putInt(crc(format, stage, start, block));
                    source.position(source.position() + DATA_BYTES);
                    block++;
                }
                disk.write(stage.flip(), stageFirst * STORED_BYTES);
            }
        }

        private static int crc(FileFormat format, ByteBuffer stored, int start, long block) {
            CRC32C crc = new CRC32C();
            crc.update(stored.slice(start, CRC_AT));
            for (int shift = 56; shift >= 0; shift -= 8) {
                crc.update((int) (block >>> shift) & 0xFF);
            }
            if (format != FileFormat.V1) {
                // A version that knows only format 1 finds no intact block, so it neither reads nor changes the file.
                crc.update(format.number());
            }
            return (int) crc.getValue();
        }

        boolean isIntact(ByteBuffer stored, int start, long block) {
            return stored.getInt(start + CRC_AT) == crc(format, stored, start, block);
        }

        static Origin origin(ByteBuffer stored, int start) {
            return new Origin(stored.getLong(start + WRITE_AT), stored.getInt(start + PLACE_AT));
        }

        /** Reads blocks with their trailers, unchecked. */
        ByteBuffer stored(long first, int count) {
            ByteBuffer stored = ByteBuffer.allocate(Math.multiplyExact(count, STORED_BYTES));
            try {
                disk.read(stored, first * STORED_BYTES);
            } catch (IOException failure) {
                throw DataUtils.newMVStoreException(DataUtils.ERROR_READING_FAILED, "cannot read {0}: {1}", disk, failure, failure);
            }
            if (stored.hasRemaining()) {
                throw corrupt("ends " + stored.remaining() + " bytes before the end of block " + (first + count - 1));
            }
            return stored;
        }

        /** Reads data of a single write; positions do not count trailers. */
        ByteBuffer data(long position, int length) {
            long first = position / DATA_BYTES;
            int count = (int) ((position + length - 1) / DATA_BYTES - first) + 1;
            ByteBuffer stored = stored(first, count);
            for (int i = 0; i < count; i++) {
                int start = i * STORED_BYTES;
                if (!isIntact(stored, start, first + i)) {
                    throw corrupt("checksum of block " + (first + i) + " is wrong");
                }
                if (i > 0 && !origin(stored, start).follows(origin(stored, start - STORED_BYTES))) {
                    throw corrupt("block " + (first + i) + " is of another write than the block before it");
                }
            }
            return withoutTrailers(stored, count).slice((int) (position - first * DATA_BYTES), length);
        }

        /** Reads the copies of the header; one with a wrong checksum is returned as zeros. */
        ByteBuffer header() {
            ByteBuffer stored = stored(0, HEADER_BLOCKS);
            for (int i = 0; i < HEADER_BLOCKS; i++) {
                if (!isIntact(stored, i * STORED_BYTES, i)) {
                    stored.put(i * STORED_BYTES, new byte[DATA_BYTES]);
                }
            }
            return withoutTrailers(stored, HEADER_BLOCKS);
        }

        private static ByteBuffer withoutTrailers(ByteBuffer stored, int count) {
            for (int i = 1; i < count; i++) {
                System.arraycopy(stored.array(), i * STORED_BYTES, stored.array(), i * DATA_BYTES, DATA_BYTES);
            }
            return stored.slice(0, count * DATA_BYTES);
        }

        MVStoreException corrupt(String what) {
            return DataUtils.newMVStoreException(DataUtils.ERROR_FILE_CORRUPT, "{0} {1}", disk, what);
        }

        @Override
        public String toString() {
            return disk.toString();
        }
    }
}
