package io.tenon.bolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A meta page: the root of a file's tree. There are two, written in turn, so that one stays valid if a crash interrupts a write; the one with the higher
 * transaction counts.
 *
 * @param root      page of the tree of buckets
 * @param sequence  bolt's counter of the tree of buckets. bolt does not use it there, and keeps any value in its transactions
 * @param freelist  page of the list of free pages, or {@link PageFormat#NO_PAGE} if there is none
 * @param highWater the first page that was never used
 */
public record Meta(int pageSize, long root, long sequence, long freelist, long highWater, long transaction) {
    /** Means that there is no list of free pages. */
    public static final long NO_PAGE = PageFormat.NO_PAGE;
    private static final int MAGIC = 0xED0CDAED;
    private static final int VERSION = 2;
    private static final int SUMMED_BYTES = 56;
    private static final int SMALLEST_PAGE = 512;
    private static final int LARGEST_PAGE = 16 << 20;
    private static final long FNV_OFFSET = 0xCBF29CE484222325L;
    private static final long FNV_PRIME = 0x100000001B3L;

    /** Without a sequence. */
    Meta(int pageSize, long root, long freelist, long highWater, long transaction) {
        this(pageSize, root, 0, freelist, highWater, transaction);
    }

    /** @throws BoltException if neither meta page is valid */
    public static Meta newest(BoltBytes file) throws IOException {
        return valid(file).findFirst()
                .orElseThrow(() -> new BoltException("pages 0 and 1: neither is a whole meta page, so this is no bolt file or a damaged one"));
    }

    /** The valid meta pages, the newer one first. */
    static Stream<Meta> valid(BoltBytes file) throws IOException {
        Optional<Meta> first = at(file, 0);
        Optional<Meta> second = Optional.empty();
        if (first.isPresent()) {
            second = at(file, first.get().pageSize);
        }
        // Only the metas contain the page size. If the first one is damaged, try all possible positions of the second.
        for (int size = SMALLEST_PAGE; first.isEmpty() && second.isEmpty() && size <= LARGEST_PAGE; size *= 2) {
            int guess = size;
            second = at(file, size).filter(meta -> meta.pageSize == guess);
        }
        return Stream.concat(first.stream(), second.stream()).sorted((a, b) -> Long.compareUnsigned(b.transaction, a.transaction));
    }

    private static Optional<Meta> at(BoltBytes file, long offset) throws IOException {
        int sizeBytes = PageFormat.HEADER_BYTES + PageFormat.META_BYTES;
        ByteBuffer page = file.read(offset, sizeBytes).order(ByteOrder.LITTLE_ENDIAN);
        return page.remaining() < sizeBytes ? Optional.empty() : of(page);
    }

    private static Optional<Meta> of(ByteBuffer page) {
        int at = PageFormat.HEADER_BYTES;
        int pageSize = page.getInt(at + 8);
        boolean whole = PageFormat.Header.at(page, 0).flags() == PageFormat.META && page.getInt(at) == MAGIC && page.getInt(at + 4) == VERSION
                && page.getLong(at + SUMMED_BYTES) == sum(page, at)
                && Integer.bitCount(pageSize) == 1 && pageSize >= SMALLEST_PAGE && pageSize <= LARGEST_PAGE;
        return whole ? Optional.of(new Meta(pageSize, page.getLong(at + 16), page.getLong(at + 24), page.getLong(at + 32), page.getLong(at + 40),
                page.getLong(at + 48)))
                : Optional.empty();
    }

    /** @throws BoltException if the file does not have all pages that are in use */
    public void requireWithin(BoltBytes file) throws IOException {
        long pages = file.sizeBytes() / pageSize;
        if (highWater < PageFormat.FIRST_DATA_PAGE || highWater > Math.min(pages, Integer.MAX_VALUE - 1)) {
            throw new BoltException("meta page: " + Long.toUnsignedString(highWater) + " pages are in use, the file has " + pages);
        }
    }

    /** FNV-1a over the fields before the checksum. */
    private static long sum(ByteBuffer page, int at) {
        long hash = FNV_OFFSET;
        for (int i = 0; i < SUMMED_BYTES; i++) {
            hash = (hash ^ Byte.toUnsignedLong(page.get(at + i))) * FNV_PRIME;
        }
        return hash;
    }

    /** The page to which this meta is written. */
    public long pageId() {
        return transaction & 1;
    }

    /** Identifies this meta. */
    public long checksum() {
        return PageFormat.wrap(page(pageId())).getLong(PageFormat.HEADER_BYTES + SUMMED_BYTES);
    }

    /** The whole page. */
    public byte[] page(long id) {
        ByteBuffer page = PageFormat.allocate(pageSize);
        PageFormat.putHeader(page, new PageFormat.Header(id, PageFormat.META, 0, 0));
        page.putInt(MAGIC).putInt(VERSION).putInt(pageSize).putInt(0).putLong(root).putLong(sequence).putLong(freelist).putLong(highWater)
                .putLong(transaction);
        page.putLong(sum(page, PageFormat.HEADER_BYTES));
        return page.array();
    }
}
