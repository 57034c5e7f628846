package io.tenon.edge.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.tenon.api.watch.WatchReply;
import io.tenon.edge.grpc.call.ResponseWriter;
import io.tenon.wire.etcdserverpb.WatchResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** A WatchResponse, or a part of one, written from event bytes that all watchers of the change share, or that are read from the store. */
public final class WatchResponseWriter extends ResponseWriter {
    /** No version of {@code WatchResponse} has this field, and its tag is one byte. */
    private static final int PADDING_FIELD_NUMBER = 15;
    /** A field of up to this size, with its tag, needs one byte for its length. */
    private static final int MAX_PADDING_BYTES = 128;
    /** The tag and the length of a field. */
    private static final int MAX_HEAD_BYTES = 6;

    /** Whether more parts of the same response follow. */
    enum Part { LAST, FRAGMENT }

    private final WatchReply reply;
    private final Iterable<ByteString> events;
    private final Part part;
    private final int sizeBytes;

    /** @param eventsBytes the sum of {@link #eventSize}. For {@link #pieces}, events may have lost their previous values since they were measured */
    WatchResponseWriter(WatchReply reply, Iterable<ByteString> events, long eventsBytes, Part part) {
        this.reply = reply;
        this.events = events;
        this.part = part;
        sizeBytes = Math.toIntExact(frameSize(reply, part) + eventsBytes);
    }

    /** Builds the response from its own events; in parts if the watcher allows it and the whole would reach the limit. */
    static List<WatchResponseWriter> of(WatchReply reply, int limitBytes) {
        long eventsBytes = 0;
        for (ByteString event : reply.events()) {
            eventsBytes += eventSize(event);
        }
        boolean whole = !reply.fragmentAllowed() || reply.events().size() < 2 || frameSize(reply, Part.LAST) + eventsBytes < limitBytes;
        return whole ? List.of(new WatchResponseWriter(reply, reply.events(), eventsBytes, Part.LAST)) : split(reply, limitBytes);
    }

    /** Fills each part with events up to the limit, but with at least one. */
    private static List<WatchResponseWriter> split(WatchReply reply, int limitBytes) {
        List<ByteString> events = reply.events();
        int frameBytes = frameSize(reply, Part.FRAGMENT);
        var parts = new ArrayList<WatchResponseWriter>();
        int from = 0;
        while (from < events.size()) {
            long size = eventSize(events.get(from));
            int to = from + 1;
            while (to < events.size() && frameBytes + size + eventSize(events.get(to)) < limitBytes) {
                size += eventSize(events.get(to++));
            }
            parts.add(new WatchResponseWriter(reply, events.subList(from, to), size, to < events.size() ? Part.FRAGMENT : Part.LAST));
            from = to;
        }
        return List.copyOf(parts);
    }

    /** The size of a message without its events. */
    static int frameSize(WatchReply reply, Part part) {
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

    /** The size of an event within a message. */
    static int eventSize(ByteString event) {
        return CodedOutputStream.computeBytesSize(WatchResponse.EVENTS_FIELD_NUMBER, event);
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
        for (ByteString event : events) {
            out.writeBytes(WatchResponse.EVENTS_FIELD_NUMBER, event);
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
        private final Iterator<ByteString> unreadEvents = events.iterator();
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
                    rest = nextField(unreadBytes - piece.position());
                }
                int count = Math.min(piece.remaining(), rest.size());
                rest.substring(0, count).copyTo(piece);
                rest = rest.substring(count);
            }
            unreadBytes -= piece.capacity();
            if (!hasNext() && (!rest.isEmpty() || unreadEvents.hasNext())) {
                throw new IOException("the events are longer than when they were measured");
            }
            return UnsafeByteOperations.unsafeWrap(piece.array());
        }

        /**
         * A compaction may have removed previous values since the message was measured. Their events then have none, as in etcd, and fields that clients skip
         * fill the length that they already know.
         */
        private ByteString nextField(int missingBytes) throws IOException {
            if (unreadEvents.hasNext()) {
                return field(WatchResponse.EVENTS_FIELD_NUMBER, unreadEvents.next());
            }
            // No field has a single byte, so at least two have to remain.
            int paddingBytes = missingBytes <= MAX_PADDING_BYTES ? missingBytes : Math.min(MAX_PADDING_BYTES, missingBytes - 2);
            return field(PADDING_FIELD_NUMBER, UnsafeByteOperations.unsafeWrap(new byte[paddingBytes - 2]));
        }

        private static ByteString field(int number, ByteString content) throws IOException {
            byte[] head = new byte[MAX_HEAD_BYTES];
            CodedOutputStream out = CodedOutputStream.newInstance(head);
            out.writeTag(number, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(content.size());
            return UnsafeByteOperations.unsafeWrap(head, 0, out.getTotalBytesWritten()).concat(content);
        }
    }
}
