package io.tenon.edge.json.gateway;

import com.google.protobuf.Descriptors.Descriptor;
import io.grpc.Status;
import io.tenon.api.Refusals;
import io.tenon.api.request.RequestMemory;
import io.tenon.edge.json.gateway.JsonClient.RequestSource.Next;
import io.tenon.edge.json.proto.JsonSplitter;
import io.tenon.edge.json.proto.JsonToProto;
import io.tenon.edge.json.proto.MalformedJsonException;
import io.tenon.edge.json.proto.ProtoOutput;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

/**
 * Decodes requests from JSON that arrives in pieces. It takes memory for its text, and then for the decoded request, until the next one is wanted. May be used
 * on any thread, but only one reads at a time.
 */
final class RequestDecoder {
    private final Descriptor type;
    private final Limits limits;
    private JsonSplitter texts = new JsonSplitter();
    private final RequestMemory.Body memory;
    private boolean closed;
    /** The text was dropped, because it found no memory, or came too slowly while others needed its memory. */
    private boolean dropped;

    /**
     * Limits of requests.
     *
     * @param messageBytes size of one encoded request
     * @param memory       for large requests of all clients
     * @param decoding     held while a large text is decoded, which may take several times its size for a moment
     */
    record Limits(int messageBytes, RequestMemory memory, Lock decoding) {

        /** Base64 needs a third more, and the text may have spaces and escapes. */
        long textBytes() {
            return 2L * messageBytes;
        }
    }

    /** @param abort disconnects the client; called on any thread if the text was dropped, and the client sends no more */
    RequestDecoder(Descriptor type, Limits limits, Runnable abort) {
        this.type = type;
        this.limits = limits;
        memory = limits.memory.body(() -> CompletableFuture.runAsync(() -> lost(abort)));
    }

    /** A complete request does not need its memory any more. An incomplete one may be slow only because this member is busy, so it gets an answer. */
    private synchronized void lost(Runnable abort) {
        if (!closed && texts.heldBytes() > 0 && !memory.isHeld()) {
            drop();
            CompletableFuture.delayedExecutor(RequestMemory.REFUSAL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).execute(() -> {
                if (isUnanswered()) {
                    abort.run();
                }
            });
        }
    }

    /** The next piece of text, or its end, gets the refusal. */
    private void drop() {
        dropped = true;
        texts = new JsonSplitter();
        memory.release();
    }

    private synchronized boolean isUnanswered() {
        return !closed;
    }

    /** Adds text. Called only after {@link #next} has found nothing. */
    synchronized Optional<Next> add(byte[] text) {
        if (dropped) {
            return Optional.of(refused(Status.RESOURCE_EXHAUSTED, Refusals.TOO_MANY_REQUESTS.text()));
        }
        texts.add(text);
        if (texts.heldBytes() > limits.textBytes()) {
            return Optional.of(refused(Status.RESOURCE_EXHAUSTED, "grpc: received message larger than max (" + texts.heldBytes() + " bytes of JSON vs. "
                    + limits.textBytes() + ")"));
        }
        if (closed || !memory.hold(texts.heldBytes())) {
            drop();
            return Optional.of(refused(Status.RESOURCE_EXHAUSTED, Refusals.TOO_MANY_REQUESTS.text()));
        }
        Optional<Next> next = next();
        if (next.isPresent()) {
            memory.complete();
        }
        return next;
    }

    /** The next request; empty if it is incomplete. */
    synchronized Optional<Next> next() {
        try {
            return texts.next().map(this::request);
        } catch (MalformedJsonException e) {
            return Optional.of(refused(Status.INVALID_ARGUMENT, e.getMessage()));
        }
    }

    /** The text has ended. */
    synchronized Next end() {
        if (dropped) {
            return refused(Status.RESOURCE_EXHAUSTED, Refusals.TOO_MANY_REQUESTS.text());
        }
        try {
            return texts.end().map(this::request).orElseGet(Next.End::new);
        } catch (MalformedJsonException e) {
            return refused(Status.INVALID_ARGUMENT, e.getMessage());
        }
    }

    private Next request(byte[] json) {
        if (json.length <= RequestMemory.FREE_BYTES) {
            return decoded(json);
        }
        limits.decoding.lock();
        try {
            return decoded(json);
        } finally {
            limits.decoding.unlock();
        }
    }

    private Next decoded(byte[] json) {
        try {
            ProtoOutput message = JsonToProto.read(json, type, limits.messageBytes);
            return message.sizeBytes() <= limits.messageBytes ? new Next.Message(message.toByteArray()) : refused(Status.RESOURCE_EXHAUSTED,
                    "grpc: received message larger than max (" + message.sizeBytes() + " vs. " + limits.messageBytes + ")");
        } catch (MalformedJsonException e) {
            return refused(Status.INVALID_ARGUMENT, e.getMessage());
        }
    }

    private static Next refused(Status status, String text) {
        return new Next.Refused(status.withDescription(text));
    }

    /** The method wants another request, so it is done with the one before. */
    synchronized void forgetLast() {
        if (texts.heldBytes() <= RequestMemory.FREE_BYTES) {
            memory.release();
        }
    }

    /** Stops reading. The call may refer to this object for long, while the rest of a refused request arrives. Idempotent. */
    synchronized void close() {
        closed = true;
        texts = new JsonSplitter();
        memory.release();
    }
}
