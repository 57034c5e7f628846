package io.tenon.storage.mvstore.file;

import io.tenon.storage.mvstore.file.BlockFileStore.Blocks;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.SFChunk;

/**
 * Decides at which state a file is opened. There are three cases.
 *
 * <ul>
 * <li>A file that a session has closed is marked in its header, which points to the newest state.
 * <li>In format 2 the header of an open file points to a commit that is not older than the last flush ({@link OpenHeader}). The file is opened there if the
 *     chunks since that flush are complete. After a kill they always are.
 * <li>Any other file is read once from end to end, and MVStore gets a header without a pointer. This makes it check all chunks and take the newest state that
 *     is complete. That state is never older than the last flush, since nothing that the flushed state needs was overwritten. MVStore's own header is useless
 *     here: it may point to a state that did not reach the disk, and MVStore would go back too far from there.
 * </ul>
 */
final class OpenPlan {
    private static final Pattern CLOSED = Pattern.compile("clean:1.*version:([0-9a-f]{1,15}),");
    private static final Pattern CHUNK_HEAD = Pattern.compile("^chunk:[0-9a-f]{1,7},len:([0-9a-f]{1,7}),[^\\n]*version:([0-9a-f]{1,15})[, ]");
    /** MVStore reads this many bytes to find the head of a chunk, which is one line; other sizes are for a foot. */
    private static final int CHUNK_HEAD_BYTES = 1024;
    private static final int BLOCKS_PER_READ = 256;
    /**
     * MVStore searches from the end of the file. The first search is for the last chunk, from which MVStore follows a chain and accepts any state that it
     * finds there. Only if there is none, it searches for all chunks.
     */
    private static final int SEARCH_OF_ALL = 2;

    /** MVStore checks the head and the foot of some twenty chunks of a closed file. More reads show that it has begun to search. */
    private static final int MAX_READS_BY_POINTER = 200;

    private final Blocks blocks;
    private final long blockCount;
    private final ByteBuffer header;
    private final Kind kind;
    /** The state that a closed file must have. */
    private final long closedVersion;
    private final Optional<Pointer> pointer;
    /** The complete chunks that were found in a file that was not closed, by their first block, and their last blocks. */
    private final Map<Long, Chunk> chunks = new HashMap<>();
    private final Set<Long> lastBlocks = new HashSet<>();
    /** Complete chunks that are in no state, because a later session began before them. */
    private final List<Chunk> abandoned = new ArrayList<>();
    /** The highest number of a session among the blocks that were read. */
    private long lastSession;
    private int searches;

    /** How the state is found. */
    private enum Kind { NEW, CLOSED, POINTED, SEARCHED }

    /** A chunk as described in its head, and the session that wrote it. */
    private record Chunk(long block, long blocks, long version, long session) {
        private static final Chunk NONE = new Chunk(0, 0, 0, 0);
    }

    /** The header of an open file, and the session that wrote it. */
    private record Pointer(OpenHeader header, long session) {
    }

    /** Reads the header, and the whole file if it has to be searched. */
    OpenPlan(Blocks blocks, long sizeBytes, BlockFileStore.Recovery recovery) {
        this.blocks = blocks;
        blockCount = sizeBytes / Blocks.STORED_BYTES;
        if (sizeBytes > 0 && blockCount <= Blocks.HEADER_BLOCKS) {
            throw blocks.corrupt("has " + sizeBytes + " bytes, too few for a store");
        }
        ByteBuffer stored = sizeBytes == 0 ? ByteBuffer.allocate(0) : blocks.header();
        closedVersion = sizeBytes == 0 ? 0 : closedVersion(stored);
        pointer = sizeBytes == 0 ? Optional.empty() : readPointer();
        if (sizeBytes == 0 || closedVersion >= 0) {
            kind = sizeBytes == 0 ? Kind.NEW : Kind.CLOSED;
            header = stored;
        } else if (recovery == BlockFileStore.Recovery.BY_HEADER && pointer.filter(to -> isComplete(to.header.block(), to.header.version())).isPresent()) {
            kind = Kind.POINTED;
            header = pointer.orElseThrow().header.asClosed();
        } else {
            kind = Kind.SEARCHED;
            header = OpenHeader.withoutPointer();
            scan(Blocks.HEADER_BLOCKS, blockCount);
            dropAbandoned();
        }
    }

    /** The newer one of the intact copies. */
    private Optional<Pointer> readPointer() {
        ByteBuffer stored = blocks.stored(0, Blocks.HEADER_BLOCKS);
        List<Pointer> copies = new ArrayList<>();
        for (int block = 0; block < Blocks.HEADER_BLOCKS; block++) {
            int start = block * Blocks.STORED_BYTES;
            if (blocks.isIntact(stored, start, block)) {
                long session = Blocks.origin(stored, start).session();
                lastSession = Math.max(lastSession, session);
                OpenHeader.parse(text(stored.slice(start, CHUNK_HEAD_BYTES))).ifPresent(copy -> copies.add(new Pointer(copy, session)));
            }
        }
        return copies.stream().max(Comparator.comparingLong(Pointer::session).thenComparingLong(copy -> copy.header.version()));
    }

    /** The version that both copies of the header name, or -1 if the file was not closed. */
    private static long closedVersion(ByteBuffer header) {
        Matcher one = CLOSED.matcher(text(header.slice(0, Blocks.DATA_BYTES)));
        Matcher other = CLOSED.matcher(text(header.slice(Blocks.DATA_BYTES, Blocks.DATA_BYTES)));
        return one.find() && other.find() && one.group(1).equals(other.group(1)) ? Long.parseLong(one.group(1), 16) : -1;
    }

    private static String text(ByteBuffer bytes) {
        return StandardCharsets.ISO_8859_1.decode(bytes.duplicate()).toString();
    }

    static boolean saysClosed(ByteBuffer header) {
        return CLOSED.matcher(text(header.slice(header.position(), Blocks.DATA_BYTES))).find();
    }

    /** Finds the complete chunks in the blocks {@code [from, to)}: all their blocks are intact and of one write. */
    private void scan(long from, long to) {
        Chunk current = Chunk.NONE;
        Blocks.Origin before = new Blocks.Origin(0, -1);
        for (long first = from; first < to; first += BLOCKS_PER_READ) {
            int read = (int) Math.min(BLOCKS_PER_READ, to - first);
            ByteBuffer stored = blocks.stored(first, read);
            for (int i = 0; i < read; i++) {
                int start = i * Blocks.STORED_BYTES;
                long block = first + i;
                if (!blocks.isIntact(stored, start, block)) {
                    current = Chunk.NONE;
                    continue;
                }
                Blocks.Origin origin = Blocks.origin(stored, start);
                lastSession = Math.max(lastSession, origin.session());
                if (origin.place() == 0) {
                    current = chunk(stored, start, block);
                } else if (!origin.follows(before)) {
                    current = Chunk.NONE;
                }
                before = origin;
                if (current.blocks > 0 && block == current.block + current.blocks - 1) {
                    chunks.put(current.block, current);
                    lastBlocks.add(block);
                }
            }
        }
    }

    private static Chunk chunk(ByteBuffer stored, int start, long block) {
        Matcher head = CHUNK_HEAD.matcher(text(stored.slice(start, CHUNK_HEAD_BYTES)));
        return head.find() ? new Chunk(block, Long.parseLong(head.group(1), 16), Long.parseLong(head.group(2), 16), Blocks.origin(stored, start).session())
                : Chunk.NONE;
    }

    /** The chunk that begins in this block, whether it is complete or not. */
    private Chunk chunkAt(long block) {
        if (block < Blocks.HEADER_BLOCKS || block >= blockCount) {
            return Chunk.NONE;
        }
        ByteBuffer stored = blocks.stored(block, 1);
        return blocks.isIntact(stored, 0, block) && Blocks.origin(stored, 0).place() == 0 ? chunk(stored, 0, block) : Chunk.NONE;
    }

    /** Whether a chunk of the state that the header names is there. Its content is read only if the header does not say that it is durable. */
    private boolean isComplete(long block, long version) {
        Chunk found = chunks.containsKey(block) ? chunks.get(block) : chunkAt(block);
        if (found.blocks == 0 || found.version != version || block + found.blocks > blockCount) {
            return false;
        }
        Pointer to = pointer.orElseThrow();
        if (version <= to.header.durableVersion()) {
            return true;
        }
        if (!chunks.containsKey(block)) {
            scan(block, block + found.blocks);
        }
        return chunks.containsKey(block) && found.session == to.session;
    }

    /**
     * A session that opens a file by its header does not know of chunks that were written after that header, and uses their versions and positions again. If
     * a power failure loses its own chunk, the old one must not stand in for it. So a chunk is abandoned if a later session has written a version that is not
     * higher. The first commit of each session is synced, so there always is a chunk that shows this.
     */
    private void dropAbandoned() {
        if (blocks.format() == FileFormat.V1) {
            return;
        }
        long session = 0;
        Comparator<Chunk> order = Comparator.comparingLong(Chunk::version).thenComparing(Comparator.comparingLong(Chunk::session).reversed());
        for (Chunk chunk : chunks.values().stream().sorted(order).toList()) {
            session = Math.max(session, chunk.session);
            if (chunk.session < session || pointer.filter(to -> chunk.session < to.session && chunk.version > to.header.durableVersion()).isPresent()) {
                chunks.remove(chunk.block);
                lastBlocks.remove(chunk.block + chunk.blocks - 1);
                abandoned.add(chunk);
            }
        }
    }

    /** The highest number of a session that has written this file; it means nothing in format 1. */
    long lastSession() {
        return lastSession;
    }

    ByteBuffer header() {
        return header;
    }

    /** Answers MVStore's search for the head or the foot of a chunk; only those of complete chunks are returned. */
    ByteBuffer search(long position, int length, long sizeBytes) {
        if (kind == Kind.POINTED && ++searches > MAX_READS_BY_POINTER) {
            throw new LostStateError("MVStore does not accept the commit that the header of " + blocks + " names", null);
        }
        if (kind != Kind.SEARCHED) {
            try {
                return blocks.data(position, length);
            } catch (MVStoreException damage) {
                throw new LostStateError(damage.getMessage(), damage);
            }
        }
        if (position + length == sizeBytes) {
            searches++;
        }
        long block = position / Blocks.DATA_BYTES;
        if (searches < SEARCH_OF_ALL || !(length == CHUNK_HEAD_BYTES ? chunks.containsKey(block) : lastBlocks.contains(block))) {
            throw NoChunkException.INSTANCE;
        }
        return blocks.data(position, length);
    }

    /** Thrown for most blocks of a file while MVStore searches for chunks, so there is a single instance. */
    private static final class NoChunkException extends MVStoreException {
        private static final long serialVersionUID = 1L;
        @SuppressWarnings("StaticAssignmentOfThrowable") // No reader needs its stack trace.
        private static final NoChunkException INSTANCE = new NoChunkException();

        private NoChunkException() {
            super(DataUtils.ERROR_FILE_CORRUPT, "no complete chunk is here");
        }

        @Override
        public synchronized Throwable fillInStackTrace() {
            return this;
        }
    }

    /**
     * Checks a chunk of a state. If another chunk is at its position, MVStore would use any chunk with the same number instead, such as an unused one from
     * before the numbers started again. So a state is valid only if all its chunks are complete and at their positions.
     */
    void check(SFChunk chunk) {
        if (kind == Kind.POINTED && chunk.block > 0) {
            checkPointed(chunk);
        }
        if (kind != Kind.SEARCHED || chunk.block <= 0) {
            return;
        }
        Chunk found = chunks.get(chunk.block);
        if (found == null || found.version != chunk.version) {
            if (chunk.maxLenLive > 0) {
                throw NoChunkException.INSTANCE;
            }
            // This chunk is not needed, but a newer one that has overwritten it may be.
            chunk.len = 0;
        }
    }

    /** A durable chunk with live pages is not read, since nothing has overwritten it. That keeps the time to open a file independent of its size. */
    private void checkPointed(SFChunk chunk) {
        boolean kept = chunk.maxLenLive > 0 && chunk.version <= pointer.orElseThrow().header.durableVersion() && chunk.block + chunk.len <= blockCount;
        if (kept || isComplete(chunk.block, chunk.version)) {
            return;
        }
        if (chunk.maxLenLive > 0) {
            throw new LostStateError(blocks + " lacks chunk " + chunk.id + " of the commit that its header names", null);
        }
        chunk.len = 0;
    }

    /**
     * Called when MVStore has chosen a state.
     *
     * @return the first blocks of newer chunks, which are to be erased, since the next chunks get the same numbers
     * @throws LostStateError if it is not the required state
     */
    List<Long> newerThan(Optional<SFChunk> chosen) {
        long version = chosen.map(chunk -> chunk.version).orElse(0L);
        if (kind == Kind.POINTED) {
            OpenHeader named = pointer.orElseThrow().header;
            if (version != named.version() || chosen.orElseThrow().block != named.block()) {
                throw new LostStateError("MVStore has not taken the commit that the header of " + blocks + " names", null);
            }
            return List.of();
        }
        if (kind != Kind.SEARCHED && version != closedVersion) {
            throw new LostStateError(blocks + " has lost everything after state " + version + " of " + closedVersion, null);
        }
        if (kind == Kind.SEARCHED && version == 0) {
            throw new LostStateError("no complete commit is left in " + blocks, null);
        }
        return Stream.concat(chunks.values().stream(), abandoned.stream()).filter(chunk -> chunk.version > version).map(Chunk::block).toList();
    }

    /** True if the file is opened by the header of an open file, and may have newer chunks that were not found. */
    boolean followsPointer() {
        return kind == Kind.POINTED;
    }

    /** True if a session has ended without closing the file. */
    boolean wasLeftOpen() {
        return kind == Kind.POINTED || kind == Kind.SEARCHED;
    }

    /** True if the header says that the file is closed. */
    boolean wasClosed() {
        return kind == Kind.CLOSED;
    }

    /**
     * A file lacks a part of the state at which it must be opened. It is an error, because MVStore reacts to every exception at this point by searching for an
     * older state.
     */
    static final class LostStateError extends Error {
        private static final long serialVersionUID = 1L;

        private LostStateError(String message, Throwable cause) {
            super(message, cause, false, false);
        }
    }
}
