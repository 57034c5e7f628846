package io.tenon.bolt;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;

/**
 * A bolt file without a writer. Whatever the content, reading ends, with rows or with a {@link BoltException}, and needs memory for one page per level. Pages
 * have no checksums: a damaged byte within a key or value is not detected, but a lost or additional row is.
 */
public final class BoltFile implements Closeable {
    private final BoltBytes bytes;
    private final Meta meta;
    private final Closeable file;

    private BoltFile(BoltBytes bytes, Meta meta, Closeable file) {
        this.bytes = bytes;
        this.meta = meta;
        this.file = file;
    }

    /** @throws BoltException if neither meta page is valid */
    public static BoltFile open(Path path) throws IOException {
        return open(FileChannel.open(path, StandardOpenOption.READ));
    }

    /** As {@link #open(Path)}. The channel is closed with the result, and after a failure. */
    public static BoltFile open(SeekableByteChannel file) throws IOException {
        boolean open = false;
        try {
            BoltBytes bytes = BoltBytes.of(file);
            Meta meta = Meta.newest(bytes);
            open = true;
            return new BoltFile(bytes, meta, file);
        } finally {
            if (!open) {
                file.close();
            }
        }
    }

    /** The state that one of the file's metas describes. The caller closes the bytes. */
    public static BoltFile of(BoltBytes bytes, Meta meta) {
        return new BoltFile(bytes, meta, () -> { });
    }

    public int pageSizeBytes() {
        return meta.pageSize();
    }

    /** Size up to the last page that was ever used. The file may be longer. */
    public long sizeBytes() {
        return meta.highWater() * meta.pageSize();
    }

    /**
     * Visits everything. Checks that every page is free or in exactly one place of the tree, and that its elements are in order. The visited rows are valid
     * only once this returns.
     *
     * @return the pages of the tree
     * @throws BoltException if the file is damaged
     */
    public BitSet read(BoltVisitor visitor) throws IOException {
        PageChecker pages = new PageChecker(bytes, meta);
        new TreeWalker(pages, visitor).file(meta.root());
        BitSet tree = pages.reached();
        pages.checkFreePages();
        return tree;
    }

    /** Checks the file and ignores its rows. */
    public void check() throws IOException {
        read(new BoltVisitor() {
            @Override
            public void bucket(int depth, byte[] name) {
                // Only the pages are checked.
            }

            @Override
            public void row(int depth, byte[] key, byte[] value) {
                // Only the pages are checked.
            }
        });
    }

    /**
     * Reads one row of a top-level bucket. Reads and checks only the pages on the way to it.
     *
     * @throws BoltException if one of these is damaged
     */
    public Optional<byte[]> value(byte[] bucket, byte[] key) throws IOException {
        PageChecker pages = new PageChecker(bytes, meta);
        Optional<BoltBucket> found = Tree.bucket(pages::tree, meta.root(), bucket);
        return found.isPresent() ? found.get().get(pages::tree, key) : Optional.empty();
    }

    /**
     * Visits the rows {@code [from, to)} of a top-level bucket; an empty bound means no bound, and an absent bucket has no rows. Checks only the pages on the
     * way.
     *
     * @throws BoltException if one of these is damaged
     */
    public void scan(byte[] bucket, byte[] from, byte[] to, BoltBucket.Rows rows) throws IOException {
        PageChecker pages = new PageChecker(bytes, meta);
        Optional<BoltBucket> found = Tree.bucket(pages::tree, meta.root(), bucket);
        if (found.isPresent()) {
            found.get().scan(pages::tree, from, to, rows);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    /** Visits a tree of pages in the order of the keys, with one page per level in memory. Used once. */
    private static final class TreeWalker {
        private final PageChecker pages;
        private final BoltVisitor visitor;

        TreeWalker(PageChecker pages, BoltVisitor visitor) {
            this.pages = pages;
            this.visitor = visitor;
        }

        /** The position of a page in the tree. Its keys are in {@code [from, to)}. */
        private record Place(int depth, int level, byte[] from, Optional<byte[]> to) {

            static Place root(int depth, int level) {
                return new Place(depth, level, new byte[0], Optional.empty());
            }

            boolean isRoot() {
                return from.length == 0 && to.isEmpty();
            }
        }

        /** Visits the top-level buckets. */
        void file(long root) throws IOException {
            Page page = pages.tree(root);
            elements(page, Place.root(-1, 0));
        }

        private void elements(Page page, Place place) throws IOException {
            if (place.level > BoltBucket.MOST_LEVELS) {
                throw new BoltException(page.id(), "is " + place.level + " levels deep");
            }
            if (page.count() == 0 && !(place.isRoot() && page.isLeaf())) {
                throw new BoltException(page.id(), "has no elements");
            }
            byte[] last = {};
            for (int i = 0; i < page.count(); i++) {
                byte[] key = page.key(i);
                checkKey(page, i, key, last, place);
                last = key;
                if (page.isLeaf()) {
                    leafElement(page, i, key, place);
                } else {
                    Optional<byte[]> to = i + 1 < page.count() ? Optional.of(page.key(i + 1)) : place.to;
                    elements(pages.tree(page.child(i)), new Place(place.depth, place.level + 1, key, to));
                }
            }
        }

        private static void checkKey(Page page, int i, byte[] key, byte[] last, Place place) throws BoltException {
            if (key.length == 0 || key.length > PageFormat.MOST_KEY_BYTES) {
                throw new BoltException(page.id(), "key " + i + " is " + key.length + " bytes long");
            }
            if (i > 0 && Arrays.compareUnsigned(last, key) >= 0) {
                throw new BoltException(page.id(), "key " + i + " is not after the one before");
            }
            if (Arrays.compareUnsigned(key, place.from) < 0 || place.to.isPresent() && Arrays.compareUnsigned(key, place.to.get()) >= 0) {
                throw new BoltException(page.id(), "key " + i + " is not between those of the branch above");
            }
        }

        private void leafElement(Page page, int i, byte[] key, Place place) throws IOException {
            int flags = page.elementFlags(i);
            if (flags != 0 && flags != PageFormat.BUCKET_ELEMENT) {
                throw new BoltException(page.id(), "element " + i + " has flags 0x" + Integer.toHexString(flags));
            }
            if (flags == PageFormat.BUCKET_ELEMENT) {
                visitor.bucket(place.depth + 1, key);
                elements(bucket(page, i), Place.root(place.depth + 1, place.level + 1));
            } else if (place.depth < 0) {
                throw new BoltException(page.id(), "element " + i + " is a row outside of any bucket");
            } else {
                visitor.row(place.depth, key, page.value(i));
            }
        }

        /** The root of a bucket: a page of its own, or stored within the value of its element. */
        private Page bucket(Page page, int i) throws IOException {
            ByteBuffer value = page.valueBytes(i);
            if (value.remaining() < PageFormat.BUCKET_BYTES) {
                throw new BoltException(page.id(), "the bucket in element " + i + " has " + value.remaining() + " bytes");
            }
            long root = value.getLong(0);
            if (root != 0) {
                return pages.tree(root);
            }
            return BoltBucket.inline(page.id(), value);
        }
    }

    /**
     * Reads pages of a file and remembers them, to detect a page with two places. Reads only as much as the elements need, so a damaged length costs no more
     * memory than the size of the file.
     */
    static final class PageChecker {
        /** A page with larger elements is refused; far above every limit of requests. */
        private static final long MOST_BYTES_OF_A_PAGE = 1L << 30;

        private final BoltBytes file;
        private final Meta meta;
        private final BitSet reached;

        /** @throws BoltException if the file is too short */
        PageChecker(BoltBytes file, Meta meta) throws IOException {
            this.file = file;
            this.meta = meta;
            meta.requireWithin(file);
            reached = new BitSet((int) meta.highWater());
        }

        /** Reads a branch or leaf that was not read before. */
        Page tree(long id) throws IOException {
            return elements(id, reach(id));
        }

        /** Reads a leaf whether it is in the tree or not. */
        Page leaf(long id) throws IOException {
            PageFormat.Header header = PageFormat.Header.at(bytes(id, PageFormat.HEADER_BYTES), 0);
            if (header.id() != id || header.flags() != PageFormat.LEAF || header.overflow() >= meta.highWater() - id) {
                throw new BoltException(id, "is no leaf");
            }
            return elements(id, header);
        }

        private Page elements(long id, PageFormat.Header header) throws IOException {
            long pageBytes = (header.overflow() + 1) * meta.pageSize();
            long tableBytes = Math.max(Page.tableEnd(header), meta.pageSize());
            if (tableBytes > pageBytes) {
                throw new BoltException(id, "has " + header.count() + " elements, which do not fit");
            }
            ByteBuffer start = bytes(id, (int) tableBytes);
            long used = Page.usedBytes(id, start, pageBytes);
            if (used > MOST_BYTES_OF_A_PAGE) {
                throw new BoltException(id, "has " + used + " bytes of elements");
            }
            return Page.of(id, used <= tableBytes ? start : bytes(id, (int) used));
        }

        /** All pages read so far, with their overflow pages. */
        BitSet reached() {
            return (BitSet) reached.clone();
        }

        /** Checks the list of free pages, if there is one: a page must be either in it or in the tree. */
        void checkFreePages() throws IOException {
            long id = meta.freelist();
            if (id == PageFormat.NO_PAGE) {
                return;
            }
            PageFormat.Header header = reach(id);
            if (header.flags() != PageFormat.FREELIST) {
                throw new BoltException(id, "flags 0x" + Integer.toHexString(header.flags()) + " are not those of the list of free pages");
            }
            boolean counted = header.count() == PageFormat.MOST_ELEMENTS;
            long count = counted ? bytes(id, PageFormat.HEADER_BYTES + Long.BYTES).getLong(PageFormat.HEADER_BYTES) : header.count();
            int at = PageFormat.HEADER_BYTES + (counted ? Long.BYTES : 0);
            long pageBytes = (header.overflow() + 1) * meta.pageSize();
            if (count < 0 || count > meta.highWater() || at + count * Long.BYTES > pageBytes) {
                throw new BoltException(id, "lists " + Long.toUnsignedString(count) + " free pages of " + meta.highWater());
            }
            ByteBuffer list = bytes(id, (int) (at + count * Long.BYTES)).position(at);
            while (list.hasRemaining()) {
                mark(list.getLong(), "is listed as free");
            }
            int lost = reached.nextClearBit((int) PageFormat.FIRST_DATA_PAGE);
            if (lost < meta.highWater()) {
                throw new BoltException(lost, "is neither in the tree nor free");
            }
        }

        private PageFormat.Header reach(long id) throws IOException {
            mark(id, "is reached");
            PageFormat.Header header = PageFormat.Header.at(bytes(id, PageFormat.HEADER_BYTES), 0);
            if (header.id() != id) {
                throw new BoltException(id, "says it is page " + Long.toUnsignedString(header.id()));
            }
            if (header.overflow() >= meta.highWater() - id) {
                throw new BoltException(id, "goes on for " + header.overflow() + " pages, beyond the last one");
            }
            for (long more = 1; more <= header.overflow(); more++) {
                mark(id + more, "is reached");
            }
            return header;
        }

        private void mark(long id, String how) throws BoltException {
            if (id < PageFormat.FIRST_DATA_PAGE || id >= meta.highWater()) {
                throw new BoltException(id, how + ", but pages are 2 to " + (meta.highWater() - 1));
            }
            if (reached.get((int) id)) {
                throw new BoltException(id, how + " a second time");
            }
            reached.set((int) id);
        }

        private ByteBuffer bytes(long id, int sizeBytes) throws IOException {
            ByteBuffer bytes = file.read(id * meta.pageSize(), sizeBytes).order(ByteOrder.LITTLE_ENDIAN);
            if (bytes.remaining() < sizeBytes) {
                throw new BoltException(id, "is cut off");
            }
            return bytes;
        }
    }
}
