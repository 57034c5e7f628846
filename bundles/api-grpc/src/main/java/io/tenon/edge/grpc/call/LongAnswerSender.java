package io.tenon.edge.grpc.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.tenon.api.Refusal;
import io.tenon.api.StatusCode;
import io.tenon.api.answer.LongAnswer;
import io.tenon.grpc.call.MessagePieces;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Sends a long answer in pieces. The next piece is read while one is being sent. Pieces that are in memory already are written in one burst, as far as the
 * round of the event loop allows: a busy loop has long rounds, and would advance the answer by only one piece in each. Runs on the event loop, except the
 * methods that the reader calls.
 */
final class LongAnswerSender implements UnaryCall.AnswerSender, LongAnswer.Taker {
    /** A read or a burst begins only while fewer pieces are being sent, so a client that does not read gets one burst at most. */
    private static final int MOST_UNTAKEN = 2;
    /** A burst ends with so many untaken pieces, also if a filter has spread it over several rounds. */
    static final int MAX_BURST_PIECES = 16;
    private static final Refusal NO_PIECES = Refusal.of(StatusCode.UNAVAILABLE, "etcdserver: the client port takes no answer of this length");

    private final LongAnswer answer;
    private final ServerCall<?, ?> call;
    private final EventLoopQueue loopQueue;
    private final ObservedRequest observed;
    private final Consumer<Optional<Refusal>> over;
    private final Optional<MessagePieces> message;
    private long unwrittenBytes;
    private int untaken;
    private boolean reading;
    /** True during {@link LongAnswer#next}: a piece that comes on the event loop then was in memory. */
    private boolean asking;
    private Optional<ByteString> burstPiece = Optional.empty();
    /** The piece on its way to the event loop. The end of the answer gives its memory to the next reader at once, so the queued task must not keep it. */
    private final AtomicReference<Optional<ByteString>> queuedPiece = new AtomicReference<>(Optional.empty());
    private boolean begun;
    private boolean ended;

    /** @param over called once, when everything is sent or nothing more will come; its value is empty if the answer is complete */
    LongAnswerSender(LongAnswer answer, UnaryCall.Outlet outlet, Consumer<Optional<Refusal>> over) {
        this.answer = answer;
        this.call = outlet.call();
        this.loopQueue = outlet.loopQueue();
        this.observed = outlet.observed();
        this.over = over;
        message = Optional.ofNullable(call.getAttributes().get(MessagePieces.KEY));
        unwrittenBytes = answer.sizeBytes();
    }

    @Override
    public void begin() {
        if (message.isEmpty()) {
            end(Optional.of(NO_PIECES));
        } else {
            goOn();
        }
    }

    @Override
    public Optional<MessageLite> outline() {
        return answer.outline();
    }

    private void goOn() {
        if (unwrittenBytes == 0 && untaken == 0) {
            end(Optional.empty());
        } else if (untaken < MOST_UNTAKEN) {
            awaitTurn();
        }
    }

    private void awaitTurn() {
        if (unwrittenBytes > 0 && !reading) {
            reading = true;
            observed.resume(this::read);
        }
    }

    /** {@link #MAX_BURST_PIECES} also limits the depth of this recursion. */
    private void read() {
        asking = true;
        answer.next(this);
        asking = false;
        if (burstPiece.isPresent()) {
            ByteString bytes = burstPiece.get();
            burstPiece = Optional.empty();
            write(bytes);
            if (untaken <= MAX_BURST_PIECES) {
                awaitTurn();
            }
        }
    }

    @Override
    public void piece(ByteString bytes) {
        if (loopQueue.loop().inEventLoop() && asking && loopQueue.takesBurst(bytes.size())) {
            burstPiece = Optional.of(bytes);
            return;
        }
        queuedPiece.set(Optional.of(bytes));
        loopQueue.execute(this::writeQueued);
    }

    private void writeQueued() {
        Optional<ByteString> piece = queuedPiece.getAndSet(Optional.empty());
        if (piece.isPresent() && !ended) {
            write(piece.get());
            goOn();
        }
    }

    private void write(ByteString bytes) {
        if (!begun) {
            begun = true;
            call.sendHeaders(new Metadata());
            message.orElseThrow().begin((int) answer.sizeBytes());
        }
        observed.pause(bytes.size());
        reading = false;
        untaken++;
        unwrittenBytes -= bytes.size();
        message.orElseThrow().write(bytes, this::taken);
    }

    private void taken() {
        if (!ended) {
            untaken--;
            answer.taken();
            goOn();
        }
    }

    @Override
    public void failed(Refusal refusal) {
        queuedPiece.set(Optional.empty());
        loopQueue.execute(() -> end(Optional.of(refusal)));
    }

    @Override
    public void cancel() {
        ended = true;
        queuedPiece.set(Optional.empty());
        answer.close();
    }

    private void end(Optional<Refusal> refusal) {
        if (!ended) {
            cancel();
            over.accept(refusal);
        }
    }
}
