package io.tenon.bolt;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Reads what is left of a damaged bolt file, page by page, and names the rest. A page counts only as a whole: its elements must be in order, and between the
 * keys of the branch above. Never writes. Needs memory for one page per level, and a bit for each page.
 */
public final class DamagedBoltFile implements Closeable {
    private static final int SMALLEST_PAGE = 512;
    private static final int LARGEST_PAGE = 64 << 10;
    /** Pages that are looked at to find out how large a page is. */
    private static final int SAMPLED_PAGES = 64;

    private final FileChannel file;
    private final BoltBytes bytes;

    private DamagedBoltFile(FileChannel file) {
        this.file = file;
        bytes = BoltBytes.of(file);
    }

    /** Receives rows in the order of buckets and keys, and what is missing between them. */
    public interface Receiver {

        /** @param bucket name of a top-level bucket */
        void row(byte[] bucket, byte[] key, byte[] value) throws IOException;

        /** Rows that cannot be read. */
        void lost(Loss loss);
    }

    /**
     * Rows that cannot be read, as far as there were any.
     *
     * @param bucket empty if the names of buckets are lost: then the bounds are names
     * @param from   the first key that is missing
     * @param to     the next key that may be there; empty if all that follow are missing
     */
    public record Loss(Optional<byte[]> bucket, byte[] from, Optional<byte[]> to, String reason) {
    }

    /** A checksum that is kept outside of the file. */
    @FunctionalInterface
    public interface PageTest {
        /** For files that have none. */
        PageTest NONE = (page, content) -> true;

        /** @param content all bytes of this page */
        boolean isIntact(long page, byte[] content);
    }

    /**
     * The result of reading one state of a file.
     *
     * @param intact  pages of the tree that were read, each with its overflow pages
     * @param damaged pages that could not be read; the pages below a lost branch are not counted
     */
    public record Pages(BitSet intact, long damaged) {
    }

    public static DamagedBoltFile open(Path path) throws IOException {
        return new DamagedBoltFile(FileChannel.open(path, StandardOpenOption.READ));
    }

    /** The states that valid meta pages describe, the newest first. The one before the newest is complete unless its pages are damaged, too. */
    public List<Meta> states() throws IOException {
        List<Meta> states = new ArrayList<>();
        for (Meta meta : Meta.valid(bytes).toList()) {
            // A file that was cut off has fewer pages than its metas say.
            boolean cutOff = meta.highWater() > bytes.sizeBytes() / meta.pageSize();
            states.add(cutOff ? withRoot(meta.pageSize(), meta.root(), meta.transaction()) : meta);
        }
        return states;
    }

    /** For a file without a usable meta page: all pages that may be the root of a tree, in no order. Old ones stay in a file until their pages are used again. */
    public List<Meta> roots() throws IOException {
        int pageSize = pageSize();
        List<Meta> roots = new ArrayList<>();
        BoltFile.PageChecker pages = new BoltFile.PageChecker(bytes, withRoot(pageSize, 0, 0));
        for (long id = PageFormat.FIRST_DATA_PAGE; id < bytes.sizeBytes() / pageSize; id++) {
            Optional<Page> leaf = leaf(pages, id);
            if (leaf.isPresent() && leaf.get().count() > 0 && hasFlags(leaf.get(), PageFormat.BUCKET_ELEMENT)) {
                roots.add(withRoot(pageSize, id, 0));
            }
        }
        return roots;
    }

    private Meta withRoot(int pageSize, long root, long transaction) throws IOException {
        return new Meta(pageSize, root, PageFormat.NO_PAGE, Math.max(PageFormat.FIRST_DATA_PAGE, bytes.sizeBytes() / pageSize), transaction);
    }

    /** Each page has its own number, so with the right size most numbers fit. */
    private int pageSize() throws IOException {
        List<Meta> metas = Meta.valid(bytes).toList();
        if (!metas.isEmpty()) {
            return metas.getFirst().pageSize();
        }
        int best = 4096;
        int mostFitting = 0;
        for (int size = SMALLEST_PAGE; size <= LARGEST_PAGE; size *= 2) {
            int fitting = 0;
            for (long id = 1; id < SAMPLED_PAGES && (id + 1) * size <= bytes.sizeBytes(); id++) {
                fitting += PageFormat.wrap(bytes.read(id * size, PageFormat.HEADER_BYTES).array()).getLong(0) == id ? 1 : 0;
            }
            if (fitting > mostFitting) {
                mostFitting = fitting;
                best = size;
            }
        }
        return best;
    }

    /** Reads one row of a state; empty also if it cannot be read. */
    public Optional<byte[]> value(Meta state, byte[] bucket, byte[] key) throws IOException {
        try {
            return BoltFile.of(bytes, state).value(bucket, key);
        } catch (BoltException damaged) {
            return Optional.empty();
        }
    }

    /** Reads all that is left of one state. */
    public Pages read(Meta state, PageTest test, Receiver receiver) throws IOException {
        Walk walk = new Walk(state, test, receiver);
        walk.below(state.root(), Place.ofBuckets());
        return new Pages(walk.intact, walk.damaged);
    }

    /**
     * Passes on the rows of leaves that have no place in the tree, of all buckets: those below a lost branch and, unless the test excludes them, older copies
     * of pages. So a row may be out of date, and may come more than once.
     *
     * @param placed pages to leave out
     */
    public void readStrays(Meta state, PageTest test, BitSet placed, BoltSource.Rows rows) throws IOException {
        BoltFile.PageChecker pages = new BoltFile.PageChecker(bytes, state);
        for (int id = placed.nextClearBit((int) PageFormat.FIRST_DATA_PAGE); id < state.highWater(); id = placed.nextClearBit(id + 1)) {
            Optional<Page> leaf = leaf(pages, id);
            if (leaf.isPresent() && hasFlags(leaf.get(), 0) && isIntact(leaf.get(), state, test)) {
                for (int i = 0; i < leaf.get().count(); i++) {
                    rows.row(leaf.get().key(i), leaf.get().value(i));
                }
            }
        }
    }

    private boolean isIntact(Page page, Meta state, PageTest test) throws IOException {
        for (long part = page.id(); part < page.id() + page.pages(); part++) {
            if (!test.isIntact(part, bytes.read(part * state.pageSize(), state.pageSize()).array())) {
                return false;
            }
        }
        return true;
    }

    /** A leaf with its keys in order. */
    private static Optional<Page> leaf(BoltFile.PageChecker pages, long id) {
        try {
            Page leaf = pages.leaf(id);
            checkOrder(leaf);
            return Optional.of(leaf);
        } catch (IOException other) {
            // A branch, an overflow page, or a damaged one.
            return Optional.empty();
        }
    }

    private static void checkOrder(Page page) throws BoltException {
        for (int i = 0; i < page.count(); i++) {
            byte[] key = page.key(i);
            if (key.length == 0 || key.length > PageFormat.MOST_KEY_BYTES) {
                throw new BoltException(page.id(), "key " + i + " is " + key.length + " bytes long");
            }
            if (i > 0 && page.compare(i - 1, key) >= 0) {
                throw new BoltException(page.id(), "key " + i + " is not after the one before");
            }
        }
    }

    private static boolean hasFlags(Page page, int flags) {
        for (int i = 0; i < page.count(); i++) {
            if (page.elementFlags(i) != flags) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    /**
     * The keys that a page may have.
     *
     * @param bucket empty in the tree of buckets
     */
    private record Place(Optional<byte[]> bucket, int level, byte[] from, Optional<byte[]> to) {

        static Place ofBuckets() {
            return new Place(Optional.empty(), 0, new byte[0], Optional.empty());
        }

        static Place ofRows(byte[] bucket) {
            return new Place(Optional.of(bucket), 0, new byte[0], Optional.empty());
        }

        void check(Page page) throws BoltException {
            boolean isRoot = from.length == 0 && to.isEmpty();
            if (level > BoltBucket.MOST_LEVELS || page.count() == 0 && !(isRoot && page.isLeaf())) {
                throw new BoltException(page.id(), "has " + page.count() + " elements, " + level + " levels deep");
            }
            checkOrder(page);
            if (page.count() > 0 && (Arrays.compareUnsigned(page.key(0), from) < 0 || to.isPresent() && page.compare(page.count() - 1, to.get()) >= 0)) {
                throw new BoltException(page.id(), "has keys that are not between those of the branch above");
            }
            if (page.isLeaf() && !hasFlags(page, bucket.isPresent() ? 0 : PageFormat.BUCKET_ELEMENT)) {
                throw new BoltException(page.id(), bucket.isPresent() ? "has a bucket among its rows" : "has a row outside of any bucket");
            }
        }
    }

    /** One pass over a tree. */
    private final class Walk {
        private final BoltFile.PageChecker pages;
        private final Meta state;
        private final PageTest test;
        private final Receiver receiver;
        private final BitSet intact = new BitSet();
        private long damaged;

        Walk(Meta state, PageTest test, Receiver receiver) throws IOException {
            pages = new BoltFile.PageChecker(bytes, state);
            this.state = state;
            this.test = test;
            this.receiver = receiver;
        }

        void below(long id, Place place) throws IOException {
            Page page;
            try {
                page = pages.tree(id);
                if (!isIntact(page, state, test)) {
                    throw new BoltException(id, "has another checksum");
                }
                place.check(page);
            } catch (IOException damage) {
                // Also a disk that cannot read the page.
                lose(place, damage);
                return;
            }
            intact.set((int) id, (int) id + page.pages());
            elements(page, place);
        }

        private void lose(Place place, IOException damage) {
            damaged++;
            receiver.lost(new Loss(place.bucket, place.from, place.to, String.valueOf(damage.getMessage())));
        }

        private void elements(Page page, Place place) throws IOException {
            for (int i = 0; i < page.count(); i++) {
                byte[] key = page.key(i);
                if (!page.isLeaf()) {
                    Optional<byte[]> to = i + 1 < page.count() ? Optional.of(page.key(i + 1)) : place.to;
                    below(page.child(i), new Place(place.bucket, place.level + 1, key, to));
                } else if (place.bucket.isPresent()) {
                    receiver.row(place.bucket.get(), key, page.value(i));
                } else {
                    bucket(key, page.value(i));
                }
            }
        }

        private void bucket(byte[] name, byte[] value) throws IOException {
            Place place = Place.ofRows(name);
            try {
                BoltBucket bucket = BoltBucket.of(value);
                if (bucket.isInline()) {
                    Page root = bucket.root(pages::tree);
                    place.check(root);
                    elements(root, place);
                    return;
                }
            } catch (BoltException damage) {
                lose(place, damage);
                return;
            }
            below(PageFormat.wrap(value).getLong(0), place);
        }
    }
}
