package io.tenon.mvcc.read;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.tenon.api.Refusal;
import io.tenon.api.RefusedException;
import io.tenon.api.StatusCode;
import io.tenon.api.answer.AnswerMemory;
import io.tenon.wire.etcdserverpb.RangeRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Collects the rows of a transaction, a put or a deletion while its response is built. The operations share one reservation of memory, and one limit for the
 * rows that are read at once. Each range, put and deletion calls this class once, in the order of the response. Used once, by one thread.
 */
public final class ResponseLists {
    /** A write is applied whatever happens to its answer, so its client must not get "too many requests" and repeat it. */
    static final Refusal APPLIED_WITHOUT_ANSWER = Refusal.of(StatusCode.RESOURCE_EXHAUSTED,
            "etcdserver: the request was applied, but there is no memory for the keys of its answer");
    /** The objects of one operation's response. */
    private static final int OPERATION_BYTES = 192;
    /** A response may always have this many bytes of rows: a listing would be no smaller. */
    private static final int MIN_INLINE_BYTES = 1 << 10;
    /** A range reads rows to learn that they are too long for the response. After this many listings, all further rows become listings without being read. */
    private static final int MAX_TRIED_LISTINGS = 16;
    private final ListMemory memory;
    private final InlineRows shared;
    private final List<Optional<RowPieces>> listings = new ArrayList<>();
    private long revision = Long.MAX_VALUE;
    /** The size of the rows that are part of the response already. */
    private int inlineBytes;
    private int listingCount;
    /** For the {@link ScanLimit} of a write. */
    private long visits;
    /** The client gets this in the place of the response, so later rows are not collected. */
    private Optional<Refusal> refusal = Optional.empty();

    /** Counts the rows that are read at once, for one response or for several. */
    static final class InlineRows {
        private long leftBytes;

        InlineRows(long maxBytes) {
            leftBytes = maxBytes;
        }
    }

    /** For a read. */
    public ResponseLists(ListMemory memory) {
        this(memory, new InlineRows(LongRead.WHOLE_BYTES));
    }

    ResponseLists(ListMemory memory, InlineRows shared) {
        this.memory = memory;
        this.shared = shared;
    }

    /** A range of a transaction that only reads. */
    public Ranges.Found range(RangeRequest request, MvccView view) {
        Ranges.Found found = Ranges.read(request, view, memory, maxInlineBytes());
        add(found.rows(), found.atRevision());
        return found;
    }

    /**
     * A range of a transaction that writes. Never throws a refusal: the other members do not read the range and make all changes, so this one has to as well.
     *
     * @param lastRevision the revision before the entry
     */
    public Ranges.Found rangeOfWrite(RangeRequest request, MvccView view, long lastRevision) {
        visits += ScanLimit.visits(request, view.index());
        if (refusal.isEmpty() && !ScanLimit.admitsApplied(visits, memory.sortedBytes(), view.index())) {
            refuse(ScanLimit.APPLIED_WITH_TOO_MANY_SCANS);
        }
        if (refusal.isEmpty()) {
            try {
                Ranges.Found found = Ranges.read(request, view, memory, maxInlineBytes());
                add(found.rows(), Math.min(found.atRevision(), lastRevision));
                return found;
            } catch (ListMemory.ShortageException _) {
                refuse(APPLIED_WITHOUT_ANSWER);
            } catch (RefusedException unreadable) {
                refuse(unreadable.refusal());
            }
        }
        return new Ranges.Found(ResponseRows.NOTHING, false, 0, lastRevision);
    }

    /**
     * The previous values of a put or a deletion, before it changes the keys. Never throws a refusal.
     *
     * @param field        of the response that shows them
     * @param lastRevision the revision before the entry
     */
    public ResponseRows previous(Span span, int field, MvccView view, long lastRevision) {
        if (refusal.isEmpty()) {
            try {
                long usedBytes = memory.usedBytes();
                RevisionList found = RangeSelection.inOrder(new RangeSelection.Source(view, span, Long.MAX_VALUE), 0, memory).rows();
                memory.rewindTo(usedBytes);
                ResponseRows rows = ResponseRows.of(new RowPieces(found, field, Projection.WHOLE), view, memory, maxInlineBytes());
                add(rows, lastRevision);
                return rows;
            } catch (ListMemory.ShortageException _) {
                refuse(APPLIED_WITHOUT_ANSWER);
            }
        }
        return ResponseRows.NOTHING;
    }

    /** A put or a deletion that returns no previous values. */
    public ResponseRows none() {
        listings.add(Optional.empty());
        return ResponseRows.NOTHING;
    }

    /** The rows of a transaction are read at once up to the length of one message, however many operations it has. */
    private int maxInlineBytes() {
        if (listingCount >= MAX_TRIED_LISTINGS) {
            return 0;
        }
        long leftBytes = Math.min(shared.leftBytes, LongRead.WHOLE_BYTES - inlineBytes);
        return Math.clamp(Math.max(leftBytes, MIN_INLINE_BYTES - inlineBytes), 0, AnswerMemory.FREE_BYTES);
    }

    private void add(ResponseRows rows, long atRevision) {
        listings.add(rows.listing());
        listingCount += rows.listing().isPresent() ? 1 : 0;
        revision = Math.min(revision, atRevision);
        for (ByteString row : rows.kvs()) {
            inlineBytes += row.size();
            shared.leftBytes -= row.size();
        }
    }

    private void refuse(Refusal cause) {
        refusal = Optional.of(cause);
        listings.clear();
        memory.release();
    }

    /** The response of a read if no rows are missing, else a {@link PartialResponse}, which owns the memory. */
    public Object of(MessageLite response) {
        if (listings.stream().allMatch(Optional::isEmpty)) {
            memory.release();
            return response;
        }
        memory.reserve(inlineBytes + (long) OPERATION_BYTES * listings.size());
        memory.trim();
        return new PartialResponse(response, listings, revision, memory);
    }

    /** As {@link #of} for a write, or a {@link Refusal} if its rows could not be collected. */
    public Object ofWrite(MessageLite response) {
        if (refusal.isEmpty()) {
            try {
                return of(response);
            } catch (ListMemory.ShortageException _) {
                refuse(APPLIED_WITHOUT_ANSWER);
            }
        }
        return refusal.orElseThrow();
    }

    /** Ends a write whose client gets no response. */
    public void abandon() {
        memory.release();
    }
}
