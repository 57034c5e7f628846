package io.tenon.history;

import com.google.protobuf.ByteString;
import io.tenon.api.ReplyFuture;
import io.tenon.api.kv.RangePages;
import io.tenon.wire.mvccpb.KeyValue;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** The keys of a range in pages. Used by one thread, which may block. */
final class PastKeys implements AutoCloseable {
    private final RangePages pages;
    private Iterator<ByteString> page = List.<ByteString>of().iterator();
    private boolean ended;

    /** @param pages are closed with this */
    PastKeys(RangePages pages) {
        this.pages = pages;
    }

    /** Empty at the end. */
    Optional<KeyValue> next() throws InterruptedException {
        while (!page.hasNext() && !ended) {
            RangePages.Page next = ReplyFuture.of(pages::next);
            page = next.kvs().iterator();
            ended = next instanceof RangePages.Page.End;
        }
        return page.hasNext() ? Optional.of(NodeRequests.parse(page.next())) : Optional.empty();
    }

    @Override
    public void close() {
        pages.close();
    }
}
