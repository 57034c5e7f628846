package io.tenon.edge.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.tenon.api.watch.WatchReply;
import io.tenon.edge.grpc.call.ResponseWriter;
import io.tenon.wire.etcdserverpb.WatchResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A WatchResponse, or a part of one, written from event bytes that all watchers of the change share. */
public final class WatchResponseWriter extends ResponseWriter {

    /** Whether more parts of the same response follow. */
    private enum Part { LAST, FRAGMENT }

    private final WatchReply reply;
    private final ResponseEvents events;
    private final int from;
    private final int to;
    private final Part part;
    private final int sizeBytes;

    /** Writes the events {@code [from, to)}. */
    private WatchResponseWriter(WatchReply reply, ResponseEvents events, int from, int to) {
        this.reply = reply;
        this.events = events;
        this.from = from;
        this.to = to;
        part = to < events.count() ? Part.FRAGMENT : Part.LAST;
        // A message beyond gRPC's limit fails at its client. An exception here would end the loop of the watch engine.
        sizeBytes = (int) Math.min(frameSize(reply, part) + eventsSize(events, from, to), Integer.MAX_VALUE);
    }

    /** Builds the response; in parts if the watcher allows it and the whole would reach the limit. */
    static List<WatchResponseWriter> of(WatchReply reply, ResponseEvents events, int limitBytes) {
        boolean whole = !reply.fragmentAllowed() || events.count() < 2 || frameSize(reply, Part.LAST) + eventsSize(events, 0, events.count()) < limitBytes;
        return whole ? List.of(new WatchResponseWriter(reply, events, 0, events.count())) : split(reply, events, limitBytes);
    }

    /** Fills each part with events up to the limit, but with at least one. */
    private static List<WatchResponseWriter> split(WatchReply reply, ResponseEvents events, int limitBytes) {
        var parts = new ArrayList<WatchResponseWriter>();
        int from = 0;
        while (from < events.count()) {
            long size = (long) frameSize(reply, Part.FRAGMENT) + eventSize(events, from);
            int to = from + 1;
            while (to < events.count() && size + eventSize(events, to) < limitBytes) {
                size += eventSize(events, to++);
            }
            parts.add(new WatchResponseWriter(reply, events, from, to));
            from = to;
        }
        return parts;
    }

    private static int frameSize(WatchReply reply, Part part) {
        int size = CodedOutputStream.computeMessageSize(WatchResponse.HEADER_FIELD_NUMBER, reply.header());
        size += reply.watchId() == 0 ? 0 : CodedOutputStream.computeInt64Size(WatchResponse.WATCH_ID_FIELD_NUMBER, reply.watchId());
        size += isCreated(reply) ? CodedOutputStream.computeBoolSize(WatchResponse.CREATED_FIELD_NUMBER, true) : 0;
        size += isCanceled(reply) ? CodedOutputStream.computeBoolSize(WatchResponse.CANCELED_FIELD_NUMBER, true) : 0;
        size += reply.compactRevision() == 0 ? 0
                : CodedOutputStream.computeInt64Size(WatchResponse.COMPACT_REVISION_FIELD_NUMBER, reply.compactRevision());
        size += reply.cancelReason().isEmpty() ? 0
                : CodedOutputStream.computeStringSize(WatchResponse.CANCEL_REASON_FIELD_NUMBER, reply.cancelReason());
        size += part == Part.FRAGMENT ? CodedOutputStream.computeBoolSize(WatchResponse.FRAGMENT_FIELD_NUMBER, true) : 0;
        return size;
    }

    private static long eventsSize(ResponseEvents events, int from, int to) {
        long size = 0;
        for (int index = from; index < to; index++) {
            size += eventSize(events, index);
        }
        return size;
    }

    private static int eventSize(ResponseEvents events, int index) {
        int size = events.sizeBytes(index);
        return CodedOutputStream.computeTagSize(WatchResponse.EVENTS_FIELD_NUMBER) + CodedOutputStream.computeUInt32SizeNoTag(size) + size;
    }

    private static boolean isCreated(WatchReply reply) {
        return switch (reply.kind()) {
            case CREATED, REFUSED -> true;
            case EVENTS, CANCELED, PROGRESS -> false;
        };
    }

    private static boolean isCanceled(WatchReply reply) {
        return switch (reply.kind()) {
            case CANCELED, REFUSED -> true;
            case EVENTS, CREATED, PROGRESS -> false;
        };
    }

    @Override
    public int sizeBytes() {
        return sizeBytes;
    }

    @Override
    public void writeTo(CodedOutputStream out) throws IOException {
        writeFrame(out);
        for (int index = from; index < to; index++) {
            out.writeBytes(WatchResponse.EVENTS_FIELD_NUMBER, events.get(index));
        }
    }

    /** Begins to read the message from its start. */
    Pieces pieces() {
        return new Pieces();
    }

    private void writeFrame(CodedOutputStream out) throws IOException {
        out.writeMessage(WatchResponse.HEADER_FIELD_NUMBER, reply.header());
        if (reply.watchId() != 0) {
            out.writeInt64(WatchResponse.WATCH_ID_FIELD_NUMBER, reply.watchId());
        }
        writeFlag(out, WatchResponse.CREATED_FIELD_NUMBER, isCreated(reply));
        writeFlag(out, WatchResponse.CANCELED_FIELD_NUMBER, isCanceled(reply));
        if (reply.compactRevision() != 0) {
            out.writeInt64(WatchResponse.COMPACT_REVISION_FIELD_NUMBER, reply.compactRevision());
        }
        if (!reply.cancelReason().isEmpty()) {
            out.writeString(WatchResponse.CANCEL_REASON_FIELD_NUMBER, reply.cancelReason());
        }
        writeFlag(out, WatchResponse.FRAGMENT_FIELD_NUMBER, part == Part.FRAGMENT);
    }

    private static void writeFlag(CodedOutputStream out, int field, boolean value) throws IOException {
        if (value) {
            out.writeBool(field, true);
        }
    }

    /** Copies the message piece by piece, so that a piece that a client does not read keeps no event in memory. */
    final class Pieces {
        private int unreadBytes = sizeBytes;
        private int nextEvent = from;
        /** The unread part of the fields before the events, or of the current event. */
        private ByteString rest = ByteString.EMPTY;

        boolean hasNext() {
            return unreadBytes > 0;
        }

        ByteString next(int maxBytes) throws IOException {
            if (unreadBytes == sizeBytes) {
                byte[] frame = new byte[frameSize(reply, part)];
                writeFrame(CodedOutputStream.newInstance(frame));
                rest = UnsafeByteOperations.unsafeWrap(frame);
            }
            ByteBuffer piece = ByteBuffer.allocate(Math.min(maxBytes, unreadBytes));
            while (piece.hasRemaining()) {
                if (rest.isEmpty()) {
                    ByteString event = events.get(nextEvent++);
                    rest = ResponseEvents.head(WatchResponse.EVENTS_FIELD_NUMBER, event.size()).concat(event);
                }
                int count = Math.min(piece.remaining(), rest.size());
                rest.substring(0, count).copyTo(piece);
                rest = rest.substring(count);
            }
            unreadBytes -= piece.capacity();
            return UnsafeByteOperations.unsafeWrap(piece.array());
        }
    }
}
