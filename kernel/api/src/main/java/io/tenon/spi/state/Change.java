package io.tenon.spi.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.tenon.wire.mvccpb.Event;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/**
 * One change of one key.
 *
 * @param kv      the encoded KeyValue as a watcher gets it (of a deletion: key and mod_revision)
 * @param created true when the key had no value before, so there is no previous value to look for
 */
public record Change(Type type, ByteString key, ByteString kv, boolean created) {
    /** Up to this size an event is one flat array; above it the stored bytes are referred to, not copied. */
    private static final int MAX_COPIED_BYTES = 4096;
    private static final int MAX_HEAD_BYTES = 2 + 1 + 5;

    /** Numbers are mvccpb's ordinals. */
    public enum Type { PUT, DELETE }

    /** The encoded {@code mvccpb.Event}, with this encoded KeyValue as its previous one. */
    public ByteString toEvent(Optional<ByteString> previous) {
        int kvBytes = kv.size() + previous.map(ByteString::size).orElse(0);
        try {
            return kvBytes > MAX_COPIED_BYTES ? linked(previous) : flat(previous, kvBytes);
        } catch (IOException e) {
            throw new UncheckedIOException("writing an event to memory", e);
        }
    }

    private ByteString flat(Optional<ByteString> previous, int kvBytes) throws IOException {
        byte[] bytes = new byte[kvBytes + 2 * MAX_HEAD_BYTES];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        writeType(out);
        out.writeBytes(Event.KV_FIELD_NUMBER, kv);
        if (previous.isPresent()) {
            out.writeBytes(Event.PREV_KV_FIELD_NUMBER, previous.get());
        }
        return UnsafeByteOperations.unsafeWrap(bytes, 0, out.getTotalBytesWritten());
    }

    /** Large values are referred to, so that an event of a megabyte costs a few objects. */
    private ByteString linked(Optional<ByteString> previous) throws IOException {
        ByteString event = field(Event.KV_FIELD_NUMBER, kv);
        return previous.isEmpty() ? event : event.concat(field(Event.PREV_KV_FIELD_NUMBER, previous.get()));
    }

    /** The type comes before the first field. */
    private ByteString field(int number, ByteString content) throws IOException {
        byte[] head = new byte[MAX_HEAD_BYTES];
        CodedOutputStream out = CodedOutputStream.newInstance(head);
        if (number == Event.KV_FIELD_NUMBER) {
            writeType(out);
        }
        out.writeTag(number, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt32NoTag(content.size());
        return UnsafeByteOperations.unsafeWrap(head, 0, out.getTotalBytesWritten()).concat(content);
    }

    /** PUT is 0, which is not written. */
    private void writeType(CodedOutputStream out) throws IOException {
        if (type == Type.DELETE) {
            out.writeEnum(Event.TYPE_FIELD_NUMBER, Event.EventType.DELETE_VALUE);
        }
    }
}
