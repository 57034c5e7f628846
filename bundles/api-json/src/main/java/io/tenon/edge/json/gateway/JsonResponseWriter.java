package io.tenon.edge.json.gateway;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.tenon.edge.json.gateway.JsonClient.ResponseSink;
import io.tenon.edge.json.proto.JsonBuffer;
import io.tenon.edge.json.proto.ProtoToJson;
import io.tenon.grpc.call.MessagePieces;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.eclipse.jetty.util.IteratingCallback;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts a method's answer to JSON, at the client's pace. The call's event loop hands over encoded messages, whole or in pieces. The port's HTTP threads
 * write them, one piece at a time. So memory holds only what the method has handed over and the client has not read, however long the answer is.
 *
 * <p>Each message of a stream is one HTTP chunk or WebSocket frame, as in etcd: clients such as etcd3gw parse each chunk by itself. A chunk begins with its
 * size, so a message of several pieces is converted twice, first only to measure it.
 */
final class JsonResponseWriter extends IteratingCallback implements MessagePieces {
    private static final Logger LOG = LoggerFactory.getLogger(JsonResponseWriter.class);
    /** When this much is waiting, the method has to pause. */
    private static final int MOST_WAITING_BYTES = 64 << 10;
    /** Encoded bytes that are converted at once. */
    private static final int PIECE_BYTES = 32 << 10;
    /** A longer WebSocket message is sent in fragments. */
    static final int MAX_FRAME_BYTES = 16 << 20;
    private static final String RESULT_BEGIN = "{\"result\":";
    private static final String RESULT_END = "}";

    /** A step of the answer. */
    private sealed interface Part {
        record Begin(int sizeBytes) implements Part {
        }

        /** Begins a message that is only measured, and then comes again. */
        record Measure(int sizeBytes) implements Part {
        }

        /** @param countedBytes counted in the memory that all answers share */
        record Content(InputStream bytes, int sizeBytes, int countedBytes, Runnable taken) implements Part {
        }

        record End(Status status) implements Part {
        }

        /** A refusal before the method was called. */
        record Refusal(Status status) implements Part {
        }
    }

    /** Notified on the event loop. */
    interface Follower {
        /** The method may hand over more. */
        void onReady();

        void onWritten();

        void onBroken();
    }

    private final Route route;
    private final ErrorJson errorJson;
    private final ResponseSink responseSink;
    private final Executor threads;
    private final Executor loop;
    private final Follower follower;
    private final Queue<Part> parts = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waitingBytes = new AtomicInteger();
    private final ResponseMemory.Share memory;
    private volatile boolean over;
    /** Of messages that come in pieces. Used only on the event loop, as are the next two fields. */
    private long untakenBytes;
    private boolean inLongMessage;
    private boolean awaitsMeasuredMessage;
    // The fields below are owned by process(), which never runs concurrently.
    private JsonBuffer text = new JsonBuffer();
    private Optional<ProtoToJson> message = Optional.empty();
    private final List<Part.Content> taken = new ArrayList<>();
    /** Read so far of the current content. */
    private int readBytes;
    /** The current content, if it was read to measure it. */
    private Optional<InputStream> measured = Optional.empty();
    /** The memory that {@link #text} has taken to collect a whole message; 0 if the message is written in pieces. */
    private int collectedBytes;
    /** The size of the JSON of a message that is being measured, so far. */
    private long measuredBytes;
    private boolean measuring;
    /** The part of that size that the current message has not filled yet; 0 if it was not measured. */
    private long missingBytes;
    private boolean begun;
    private boolean ended;

    /**
     * Shared by all answers.
     *
     * @param memory limits the memory of messages that clients have not read yet
     */
    record Shared(ErrorJson errorJson, ResponseMemory memory) {
    }

    JsonResponseWriter(Route route, Shared shared, JsonClient client, Follower follower) {
        this.route = route;
        this.errorJson = shared.errorJson;
        this.memory = shared.memory.share(() -> abort(new IOException("the client does not read, and others need the memory")));
        this.responseSink = client.responseSink();
        this.threads = client.threads();
        this.loop = client.loop();
        this.follower = follower;
    }

    /** True if the method may continue. Called on the event loop, like all methods that hand something over. */
    boolean isReady() {
        return waitingBytes.get() < MOST_WAITING_BYTES;
    }

    /** False if there is no memory for the message. */
    boolean message(InputStream encoded) {
        try {
            int sizeBytes = encoded.available();
            if (!memory.take(sizeBytes)) {
                return false;
            }
            parts.add(new Part.Begin(sizeBytes));
            add(new Part.Content(encoded, sizeBytes, sizeBytes, () -> { }));
            if (over) {
                releaseMemory();
            }
            return true;
        } catch (IOException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    @Override
    public boolean measuresFirst(int messageBytes) {
        return !route.answersOnce() && messageBytes > PIECE_BYTES;
    }

    @Override
    public void begin(int messageBytes) {
        awaitsMeasuredMessage = !awaitsMeasuredMessage && measuresFirst(messageBytes);
        untakenBytes += messageBytes;
        inLongMessage = route.answersOnce() || messageBytes > PIECE_BYTES;
        parts.add(awaitsMeasuredMessage ? new Part.Measure(messageBytes) : new Part.Begin(messageBytes));
    }

    @Override
    public void write(ByteString bytes, Runnable taken) {
        int sizeBytes = bytes.size();
        add(new Part.Content(bytes.newInput(), sizeBytes, 0, () -> loop.execute(() -> {
            untakenBytes -= sizeBytes;
            taken.run();
        })));
    }

    void end(Status status) {
        if (untakenBytes > 0 && !status.isOk() && inLongMessage) {
            // The client may have stopped reading: an error behind the pieces would not arrive either.
            abort(new IOException("the answer is aborted: " + status.getDescription()));
        } else {
            parts.add(new Part.End(status));
            threads.execute(this::iterate);
        }
    }

    /** Answers with an error instead of the method's answer. */
    void refuse(Status status) {
        parts.add(new Part.Refusal(status));
        threads.execute(this::iterate);
    }

    private void add(Part.Content content) {
        waitingBytes.addAndGet(content.sizeBytes);
        parts.add(content);
        threads.execute(this::iterate);
    }

    @Override
    protected Action process() throws IOException {
        release();
        if (ended) {
            return Action.SUCCEEDED;
        }
        for (Part next = parts.peek(); next != null; next = parts.peek()) {
            switch (next) {
                case Part.Begin begin -> {
                    parts.remove();
                    begin(new ProtoToJson(route.method().getOutputType(), begin.sizeBytes));
                }
                case Part.Measure measure -> {
                    parts.remove();
                    message = Optional.of(new ProtoToJson(route.method().getOutputType(), measure.sizeBytes));
                    measuring = true;
                }
                case Part.Content content when measuring -> measure(content);
                case Part.Content content -> take(content);
                case Part.End end -> {
                    ended = true;
                    end(end.status, text);
                    return Action.SCHEDULED;
                }
                case Part.Refusal refusal -> {
                    ended = true;
                    responseSink.refuse(errorJson.httpStatus(refusal.status), errorJson.body(refusal.status), this);
                    return Action.SCHEDULED;
                }
            }
            if (isDue()) {
                write();
                return Action.SCHEDULED;
            }
        }
        release();
        return Action.IDLE;
    }

    private void begin(ProtoToJson writer) {
        message = Optional.of(writer);
        if (!route.answersOnce()) {
            text.ascii(RESULT_BEGIN);
        }
        missingBytes = measuredBytes;
        measuredBytes = 0;
        if (missingBytes > 0) {
            announce(missingBytes);
        }
    }

    private void measure(Part.Content content) throws IOException {
        var json = new JsonBuffer();
        message.orElseThrow().write(content.bytes.readAllBytes(), content.sizeBytes, json);
        measuredBytes += json.size();
        taken.add((Part.Content) parts.remove());
        if (message.get().isComplete()) {
            measuring = false;
            message = Optional.empty();
        }
    }

    private void take(Part.Content content) throws IOException {
        if (readBytes == 0 && content.sizeBytes > PIECE_BYTES && !route.answersOnce() && missingBytes == 0) {
            byte[] encoded = new byte[content.sizeBytes];
            new DataInputStream(content.bytes).readFully(encoded);
            measured = Optional.of(new ByteArrayInputStream(encoded));
            announce(ProtoToJson.sizeBytes(route.method().getOutputType(), encoded));
        }
        byte[] piece = measured.orElse(content.bytes).readNBytes(Math.min(PIECE_BYTES, content.sizeBytes - readBytes));
        readBytes += piece.length;
        ProtoToJson writer = message.orElseThrow();
        int before = text.size();
        writer.write(piece, piece.length, text);
        missingBytes = Math.max(0, missingBytes - (text.size() - before));
        if (writer.isComplete() && missingBytes > 0) {
            // The message has lost fields since it was measured: spaces fill the chunk.
            int spaces = (int) Math.min(missingBytes, PIECE_BYTES);
            text.ascii(" ".repeat(spaces));
            missingBytes -= spaces;
        }
        if (readBytes == content.sizeBytes && (!writer.isComplete() || missingBytes == 0)) {
            readBytes = 0;
            measured = Optional.empty();
            parts.remove();
            taken.add(content);
        }
        if (isMessageWhole() && !route.answersOnce()) {
            text.ascii(RESULT_END + responseSink.messageEnd());
        }
    }

    /** Tells the sink the size of a stream's message. Without memory for a whole frame, a WebSocket gets fragments. */
    private void announce(long jsonBytes) {
        long sizeBytes = text.size() + jsonBytes + (RESULT_END + responseSink.messageEnd()).length();
        if (!responseSink.joinNext(sizeBytes) && sizeBytes <= MAX_FRAME_BYTES && memory.takeSpare((int) sizeBytes)) {
            collectedBytes = (int) sizeBytes;
            text = new JsonBuffer(collectedBytes);
            text.ascii(RESULT_BEGIN);
        }
    }

    /** Messages of a stream are sent at once. A single message waits for the end, which decides on the response's status. */
    private boolean isDue() {
        return text.size() >= PIECE_BYTES && collectedBytes == 0 || !route.answersOnce() && isMessageWhole();
    }

    private boolean isMessageWhole() {
        return message.isPresent() && message.get().isComplete() && missingBytes == 0;
    }

    private void write() {
        JsonBuffer full = text;
        text = new JsonBuffer();
        begun = true;
        responseSink.write(full, isMessageWhole() && !route.answersOnce() ? ResponseSink.Place.LAST : ResponseSink.Place.INSIDE, this);
        if (isMessageWhole()) {
            message = Optional.empty();
        }
    }

    private void end(Status status, JsonBuffer rest) throws IOException {
        if (status.isOk()) {
            responseSink.end(rest, this);
        } else if (!begun) {
            JsonBuffer error = route.answersOnce() ? errorJson.body(status) : errorJson.line(status);
            error.ascii(route.answersOnce() ? "" : responseSink.messageEnd());
            responseSink.refuse(errorJson.httpStatus(status), error, this);
        } else if (route.answersOnce()) {
            throw new IOException("the answer is aborted: " + status.getDescription());
        } else {
            JsonBuffer line = errorJson.line(status);
            line.ascii(responseSink.messageEnd());
            responseSink.end(line, this);
        }
    }

    /** Frees the content that was written, or is in a small buffer. */
    private void release() {
        boolean full = !isReady();
        memory.clientTakes();
        if (collectedBytes > 0 && message.isEmpty()) {
            memory.giveBack(collectedBytes);
            collectedBytes = 0;
        }
        for (Part.Content content : taken) {
            waitingBytes.addAndGet(-content.sizeBytes);
            memory.giveBack(content.countedBytes);
            content.taken.run();
        }
        taken.clear();
        if (full && isReady()) {
            loop.execute(follower::onReady);
        }
    }

    /** Also frees a message that came after the end. */
    private void releaseMemory() {
        over = true;
        parts.clear();
        memory.close();
    }

    /** Aborts a write that waits for the client, and with it the answer. */
    @Override
    protected void onAborted(Throwable cause) {
        responseSink.abort(cause);
    }

    @Override
    protected void onCompleteSuccess() {
        releaseMemory();
        responseSink.succeeded();
        loop.execute(follower::onWritten);
    }

    @Override
    protected void onCompleteFailure(Throwable cause) {
        if (cause instanceof RuntimeException) {
            LOG.error("cannot write an answer path={}", route.path(), cause);
        }
        releaseMemory();
        responseSink.failed(cause);
        loop.execute(follower::onBroken);
    }
}
