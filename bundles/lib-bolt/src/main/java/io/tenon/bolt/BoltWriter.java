package io.tenon.bolt;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Writes a file from front to back. The metas are at the front and contain the position of the root, which is written last. So the source is read once to
 * compute the position of every page, and once to write. Needs memory for two pages per level of a tree.
 *
 * <p>Like bolt, it stores small buckets within the root's elements; like etcd, it does not list free pages; both metas refer to the same tree.
 */
public final class BoltWriter {
    static final int PAGE_BYTES = 4096;
    /** A bucket with a single leaf up to this size is stored within its element. */
    private static final int MOST_INLINE_BYTES = PAGE_BYTES / 4;
    private static final int FEWEST_PAGES = 4;
    private static final int BUFFER_BYTES = 256 << 10;
    private static final byte[] EMPTY_PAGE = new byte[PAGE_BYTES];

    private final BoltSource source;
    private final Meta meta;

    private BoltWriter(BoltSource source, Meta meta) {
        this.source = source;
        this.meta = meta;
    }

    /** Reads the source once. */
    public static BoltWriter of(BoltSource source) throws IOException {
        Pages pages = new Pages(Optional.empty(), Long.MAX_VALUE);
        long root = write(source, pages);
        // The parity of the transaction number selects the meta page that the next transaction writes: even ones go to page 0.
        return new BoltWriter(source, new Meta(PAGE_BYTES, root, PageFormat.NO_PAGE, Math.max(pages.next, FEWEST_PAGES), 2));
    }

    /** The size of the file that {@link #writeTo} writes. */
    public long sizeBytes() {
        return meta.highWater() * PAGE_BYTES;
    }

    /**
     * Reads the source again and writes the whole file.
     *
     * @param target flushed and left open
     * @throws IOException if the target failed, or the source returned other rows than before; the output is then incomplete
     */
    public void writeTo(OutputStream target) throws IOException {
        OutputStream stream = new BufferedOutputStream(target, BUFFER_BYTES);
        stream.write(meta.page(0));
        stream.write(new Meta(PAGE_BYTES, meta.root(), meta.freelist(), meta.highWater(), meta.transaction() - 1).page(1));
        Pages pages = new Pages(Optional.of(stream), meta.highWater());
        long root = write(source, pages);
        for (long page = pages.next; page < FEWEST_PAGES; page++) {
            stream.write(EMPTY_PAGE);
        }
        if (root != meta.root() || Math.max(pages.next, FEWEST_PAGES) != meta.highWater()) {
            throw new IOException("the rows are not those that were counted: the root is page " + root + " instead of " + meta.root());
        }
        stream.flush();
    }

    /** @return the root's page */
    private static long write(BoltSource source, Pages pages) throws IOException {
        TreeBuilder root = new TreeBuilder(pages);
        for (byte[] name : source.buckets()) {
            TreeBuilder bucket = new TreeBuilder(pages);
            if (pages.stream.isPresent()) {
                source.rows(name, bucket::row);
            } else {
                source.rowsForLayout(name, bucket::row);
            }
            root.bucket(name, bucketValue(bucket.finish(), pages));
        }
        return pages.add(root.finish());
    }

    /** The value of a bucket's element: the page of its root, or that page itself. */
    private static byte[] bucketValue(Draft root, Pages pages) throws IOException {
        ByteBuffer head = PageFormat.allocate(PageFormat.BUCKET_BYTES);
        if (!root.isLeaf() || root.sizeBytes() > MOST_INLINE_BYTES) {
            return head.putLong(pages.add(root)).array();
        }
        ByteArrayOutputStream value = new ByteArrayOutputStream();
        value.write(head.array());
        root.writeTo(value, 0, 0);
        return value.toByteArray();
    }

    /** Assigns contiguous positions to pages. Writes them, or only counts to compute the layout. */
    private static final class Pages {
        private final Optional<OutputStream> stream;
        private final long end;
        private long next = PageFormat.FIRST_DATA_PAGE;

        /** @param end the first page that must not be written: there are no more than were counted */
        Pages(Optional<OutputStream> stream, long end) {
            this.stream = stream;
            this.end = end;
        }

        /** @return the page's id */
        private long add(Draft draft) throws IOException {
            long id = next;
            int pages = draft.pages(PAGE_BYTES);
            next += pages;
            if (next > end) {
                throw new IOException("the rows are more than when they were counted: page " + next + " of " + end);
            }
            if (stream.isPresent()) {
                draft.writeTo(stream.get(), id, pages - 1);
                stream.get().write(EMPTY_PAGE, 0, (int) (pages * (long) PAGE_BYTES - draft.sizeBytes()));
            }
            return id;
        }
    }

    /**
     * Builds a tree from its rows in order. A full page is added to the file at once, and its first key to the level above, so that memory holds two pages per
     * level. Pages have at least two elements, unless the whole tree has only one.
     */
    private static final class TreeBuilder {
        /** etcd fills pages to this degree if keys only ever grow. */
        private static final int FULL_BYTES = PAGE_BYTES * 9 / 10;
        private static final int FEWEST_ELEMENTS = 2;

        private final Pages pages;
        private final List<Level> levels = new ArrayList<>();
        private byte[] lastKey = {};

        /** A page that is being filled, and the element after it, which joins the page if no other follows. */
        private static final class Level {
            private Draft open;
            private Optional<Draft> behind = Optional.empty();

            Level(Draft open) {
                this.open = open;
            }
        }

        TreeBuilder(Pages pages) {
            this.pages = pages;
            levels.add(new Level(Draft.leaf()));
        }

        void row(byte[] key, byte[] value) throws IOException {
            checkKey(key);
            add(0, Draft.leaf().row(key, value));
        }

        void bucket(byte[] name, byte[] value) throws IOException {
            checkKey(name);
            add(0, Draft.leaf().bucket(name, value));
        }

        private void checkKey(byte[] key) throws IOException {
            if (key.length == 0 || key.length > PageFormat.MOST_KEY_BYTES) {
                throw new IOException("a key of " + key.length + " bytes cannot be in a bolt file");
            }
            if (lastKey.length > 0 && Arrays.compareUnsigned(lastKey, key) >= 0) {
                throw new IOException("rows are not in the order of their keys");
            }
            lastKey = key;
        }

        /** @param one a draft with one element */
        private void add(int number, Draft one) throws IOException {
            Level level = levels.get(number);
            if (level.behind.isPresent()) {
                Draft following = level.behind.get();
                following.addAll(one);
                close(number, level.open);
                level.open = following;
                level.behind = Optional.empty();
            } else if (level.open.count() >= FEWEST_ELEMENTS && level.open.sizeBytes() + one.sizeBytes() - PageFormat.HEADER_BYTES > FULL_BYTES) {
                level.behind = Optional.of(one);
            } else {
                level.open.addAll(one);
            }
        }

        private void close(int number, Draft page) throws IOException {
            long id = pages.add(page);
            if (number + 1 == levels.size()) {
                levels.add(new Level(Draft.branch()));
            }
            add(number + 1, Draft.branch().child(page.firstKey(), id));
        }

        /** Called after the last row: adds all pages except the root, and returns the root. */
        Draft finish() throws IOException {
            for (int number = 0; ; number++) {
                Level level = levels.get(number);
                level.behind.ifPresent(level.open::addAll);
                if (number + 1 == levels.size()) {
                    return level.open;
                }
                close(number, level.open);
            }
        }
    }
}
