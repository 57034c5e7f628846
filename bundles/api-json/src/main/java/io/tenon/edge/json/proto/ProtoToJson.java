package io.tenon.edge.json.proto;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Optional;

/**
 * Writes a message as JSON while its encoded bytes arrive, in pieces of any size. Of a long message, only the current piece and the strings are in memory.
 * Names are those of the proto file, 64-bit numbers are strings, and fields with their default value are left out, as in etcd's gateway.
 *
 * <p>Only for messages that this node has encoded: it relies on repeated fields being contiguous. Not thread-safe.
 */
public final class ProtoToJson {
    /** Three bytes become four letters of base64. */
    private static final int GROUP = 3;
    private static final int VARINT_BITS = 7;
    private static final int MEASURED_PIECE_BYTES = 32 << 10;

    private enum State { TAG, NUMBER, LENGTH, BYTES, TEXT, SKIPPED }

    /** An open message. */
    private static final class Level {
        private final Descriptor type;
        /** A position in the outermost message, like all positions. */
        private final long end;
        private Optional<FieldDescriptor> list = Optional.empty();
        private boolean hasFields;

        Level(Descriptor type, long end) {
            this.type = type;
            this.end = end;
        }
    }

    private final Deque<Level> levels = new ArrayDeque<>();
    private JsonBuffer out = new JsonBuffer();
    private State state = State.TAG;
    private long place;
    /** The end of a packed list of numbers. */
    private long listEnd;
    private long varint;
    private int varintBits;
    /** The field of the next value; empty if the type does not have it. */
    private Optional<FieldDescriptor> field = Optional.empty();
    private long remainingBytes;
    private final byte[] group = new byte[GROUP];
    private int grouped;
    private final ByteArrayOutputStream text = new ByteArrayOutputStream();
    private boolean begun;

    /** @param sizeBytes of the encoded message */
    public ProtoToJson(Descriptor type, long sizeBytes) {
        levels.push(new Level(type, sizeBytes));
    }

    /** The length of a message's JSON. It converts the message piece by piece, and keeps none of the text. */
    public static long sizeBytes(Descriptor type, byte[] encoded) {
        var writer = new ProtoToJson(type, encoded.length);
        var text = new JsonBuffer();
        long sizeBytes = 0;
        int at = 0;
        do {
            byte[] piece = Arrays.copyOfRange(encoded, at, at + Math.min(MEASURED_PIECE_BYTES, encoded.length - at));
            text.reset();
            writer.write(piece, piece.length, text);
            sizeBytes += text.size();
            at += piece.length;
        } while (at < encoded.length);
        return sizeBytes;
    }

    /** True if the whole message was written. */
    public boolean isComplete() {
        return levels.isEmpty();
    }

    /** Takes the next bytes of the message. For an empty message, call it once without bytes. */
    public void write(byte[] bytes, int count, JsonBuffer target) {
        out = target;
        if (!begun) {
            begun = true;
            out.write('{');
            endValue();
        }
        int at = 0;
        while (at < count) {
            switch (state) {
                case TAG, NUMBER, LENGTH -> {
                    place++;
                    varint(bytes[at++]);
                }
                case BYTES, TEXT, SKIPPED -> {
                    int step = (int) Math.min(remainingBytes, count - at);
                    place += step;
                    remainingBytes -= step;
                    content(bytes, at, step);
                    at += step;
                }
            }
        }
    }

    private void varint(byte next) {
        varint |= (long) (next & 0x7f) << varintBits;
        varintBits += VARINT_BITS;
        if (next >= 0) {
            long value = varint;
            varint = 0;
            varintBits = 0;
            switch (state) {
                case TAG -> tag((int) value);
                case NUMBER -> number(value);
                case LENGTH -> length(value);
                case BYTES, TEXT, SKIPPED -> throw new IllegalStateException("no number belongs here");
            }
        }
    }

    private void tag(int tag) {
        field = Optional.ofNullable(levels.element().type.findFieldByNumber(WireFormat.getTagFieldNumber(tag)));
        switch (WireFormat.getTagWireType(tag)) {
            case WireFormat.WIRETYPE_VARINT -> state = State.NUMBER;
            case WireFormat.WIRETYPE_LENGTH_DELIMITED -> state = State.LENGTH;
            // No message of etcd's services has fixed-length fields or groups.
            default -> throw new IllegalStateException("cannot write field " + tag + " of " + levels.element().type.getFullName());
        }
    }

    private void number(long value) {
        if (field.isPresent() && (value != 0 || saysDefault(field.get()))) {
            name(field.get());
            scalar(field.get(), value);
        }
        endValue();
    }

    /** True if the field distinguishes its default value from absence. */
    private static boolean saysDefault(FieldDescriptor field) {
        return field.isRepeated() || field.hasPresence();
    }

    private void scalar(FieldDescriptor field, long value) {
        switch (field.getType()) {
            case BOOL -> out.ascii(value == 0 ? "false" : "true");
            case INT32 -> out.ascii(Integer.toString((int) value));
            case UINT32 -> out.ascii(Integer.toUnsignedString((int) value));
            case INT64 -> out.quoted(Long.toString(value));
            case UINT64 -> out.quoted(Long.toUnsignedString(value));
            case ENUM -> {
                EnumValueDescriptor name = field.getEnumType().findValueByNumber((int) value);
                if (name == null) {
                    out.ascii(Integer.toString((int) value));
                } else {
                    out.quoted(name.getName());
                }
            }
            default -> throw new IllegalStateException("cannot write " + field);
        }
    }

    private void length(long sizeBytes) {
        remainingBytes = sizeBytes;
        if (field.isEmpty()) {
            state = State.SKIPPED;
        } else {
            switch (field.get().getType()) {
                case MESSAGE -> {
                    name(field.get());
                    out.write('{');
                    levels.push(new Level(field.get().getMessageType(), place + sizeBytes));
                    endValue();
                    return;
                }
                case BYTES -> state = State.BYTES;
                case STRING -> state = State.TEXT;
                default -> {
                    listEnd = place + sizeBytes;
                    endValue();
                    return;
                }
            }
        }
        beginContent();
    }

    private void beginContent() {
        if (remainingBytes == 0 && (field.isEmpty() || !saysDefault(field.get()))) {
            endValue();
            return;
        }
        field.ifPresent(this::name);
        if (state == State.BYTES) {
            out.write('"');
        }
        if (remainingBytes == 0) {
            content(group, 0, 0);
        }
    }

    private void content(byte[] bytes, int from, int count) {
        if (state == State.BYTES) {
            base64(bytes, from, count);
        } else if (state == State.TEXT) {
            text.write(bytes, from, count);
        }
        if (remainingBytes == 0) {
            if (state == State.BYTES) {
                endGroup();
                out.write('"');
            } else if (state == State.TEXT) {
                out.quoted(text.toString(StandardCharsets.UTF_8));
                text.reset();
            }
            endValue();
        }
    }

    /** Encodes whole groups and keeps the rest for the next piece. */
    private void base64(byte[] bytes, int from, int count) {
        int at = from;
        int end = from + count;
        while (grouped > 0 && at < end) {
            group[grouped++] = bytes[at++];
            if (grouped == GROUP) {
                endGroup();
            }
        }
        int whole = (end - at) / GROUP * GROUP;
        if (whole > 0) {
            out.base64(bytes, at, whole);
            at += whole;
        }
        while (at < end) {
            group[grouped++] = bytes[at++];
        }
    }

    private void endGroup() {
        if (grouped > 0) {
            out.base64(group, 0, grouped);
            grouped = 0;
        }
    }

    /** Writes the name of a field, or the comma between its elements. */
    private void name(FieldDescriptor next) {
        Level level = levels.element();
        if (level.list.isPresent() && level.list.get() == next) {
            out.write(',');
            return;
        }
        endList(level);
        if (level.hasFields) {
            out.write(',');
        }
        level.hasFields = true;
        out.quoted(next.getName());
        out.write(':');
        if (next.isRepeated()) {
            out.write('[');
            level.list = Optional.of(next);
        }
    }

    private void endList(Level level) {
        if (level.list.isPresent()) {
            out.write(']');
            level.list = Optional.empty();
        }
    }

    /** Closes the messages that end here. */
    private void endValue() {
        if (place < listEnd) {
            state = State.NUMBER;
            return;
        }
        state = State.TAG;
        while (!levels.isEmpty() && levels.element().end == place) {
            endList(levels.pop());
            out.write('}');
        }
    }
}
