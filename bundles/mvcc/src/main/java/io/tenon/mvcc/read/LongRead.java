package io.tenon.mvcc.read;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.Reply;
import io.tenon.api.StatusCode;
import io.tenon.api.answer.AnswerMemory;
import io.tenon.api.answer.AnswerMemory.Share;
import io.tenon.api.answer.LongAnswer;
import io.tenon.api.answer.LongReply;
import io.tenon.mvcc.read.EncodedResponse.Part;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/**
 * Sends a response of more rows than should be in memory at once: measures them first, and then sends them in one message if they are few, else in
 * pieces. It runs in short turns on the read workers, so that short reads run in between, and stops when the client disconnects.
 *
 * <p>One thread at a time.
 */
public final class LongRead {
    /** A response up to this length is one message. */
    static final int WHOLE_BYTES = 256 << 10;
    /** Bytes that one turn reads. */
    private static final long TURN_BYTES = 2 << 20;
    /** Pieces that one turn reads. A turn for each piece would spend more time in waking threads than in reading. */
    private static final int MAX_PIECES_IN_TURN = 16;
    /** Pieces are read ahead only while less than this part of the memory for answers is taken, so slow clients hold little more than without. */
    private static final int READ_AHEAD_PARTS = 8;
    /** The same limit for a large heap: the collector copies these pieces while all calls pause. */
    private static final long MAX_READ_AHEAD_BYTES = 8 << 20;
    private static final Refusal NO_PIECES = Refusal.of(StatusCode.RESOURCE_EXHAUSTED,
            "etcdserver: the answer is too large for one message, request fewer keys at a time");

    static final Refusal NOT_TAKEN = Refusal.of(StatusCode.RESOURCE_EXHAUSTED,
            "etcdserver: the client did not read the answer in time, and others wait for its memory");

    private final Reads reads;
    private final AnswerMemory memory;
    private final PartialResponse partialResponse;
    private final ViewPin viewPin;
    private final List<RowPieces> listings;
    private final RowCacheBudget cacheBudget;
    private final ListMemory listMemory;
    private int measured;
    /** The rows are not to be held, if the client takes pieces. */
    private boolean prefersPieces;
    /** This is the answer of a write, which is applied whatever happens to it. */
    private boolean isOfWrite;

    /**
     * The parts that every long read uses.
     *
     * @param memory for rows that are held
     */
    public record Tools(Reads reads, AnswerMemory memory) {
    }

    /** Begins, and measures the first rows of the view. Called on a worker. */
    public static LongRead begin(Tools tools, PartialResponse partialResponse, MvccView view) {
        LongRead read = new LongRead(tools, partialResponse, tools.reads.hold(partialResponse.revision(), view));
        try {
            // Holding such rows would save no read, because the summaries give the length. It would fill the heap, and read them before their turn.
            read.prefersPieces = read.listings.stream().anyMatch(rows -> rows.exceeds(view, TURN_BYTES));
            if (partialResponse.memory().usedBytes() <= AnswerMemory.FREE_BYTES && !read.prefersPieces) {
                read.measure(view);
            }
            return read;
        } catch (RuntimeException failure) {
            read.close();
            throw failure;
        }
    }

    /** Begins the answer of a write without reading yet. Few rows are one message, and wait for no share. More are sent in pieces. */
    public static LongRead later(Tools tools, PartialResponse partialResponse, MvccView view) {
        LongRead read = new LongRead(tools, partialResponse, tools.reads.hold(partialResponse.revision(), view));
        read.isOfWrite = true;
        return read;
    }

    private LongRead(Tools tools, PartialResponse partialResponse, ViewPin viewPin) {
        reads = tools.reads;
        memory = tools.memory;
        this.partialResponse = partialResponse;
        this.viewPin = viewPin;
        listings = partialResponse.rows();
        cacheBudget = new RowCacheBudget(memory, listings);
        listMemory = partialResponse.memory();
        listings.stream().filter(RowPieces::isMeasured).forEach(rowPieces -> cacheBudget.hasRoom((int) rowPieces.sizeBytes()));
    }

    /**
     * Gives the answer, now or later, on any thread.
     *
     * @param whole makes it of rows that are all held; empty when they are not any more
     */
    public <T> void answer(Reply<T> reply, Supplier<Optional<T>> whole) {
        if (prefersPieces && reply instanceof LongReply<T>) {
            cacheBudget.stop();
        } else if (isOfWrite && reply instanceof LongReply<T>) {
            // A whole answer would give its shares back before it waits for its event loop.
            cacheBudget.takeNoShares();
        }
        // Measuring waits only for workers, and the client must not lose its answer for that.
        listMemory.onReclaim(listMemory::touch);
        turn(reply, whole);
    }

    private <T> void turn(Reply<T> reply, Supplier<Optional<T>> whole) {
        if (reply instanceof LongReply<T> taker && !taker.isWanted()) {
            end(reply, Refusals.REQUEST_CANCELED);
        } else if (isMeasured()) {
            deliver(reply, whole);
        } else {
            reads.readOn(viewPin, this::measure, reply.<Long>step(_ -> turn(reply, whole), refusal -> end(reply, refusal)));
        }
    }

    private boolean isMeasured() {
        while (measured < listings.size() && listings.get(measured).isMeasured()) {
            measured++;
        }
        return measured == listings.size();
    }

    /** Measures some rows. */
    private long measure(MvccView view) {
        long bytes = 0;
        while (bytes < TURN_BYTES && !isMeasured()) {
            bytes += listings.get(measured).measure(view, cacheBudget);
        }
        return bytes;
    }

    /** The whole response, of rows that are all held. */
    @SuppressWarnings("unchecked") public // The outline is of a response of that type.
    <T extends MessageLite> Optional<T> response() {
        List<ByteString> bytes = new ArrayList<>();
        for (EncodedResponse.Part part : EncodedResponse.of(partialResponse).all()) {
            switch (part) {
                case EncodedResponse.Part.Bytes known -> bytes.add(known.bytes());
                case EncodedResponse.Part.Rows rows -> {
                    for (int piece = 0; piece < rows.rowPieces().pieces(); piece++) {
                        rows.rowPieces().keptPiece(piece).ifPresent(bytes::add);
                    }
                }
            }
        }
        try {
            return cacheBudget.holdsAll() ? Optional.of((T) partialResponse.response().getParserForType().parseFrom(ByteString.copyFrom(bytes)))
                    : Optional.empty();
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException("a response that was put together from stored rows cannot be read", impossible);
        }
    }

    private <T> void deliver(Reply<T> reply, Supplier<Optional<T>> whole) {
        EncodedResponse parts = EncodedResponse.of(partialResponse);
        if (parts.sizeBytes() > Integer.MAX_VALUE) {
            end(reply, Refusal.of(StatusCode.RESOURCE_EXHAUSTED,
                    "grpc: trying to send message larger than max (" + parts.sizeBytes() + " vs. " + Integer.MAX_VALUE + ")"));
            return;
        }
        boolean inPieces = parts.sizeBytes() > WHOLE_BYTES && reply instanceof LongReply<T>;
        Optional<T> answer = cacheBudget.holdsAll() && !inPieces ? whole.get() : Optional.empty();
        if (answer.isPresent()) {
            close();
            reply.accept(answer.get());
        } else if (reply instanceof LongReply<T> taker) {
            taker.acceptLong(new Pieces(parts));
        } else {
            end(reply, NO_PIECES);
        }
    }

    private void end(Reply<?> reply, Refusal refusal) {
        close();
        reply.refuse(forClient(refusal));
    }

    /** The client of a write must not get a refusal after which it repeats the request, such as "too many requests" or "unavailable". */
    private Refusal forClient(Refusal cause) {
        return !isOfWrite || cause.equals(Refusals.REQUEST_CANCELED) ? cause
                : Refusal.of(StatusCode.RESOURCE_EXHAUSTED, "etcdserver: the request was applied, but its answer cannot be sent (" + cause.text() + ")");
    }

    /** Releases rows and memory. Thread-safe. Idempotent. */
    void close() {
        releaseRows();
        listMemory.release();
    }

    private void releaseRows() {
        reads.release(viewPin);
        cacheBudget.stop();
    }

    /** An encoded piece, and the memory that it takes. */
    private record ReadPiece(ByteString bytes, Share share) {
    }

    /** Sends a measured answer in pieces. Rows that are not held are read again, into memory that is reserved until the client has taken the piece. */
    private final class Pieces implements LongAnswer {
        private final List<Part> parts;
        private final long sizeBytes;
        /** The next part, and in a listing the next piece. */
        private int part;
        private int piece;
        /** One for each piece that the client has not taken yet. */
        private final Queue<Optional<Share>> untaken = new ConcurrentLinkedQueue<>();
        /** The next pieces of the current listing, if they are read already. */
        private final Queue<ReadPiece> readAhead = new ConcurrentLinkedQueue<>();
        private volatile Optional<Taker> last = Optional.empty();
        private volatile boolean closed;
        /** A piece waits for memory or a worker. That queue refers to the lists, so their memory stays reserved even if the answer is closed. */
        private volatile boolean reading;

        Pieces(EncodedResponse response) {
            parts = response.all();
            sizeBytes = response.sizeBytes();
            listMemory.touch();
            listMemory.onReclaim(() -> {
                if (reading) {
                    listMemory.touch();
                } else {
                    onIdle();
                }
            });
        }

        /** Others wait for the memory. The answer ends only if its client has a piece to read: otherwise it waits for its turn in a queue of this member. */
        private void onIdle() {
            if (untaken.isEmpty()) {
                touch();
            } else {
                close();
                last.ifPresent(taker -> taker.failed(NOT_TAKEN));
            }
        }

        @Override
        public long sizeBytes() {
            return sizeBytes;
        }

        @Override
        public Optional<MessageLite> outline() {
            return Optional.of(partialResponse.response());
        }

        @Override
        public void next(Taker taker) {
            last = Optional.of(taker);
            List<ByteString> bytes = new ArrayList<>();
            takeBytes(bytes);
            if (part == parts.size()) {
                give(bytes, Optional.empty(), taker);
                return;
            }
            RowPieces rows = ((Part.Rows) parts.get(part)).rowPieces();
            int wanted = piece++;
            if (piece == rows.pieces()) {
                piece = 0;
                part++;
            }
            Optional<ReadPiece> read = Optional.ofNullable(readAhead.poll());
            Optional<ByteString> ready = read.map(ReadPiece::bytes).or(() -> rows.keptPiece(wanted));
            if (ready.isPresent()) {
                bytes.add(ready.get());
                takeBytes(bytes);
                give(bytes, read.map(ReadPiece::share), taker);
            } else {
                readAgain(rows, wanted, bytes, taker);
            }
        }

        /** Takes the next encoded parts, and skips listings without rows. */
        private void takeBytes(List<ByteString> into) {
            while (piece == 0 && part < parts.size()) {
                switch (parts.get(part)) {
                    case Part.Bytes known -> into.add(known.bytes());
                    case Part.Rows rows -> {
                        if (rows.rowPieces().pieces() > 0) {
                            return;
                        }
                    }
                }
                part++;
            }
        }

        private void readAgain(RowPieces rows, int wanted, List<ByteString> bytes, Taker taker) {
            reading = true;
            Reply<Share> onShare = Reply.of(share -> {
                List<Share> shares = withSharesAhead(share, rows, wanted);
                reads.readOn(viewPin, view -> rows.readPieces(wanted, shares.size(), view), Reply.<List<ByteString>>of(encoded -> {
                    for (int ahead = 1; ahead < encoded.size(); ahead++) {
                        readAhead.add(new ReadPiece(encoded.get(ahead), shares.get(ahead)));
                    }
                    bytes.add(encoded.getFirst());
                    takeBytes(bytes);
                    endReading();
                    give(bytes, Optional.of(share), taker);
                }, refusal -> {
                    shares.forEach(Share::release);
                    endReading();
                    taker.failed(forClient(refusal));
                }));
            }, refusal -> {
                endReading();
                taker.failed(forClient(refusal));
            });
            if (isOfWrite) {
                memory.takeFirst(rows.pieceBytes(wanted), this::onIdle, onShare);
            } else {
                memory.take(rows.pieceBytes(wanted), this::onIdle, onShare);
            }
        }

        private void endReading() {
            listMemory.touch();
            reading = false;
            if (closed) {
                listMemory.release();
            }
        }

        /** The share of a piece, and those of the following pieces for which memory is free. */
        private List<Share> withSharesAhead(Share share, RowPieces rows, int wanted) {
            List<Share> shares = new ArrayList<>(List.of(share));
            long bytes = rows.pieceBytes(wanted);
            long maxTakenBytes = Math.min(MAX_READ_AHEAD_BYTES, memory.limitBytes() / READ_AHEAD_PARTS);
            for (int next = wanted + 1; next < rows.pieces() && shares.size() < MAX_PIECES_IN_TURN; next++) {
                bytes += rows.pieceBytes(next);
                boolean isFree = bytes <= TURN_BYTES && memory.takenBytes() + rows.pieceBytes(next) <= maxTakenBytes;
                Optional<Share> more = isFree ? memory.tryTake(rows.pieceBytes(next), this::onIdle) : Optional.empty();
                if (more.isEmpty()) {
                    break;
                }
                shares.add(more.get());
            }
            return shares;
        }

        private void give(List<ByteString> bytes, Optional<Share> share, Taker taker) {
            untaken.add(share);
            if (closed) {
                freeUntaken();
                taker.failed(Refusals.REQUEST_CANCELED);
            } else {
                taker.piece(ByteString.copyFrom(bytes));
            }
        }

        @Override
        public void taken() {
            Optional<Share> oldest = untaken.poll();
            if (oldest != null) {
                oldest.ifPresent(Share::release);
            }
            touch();
        }

        /** A piece that was read ahead has waited before it was sent, which is not the client's fault. */
        private void touch() {
            untaken.forEach(share -> share.ifPresent(Share::touch));
            readAhead.forEach(read -> read.share.touch());
            cacheBudget.touch();
            listMemory.touch();
        }

        private void freeUntaken() {
            for (Optional<Share> share = untaken.poll(); share != null; share = untaken.poll()) {
                share.ifPresent(Share::release);
            }
            for (ReadPiece read = readAhead.poll(); read != null; read = readAhead.poll()) {
                read.share.release();
            }
        }

        @Override
        public void close() {
            closed = true;
            freeUntaken();
            releaseRows();
            if (!reading) {
                listMemory.release();
            }
        }
    }
}
