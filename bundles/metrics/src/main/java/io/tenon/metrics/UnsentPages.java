package io.tenon.metrics;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/** Limits the pages that clients have not read yet. The oldest ones lose their connections, so such clients cannot prevent a new scrape. Thread-safe. */
final class UnsentPages {
    private final long maxBytes;
    private final SequencedSet<Page> pages = new LinkedHashSet<>();
    private long sizeBytes;

    /** Compared by identity. */
    private static final class Page {
        private final int sizeBytes;
        private final Runnable disconnect;

        Page(int sizeBytes, Runnable disconnect) {
            this.sizeBytes = sizeBytes;
            this.disconnect = disconnect;
        }
    }

    UnsentPages(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Counts a page until the result is run. */
    Runnable add(int pageBytes, Runnable disconnect) {
        Page page = new Page(pageBytes, disconnect);
        List<Page> dropped = new ArrayList<>();
        synchronized (this) {
            while (!pages.isEmpty() && sizeBytes + pageBytes > maxBytes) {
                dropped.add(pages.getFirst());
                remove(pages.getFirst());
            }
            pages.add(page);
            sizeBytes += pageBytes;
        }
        dropped.forEach(oldest -> oldest.disconnect.run());
        return () -> remove(page);
    }

    private synchronized void remove(Page page) {
        sizeBytes -= pages.remove(page) ? page.sizeBytes : 0;
    }
}
