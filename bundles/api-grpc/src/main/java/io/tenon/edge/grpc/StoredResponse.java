package io.tenon.edge.grpc;

import io.tenon.api.Refusal;
import io.tenon.api.Refusals;
import io.tenon.api.StatusCode;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.watch.StoredEvents;
import io.tenon.api.watch.WatchReply;
import io.tenon.edge.grpc.WatchResponseWriter.Part;
import java.util.Optional;

/**
 * The messages of a watch response whose events are in the store. The events of each message are read once to measure it, and again when it is sent, so that
 * memory holds a few at a time (ADR 20). Used by one worker at a time.
 */
final class StoredResponse {
    /** Limit of the work of one call of {@link #measureSome}. */
    private static final int MAX_TURN_BYTES = 2 << 20;
    /** A message of gRPC has at most 2 GiB. */
    static final int MAX_MESSAGE_BYTES = Integer.MAX_VALUE - (1 << 20);
    private static final Refusal TOO_LARGE = Refusal.of(StatusCode.RESOURCE_EXHAUSTED,
            "etcdserver: the events of one revision exceed the size of a message; watch with fragments");

    private final WatchReply reply;
    private final KeyHistory history;
    /** The limit for the events of one message. */
    private final long limitBytes;
    /** From the first event of the message that is being measured on. */
    private Optional<StoredEvents> unsent;
    private Optional<StoredEvents.Reader> measuring = Optional.empty();
    private long measuredCount;
    private long measuredBytes;

    /** @param maxMessageBytes the size of a fragment if the watcher allows fragments, else that of the largest message */
    StoredResponse(WatchReply reply, StoredEvents events, KeyHistory history, int maxMessageBytes) {
        this.reply = reply;
        this.history = history;
        limitBytes = (long) maxMessageBytes - WatchResponseWriter.frameSize(reply, Part.FRAGMENT);
        unsent = Optional.of(events);
    }

    boolean hasNext() {
        return unsent.isPresent();
    }

    /**
     * Returns the next message, or nothing if more of it has to be measured.
     *
     * @throws io.tenon.api.RefusedException the events are compacted, or too large for a message even without their previous values
     */
    Optional<WatchResponseWriter> measureSome() {
        StoredEvents.Reader reader = measuring.orElseGet(() -> unsent.orElseThrow().read(history));
        measuring = Optional.of(reader);
        for (long turnEnd = measuredBytes + MAX_TURN_BYTES; reader.hasNext() && measuredBytes < turnEnd; measuredCount++) {
            Optional<StoredEvents> fromThisEvent = reader.rest();
            int sizeBytes = WatchResponseWriter.eventSize(reader.next());
            if (measuredCount > 0 && measuredBytes + sizeBytes >= limitBytes) {
                return reply.fragmentAllowed() ? Optional.of(finishMessage(fromThisEvent)) : omitPreviousValues();
            }
            measuredBytes += sizeBytes;
        }
        return reader.hasNext() ? Optional.empty() : Optional.of(finishMessage(Optional.empty()));
    }

    private WatchResponseWriter finishMessage(Optional<StoredEvents> rest) {
        StoredEvents events = new StoredEvents(unsent.orElseThrow().selection(), unsent.orElseThrow().from(), measuredCount);
        var message = new WatchResponseWriter(reply, () -> events.read(history), measuredBytes, rest.isPresent() ? Part.FRAGMENT : Part.LAST);
        restart(rest);
        return message;
    }

    /** The events then look like those of a compacted revision. */
    private Optional<WatchResponseWriter> omitPreviousValues() {
        StoredEvents all = unsent.orElseThrow();
        if (!all.selection().getPrevKv()) {
            throw TOO_LARGE.asException();
        }
        restart(Optional.of(new StoredEvents(all.selection().toBuilder().setPrevKv(false).build(), all.from(), all.count())));
        return Optional.empty();
    }

    private void restart(Optional<StoredEvents> events) {
        unsent = events;
        measuring = Optional.empty();
        measuredCount = 0;
        measuredBytes = 0;
    }

    /** The status with which a stream ends if its events cannot be read. After "unavailable", clients resume their watches. */
    static Refusal status(Refusal cause) {
        if (cause.equals(Refusals.COMPACTED)) {
            return Refusal.of(StatusCode.UNAVAILABLE, "etcdserver: the events of a watch were compacted before the client had read them");
        }
        return cause.equals(TOO_LARGE) ? cause : Refusals.SERVER_STOPPED;
    }
}
