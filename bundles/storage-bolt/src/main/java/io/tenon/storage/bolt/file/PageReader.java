package io.tenon.storage.bolt.file;

import io.tenon.bolt.BoltException;
import io.tenon.bolt.Page;
import io.tenon.bolt.PageSource;
import io.tenon.spi.storage.session.StoreDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/** Reads pages of one state and verifies their checksums. Thread-safe. */
public final class PageReader implements PageSource {
    private final StoreDisk disk;
    private final int pageBytes;
    private final PageCache cache;
    private final PageChecksums sums;
    private final Caching caching;

    /** Which pages enter the cache. With {@code NONE} the cache is not read either. */
    private enum Caching { ALL, BRANCHES, NONE }

    public PageReader(StoreDisk disk, int pageBytes, PageCache cache, PageChecksums sums) {
        this(disk, pageBytes, cache, sums, Caching.ALL);
    }

    private PageReader(StoreDisk disk, int pageBytes, PageCache cache, PageChecksums sums, Caching caching) {
        this.disk = disk;
        this.pageBytes = pageBytes;
        this.cache = cache;
        this.sums = sums;
        this.caching = caching;
    }

    /** For a reader that reads everything once: leaves that were not cached stay out of the cache. */
    public PageReader forOnePass() {
        return new PageReader(disk, pageBytes, cache, sums, Caching.BRANCHES);
    }

    /** For a check of the disk: every page is read from the file. */
    public PageReader withoutCache() {
        return new PageReader(disk, pageBytes, cache, sums, Caching.NONE);
    }

    @Override
    public Page page(long id) throws IOException {
        int sum = sums.at(id);
        if (sum == 0) {
            throw new BoltException(id, "is not a page of the tree");
        }
        Optional<Page> cached = caching == Caching.NONE ? Optional.empty() : cache.get(id, sum);
        if (cached.isPresent()) {
            return cached.get();
        }
        byte[] bytes = read(id, new byte[pageBytes], 0);
        long overflow = Page.overflow(bytes);
        if (overflow > 0) {
            return Page.of(id, whole(id, bytes, overflow));
        }
        Page page = Page.of(id, bytes);
        if (caching == Caching.ALL || caching == Caching.BRANCHES && !page.isLeaf()) {
            cache.put(id, sum, page);
        }
        return page;
    }

    private byte[] whole(long id, byte[] start, long overflow) throws IOException {
        // The page's checksum is right, but its length decides on memory, so check it anyway.
        if (overflow >= sums.pages() - id || (overflow + 1) * pageBytes > Integer.MAX_VALUE - 8) {
            throw new BoltException(id, "goes on for " + overflow + " pages, beyond the last one");
        }
        return read(id + 1, Arrays.copyOf(start, (int) (overflow + 1) * pageBytes), pageBytes);
    }

    /** Fills the array from this position on. */
    private byte[] read(long first, byte[] into, int from) throws IOException {
        ByteBuffer target = ByteBuffer.wrap(into, from, into.length - from);
        disk.read(target, first * pageBytes);
        if (target.hasRemaining()) {
            throw new BoltException(first, "is cut off");
        }
        for (int at = from; at < into.length; at += pageBytes) {
            long page = first + (at - from) / pageBytes;
            if (PageChecksums.of(into, at, pageBytes) != sums.at(page)) {
                throw new BoltException(page, "has a wrong checksum");
            }
        }
        return into;
    }
}
