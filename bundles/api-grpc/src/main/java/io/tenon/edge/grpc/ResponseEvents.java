package io.tenon.edge.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.tenon.api.kv.KeyHistory;
import io.tenon.api.watch.WatchReply;
import io.tenon.wire.mvccpb.Event;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The encoded events of a watch response. If the engine has omitted previous values, they are added from the store: they are read once to measure them, and
 * again when they are sent, so that memory holds one at a time (ADR 93). Used by one thread at a time, which has to be a worker if {@link #readsStore}.
 */
final class ResponseEvents {
    /** Limit of the work of one call of {@link #measureSome}. */
    private static final int MAX_TURN_BYTES = 2 << 20;
    /** A message of gRPC has at most 2 GiB. Previous values beyond this are left out, unless the response is sent in fragments. */
    private static final long MAX_MESSAGE_BYTES = Integer.MAX_VALUE - (1 << 20);
    /** The tag and the length of a field. */
    private static final int MAX_HEAD_BYTES = 6;
    /** No version of {@code mvccpb.Event} has this field, and its tag is as long as that of {@code prev_kv}. */
    private static final int PADDING_FIELD_NUMBER = 15;

    private final List<ByteString> events;
    private final KeyHistory history;
    /** The size of the previous key-value that each event lacks, or 0. Empty if nothing was omitted. */
    private final int[] previousBytes;
    private int measured;
    private long freeBytes;

    ResponseEvents(WatchReply reply, KeyHistory history) {
        this.events = reply.events();
        this.history = history;
        previousBytes = new int[reply.prevKvOmitted() ? events.size() : 0];
        freeBytes = reply.prevKvOmitted() && !reply.fragmentAllowed()
                ? MAX_MESSAGE_BYTES - events.stream().mapToLong(event -> event.size() + 2L * MAX_HEAD_BYTES).sum() : Long.MAX_VALUE;
    }

    boolean readsStore() {
        return previousBytes.length > 0;
    }

    boolean isMeasured() {
        return measured == previousBytes.length;
    }

    void measureSome() throws IOException {
        for (long bytes = 0; bytes < MAX_TURN_BYTES && !isMeasured(); measured++) {
            Event event = Event.parseFrom(events.get(measured));
            boolean lacksPrevious = !event.hasPrevKv() && event.getKv().getVersion() != 1;
            int sizeBytes = lacksPrevious ? history.valueBefore(event.getKv().getKey(), event.getKv().getModRevision()).map(ByteString::size).orElse(0) : 0;
            if (sizeBytes <= freeBytes) {
                previousBytes[measured] = sizeBytes;
                freeBytes -= sizeBytes;
            }
            bytes += events.get(measured).size() + sizeBytes;
        }
    }

    int count() {
        return events.size();
    }

    /** The size of an event. Until {@link #isMeasured}, it may lack that of an omitted previous value. */
    int sizeBytes(int index) {
        int previous = readsStore() ? previousBytes[index] : 0;
        return events.get(index).size() + (previous == 0 ? 0 : 1 + CodedOutputStream.computeUInt32SizeNoTag(previous) + previous);
    }

    /**
     * An event of exactly {@link #sizeBytes}. A compaction may have removed its previous value since it was measured. The event then has none, as in etcd, and
     * a field that clients skip fills the length that they already know.
     */
    ByteString get(int index) throws IOException {
        if (!readsStore() || previousBytes[index] == 0) {
            return events.get(index);
        }
        Event event = Event.parseFrom(events.get(index));
        Optional<ByteString> previous = history.retainedBefore(event.getKv().getKey(), event.getKv().getModRevision())
                .filter(kv -> kv.size() == previousBytes[index]);
        return events.get(index).concat(head(previous.isPresent() ? Event.PREV_KV_FIELD_NUMBER : PADDING_FIELD_NUMBER, previousBytes[index]))
                .concat(previous.orElseGet(() -> UnsafeByteOperations.unsafeWrap(new byte[previousBytes[index]])));
    }

    /** The bytes before the content of a field. */
    static ByteString head(int fieldNumber, int sizeBytes) throws IOException {
        byte[] head = new byte[MAX_HEAD_BYTES];
        CodedOutputStream out = CodedOutputStream.newInstance(head);
        out.writeTag(fieldNumber, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt32NoTag(sizeBytes);
        return UnsafeByteOperations.unsafeWrap(head, 0, out.getTotalBytesWritten());
    }
}
