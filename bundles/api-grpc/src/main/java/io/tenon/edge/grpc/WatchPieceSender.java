package io.tenon.edge.grpc;

import com.google.protobuf.ByteString;
import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.RefusedException;
import io.tenon.api.StatusCode;
import io.tenon.api.loop.WorkerPool;
import io.tenon.api.watch.WatchReply;
import io.tenon.edge.grpc.call.EventLoopQueue;
import io.tenon.grpc.call.MessagePieces;
import io.tenon.spi.storage.EngineClosedException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends one watch response in pieces, at the client's pace. gRPC would copy all of it to direct memory, for each stream. Owned by the event loop of the stream;
 * only reads of the store run on a worker, one at a time.
 */
final class WatchPieceSender {
    static final int PIECE_BYTES = 32 << 10;
    /** Limit of pieces that are being sent. */
    static final int MAX_UNTAKEN = 2;
    private static final long RETRY_MILLIS = 20;
    private static final Logger LOG = LoggerFactory.getLogger(WatchPieceSender.class);

    private final WatchReply reply;
    /** Has further messages, if the events are in the store. */
    private final Optional<StoredResponse> stored;
    private final Outlet outlet;
    private final Listener listener;
    /** The messages that have not begun. */
    private final Queue<WatchResponseWriter> messages = new ArrayDeque<>(1);
    private final TakenCallback taken = new TakenCallback(this);
    /** True if the transport has measured the first of {@link #messages}. */
    private boolean measuredByTransport;
    private Optional<WatchResponseWriter.Pieces> current = Optional.empty();
    private long sentBytes;
    private int untaken;
    private boolean reading;
    private boolean ended;

    /** The parts of a stream that all its responses use. */
    record Outlet(MessagePieces transport, EventLoopQueue loopQueue, WorkerPool workers, int fragmentLimitBytes) {
    }

    /** Called on the event loop, and not after {@link #cancel}. */
    interface Listener {

        /** The client or the store has made progress. */
        void onProgress();

        void onSent(long sizeBytes);

        /** The message may be incomplete, so the stream has to end. */
        void onFailed(Refusal refusal);
    }

    /** Reads events, and returns the work that follows on the event loop. */
    private interface Read {
        Runnable run() throws IOException;
    }

    WatchPieceSender(WatchReply reply, Optional<StoredResponse> stored, Outlet outlet, Listener listener) {
        this.reply = reply;
        this.stored = stored;
        this.outlet = outlet;
        this.listener = listener;
        if (stored.isEmpty()) {
            messages.addAll(WatchResponseWriter.of(reply, outlet.fragmentLimitBytes));
        }
    }

    /** Begins or continues to send. */
    void advance() {
        if (ended || reading || untaken == MAX_UNTAKEN) {
            return;
        }
        if (current.filter(WatchResponseWriter.Pieces::hasNext).isPresent()) {
            WatchResponseWriter.Pieces pieces = current.get();
            read(() -> {
                ByteString piece = pieces.next(PIECE_BYTES);
                return () -> write(piece);
            });
        } else if (!messages.isEmpty()) {
            beginMessage();
            advance();
        } else if (stored.filter(StoredResponse::hasNext).isPresent()) {
            current = Optional.empty();
            read(() -> {
                Optional<WatchResponseWriter> measured = stored.get().measureSome();
                return () -> measured.ifPresent(messages::add);
            });
        } else if (untaken == 0) {
            ended = true;
            listener.onSent(sentBytes);
        }
    }

    boolean awaitsClient() {
        return untaken > 0;
    }

    private void beginMessage() {
        WatchResponseWriter message = messages.element();
        measuredByTransport = !measuredByTransport && outlet.transport.measuresFirst(message.sizeBytes());
        if (!measuredByTransport) {
            sentBytes += messages.remove().sizeBytes();
        }
        current = Optional.of(message.pieces());
        outlet.transport.begin(message.sizeBytes());
    }

    private void write(ByteString piece) {
        untaken++;
        outlet.transport.write(piece, taken);
    }

    private void onTaken() {
        untaken--;
        proceed(() -> { });
    }

    private void proceed(Runnable step) {
        if (!ended) {
            listener.onProgress();
            step.run();
            advance();
        }
    }

    private void read(Read read) {
        if (stored.isEmpty()) {
            proceed(outcome(read));
            return;
        }
        reading = true;
        boolean started = outlet.workers.execute(() -> {
            Runnable outcome = outcome(read);
            outlet.loopQueue.execute(() -> afterRead(outcome));
        });
        if (!started) {
            outlet.loopQueue.loop().schedule(() -> outlet.loopQueue.execute(() -> afterRead(() -> { })), RETRY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void afterRead(Runnable outcome) {
        reading = false;
        proceed(outcome);
    }

    /** A failure is "unavailable", after which clients resume their watches. */
    private Runnable outcome(Read read) {
        try {
            return read.run();
        } catch (RefusedException refused) {
            return () -> fail(StoredResponse.status(refused.refusal()));
        } catch (EngineClosedException away) {
            return () -> fail(Refusals.SERVER_STOPPED);
        } catch (IOException | RuntimeException failure) {
            LOG.error("cannot read the events of a watch response revision={}", reply.header().getRevision(), failure);
            return () -> fail(Refusal.of(StatusCode.UNAVAILABLE, "etcdserver: cannot read the events of a watch: " + failure.getMessage()));
        }
    }

    private void fail(Refusal refusal) {
        ended = true;
        listener.onFailed(refusal);
    }

    void cancel() {
        ended = true;
        taken.sender = Optional.empty();
    }

    /** The transport keeps this as long as a client does not read, also after the stream has ended. It must not keep the events in memory then. */
    private static final class TakenCallback implements Runnable {
        private Optional<WatchPieceSender> sender;

        TakenCallback(WatchPieceSender sender) {
            this.sender = Optional.of(sender);
        }

        @Override
        public void run() {
            sender.ifPresent(WatchPieceSender::onTaken);
        }
    }
}
