package io.tenon.audit.authors;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.tenon.api.cluster.JsonFields;
import io.tenon.api.cluster.MemberIds;
import io.tenon.api.history.ChangeAuthors.Author;
import io.tenon.audit.authors.MemberRecords.Gap;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Finds the records of revisions in this member's audit files. Their lines are only roughly in the order of revisions, so the index has the lowest and the
 * highest revision of each block of 256 KiB: about 400 KiB for each GiB of files. Searches build it, and one that runs out of time keeps its progress. Nothing
 * is read while no operator asks. Thread-safe; blocks.
 */
final class RevisionIndex {
    static final int BLOCK_BYTES = 256 << 10;
    private static final String FIRST_FILE = "audit-0000000001.jsonl";
    private static final int FORMAT = 1;
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    /** The format fixes the start of a line, so most lines need no parser. */
    private static final int TIME_OFFSET = 9;
    private static final int TYPE_OFFSET = 34;
    private static final byte[] CALL = ",\"type\":\"call\"".getBytes(US_ASCII);
    private static final byte[] REVISION = ",\"revision\":".getBytes(US_ASCII);
    private static final byte[] CHANGED = ",\"changed\":true".getBytes(US_ASCII);
    private static final int MAX_DIGITS = 18;

    private final Listing listing;
    private final long clusterId;
    private final byte[] notBefore;
    private final ReentrantLock turn = new ReentrantLock();
    /** Guarded by {@link #turn}. */
    private final Map<Path, IndexedFile> indexed = new HashMap<>();

    /** Lists the audit files, oldest first. */
    interface Listing {
        List<Path> files() throws IOException;
    }

    /** @param head the start of the first line, whose time tells this file from a later one with its name */
    private record IndexedFile(String head, List<Block> blocks) {
    }

    /** Whole lines in {@code [from, to)}. */
    private static final class Block {
        private final long from;
        private long to;
        /** Whether the lines at its start, and at its end, are of this cluster and format. */
        private final boolean beginsOwn;
        private boolean endsOwn;
        private long lowest = Long.MAX_VALUE;
        private long highest;
        private final Set<Gap> losses = EnumSet.noneOf(Gap.class);

        /** The first block of a file. */
        Block() {
            from = 0;
            beginsOwn = false;
        }

        Block(Block previous) {
            from = previous.to;
            to = from;
            beginsOwn = previous.endsOwn;
            endsOwn = beginsOwn;
        }
    }

    private interface ChangeVisitor {
        /** The line is {@code [from, to)} of the buffer. */
        void visit(long revision, int from, int to);
    }

    /** @param notBefore earlier records are of another data directory, in which the same revisions may have been other changes */
    RevisionIndex(Listing listing, long clusterId, Instant notBefore) {
        this.listing = listing;
        this.clusterId = clusterId;
        this.notBefore = TIME.format(notBefore).getBytes(US_ASCII);
    }

    /** @param revisions not empty */
    MemberRecords search(SortedSet<Long> revisions, long deadlineNanos) throws InterruptedException {
        if (!turn.tryLock(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
            return MemberRecords.lacking(Gap.UNFINISHED);
        }
        try {
            return new Search(revisions, deadlineNanos).run(listing.files());
        } catch (IOException unlisted) {
            return MemberRecords.lacking(Gap.UNREADABLE);
        } finally {
            turn.unlock();
        }
    }

    private final class Search {
        private final SortedSet<Long> revisions;
        private final long deadlineNanos;
        private final MemberRecords found = new MemberRecords();
        private final byte[] buffer = new byte[BLOCK_BYTES];

        Search(SortedSet<Long> revisions, long deadlineNanos) {
            this.revisions = revisions;
            this.deadlineNanos = deadlineNanos;
        }

        MemberRecords run(List<Path> files) throws InterruptedException {
            indexed.keySet().retainAll(Set.copyOf(files));
            for (Path path : files.reversed()) {
                try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
                    List<Block> blocks = extend(path, file);
                    for (Block block : blocks.reversed()) {
                        if (block.highest > 0 && !revisions.subSet(block.lowest, block.highest + 1).isEmpty() && hasTime()) {
                            lookUp(block, file);
                        }
                    }
                } catch (IOException failure) {
                    indexed.remove(path);
                    found.gaps().add(Files.exists(path) ? Gap.UNREADABLE : Gap.ROTATED);
                }
            }
            addLosses(files);
            return found;
        }

        private boolean hasTime() throws InterruptedException {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            if (System.nanoTime() - deadlineNanos < 0) {
                return true;
            }
            found.gaps().add(Gap.UNFINISHED);
            return false;
        }

        /** Indexes the lines that the file has got since the last search. */
        private List<Block> extend(Path path, RandomAccessFile file) throws IOException, InterruptedException {
            long size = file.length();
            String head = new String(buffer, 0, read(file, 0, Math.min(size, TYPE_OFFSET)), US_ASCII);
            IndexedFile known = indexed.get(path);
            if (known == null || !known.head.equals(head) || known.blocks.getLast().to > size) {
                known = new IndexedFile(head, new ArrayList<>(List.of(new Block())));
                indexed.put(path, known);
            }
            while (known.blocks.getLast().to < size && hasTime()) {
                Block block = known.blocks.getLast();
                long end = Math.min(size, block.from + BLOCK_BYTES);
                scan(block, read(file, block.to, end), (_, _, _) -> { });
                if (end == size) {
                    break;
                }
                if (block.to == block.from) {
                    // No record is as long as a block.
                    block.to = end;
                    block.losses.add(Gap.UNREADABLE);
                }
                known.blocks.add(new Block(block));
            }
            return known.blocks;
        }

        private int read(RandomAccessFile file, long from, long to) throws IOException {
            file.seek(from);
            file.readFully(buffer, 0, (int) (to - from));
            return (int) (to - from);
        }

        private void lookUp(Block block, RandomAccessFile file) throws IOException {
            Block again = new Block();
            again.endsOwn = block.beginsOwn;
            scan(again, read(file, block.from, block.to), (revision, from, to) -> {
                if (revisions.contains(revision)) {
                    try {
                        JsonFields line = JsonFields.parse(new String(buffer, from, to - from, UTF_8));
                        found.add(revision, new Author(line.text("client"), line.text("address")));
                    } catch (IllegalArgumentException torn) {
                        found.gaps().add(Gap.UNREADABLE);
                    }
                }
            });
        }

        /** Adds the whole lines of the buffer to a block. */
        private void scan(Block block, int length, ChangeVisitor visitor) {
            int from = 0;
            for (int to = 0; to < length; to++) {
                if (buffer[to] != '\n') {
                    continue;
                }
                if (!hasAt(CALL, from + TYPE_OFFSET, to)) {
                    noteEvent(block, new String(buffer, from, to - from, UTF_8));
                } else if (!block.endsOwn
                        || Arrays.compare(buffer, from + TIME_OFFSET, from + TIME_OFFSET + notBefore.length, notBefore, 0, notBefore.length) < 0) {
                    block.losses.add(Gap.FOREIGN);
                } else {
                    long revision = madeRevision(from + TYPE_OFFSET + CALL.length, to);
                    if (revision > 0) {
                        block.lowest = Math.min(block.lowest, revision);
                        block.highest = Math.max(block.highest, revision);
                        visitor.visit(revision, from, to);
                    }
                }
                from = to + 1;
            }
            block.to += from;
        }

        /** 0 if the call has made none. */
        private long madeRevision(int from, int to) {
            if (!hasAt(REVISION, from, to)) {
                return 0;
            }
            long revision = 0;
            int first = from + REVISION.length;
            int at = first;
            while (at < Math.min(to, first + MAX_DIGITS) && buffer[at] >= '0' && buffer[at] <= '9') {
                revision = 10 * revision + buffer[at++] - '0';
            }
            return hasAt(CHANGED, at, to) ? revision : 0;
        }

        private boolean hasAt(byte[] text, int at, int end) {
            return at + text.length <= end && Arrays.equals(buffer, at, at + text.length, text, 0, text.length);
        }

        private void noteEvent(Block block, String text) {
            try {
                JsonFields line = JsonFields.parse(text);
                if (line.has("cluster")) {
                    block.endsOwn = line.text("cluster").equals(MemberIds.hex(clusterId)) && (!line.has("format") || line.unsigned("format") == FORMAT);
                }
                if (line.text("type").equals("dropped")) {
                    block.losses.add(Gap.DROPPED);
                } else if (line.text("after").equals("crash")) {
                    block.losses.add(Gap.CRASHED);
                }
            } catch (IllegalArgumentException torn) {
                block.losses.add(Gap.UNREADABLE);
            }
        }

        /** A loss may concern any revision from the block before it to the block after it. */
        private void addLosses(List<Path> files) {
            Set<Gap> pending = EnumSet.noneOf(Gap.class);
            if (!files.isEmpty() && !files.getFirst().endsWith(FIRST_FILE)) {
                pending.add(Gap.ROTATED);
            }
            long earlierLowest = 0;
            for (Block block : files.stream().filter(indexed::containsKey).flatMap(path -> indexed.get(path).blocks.stream()).toList()) {
                if (block.highest > 0) {
                    if (block.highest >= revisions.first()) {
                        found.gaps().addAll(pending);
                    }
                    pending.clear();
                }
                if (Math.min(earlierLowest, block.lowest) <= revisions.last()) {
                    pending.addAll(block.losses);
                }
                earlierLowest = block.highest > 0 ? block.lowest : earlierLowest;
            }
            found.gaps().addAll(pending);
        }
    }
}
