package io.tenon.mvcc.read;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenon.api.CallContext;
import io.tenon.api.Reply;
import io.tenon.api.answer.AnswerMemory.Share;
import io.tenon.api.auth.NodeOwner;
import io.tenon.api.kv.RangePages;
import io.tenon.wire.etcdserverpb.RangeRequest;
import io.tenon.wire.etcdserverpb.ResponseHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Pages of rows, each read on request. A page ends when it is long enough; how many rows that takes is not known in advance, so the next one begins with
 * as many as the last one needed.
 */
public final class RangePageReader implements RangePages {
    private static final int PAGE_BYTES = 128 << 10;
    private static final int FIRST_ROWS = 10;
    private static final int MOST_ROWS = 4096;

    private final LongRead.Tools tools;
    private final ListMemory listMemory;
    /** Empty once its memory is released. */
    private volatile Optional<RangeSelection> selection;
    private final Projection projection;
    private final ResponseHeader header;
    private final ViewPin viewPin;
    /** A page waits for memory or a worker, which is not the caller's fault. */
    private volatile boolean reading;
    private int given;
    private int rows = FIRST_ROWS;
    /** For the page that was given last. */
    private Optional<Share> share = Optional.empty();

    /** Collects the list of rows. The memory for it stays reserved until the reader is closed, or its client is idle while others wait. */
    public RangePageReader(LongRead.Tools tools, Start start, ListMemory listMemory) {
        long at = start.view.readRevision(start.request.getRevision());
        RangeSelection found = Ranges.select(start.request, start.view, at, listMemory);
        listMemory.reserve(found.rows().heapBytes());
        listMemory.trim();
        this.tools = tools;
        this.listMemory = listMemory;
        selection = Optional.of(found);
        projection = Ranges.shape(start.request);
        header = start.header;
        viewPin = tools.reads().hold(at, start.view);
        listMemory.onReclaim(start.caller.equals(NodeOwner.READER) ? listMemory::touch : this::closeIfIdle);
    }

    /**
     * @param header of the last page
     * @param caller a task of the node itself keeps its list, however long it works between two pages
     */
    public record Start(RangeRequest request, MvccView view, ResponseHeader header, CallContext caller) {
    }

    private void closeIfIdle() {
        if (reading) {
            listMemory.touch();
        } else {
            close();
        }
    }

    @Override
    public void next(Reply<Page> reply) {
        free();
        Optional<RangeSelection> held = selection;
        if (held.isEmpty()) {
            reply.refuse(LongRead.NOT_TAKEN);
            return;
        }
        if (held.get().rows().size() == 0) {
            reply.accept(page(held.get(), List.of()));
            return;
        }
        reading = true;
        Reply<Page> pending = reply.step(page -> {
            endReading();
            reply.accept(page);
        }, refusal -> {
            endReading();
            reply.refuse(selection.isEmpty() ? LongRead.NOT_TAKEN : refusal);
        });
        tools.memory().take(2 * PAGE_BYTES, this::free, pending.<Share>step(granted -> {
            hold(granted);
            tools.reads().readOn(viewPin, this::read, pending);
        }));
    }

    private void endReading() {
        listMemory.touch();
        reading = false;
    }

    private synchronized void hold(Share granted) {
        share = Optional.of(granted);
    }

    private void free() {
        Optional<Share> free;
        synchronized (this) {
            free = share;
            share = Optional.empty();
        }
        free.ifPresent(Share::release);
    }

    private Page read(MvccView view) {
        RangeSelection held = selection.orElseThrow(LongRead.NOT_TAKEN::asException);
        RevisionList all = held.rows();
        int to = Math.min(all.size(), given + rows);
        byte[][] found = new byte[to - given][];
        long[] bytes = {0};
        RowFetch.fetch(view, all, given, to, (position, row) -> {
            found[position - given] = projection.of(row);
            bytes[0] += found[position - given].length;
            return bytes[0] < 2 * PAGE_BYTES;
        });
        if (found[0] == null) { // the others came first, and filled the page
            found[0] = projection.of(view.row(all.main(given), all.sub(given)));
        }
        List<ByteString> kvs = new ArrayList<>(found.length);
        long pageBytes = 0;
        while (kvs.size() < found.length && found[kvs.size()] != null && (kvs.isEmpty() || pageBytes < PAGE_BYTES)) {
            pageBytes += found[kvs.size()].length;
            kvs.add(UnsafeByteOperations.unsafeWrap(found[kvs.size()]));
        }
        given += kvs.size();
        rows = Math.clamp((long) PAGE_BYTES * kvs.size() / Math.max(1, pageBytes), 1, MOST_ROWS);
        return page(held, kvs);
    }

    private Page page(RangeSelection held, List<ByteString> kvs) {
        return given < held.rows().size() ? new Page.Part(kvs) : new Page.End(kvs, header, held.more(), held.count());
    }

    @Override
    public void close() {
        selection = Optional.empty();
        free();
        tools.reads().release(viewPin);
        listMemory.release();
    }

    /**
     * The answer to a request for the number of keys alone.
     *
     * @param end the only page
     */
    public record Count(Page.End end) implements RangePages {

        @Override
        public void next(Reply<Page> reply) {
            reply.accept(end);
        }

        @Override
        public void close() {
        }
    }
}
